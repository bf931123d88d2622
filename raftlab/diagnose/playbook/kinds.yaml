# This file lists the kinds of trouble, for all systems. Causes come before their effects, here and in the diagnosis.
# A sign is an event that matters (see signs.py, the package `inference` and the systems' files). A case is one occurrence of a kind.
#
# sign:     This sign starts a case. The default is the name of the kind.
# about:    This says who has the trouble: the `node` that logs (the default), the `peer` that it names, or the `cluster`.
#           `odd-one` is the node that logs if it names a majority of the nodes, and otherwise the peer.
#           `peer-or-node` is the peer if the line names one, and otherwise the node that logs.
# each:     With `sign`, each sign is a separate case. With the name of a value, each different value is a separate case.
#           With `win`, a new case begins whenever the node becomes the leader. With `restart`, whenever it starts.
# least:    A case needs at least this many signs.
# when:     These functions from the package `conditions` must all return True. A function `find_…` also stores its
#           evidence in the case, so the order matters. The other functions only ask.
# add:      Then these functions from the same package add details to the case.
# unless:   A sign starts no case if a case of one of these kinds has the same time and comes earlier in this file.
#           `node` stands for any case about the same node, and `any` for any case at all. effects.yaml has the details.
# together: This is the headline for several nodes. Cases with the same `together` text become one finding.
# traits:   Some parts of the diagnosis treat a group of kinds in the same way. `Trait` in __init__.py lists these groups.
# includes: If this kind is the main finding, a case of the included kind about the same nodes gets no finding.
# restore_repairs: If this kind is the main finding, its restore also repairs the named kind. That kind then gets no advice of its own.
# merges_into: Several such cases in a row become one case of the named kind (cases/merging.py).
# comes_before: If a case of this kind leads into a main finding of a named kind, the headline gets the sentence `before`.
# symptom:  This kind names no cause, so the first advice is to check a recent change (changes.py).
# minor:    Unless the leader changes, such a case comes last, and explains no serious trouble of other nodes.
# until:    This trouble goes on until somebody repairs it. `works-again`: it has ended when its nodes restart and work with
#           other nodes (outcome.py). `unknown`: the nodes can work and still have it, so no log line proves its end.
# steps:    Each mark of the case (see names.py) can have a sentence. Put the most important first: at most 4 are shown.
#           The site shows the time of the first step in front of the headline, so this step must fit the headline.
#           If the headline names several nodes, the site also shows when the last node gets the trouble.
# only_restart: The last sentence of this step says only that a node restarts. A step about new flags can replace it.
#
# values/__init__.py says where each {value} is defined, and what it means.
# In a list of sentences, the first whose {values} are all known is used. {?value} must be known, but isn't shown.
# An empty text, 0 and false count as unknown.
# {?!value} must be unknown or false.
# {mark} is the node of a mark. <nodes:is|are> depends on the number of `nodes`.
# A case counts only the lines that match its sign, and only in one period. So write "at least" before a count.
# {count} counts lines. If one request or one start can have several lines, let a condition count.
# Nodes log much trouble only after a timeout. So say when the files show it, and don't say that it begins then.
# Write "because" or "so" only if the conditions prove the cause. A missing log line doesn't prove that nothing happened.
# A translation needs the same {values}. It can leave out the other brackets.

# -- lost data ---------------------------------------------------------------------------------------------------
second-process:
  traits: [mixes-ids, data-can-differ]
  add: [add_both_files]
  headline: "Two processes seem to use {node}'s ID at the same time."
  effect: "{file} shows a start at {time}, but {other_file} shows that {node} was already running. A normal restart can look the same if the machine's clock was set back."
  steps:
    first: "A process starts with {node}'s ID."
    error: "This process stops with this error: `{error.error}`."
swapped:
  traits: [mixes-ids]
  until: works-again
  sign: wrong-id
  about: cluster
  when: [find_swapped_ids]
  add: [add_damage_of_the_swap]
  headline: "{nodes} had swapped their data directories or their addresses."
  effect: "From {time} on, messages reached the wrong node."
  steps:
    first: "The process at {peer}'s address has the ID of {owner}."
    other: "The process at {other.peer}'s address has the ID of {other.owner}."
    panic: "The process at {stops_at}'s address stops."
    stop: [&begins "{?stop.is_signal}{stop} gets a signal, and starts to shut down.", "{?stop.seen}{stop} stops."]
old-id:
  traits: [removal]
  until: works-again
  sign: removed-still-running
  when: [find_start_after_removal, find_new_id]
  headline: "{node} was removed and added again, so it got a new ID. But it started with its old ID."
  effect:
    - "{?empty}{node} started without data, and used `--initial-cluster-state=new`. With this flag, etcd calculates the ID from the settings. The result was the old ID."
    - "The data directory of {node} still contained the old ID. The cluster refused this ID."
  steps:
    new_id_expected: "{node} refuses a connection from a node that expects the new ID."
    empty: "{node} starts without data, but with its old ID."
    shut_out: "The cluster refuses {node}, and {node} stops itself."
    stop: [*begins, "{?stop.seen}{node} stops."]
wrong-id:
  traits: [mixes-ids]
  until: works-again
  about: peer
  when: [has_another_id]
  add: [add_damage_of_the_copy, add_start_of_the_copy, add_running_copy, add_unused_id, add_id_from_a_single_file]
  unless: [swapped, old-id]
  headline:
    - "{?has_one_file}{first} ran with the ID {owner}. But it got messages that were meant for {node}."
    - "{?loaded_id}{?can_be_swapped}{node} started with {owner}'s ID, so it had {owner}'s data or a copy of it."
    - "{?loaded_id}{?owner_worked}{node} started with {owner}'s ID, probably because it got a copy of {owner}'s data. Then {owner} crashed."
    - "{?loaded_id}{node} started with {owner}'s ID, probably because it got a copy of {owner}'s data."
    - "The process at {node}'s address had the ID of {owner}."
  effect:
    - "{?loaded_id}The files show the wrong ID at {first.time}. At {copy_leads.time}, {node} became the leader with this ID."
    - "{?loaded_id}The files show the wrong ID at {first.time}. A node reads its ID from its data directory."
    - "The files show this at {first.time}. The process used {owner}'s data or a copy of it, or the address was wrong."
  steps:
    first: "The process at {peer}'s address has the ID of {owner}."
    stop: &stops [*begins, "{?stop.seen}{?stop.is_crash}{stop.observer} loses contact with {node}. Probably {node}'s process has crashed or was killed.", "{?stop.seen}{?stop.is_crash}{node} probably crashes or is killed.", "{?stop.seen}{node} stops."]
    panic:
      - "{?copy_fails}The process at {node}'s address stops: it lacks entries that the leader expects."
      - "A process with {owner}'s ID stops: it lacks entries that the leader expects."
    owner_panic:
      - "{?owner_worked}{owner_panic} stops: the leader expects entries that {owner_panic} doesn't have. Probably the process at {node}'s address confirmed them with {owner_panic}'s ID."
      - "{owner_panic} stops: the leader expects entries that {owner_panic} doesn't have."
    lost_majority: "{lost_majority} steps down, because no majority answers."
    start: "The process at {node}'s address starts."
empty-majority:
  traits: [explained, data-can-differ, loses-data]
  until: unknown
  sign: wiped
  about: cluster
  when: [find_empty_majority]
  add: [add_the_old_cluster]
  headline:
    - "{?high_revision}{nodes} started without <nodes:its WAL|their WALs> and formed a new cluster."
    - "{nodes} started with a different data directory than before, and formed a new, empty cluster.{?has_new_directory}"
    - "{nodes} probably lost their data and formed a new, empty cluster.{?without_file}{?!has_unknown_database}"
    - "{nodes} probably lost their data, or only their WALs, and formed a new cluster.{?without_file}"
    - "{?has_unknown_database}{nodes} started without <nodes:its|their> data, or only without <nodes:its WAL|their WALs>, and formed a new cluster."
    - "{nodes} started without <nodes:its|their> data and formed a new, empty cluster."
  effect:
    - "The databases differed: {high_revision} had revision {high_revision.revision}, but the new leader {low_revision} had only {low_revision.revision}. etcd skips a new entry if its database has already applied an entry with the same number. So writes can time out."
    - "At least {high_revision} still had a database with keys. The nodes can have different data now. etcd skips a new entry if its database has already applied an entry with the same number. So writes can time out."
    - "{?has_unknown_database}From {time} on, writes can time out, or the old keys can be missing. Perhaps these keys are still on {other_voters}."
    - "{?has_unknown_database}From {time} on, writes can time out, or the old keys can be missing."
    - "From {time} on, the cluster lacked the old keys. Perhaps these keys are still on {other_voters}."
    - "From {time} on, the cluster lacked the old keys."
  steps:
    high_revision: "{high_revision} starts with revision {high_revision.revision}."
    last_start:
      - "{?high_revision}{empty_nodes} <empty_nodes:starts|start> with an empty log."
      - "{?has_unknown_database}{empty_nodes} <empty_nodes:starts|start> with an empty log. The log line shows term 0 or 1, which is typical of such a start."
      - "{?is_etcd}{empty_nodes} <empty_nodes:starts|start> without data. The log line shows term 0 or 1, which is typical of an empty etcd node."
      - "{empty_nodes} <empty_nodes:starts|start> without data."
    new_leader:
      - "{?high_revision}{new_leader} leads the new cluster in term {new_leader.term}."
      - "{new_leader} leads the new cluster in term {new_leader.term}. This is an old term, but {without_file} took part in the election. So {without_file} probably lost data, too."
      - "{new_leader} leads the new cluster in term {new_leader.term}. Term numbers restart in a new cluster."
    joins:
      - "{?can_be_repaired}{joins} follows {joins.peer}. If {joins.peer} still lacks the old data, new entries can now mix with {joins}'s old data."
      - &mixes "{joins} follows the new leader. New entries can now mix with {joins}'s old data."
    before: "{before} leads the old cluster in term {before.term}."
lost-commits:
  traits: [data-can-differ, loses-data]
  until: unknown
  sign: leads
  about: cluster
  each: sign
  when: [find_lost_commits]
  unless: [lost-commits, empty-majority]
  headline:
    - "{first} became the leader without the committed entries {first_lost} to {last_lost}."
    - "{first} became the leader without the committed entry {first_lost}."
  effect: "Perhaps the missing data is now only on {other_voters}, or in an earlier data directory. Other voters probably restarted without their data or with older copies, or their disks lost writes."
  steps:
    first: "{first} becomes the leader of term {term}."
    vote_request: "{vote_request} asks for votes. Its log ends at entry {vote_request.log_end}."
    start_with_old_data: "{start_with_old_data} starts with data from term {start_with_old_data.term}. Its commit index is {start_with_old_data.commit}."
    joins: *mixes
rolled-back:
  traits: [data-can-differ, loses-data]
  until: unknown
  sign: started
  about: cluster
  when: [find_rolled_back_majority]
  unless: [lost-commits, empty-majority]
  headline: "{nodes} restarted with <nodes:an older copy of its|older copies of their> data, and {first} became the leader."
  effect: "A node that keeps its data never returns to an older term. The cluster can lack confirmed writes, even if all nodes look healthy."
  steps:
    first: "{first} leads term {first.term}, with the older data."
    before: "{before} is in term {before.term}."
    start_with_old_data: "{start_with_old_data} restarts in term {start_with_old_data.term}."
    joins: *mixes
kept-database:
  traits: [data-can-differ, loses-data]
  until: unknown
  sign: wiped
  about: cluster
  when: [find_kept_databases]
  unless: [empty-majority, lost-commits, rolled-back]
  headline: "{nodes} started with an empty log, but kept <nodes:its database|their databases>."
  effect: "At {empty_vote.time}, a node with an empty log voted for {empty_vote.peer}. So this leader can lack confirmed writes. A snapshot from the leader can replace the database that a node has kept. Otherwise etcd skips a new entry if its database has already applied an entry with the same number. So the nodes can have different data, even if all look healthy."
  steps:
    high_revision: "{high_revision} starts with revision {high_revision.revision}."
    first: "{first} starts with an empty log."
    empty_vote: "{empty_vote} votes for {empty_vote.peer}, with an empty log."
unexpected-commit:
  until: works-again
  sign: entries-missing
  when: [worked_since_its_start]
  unless: [swapped, wrong-id, empty-majority]
  headline: "{node} stopped: the leader expected entries that {node} didn't have."
  effect: "{node} logged an error at {first.time}. The process had already worked for a while, so this error doesn't prove a loss of data. Perhaps another process uses {node}'s ID, and has confirmed these entries."
  steps: {first: "The leader tells {node} to commit entry {had}. But {node}'s log ends at entry {has}, so {node} stops."}
empty-disk:
  until: works-again
  sign: entries-missing
  when: [log_is_empty]
  add: [add_start_as_new_node, add_new_directory]
  unless: [swapped, wrong-id, unexpected-commit]
  headline:
    - &new-directory "{node} could not start: after a change of `--{directory_flag}`, it didn't find its write-ahead log (WAL)."
    - "{node} found no data and could not start."
  together:
    - &new-directories "{nodes} could not start: after a change of `--{directory_flag}`, they didn't find their write-ahead logs (WAL)."
    - "{nodes} found no data and could not start."
  effect: &start-fails
    - "{node} failed to start at {as_new.time}, and again at {first.time}. At {back.time}, it started without these errors."
    - "{node} failed to start at {as_new.time}, and again at {first.time}."
    - &untimed-and-back "{?is_untimed}{node} logged an error at {first.time} or later. At {back.time}, it started without this error."
    - &untimed "{?is_untimed}{node} logged an error at {first.time} or later. The exact time is unknown, because this line has no timestamp."
    - "{node} logged an error at {first.time}. At {back.time}, it started without this error."
    - "{node} logged an error at {first.time}."
  steps:
    first:
      - "{?as_new}{node} tries again. It had confirmed {had} entries, but they are missing. So {node} stops."
      - "{node} had confirmed {had} entries. Now its log lacks these entries, so {node} stops."
      - "{node} finds no data."
    as_new: &starts-as-new "{node} starts as a new node, with an empty log. But {node} has run in this cluster before, so etcd stops with the error `has already been bootstrapped`."
    start: "{?!as_new}{node} restarts with an empty log."
    stop: *stops
    back: &works
      - "{?added_again}Somebody has removed {node} and added it again. Now {node} starts without the error."
      - "{node} starts, this time without the error."
