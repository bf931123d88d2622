"""Answers for real etcd log files that end before, during or just after a repair.

"second-stop" is edited: it begins like "all-restarted", but then n2 gets a signal and stays down.
"only-warnings-without-id" is the outage "wipe-34" without its lines of the level `info`.
"foreign-directory", "own-cluster-repaired" and "directories-before-restore" lack most of the repeated lines about
different cluster IDs. "outage-then-restart" has another path for the program.
"leader-cannot-send", "start-during-shutdown", "start-during-shutdown-repaired", "shutdown-hangs", "port-in-use",
"new-ca-on-two-nodes", "second-start-while-hanging", "second-start-waits", "tls-versions", "killed-then-locked",
"killed-then-locked-repaired", "empty-cluster-restarted", "late-mount-repaired", "wrong-host-name",
"wrong-token-restored", "second-starts-wrong-flag", "cut-off-in-turn", "defrag-fills-disk", "read-only-starts",
"downgrade-changes-default", "dns-server-gone", "full-disk-then-restore", "dns-after-add",
"large-packets-lost", "new-ip-34", "pause-then-new-ip-34",
"full-disk-then-wiped", "two-wrong-host-names", "two-replaced", "address-gone", "disk-stays-slow",
"removed-nodes-form-cluster", "slow-disk-alone", "address-gone-ipv6", "snapshot-arrives-late",
"slow-disk-then-stop", "client-key-stays-wrong", "removal-then-crash", "replaced-by-learner", "replaced-quickly",
"learner-then-leader-leaves", "killed-during-restart", "removed-leader-alone", "learner-alone", "slow-uplink",
"learner-restored-alone", "removed-alone-then-crash", "removed-twice-alone", "link-goes-up-and-down",
"three-clusters-repaired", "joined-at-second-try", "firewall-then-stop", "wal-ends-cut", "all-defragment",
"one-value-damaged", "learner-promoted-later", "restored-in-turn", "alone-then-restored", "alone-then-removed",
"restored-then-others-stop", "one-way-whole-seconds", "alone-before-the-cluster", "alone-then-old-data",
"alone-after-a-restart", "one-node-defragments-twice", "alone-then-repaired", "proxy-forbids",
"renewal-with-wrong-usage", "two-rolling-restarts", "alarm-after-defrag-and-restart", "all-change-to-tls",
"all-start-behind-a-proxy", "quiet-old-cluster", "wal-end-cut-34", "one-way-and-pause" (without the file of n1),
"added-again-then-alone", "restored-then-others-killed", "alone-removed-restarted",
"alone-then-adds-a-voter", "alone-with-full-database", "restored-then-old-leader-stops", "two-behind-a-proxy",
"restored-beside-silent-nodes", "second-node-starts-as-new", "certificates-swapped-slowly",
"restored-with-a-learner", "retired-node-and-added-voter", "each-restored-then-one-stops",
"restored-then-learner-joins", "retired-nodes-and-full-database", "old-cluster-recovers",
"each-restored-then-one-joins", "restored-at-a-new-address", "restored-then-both-stop", "added-voter-starts-late",
"alone-with-removed-alarm", "last-containers-after-kills", "last-container-at-new-address", "crashes-during-restarts",
"alone-after-the-others-died", "restored-then-power-loss", "alone-full-and-added-voter", "rebuilt-from-one-node",
"restored-then-old-follower-waits", "own-cluster-of-three-fails", "own-cluster-of-three",
"last-container-after-a-signal", "certificates-renewed", "read-only-after-kill", "restored-again-alone",
"rotated-beside-own-cluster" (without the first 54 lines of each file), "last-container-after-a-kill",
"restored-killed-old-stopped", "learner-changes-cluster", "joiner-leads-the-old-cluster", "one-down-in-each-cluster",
"restored-then-old-nodes-return", "last-container-after-four-kills",
"last-container-without-majority", "full-cluster-loses-a-node", "last-container-rolling-restart",
"downgrade-undone", "two-disks-stay-full", "last-node-wiped", "old-data-returns", "two-alarms", "empty-beside-alarm",
"others-join-the-restored", "forced-in-a-pair", "shutdown-of-both", "expired-then-new-ca", "full-disk-many-starts",
"last-container-with-alarm", "last-containers-in-one-file", "last-container-joins-late", "last-containers-forced-out",
"old-ca-on-one-node", "last-containers-with-old-ca", "copy-of-the-leader", "last-containers-two-wiped",
"last-containers-with-higher-quota", "first-voter-waited-alone", "old-leader-meets-empty-cluster", "unreadable-wal-34",
"last-containers-replaced-and-alone", "last-containers-hide-an-alarm", "restored-without-the-added-node",
"late-leader-is-removed", "last-containers-alarm-removed", "last-containers-damaged-34",
"last-containers-majority-returns", "only-the-joiner", "added-voter-and-stopped-leader", "only-the-moved-node",
"only-the-follower-of-a-copy", "voter-added-long-before", "alarm-returns", "alarm-removed-too-early",
"promoted-then-two-stop" (without the files of n3 and n4), "address-changed-back",
"learner-starts-as-new", "removed-while-another-is-down", "upgrade-then-silent-node" (only the file of n1),
"new-address-then-all-killed-34", "renewed-after-restarts", "wrong-cluster-across-a-gap", "alarm-and-same-quota",
"typo-then-restored", "typo-restored-and-added", "locked-at-another-address", "two-moved-with-a-leader",
"added-voter-then-leader-returns", "removed-and-added-again",
"expired-then-killed", "typo-in-a-replacement",
"power-loss-then-second-start", "slow-followers", "link-drops-three-times", "partition-then-new-leader-dies",
"partition-then-idle-leader-dies", "upgrade-while-cut-off", "power-loss-one-stays-off", "broken-link-34",
"forced-while-cut-off", "typo-then-stop",
"slow-first-start", "cut-off-while-one-is-down", "cut-off-then-killed", "killed-during-starts",
"one-link-repaired", "damaged-wal-then-port", "accept-fails", "killed-in-turn", "tiny-delay-then-slow-disk",
"all-quotas-lowered", "majority-rolled-back", "rolled-back-with-another-leader", "typo-then-crash", "full-and-one-down",
"forced-after-lost-disks", "power-cut-damages-two", "slow-start-with-old-id",
"forced-twice-old-side-leads", "second-voter-never-starts", "second-voter-starts-late", "client-expired-everywhere",
"swapped-with-quiet-leader", "permission-revoked",
"single-node-restored-then-full", "restored-pair-then-full" and "snapshot-never-arrives" have other paths.
"cut-off-after-the-step-down" is "cut-off-while-one-is-down", but n2's first election comes one second later.
"leader-hangs-in-shutdown" and "hung-leader…" are edited: n3 ignores vote requests instead of ending its shutdown.
A real etcd 3.5 has done this once. "crash-then-two-pairs", "two-pairs-and-restart" and "deaf-leader-of-five" have other
paths. "slow-disks-and-deaf-leader" is made up. "second-voter-and-stop",
"denied-then-killed-3h", "old-partition-then-crash-loop", "link-back-still-deaf" and "their-leader-dies" are edited
copies of other outages, with added lines and other times.
The folders "last-container…" have only the lines of each node's last process, like `kubectl logs`.
"""

from __future__ import annotations

import gzip
import re
from datetime import UTC, datetime, timedelta
from itertools import takewhile
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.diagnose import as_text
from raftlab.session.opening import open_traces
from tests.diagnose.test_outages import OUTAGES, diagnosed


