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
  leader-unknown: [{text: "Ask PD (TiKV's cluster manager) which peer leads region {group}.", command: "pd-ctl region {group}"}]
  one-way-network: &region
    - text: "Ask PD (TiKV's cluster manager) which peer leads region {group}."
      command: "pd-ctl region {group}"
      reason: "A peer, such as {node}, is one copy of this region. A store is the TiKV node that keeps this copy. In the output, `leader` is the last leader that PD has heard of, so this field can be out of date. Check that the store of each peer is running. If `down_peers` or `pending_peers` lists {node}, check this peer's store (`store_id`) and the network to this store. If `peers` doesn't list {node}, this peer no longer belongs to the region."
    - {text: "{?!group}Ask PD (TiKV's cluster manager) which peer leads this region.", command: pd-ctl region GROUP}
  leader-missing: *region
  empty-disk: &replace
    - text: Check that each region has a majority without this store. Then remove the store in PD, and add a new, empty store.
      risk: "Risk: if a region has no majority without this store, you can lose the region's data."
  old-data: *replace
  stranger:
    - text: Check that `--pd` names the PD nodes of this TiKV cluster. Don't delete TiKV's data.
      reason: If PD has lost its own data, PD now has a new cluster ID. Your keys are still in TiKV.