old-data:
  only_restart: start
  includes: restored
  until: works-again
  sign: entries-missing
  unless: [node]
  headline:
    - "{?start.restored}{node} could not start: somebody restored it from a snapshot while the cluster was running."
    - "{node} stopped: entries were missing from its log."
  together: "{nodes} stopped: entries were missing from their logs."
  effect:
    - "{?start.restored}{node} logged an error at {first.time}. A restore works only for all nodes together, so it couldn't repair {node} alone."
    - "{node} logged an error at {first.time}. Perhaps its data was an old copy, or its disk lost the last writes."
  steps:
    first: ["{node} had confirmed entry {had}. Now its log ends at entry {has}, so {node} stops.", "{node} logs this message: `{text}`."]
    last: "After a restart at {retry.time}, {last} stops in the same way."
    start: &restarts "{node} restarts."
    stop: *stops
    back: *works
voter-lost-data:
  headline: "{node} noticed that the cluster's data was older than before. A voter had probably lost data."
  steps: {first: "{node} logs this message: `{text}`."}
spare-file-gone:
  until: works-again
  headline: "{node} stopped: a temporary file for its write-ahead log (WAL) was missing."
  together: "{nodes} stopped: temporary files for their write-ahead logs (WAL) were missing."
  effect: *start-fails
  steps: &file-steps {first: "{node} stops with this error: `{text}`.", back: *works, new_leader: ["{new_leader} leads term {new_leader.term}.", "{new_leader} leads."]}
files-gone:
  until: works-again
  headline: ["{?new_leader}Leader {node} stopped: a part of its data directory was missing.", "{node} stopped: a part of its data directory was missing."]
  together: "{nodes} stopped: parts of their data directories were missing."
  effect: *start-fails
  steps: *file-steps
damaged-files:
  until: works-again
  each: no_file
  headline:
    - "{?behind}{node} could not start: its database file `member/snap/db` was missing, or was older than the node's other data."
    - "{?wal}{?bad_sum}{node} could not start: its Raft log on disk (the WAL) had a wrong checksum."
    - "{?bad_length}{node} could not start: its Raft log on disk (the WAL) had a damaged record."
    - "{?database}{node} could not start: its database file `member/snap/db` was damaged."
    - "{node} stopped: one of its data files seemed to be damaged or missing."
  together:
    - "{?wal}{?bad_sum}{nodes} could not start: their Raft logs on disk (the WAL) had wrong checksums."
    - "{nodes} stopped: some of their data files seemed to be damaged or missing."
  effect: *start-fails
  steps:
    <<: &fatal-steps
      first:
        - "{?attempt}{?stop}{node} tries to start, and stops with this error: `{error}`."
        - "{node} stops with this error: `{error}`."
        - "{?attempt}{?stop}{node} tries to start, and stops with this error: `{text}`."
        - "{node} stops with this error: `{text}`."
      stop: *stops
      last: "{node} logs this error again."
      back: *works
    first:
      - "{?behind}{node} fails to start, with this error: `{error}`. Its file `member/snap/db` is missing or too old."
      - "{?bad_length}{node} fails to start, with this error: `{error}`. In its Raft log on disk (the WAL), a record has an impossible length."
      - "{?wal}{?bad_sum}{node} fails to start, with this error: `{error}`. In its Raft log on disk (the WAL), a record has a wrong checksum."
      - "{?no_file}{node} fails to start, with this error: `{error}`. Perhaps a `.snap` file or a `.wal` file is missing."
      - "{?wal}{node} fails to start, with this error: `{error}`. It can't use its Raft log on disk (the WAL)."
      - "{node} stops with this error: `{error}`."
      - "{node} stops with this error: `{text}`."
    attempt: "{?stop.seen}{node} tries to restart."
inconsistent-data:
  traits: [data-can-differ]
  until: unknown
  unless: [node]
  headline: "{node} stopped, because its stored data failed a check: `{error}`."
  together: "{nodes} stopped, because their stored data failed a check: `{error}`."
  effect: *start-fails
  steps: *fatal-steps
already-bootstrapped:
  until: works-again
  unless: [node]
  add: [add_new_directory]
  headline: [*new-directory, "{node} could not start: it didn't find its Raft log on disk (the WAL)."]
  together: [*new-directories, "{nodes} could not start: they didn't find their Raft logs on disk (the WAL)."]
  effect: *start-fails
  steps:
    <<: *fatal-steps
    first: *starts-as-new
corrupt-alarm:
  traits: [stops-writes, data-can-differ, alarm]
  until: unknown
  about: cluster
  add: [add_end_of_alarm]
  headline: "etcd reported that the nodes had different data (CORRUPT)."
  steps:
    first:
      - "{?hashes}{first} finds that {peer}'s data has another hash (checksum) than its own data. Either node can have the wrong data."
      - "{?hashes}{first} compares hashes (checksums) of the nodes' data, and finds a difference."
      - &logs "{first} logs this message: `{text}`."
    last: ["{?last.refuses}{last} refuses a request, because the alarm is on.", "{last} logs this message: `{last.text}`."]
    back: &disarmed "Somebody removes the alarm."
no-space:
  traits: [stops-writes, spares-the-node, alarm]
  about: cluster
  add: [add_full_database, add_end_of_alarm]
  headline: ["The database was full (NOSPACE) on {low_limit}, which had a lower size limit than other nodes.", "{?defragmented}The database became full (NOSPACE). The NOSPACE alarm stayed on after a defragmentation.", "The database was full (NOSPACE)."]
  effect: ["{?can_be_split}At {time}, the cluster of {first} refuses writes.", "etcd refused writes at {time}. Somebody removed the alarm at {removed.time}, but it was on again at {last.time}. The last removal was at {back.time}.", "{?limit}Nobody could write from {time} to {back.time}.", "{?owner}Nobody could write from {time} to {back.time}.", "Nobody could write until {back.time}. This began at {time} or earlier.", "etcd refused writes at {time}. Somebody removed the alarm at {removed.time}, but it was on again at {last.time}.", "{?limit}etcd refuses writes from {time} on.", "{?owner}etcd refuses writes from {time} on.", "etcd refuses writes at {time}. Perhaps this began earlier."]
  steps:
    first: ["The database of {first} reaches its limit of {limit}. etcd then turns on an alarm.", "The database of {owner} reaches its limit.", "{first} reports a full database, but doesn't say on which node."]
    back: *disarmed
    removed: *disarmed
    start_in_alarm: "{start_in_alarm} restarts. A restart doesn't remove the alarm, even if the size limit is now higher."
    defragmented: "{defragmented} finishes a defragmentation. This doesn't remove the alarm."
    last: ["{?removed}The alarm is on again.", "{last} refuses writes, because the alarm is on."]
disk-error:
  traits: [stops-again, cleanup-matters]
  headline:
    - "{?full}{node}'s disk was full."
    - "{?at_start}{node} could not start, because its file system was read-only."
    - "{?read_only}Leader {node}'s file system was read-only, and {new_leader} became the leader."
    - "{?read_only}{node}'s file system was read-only."
    - "{?write_fails}Leader {node} could not write to its disk, and {successor} replaced it."
    - "{?write_fails}{node} could not write to its disk."
    - "{?size_limit}Leader {node} could not write to a file that had reached its size limit, and {successor} replaced it."
    - "{?size_limit}{node} could not write to a file that had reached its size limit."
    - "Leader {node} could not write or read a file, and {successor} replaced it."
    - "{node} could not write or read a file."
  together: ["{?full}The disks of {nodes} were full.", "{nodes} could not write or read files."]
  effect: &can-be-fatal
    - *untimed-and-back
    - *untimed
    - &stops-and-restarts "{node} stopped at {exits.time}, and restarted at {back.time}."
    - &stops-at-once "{?ends_at_once}{node} stopped at {exits.time}."
    - &stops-later "{?exits}{node} first logged this problem at {time}, and stopped at {exits.time}."
  steps: {first: &logs-or-stops ["{?retry}{first} stops with this message: `{text}`.", *logs], last: &again-or-stops ["After a restart at {retry.time}, {last} stops again: `{last.text}`.", "{?last.fatal}{last} stops with this message: `{last.text}`.", &again "{last} logs the same problem again. The files show it at least {count} times."], new_leader: &leads ["{new_leader} leads term {new_leader.term}.", "{new_leader} leads."]}

# -- identity ----------------------------------------------------------------------------------------------------
each-alone:
  traits: [data-can-differ]
  restore_repairs: forced-new-cluster
  includes: restored
  until: works-again
  sign: leads
  about: cluster
  when: [find_lone_leaders]
  headline:
    - "{?restored}{nodes} were restored as separate clusters, with one node each."
    - "{nodes} were separate clusters, with one node each."
  effect:
    - "{?restored}From {time} on, several leaders could accept requests. Each cluster had its own data. Probably the restore commands didn't list all nodes in `--initial-cluster`."
    - "From {time} on, several leaders could accept requests. Each cluster had its own data."
  steps: {first: "{first} is the only voter in its cluster, and elects itself.", other: "{other} is also the only voter in its cluster, and elects itself."}
own-cluster:
  traits: [data-can-differ, shows-its-setting]
  until: works-again
  unless: [each-alone]
  add: [add_removal, add_trouble_of_the_own_cluster]
  headline:
    - "{?removed.is_earliest}After its removal, {node} started without its data, and formed its own cluster."
    - "{node} started without its data, and formed its own cluster."
  effect: "From {elected.time} on, {node} could accept writes that the old cluster didn't get. Probably its `--initial-cluster` was missing, or listed no other node."
  steps:
    first: "{node} starts without its data."
    elected: "{elected} is the only voter in its cluster, and elects itself."
    error: "The database of the separate cluster is full (NOSPACE). So {node} refuses writes."
    disarmed: *disarmed
    step_down: "Somebody has added a voter to the separate cluster. Too few voters answer there, so {node} steps down."
    removed: "Somebody removes {removed} from the cluster."
restored-differently:
  traits: [data-can-differ]
  includes: restored
  until: works-again
  sign: other-cluster
  about: cluster
  when: [find_different_restores]
  headline: "{nodes} were restored with different settings, so their cluster IDs differed."
  effect: "From {time} on, they could not form one cluster. The restores probably used different values for `--initial-cluster` or `--initial-cluster-token`."
  steps: {first: "{first} talks to a node with a different cluster ID. That node ignores {first}.", last: &same-problem "The files show this problem again."}
restore-mistake:
  traits: [data-can-differ, majority-can-repair]
  includes: restored
  until: works-again
  unless: [restored-differently]
  sign: other-cluster
  about: odd-one
  when: [find_restored_start]
  add: [add_later_repair]
  headline:
    - "{?also_restored}At first, only {node} was restored from a snapshot. So the other nodes ignored {node}."
    - "{node} was restored from a snapshot. Other nodes had a different cluster ID, so they ignored {node}."
  effect: &mismatch ["At {time}, the cluster IDs were different. By {restored_too.time}, {also_restored} <also_restored:was|were> restored, too.", "{?one_moment}At {time}, the cluster IDs differ.", "The files show different cluster IDs from {time} to {end}."]
  steps: &mismatch-steps
    first:
      - "{?peer_confirms}{first} has the cluster ID {own_cluster}. {peer} has the cluster ID {other_cluster}, so it ignores {first}."
      - "{first} has the cluster ID {own_cluster}. The node at {peer}'s address has {other_cluster}, so it ignores {first}. Perhaps the node at this address is not {peer}."
      - "{first} talks to a node with a different cluster ID. That node ignores {first}."
    starts_alone:
      - "{?is_second_cause}Now a second cause appears: {node} restarts without data, as a cluster of one node. So its cluster ID changes to {new_cluster}. Probably its `--initial-cluster` lists only {node}."
      - "{node} starts without data, as a cluster of one node. Its cluster ID is {new_cluster}."
      - "{node} starts without data, as a cluster of one node."
    start: "{node} starts from a restored snapshot."
    back:
      - "{also_restored} <also_restored:has|have> now also started from a restored snapshot. {node} and {partner} are in the same cluster again."
      - "{node} has restarted. Its cluster ID now matches the cluster ID of another node."
    stop: *stops
    last: "The nodes report at least {times} that their cluster IDs don't match."
several-clusters:  # answer.py makes this kind from the traces of several clusters.
  traits: [data-can-differ]
  headline: "These files are from {count} different clusters."
  effect: "The cluster IDs are {clusters}. Each cluster has its own data."
  steps:
    leads: "{node} becomes the leader of cluster {cluster}."
    follows: "{peer} is the leader of cluster {cluster}."
    started: "{node} starts in cluster {cluster}."
new-instead-of-join:
  traits: [data-can-differ]
  until: works-again
  sign: other-cluster
  when: [find_empty_start_after_add]
  unless: [restored-differently, restore-mistake]
  headline: "{node} started a new cluster, and didn't join the existing cluster that {added} led."
  effect: *mismatch
  steps:
    start: "{node} starts without data, and gets a different cluster ID."
    added: "Leader {added} adds a node to its cluster."
    lost_majority: "{lost_majority} steps down, because no majority answers."
    first: "{peer} ignores {node}."
cluster-id-mismatch:
  only_restart: start
  traits: [data-can-differ]
  until: works-again
  sign: other-cluster
  about: odd-one
  when: [is_the_first_report]
  add: [add_other_cluster, add_start_with_defaults, add_start_alone, add_different_tokens]
  unless: [empty-majority, restored-differently, restore-mistake, new-instead-of-join]
  headline:
    - "After {node} stopped, etcd started with the name `{defaults}` and without `--data-dir`. This process formed its own cluster."
    - "{?weak_evidence}{first} and {peer} had different cluster IDs. raftlab can't tell which ID was wrong."
    - "{node} talked to nodes that had a different cluster ID."
  together: "{nodes} talked to nodes that had a different cluster ID."
  effect:
    - "{node} was not in the same cluster as {strangers}. {node} started with `--initial-cluster-token={token}`, but {token_peer} started with `--initial-cluster-token={other_token}`. Different tokens give different cluster IDs."
    - "{node} started with `--initial-cluster-token={token}`, but {token_peer} started with `--initial-cluster-token={other_token}`. Different tokens give different cluster IDs."
    - "{?one_moment}At {time}, the cluster IDs differ."
    - "{?defaults}The files show different cluster IDs from {time} to {end}."
    - "The files show different cluster IDs from {time} to {end}. {node} was not in the same cluster as {strangers}."
    - "The files show different cluster IDs from {time} to {end}."
  steps: {<<: *mismatch-steps, defaults: "A node with the name `{defaults}` starts with the default data directory.", start: *restarts}