@pytest.mark.parametrize(
    ("folder", "right", "wrong"),
    [
        ("large-packets-lost", "first: Test whether large packets reach n1", "paused"),
        ("large-packets-lost", "Now it asks for votes again", "has a leader again"),
        ("link-goes-up-and-down", "Perhaps its link was down in both directions", "large packets"),
        ("wrong-address-in-certificate", "can't correct a wrong address", "run `kubeadm certs renew all`"),
        ("new-ip-34", "etcdctl member update", "can't tell whether the cause"),
        ("pause-then-new-ip-34", "Also found: n1 was probably paused", "Also found: n3 listened"),
        ("leader-hangs-in-shutdown", "first: If n3's process still runs, end it", "n3 is down"),
        ("leader-hangs-in-shutdown", "no leader from 02:53:55", "was stopped with a signal"),
        ("slow-start-with-old-id", "But it started with its old ID", "Look for n3's old data"),
        ("hung-leader-then-stop", "first: If n3 is still down", "first: Test"),
        ("hung-leader-then-stop", "n3 is down", "If n3's process still runs"),
        ("hung-leader-killed", "while leader n3 hangs", "when leader n3 stops"),
        ("unreadable-wal-34", "`member/snap` of n1 and n2 to another place.", "another place. Do this step"),
        ("crash-then-two-pairs", "keep its disk", "a majority will be running"),
        ("hung-leader-killed", "no leader for about 42.8 s", "first: Let your service manager"),
        ("crash-then-two-pairs", "The groups were n2+n3 and n4+n5.\nn5 asked", "Also found: n1 was down"),
        ("crash-then-two-pairs", "first: If n1 is still down", "n5 could not reach"),
        ("two-pairs-and-restart", "first: Test the connection from n4 to n3", "first: On n1's machine"),
        ("partition-then-new-leader-dies", "Then n5 went down", "The groups were"),
        ("deaf-leader-of-five", "got too few answers, although its own messages reached", "could not hear"),
        ("forced-after-lost-disks", "lost its majority, because n2 and n3 were down", "If you didn't stop n1"),
        ("forced-after-lost-disks", "1. Remove `--force-new-cluster`", "--last 100000"),
        ("power-cut-damages-two", "Before that, n1, n2 and n3 crashed", "If half or more"),
        ("wrong-user", "n3 had no permission", "could not use"),
        ("added-voter-and-stopped-leader", "n3, was stopped with a signal, so leader n2", "test the connection from"),
        ("expired-then-killed", "write. At 19:22:39, n1 and n2 work with other nodes again", "didn't answer"),
        ("expired-then-killed", "Find out why n1 and n2 stopped", "First follow the advice"),
        ("typo-in-a-replacement", "first: If http://127.0.0.1:31169 is a mistake", "first: List"),
        ("wrong-cluster-across-a-gap", "The files show different cluster IDs from", "crashed or was killed"),
        ("cut-off-while-one-is-down", "first: Test the connection from n2 to n3", "Check that n1 and n3 are running"),
        ("cut-off-after-the-step-down", "n3 became the leader without n2", "n2 could not reach n1"),
        ("cut-off-then-killed", "After a restart, it followed a leader again at 19:46:10", "Do this first"),
        ("cut-off-then-killed", "1. Look for changes of the firewall", "still has no leader"),
        ("short-databases-repaired", "04:26:47  n1 restarts. Its log file", "04:28:47  n2 restarts. Its log file"),
        ("cut-off-then-killed", "Also found: n1 crashed or was killed", "Also found: n1 was probably cut off"),
        ("killed-during-starts", "happened at least 6 times", "seems to be over"),
        ("one-link-repaired", "1. Look for changes of the firewall or the network at 20:43:53", "Also found"),
        ("damaged-wal-then-port", "you don't need a rebuild", "go to step"),
        ("all-moved-repaired", "seems to be over", "Follow the advice for the main finding"),
        ("denied-then-killed-3h", "It restarted at 23:07:58", "Do this first"),
        ("old-partition-then-crash-loop", "Also found: n1 was probably cut off", "Also found: n1 crashed"),
        ("link-back-still-deaf", "Also found: n1 could not hear leader n3", "seems to be over"),
        ("their-leader-dies", "rebuild the cluster", "became the leader without n2"),
        ("only-the-moved-node", "first: n3 has the new peer URL", "first: If you didn't plan"),
        ("only-the-follower-of-a-copy", "Perhaps a second process used n2's ID", "n2 was no longer the leader"),
        ("voter-added-long-before", "n3, was stopped with a signal, so leader n1", "Also found"),
        ("voter-added-long-before", "At the end of these files, nobody can write", "whether writes succeed"),
        ("alarm-returns", "removed the alarm at 01:56:15, but it was on again at 01:56:25", "from 01:55:20 on"),
        ("alarm-removed-too-early", "first delete old history with `etcdctl compact", "alarm disarm"),
        ("promoted-then-two-stop", "Leader n1 lost its majority", "added a new node, but it didn't answer"),
        ("address-changed-back", "n3", "has the new peer URL"),
        ("learner-starts-as-new", "n4 started a new cluster, and didn't join", "rebuild"),
        ("removed-while-another-is-down", "2. Before you add a node, n5 must be running", "Repair n5"),
        ("new-databases-never-restored", "first: If n4 and n5 are still down", "first: Before you add a node"),
        ("last-containers-replaced-and-alone", "n2 seems to lead the cluster of n2 and n3", "n2 was removed"),
        ("last-containers-hide-an-alarm", "An alarm from before these files can still be on", "seems to be over"),
        ("restored-without-the-added-node", "The restored cluster doesn't contain 91f3aa", 'the change: "Somebody'),
        ("late-leader-is-removed", "whether somebody removed n1 on purpose", "Check whether n1 gets enough CPU"),
        ("others-join-the-restored", "Keep each old data directory", "Stop n1, remove it"),
        ("last-containers-alarm-removed", "This began at 19:31:49 or earlier", "Nobody could write from"),
        ("last-containers-damaged-34", "n3 fails to start", "logs this error again"),
        ("last-containers-majority-returns", "If n2 was running and not paused at that time", "If it is running"),
        ("only-the-joiner", "n2 leads term", "new, empty cluster"),
        ("old-ca-on-one-node", "Then restart only n1.", "undo the change"),
        ("last-containers-with-old-ca", "n1 was cut off, probably because only n2 and n3 got a new CA", "n3's own CA"),
        ("first-voter-waited-alone", "n3 forced n1 and n2 to move to term 6", "without their data"),
        ("old-leader-meets-empty-cluster", "formed a new, empty cluster", "why n3 started elections"),
        ("unreadable-wal-34", "n1, n2 and n3 stopped: some of their data files", "doesn't know this error"),
        ("majority-rolled-back", "n1 and n2 restarted with older copies of their data", "seems to be over"),
        ("rolled-back-with-another-leader", "raftlab etcd databases", "A rule of Raft is broken"),
        ("typo-then-crash", "first: If n3 is still down, start it", "first: Correct the address"),
        ("typo-then-crash", "Also found: n3 and n4 were down", "Also found: Somebody added"),
        ("alone-full-and-added-voter", "2. Restart n3 with the same", "2. Ask your team"),
        ("wrong-directory-stuck", "Later, at 09:00:05, n1 starts again", "n3 have started again"),
        ("full-cluster-loses-a-node/n3*", "undo it on n3, and restart it. Then remove", "first: Save"),
        ("upgrade-then-silent-node", "first: Check that c631a9 is running", "first: Ask your team"),
        ("all-quotas-lowered", "undo it on n1, n2 and n3", "If writes succeed again"),
        ("second-node-starts-as-new/n1*", "but it never joined. Check whether", "first: Compare the data"),
        ("../late-repairs/second-voter-typo", "is the right address for n2", "under “Also found”"),
        ("new-address-then-all-killed-34", "All 3 nodes crashed", "n3 was already down"),
        ("new-address-then-all-killed-34", "but other nodes looked for it at", "n2 has a connection with n3"),
        ("renewed-after-restarts", "connections to n1, n2 and n3 work again", "first: Find each expired"),
        ("wrong-cluster-across-a-gap", "The trouble seems to be over", "at least 2 times"),
        ("wrong-cluster-across-a-gap", "Keep each old data directory", "that the restored data lacks"),
        ("alarm-and-same-quota", "first: Save a snapshot", "If you have already raised"),
        ("two-damaged-wals", "use another disk for the copy", "If you rebuild the cluster"),
        ("typo-then-restored", "Also found: Somebody added a new node", "The cluster has no majority without n2"),
        ("typo-restored-and-added", "At 16:33:58, the cluster has a leader again", "adds ef3165"),
        ("locked-at-another-address", "nc -vz 127.97.13.2 2380", "nc -vz 127.97.13.12"),
        ("two-moved-with-a-leader", "n1 probably still has a majority", "no proof"),
        ("added-voter-then-leader-returns", "Also found: Leader n2 probably crashed", "If n2 was running"),
        ("removed-and-added-again", "Somebody has added n2 again", "has joined the cluster again"),
        ("full-and-one-down", "5. If n3 is still down, start it", "5. Shrink"),
        ("copy-of-the-leader", "can't tell whether n2 still has a majority", "with a majority"),
        ("last-containers-two-wiped", "n2 and n3 started without their data and formed a", "whether the cluster is"),
        (
            "last-containers-with-higher-quota",
            "first: If you have already raised each node's",
            "first: Save a snapshot",
        ),
        ("replaced-after-the-start", "n2 is down", "--force-new-cluster"),
        ("replaced-after-the-start", "n2 is down", "19 s later"),
        ("downgrade-undone", "the cluster needed etcd 3.5", "--pre-vote"),
        ("downgrade-undone", "n3 starts with etcd 3.4.23", "whether this change matters"),
        ("two-disks-stay-full", "n1 and n2 are down", "last sign of this trouble"),
        ("last-node-wiped", "still seems to lack its old data", "separate clusters"),
        ("old-data-returns", "n3 seems to be the leader, with a majority", "whether the cluster has a leader"),
        ("two-alarms", "An alarm seems to be on in the cluster of n1 and n2", "Nobody could write"),
        ("two-alarms", "n3 seems to lead a cluster", "can still have the alarm"),
        ("empty-beside-alarm", "An alarm seems to be on in the cluster of n1 and n3", "can still have the alarm"),
        ("others-join-the-restored", "n1 works with other nodes again", "Stop n1, remove it"),
        ("forced-in-a-pair", "Without n1, the old cluster can't get a majority", "if you choose the old cluster"),
        ("shutdown-of-both", "Before the shutdown, the nodes are in 2 separate clusters", "seems to lead"),
        ("expired-then-new-ca", "first: Check the certificate", "undo the changes"),
        ("full-disk-many-starts", "After a restart at 13:41:28", "After a restart at 13:41:08"),
        ("last-container-with-alarm", "Perhaps this began earlier", "lost its role as the leader"),
        ("last-containers-in-one-file", "n3 could not start", "no log lines from n3"),
        ("alone-then-adds-a-voter", "and n3 seems to have no leader", "n3 seems to lead"),
        ("learner-restored-alone", "2 separate clusters", "promote"),
        ("last-container-joins-late", "--force-new-cluster", "won an election at 14:20:18"),
        ("last-containers-forced-out", "Keep the data of all nodes, even if", "While both clusters"),
        ("port-in-use", "first: Find the other process", "--max-request-bytes"),
        ("port-in-use", "address already in use", "the same problem again"),
        ("start-during-shutdown", "If no process uses the port now, start n1", "no leader"),
        ("start-during-shutdown-repaired", "The trouble seems to be over", "Find the other process"),
        ("shutdown-hangs", "n1 began to shut down, but the files don't show that it finished", "no trouble"),
        ("new-ca-on-two-nodes", "08:19:35  n2 refuses n1's certificate", "n2's own CA file"),
        ("second-start-while-hanging", "end it with `kill -9`", "at least 6 times"),
        ("tls-versions", "first: Compare `--tls-min-version`", "kubeadm"),
        ("killed-then-locked", "n2 is down. If one more node fails", "n2 was running"),
        ("killed-then-locked-repaired", "n1 loses contact with n2", "ended between"),
        ("late-mount-repaired", "first: Check whether somebody has already repaired", "to lack its old data"),
        ("empty-cluster-restarted", "first: If n1 still runs, stop it at once", "already repaired"),
        ("empty-cluster-restarted", "Perhaps the cluster still lacks its old data", "start n1 again"),
        ("empty-cluster-restarted", "If n3 still lacks the old data, new entries", "follows the new leader"),
        ("second-start-wrong-flag", "raftlab can't tell whether n2 runs", "n2 is down"),
        ("all-ports-in-use", "raftlab can't tell whether n1, n2 and n3 run", "seems to be the leader"),
        ("all-ports-in-use", "Attempts to start n1, n2 and n3 failed", "Also found"),
        ("second-start-and-crash", "Also found: An attempt to start n2 failed", "Also found: n3"),
        ("wal-dir-34", "correct `--data-dir`, `--wal-dir` or the mount", "can't tell whether n2 runs"),
        ("renewed-while-running", "didn't allow the usage `clientAuth`", "private key does not match"),
        ("probe-stops-often", "at least 5 times", "seems to be over"),
        ("wrong-node-wiped", "first: If n2 is still down, start it", "first: Check that all"),
        ("two-cut-off", "n1 and n2 were probably cut off from the majority", "Also found"),
        ("two-cut-off", "n2 asked for votes at 11:30:13", "several times"),
        ("wrong-token", "first: Stop n3, and move its data directory", "first: Compare"),
        ("wrong-flag-then-crashes", "2  11:30:02 or later  A start of n1 fails", "http2Server"),
        ("wrong-address-in-certificate", "2. If a certificate is wrong", "changing the CA"),
        ("leader-cannot-send", "Perhaps writes failed earlier", "can't tell why"),
        ("only-warnings", "Connections to 9eb9c2 have failed too", "seems to be the leader"),
        ("wrong-host-name", "If a peer URL has a wrong host name, correct it", "SRV"),
        (
            "wrong-token-restored",
            "first: Compare the data",
            "Keep the moved directory",
        ),
        ("second-starts-wrong-flag", "can't tell whether n1, n2 and n3 run", "nobody can write"),
        ("cut-off-in-turn", "n1 was probably cut off", "were probably cut off"),
        ("wrong-host-name", "Do this step for n2, too", "The steps above"),
        ("last-lines-of-forced-start", "most nodes in these files were removed", "no trouble"),
        ("last-lines-of-forced-start", "their data, even if", "no trouble"),
        ("defrag-fills-disk", "start n2 with its old data", "The disks of"),
        ("two-wrong-host-names", "(n1.log.gz:90)\n  2  12:21:48  n3 logs", "soon after a restart"),
        ("only-warnings-without-id", "is down", "have failed too"),
        ("second-start-wrong-flag", "raftlab can't tell whether writes succeed", "seems to be over"),
        ("read-only-starts", "no successful restart of n3", "that n3 restarted"),
        ("downgrade-changes-default", "first: Start n3 with etcd 3.5", "--pre-vote"),
        ("dns-server-gone", "n1, n2 and n3 could not reach the DNS server", "member update"),
        ("dns-server-gone", "repair DNS", "another problem"),
        ("full-disk-then-restore", "disk was full", "start n3 with its old data"),
        ("dns-after-add", "n1, n2 and n3 could not reach the DNS server", "n4 starts again"),
        ("full-disk-then-wiped", "This node had another error earlier", "The other steps for that error"),
        ("two-wrong-host-names", "n2 still seems to have a similar problem", "another problem"),
        ("two-replaced", "n2 and n3 joined the cluster again after their removal", "is down"),
        ("only-warnings-with-restart", "dc7a4b probably crashed", "was running, but"),
        ("address-gone", "has the address `10.9.9.9`", "Correct the setting"),
        ("disk-stays-slow", "n1's disk was still slow at 12:47:39", "Before this trouble"),
        (
            "read-only-after-kill",
            "n2 could not start, because its file system was read-only",
            "Leader n2's file system",
        ),
        ("snapshot-never-arrives", "Perhaps n3 still can't serve clients", "lease grant"),
        ("removed-nodes-form-cluster", "two separate clusters. n2 and n3 run again", "no trouble"),
        ("slow-disk-alone", "disk was slow", "send the clients there"),
        ("address-gone-ipv6", "has the address `fd00::9`", "Correct the setting"),
        ("snapshot-never-arrives", "don't run `etcdctl defrag` on n1", "If the database is large"),
        ("snapshot-arrives-late", "first: Check the bandwidth", "lost its data"),
        ("crashes-during-restarts", "entries were missing", "nobody could write"),
        ("certificates-renewed", "expired", "public key"),
        ("slow-disk-then-stop", "disk was slow", "send the clients there"),
        ("client-key-stays-wrong", "private key does not match", "The trouble seems to be over"),
        ("removal-then-crash", "n2 was down, so the cluster of 2 nodes", "at least 2 times"),
        ("replaced-by-learner", "n3 joined the cluster again", "separate clusters"),
        ("replaced-quickly", "n3", "was running, but"),
        ("learner-then-leader-leaves", "n3 joined the cluster again", "separate clusters"),
        ("killed-during-restart", "From about 15:58:17 on", "at least 2 times"),
        (
            "removed-leader-alone",
            "After its removal, n1 started without its data, and formed its own cluster",
            "old data",
        ),
        ("removed-leader-alone", "n2 and n3, the last known leader is n3", "lease grant"),
        ("learner-alone", "Look for n3's old data and settings", "After its removal"),
        ("learner-restored-alone", "first: Check whether both clusters still run", "is now the only voter"),
        ("removed-alone-then-crash", "n3 seems to lead a cluster in which it is the only voter", "works again now"),
        ("removed-twice-alone", "2. If you don't want a second cluster", "Also found: After its removal"),
        ("link-goes-up-and-down", "some of n1's own messages arrived late", "messages reached"),
        ("slow-uplink", "n2 was probably cut off from the majority", "Find out why n1 and n3"),
        ("three-clusters-repaired", "n1, n2 and n3 each led a separate cluster", "no sign that this trouble has ended"),
        ("joined-at-second-try", 'raftlab calls one "n4 (earlier ID)"', "no sign that this trouble has ended"),
        ("firewall-then-stop", "test the connection from n3 to n2", "still believed"),
        ("wal-ends-cut", "n1 and n2 found a damaged record", "Also found"),
        ("wal-ends-cut", "logged this at 17:18:", "Also found"),
        ("link-goes-up-and-down", "it stepped down at 15:19:50", "Also found"),
        ("two-pairs-and-restart", "n2 and n3 could not hear leader n4", "Also found: n2 could not hear"),
        ("typo-then-restored", "n2 has not joined: its last attempt failed", "n2 is down"),
        ("typo-in-a-replacement", "n3 is down", "has not joined"),
        ("typo-then-crash", "nobody can write: n3 and n4 are down", "has not joined"),
        ("all-defragment", "n1, n2 and n3 were busy with a defragmentation at the same time", "Also found"),
        ("one-value-damaged", "n3 finds that n1's data has another hash", "finds a difference"),
        ("learner-promoted-later", "The learner n4 had no vote", "promote"),
        ("restored-in-turn", "n1 and n2 started from a restored snapshot", "separate cluster"),
        ("alone-then-restored", "n3 started from a restored snapshot", "nobody can write"),
        ("restored-then-others-stop", "n3 started from a restored snapshot", "separate clusters"),
        ("one-way-whole-seconds", "n3's messages reached", "arrived late"),
        ("alone-before-the-cluster", "first: Start n1 and n2", "Raft can't merge"),
        ("alone-then-old-data", "formed its own cluster", "two leaders"),
        ("alone-then-removed", "formed its own cluster", "Look for n3's old data"),
        ("alone-after-a-restart", "2. If you don't want a second cluster", "works with other nodes again"),
        ("one-node-defragments-twice", "n3 was busy", "at the same time"),
        ("alone-then-repaired", "List the writes that clients have sent", "is still down"),
        ("proxy-forbids", "look for `HTTP_PROXY`", "whether writes succeed"),
        ("renewal-with-wrong-usage", "first: Replace this certificate", "n3 still seems to have a similar"),
        ("two-rolling-restarts", "work with other nodes again", "from 18:14:27 to 18:17:37"),
        ("alarm-after-defrag-and-restart", "first: If each database is now below", "far above the size"),
        ("all-change-to-tls", "start n1 with its `http://` addresses again. Then skip", "seems to be over"),
        ("all-start-behind-a-proxy", "look for `HTTP_PROXY`", "was removed from the cluster, but"),
        ("quiet-old-cluster", "first: Check whether both clusters still run", "each with its own leader"),
        ("wal-end-cut-34", "found a damaged record", "no trouble"),
        ("one-way-and-pause", "n3 could not hear leader", "arrived late"),
        ("removed-alone-then-crash", "After its removal, n3 started", "Look for n3's old data"),
        ("all-defragment", "n2 finishes the defragmentation", "n3 finishes"),
        ("added-again-then-alone", "old data and settings", "After its removal"),
        ("restored-then-others-killed", "Check whether both clusters still run", "each with its own leader"),
        ("alone-removed-restarted", "formed its own cluster", "removes n3 (new ID)"),
        ("alone-then-adds-a-voter", "n3 started without its data, and formed its own cluster", "nobody can write"),
        ("alone-with-full-database", "database of the separate cluster is full", "An alarm still seems to be on"),
        ("restored-then-old-leader-stops", "is now the only voter of its cluster", "probably paused"),
        ("restored-then-old-leader-stops", "At the end of these files, n1 and n2 are down", "end with a shutdown"),
        (
            "restored-then-others-stop",
            "both clusters can accept writes after this step",
            "nobody can write",
        ),
        ("restored-then-others-killed", "the old cluster could not accept writes", "nobody can write"),
        ("restored-beside-silent-nodes", "first: Check whether both clusters still run", "nobody can write"),
        ("two-behind-a-proxy", "first: Look for `HTTP_PROXY`", "whether the cause is n2 or the network"),
        ("restored-in-turn", "n1 and n2 started from a restored snapshot", "both clusters"),
        ("certificates-swapped-slowly", "didn't allow the usage `clientAuth`", "could not load its certificate"),
        ("certificates-swapped-slowly", "n1 seems to be the leader", "can't serve clients"),
        ("old-cluster-recovers", "could not accept writes for at least 8.4 s", "nobody could write"),
        (
            "each-restored-then-one-joins",
            "n1, n2 and n3 were restored as separate clusters",
            "restore of n2 and",
        ),
        ("restored-at-a-new-address", "first: Check whether both clusters still run", "n3 is down"),
        ("restored-then-both-stop", "Leader n1 lost its majority", "continued with leader n3"),
        ("added-voter-starts-late", "n3 seems to lead the cluster of n3 and n4", "start the voter"),
        ("alone-with-removed-alarm", "Somebody removes the alarm", "alarm disarm"),
        ("alone-with-full-database", "etcdctl alarm disarm --endpoints=CLIENT_URL", "removes the alarm"),
        ("last-containers-after-kills", "nobody could write for at least 6 s", "52.3 s"),
        ("last-containers-after-kills", "n2 seems to be running", "n2 restarts."),
        ("last-container-at-new-address", "n3 started with the address 127.0.0.3", "isn't running"),
        ("alone-after-the-others-died", "don't stop the separate cluster", "first: If you don't want"),
        ("alone-after-the-others-died", "The cluster of n2 and n3 can't accept writes", "The last known leader is"),
        ("restored-then-power-loss", "n3 is down", "could not reach n3"),
        (
            "alone-full-and-added-voter",
            "alarm seems to be on in the cluster of bf5c72 and n3",
            "files, nobody can write",
        ),
        ("restored-then-old-follower-waits", "first: If n2 is still down", "1a. Do this first"),
        ("rotated-beside-own-cluster", "of n1 and n2 can't accept writes: n2 is down", "nobody can write"),
        ("restored-again-alone", "started from a restored snapshot", "so rebuild the cluster"),
        ("last-container-after-a-kill", "went down for 3.1 s", "at least 3 times"),
        ("restored-killed-old-stopped", "first: Start n2", "If n2 is still down"),
        ("learner-changes-cluster", "different cluster IDs", "stop them at once"),
        ("joiner-leads-the-old-cluster", "n4 seems to be the leader", "stop n3 and n4"),
        ("one-down-in-each-cluster", "of n1 and n2 can't accept writes: n2 is down", "n2 and n4 are down"),
        ("restored-then-old-nodes-return", "the other nodes lack these writes", "Risk: until n3"),
        ("last-container-after-four-kills", "latest known case was at 06:37:28", "06:37:24"),
        ("restored-then-others-stop", "don't start n1 and n2 with their old data", "first: The restored data"),
        ("retired-nodes-and-full-database", "Free space only in a cluster that", "first: Save a snapshot"),
        ("full-cluster-loses-a-node", "Free space only in a cluster that", "first: Save a snapshot"),
        ("last-container-without-majority", "n2 and n3 were down, so the cluster of 3", "n2 and n3 didn't answer"),
        ("last-container-rolling-restart", "n3 probably crashed", "lost its majority"),
        ("full-cluster-loses-a-node", "etcdctl alarm list --endpoints=RUNNING_NODE", "first: Save a snapshot"),
        ("single-node-restored-then-full", "first: Save a snapshot", "more than one cluster"),
        ("restored-pair-then-full", "more than one cluster", "first: Save a snapshot"),
        ("own-cluster-of-three", "stop n3, n4 and n5", "works with other nodes again"),
        ("own-cluster-of-three", "n4 seems to lead the cluster of n3, n4 and n5", "harmless test"),
        ("own-cluster-of-three-fails", "The cluster of n3, n4 and n5 can't accept writes", "nobody can write"),
        ("last-container-after-a-signal", "went down for 3.1 s", "11.6 s"),
        ("each-restored-then-one-stops", "The files end right after that", "If n3 is still down"),
        ("each-restored-then-one-joins", "For a while, n1, n2 and n3 each led", "If n2 is still down"),
        ("restored-with-a-learner", "started from a restored snapshot", "both clusters can accept writes"),
        ("restored-then-learner-joins", "started from a restored snapshot", "both clusters"),
        ("retired-node-and-added-voter", "start the voter that somebody has added", "seems to be the leader"),
        ("each-restored-then-one-stops", "n1, n2 and n3 were restored as separate clusters", "end with a shutdown"),
        ("retired-nodes-and-full-database", "The database was full (NOSPACE)", "end with a shutdown"),
        ("inodes", "df -i", "could not write or read"),
        ("inodes", "seems to be over", "start n2 with its old data"),
        ("learner-added", "Only 2 voters remain", "needs no repair"),
        ("learner-runs", "first: n3 is a learner", "seems to be over"),
        ("key-usage", "`--peer-cert-file`", "Restart"),
        ("key-usage", "first: Check the certificates", "still log"),
        ("key-usage-repaired", "don't show it after 12:09:52", "Check the certificates"),
        ("key-usage-repaired/n[12]*", "first: Replace this certificate", "still log"),
        ("quota-low", "first: Restart n4 with the same", "first: Save"),
        ("quota-low", "12:09:31  The alarm is on again", "12:09:38  The alarm"),
        ("quota-raised", "on n4, which had a lower size limit", "Restart n4"),
        ("quota-raised", "1  12:07:55  n4 gets a signal", "adds n4 as a learner"),
        ("locked", "(WAL). n2's start was blocked", "If n2 is down"),
        ("locked", "no leader from 12:07:41", "when leader n1 stops"),
        ("slow-network/n1*", "first: In your monitoring system", "log was behind"),
        ("slow-network", "The elections seem to have ended. At", "seems to be over"),
        ("all-restarted", "n2 stepped down at 14:38:21", "14:38:39"),
        ("second-stop", "2. Start n2", "From about 14:38:39"),
        ("second-stop", "14:38:39  n2 gets a signal", "n2 restarts"),
        ("wrong-user", "From about 14:38:22 on, nobody could write for at least 13.3 s", "14.5 s"),
        ("all-moved", "changed their `--listen-peer-urls`", "firewall"),
        ("all-moved-repaired", "The restarts lasted from 09:23:16", "lasted from 09:21:53"),
        ("all-moved-repaired", "09:23:16  The cluster stores the new address of n1", "At 09:23:29, somebody"),
        ("all-moved-repaired", "Also found: All 3 nodes crashed", "first: Look for one cause"),
        ("foreign-directory", "`--data-dir=/data/staging/n3`. Before, the value was `/data/n3`", "n3 restarts.  ("),
        ("foreign-directory", "start it with its own newest data", "To copy their old keys"),
        ("old-copies", "also copy its earlier directory", "only on n1."),
        ("own-cluster-repaired", "n3 seems to be the leader", "whether the cluster has a leader at the end"),
        ("restored-after-lost-disks", "n1, n2 and n3 started from a restored snapshot", "(restored)"),
        ("damaged-wals-with-users", "1  12:51:46  n2 fails to start", "turns on authentication"),
        ("two-voters-silent-follower", "nobody can write: no leader has a majority", "can't tell whether"),
        ("two-voters-silent-leader", "nobody can write: no leader has a majority", "can't tell whether"),
        ("databases-made-from-wals", "n1, n2 and n3 started with an empty database", "seems to be over"),
        ("restored-then-new-database", "n3 started with an empty database", "one cluster, with restored data"),
        ("new-database-at-second-start", "n3 started with an empty database", "one cluster, with restored data"),
        ("one-brief-leader", "until n1 won at 16:03:04, no new leader lasted", "each new leader stepped down"),
        ("leader-stays-cut-off", "n2 was probably cut off", "running and not paused"),
        ("leader-stays-cut-off", "first: Test the connections between n2 and", "lost its majority"),
        ("delay-like-clock-difference", "The network or the nodes were probably slow", "clock"),
        ("damaged-wals-after-restore", "the old directories of all nodes", "Give only one DIR"),
        ("damaged-wals-after-restore", "the script can skip confirmed writes", "run the command for each of them"),
        ("damaged-wals-after-restore", "the data that you need most", "each with its own keys"),
        ("damaged-wals-after-restore", "n3 restarted, but found no majority", "can write. A majority"),
        ("databases-deleted-after-restore", "n3 restarted, but found no majority", "can write. A majority"),
        ("kept-database-replaced", "snapshot of each running node", "snapshot of each node"),
        ("kept-database-replaced", "A snapshot from the leader can replace", "seems to be over"),
        ("kept-database-replaced", "If you also need keys from other files", "decide which version"),
        ("kept-database-replaced", "repeat the writes that only the old WALs have", "its followers' WALs"),
        (
            "databases-deleted-after-restore",
            "don't start the nodes together",
            "For the quick way, start the nodes together",
        ),
        ("restored-then-damaged", "don't start the nodes together", "first start these nodes together"),
        ("no-databases", "don't start the nodes together", "The files show a restore"),
        ("two-empty-cannot-join", "n2 also failed to start", "Also repair n2"),
        ("../member-changes/ghost-removed", "Somebody added a new node, but it didn't answer", "could not reach"),
        ("../outages/stopall-34/n[12]*", "Also found: n1 could not reach", "Also found: n1 and n2 were down"),
        ("last-lines-of-removal", "Somebody removed the node in n2.log.gz and", "removed c04669"),
        ("last-lines-of-damage", "Perhaps 102055d or fcee34 is the ID of n3.", "no log lines from"),
        ("zeroed-databases", "`member/snap` of n1, n2 and n3 to", "snap` of n1 to"),
        ("pause-then-hang", "Also found: n1 was probably paused", "first: Check whether something paused"),
        ("leader-cannot-send", "Leader n1 lost its majority", "probably paused"),
        ("accept-fails", "22:49:38  n1 logs this message: `http: Accept error: accept tcp 127.0.0.1:31520", "Perhaps"),
        ("power-loss-then-second-start", "All 3 nodes crashed or were killed", "n2 and n3 were down"),
        ("slow-followers", "The disks of n1 and n3 became slow", "from the leader to n2"),
        ("link-drops-three-times", "23:08:38  At least 2 elections later, n5 leads term 22", "leads term 16"),
        ("link-drops-three-times", "At 23:08:32, n4 couldn't reach it", "n4 could not reach n3"),
        ("link-drops-three-times", "Then do this:\n  Find out why n4", "Then do this:\n  1. Turn on PreVote"),
        ("partition-then-new-leader-dies", "n5 became the leader. Then n5 went down", "Check that n5 is running"),
        ("partition-then-new-leader-dies", "keep its disk", "Leader n4 lost its majority"),
        ("slow-first-start", "n4 was removed and n3 and n5 were down", "could not reach n3"),
        ("../outages/starved-35", "for longer than these delays, also look", "These delays were small"),
        ("partition-then-idle-leader-dies", "raftlab sees no leader from 23:32:56", "at least 2 times"),
        ("partition-then-idle-leader-dies", "connections from n1 and n2 to the other", "n3 didn't answer. If"),
        ("upgrade-while-cut-off", "Also found: n3 lost contact", "Also found: Leader n1"),
        ("upgrade-while-cut-off", "n2 was down, and n3 didn't answer", "why n2 and n3 didn't answer"),
        ("power-loss-one-stays-off", "a power failure", "If n3 is down and has good data"),
        ("power-loss-one-stays-off", "you don't need a rebuild", "Find out why n1 and n3 stopped"),
        ("broken-link-34", "n2's higher term can cause one more election", "Also found"),
        ("forced-while-cut-off", "n2 and n3 stopped because of this", "Also found: n2"),
        ("typo-then-stop", "n2 and n4 were down", "Find out why n4 stopped"),
        ("second-voter-and-stop", "first: If n1 is still down, start it", "First follow"),
        ("slow-disks-and-deaf-leader", "a could not hear leader b", "no trouble"),
        ("forced-while-cut-off", "If you deleted an unwanted change from `keys.sh`", "Before your repair, did a node"),
        ("forced-while-cut-off", "Then leave its line in `writes.sh` as it is", "left a change out"),
        ("killed-in-turn", "n2 and n3 lose their connections to n1", "If you didn't stop n2,"),
        ("tiny-delay-then-slow-disk", "too late.  (n1.log.gz:83)", "Also found"),
        ("outage-then-restart", "Also found: Leader n2 was stopped with a signal", "Also found: n2 and n3"),
    ],
)
def test_the_answer_fits_the_state_of_the_repair(folder: str, right: str, wrong: str) -> None:
    text = as_text(diagnosed(*sorted((OUTAGES.parent / "during-repairs").glob(folder))), 900)

    assert right in text
    assert wrong not in text


