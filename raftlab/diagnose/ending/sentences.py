"""List the sentences about the end of the files. `Ending` and `Support` explain most of their placeholders."""

from __future__ import annotations

from typing import Final

from raftlab.language import tr

SPLIT: Final = (
    tr("{?shutdown}The files end with a shutdown. Before the shutdown, the nodes are in {count} separate clusters."),
    tr("At the end of these files, the nodes are in {count} separate clusters, each with its own data."),
)
SIDE: Final = (
    tr("{?has_too_few}The cluster of {nodes} can't accept writes: {down} <down:is|are> down."),
    tr("{?has_too_few}The cluster of {nodes} can't accept writes: {moved} <moved:is|are> in another cluster."),
    tr("{?has_alarm}An alarm seems to be on in the cluster of {nodes}, so this cluster refuses each `put`."),
    tr("{?is_alone}{leader} seems to lead a cluster in which it is the only voter."),
    tr("{?silent}In the cluster of {nodes}, the last known leader is {leader}."),
    tr("{leader} seems to lead the cluster of {nodes}."),
    tr("{?is_lost}The cluster of {nodes} seems to have no leader."),
    tr("raftlab can't tell whether the cluster of {nodes} has a leader."),
)
"""One of these sentences follows `SPLIT` for each cluster. `Side` explains their placeholders."""
DOUBTFUL: Final = tr(
    "The last known leader is {doubtful_leader}. "
    "Some node IDs were mixed up, so raftlab can't tell whether {doubtful_leader} still has a majority at the end."
)
UNSURE: Final = tr(
    "raftlab can't tell whether {unsure} <unsure:runs|run>: <unsure:a start has|their starts have> failed, "
    "but perhaps <unsure:an earlier process still runs|earlier processes still run>."
)
SENTENCES: Final = (
    tr(
        "{?too_many_down}{?shutdown}The files end with a shutdown. "
        "Just before the shutdown, nobody can write: {down} <down:is|are> down."
    ),
    tr(
        "{?too_many_down}{?all_blocked}At the end of these files, nobody can write: "
        "{down} <down:seems|seem> to wait for a file lock."
    ),
    tr("{?too_many_down}At the end of these files, nobody can write: {down} <down:is|are> down."),
    tr("{?too_many_down}{?starting}{?!shutdown}At the end of these files, nobody can write."),
    tr(
        "{?cannot_commit}{?searching}{?shutdown}The files end with a shutdown. "
        "Just before the shutdown, no leader has a majority, so nobody can write."
    ),
    tr(
        "{?cannot_commit}{?searching}At the end of these files, nobody can write: "
        "no leader has a majority of the {size} voters. "
        "{voters_down} <voters_down:is|are> down, and connections to <unreached:voter|voters> {unreached} fail."
    ),
    tr(
        "{?cannot_commit}{?searching}At the end of these files, nobody can write: no leader has a majority. "
        "{down} <down:is|are> down."
    ),
    tr("{?cannot_commit}{?searching}At the end of these files, nobody can write: no leader has a majority."),
    tr(
        "{?shutdown}The files end with a shutdown. Just before the shutdown, "
        "{searching} <searching:knows|know> no leader."
    ),
    tr("{?voters_lost}{?!shutdown}At the end of these files, the cluster has no leader, so nobody can write."),
    tr("{?no_leader}{?!shutdown}At the end of these files, neither {one_lost} nor {other_lost} knows a leader."),
    tr("{?no_leader}{?!shutdown}At the end of these files, none of the nodes {all_lost} knows a leader."),
    tr("At the end of these files, {searching} <searching:knows|know> no leader. {down} <down:is|are> down."),
    tr("At the end of these files, {searching} <searching:knows|know> no leader."),
    tr("At the end of these files, nobody can write: leader {unreplaced} is down, and no node has replaced it."),
    tr("At the end of these files, a node of another cluster answers at {replaced}'s address."),
    tr("{?shutdown}The files end with a shutdown. Just before the shutdown, {down} <down:is|are> down."),
    tr("At the end of these files, {down} <down:is|are> down."),
    DOUBTFUL,
    UNSURE,
    tr("{?no_leader}raftlab can't tell whether region {region} has a leader at the end."),
    tr("{?no_leader}{?!shutdown}At the end of these files, {asking} <asking:knows|know> no leader."),
    tr("{?no_leader}raftlab can't tell whether the cluster has a leader at the end."),
    tr("{?shutdown}The files end with a shutdown."),
)
STARTING: Final = tr(
    "{starting} began to start, but the files don't show that <starting:it|they> finished. "
    "Perhaps <starting:it hangs|they hang>, or the files end too soon."
)
UNJOINED: Final = tr(
    "{unjoined} <unjoined:has|have> not joined: <unjoined:its last attempt|their last attempts> failed."
)
LAST_LEADER: Final = (
    tr("{?enough}{?changes}Before the shutdown, the last known leader is {leader}."),
    tr("{?enough}{?is_first}At the end of these files, the last known leader is {leader}."),
    tr("{?enough}The last known leader is {leader}."),
)
LEADS: Final = tr("At {time}, {leader} seems to be the leader, with a majority.")
NO_PROOF: Final = (
    tr("{leader} probably still has a majority: {half_cut} began to follow it, although some connections failed."),
    tr("raftlab found no proof that a majority still follows {leader}."),
)
ENDS_EARLY: Final = tr("raftlab can't tell whether {early} still <early:runs|run> after {time}.")
OUTSIDE: Final = tr("{down} <down:is|are> down."), tr("{searching} <searching:knows|know> no leader.")
"""These sentences follow `LEADS`. They name the nodes that don't belong to the majority."""
UNREACHED: Final = tr(
    "The last logged <unreached:attempt|attempts> to connect to <unreached:voter|voters> {unreached} failed."
)
COPY_COUNTS: Final = tr("The leader's majority includes {copy}, which uses the ID of {owner}.")
ALL_RESTORED: Final = tr("{?all_follow}{?all_restored}All voters now form one cluster, with restored data.")
SAME_TERM: Final = tr(
    "{first} and {second} both led term {term}, but in different clusters. Each cluster counts its own terms."
)