stranger:
  traits: [data-can-differ]
  until: works-again
  unless: [empty-majority, restored-differently, restore-mistake, new-instead-of-join, cluster-id-mismatch]
  headline: "{node} and another node had different cluster IDs."
  together: "{nodes} talked to nodes of another cluster."
  effect: *mismatch
  steps: &line-steps {first: *logs-or-stops, last: *again-or-stops}
forced-new-cluster:
  traits: [explained, data-can-differ, forces-out, removal]
  until: works-again
  add: [add_last_harmful_start, add_earlier_forced_start, add_nodes_forced_out, add_newer_commits, add_leaders_after_the_forced_start, add_later_start_without_data, add_line_of_the_removal]
  headline:
    - "{node} was started with `--force-new-cluster`, but {rival} probably still led the old cluster."
    - "{?kept_the_flag}{node} was started with `--force-new-cluster` again, and formed a cluster without the other nodes. Probably nobody removed this flag after the start at {earlier_force.time}."
    - "{node} was started with `--force-new-cluster`, and formed a cluster without the other nodes."
  together: "{nodes} were started with `--force-new-cluster`. Each node formed its own cluster."
  effect: ["{?was_alone}The start at {time} removed only added nodes, and the files show no answer from them.", "{?rival}From {time} on, two clusters could accept writes. Each cluster had its own data.", "From {time} on, {node} was in its own, separate cluster. {forced_out} stopped because of this.", "From {time} on, {node} was in its own, separate cluster."]
  steps: {first: ["{?kept_the_flag}{node} restarts, and still has `--force-new-cluster`. So it removes all other nodes from its cluster.", "{node} starts with `--force-new-cluster`, and removes all other nodes from its cluster."], expelled: ["{expelled} gets the message that it was removed, and stops. The same happens to {also_expelled}.", "{expelled} gets the message that it was removed, and stops."], rival: "{rival} is still running. The files don't show that it has stepped down.", earlier_force: "{node} starts with `--force-new-cluster`. Later, at least one other node joins {node}. In the advice, \"the old cluster\" means this cluster.", stop: *stops, elected: "{elected} is the only voter in its cluster, and elects itself."}
certificate-expired:
  only_restart: start
  traits: [refused-tls, refused-node, still-answers, bad-certificate, refused-by-all]
  includes: no-majority
  until: works-again
  about: peer
  add: [add_rejected_connections]
  headline: ["{node}'s peer certificate or its CA expired on {date} at {expiry} UTC.", "{node}'s peer certificate or its CA expired on {date}."]
  together: ["{nodes} had peer certificates or CAs that expired on {date}. The first one expired at {first_expiry} UTC.", "{nodes} had peer certificates or CAs that expired on {date}."]
  effect: &refuse
    - "{?is_shut_out}{node} is cut off from the other nodes."
    - "{?start}A node logs the error at {time}."
    - "The error occurs when a connection begins. Connections that are already open can still work."
  steps: &tls-steps
    first:
      - "{?earlier}{first} refuses {peer}'s certificate for a new reason: `{error}`."
      - "{first} refuses {peer}'s certificate: `{error}`."
    earlier: "At first, {earlier} refuses {earlier.peer}'s certificate for this reason: `{earlier.error}`."
    start: *restarts
    stop: *stops
    last: *same-problem
certificate-early:
  only_restart: start
  traits: [refused-tls, refused-node, still-answers, bad-certificate]
  until: works-again
  about: peer
  add: [add_rejected_connections]
  headline: "{node}'s certificate was not yet valid (start date: {date})."
  together: "{nodes} had certificates that were not yet valid (start date: {date})."
  effect: *refuse
  steps: *tls-steps
certificate-reload:
  traits: [reloads-files]
  until: works-again
  when: [outlasts_a_renewal]
  headline: "While {node} was running, it could not load its certificate or its key: `{error}`."
  together: "{nodes} could not load a certificate or its key: `{error}`."
  effect: *refuse
  steps: *line-steps
tls-internal:
  until: works-again
  about: peer
  when: [outlasts_a_renewal]
  unless: [certificate-reload]
  headline: "{node} could not accept TLS connections. Perhaps its own log file shows the reason."
  effect: *refuse
  steps: {first: "{first} connects to {node}, and gets `{error}`.", last: *same-problem}
plain-http:
  only_restart: start
  traits: [explained, still-answers, refused-by-all]
  includes: trusts-nobody
  until: works-again
  about: peer
  headline: "{node} used plain HTTP, but {others} expected TLS."
  together: "{nodes} listened without TLS, but other nodes connected to them with TLS."
  steps: {first: "{first} connects to {node} with TLS, and gets an answer without TLS.", start: *restarts, stop: *stops}
old-ca:
  traits: [refused-tls, refused-node, explained]
  includes: no-majority
  until: works-again
  sign: tls-rejected
  about: cluster
  when: [find_nodes_with_the_old_ca]
  headline: "{nodes} <nodes:was|were> cut off, probably because only {others} got a new CA."
  effect: "{others} restarted, but {nodes} didn't. Since then, each side refuses the certificates of the other side."
  steps:
    first: "{first} refuses {first.peer}'s certificate: `{first.error}`."
    refusal: "{refusal} refuses {refusal.peer}'s certificate: `{refusal.error}`."
trusts-nobody:
  only_restart: start
  traits: [refused-tls, refused-node]
  includes: no-majority
  until: works-again
  symptom: true
  sign: tls-rejected
  about: odd-one
  when: [is_the_writer]
  add: [add_time_since_restart]
  unless: [old-ca]
  headline: "{node} refused the certificates of {others}."
  together: "{nodes} refused the certificates of other nodes: `{error}`."
  effect: "The files show this at {first.time}. Perhaps the cause is {node}'s own CA file or its clock."
  steps: *tls-steps
tls-rejected:
  only_restart: start
  traits: [refused-tls, refused-node, still-answers, bad-certificate]
  until: works-again
  about: odd-one
  each: error
  unless: [old-ca, trusts-nobody]
  headline: "{others} refused {node}'s certificate: `{error}`."
  together:
    - "Two groups of nodes refused each other's certificates: `{error}`. One group was {side}, and the other was {other_side}."
    - "{nodes} had certificates that other nodes refused: `{error}`."
  effect: *refuse
  steps: *tls-steps
key-usage:
  traits: [refused-tls]
  about: cluster
  each: address
  add: [add_certificate_owner, add_all_owners]
  headline: ["{owners} had certificates or CAs that didn't allow the usage `clientAuth`.", "{owner}'s certificate or its CA didn't allow the usage `clientAuth`.", "The certificate from {sender} or its CA didn't allow the usage `clientAuth`."]
  effect: *refuse
  steps:
    first: "{first} refuses the certificate: `incompatible key usage`."
    owner: "{owner} connects to {owner.peer}, and gets `{owner.error}`."
    last: *same-problem
certificate-revoked:
  traits: [refused-tls]
  headline: "{node} refused a revoked certificate."
  together: "{nodes} refused revoked certificates."
  effect: *refuse
  steps: {first: "{first} refuses the certificate with the serial number `{serial}`.", last: *same-problem}
name-not-allowed:
  traits: [refused-tls]
  add: [add_certificate_owner, add_all_owners]
  headline: "{node} refused certificates, because they contained names that were not allowed."
  together: "{nodes} refused certificates, because these certificates contained names that were not allowed."
  effect: *refuse
  steps:
    first: "{first} refuses a certificate, because the names in the certificate are not allowed."
    last: *same-problem
    stop: *stops
no-shared-cipher:
  includes: rolling-restart
  traits: [refused-tls, refused-node]
  until: works-again
  symptom: true
  sign: own-certificate
  about: cluster
  each: error
  when: [find_cipher_error]
  headline: "TLS connections between {others} failed: the two ends found no cipher suite that both can use."
  steps: {first: "{first} connects to {peer}, and gets `{error}`.", refusal: "{refusal} refuses a connection: `{refusal.error}`."}
no-shared-version:
  includes: rolling-restart
  traits: [refused-tls, refused-node]
  until: works-again
  symptom: true
  sign: own-certificate
  about: cluster
  each: error
  when: [is_version_error]
  headline: "TLS connections between {others} failed: the two ends found no TLS version that both can use."
  steps: {first: "{first} connects to {peer}, and gets `{error}`."}
own-certificate:
  only_restart: start
  traits: [refused-tls, refused-node]
  includes: no-majority
  until: works-again
  symptom: true
  unless: [certificate-expired, certificate-early, old-ca, trusts-nobody, tls-rejected, key-usage, certificate-revoked, name-not-allowed, no-shared-cipher, no-shared-version]
  headline: "{others} refused TLS connections from {node}."
  together: "{nodes} tried to open TLS connections, but the receiving nodes refused them."
  effect: "The files show this at {time}. Look for the reason in the log file of {peer}."
  steps: {first: "{node} connects to {peer}, and gets `{error}`.", start: *restarts, stop: *stops}
expects-tls:
  until: works-again
  sign: unreachable
  about: peer
  each: restart
  when: [find_failed_connection, find_plain_http]
  unless: [node]
  headline: "{node} expected TLS, but got connections without TLS. {others} could not connect to it."
  effect: "The files show failed connections from {time} to {end}."
  steps:
    without_tls: "{node} refuses a connection without TLS."
    first: "{first} can't connect to {node}: `{error}`."
    stop: *stops
removed-still-running:
  traits: [removal, spares-the-cluster]
  until: works-again
  when: [find_start_after_removal]
  add: [add_doubt_about_the_removal]
  unless: [old-id, forced-new-cluster]
  headline:
    - "{?weak_evidence}{node} restarted, and stopped with the message that it was removed. raftlab found no other sign of this removal."
    - "{node} was removed, so the cluster refused it at its restart."
  effect: "{node} stopped itself at {end}."
  steps:
    shut_out: ["{?weak_evidence}{node} logs that it was removed, and stops.", "The cluster refuses {node}, and {node} stops itself."]
    start: "{node} restarts with its old data."
    first: ["{?weak_evidence}{node} logs that it was removed.", "{node} learns that it was removed."]
    stop: *stops
majority-removed:
  traits: [data-can-differ, forces-out, removal]
  until: works-again
  sign: removed-still-running
  about: cluster
  when: [find_removed_majority]
  add: [add_line_of_the_removal]
  unless: [old-id, removed-still-running]
  headline: "{nodes} stopped with the message that they were removed."
  effect: "The files show this at {time}. A normal removal affects only one node. Perhaps somebody started another node with `--force-new-cluster`. Or an HTTP proxy refuses the connections between the nodes."
  steps: {first: "{first} logs that it was removed, and stops.", last: "{last} also logs that it was removed, and stops."}
removal-unseen:
  traits: [data-can-differ, forces-out, removal]
  until: works-again
  sign: removed-still-running
  when: [no_file_shows_the_removal]
  add: [add_line_of_the_removal]
  unless: [node, forced-new-cluster]
  headline: "{node} stopped with the message that it was removed."
  together: "{nodes} stopped with the message that they were removed."
  effect: "The files show this at {time}. Perhaps somebody removed {node} on purpose, or started another node with `--force-new-cluster`."
  steps: {first: "{first} logs that it was removed, and stops."}
other-address:
  traits: [explained, wrong-address, ignores-other-nodes]
  merges_into: other-addresses
  includes: snapshot-fails
  until: works-again
  sign: unreachable
  about: peer
  when: [find_failed_connection, find_other_address_in_flags]
  add: [add_failed_snapshot]
  unless: [node]
  headline: "{node} started with the address {address}, but {first} tried to connect to it at {tried_address}."
  effect:
    - "By {corrected.time}, somebody had corrected the stored address."
    - "{?snapshot}{?!works_again}{node} needed a snapshot, but the snapshot didn't arrive. Until {node} gets one, writes through {node} time out. Don't stop or defragment another node in this time."
    - "To reach a node, the other nodes use the address that the cluster has stored. They don't use the address in the node's flags."
  steps:
    first: "{first} can't connect to {node}: `{error}`."
    corrected: "The cluster stores the new address of {node}."
    flags: "{node} starts with the address {address}."
    stop: *stops
other-addresses:  # Other kinds become this kind: see their `merges_into`.
  traits: [explained, wrong-address, majority-can-repair]
  until: works-again
  headline: "{nodes} started with addresses that the cluster didn't know."
  effect: "To reach a node, the other nodes use the address that the cluster has stored. They don't use the address in the node's flags."
  steps:
    first: "{first} can't connect to {peer}: `{error}`."
    flags: "{flags} starts with the address {flags.url}."
    second: "{second} can't connect to {second.peer}: `{second.error}`."
    last: "{last} can't connect to {last.peer}: `{last.error}`."
not-a-member:
  about: peer
  headline: "{node} asked for votes, but it didn't belong to the cluster."
  steps: *line-steps

# -- a start fails -----------------------------------------------------------------------------------------------
discovery:
  until: works-again
  headline: "{node} could not use the discovery service."
  together: "{nodes} could not use the discovery service."
  steps: &error-steps {first: ["{first} gets this error: `{error}`.", *logs], last: *again}
http-proxy:
  only_restart: start
  traits: [explained]
  until: works-again
  headline: "{node} tried to use an HTTP proxy, but could not connect to the proxy."
  together: "{nodes} tried to use an HTTP proxy, but could not connect to the proxy."
  steps: {first: "{node} can't connect to its proxy: `{error}`.", start: *restarts, stop: *stops}
dns:
  traits: [shared-advice]
  until: works-again
  symptom: true
  headline: ["{node} could not reach the DNS server at {dns_server}.", "{node} could not look up `{host}` in DNS.", "{node} could not find a name in DNS."]
  together: ["{nodes} could not reach the DNS server at {dns_server}.", "{nodes} could not look up `{host}` in DNS."]
  steps: {<<: *error-steps, first: ["{?dns_server}{first} can't look up `{host}`, because it can't reach the DNS server.", *logs]}