@pytest.mark.parametrize(
    ("zone", "first_line", "right"),
    [("Z", 1, "problem at 22:49:38"), ("+0800", 1, "problem at 14:49:38"), ("+0800", 90, "an error at 14:50:00")],
)
def test_a_line_of_go_has_the_time_zone_of_the_file(zone: str, first_line: int, right: str, tmp_path: Path) -> None:
    lines = gzip.decompress((OUTAGES.parent / "during-repairs" / "accept-fails" / "n1.log.gz").read_bytes()).decode()
    (tmp_path / "n1.log").write_text(lines.replace('Z",', f'{zone}",').split("\n", first_line - 1)[-1])

    assert right in diagnosed(tmp_path / "n1.log").findings[0].effect


def test_the_main_finding_shows_no_rebuild_if_a_start_is_enough(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "added-voter-and-stopped-leader").iterdir():
        with gzip.open(file, "rt") as lines:
            early = takewhile(lambda it: "22:22:1" not in it, lines)
            (tmp_path / file.stem).write_text("".join(early))

    text = CliRunner().invoke(main, ["diagnose", *map(str, sorted(tmp_path.iterdir()))]).stdout

    assert "Start n3 with its old data" in text
    assert "--all-steps" in text
    assert "snapshot restore" not in text


def test_the_advice_does_not_jump_to_a_step_that_the_terminal_hides() -> None:
    logs = [str(it) for it in sorted((OUTAGES.parent / "late-repairs" / "one-restored").iterdir())]

    text = " ".join(CliRunner().invoke(main, ["diagnose", *logs]).stdout.split())

    assert "after this step, you don't need a rebuild" in text
    assert "go to step" not in text


