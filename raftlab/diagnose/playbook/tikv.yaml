# raft-rs, in TiKV. The top of etcd.yaml explains the signs.
signs:
  entries-missing:
    - 'to_commit {had} is out of range \[last_index {has}\]'
    - 'hs.commit {had} is out of range'
    - 'last_index {has} < applied_index {had}'
  stranger: ['cluster ID mismatch']
  lost-majority: ['^(?!in another)…quorum is not active']
  leader-missing: ['^(?!in another)…(leader missing longer|no leader at term)']
  unreachable: ['(?P<error>wait connect timeout|connection abort|broadcasting unreachable)…store_id={peer}']

advice:
  one-way-network: &region [{text: Ask PD which node leads this region., command: pd-ctl region ID}]
  leader-missing: *region
  empty-disk: &replace
    - text: Remove this store in PD, then add it again with an empty directory.
      reason: "Risk: a region can lose its majority. Check all regions first."
  old-data: *replace
  stranger: [{text: Check that `--pd` names the right cluster., reason: "Don't delete TiKV's data. If PD is new, this is your only copy."}]