wrong-flags:
  traits: [only-at-a-start, cleanup-matters]
  until: works-again
  add: [add_unused_id, add_jwt_error]
  each: error
  headline: "{node} could not start because of a setting: `{error}`."
  together: "{nodes} could not start because of a setting: `{error}`."
  effect: *start-fails
  steps:
    <<: *fatal-steps
    first: "A start of {node} fails with this error: `{error}`."
    jwt: "{node} can't use its `--auth-token`: `{jwt.error}`."
certificate-files:
  until: works-again
  add: [add_unused_id]
  headline: "{node} could not load a certificate or its key: `{error}`."
  together: "{nodes} could not load a certificate or its key: `{error}`."
  effect: *start-fails
  steps: *fatal-steps
nobody-to-join:
  until: works-again
  symptom: true
  headline: "{node} started without data and tried to join a cluster. But the list of the cluster's nodes didn't arrive."
  together: "{nodes} started without data and tried to join a cluster. But the list of the cluster's nodes didn't arrive."
  effect: *start-fails
  steps: *fatal-steps
proxy-directory:
  until: works-again
  headline: "{node} could not start: its data directory contained both a `member` folder and a `proxy` folder."
  effect: *start-fails
  steps: *fatal-steps
not-added:
  until: works-again
  add: [add_refused_member]
  headline:
    - "{?refusal}etcd refused to add a node. {node} was started anyway, and could not join."
    - "{node} could not join: the cluster expected no new node."
  effect: *start-fails
  steps:
    first: "{node} starts without data. The cluster expects no new node, so {node} stops."
    refusal: "{refusal} refuses to add a node, to protect the cluster's majority."
    last: "{?retry}{node} tries again, and stops with this error: `{last.error}`."
    stop: *stops
    back: *works
peer-url-mismatch:
  until: works-again
  add: [add_unused_id]
  headline:
    - "{?unequal}{node} could not join: its `--initial-cluster` listed the wrong number of nodes."
    - "{node} could not join: the cluster expected a node at {stored_url}. But {node}'s `--initial-cluster` had no such address."
    - "{?unmatched}{node} could not join. An address in its `--initial-cluster` differed from the address that the cluster had stored."
    - "{node} could not start: its flags didn't match the list of the cluster's nodes."
  together: "{nodes} could not start: their flags didn't match the list of the cluster's nodes."
  effect: *start-fails
  steps: *fatal-steps
already-running:
  traits: [only-at-a-start]
  add: [add_failed_starts, add_end_of_the_wait]
  headline:
    - "{node} failed to start at least {starts} times: {address} was already in use."
    - "An attempt to start {node} failed: {address} was already in use."
    - "{?first.fatal}An attempt to start {node} failed: another process had locked a file that {node} needed."
    - "{node}'s start was blocked, perhaps because another process had locked its database file."
  together:
    - "{?address}Attempts to start {nodes} failed: their ports were already in use."
    - "{?!fatal}The starts of {nodes} were blocked, perhaps because other processes had locked their database files."
  steps:
    first:
      - "{?stop.seen}{?attempt}{?!start}{?!retry}During a new start, {first} logs this message: `{text}`."
      - "{?retry}{first} stops with this message: `{text}`."
      - *logs
    attempt: "{?stop.seen}{?!start}{node} tries to restart."
    stop: *stops
    back: ["{?!exits}{node} is no longer blocked, and loads its data.", "{?stop}{node} starts, this time without the error."]
    last: "{last} logs the same problem again."
version-too-old:
  until: works-again
  add: [add_unused_id]
  headline: "{node} stopped: it ran etcd {version}, but the cluster needed etcd {needed_version}."
  together: "{nodes} stopped: they ran an older etcd, but the cluster needed etcd {needed_version}."
  steps: {<<: *line-steps, stop: *stops}
version-skew:
  until: works-again
  add: [add_unused_id]
  headline: "{node}'s version of etcd was not compatible with the cluster."
  together: "{nodes} reported a conflict between versions of etcd."
  steps: {<<: *line-steps, stop: *stops}
unknown-peer-removal:
  until: works-again
  headline: "{node} stopped when it had to remove an unknown node. This is probably a bug in etcd."
  effect: *start-fails
  steps: *fatal-steps
file-limit:
  traits: [stops-again]
  until: works-again
  headline:
    - "{?ran_out}Leader {node} ran out of open files, and {successor} replaced it."
    - "{?ran_out}{?was_leader}Leader {node} ran out of open files."
    - "{?ran_out}{node} ran out of open files."
    - "{node} reported a problem with the limit for open files and connections."
  together: ["{?ran_out}{nodes} ran out of open files.", "{nodes} reported a problem with the limit for open files and connections."]
  effect:
    - "{?ran_out}{node} stopped with an error at {exits.time}, and restarted at {back.time}. Perhaps clients couldn't connect to {node} even before this stop."
    - "{?ran_out}{?ends_at_once}{node} stopped with an error at {exits.time}. Perhaps clients couldn't connect to {node} even before this stop."
    - *stops-and-restarts
    - *stops-at-once
    - *stops-later
  steps: {<<: *line-steps, first: ["{?first.fatal}{first} stops with this message: `{text}`.", *logs], new_leader: *leads}
no-memory:
  traits: [stops-again, cleanup-matters]
  headline:
    - "{?was_leader}Leader {node} could not get enough memory, and {successor} replaced it."
    - "{?was_leader}Leader {node} could not get enough memory."
    - "{node} could not get enough memory."
  together: "{nodes} could not get enough memory."
  effect: *can-be-fatal
  steps: {<<: *line-steps, new_leader: *leads}
memory-fault:
  until: works-again
  headline: ["{?in_bolt}{node} crashed while it read its database file. This file was probably damaged.", "{node} crashed with a memory fault. A damaged database file can cause this."]
  together: ["{?in_bolt}{nodes} crashed while they read their database files. These files were probably damaged.", "{nodes} crashed with memory faults. Damaged database files can cause this."]
  effect: *start-fails
  steps: *fatal-steps
no-access:
  add: [add_old_directory]
  until: works-again
  headline: ["{?is_denied}{node} had no permission to use its data directory, or a file in it.", "{node} could not use its data directory."]
  together: ["{?is_denied}{nodes} had no permission to use their data directories, or files in them.", "{nodes} could not use their data directories."]
  effect: *start-fails
  steps: *fatal-steps
aborted:
  only_restart: back
  add: [add_time_until_restart]
  headline: "{node} was ended by the signal {signal}."
  effect: "This happens at {time} or later."
  steps: {first: *logs, new_leader: *leads, back: *restarts}
fatal:
  symptom: true
  unless: [node]
  headline: "{node} stopped with a fatal error: `{error}`."
  together: "{nodes} stopped with a fatal error: `{error}`."
  effect: *start-fails
  steps: *fatal-steps
damaged-snapshot:
  unless: [node]
  headline: "{node} could not read a snapshot file."
  together: "{nodes} could not read a snapshot file."
  steps: {<<: *line-steps, stop: *stops}
short-timeout:
  traits: [shows-its-setting]
  when: [find_needless_elections]
  headline: "{node} started with an election timeout of only {setting}, and asked for votes at least {tries}."
  together: "{nodes} started with an election timeout of only {setting}, and asked for votes again and again."
  effect: ["At {old_leader.time}, {node}'s higher term made leader {old_leader} step down.", "{node} first asked for votes at {vote_request.time}."]
  steps:
    first: ["{node} starts with an election timeout of {setting}. Before, the timeout was {old_timeout} ms.", "{node} starts with an election timeout of {setting}."]
    old_leader: "{old_leader} sees {node}'s higher term and steps down."
    vote_request: "{node} asks for votes."
    ignored: "{node}'s request reaches {ignored}. But {ignored} sees no need for a new leader, so it ignores the request."
    stop: *stops
rare-heartbeats:
  traits: [shows-its-setting]
  when: [find_elections_between_heartbeats]
  headline:
    - "Leader {node} was set to send a heartbeat only every {setting}, but {timeout}'s election timeout was {timeout.value} ms. So {vote_request} asked for votes. {also_asking} also asked for votes."
    - "Leader {node} was set to send a heartbeat only every {setting}, but {timeout}'s election timeout was {timeout.value} ms. So {vote_request} asked for votes."
    - "Leader {node} was set to send a heartbeat only every {setting}, and {vote_request} asked for votes. {also_asking} also asked for votes."
    - "Leader {node} was set to send a heartbeat only every {setting}, and {vote_request} asked for votes."
  effect: ["The files show at least {rounds} such attempts, the first at {vote_request.time}.", "This attempt begins at {vote_request.time}."]
  steps: {vote_request: "{vote_request} asks for votes.", first: "{node} starts with a heartbeat interval of {setting}.", timeout: "{timeout} starts with an election timeout of {timeout.value} ms.", new_leader: *leads, leads: "{node} becomes the leader.", stop: *stops}
term-won-twice:
  traits: [data-can-differ]
  until: unknown
  sign: started
  each: sign
  when: [find_second_win_of_a_term]
  unless: [node, empty-majority]
  headline: &won-twice "A majority of the nodes repeated the election for an old term. These nodes probably lost their data or were restored."
  together: *won-twice
  effect: "At {second_win.time}, {node} follows {second_win.peer}, the winner of this election. A node that keeps its data never returns to an older term. Perhaps the cluster has lost some of its old keys."
  steps:
    second_win: "{second_win.peer} leads term {second_win.term}, after a second election for this term."
    first_win: "{first_win.peer} leads term {first_win.term}."
    first: ["{?has_data}{node} restarts with its old data.", "{node} starts without its data."]
    stop: *stops
wiped:
  until: works-again
  when: [had_data]
  unless: [node]
  headline: "{node} restarted without its data: its log was empty."
  steps: {first: "{node} starts without its data.", stop: *stops}
new-database:
  traits: [data-can-differ, shows-its-setting]
  until: unknown
  sign: started
  about: cluster
  when: [find_new_databases]
  headline:
    - "{?low_revision}{?last_restored}{nodes} started with an empty database, so old keys can be missing."
    - "{?low_revision}{nodes} started with an empty database, and perhaps lost old keys."
    - "{nodes} started without <nodes:its snapshot|their snapshots>, and perhaps lost old keys."
  effect:
    - "{?low_revision}{?last_restored}etcd fills an empty database from the Raft log on disk (the WAL). But the WAL lacks the keys that came from the restored snapshot. A node without these keys still looks healthy."
    - "{?low_revision}etcd fills an empty database from the Raft log on disk (the WAL). If the cluster was ever restored from a snapshot, the WAL lacks that snapshot's keys. A node without these keys still looks healthy. This start is harmless if nobody has ever restored the cluster, or if that snapshot had no keys."
    - "raftlab can't tell whether each database was still there. If a database is missing, etcd makes a new one from the Raft log on disk (the WAL). If the cluster was ever restored from a snapshot, the WAL lacks that snapshot's keys. A node without these keys still looks healthy."
  steps:
    first: ["{first} starts without a snapshot. Its log has {first.commit} committed entries.", "{first} starts without a snapshot."]
    low_revision: "{low_revision}'s database has revision 1, so it has no keys."
    last_restored: "{last_restored} starts from a restored snapshot."
different-snapshots:
  traits: [data-can-differ]
  until: unknown
  sign: started
  about: cluster
  when: [find_restored_nodes, find_different_revisions, no_cluster_id_differs]
  headline:
    - "{?middle_revision}{nodes} were restored from at least 3 different snapshots, so their data differed."
    - "{low_revision} and {high_revision} were restored from different snapshots, so their data differed."
  effect: "Raft doesn't repair this. The nodes can look healthy, although they give different values to clients."
  steps:
    low_revision: "{low_revision} starts with revision {low_revision.revision}."
    middle_revision: "{middle_revision} starts with revision {middle_revision.revision}."
    high_revision: "{high_revision} starts with revision {high_revision.revision}."
not-restored:
  traits: [data-can-differ]
  restore_repairs: old-data
  until: unknown
  sign: started
  about: cluster
  when: [find_restored_nodes, find_node_with_old_data]
  headline:
    - "{nodes} started from a restored snapshot, but {start_with_old_data} joined the cluster with its old data."
    - "{nodes} started from a restored snapshot, but {not_restarted} kept running with its old data."
  effect: "The cluster ID was still the same, so etcd accepted the node with the old data. Perhaps clients got different values from different nodes."
  steps:
    start_with_old_data: "{start_with_old_data} restarts with its old data."
    first: "{first} starts with the data of the snapshot."
    old_meets_restored: "{old_meets_restored} follows {old_meets_restored.peer}."
restored-too-few:
  traits: [data-can-differ]
  until: works-again
  sign: started
  about: cluster
  when: [find_restored_nodes, no_leader_follows, find_too_few_restored, no_cluster_id_differs]
  headline: "{nodes} started from a restored snapshot, but could not form a majority without {other_voters}."
  effect: "At {time}, {first} starts with restored data. The restored cluster has {size} voters."
  steps: {first: "{first} starts with the data of the snapshot.", vote_request: "{vote_request} asks for votes."}
restored:
  traits: [data-can-differ, shows-its-setting]
  unless: [different-snapshots, not-restored, restored-too-few]
  sign: started
  about: cluster
  when: [find_restored_nodes]
  headline: "{nodes} started from a restored snapshot."
  effect: "At {time}, {first} starts with restored data. A restored node doesn't have the changes that were made after the snapshot."
  steps: {first: ["{?several_nodes}{first} is the first node that starts from a restored snapshot.", "{first} starts from a restored snapshot."], last_restored: "{last_restored} starts from a restored snapshot."}

# -- broken rules ------------------------------------------------------------------------------------------------
broken-rule:
  traits: [data-can-differ]
  about: cluster
  each: rule
  when: [no_data_was_replaced]
  headline: "A rule of Raft is broken: {rule}."
  steps: {first: "{text}."}
two-leaders:
  traits: [data-can-differ]
  sign: leads
  about: cluster
  each: term
  least: 2
  when: [find_second_leader, no_data_was_replaced]
  unless: [broken-rule]
  headline: "There are two leaders in term {term}: {first} and {other}."
  steps: {other: "{other} becomes the leader of term {term}, too.", first: "{first} becomes the leader of term {term}."}

# -- processes ---------------------------------------------------------------------------------------------------
shutdown-hangs:
  only_restart: back
  traits: [needs-only-a-start, only-own-settings]
  sign: down
  each: sign
  when: [find_hung_shutdown]
  headline: "Leader {node} got a signal to stop, but its shutdown probably hung."
  effect:
    - "{node} got the signal at {time}, and its process still ran {shutdown} later. {node} restarted at {back.time}."
    - "{node} got the signal at {time}, and its process still ran {shutdown} later."
  steps:
    first: "{node} gets a signal, and starts to shut down."
    still_logs: "{node} still runs, and ignores a vote request from {still_logs.peer}."
    back: *restarts