def test_a_second_finding_shows_no_rebuild_if_no_data_is_damaged() -> None:
    logs = [str(it) for it in sorted((OUTAGES.parent / "during-repairs" / "second-node-starts-as-new").iterdir())]

    short, full = (CliRunner().invoke(main, ["diagnose", *logs, *it]).output for it in ([], ["--all-steps"]))

    assert ("snapshot restore" in short, "snapshot restore" in full) == (False, True)


def test_less_than_a_second_without_refusals_does_not_show_a_repair(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "key-usage-repaired").iterdir():
        with gzip.open(file, "rt") as lines:
            early = [it for it in lines if it.partition('"ts":"')[2] < "2027-01-02T12:09:53"]
        (tmp_path / file.stem).write_text("".join(early))

    assert "Check the certificates" in as_text(diagnosed(*sorted(tmp_path.glob("*.log"))), 900)


def test_one_of_two_voters_steps_down_so_nobody_can_write_even_before_its_first_election(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "two-voters-silent-follower").iterdir():
        with gzip.open(file, "rt") as lines:
            early = [it for it in lines if it.partition('"ts":"')[2] < "2027-01-04T14:31:14"]
        (tmp_path / file.stem).write_text("".join(early))

    assert "nobody can write: no leader has a majority" in diagnosed(*sorted(tmp_path.glob("*.log"))).ending


