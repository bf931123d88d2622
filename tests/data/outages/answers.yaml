# Outages caused on purpose on real etcd clusters (3.5 with zap, 3.4 mostly with capnslog), and their headlines.
# Each headline was compared with what was done to the cluster.
addlater-34:
- Somebody added a new node, but it didn't answer. n3 didn't answer either, so leader n2 lost its majority.
- n3 probably crashed or was killed.
- n2 sent a heartbeat too late. Perhaps its CPU or its disk was overloaded.
killloop-34:
- At least 3 times in a row, the leader crashed or was killed.
addrepair-35:
- Somebody added a new node, but it didn't answer. n2 didn't answer either, so leader n3 lost its majority.
- n2 crashed or was killed, and then restarted.
addreturn-35:
- Somebody added a new node, but it didn't answer. Another node, n3, was stopped with a signal, so leader n1 lost its majority.
addrestart-35:
- Somebody added a new node, but it didn't answer. So leader n1 lost its majority.
- n1 crashed or was killed, and then restarted.
addtypo-35:
- Somebody added a new node, but it didn't answer. So leader n1 lost its majority.
addwrongport-34:
- "n2 could not join: the cluster expected a node at http://127.0.0.1:22019. But n2's `--initial-cluster` had no such address."
- Somebody added a new node, but it didn't answer. So leader n1 lost its majority.
away-35:
- n1 was probably cut off from the majority. The other nodes continued with leader n3.
bridge-34:
- n1 and n2 could not reach each other.
- n2 started elections although the cluster had a leader. n2's higher term made the leader step down.
cid-34:
- n1 talked to nodes that had a different cluster ID.
cid-35:
- n3 talked to nodes that had a different cluster ID.
clone-35:
- n3 started with n2's ID, probably because it got a copy of n2's data.
corrupt-35:
- etcd reported that the nodes had different data (CORRUPT).
- n1 crashed or was killed, and then restarted.
db-34:
- 'n3 could not start: its database file `member/snap/db` was damaged.'
dead-35:
- Leader n3 was stopped with a signal.
- n1 crashed or was killed, and then restarted.
disc-35:
- n1 could not reach the DNS server at 10.255.255.53:53.
- n1 could not use the discovery service.
- 'n1 could not start because of a setting: `multiple discovery or bootstrap flags are set. Choose one of "initial-cluster", "discovery" or "discovery-srv"`.'
disk-35:
- Leader n1 had a slow disk, and n2 became the leader.
- Leader n2 had a slow disk, and n1 became the leader.
emptymajority-35:
- n1 and n2 started without their data and formed a new, empty cluster.
emptyrepair-35:
- n1 and n3 started without their data and formed a new, empty cluster.
- n1 started from a restored snapshot.
evenold-35:
- n2 and n3 started without their data and formed a new, empty cluster.
exp-35:
- "n3's certificate was not yet valid (start date: 2026-12-22)."
- n3's peer certificate or its CA expired on 2026-12-07.
flag-34:
- 'n3 could not start because of a setting: `--election-timeout[100ms] should be at least as 5 times as --heartbeat-interval[100ms]`.'
flags-35:
- 'n4 could not join: the cluster expected no new node.'
- 'n4 could not start because of a setting: `couldn''t find local name "n4" in the initial cluster configuration`.'
- 'An attempt to start n1 failed: 10.99.0.1:2380 was already in use.'
- 'n1 could not start because of a setting: `couldn''t find local name "nX" in the initial cluster configuration`.'
- 'n1 could not start because of a setting: `expected IP in URL for binding (http://node1.invalid:2380)`.'
- 'n1 could not start because of a setting: `--election-timeout[1000ms] should be at least as 5 times as --heartbeat-interval[1000ms]`.'
- 'n1 could not start because of a setting: `conflicting environment variable is shadowed by corresponding command-line flag`.'
- 'n1 could not start: its flags didn''t match the list of the cluster''s nodes.'
- n1 and n2 could not reach n3.
force-34:
- n1 was started with `--force-new-cluster`, and formed a cluster without the other nodes.
forcenew-35:
- n3 was started with `--force-new-cluster`, and formed a cluster without the other nodes.
frozen-35:
- n2 was probably paused for about 5.8 s, and n3 replaced it as the leader.
frozenfollowers-35:
- "Leader n3 lost its majority: n1 and n2 didn't answer."
full-34:
- The database was full (NOSPACE).
full-35:
- The database was full (NOSPACE).
killall-34:
- All 3 nodes crashed or were killed. raftlab can't tell why.
killeach-34:
- At least 4 times in a row, the leader crashed or was killed.
killl-34:
- Leader n1 probably crashed or was killed, and n2 replaced it.
latency-34:
- "The network or the nodes were probably slow: n1, n2 and n3 got late answers to vote requests."
latency-35:
- "The network or the nodes were probably slow: n1, n2 and n3 got late answers to vote requests."
learner-35:
- Somebody tried to promote learner n4 before it had caught up with the leader.
longfreeze-35:
- n1 was probably paused for about 16.9 s, and n3 replaced it as the leader.
- 'n2 was probably paused: it didn''t answer, and it started no election.'
majority-35:
- n2 and n3 were down, so the cluster of 3 nodes lost its majority.
newip-34:
- n2 started with the address 127.83.10.77:2380, but n1 tried to connect to it at 127.83.10.2:2380.
- "n1 sent heartbeats too late. Perhaps its CPU or its disk was overloaded."
newips-35:
- n1, n2 and n3 started with addresses that the cluster didn't know.
- All 3 nodes crashed or were killed. raftlab can't tell why.
nodial-35:
- n3 listened at http://10.99.0.3:2390, but other nodes looked for it at http://10.99.0.3:2380.
- n1 probably crashed or was killed.
nofile-34:
- Leader n1 ran out of open files, and n3 replaced it.
- n1 sent a heartbeat too late. Perhaps its CPU or its disk was overloaded.
old-34:
- "n2 stopped: entries were missing from its log."
- n2 crashed or was killed, and then restarted.
oneway-35:
- n2 could not hear leader n1, but n2's messages reached n1 and n3.
pause-34:
- n3 was probably paused for about 4.8 s, and n1 replaced it as the leader.
pause2-34:
- n1 and n2 were probably paused at the same time.
pause2-35:
- n1 and n2 were probably paused at the same time.
hostpause-34:
- "n1 was probably paused for about 11.9 s. In that time, n2 started no election, so perhaps it was paused, too."
allpaused-34:
- "n2 was probably paused for about 7.8 s. In that time, n1 and n3 started no election, so perhaps they were paused, too."
slowfollowers-35:
- The disks of n2 and n3 became slow at the same time.
switch-35:
- The 3 nodes got no answers from each other, although their processes were running.
pausef-34:
- 'n1 was probably paused: it didn''t answer, and it started no election.'
perm-34:
- n2 could not use its data directory.
port-34:
- 'n3 failed to start at least 3 times: 127.83.6.3:2379 was already in use.'
removed-35:
- n1 was removed and n2 was down, so the cluster lost its majority.
- n1 was removed, so the cluster refused it at its restart.
- n2 was removed, so the cluster refused it at its restart.
restore-35:
- At first, only n3 was restored from a snapshot. So the other nodes ignored n3.
- n1, n2 and n3 started from a restored snapshot.
rolling-34:
- n1, n2 and n3 were restarted, one at a time.
snapdefrag-35:
- n1 crashed or was killed, and then restarted.
starved-35:
- "n1 sent heartbeats too late. Perhaps its CPU or its disk was overloaded."
syn-35:
- n3 crashed or was killed, and then restarted.
term2-34:
- n1 and n3 were down, so the cluster of 3 nodes lost its majority.
tls-35:
- n3 used plain HTTP, but n1 expected TLS.
- 'n1 and n2 refused n3''s certificate: `certificate signed by unknown authority`.'
- 'n1 and n2 refused n3''s certificate: `certificate is valid for 10.99.0.77, not 10.99.0.3`.'
- The certificate from n3's address 10.99.0.3 or its CA didn't allow the usage `clientAuth`.
- 'n3 could not start because of a setting: `open /var/lib/etcd.crt: no such file or directory`.'
toolarge-35:
- raftlab found no trouble in these files. n2 leads term 2. At 07:25:10, n2 and n3 lose their connections to n1. If you didn't stop n1, check whether it still runs. The last log line that raftlab uses is from 07:25:10. raftlab can't tell what happened later. These files begin with a new, empty cluster. That is trouble only if you expected old data. A node doesn't log every pause or every failed request. If clients get errors, send a test request to each node. For example, run `etcdctl endpoint health --cluster`.
torn-35:
- 'n2 could not start: its Raft log on disk (the WAL) had a damaged record. n1 also failed to start.'
- 'n1 could not start: it didn''t find its Raft log on disk (the WAL).'
- n1 crashed or was killed, and then restarted.
upgrade-34:
- 'n3 could not start because of a setting: `flag provided but not defined: -log-package-levels`.'
- n1 and n2 were restarted, one at a time. n1 and n2 changed to etcd 3.5.1.
wipe-34:
- n3 found no data and could not start.
wipenew-35:
- n2 found no data and could not start.
addnew-34:
- n2 started a new cluster, and didn't join the existing cluster that n1 led.
halftls-35:
- n3 expected TLS, but got connections without TLS. n2 could not connect to it.
shortdb-35:
- n4 crashed while it read its database file. This file was probably damaged.
swap-34:
- n2 and n3 had swapped their data directories or their addresses.
- n2 and n3 were down, so the cluster of 3 nodes lost its majority.
waltwo-35:
- 'n2 and n3 could not start: their Raft logs on disk (the WAL) had wrong checksums.'
- n2 sent a heartbeat too late. Perhaps its CPU or its disk was overloaded.
emptycert-34:
- 'n1 and n2 could not load a certificate or its key: `tls: failed to find any PEM data in certificate input`.'
stopall-34:
- n1, n2 and n3 were down, so the cluster of 3 nodes lost its majority.
jwt-35:
- 'n2 could not start because of a setting: `auth: invalid auth options`.'
- 'n1 sent heartbeats too late. Perhaps its CPU or its disk was overloaded.'
slowbeat-35:
- Leader n2 was set to send a heartbeat only every 5 s, but n1's election timeout was 1000 ms. So n1 asked for votes.
- 'n1 sent heartbeats too late. Perhaps its CPU or its disk was overloaded.'
timeout-34:
- n3 started with an election timeout of only 25 ms, and asked for votes at least 241 times.
login-34:
- etcd refused clients, because of a failed login, an invalid token or a missing permission.
httpclient-35:
- 'TLS connections from 127.0.0.1 to n1 failed: `tls: first record does not look like a TLS handshake`.'
- n1, n2 and n3 were restarted, one at a time. This changed `--advertise-client-urls`, `--cert-file`, `--key-file` and `--listen-client-urls`.
twice-34:
- n2's start was blocked, perhaps because another process had locked its database file.
emptywal-34:
- 'n1 stopped: one of its data files seemed to be damaged or missing.'
silent-35:
- Leader n1 became silent, and n2 replaced it.
- n3 was stopped with a signal, and then restarted.
addstop-35:
- Somebody added a new node, but it didn't answer. Another node, n3, was stopped with a signal, so leader n1 lost its majority.
porttwo-35:
- 'Attempts to start n1 and n2 failed: their ports were already in use.'
oldclient-35:
- The client certificate from 127.0.0.1 expired on 2026-12-25.
serveronly-35:
- c's certificate or its CA didn't allow the usage `clientAuth`.
- c was stopped with a signal, and then restarted.
restoreone-35:
- 'c could not start: somebody restored it from a snapshot while the cluster was running.'
dblock-35:
- c's start was blocked, perhaps because another process had locked its database file.
readd-35:
- n3 was removed and added again, so it got a new ID. But it started with its old ID.
statenew-34:
- n3 was removed and added again, so it got a new ID. But it started with its old ID.
unpromoted-35:
- n2 was down, so the cluster lost its majority. The learner n3 had no vote.
- n3 was stopped with a signal.
update-35:
- Somebody changed the address of n3 to http://127.0.0.1:28273. n1 and n2 could not reach this address.
rename-34:
- 'n3 could not start because of a setting: `couldn''t find local name "etcd-3" in the initial cluster configuration`.'
count-35:
- "n3 could not join: its `--initial-cluster` listed the wrong number of nodes."
rbac-35:
- etcd refused clients, because of a failed login, an invalid token or a missing permission.
newca-35:
- "n1 and n2 refused n3's certificate: `certificate signed by unknown authority`."
tlsflags-34:
- n3 used plain HTTP, but n1 expected TLS.
configfile-35:  # n3 got `--config-file`, so etcd ignored its name and its data directory
  - After n3 stopped, etcd started with the name `default` and without `--data-dir`. This process formed its own cluster.