all-ended:
  traits: [spares-the-node, only-own-settings]
  sign: down
  each: sign
  when: [find_crash_of_all]
  add: [add_last_line, add_new_peer_urls]
  unless: [all-ended, empty-majority]
  comes_before: [restored, forced-new-cluster, damaged-files, memory-fault]
  before: "Before that, {nodes} crashed or were killed."
  headline:
    - "{nodes} crashed or were killed while {down_earlier} <down_earlier:was|were> already down. So the whole cluster was down."
    - "{nodes} crashed or were killed. Then {moved} restarted with <moved:a new peer URL|new peer URLs>."
    - "{?both}{nodes} both crashed or were killed. raftlab can't tell why."
    - "All {size} nodes crashed or were killed. raftlab can't tell why."
  effect:
    - "{?unseen}The nodes stopped between {alive.time} and {time}. At {leader_again.time} the cluster had a leader again."
    - "{?unseen}The nodes stopped between {alive.time} and {time}."
    - "The first node stopped at {time} or earlier. At {leader_again.time} the cluster had a leader again."
    - "The first node stopped at {time} or earlier."
  steps:
    first: &seen-to-end "{observer} loses its connection to {node}."
    new_start: "{node} tries to start. So it was probably not running before."
    back: "{back} restarts. Its log file shows no shutdown before this start."
    leader_again: "{leader_again} leads term {leader_again.term}."
    alive: "{?unseen}{alive} is still running."
majority-lost:
  only_restart: back
  traits: [needs-only-a-start, stops-writes, spares-the-node]
  sign: down
  each: sign
  when: [find_time_without_majority]
  add: [add_reasons_of_the_stops, add_the_remaining_nodes]
  unless: [majority-lost, all-ended, empty-majority, wrong-id]
  comes_before: [restored, forced-new-cluster]
  before:  # If signals have stopped all nodes, these stops were probably a part of the repair.
    - "{?ended_without_reason}Before that, the cluster had lost its majority, because {down_first} <down_first:was|were> down."
    - "{?ended_with_error}Before that, the cluster had lost its majority, because {down_first} <down_first:was|were> down."
  headline:
    - "{down_first} <down_first:was|were> down, so the cluster lost its majority. The <learners:learner|learners> {learners} had no vote."
    - "{removed} was removed and {down_first} <down_first:was|were> down, so the cluster lost its majority."
    - "{down_first} <down_first:was|were> down, so the cluster of {size} nodes lost its majority. Later, {down_later} stopped too."
    - "{nodes} <nodes:was|were> down, so the cluster of {size} nodes lost its majority."
  effect:
    - "{?back}{?!stays_without_leader}{rival} had formed a separate cluster. From about {time} on, the old cluster could not accept writes for at least {length}."
    - "{rival} had formed a separate cluster. From about {time} on, the old cluster could not accept writes."
    - "{?is_untimed}This began at {time} or later. Nobody could write until at least {back.time}."
    - "{?is_untimed}This began at {time} or later."
    - "{?unseen}This began at {time} or earlier. Nobody could write until at least {back.time}."
    - "{?back_by_force}From about {time} on, nobody could write for at least {length}. Then {back} started its own cluster."
    - "{?back.restored}From about {time} on, nobody could write for at least {length}. Then {back} started from a restored snapshot."
    # A node can run without answering, and a node without a log file can be down. So a start doesn't prove the end.
    - "{?stays_without_leader}{?back}From about {time} on, nobody could write. The files show no new leader after that."
    - "From about {time} on, nobody could write for at least {length}.{?back}"
    - "{?unseen}{?runs_again}This began at {time} or earlier. Since then, nobody can write. {alone} restarted, but found no majority."
    - "{?unseen}This began at {time} or earlier. Since then, nobody can write."
    - "{?runs_again}From about {time} on, nobody can write. {alone} restarted, but found no majority."
    - "From about {time} on, nobody can write."
  steps:
    slow_stop: "{node} stops, because it got a signal at {signal.time}. The cluster has no majority without {down_first}."
    first: ["{?first.is_new_start}{node} tries to start. So it was probably not running before. The cluster has no majority without {down_first}.", "{?first.unseen}{node} stopped at this time or earlier. The cluster has no majority without {down_first}.", "{?first.is_signal}{node} gets a signal, and starts to shut down. The cluster has no majority without {down_first}.", "{?first.is_crash}{first.observer} loses contact with {node}, which has probably crashed. The cluster has no majority without {down_but_observer}.", "{?first.is_crash}{node} crashes. The cluster has no majority without {down_first}.", "{first.observer} loses contact with {node}, which has probably stopped. The cluster has no majority without {down_but_observer}.", "{node} stops. The cluster has no majority without {down_first}."]
    stop: ["{?stop.is_new_start}{stop} tries to start. So it was probably not running before.", "{?stop.unseen}{stop} stopped at this time or earlier.", *begins, &lost "{?stop.seen}{?stop.is_crash}{stop.observer} loses contact with {stop}, which has probably crashed.", &crashes "{?stop.seen}{?stop.is_crash}{stop} crashes.", "{stop.observer} loses contact with {stop}, which has probably stopped.", "{stop} stops."]
    removed: "Somebody removes {removed} from the cluster."
    alone: ["{?runs_again}{alone} is running again, but finds no majority.", "{alone} has no leader now, and finds no majority."]
    back: ["{unblocked} is no longer blocked, and loads its data.", &seems-to-run "{?back.is_no_start}{back} seems to be running.", "{back} restarts."]
    last_node: &last-stop ["{?last_node.is_new_start}{last_node} tries to start. So it was probably not running before.", "{?last_node.unseen}{last_node} stopped at this time or earlier.", "{?last_node.is_signal}{last_node} gets a signal, and starts to shut down.", "{?last_node.is_crash}{last_node.observer} loses contact with {last_node}, which has probably crashed.", "{?last_node.is_crash}{last_node} crashes.", "{last_node.observer} loses contact with {last_node}, which has probably stopped.", "{last_node} stops."]
needed-voter-removed:
  only_restart: back
  traits: [stops-writes, removal, explained]
  sign: removed
  when: [find_step_down_after_removal]
  unless: [majority-lost]
  headline: "Somebody removed {node} while {down} <down:was|were> down. So the cluster lost its majority."
  effect: ["From {time} on, nobody could write for at least {length}.{?back}", "From {time} on, nobody can write."]
  steps:
    first: "{node} is no longer a voter. Now too few voters are running."
    stop: [*begins, *lost, *crashes, "{stop} stops."]
    lost_majority: "{lost_majority} can't reach a majority, and steps down."
    back: [*seems-to-run, "{back} restarts."]
slow-disk:
  merges_into: slow-disks
  includes: overloaded
  add: [add_earlier_delay, add_lasting_slow_disk]
  headline:
    - "{already_down} <already_down:was|were> down, so the cluster needed {node} for a majority. But {node}'s disk was slow."
    - "Leader {node} had a slow disk, and {successor} became the leader."
    - "{node}'s disk was slow."
  effect:
    - "At {late.time}, {node} sent a heartbeat too late. From {time} on, at least {count} writes to disk were slow. One of them took {took}.{?last}"
    - "At {late.time}, {node} sent a heartbeat too late. Later, a write to disk took {took}."
    - "From {time} on, at least {count} writes to disk were slow. One of them took {took}.{?last}"
    - "A write to disk began at {time} and took {took}."
  steps:
    first_begins: "{node} begins a slow write to disk. The log file shows this write when it ends, at {first.time}."
    alone: &finds-no-majority ["{?alone_led}{alone} steps down, because no majority answers.", "{alone} has no leader now, and finds no majority."]
    <<: &takeover
      new_leader: *leads
      election: &starts-election "{election} hears nothing from a leader, and starts an election."
      step_down: "{node} sees a higher term and steps down."
    step_down: "{?!late}{node} sees a higher term and steps down."  # A finding has only 4 steps, and `late` matters more.
    late: "{node} sends a heartbeat too late."
    last: "Another slow write ends."
slow-disks:  # Other kinds become this kind: see their `merges_into`.
  headline: "The disks of {nodes} became slow at the same time."
  effect: "The disks were slow from {time} to {end}. The slowest write took {took}."
  steps:
    first: "{first} logs a slow write to disk."
    second: "{second} logs a slow write to disk."
    last: "Another slow write ends."
disk-stalled:
  headline: "{node}'s disk stopped working for a while."
  steps: {first: "{node}'s disk hangs.", new_leader: *leads}
clock-speed:
  headline: "{node}'s clock ran too fast or too slowly."
  steps: {first: "{node}'s clock changes its speed."}
defragmentation:
  merges_into: defragmentations
  each: sign
  when: [find_end_of_defragmentation]
  headline: "{node} was busy with a defragmentation for at least {length}."
  effect: "The defragmentation began at {time}. During a defragmentation, a node can't read or write any keys."
  steps: {first: "{node} starts the defragmentation.", back: "{node} finishes the defragmentation."}
defragmentations:  # Other kinds become this kind: see their `merges_into`.
  headline: "{nodes} were busy with a defragmentation at the same time."
  effect: "The first one began at {time}, and the longest one took at least {longest}. During a defragmentation, a node can't read or write any keys."
  steps: {first: "{first} starts the defragmentation.", second: "{second} starts the defragmentation.", third: "{third} starts the defragmentation.", back: "{back} finishes the defragmentation."}
pause:
  traits: [reads-old-requests]
  each: sign
  add: [add_end_of_pause]
  headline: ["{node} was paused, and {successor} replaced it as the leader.", "{node} was paused."]
  effect: ["The pause lasted from {time} to {crash_in_pause.time}.", "The pause lasted from {time} to {back.time}.", "The pause begins at {time}, and lasts until the trace ends."]
  steps: {first: "{node} is paused.", back: "{node} continues.", crash_in_pause: "{node} crashes.", <<: *takeover}
paused:
  traits: [pause, reads-old-requests]
  sign: heartbeat-late
  each: sign
  when: [logs_nothing_while_late]
  add: [add_blame_of_the_disk, add_quiet_followers]
  unless: [node, paused]
  headline:
    - "{node} was probably paused for about {took}. In that time, {quiet_followers} started no election, so perhaps <quiet_followers:it was|they were> paused, too."
    - "{node} was probably paused for about {took}, and {successor} replaced it as the leader."
    - "{node} was probably paused for about {took}."
  effect: "From {time} to {end}, {node} sent no heartbeats. raftlab found no restart and no slow write to disk."
  steps:
    first_begins:
      - "{?blames_disk}{node} stops sending heartbeats. Its next heartbeat, at {first.time}, is {took} late. etcd's own warning blames a slow disk, but etcd says this about every late heartbeat."
      - "{node} stops sending heartbeats. Its next heartbeat, at {first.time}, is {took} late."
    <<: *takeover
    election: ["{?elections}From this time on, {election} asks for votes at least {tries}, and gets no answer from {silent}.", *starts-election]
paused-leader:
  traits: [pause, reads-old-requests]
  sign: new-leader
  about: peer
  each: sign
  when: [find_late_step_down]
  unless: [node]
  headline: ["{node} was probably paused, so {successor} replaced it as the leader.", "Leader {node} was probably paused."]
  effect: "The election was at {time}, but {node} noticed it only {length} later. If {node} had only been cut off, it would have stepped down earlier. So {node} was probably paused."
  steps: *takeover
updated-address:
  traits: [ignores-other-nodes]
  sign: unreachable
  about: peer
  when: [find_failed_connection, find_failing_update]
  add: [add_failed_snapshot, add_other_wrong_address]
  unless: [node]
  headline: "Somebody changed the address of {node} to {new_url}. {others} could not reach this address."
  effect:
    - "By {corrected.time}, somebody had corrected the stored address."
    - "{?is_last_update}The address changes at {update.time}. At {snapshot.time}, {node} is behind and needs a snapshot, but the snapshot doesn't reach it. Without this snapshot, {node} can't catch up."
    - "{?is_last_update}{?!also_wrong}The address changes at {update.time}. The files show no later change of this address. A node with a wrong address often keeps working, because it opens its own connections. But if it falls behind, no snapshot can reach it."
    - "The address changes at {update.time}."
  steps:
    update: "The cluster stores the new address of {node}."
    first: &no-connection ["{?was_open}{first} gets no data from {node}: `{error}`.", "{first} can't connect to {node}: `{error}`.", "{first} gets no answer from {node}."]
    snapshot: "{snapshot} can't send a snapshot to {node}."
    corrected: "The cluster stores the right address of {node} again."
not-listening:
  traits: [wrong-address, still-connects]
  until: works-again
  symptom: true
  sign: unreachable
  about: peer
  when: [find_failed_connection, find_proof_that_it_runs]
  add: [add_listen_address]
  unless: [node]
  headline: ["{node} listened at {new_address}, but other nodes looked for it at {old_address}.", "{node} was running, but its address refused connections."]
  together: ["{?new_address}{?!other_port}{nodes} changed their `--listen-peer-urls`, but other nodes looked for them at the earlier addresses.", "{nodes} were running, but their addresses refused connections."]
  effect:
    - "By {corrected.time}, somebody had corrected the stored address."
    - "{?connects_itself}{others} could not connect to {node}, but {node} opened a connection itself. Such a node can often still get entries. But if it falls behind, it can't get a snapshot."
    - "{others} could not connect to {node}."
  steps: {first: *no-connection, listens: "{node} starts with the listen address {new_address}.", corrected: "The cluster stores the new address of {node}.", still_logs: "{node} writes to its log file, so it is running.", connected: ["{?new_address}{node} opens a connection to {connected}, so {node} is running.", "{connected} has a connection with {node}, so {node} is running."], stop: *stops}
crashed:
  only_restart: back
  sign: down
  each: sign
  when: [done_by_raftlab]
  unless: [majority-lost]
  headline: ["Leader {node} crashed, and {successor} replaced it.", "{node} crashed."]
  effect: ["{node} was down from {time} to {back.time}.", "{node} is down from {time} until the trace ends."]
  steps: {first: "{node} crashes.", new_leader: *leads, back: *restarts}