@pytest.mark.parametrize(
    ("file", "line", "right", "wrong"),
    [
        ("pausef-34/n1", "2026-12-25 00:35:19.500000 I | mvcc: compact 5", "since 00:35:19", "since 00:35:18"),
        ("pausef-34/n1", "2026-12-25 00:35:27.500000 I | mvcc: compact 5", "could not reach n1", "probably paused"),
        (
            "longfreeze-35/n2",
            '{"level":"info","ts":"2026-12-17T07:26:55.000000Z","msg":"compact"}',
            "n2",
            "first sign of life",
        ),
    ],
)
def test_a_skipped_line_is_a_sign_of_life(file: str, line: str, right: str, wrong: str, tmp_path: Path) -> None:
    for it in (OUTAGES / file).parent.glob("*.gz"):
        extra = f"{line}\n" if it == OUTAGES / f"{file}.log.gz" else ""
        (tmp_path / it.stem).write_bytes(gzip.decompress(it.read_bytes()) + extra.encode())

    text = as_text(diagnosed(*sorted(tmp_path.glob("*.log"))), 900)

    assert right in text
    assert wrong not in text


def test_a_saved_trace_keeps_the_times_of_many_skipped_lines(tmp_path: Path) -> None:
    stamps = (datetime.fromtimestamp(it, UTC).isoformat() for it in range(2_000_000_000, 2_000_030_000))
    skipped = (f'{{"level":"info","ts":"{it}","msg":"compact"}}\n' for it in stamps)
    log = gzip.decompress((OUTAGES / "longfreeze-35" / "n2.log.gz").read_bytes()).decode()
    (tmp_path / "n2.log").write_text(log + "".join(skipped))

    CliRunner().invoke(main, ["import", str(tmp_path / "n2.log"), "-o", str(tmp_path / "trace.jsonl")])

    timeline = open_traces([str(tmp_path / "trace.jsonl")]).timeline
    assert len(timeline.header.line_times_us["n2"]) == 20_000
    assert any(it < timeline.end_us for it in timeline.header.line_times_us["n2"])  # The times near events stay.