update-34:
- Somebody changed the address of n3 to http://127.0.0.1:23428. n1 and n2 could not reach this address.
enospc-35:
- n2's disk was full.
moved-34:
- n1 and n3 changed their `--listen-peer-urls`, but other nodes looked for them at the earlier addresses.
- n2 was stopped with a signal.
twoleaders-35:
- n1 was started with `--force-new-cluster`, but n2 probably still led the old cluster.
password-34:
- etcd refused clients, because of a failed login, an invalid token or a missing permission.
forceback-35:
- n3 was started with `--force-new-cluster`, and formed a cluster without the other nodes.
- n3 probably crashed or was killed.
- etcd refused a membership change, to protect the cluster's majority.
addressfixed-35:
- n2 started with the address 127.0.0.1:24789, but n3 tried to connect to it at 127.0.0.1:24782.
forcerejoined-35:
- n2 was started with `--force-new-cluster`, and formed a cluster without the other nodes.
- Somebody added a new node, but it didn't answer. So leader n2 lost its majority.
- etcd refused a membership change, to protect the cluster's majority.
- Leader n2 was stopped with a signal, and then restarted.
forcereadd-35:
- n1 was started with `--force-new-cluster`, and formed a cluster without the other nodes.
- etcd refused to add a node. n1 was started anyway, and could not join.
- n2 and n3 both crashed or were killed. raftlab can't tell why.
addlate-35:
- Somebody added a new node, but it didn't answer. Another node, n1, was stopped with a signal, so leader n3 lost its majority.
- n3 crashed or was killed, and then restarted.
- n2 crashed or was killed, and then restarted.
- n3 sent a heartbeat too late. Perhaps its CPU or its disk was overloaded.
portdown-35:
- 'An attempt to start n1 failed: 127.0.0.1:28651 was already in use. Another node, n3, is down at the end of these files.'
- n1 and n3 were down, so the cluster of 3 nodes lost its majority.
- n2 crashed or was killed, and then restarted.
tlslisten-35:
- n1 expected TLS, but got connections without TLS. n2 and n3 could not connect to it.
- n3 expected TLS, but got connections without TLS. n2 could not connect to it.
- 'n2 sent heartbeats too late. Perhaps its CPU or its disk was overloaded.'
token-35:
- n2 and n3 started without their data and formed a new, empty cluster.
- n2 and n3 were down, so the cluster of 3 nodes lost its majority.
copy-34:
- e2 started with e3's ID, probably because it got a copy of e3's data.
copykill-34:
- n3 started with n2's ID, probably because it got a copy of n2's data.
- n1 probably crashed or was killed.
- n2 sent heartbeats too late. Perhaps its CPU or its disk was overloaded.
removedown-35:
- e1 was removed and e3 was down, so the cluster lost its majority.
- e1 was removed, so the cluster refused it at its restart.
twodamaged-34:
- "e2 and e3 stopped: some of their data files seemed to be damaged or missing."
slowlinks-34:
- "The network or the nodes were probably slow: n1, n2 and n3 got late answers to vote requests."
addghost-34:
- Somebody added a new node, but it didn't answer. Another node, n3, was stopped with a signal, so leader n2 lost its majority.
addleaderkill-34:
- "Somebody added voter 5004395e016e3021, but it didn't answer. Then leader n3 went down. That left 2 of 4 voters: too few for a majority."
- n3 probably crashed or was killed.
addkill-34:
- Somebody added a new node, but it didn't answer. n1 didn't answer either, so leader n2 lost its majority.
- n1 probably crashed or was killed.
copyvote-34:
- n2 started with n3's ID, probably because it got a copy of n3's data. Then n3 crashed.
- n3 started elections although the cluster had a leader. n3's higher term made the leader step down.
copycounts-35:
- n1 started with n3's ID, probably because it got a copy of n3's data. Then n3 crashed.
copyrun-34:
- n3 started with n2's ID, probably because it got a copy of n2's data. Then n2 crashed.
delayed-34:
- "The network or the nodes were probably slow: n1, n2 and n3 got late answers to vote requests."
delayedprevote-34:
- "The network or the nodes were probably slow: n1, n2 and n3 got late answers to vote requests."
timers-34:
- Leader n1 was set to send a heartbeat only every 1 s, but n3's election timeout was 500 ms. So n3 asked for votes.
- n3 was stopped with a signal, and then restarted.
addcrash-34:
- Somebody added a new node, but it didn't answer. n3 didn't answer either, so leader n2 lost its majority.
- n3 probably crashed or was killed.
nofilestays-34:
- n2 ran out of open files.
- n3 could not reach n2.
- n3 was stopped with a signal, and then restarted.
twofrozen-34:
- "n1 was probably paused for about 7.8 s. In that time, n2 started no election, so perhaps it was paused, too."
diskhang-35:
- n2 lost its role as the leader, and its requests stayed slow or timed out.
authon-35:
- etcd refused clients that didn't log in.
- n1 was stopped with a signal, and then restarted.
killfour-35:
- At least 4 times in a row, the leader crashed or was killed.
dbwait-35:
- n3's start was blocked, perhaps because another process had locked its database file.
longtimeout-34:
- Leader n1 probably crashed or was killed. n2 replaced it late, because n2's election timeout was 30 s.
- n2 and n3 were restarted, one at a time. This changed `--election-timeout`.
copyleads-34:
- n3 started with n2's ID, probably because it got a copy of n2's data.
- n2 started elections although the cluster had a leader. n2's higher term made the leader step down.
stuckfollowers-35:
- n2 and n3 seemed to hang, and didn't notice that n1 was no longer the leader.
noelection-35:
- Leader n2 probably crashed or was killed. The other nodes started no election, because their election timeout was at least 50 s.
- n1 and n3 were restarted, one at a time. This changed `--election-timeout`.
swapleads-35:
- n1 and n2 had swapped their data directories or their addresses.
- n1 and n2 were down, so the cluster of 3 nodes lost its majority.
portfreed-34:
- 'n1 failed to start at least 3 times: 127.0.0.1:28561 was already in use.'
leaderurl-35:
- n1 and n2 were down, so the cluster of 3 nodes lost its majority.
- Somebody changed the address of n3 to http://127.0.0.1:28237. n1 and n2 could not reach this address.
restended-34:
- Leader n1 ran out of open files, and n2 replaced it.
- n2 and n3 crashed or were killed while n1 was already down. So the whole cluster was down.
stopthenadd-34:
- n1 was stopped with a signal. Then somebody added a new node, but it didn't answer. So leader n3 lost its majority.
twoports-34:
- 'n1 failed to start at least 2 times: 127.0.0.1:27221 was already in use.'
- n3 listened at 127.0.0.1:27239, but other nodes looked for it at 127.0.0.1:27233.
diskthenport-34:
- 'n1 failed to start at least 3 times: 127.0.0.1:23361 was already in use.'
- Leader n1 could not write to a file that had reached its size limit, and n2 replaced it.
twodisks-34:
- n2 and n3 could not write or read files.
- n2 and n3 were down, so the cluster of 3 nodes lost its majority.
walgone-35:
- 'e1 could not start: it didn''t find its Raft log on disk (the WAL).'
- 'e1 stopped: a part of its data directory was missing.'
swapalone-35:
- e1 and e3 had swapped their data directories or their addresses.
- e1 and e3 were down, so the cluster of 3 nodes lost its majority.
leaderwaits-35:
- Leader n2 crashed or was killed, and restarted. n1 and n3 ignored its vote requests, because their election timeout was at least 50 s.
- n1 and n3 were restarted, one at a time. This changed `--election-timeout`.
movethenkill-35:
- At least 3 times in a row, the leader crashed or was killed.
portandwal-34:
- 'n3 could not start: it didn''t find its Raft log on disk (the WAL). n2 failed to start.'
- 'n2 failed to start at least 2 times: 127.0.0.1:23482 was already in use.'
copyends-35:
- n3 started with n1's ID, probably because it got a copy of n1's data.
swappanic-35:
- n4 and n5 had swapped their data directories or their addresses.
twoplain-35:
- n4 and n5 listened without TLS, but other nodes connected to them with TLS.
twocas-35:
- "Two groups of nodes refused each other's certificates: `certificate signed by unknown authority`. One group was n1, n2 and n3, and the other was n4 and n5."
- n1 probably crashed or was killed.
- n2 sent heartbeats too late. Perhaps its CPU or its disk was overloaded.
othername-35:
- n1, n2, n4 and n5 refused certificates, because these certificates contained names that were not allowed.
- n3 was stopped with a signal, and then restarted.
- n4 sent heartbeats too late. Perhaps its CPU or its disk was overloaded.
oomonefile-34:
- At least 4 times in a row, the connection to the leader broke, and another node became the leader.
oomagain-34:
- At least 3 times in a row, the connection to the leader broke, and another node became the leader.
urlthenkill-34:
- All 3 nodes crashed or were killed. raftlab can't tell why.
- Somebody changed the address of n3 to http://127.0.0.1:28479. n2 could not reach this address.
- n3 was stopped with a signal, and then restarted.
farapart-34:
- "The network or the nodes were probably slow: n1, n2 and n3 got late answers to vote requests."
swaponefile-35:
- n2 started with n3's ID, so it had n3's data or a copy of it.
swapbothask-34:
- n2 and n3 had swapped their data directories or their addresses.
- n2 and n3 were down, so the cluster of 3 nodes lost its majority.
rollingflag-35:
- n1, n2 and n3 were restarted, one at a time. This changed `--max-request-bytes`.
copydies-34:
- Two processes seem to use n2's ID at the same time.
copydies-35:
- Two processes seem to use n1's ID at the same time.
briefleaders-34:
- "The network or the nodes were probably slow: n1, n2 and n3 got late answers to vote requests."
briefleaders-35:
- "The network or the nodes were probably slow: n1, n2 and n3 got late answers to vote requests."
- n2 was stopped with a signal, and then restarted.
copyhalf-35:
- "n3 started with n2's ID, probably because it got a copy of n2's data."
- "n3 restarted without its data: its log was empty."
- "n1 and n2 were down, so the cluster of 3 nodes lost its majority. Later, n3 stopped too."
- "n2 and n3 were down, so the cluster of 3 nodes lost its majority."
- "etcd refused a membership change, to protect the cluster's majority."
- "n1 was stopped with a signal, and then restarted."
flap-35:
- n1 was probably cut off from the majority. The other nodes continued with leader n3.
patchdisk-35:
- n2 was down, so the cluster needed n3 for a majority. But n3's disk was slow.
- n2 was stopped with a signal, and then restarted.
snapcut-35:
- n2 was behind and needed a snapshot, but the snapshot didn't arrive.
slowpair-35:  # The link between n1 and n2 has a delay of 6 s.
- n2 started elections although the cluster had a leader. n2's higher term made the leader step down.
slowpairprevote-35:
- n2 could not hear leader n1, but n2's messages reached n1.
keptdb-35:
- n2 and n3 started with an empty log, but kept their databases.
- n1 and n2 were down, so the cluster of 3 nodes lost its majority. Later, n3 stopped too.