killed:
  only_restart: back
  traits: [needs-only-a-start, restart, spares-the-node, only-own-settings]
  merges_into: leaders-killed
  sign: down
  each: sign
  when: [ends_suddenly]
  add: [add_last_line, add_long_timeout]
  unless: [node, empty-majority, all-ended, crashed]
  headline:
    - "Leader {node} crashed or was killed, and restarted. {ignoring} ignored its vote requests, because <ignoring:this node's|their> election timeout was at least {timeout}."
    - "{?all_wait}Leader {node} probably crashed or was killed. The other nodes started no election, because their election timeout was at least {timeout}."
    - "Leader {node} probably crashed or was killed. {long_timeout} replaced it late, because {long_timeout}'s election timeout was {timeout}."
    - "Leader {node} probably crashed or was killed, and {successor} replaced it."
    - "Leader {node} probably crashed or was killed. Later, {new_leader} was the leader."
    - "{?begins_later}{node} probably crashed or was killed. Perhaps an older part of its log file shows why."
    - "{?back}{?!added_again}{node} crashed or was killed, and then restarted."
    - "{node} probably crashed or was killed."
  effect:
    - "{?ignoring}After the last heartbeat, a follower ignores vote requests for one election timeout."
    - &replaced "{?added_again}Somebody added {node} to the cluster again. It started as a new node at {back.time}."
    - "{?unseen}{?back}{?!observer}{node} ended between {alive.time} and its next start at {time}."
    - "{?unseen}{node} ended between {alive.time} and {time}. It restarted at {back.time}."
    - "{?unseen}{node} ended between {alive.time} and {time}."
    - "{?unseen}{node} restarted at {back.time}. raftlab can't tell when it ended."
    - "{?unseen}{node} ended at {time} or earlier."
    - "At {time}, {node} went down for {length}.{?back}"
    - "{node} restarted at {back.time}."
    - "The files show no successful restart of {node} after {time}."
  steps:
    first: ["{?unseen}{observer} can't connect to {node}.", *seen-to-end, "{node}'s log file shows a new start, but no shutdown before it."]
    long_timeout: "{long_timeout} starts with an election timeout of {timeout}."
    ignored: "{ignored} still waits for a heartbeat, and ignores {node}'s vote request."
    new_leader: *leads
    election: "{election} hears nothing from a leader, and starts an election."
    # Without an observer, the first step already shows the start.
    back: [&as-new-node "{?added_again}{node} starts as a new node.", *seems-to-run, "{?observer}{node} restarts."]
leaders-killed:  # Other kinds become this kind: see their `merges_into`.
  traits: [spares-the-node, series]
  headline: "At least {count} times in a row, the leader crashed or was killed."
  effect: "This happened to {nodes}, from {time} to {last.time}."
  steps:
    first: ["{?first.seen}{first.observer} loses contact with leader {first} (case 1 of {count}).", "The process of leader {first} ends (case 1 of {count})."]
    second: ["{?second.seen}{second.observer} loses contact with leader {second} (case 2 of {count}).", "The process of leader {second} ends (case 2 of {count})."]
    last: ["{?last.seen}{last.observer} loses contact with leader {last} (case {count} of {count}).", "The process of leader {last} ends (case {count} of {count})."]
    large_read: &large-read "{large_read} answers a read request for `{large_read.key}` with at least {large_read.megabytes} MB."
    third: ["{?third.seen}{third.observer} loses contact with leader {third} (case 3 of {count}).", "The process of leader {third} ends (case 3 of {count})."]
repeated-transfers:
  sign: handover
  about: cluster
  each: peer
  least: 3
  when: [leader_stays]
  headline: "Leader {first} tried at least {count} times to transfer its leadership to {peer}."
  effect: "From {time} to {end}, the files show no new leader. During each try, the leader refuses to write."
  steps:
    first: "{first} starts to transfer its leadership to {peer}."
    last: "{first} is still the leader, and tries again."
stopped:
  only_restart: back
  traits: [needs-only-a-start, restart, spares-the-node, only-own-settings]
  merges_into: rolling-restart
  sign: down
  each: sign
  when: [by_signal]
  add: [add_transfer]
  unless: [node, shutdown-hangs]
  headline:
    - "{?!back.is_no_start}{?handover}{?back}{?!added_again}Leader {node} was stopped with a signal, and then restarted."
    - "{?handover}Leader {node} was stopped with a signal."
    - "{?!back.is_no_start}{?back}{?!added_again}{node} was stopped with a signal, and then restarted."
    - "{node} was stopped with a signal."
  effect:  # A shutdown can take many seconds, and the node still votes in this time.
    - *replaced
    - "{?back.is_no_start}{node} got the signal at {time}. At {back.time}, it seems to be running, but the files show no start."
    - "{node} got the signal at {time}, and restarted {length} later.{?back}"
    - "{node} restarted at {back.time}."
    - "{?is_at_the_end}{node} got the signal at {time}. The files end right after that."
    - "{node} got the signal at {time}. The files show no successful restart in the next {length}."
    - "The files show no successful restart of {node} after {time}."
  steps:
    first: "{node} gets a signal, and starts to shut down."
    handover: "{node} tries to transfer its leadership to {handover.peer}."
    new_leader: *leads
    next_leader: "{next_leader} leads term {next_leader.term}."
    back: [*as-new-node, *seems-to-run, *restarts]
rolling-restart:  # Other kinds become this kind: see their `merges_into`.
  only_restart: back
  traits: [explained, restart, spares-the-node]
  headline:
    - "{nodes} were restarted. {changed} changed to etcd {version}, but {unchanged} did not."
    - "{nodes} were restarted, one at a time. {changed} changed to etcd {version}."
    - "{nodes} were restarted, one at a time. This changed {new_flags}."
    - "{nodes} were restarted, one at a time."
  effect: "The restarts lasted from {time} to {end}. The longest time from a node's shutdown to its restart was {longest}."
  steps:
    first: "{first} gets a signal. It shuts down, and then restarts."
    second: "{second} gets a signal. It shuts down, and then restarts."
    last: "{last} gets a signal, and starts to shut down."
    back: [*seems-to-run, "{back} restarts."]

# -- the network and elections -----------------------------------------------------------------------------------
broken-link:
  symptom: true
  sign: unreachable
  about: peer
  when: [find_failed_connection, find_single_broken_link]
  unless: [node]
  headline: "{nodes} could not reach each other."
  effect:
    - "The files first show this at {time}. A third node, {observer}, logs no failed connection at that time. From {vote_request.time} on, {vote_request} had no leader for at least {leaderless}."
    - "The files first show this at {time}. A third node, {observer}, logs no failed connection at that time."
  steps: {first: *no-connection, other: "{other} can't reach {other.peer} either.", back: "{back} reports a new connection to {node}."}
paused-follower:
  traits: [pause, unseen-pause, reads-old-requests]
  merges_into: paused-together
  sign: unreachable
  about: peer
  when: [find_failed_connection, find_silence_of_follower]
  unless: [node]
  headline: "{node} was probably paused: it didn't answer, and it started no election."
  effect: "{first} logs the missing answer at {time}. {node} continues later, without a restart."
  steps:
    first: "{first} gets no answer from {node}."
    last: "{last} gets no answer from {node}."
    wakes:
      - "{wakes} writes to its log file again. This is its first sign of life since {before_wakes.time}. So {wakes} was probably paused."
      - "{wakes} writes to its log file again."
paused-voter:
  traits: [pause, unseen-pause, reads-old-requests]
  merges_into: paused-together
  sign: refused-lease
  each: sign
  when: [find_waiting_vote_requests]
  unless: [node, paused-voter]
  headline: "{node} was probably paused while {peer} asked for its vote."
  effect: "{node} continues at {first.time}."
  steps:
    first: "{node} reads several vote requests from {peer} at the same time. It still thinks that {peer} is the leader, and it has started no election. A running node asks for votes if no messages reach it. So {node} was probably paused."
    vote_request: "{vote_request} asks for votes, but gets too few."
paused-together:  # Other kinds become this kind: see their `merges_into`.
  traits: [unseen-pause]
  headline: "{nodes} were probably paused at the same time."
  effect: "The first pause begins at {time} or earlier, and the last pause ends at {end}."
  steps:
    wakes:
      - "{?reads_old_requests}{wakes} reads several vote requests from {wakes.peer} at the same time, and ignores them. While these requests waited, {wakes} started no election. A running node asks for votes if no messages reach it. So {wakes} was probably paused."
      - "{wakes} writes to its log file again. This is its first sign of life since {before_wakes.time}. So {wakes} was probably paused."
      - "{wakes} writes to its log file again."
    also_wakes:
      - "{?also_reads_old_requests}{also_wakes} reads several vote requests from {also_wakes.peer} at the same time. While these requests waited, {also_wakes} started no election either. So {also_wakes} was probably paused, too."
      - "{also_wakes} writes to its log file again. This is its first sign of life since {before_also_wakes.time}. So {also_wakes} was probably paused, too."
      - "{also_wakes} writes to its log file again."
    alone: *finds-no-majority
    first: "{?error}{first} gets no answer from {peer}."
other-id:  # Only the log file of the wrong process shows whose ID it has: see `wrong-id` and `swapped`.
  traits: [mixes-ids]
  until: works-again
  sign: unreachable
  about: peer
  when: [find_other_id]
  includes: unreachable
  unless: [node]
  headline: "{mismatch} found a process with another ID at {node}'s address."
  together: "The processes at the addresses of {nodes} had the wrong IDs."
  effect: "The files show this at {mismatch.time}. Perhaps a node started with a wrong data directory, or two nodes swapped their directories or addresses."
  steps: {mismatch: "{mismatch} finds a process with another ID at {node}'s address."}
late-answers:
  traits: [spares-the-node, can-return, disturbs-elections]
  symptom: true
  sign: search
  each: sign
  when: [find_late_answers]
  add: [add_other_candidates, add_time_without_any_leader]
  unless: [any, late-answers]
  headline: "The network or the nodes were probably slow: {late_nodes} got late answers to vote requests."
  effect: &no-leader
    - "{?brief_leaders}From {time} until {lasting_leader} won at {back.time}, no new leader lasted more than 3 s."
    - "{?brief_leaders}From {time} until at least {end}, no new leader lasted more than 3 s."
    - "The cluster had no leader for {nobody_leads}, from {last_step_down.time} to {back.time}. Perhaps writes failed earlier, because the leader noticed the lost majority only after a timeout."
    - "{node} found no leader from {time} until at least {end}. After a restart, it followed a leader again at {back.time}.{?restart}"
    - "{node} stepped down at {lost_majority.time}. Then {node} knew no leader for {length}, until {back.time}."
    - "{node} had no leader for at least {length}, until {back.time}."
    - "{?one_moment}{node} stepped down at {lost_majority.time}."
    - "{?one_moment}At {time}, {node} finds no leader."
    - "{?works_again}{node} stepped down at {lost_majority.time}."
    - "{node} stepped down at {lost_majority.time}. At {end}, it still had no leader."
    - "{node} asked for votes at {time}. At {end}, it still had no leader."
  steps:
    late:
      - "{?!is_ignored}{late} gets {late.peer}'s answer at least {wait} after the request."
      - "{late} ignores {late.peer}'s answer: {late} is already in a higher term. The answer came at least {wait} after the request. A candidate waits only until its election timeout ends."
      - "{late} ignores {late.peer}'s answer: {late} is already in a higher term."
    brief_leader: "{brief_leader} has just become the leader, but steps down: no majority answers in time."
    lasting_leader: "{lasting_leader} is now the leader."
    last_step_down: "{last_step_down} steps down, because no majority answers."
    first_try: "From this time on, {node} asks for votes at least {tries}."
    lost_majority: &gives-up "{node} steps down, because no majority answers."
    back: &follows ["{?leads_itself}{node} is now the leader.", "{node} has a leader again: {back.peer}."]
    last_try: &asks-again "{node} still has no leader, and asks for votes."
returning-node:
  only_restart: nearby_restart
  traits: [still-answers, disturbs-elections]
  sign: higher-term
  about: peer
  each: sign
  when: [term_comes_from_lost_elections, writer_leads, is_after_the_first_start, is_more_than_a_restart]
  add: [add_lost_elections, add_earlier_trouble]
  unless: [slow-disk, paused, paused-leader, paused-follower, majority-lost, late-answers]
  headline:
    - "{?was_cut_off}{?lost_majority}Leader {node} lost contact with the majority. Later, {node} returned and made the new leader step down."
    - "{?was_cut_off}{node} lost contact with the leader and started elections. Then {node} returned and made the leader step down."
    - "{?lease_refusal}{node} started elections although the cluster had a leader. {node}'s higher term made the leader step down."
    - "{node} had a higher term and made the leader step down."
  effect: ["At {first.time}, leader {first} stepped down. Nobody could write for {leaderless}.", "{first} lost its role as the leader at {first.time}."]
  steps:
    first: ["{first} sees {node}'s higher term ({term}) and steps down.", "{first} sees {node}'s higher term and steps down."]
    vote_request:
      - "From this time on, {node} starts at least {elections} elections. Each one raises its term."
      - "{?vote_request.real}{node} raises its term and asks for votes."
      - "{node} asks for votes."
    lease_refusal: "{lease_refusal} ignores {node}'s request, because the cluster has a leader. But {node} keeps its higher term."
    slow_begins: "A request on {node} takes {request}, and ends at {slow.time}. Perhaps {node} can't hear the leader, or is too busy."
    lost_majority:
      - "{node} steps down, because no majority answers. {already_leads} already leads term {already_leads.term}."
      - "{node} steps down, because no majority answers. Later, at {elected.time}, {elected} becomes the leader."
      - *gives-up
    new_leader:
      - "At least {more_elections} elections later, {new_leader} leads term {new_leader.term}."
      - "{new_leader} leads term {new_leader.term}."
      - "{new_leader} leads."
    nearby_restart: "{nearby_restart} restarts."
    failed: "{failed} can't reach {node}."
cut:
  about: cluster
  each: at_us
  add: [add_end_of_cut]
  headline: ["The links between {near} and {far} were cut.", "The network blocked the messages on these links: {links}."]
  effect:
    - "This began at {time}. The last cut link was repaired at {back.time}. {new_leader} became the leader {until_leader} after the network failed."
    - "This began at {time}. The last cut link was repaired at {back.time}."
    - "This began at {time}. At least one link stays cut until the trace ends. {new_leader} became the leader {until_leader} after the network failed."
    - "This began at {time}. At least one link stays cut until the trace ends."
  steps: {first: "The network is cut.", new_leader: *leads, back: "Messages pass again."}