@pytest.mark.parametrize("folder", ["second-start-while-hanging", "second-start-waits"])
def test_a_blocked_second_start_is_no_crash_of_the_old_process(folder: str) -> None:
    timeline = open_traces([str(OUTAGES.parent / "during-repairs" / folder)]).timeline

    assert not timeline.postings("NodeCrashed")


def test_a_node_is_not_down_while_its_shutdown_still_holds_the_port(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "start-during-shutdown-repaired").iterdir():
        with gzip.open(file, "rt") as lines:
            early = [it for it in lines if it.partition('"ts":"')[2] < "2027-01-05T08:22:12"]
        (tmp_path / file.stem).write_text("".join(early))

    text = as_text(diagnosed(*sorted(tmp_path.glob("*.log"))), 900)

    assert "n1 is down" not in text
    assert "no leader" not in text


@pytest.mark.parametrize(("last_line", "were_down"), [(1340, False), (1400, True), (None, True)])
def test_nodes_that_were_cut_off_are_down_if_their_ports_stay_closed(
    last_line: int | None, were_down: bool, tmp_path: Path
) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "expired-then-killed").iterdir():
        lines = gzip.decompress(file.read_bytes()).splitlines(keepends=True)
        kept = lines[:last_line] if "n3" in file.name else takewhile(lambda it: b"T19:22:" not in it, lines)
        (tmp_path / file.stem).write_bytes(b"".join(kept))

    assert ("n1 and n2 were down" in as_text(diagnosed(tmp_path), 900)) == were_down


def test_the_advice_has_no_rebuild_if_a_node_without_a_log_file_has_won(tmp_path: Path) -> None:
    text = as_text(diagnosed(partial("cut-off-while-one-is-down", {"n1": 0, "n2": 0}, tmp_path)), 900)

    assert "became the leader without n2" in text
    assert "rebuild" not in text


def partial(folder: str, first_lines: dict[str, int], target: Path) -> Path:
    """Write the log files of these nodes into `target`, each from its line with this index on."""
    for node, first in first_lines.items():
        lines = gzip.decompress((OUTAGES.parent / "during-repairs" / folder / f"{node}.log.gz").read_bytes())
        (target / f"{node}.log").write_bytes(b"".join(lines.splitlines(keepends=True)[first:]))
    return target


@pytest.mark.parametrize(
    ("folder", "first_lines", "right"),
    [
        ("learner-alone", {"n3": 0}, "n3 started without its data, and formed its own cluster"),
        ("learner-alone", {"n2": 0, "n3": 0}, "n3 started without its data, and formed its own cluster"),
        ("rebuilt-from-one-node", {"n1": 0}, "n1 restarted without its data"),
        ("each-restored-then-one-stops", {"n1": 31, "n2": 31, "n3": 31}, "These files are from 3 different clusters"),
        ("alone-then-adds-a-voter", {"n2": 0, "n3": 0}, "n3 started without its data, and formed its own cluster"),
        ("alone-then-adds-a-voter", {"n1": 0, "n2": 0, "n3": 60}, "These files are from 2 different clusters"),
        ("alone-then-adds-a-voter", {"n1": 0, "n2": 0, "n3": 135}, "These files are from 2 different clusters"),
        ("removed-leader-alone", {"n1": 135, "n2": 0, "n3": 0}, "These files are from 2 different clusters"),
    ],
)
def test_a_second_cluster_is_found_without_some_lines(
    folder: str, first_lines: dict[str, int], right: str, tmp_path: Path
) -> None:
    result = CliRunner().invoke(main, ["diagnose", str(partial(folder, first_lines, tmp_path))])

    assert result.stdout.startswith(right)


def test_a_rotated_file_of_etcd_3_4_shows_its_cluster(tmp_path: Path) -> None:
    for node, cluster in ("n1", "c1"), ("n2", "c2"):
        (tmp_path / f"{node}.log").write_text(
            f"raft2027/01/05 10:00:00 INFO: a{node[1]} became leader at term 2\n"
            f"2027-01-05 10:00:01.000000 I | etcdserver: published {{Name:{node} ClientURLs:[]}} to cluster {cluster}\n"
        )

    assert "The cluster IDs are c1 and c2" in CliRunner().invoke(main, ["diagnose", str(tmp_path)]).stdout


@pytest.mark.parametrize("prefix", ["", "2027-01-05T21:33:43.424726Z stderr F "])
def test_a_file_with_only_an_unknown_flag_does_not_stop_the_diagnosis(prefix: str, tmp_path: Path) -> None:
    (tmp_path / "n3.log").write_text(f"{prefix}flag provided but not defined: -new\n{prefix}Usage:\n")
    files = sorted(map(str, partial("last-container-at-new-address", {"n1": 0, "n2": 0}, tmp_path).iterdir()))

    result = CliRunner().invoke(main, ["diagnose", *files])

    assert "know the flag `--new`" in result.stderr
    assert "could not reach n3" in result.stdout
    assert "n3.log shows a failed start" in result.stdout
    assert "first: If n3.log belongs to a node that is still down" in result.stdout