stuck-followers:
  sign: refused-lease
  about: peer
  when: [find_stuck_followers]
  unless: [cut]
  headline:
    - "{?missing_files}{stuck} still followed {node}, but {node} asked for votes. Perhaps a second process used {node}'s ID, or {stuck} hung."
    - "{stuck} seemed to hang, and didn't notice that {node} was no longer the leader."
  effect: ["{?are_needed}So nobody could win an election. From {time} until at least {end}, nobody could write.", "From {time} until at least {end}, {node} asked for votes several times."]
  steps:
    first: "{node} asks for votes. {first} ignores this, because it still believes that {node} is the leader."
    lost_majority: "{node} steps down, because no majority answers."
    last: "{last} still ignores the requests of {node}."
    back: "{back} leads."
one-way-network:
  traits: [disturbs-elections]
  includes: unreachable
  symptom: true
  sign: refused-lease
  about: peer
  when: [find_ignored_requests]
  add: [add_late_requests, add_other_searches]
  unless: [node, cut, rare-heartbeats]
  headline:
    - "In region {region}, peer {node} tried to become the leader, but <others:peer|peers> {others} ignored its requests."
    - "{?late}{node} could not hear leader {leader}, and some of {node}'s own messages arrived late."
    - "{node} could not hear leader {leader}, but {node}'s messages reached {others}."
    - "{node} heard nothing from a leader, but {others} still believed that there was one."
  together: "{?others_search}{?!late}{nodes} could not hear leader {leader}."
  effect:
    - "From {time} to {end}, peer {node} knew no leader and asked for votes. But {others} believed that region {region} still had a leader. raftlab can't tell whether the region really had a leader. Without a leader, nobody can write to this region."
    - "{?late}{node} was the leader itself until it stepped down at {lost_majority.time}, because no majority answered in time. From {time} until at least {end}, {node} asked for votes several times. Perhaps its link was down in both directions for a part of this time."
    - "{node} was the leader itself until it stepped down at {lost_majority.time}, because no majority answered in time. From {time} until at least {end}, {node} asked for votes several times."
    - "{?late}From {time} until at least {end}, {node} asked for votes several times. Perhaps its link was down in both directions for a part of this time."
    - "From {time} until at least {end}, {node} asked for votes several times."
  steps:
    first: "{node}'s request reaches {first}. But {first} sees no need for a new leader, so it ignores the request."
    late: "{late} gets at least 3 delayed vote requests from {node} at once."
    first_try: "{node} hears nothing from a leader, and asks for votes."
    asks_again: "{node} has heard its leader for a while. Now it asks for votes again."
    last: "{last} still ignores the requests of {node}."
    back: *follows
unused-address:
  traits: [ignores-other-nodes]
  sign: address-updated
  about: peer
  each: sign
  when: [find_unused_port]
  headline: "Somebody changed the address of {node} to {new_url}. raftlab found no sign that {node} listens there."
  effect: "{node}'s log file also shows the address {old_url}. If the new address is wrong, other nodes can't open new connections to {node}."
  steps: {first: "The cluster stores the new address of {node}."}
local-address:
  about: cluster
  each: address
  headline: "A voter had the address {address}. Other machines can't reach this address."
  steps: {first: "{first} lists {address} and {remote} as the addresses of voters."}
lookup-fails:
  symptom: true
  sign: unreachable
  when: [find_failed_lookups]
  headline: "{node} could not find {hosts} in DNS."
  effect: "From {time} to {end}, {node} can't connect to <hosts:this node|these nodes>."
  steps: {lookup: "{node} gets this error: `{lookup.error}`."}
cut-off:
  traits: [misses-answers]
  symptom: true
  sign: search
  each: sign
  when: [keeps_asking, find_too_few_answers, find_leader_of_the_others]
  add: [add_arriving_requests, add_other_searches, add_return_after_restart]
  unless: [node, cut, majority-lost, rare-heartbeats, empty-majority]
  headline:
    - "{?arrival}{?lost_majority}Leader {node} got too few answers, although its own messages reached {others}. {leader} replaced {node}."
    - "{?arrival}{node} could not hear leader {leader}, but {node}'s messages reached {others}."
    - "{?log_is_missing}{node} could not hear leader {leader}."
    - "{?quiet_winner}{node} was probably cut off from the majority. The majority elected {leader} as the new leader."
    - "{node} was probably cut off from the majority. The other nodes continued with leader {leader}."
  together: "{?others_search}{?!arrival}{?!log_is_missing}{?!quiet_winner}{nodes} were probably cut off from the majority. The other nodes continued with leader {leader}."
  effect: *no-leader
  steps: &search-steps
    first_try: &asks ["{?one_try}{node} asks for votes. It gets no answer from {silent}.", "{?one_try}{node} asks for votes.", "From this time on, {node} asks for votes at least {tries}, and gets no answer from {silent}.", "From this time on, {node} asks for votes at least {tries}."]
    lost_majority: *gives-up
    arrival: "{arrival} gets a vote request from {node}, and refuses it."
    failed: &connection-fails
      - "{?failed.other_id}A node with another ID answers at {failed.peer}'s address: `{failed.error}`."
      - "{node}'s connection to {failed.peer} fails: `{failed.error}`."
    back: *follows
    new_leader: *leads
    last_try: *asks-again
new-voter-missing:
  only_restart: nearby_restart
  traits: [stops-writes, spares-the-node]
  includes: unreachable
  until: works-again
  sign: search
  each: sign
  when: [find_too_few_answers, find_silent_new_voter]
  add: [add_searches_after_restarts, add_address_of_new_voter, add_stops_of_old_voters, add_other_candidates, add_time_without_any_leader]
  unless: [node, cut, pause]
  headline:
    - "{?all_signalled}{?stopped_first}{also_silent} <also_silent:was|were> stopped with a signal. Then somebody added a new node, but it didn't answer. So leader {node} lost its majority."
    - "{?all_signalled}Somebody added a new node, but it didn't answer. <also_silent:Another node|Other nodes>, {also_silent}, <also_silent:was|were> stopped with a signal, so leader {node} lost its majority."
    - "Somebody added a new node, but it didn't answer. {also_silent} didn't answer either, so leader {node} lost its majority."
    - "Somebody added a new node, but it didn't answer. So leader {node} lost its majority."
  effect: *no-leader
  steps:
    added:
      - "{?new_id}A new voter gets the ID {new_voter}. From now on, it counts for the majority, even if it isn't running."
      - "{new_voter} becomes a voter. From now on, it counts for the majority, even if it isn't running."
    lost_majority: ["{node} steps down: it reaches at most {reached} of the {size} voters, including itself.", *gives-up]
    voter_signal: "{voter_signal} gets a signal, and starts to shut down."
    last_node: *last-stop
    nearby_restart: "{nearby_restart} restarts."
    failed: *connection-fails
    back: *follows
    voter_crash: "{?voter_crash.seen}{voter_crash.observer} loses contact with {voter_crash}. Probably {voter_crash}'s process has crashed or was killed."
all-cut-off:
  traits: [misses-answers]
  symptom: true
  sign: search
  each: sign
  when: [find_too_few_answers, find_parts_without_majority]
  add: [add_other_candidates, add_time_without_any_leader]
  unless: [node, all-cut-off, majority-lost, all-ended, cut, pause, no-shared-cipher, no-shared-version]
  headline:
    - "{silent_down} <silent_down:was|were> down, and the network probably had a partition. No group was a majority. The groups were {parts}."
    - "The network probably had a partition, and no group was a majority. The groups were {parts}."
    - "The {size} nodes got no answers from each other, although their processes were running."
  effect: *no-leader
  steps: *search-steps
no-majority:
  traits: [stops-writes, failed-elections, misses-answers]
  symptom: true
  sign: search
  each: sign
  when: [keeps_asking, find_too_few_answers, some_hear_nothing, is_after_the_first_start, is_more_than_a_restart]
  add: [add_other_candidates, add_time_without_any_leader, add_voter_that_never_ran, add_silent_voter, add_leader_of_the_others, add_lost_leader_of_the_others]
  unless: [node, no-majority, majority-lost, all-ended, cut, pause, rare-heartbeats, no-shared-cipher, no-shared-version]
  headline:
    - "{node} was probably cut off from the majority. {their_leader} became the leader without {node}."
    - "{others} <others:was|were> probably cut off from the majority, and {lost_leader} became the leader. Then {lost_leader} went down."
    - "{?lost_majority}Leader {node} lost its majority: {silent_down} <silent_down:was|were> down, and {silent_up} didn't answer."
    - "{?lost_majority}Leader {node} lost its majority: {silent} didn't answer."
    - "{?lost_majority}{node} lost its majority and stepped down."
    - "Somebody added voter {new_voter}, but it didn't answer. Then leader {leader_down} went down. That left {reached} of {size} voters: too few for a majority."
    - "{node} could not reach a majority: {silent} didn't answer."
    - "{node} could not reach a majority."
  effect: *no-leader
  steps: {their_leader: "{their_leader} leads term {their_leader.term}.", lost_leader: "{?!new_leader}{lost_leader} leads term {lost_leader.term}.", lost_majority: *gives-up, leader_down: ["{?leader_down.is_crash}{?leader_down.seen}{leader_down.observer} loses contact with {leader_down}. Probably {leader_down}'s process has crashed or was killed.", "{leader_down} goes down."], first_try: *asks, failed: *connection-fails, late: "{node} gets no answer from {late_nodes}.", back: *follows, new_leader: *leads, last_try: *asks-again}
log-behind:
  traits: [failed-elections]
  sign: refused-log
  about: peer
  least: 2
  when: [refusal_matters, is_after_the_first_start, is_more_than_a_restart]
  add: [add_result_of_the_election, add_raised_terms]
  unless: [any]
  headline:
    - "{node} forced {raised_nodes} to move to term {term}. But {node}'s log was behind."
    - "The files show no winner of the last election. {node} asked for votes, but its log was behind. {callers} could not reach {unreached}."
    - "{node} asked for votes, but its log was behind."
  effect:
    - "After that, the cluster had no leader for {leaderless}. It had a leader again at {new_leader.time}."
    - "{others} refused to vote for {node}, for example at {time}."
  steps:
    first: "{first} refuses to vote for {node}, whose log is behind."
    raised: "{raised} sees {node}'s higher term, and moves to term {term}."
    failed:
      - "{?refused}{failed} can't reach {failed.peer}: this address refuses connections. This often means that the process isn't running."
      - "{failed} can't reach {failed.peer}: `{failed.error}`."
      - "{failed} can't reach {failed.peer}."
    last: "{last} refuses to vote for {node}, for the same reason."
    new_leader: *leads
votes-refused:
  traits: [failed-elections]
  symptom: true
  sign: search
  each: sign
  when: [find_refusals]
  unless: [any]
  headline: "{node} could not become the leader: {others} refused to vote for it."
  effect: *no-leader
  steps: {refusal: "{refusal.peer} refuses to vote for {node}.", <<: *search-steps}
refuses-votes:
  symptom: true
  least: 2
  when: [no_leader_follows]
  unless: [any]
  headline: "{node} refused to vote for {others}, and raftlab found no leader after that."
  effect: "The files show this at {time}. The vote requests arrive, but raftlab can't tell why {node} refuses."
  steps: {first: "{node} refuses to vote for {peer}.", last: "{node} refuses to vote for {last.peer}."}
snapshot-fails:
  about: peer-or-node
  unless: [node]
  headline: "{node} was behind and needed a snapshot, but the snapshot didn't arrive."
  steps:  # Both ends can log the same failure, so the number of lines would mislead.
    first: ["{first} can't send the snapshot to {first.peer}: `{error}`.", *logs]
    last: "{last} logs another error about a snapshot."
learner-not-ready:
  about: peer
  add: [add_promotion]
  headline: ["Somebody tried to promote learner {node} before it had caught up with the leader.", "etcd refused a request about a learner."]
  effect: "etcd refused the request at {time}. This does no harm to the cluster."
  steps: *error-steps
mute-leader:
  symptom: true
  sign: unreachable
  about: odd-one
  when: [is_the_writer, find_replacement_of_running_leader]
  unless: [node]
  headline: "Leader {node} could not reach {others}. Then {new_leader} became the leader."
  effect: "{new_leader} is the leader from {new_leader.time} on."
  steps: {first: "{node} gets no answer from {peer}.", <<: *takeover}
learner-missing:
  sign: unreachable
  about: peer
  when: [find_failed_connection, learner_never_connects]
  unless: [node]
  headline: "Somebody added node {node} as a learner, but it didn't answer."
  effect: "The files show this at {time}. A learner has no vote, so the majority stays the same. You can't promote a learner while its log is far behind."
  steps: {first: *no-connection}
connections-hang:
  sign: unreachable
  <<: &unstable
    symptom: true
    about: cluster
    when: [find_repeated_breaks]
    unless: [any]
    effect: "From {time} to {end}, a connection breaks about every {interval}. Each time, a new connection opens immediately."
    steps:
      first: "{first}'s connection to {first.peer} breaks."
      connected: "{connected} is connected to {connected.peer} again."
      last: "{last}'s connection to {last.peer} breaks."
  headline: "The connections between {nodes} often carried no data, and then broke."
connections-close:
  sign: connection-broke
  <<: *unstable
  headline: "Something closed the connections between {nodes} again and again."
first-request-fails:
  only_restart: first
  traits: [misses-answers]
  sign: started
  each: sign
  when: [find_failed_first_request]
  unless: [empty-majority, lost-commits, rolled-back, term-won-twice, not-restored, slow-disk, no-space, corrupt-alarm]
  headline: "{node} restarted and found a leader, but its first request timed out."
  together: "{nodes} restarted and found a leader, but their first requests timed out."
  steps: {failed: "{failed} logs this message: `{failed.text}`.", first: *restarts, follows: "{node} has a leader again: {follows.peer}."}
all-time-out:
  sign: unreachable
  when: [find_timeouts_at_once]
  unless: [node]
  headline: "{node}'s connections to {others} failed at the same moment. Perhaps {node} itself was paused."
  steps: {first: "{node} gets no answer from {peer}. In the seconds before this, {node} started no election. A running node asks for votes if no messages reach it. So perhaps {node} was paused."}
unreachable:
  traits: [needs-only-a-start, no-answer, explains-earlier-election]
  merges_into: leaders-lost
  symptom: true
  about: peer
  each: win
  when: [find_failed_connection]
  add: [add_lost_connection, add_time_of_the_error]
  unless: [node]
  headline: ["{others} could not reach leader {node}. Then {new_leader} became the leader.", "{others} could not reach {node}."]
  effect:
    - "{?tls}The files show a connection problem at {time}. The error comes from TLS."
    - "{?by_proxy}The files show a connection problem at {time}. An HTTP proxy seems to answer in place of {node}."
    - "{?refused}The files show a connection problem at {time}. {node}'s address refused connections. This often means that the process isn't running."
    - "The files show a connection problem at {time}. raftlab can't tell whether the cause is {node} or the network."
  steps: {first: ["{?is_old_error}{first} still logs an error about {node}, probably an old one: `{error}`.", "{?was_open}{first} gets no data from {node}: `{error}`.", "{first} can't connect to {node}: `{error}`.", "{first} gets no answer from {node}."], link_lost: "{link_lost} loses its connection to {node}.", new_leader: ["{?new_leader.is_earliest}{new_leader} replaces {node} as the leader. Nodes often log a connection problem only later, after a timeout.", "{new_leader} leads term {new_leader.term}.", "{new_leader} leads."], back: "{back} reports a new connection to {node}.", last: "{last} reports another failed connection to {node}."}
member-change-refused:
  about: cluster
  headline: "etcd refused a membership change, to protect the cluster's majority."
  steps: *line-steps
never-joined:
  when: [no_leader_follows]
  headline: "{node} didn't know which cluster it belonged to."
  steps: *line-steps

# -- load, and effects whose cause is not in the files -----------------------------------------------------------
overloaded:
  traits: [needs-only-a-start, spares-the-node, only-own-settings]
  minor: true
  sign: heartbeat-late
  least: 5
  when: [find_delay_that_matters]
  unless: [node, slow-disk]
  headline: "{node} sent heartbeats too late. Perhaps its CPU or its disk was overloaded."
  effect:
    - "{?only_small_delays}The files show late heartbeats from {first.time} to {end}. These delays were small. If clients got errors, also look for another cause."
    - "{?!new_leader}The files show late heartbeats from {first.time} to {end}. If clients got errors for longer than these delays, also look for another cause."
    - "The files show late heartbeats from {first.time} to {end}."  # etcd logs each delay once for each follower, so a count would mislead.
  steps: &late-steps {worst: ["{node} sends a heartbeat {took} later than etcd allows.", *logs], first: "{node} sends the first late heartbeat.", new_leader: *leads}
heartbeat-late:
  traits: [needs-only-a-start, spares-the-node, only-own-settings]
  minor: true
  when: [find_delay_that_matters]
  unless: [any]
  headline: "{node} sent a heartbeat too late. Perhaps its CPU or its disk was overloaded."
  effect:
    - "{?!new_leader}{node} first reported this at {first.time}. A late heartbeat explains only a short delay. If clients got errors for a longer time, also look for another cause."
    - "{node} first reported this at {first.time}."
  steps: *late-steps
send-buffer-full:
  unless: [any]
  headline: "{node} dropped messages, because its buffer for messages to {peer} was full."
  steps: *line-steps
token-signature:
  traits: [authentication-matters, refuses-clients, explained]
  about: cluster
  least: 3
  headline: "{others} refused login tokens, probably because the tokens were signed with a different key."
  effect: "{?!one_moment}The files show such refusals from {time} to {end}."
  steps: &refusals {first: ["{first} refuses a request: `{error}`.", *logs], last: ["{?one_moment}{last} logs this error: `{last.error}`.", "{last} refuses another request: `{last.error}`.", *again]}
access-denied:
  unless: [token-signature]
  traits: [authentication-matters, refuses-clients]
  symptom: true
  about: cluster
  least: 3
  headline: ["{?no_login}etcd refused clients that didn't log in.", "etcd refused clients, because of a failed login, an invalid token or a missing permission."]
  effect: ["{?!one_moment}A login fails at {time}, for the user `{user}`. The files show more refusals until {end}.", "A login fails at {time}, for the user `{user}`."]
  steps: *refusals
request-failed:
  traits: [refuses-clients]
  symptom: true
  about: cluster
  each: error
  least: 3
  unless: [no-space, corrupt-alarm]
  headline: "Requests failed with `{error}`."
  effect: "The files show this error from {time} to {end}."
  steps: *refusals
cleanup-fails:
  unless: [node]
  headline: "A compaction or a defragmentation failed on {node}."
  steps: *line-steps
request-too-large:
  traits: [refuses-clients]
  symptom: true
  headline: "A request or its answer was too large."
  steps: *error-steps
too-many-requests:
  headline: "etcd refused requests, because too many entries were waiting to be applied."
  steps: *error-steps
revision-back:
  traits: [data-can-differ]
  headline: "A client asked for a revision that etcd didn't have yet. This can happen after a restore."
  steps: *error-steps
snapshot-slow:
  headline: "{node} needed a long time to send a copy of its database."
  effect: "At {time}, the copy was still on its way. etcd sends such copies for backups, and to nodes that have fallen behind."
  steps: *line-steps
client-expired:  # A port scan doesn't cause this error, so one log line is enough.
  traits: [refuses-clients]
  about: cluster
  each: address
  unless: &tls-causes [old-ca, no-shared-cipher, no-shared-version, certificate-reload, tls-internal, certificate-expired, certificate-early, trusts-nobody, tls-rejected, key-usage, certificate-revoked, name-not-allowed, plain-http, expects-tls]
  add: [add_refusing_client]
  headline:
    - "{?refusal}A certificate expired on {date}. It is probably in {first}'s own `--cert-file`."
    - "The client certificate from {sender} expired on {date}."
  effect: ["{?!refusal}{others} refused an expired certificate from this address. New connections with this certificate fail. Connections that are already open can still work.", "New connections with this certificate fail. Connections that are already open can still work."]
  steps: {first: "{first} refuses the certificate: `certificate has expired`.", refusal: "A client refuses {refusal}'s certificate. This client can be etcd itself: it connects to its own port with the certificate in `--cert-file`.", last: *same-problem}
connection-rejected:
  merges_into: connections-rejected
  symptom: true
  when: [is_rejected_often, gives_a_new_reason]
  unless: *tls-causes
  headline: "TLS connections from {sender} to {node} failed: `{error}`."
  steps: *error-steps
connections-rejected:  # Other kinds become this kind: see their `merges_into`.
  symptom: true
  each: address
  headline: "TLS connections from {sender} to {nodes} failed: `{error}`."
  steps:
    first: "{first} gets this error: `{error}`."
    second: "{second} gets the same error."
    last: "{last} refuses another connection from {last.address}."
connection-broke:
  traits: [no-answer]
  merges_into: leaders-lost
  symptom: true
  about: peer
  each: win
  when: [is_not_the_end]
  unless: [any]
  headline: ["{others} lost the connection to leader {node}. Then {new_leader} became the leader.", "{others} suddenly lost the connection to {node}."]
  steps: {first: "{first}'s connection to {node} breaks.", new_leader: *leads}
leaders-lost:  # Other kinds become this kind: see their `merges_into`.
  traits: [series]
  symptom: true
  headline: "At least {count} times in a row, the connection to the leader broke, and another node became the leader."
  effect: "This happened to the leaders {nodes}. raftlab can't tell whether their processes ended, or the network failed."
  steps:
    first: "{first} becomes the leader (case 1 of {count})."
    second: "{second} becomes the leader (case 2 of {count})."
    last: "{last} becomes the leader (case {count} of {count})."
    third: "{third} becomes the leader (case 3 of {count})."
many-elections:
  traits: [can-return]
  symptom: true
  sign: search
  each: sign
  when: [keeps_asking, is_after_the_first_start, is_more_than_a_restart]
  add: [add_other_candidates, add_time_without_any_leader]
  unless: [any, many-elections]
  headline:
    - "{?never_a_leader}The cluster never had a leader: {nodes} started several elections without success."
    - "{node} found no leader, and asked for votes at least {elections} times in a row."
    - "{nodes} started several elections without success."
  effect: *no-leader
  steps: *search-steps
silent-leader:
  symptom: true
  sign: new-leader
  about: peer
  each: sign
  when: [find_unplanned_change, old_leader_stays_silent]
  add: [add_next_failed_connection]
  unless: [node]
  headline: ["Leader {node} became silent, and {successor} replaced it.", "Leader {node} became silent."]
  effect: "{first} won an election at {time}, but {node}'s log file shows no reaction. Perhaps its process or machine hangs, or the file is incomplete."
  steps: {<<: *takeover, failed: "{failed} can't reach {node}."}
leader-lost:
  symptom: true
  sign: new-leader
  about: peer
  each: sign
  when: [find_unplanned_change, is_after_the_first_start, is_more_than_a_restart]
  add: [add_lasting_slowness]
  unless: [any]
  headline: ["{?lost_majority}{node} lost its majority and stepped down.", "{?still_slow}{node} lost its role as the leader, and its requests stayed slow or timed out.", "{node} lost its role as the leader. raftlab can't tell why."]
  effect: ["{node} stepped down at {lost_majority.time}. {first} won an election at {first.time}.", "{first} won an election at {time}."]
  steps: {lost_majority: *gives-up, first: ["{first} leads term {term}.", "{first} leads."], still_slow: "{node} still logs a request that is slow or times out.", election: "{election} starts an election.", step_down: "{node} sees a higher term and steps down."}
many-groups:
  when: [find_many_groups]
  headline:
    - "{?only_votes}At least {groups} Raft groups had an election. In each group, {node} voted for {only_candidate}."
    - "{?only_votes}At least {groups} Raft groups had an election, and {node} voted in each of them."
    - "{node} saw an election or found a leader in each of at least {groups} Raft groups."
  effect: "This happens from {time} to {end}. Each Raft group, such as a queue, elects its own leader. If one node fails or is cut off, all groups that it leads need a new leader. raftlab can't tell whether this happened here."
  steps:
    own_election: ["{?own_vote}In {chosen}, {node} votes for {own_election.peer}.", "In {chosen}, {node} sees an election or finds a leader."]
    first: ["In {group}, {node} votes for {first.voted_for}.", "In {group}, {node} logs this message: `{news}`."]
    last: ["In {last.group}, {node} votes for {last.voted_for}.", "In {last.group}, {node} logs this message: `{last.news}`."]
leader-missing:
  symptom: true
  unless: [any]
  when: [no_leader_follows]
  headline: "{node} had no leader."
  steps: *line-steps
slow-requests:
  minor: true
  least: 3
  unless: [any]
  traits: [spares-the-node, slows-clients, shared-advice]
  add: [add_slow_requests, add_waiting_reads, add_largest_read, add_failed_requests, add_costly_request]
  headline: ["At least {failures} requests on {node} failed.", "{?failed}Requests on {node} were slow, and at least one failed.", "{?!reads_wait}{node} answered slowly: it logged at least {requests} slow requests.", "{node} answered slowly."]
  together: ["{?failures}Requests on {nodes} failed.", "Requests on {nodes} were slow."]
  effect: ["{?reads_wait}From {time} to {end}, requests are slow. Read requests wait until a majority confirms the leader.", "{?!large_read}The files show slow requests from {time} to {end}. raftlab can't tell why."]
  steps:
    failed: ["A request on {node} fails after {failed_after}. It has a value of {failed.kilobytes} kB for the key `{failed.asked_key}`.", "A request on {node} fails after {failed_after}."]
    worst: ["{node} needs {took} for a read request with the key `{worst.key}`. The answer has at least {worst.megabytes} MB.", "{?!worst.no_result}{node} needs {took} for a request. The request has a value of {worst.kilobytes} kB for the key `{worst.asked_key}`.", "{?!worst.no_result}{node} needs {took} for a request."]
    large_read: *large-read
    costly:
      - "{costly} logs a slow request with a value of {costly.kilobytes} kB for the key `{costly.asked_key}`. At least {similar} requests have values of 100 kB or more."
      - "{?costly.is_range}{costly} logs a slow `{costly.operation}` request for a range of keys that begins at `{costly.asked_key}`. It logs at least {similar} such requests."
      - "{?costly.is_range}{costly} logs a slow `{costly.operation}` request for all keys. It logs at least {similar} such requests."
    first:
      - "{?first.no_result}{node} logs a failed request."
      - "{?first.is_range}{node} needs {first.took} for a `{first.operation}` request for a range of keys that begins at `{first.asked_key}`."
      - "{node} needs {first.took} for a request with the key `{first.key}`."
      - "{node} needs {first.took} for a request."
      - &read-waits "A read request on {node} waits for a majority to confirm the leader."
    last:
      - "{?last.no_result}{node} logs another failed request."
      - "{?last.is_range}{node} needs {last.took} for a `{last.operation}` request for a range of keys that begins at `{last.asked_key}`."
      - "{node} needs {last.took} for a request with the key `{last.key}`."
      - "{node} needs {last.took} for a request."
      - *read-waits
clock-difference:
  minor: true
  least: 2
  headline: "The clock of {node} seemed to differ from the clock of {others} by more than 1 s."
  together: "{nodes} reported that clocks differed by more than 1 s."
  effect: "The files show this at {time}. Raft doesn't compare clocks, so this difference causes no elections."
  steps: {first: "{first} reports a difference between clocks.", last: "{last} reports a difference between clocks again."}
error:
  symptom: true
  minor: true
  each: start
  least: 3
  unless: [any]
  headline: "{node} logs this message: `{text}`."
  together: "{nodes} log many lines that begin with `{start}`."
  effect: "From {time} on, {node} logged such a line at least {times}. raftlab doesn't know the cause."
  steps: *line-steps
slow-writes:  # Other lines can report the same requests, so this kind doesn't add to the count of `slow-requests`.
  minor: true
  least: 3
  unless: [any]
  headline: "{node} answered slowly: at least {count} requests waited 1 s or more."
  together: "Requests on {nodes} were slow."
  effect: "The files show this from {time} to {end}. These requests waited before {node} applied them. The cause can be a slow network, slow disks or a busy node."
  steps: {worst: "A request waits {took}. This is the longest wait.", first: "The first of these requests waits {first.took}.", last: "The last of these requests waits {last.took}."}