def test_two_files_with_the_same_unknown_flag_are_no_copies(tmp_path: Path) -> None:
    for node in "n2", "n3":
        (tmp_path / f"{node}.log").write_text("flag provided but not defined: -new\n")

    result = CliRunner().invoke(main, ["diagnose", str(partial("last-container-at-new-address", {"n1": 0}, tmp_path))])

    assert "copy" not in result.stderr


def test_files_with_the_same_name_each_show_their_last_unknown_flag(tmp_path: Path) -> None:
    for node in "n2", "n3":
        (tmp_path / node).mkdir()
        errors = (f"flag provided but not defined: -{flag}\n" for flag in ("repaired", f"only.{node}"))
        (tmp_path / node / "etcd.log").write_text("".join(errors))

    result = CliRunner().invoke(main, ["diagnose", str(partial("last-container-at-new-address", {"n1": 0}, tmp_path))])

    assert all(it in " ".join(result.stdout.split()) for it in ("`--only.n2`", "`--only.n3`", "found no log lines"))
    assert "--repaired" not in result.stdout


def test_the_leader_of_an_own_cluster_breaks_no_rule_in_rotated_files(tmp_path: Path) -> None:
    folder = partial("alone-then-adds-a-voter", {"n1": 40, "n2": 40, "n3": 40}, tmp_path)

    assert "two leaders" not in CliRunner().invoke(main, ["diagnose", str(folder)]).stdout


def test_files_of_clusters_that_ignore_each_other_get_a_real_cluster_id(tmp_path: Path) -> None:
    partial("last-containers-replaced-and-alone", {"n1": 0}, tmp_path)
    partial("learner-alone", {"n2": 0}, tmp_path)

    assert "The cluster IDs are 727178" in CliRunner().invoke(main, ["diagnose", str(tmp_path)]).stdout


def test_a_file_without_a_cluster_id_is_no_second_cluster(tmp_path: Path) -> None:
    partial("full-cluster-loses-a-node", {"n1": 0, "n4": 175}, tmp_path)
    (tmp_path / "n1.log").write_text("".join((tmp_path / "n1.log").read_text().splitlines(keepends=True)[:12]))

    assert "different clusters" not in CliRunner().invoke(main, ["diagnose", str(tmp_path)]).stdout


def test_a_copy_of_a_log_file_that_begins_with_an_unknown_flag_is_skipped(tmp_path: Path) -> None:
    log = (partial("learner-alone", {"n3": 0}, tmp_path) / "n3.log").read_text()
    for name in "n3.log", "n3-again.log":
        (tmp_path / name).write_text("flag provided but not defined: -old\n" + log)

    assert "is a copy" in " ".join(CliRunner().invoke(main, ["diagnose", str(tmp_path)]).stderr.split())


@pytest.mark.soak
def test_a_pod_can_have_more_earlier_runs_than_python_allows_nested_calls(tmp_path: Path) -> None:
    partial("last-container-after-four-kills", {"n1": 0, "n2": 0}, tmp_path)
    lines = (tmp_path / "n1.log").read_text().splitlines(keepends=True)
    back, crash = lines[138], lines[143] + lines[144]  # n2 becomes active, and then the connection breaks.
    times = (datetime(2027, 1, 6, 7, tzinfo=UTC) + timedelta(seconds=3 * it) for it in range(2200))
    runs = (re.sub(r"2027-[^Z]+", f"{at:%FT%T.%f}", it) for at, it in zip(times, [back, crash] * 1100, strict=True))
    (tmp_path / "n1.log").write_text("".join([*lines[:145], *runs]))
    (tmp_path / "n2.log").write_text((tmp_path / "n2.log").read_text().replace("T06:", "T09:"))

    assert "1,104 times" in " ".join(CliRunner().invoke(main, ["diagnose", str(tmp_path)]).stdout.split())


def test_the_advice_undoes_each_lowered_quota_even_if_the_old_values_differ(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "all-quotas-lowered").iterdir():
        old = b"4294967296" if file.name.startswith("n1") else b"2147483648"
        (tmp_path / file.stem).write_bytes(gzip.decompress(file.read_bytes()).replace(b"2147483648", old))

    assert "undo it on n1, n2 and n3" in as_text(diagnosed(tmp_path), 900)


def test_the_advice_for_the_lowest_quota_does_not_hide_another_lowered_quota(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "all-quotas-lowered").iterdir():
        new = b"8388608" if file.name.startswith("n1") else b"9000000"
        (tmp_path / file.stem).write_bytes(gzip.decompress(file.read_bytes()).replace(b"8388608", new))

    text = as_text(diagnosed(tmp_path), 900)

    assert "Restart n1 with the same" in text
    assert "undo it on n1, n2 and n3" in text


def test_the_connection_test_ignores_the_url_of_a_failed_first_start(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "locked-at-another-address").iterdir():
        text = gzip.decompress(file.read_bytes()).decode()
        failed = "".join(text.splitlines(keepends=True)[:6]) if file.name.startswith("n2") else ""
        (tmp_path / file.stem).write_text(failed.replace("T16:35", "T16:30").replace(".13.2:", ".13.99:") + text)

    assert "nc -vz 127.97.13.2 2380" in as_text(diagnosed(tmp_path), 900)


@pytest.mark.parametrize(
    ("nodes", "until", "hangs"), [("123", "02:54:31", True), ("3", "02:54:31", True), ("123", "02:54:02", False)]
)
def test_the_leaders_own_file_shows_a_hang_after_20_s(nodes: str, until: str, hangs: bool, tmp_path: Path) -> None:
    for node in nodes:
        file = OUTAGES.parent / "during-repairs" / "leader-hangs-in-shutdown" / f"n{node}.log.gz"
        lines = gzip.decompress(file.read_bytes()).decode().splitlines(keepends=True)
        (tmp_path / file.stem).write_text("".join(it for it in lines if it.partition("-10T")[2] < until))

    text = as_text(diagnosed(tmp_path), 900)

    assert ("its shutdown probably hung" in text, "If n3 is still down" in text) == (hangs, not hangs)


def test_an_added_voter_keeps_its_finding_if_no_other_finding_tells_the_lost_majority() -> None:
    files = (OUTAGES.parent / "during-repairs" / "typo-then-crash" / f"{it}.log.gz" for it in ("n1", "n2", "n4"))

    assert "Also found: Somebody added a new node" in as_text(diagnosed(*files), 900)


def test_a_flag_that_only_writes_out_the_default_quota_is_no_change(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "all-quotas-lowered").iterdir():
        text = gzip.decompress(file.read_bytes()).decode()
        text = re.sub(
            r'("quota-(?:size|backend)-bytes":)(\d+)',
            lambda it: it[1] + ("0" if it[2] == "2147483648" else "2147483648"),
            text,
        )
        (tmp_path / file.stem).write_text(text)

    assert "lower limit" not in as_text(diagnosed(tmp_path), 900)


def test_after_a_restart_with_a_higher_quota_the_advice_first_removes_the_alarm(tmp_path: Path) -> None:
    for file in (OUTAGES.parent / "during-repairs" / "alarm-and-same-quota").iterdir():
        first_run, start, rest = gzip.decompress(file.read_bytes()).decode().rpartition("Running: ")
        (tmp_path / file.stem).write_text(
            first_run + start + (rest.replace("4000000", "9000000") if first_run.count("\n") > 9 else rest)
        )

    assert "first: If you have already raised each node's limit" in as_text(diagnosed(tmp_path), 900)
