# The Break Raft room (docs/break-raft.md). Each rule has the name of its broken variant.

# The page "Raft words" shows each text of the tour at one picture of a correct run. Its list has the other words, too.
tour:
  - A **node** is one computer, such as n1. The number beside its name is its **term**, the number of an election. Each term has a colour.
  - In an **election**, a **candidate** adds 1 to its term, and votes for itself. It asks each node for a **vote**. A node that sees a higher term takes this term.
  - A **majority** is more than half of the nodes. A candidate with a majority becomes the **leader**, and gets a crown. The others are its **followers**.
  - A **client** sends **commands**, such as `x=1`, to the leader. Each node stores a command as an **entry** in its **log**, a numbered list. Each node's log is in its row.
  - When the leader hears that a majority has a new entry, it **commits** the entry. Now the entry must never get lost. The leader's dashed entry becomes filled. The followers hear of this later.
words:
  - "Followers **confirm** an entry: “I have it”. To **apply** it means to run its command."
  - Nodes identify an entry only by its term and its **index** (its number). A log is **behind** if its last entry has a lower term. With equal terms, the shorter log is behind.
  - A **heartbeat** is a leader's message without entries. If a follower hears no leader, its **timer** runs out, and it starts an election.
  - An **old leader** doesn't know that there is a new leader. Its crown is grey. A candidate has a ring, but no crown.
  - All nodes together are the **cluster**. A **run** is one order of events. A **guarantee** is a promise of Raft, such as “a term never has two leaders”.

symptoms:
  Election Safety: One term gets two leaders.
  Leader Completeness: A new leader is missing a committed entry.
  Log Matching: Two logs share an entry, but an earlier entry differs.
  State Machine Safety: Two nodes apply different entries at the same place in the log.
  Linearizable Read: A client reads an old value.
  Liveness: The data stays correct, but many commands fail.

# Each harm must be possible in every run that breaks the guarantee. The symptom of Liveness is already its harm.
harms:
  Election Safety: If both lead at the same time, the other nodes accept commands from both. Then the data can differ.
  Leader Completeness: Followers replace their entries with the leader's entries. So this entry can get lost.
  Log Matching: The nodes don't notice the difference, so they can get different data.
  State Machine Safety: If the commands differ, the nodes can get different data and give different answers.
  Linearizable Read: The client can't tell that the value is old.

# How a second guarantee can break. Each key has the guarantee that the rule protects, and the user's prediction.
# If a rule needs an example of its own, the key has the rule's name instead of the guarantee.
examples:
  Election Safety, Leader Completeness: One leader of a term commits an entry. The other leader has a different entry with the same index and term. So its log looks new enough, and it wins the next election.
  Election Safety, Log Matching: Leaders A and B have the same term, and each creates its own entry 1. A follower stores A's entry 1, and then B's entry 2. Now the follower and B have the same entry 2, but a different entry 1.
  Election Safety, State Machine Safety: Both leaders of a term commit their own command at the same index.
  Election Safety, Linearizable Read: One leader commits a new value. The other leader still answers with the old value.
  Leader Completeness, State Machine Safety: A node has applied an entry that the new leader lacks. This leader commits another command at the same index.
  Leader Completeness, Linearizable Read: The new leader lacks the committed value. So it answers with an older value.
  Leader Completeness, Election Safety: A crash deletes a vote that isn't on disk yet. Then the node votes again in the same term.
  lead-on-in-higher-term, Leader Completeness: The old leader misses an entry that a new leader commits. Later the old leader sees an even higher term, and leads this term without an election.
  change-before-own-commit, Election Safety: Two nodes use different lists of voters. In the same term, each gets a majority of its own list.
  change-before-own-commit, Log Matching: Two nodes with different lists of voters win the same term. Both store an empty entry at the same index, but their earlier entries differ.
  Leader Completeness, Log Matching: A crash deletes a vote. Then a term gets two leaders. A follower stores one leader's entry 1, and then the other leader's entry 2.
  Log Matching, State Machine Safety: The leader commits the shared entry. Then each node applies its own earlier entries.
  Log Matching, Leader Completeness: A follower keeps a wrong entry instead of a committed one. Then it wins the next election.
  Log Matching, Linearizable Read: A follower applies its own old entry instead of a committed command. Raft lets followers answer reads, after they have asked the leader what is committed. This follower's answer lacks the command.
  State Machine Safety, Linearizable Read: A follower applies its own old entry instead of a committed command. Raft lets followers answer reads, after they have asked the leader what is committed. This follower's answer lacks the command.
  commit-old-term-by-counting, Linearizable Read: A node applies an entry. Later, a leader replaces this entry. A node applies each index only once, so it skips the new command. Then it answers a read with old data.
  stand-without-raising-term, Leader Completeness: Two leaders of term 0 store different entries. One leader commits its entry. The other restarts, and wins term 0 again. So this new leader lacks a committed entry. (The paper's guarantee covers only leaders of higher terms, so a search doesn't report this case.)

# With one of the `rules` off, no run breaks the `guarantees`. Each claim needs an argument: a search has limits.
# Snapshots and membership changes can make a claim false. The room's searches for these rules have neither.
safe:
  - rules: [vote-without-comparing, append-without-comparing, truncate-without-conflict, commit-past-message, acknowledge-past-message, commit-old-term-by-counting]
    guarantees: [Election Safety]
    why: The 3 voters never change here. Each votes only once in a term, and a winner needs 2 votes. So two crowns always have different terms.
  - rules: [vote-without-comparing, truncate-without-conflict, commit-past-message, acknowledge-past-message, commit-old-term-by-counting]
    guarantees: [Log Matching]
    why: This search has no snapshots, and its voters don't change. Each term still has only one leader. And a follower still checks the previous entry before it stores a new one.
  - rules: [commit-past-message]
    guarantees: [Leader Completeness]
    why: Only followers make this mistake, and it changes no log and no vote. So a new leader has each entry that an earlier leader has committed.
  - rules: [read-at-once]
    guarantees: [Election Safety, Leader Completeness, Log Matching, State Machine Safety]
    why: This rule only decides when a leader answers a read. The rules for votes and logs are still on.
  - rules: [no-pre-vote]
    guarantees: [Election Safety, Leader Completeness, Log Matching, State Machine Safety, Linearizable Read]
    why: PreVote only avoids needless elections. Raft is safe without it.

groups:
  - title: Switch off a rule for elections
    rules: [vote-twice, forget-vote-at-restart, count-vote-twice, stand-without-raising-term, lead-on-in-higher-term, vote-without-comparing]
  - title: Switch off a rule for the log
    rules: [append-without-comparing, truncate-without-conflict, commit-past-message, acknowledge-past-message, commit-old-term-by-counting, acknowledge-before-fsync]
  - title: Switch off the rule for reads
    rules: [read-at-once]

rules:
  vote-twice:
    sentence: A node votes for only one candidate in a term.
    protects: Election Safety
    also_breaks: [Leader Completeness, Linearizable Read]
    why: A winner needs votes from a majority. Two majorities always share a node. With the rule, this node refuses the second candidate.
    with_rule: n2 has already voted for n1, so it refuses to vote for n3. Term 1 has only one leader.
  forget-vote-at-restart:
    sentence: A node still knows its vote after a restart.
    protects: Election Safety
    also_breaks: [Leader Completeness, Log Matching, State Machine Safety, Linearizable Read]
    why: A node saves its vote on disk. Otherwise it could restart, and vote again in the same term. Then this term can get two leaders, and they can give the nodes different data.
    with_rule: After its restart, n2 still knows its vote for n1. So it refuses to vote for n3, and term 1 has only one leader.
  count-vote-twice:
    sentence: A candidate counts the voters, not their messages.
    protects: Election Safety
    also_breaks: [Log Matching, State Machine Safety, Leader Completeness, Linearizable Read]
    why: The network can deliver a message twice. If a candidate counts both copies, it can win without a majority. Then another candidate can win, too.
    asides:
      1: n2 has sent only one vote. But the network can deliver a message twice.
    with_rule: The copies of the votes don't count. Each candidate has only 2 of 4 votes, so term 1 gets no leader.
    remarks:
      1: n1 counts n2 only once. So n1 has 2 of 4 votes, but it needs 3 votes.
  stand-without-raising-term:
    sentence: A node raises its term when it starts an election.
    protects: Election Safety
    also_breaks: [Log Matching, State Machine Safety, Linearizable Read, Leader Completeness]
    why: A candidate votes for itself. In its old term, this could be its second vote. In a new term, it has not voted yet.
    with_rule: n1 wins term 1, and n2 wins term 2. Two leaders are allowed if their terms differ.
    on_limits: [terms=2]
  lead-on-in-higher-term:
    sentence: A leader or candidate becomes a follower when it sees a higher term.
    protects: Election Safety
    also_breaks: [Leader Completeness, Linearizable Read]
    why: When a node sees a higher term, it takes this term. But a leader has won only its old term. If it keeps leading, the higher term can get two leaders.
    with_rule: n1 sees term 2, and becomes a follower. So n2 is the only leader of term 2.
  vote-without-comparing:
    sentence: A node doesn't vote for a candidate whose log is behind its own.
    protects: Leader Completeness
    also_breaks: [Linearizable Read]
    why: A committed entry is on at least 2 of 3 nodes. These nodes don't vote for a candidate that lacks the entry. So this candidate can't win.
    goes_on: But n2 doesn't have the committed `x=1`. Watch what happens to this entry.
    asides:
      5: n2's log is **behind** n3's log, because it lacks the last entry.
      7: A **heartbeat** is a leader's message without entries. So far, no log has changed.
      11: The run ends before any confirmation reaches n2. So `x=2` stays dashed.
    with_rule: n2 doesn't have `x=1`, so n3 refuses to vote for n2. n2 doesn't become the leader.
  append-without-comparing:
    sentence: A follower stores an entry only if it has the leader's previous entry.
    protects: Log Matching
    also_breaks: [Leader Completeness, Linearizable Read]
    why: A follower can have an old leader's wrong entry. The check makes this follower refuse. So the leader sends the right entry again.
    asides:
      2: Watch n1. It will keep `x=1`, while the other nodes get a different entry 1.
      9: n3 is a new leader, and guesses that n1 has the same entry 1. So n3 sends only entry 2.
    with_rule: n1 refuses `x=3` at first, because its entry 1 differs. Then n3 sends both entries, and the two logs are the same. `x=1` was never committed, so n1 can delete it.
  truncate-without-conflict:
    sentence: A follower deletes entries only if the leader sends different ones.
    protects: Leader Completeness
    also_breaks: [Linearizable Read]
    why: A late message can have fewer entries than the follower's log. Perhaps the leader has already committed the other entries. So the follower must keep them.
    asides:
      3: n2 hasn't confirmed `x=1`, so n1's second message has both entries. This message overtakes the slow first message.
      5: Now the slow first message arrives. Without the rule, n2 replaces its entries with the entries of this message.
    with_rule: The late message deletes nothing. So the new leader n2 has both committed entries.
    remarks:
      5: The message has only `x=1`, and n2 already has this entry. So n2 keeps its log.
  commit-past-message:
    sentence: A follower marks an entry as committed only after comparing it with the leader's log.
    protects: State Machine Safety
    also_breaks: [Linearizable Read]
    why: "The leader sends only the index of its last committed entry. A follower can have a different entry at this index. So in the Raft paper, the follower compares the logs first. (etcd solves this differently: a heartbeat names only an entry that this follower has confirmed.)"
    asides:
      7: A heartbeat is a message without entries. n2 sends one, although n1 still needs `x=2`. Raft allows this. We have changed the leader a little for this run. Normally it would send `x=2`.
    with_rule: The heartbeat doesn't show that n1 has the same entry 1 as n2. So n1 doesn't commit its own `x=1`, and applies nothing wrong.
  acknowledge-past-message:
    sentence: A follower confirms only entries that it has compared with the leader's log.
    protects: Leader Completeness
    also_breaks: [Linearizable Read]
    why: Later entries in the follower's log can differ from the leader's entries. If the follower confirms them, the leader counts copies that don't exist. Then the leader commits without a majority.
    asides:
      7: n2 has no entry 1 yet. But a leader trusts its followers, so n2 accepts this answer. Later, n2 will think that n1 has n2's entry 1.
    with_rule: n1 doesn't confirm an entry that it never got from n2. So n2 counts only one copy of `x=2`, and doesn't commit it.
    remarks:
      5: n1 steps down. The heartbeat names no entry, so n1 confirms none.
      8: No other node has confirmed entry 1, so n2 can't commit it.
  commit-old-term-by-counting:
    sentence: A leader commits an older term's entry only together with an entry of its own term.
    protects: Leader Completeness
    also_breaks: [Linearizable Read]
    why: Here, n1 and n3 had `x=1` from term 1. But n2's last entry was from term 2, so n3 still voted for n2. With the rule, n1 doesn't commit `x=1` yet. It first needs an entry of term 3 on a majority. With such an entry, n3 would refuse to vote for n2. Then `x=1` would be safe. (In many real systems, a new leader creates an empty entry for this purpose. Here it doesn't.)
    mistake: n1 commits `x=1` from term 1, although no majority has an entry of term 3.
    asides:
      0: This run is like Figure 8 of the Raft paper, but with 3 nodes, no crashes, and a slightly different order.
      13: This vote decides the run. n3 has `x=1`, and n2 doesn't. But a voter first compares the terms of the last entries.
      18: The run ends before the confirmations for `x=2` reach n2.
    goes_on: But n2 doesn't have the committed `x=1`. Watch what happens to this entry.
    with_rule: n2 still replaces `x=1`. But this time, n1 has not committed or applied `x=1`. Raft protects only committed entries, so no guarantee is broken. No client has heard that `x=1` is done.
    remarks:
      8: n3 stores `x=1`. But this entry is from an older term, so n1 doesn't commit it.
  acknowledge-before-fsync:
    sentence: A node saves its term, its vote and its entries on disk before it answers.
    protects: Leader Completeness
    also_breaks: [Election Safety, Log Matching, Linearizable Read]
    why: A leader commits an entry when a majority has confirmed it. But a crash deletes a copy that is only in memory. Then the nodes without the entry can be a majority.
    asides:
      1: Without the rule, n2 has sent its vote before saving it. That does no harm in this run. Watch the entry that comes next.
      3: A node first stores an entry in its memory. Saving it on the disk takes longer, and only the disk survives a crash.
      7: n2's disk now has term 1. So after a crash, n2's next election will have term 2. Raft promises that the leader of term 2 has `x=1`.
    mistake: n2 confirms `x=1` before saving it. So a crash can still delete this copy.
    with_rule: n2 saves `x=1` before it confirms this entry. So the crash deletes nothing, and the new leader n2 has `x=1`.
    remarks:
      5: Now n2 can confirm the entry.
  change-before-own-commit:
    sentence: A new leader commits an entry of its term before it adds or removes a voter.
    protects: Leader Completeness
    also_breaks: [Election Safety, Log Matching, Linearizable Read]
    why: Here, n2 misses n1's change, and makes another change. n1 and n3 are a majority of n1's list. n2 and n4 are a majority of n2's list. These majorities share no node. With the rule, n2 would first have to commit an entry of term 2. Without n1, that needs n3. Then n3 would refuse to vote for n1.
    with_rule: n1 had committed nothing, so it refused to change the voters. n2 first committed the extra command `x=1`. 3 of 4 nodes have this entry. n1 lacks it, so n1 can't win.
    asides:
      2: A node without colour isn't in the list of any leader or candidate. Only n1 uses the new list so far.
      8: n1 and n3 lack this committed entry. n1's entry 1 is a different one.
      9: n1 counts votes with its own list, which has n1, n2 and n3. Neither n1 nor n3 has heard that n2 removed n3.
      10: n2 is an old leader now, so its crown is grey. n1 and n3 are a majority of n1's list. n2 and n4 are a majority of n2's list.
      11: n1 adds an empty entry (“–”) to finish its change from term 1. That is allowed. The problem is that n1 lacks n2's entry 1.
    remarks:
      5: We add this one command to the run, because n2 must now commit an entry first.
    on_limits: [commands=1, depth=6]
    on_note: This search adds one command, so that a leader can commit and then change the voters. Its runs have at most 6 steps, so it is too small to prove that the rule is enough.
  read-at-once:
    sentence: A leader answers a read only if a majority still follows it.
    protects: Linearizable Read
    why: "An old leader can have old data. So a leader first asks the nodes: “Do you still follow me?” If a majority has elected a new leader, too few nodes say “yes”."
    with_rule: n1 asks the other nodes before it answers. It learns about term 2, and steps down. So the client gets an error instead of an old value, and must ask again.
    remarks:
      8: "n1 first sends heartbeats. n2 and n3 refuse them: they are in term 2."
  no-pre-vote:
    sentence: With PreVote, a node starts an election only if a majority would vote for it.
    protects: Liveness
    why: "A node that can't hear the leader starts elections. Its higher term makes the leader step down. With PreVote, this node keeps its term. The nodes in this run also lack a second rule that would help: ignore vote requests while you hear a leader."
    with_rule: n3 first asks whether it could win. No answer arrives, because neither n1 nor n2 can reach n3. So n3 stays in term 1, and n1 stays the leader. n1 commits all 30 commands.
    failure: 12 commands fail because they find no leader. 3 more fail because n2 steps down before it answers.
    asides:
      4: Plain Raft allows this election. It is a mistake only in a cluster that should use PreVote, an optional extension.
      11: A client has begun to send 30 commands, from `x=1` to `x=30`.
      12: A command without an answer can still take effect. For example, `x=21` is committed, although its client never got an “OK”.

famous:
  double-vote:
    title: The double vote
    variant: forget-vote-at-restart
    about: A program keeps its vote only in memory. All goes well until a restart.
  figure-8:
    title: Figure 8
    variant: commit-old-term-by-counting
    about: "Figure 8 of the Raft paper asks: is an entry safe if a majority has it?"
  stale-read:
    title: The stale read
    variant: read-at-once
    about: A read changes no value. So why must the leader ask other nodes?
  membership-2015:
    title: The membership bug of 2015
    variant: change-before-own-commit
    about: A new leader changes the voters too early. Raft itself had this bug until 2015.
  partition-2020:
    title: The partial partition of 2020
    variant: no-pre-vote
    about: A few links break, and leaders keep changing. Cloudflare had a similar outage.

# A note in the game can contain one of these definitions, such as {term}. A player gets each definition only once.
definitions:
  empty_entry: An **empty entry** has no command. A new leader doesn't always know which old entries are committed. When it commits the empty entry, all earlier entries are committed, too. Then it can answer a read.
  term: A **term** is the number of an election. Each node shows its term, and each term has its own colour.
  crown: A crown marks a leader.
  old_leader: An old leader's crown is grey. Two leaders are allowed if their terms differ. Nodes in the higher term refuse the old leader's messages.
  candidate: A **candidate** adds 1 to its term, votes for itself, and asks the other nodes for their votes. To win, it needs 2 votes. Each vote fills a box when it arrives.
  majority: A **majority** is at least 2 of 3 nodes.
  higher_term: A node that sees a higher term takes this term.
  client: A **client** is a program that uses the nodes.
  set: The command `x=1` means “set `x` to 1”.
  entry: A node stores each command as an **entry** in its **log**, a numbered list. The log is in the node's row.
  follower: The leader sends copies to the other nodes, its **followers**.
  commit: When the leader hears that a majority has a new entry, it **commits** the entry, and tells the client “done”. Now the entry must never get lost.
  apply: To **apply** a committed entry means to run its command.
  heartbeat: A **heartbeat** is a leader's message without entries.
  step_down: A leader that **steps down** becomes a follower.

# The game. A move is a word of `MOVES` in session/room/game.py, and a node. `finds` is a rule that can be off.
# A player can begin with any experiment. So each experiment defines a word in the first picture that needs it.
# A `write` can also name its command. Otherwise the commands are x=1, x=2 and so on.
experiments:
  - title: A node that missed a command
    question: n3 misses the command `x=1`. Can n3 still become the leader?
    moves: [elect n1, cut n3, write n1, cut n1, elect n3]
    purposes:
      elect n1: "{term} Only a **leader** takes commands. So the nodes first elect one. Normally a timer starts an election. In this game, you do."
      cut n3: "{crown} {majority} The next step cuts off n3, so that n3 misses the command."
      write n1: "{client} {set}"
      cut n1: "{commit} The next step reconnects n3 and cuts off n1."
      elect n3: With all rules on, n2 refuses, because n3's empty log is **behind** n2's log.
    asides:
      1: &election "{candidate} {higher_term}"
      4: &copies "{entry} {follower}"
      5: &commit "{commit}"
      8: "n1's crown is grey now, because a newer leader exists. Two leaders are allowed if their terms differ. But look at the new leader's log."
    surprises:
      7: "**Something is wrong.** Compare the entries of n2 and n3. What has n2 overlooked?"
    predict: n3 will now start an election. A node can refuse to vote, and `x=1` must never get lost. With all rules on, does n2 vote for n3?
    answer: "n3's log is empty, so it is **behind** n2's log. So n3 can't win, and `x=1` isn't lost. n2 has `x=1`, so n2 can win a later election. n1 still has a crown, but it can't commit new commands without a majority."
    finds: vote-without-comparing
    danger: Without the rule, a committed command can get lost.
    symptom: A leader has promised that a command is safe. But the next leader doesn't have this command.
    damage: [write n3 y=2]
    damage_notes:
      - n3's log was empty, so `y=2` becomes its entry 1. But n1 has already committed `x=1` as entry 1.
      - A follower always makes its log match the leader's log. That is safe only if the leader has all committed entries.
      - A majority has `y=2`, so n3 commits it. Only n1 still has `x=1`.
      - "{apply} n1 committed `x=1`, and told the client “done”. But n3 has applied `y=2` as entry 1 instead. Clients of the new leader n3 will never see `x=1`."
    hint: Look at the logs of n2 and n3. Should n2 vote for n3?
  - title: Two candidates
    question: n2 votes for n1. What does n2 do when n3 asks, too?
    moves: [cut n3, elect n1, cut n1, elect n3]
    purposes:
      cut n3: "{term} The next step cuts off n3, so that n3 misses n1's election."
      elect n1: Normally, a node starts an election when it hears no leader for some time. In this game, you start it.
      cut n1: "{crown} {majority} The next step reconnects n3 and cuts off n1, so only n2 can answer n3."
      elect n3: With all rules on, n2 refuses, because it has already voted in term 1. So n3 can't win.
    asides:
      2: *election
    surprises:
      5: &second-vote "**Something is wrong.** This is n2's second vote in term 1."
      6: &two-crowns "**Now term 1 has two leaders.**"
    predict: n3 has received no message, and is still in term 0. So it will ask for votes in term 1, too. With all rules on, does n2 vote for n3?
    answer: n2 has already voted in term 1, so only n1 wins. If n2 had voted again, n3 would have a majority, too. Then term 1 would have two leaders, and they could give the nodes different data.
    harm: &obeys n1 and n3 have the same term, so n2 would obey both. Then the nodes can get different data.
    finds: vote-twice
    danger: Without the rule, two leaders of a term can give the nodes different data.
    symptom: Two nodes both win the same election.
    damage: [write n3, cut n3, write n1]
    damage_notes: &two-leaders
      - "{client} {set} {entry} {follower}"
      - *commit
      - n1 is a leader, too, and knows nothing about `x=1`. n1 has the same term as n2, so n2 follows it.
      - n1's log was empty, so `x=2` becomes its entry 1.
      - "Normally, two entries with the same number and term are equal. But term 1 has two leaders. So n2 wrongly tells n1: “I have your entry 1”."
      - n1 trusts n2's answer, and counts 2 copies of `x=2`. That looks like a majority.
      - "{apply} n1 and n3 committed different commands. So `x` is 2 on n1, but 1 on n3. Repairing the network doesn't help, because a node never undoes an applied command."
    hint: No node has restarted. Which candidates get a vote from n2?
  - title: A voter that restarts
    question: n2 votes for n1, and restarts. Can n2 then vote for n3, too?
    preparation:
      - moves: [cut n3, elect n1]
        sentence: n1 has already won the election of term 1, with n2's vote.
        why: n3 is cut off, so it has missed this election.
    moves: [crash n2, restart n2, cut n1, elect n3]
    purposes:
      crash n2: "{term} {crown}"
      restart n2: A crash deletes the data in a node's memory. The data on its disk stays, such as its term.
      cut n1: You can't see whether n2 still knows its vote. n3's vote request will test this. The next step reconnects n3 and cuts off n1.
      elect n3: With all rules on, n2 refuses, because its vote for n1 is on its disk.
    asides:
      4: "{candidate} {majority}"
    surprises:
      4: *second-vote
      5: *two-crowns
    predict: n3 has missed n1's election, and is still in term 0. So it will ask for votes in term 1, too. With all rules on, does n2 vote for n3?
    answer: n2 still knows its vote for n1, so it refuses to vote for n3. If n2 forgot this vote, it would vote for n3, too. Then term 1 would have two leaders, and they could give the nodes different data.
    harm: *obeys
    finds: forget-vote-at-restart
    symptom: Two nodes both win the same election.
    compare_with: 2
    damage: [write n3, cut n3, write n1]
    damage_notes: *two-leaders
    hint: n2 votes twice. Does n2 also vote twice in experiment 2, without a restart?
  - title: A leader that is cut off
    question: n1 misses a new value of `x`. What does n1 tell a client that reads `x`?
    has_pipelining: true  # So all nodes know of the commit of `x=1` at the start.
    preparation:
      - moves: [elect n1, write n1]
        sentence: n1 is already the leader of term 1.
        why: A client has sent the command `x=1`, and all nodes have stored it.
    moves: [cut n1, elect n2, write n2, read n1]
    purposes:
      cut n1: "{client} {set} {term} {crown}"
      elect n2: &without-n1 "{majority} n2 and n3 can elect a leader without n1. Normally, a node starts an election when it hears no leader for some time."
      write n2: n1 doesn't know about this election. {old_leader} The next step changes `x` on n2, and n1 won't notice this.
      read n1: "With all rules on, n1 first asks the others: “Do you still follow me?” No node replies, because n1 is cut off. So the client gets no value, and must ask another node."
    asides:
      2: *election
      4: *copies
      5: *commit
    surprises:
      8: "**n1's answer breaks a rule.** n1 hasn't asked the other nodes."
    predict: "n2 has committed `x=2`, but n1 still has `x=1`. n1 is cut off only from the other nodes, so a client can still ask n1 for `x`. With all rules on, does n1 answer?"
    answer: n1 can't know whether a newer leader exists, because no node replies. So n1 doesn't answer. That is better than an old value. The client can give up, and ask n2 instead.
    finds: read-at-once
    danger: Without the rule, a client can get an old value.
    hint: n1 reaches no other node. Should n1 answer the client?
  - title: A second election
    question: What does the leader n1 do when it hears from a new leader?
    preparation:
      - moves: [elect n1]
        sentence: n1 is already the leader of term 1.
    # The new leader is n3, because cutting off n2 in the `damage` would change the order of the rows.
    moves: [cut n1, elect n3, heal all, write n3]
    purposes:
      cut n1: "{term} {crown}"
      elect n3: *without-n1
      heal all: n1 doesn't know about this election. {old_leader} The next step lets n3 reach n1.
      write n3: With all rules on, n1 steps down when n3's copy arrives, because n3's term is higher. n1 becomes a **follower** of n3.
    asides:
      2: *election
      5: "{client} {set} {entry}"
      6: n3 has sent `x=1` to both nodes. n1 gets its copy first, while n2's copy is still on its way.
    surprises:
      6: "**This breaks a rule.** n1 hasn't won term 2, but it keeps its crown."
    predict: n3 will get the command `x=1`, and send n1 a copy. So n1 will see term 2. With all rules on, does n1 **step down** (stop being a leader)?
    is_yes: true
    ending:
      after: 6
      sentence: Now all nodes have `x=1`.
      why: A majority is enough, so n3 commits this entry. Now it must never get lost.
    answer: Term 2 tells n1 that there was a newer election. n1 didn't win it, so n1 takes term 2 as a follower. If n1 took term 2 but kept its crown, this term would have two leaders. They could give the nodes different data.
    harm: *obeys
    finds: lead-on-in-higher-term
    danger: These leaders can give the nodes different data.
    symptom: A node acts as the winner of an election, although another node has won this election.
    damage: [cut n3, write n1]
    damage_notes:
      - n1 still leads, so it has ignored `x=1`. But n2 is a follower, so it stores the entry.
      - *commit
      - n1 is a leader, too, and knows nothing about `x=1`. n1 has the same term as n2, so n2 follows it.
      - n1's log was empty, so `x=2` becomes its entry 1.
      - "Normally, two entries with the same number and term are equal. But term 2 has two leaders. So n2 wrongly tells n1: “I have your entry 1”."
      - n1 trusts n2's answer, and counts 2 copies of `x=2`. That looks like a majority.
      - "{apply} n1 and n3 committed different commands. So `x` is 2 on n1, but 1 on n3. Repairing the network doesn't help, because a node never undoes an applied command."
    hint: n1 has won only term 1. Should n1 be a leader in term 2?
  - title: An entry that an old leader left
    question: n2 and n3 get different first commands. Does n3 notice this?
    # Without pipelining, n2 would send both entries together. Then the experiment would need a third election.
    # The old leader crashes, so that the preparation also goes well if "Step down" is off.
    # The old leader is n3, so that n1 gets each message before the run can stop at n3's mistake.
    # The last command sets another key. Otherwise it would hide the difference in the data.
    has_pipelining: true
    preparation:
      - moves: [elect n3, cut n3, write n3, crash n3, heal all]
        sentence: n3 was the leader of term 1, and stored `x=1` as entry 1.
        why: Then n3 crashed. No other node got this entry.
      - moves: [elect n2, restart n3, heartbeat n2]
        sentence: n2 wins term 2. Then n3 restarts, and follows n2.
        why: n3 keeps `x=1`. That is normal, because n2 has no entry yet that could replace it.
    moves: [cut n3, write n2, heal all, write n2 y=3]
    purposes:
      cut n3: "{crown} {majority} The next step cuts off n3, so that n3 misses the next command."
      write n2: "{client} A client will now send `x=2`. This command will be n2's entry 1."
      heal all: "A client hears “done” only after a commit. `x=1` isn't committed, so Raft can delete it. The next step lets n2 reach n3."
      write n2 y=3: "Compare entry 1: n2 has `x=2`, but n3 still has `x=1`. No node has noticed this difference yet."
    asides:
      0: "{term} {set} {entry}"
      3: "{follower} Each entry keeps the term in which a leader created it."
      4: "{commit}"
      7: n2 can't commit `y=3` yet, because n1's answer hasn't arrived.
      8: n3 never got `x=2`, but n2 doesn't know that. To save time, n2 doesn't wait for an answer, and sends only the next entry, `y=3`. Raft allows this.
    surprises:
      10: "**n3 should have refused.** The message also reports that entry 1 is committed. So n3 even marks the wrong `x=1` as committed."
    predict: n2 asks about the **previous entry**, just before `y=3`. n3's entry 1 is from term 1. With all rules on, does n3 notice the difference now?
    is_yes: true
    verdict: With all rules on, n3 refuses the message, because its entry 1 isn't from term 2.
    ending:
      after: 10
      sentence: n2 tries again, and now sends `x=2` and `y=3` to n3.
      why: n3 deletes `x=1`, and stores both entries. n2 has committed `y=3`, too.
    answer: n3 has a different entry 1, so it refuses the first message. n2's second message has both entries, so the logs become the same. n3 can delete `x=1`, because no leader has committed it.
    finds: append-without-comparing
    danger: Without the rule, the nodes can keep different data.
    symptom: Two nodes have different commands under the same entry number, and no node repairs this.
    own_hint: In your own experiment, give two leaders different first entries. Then repair the network, elect the third node, and send it a command.
    harm: n3 will answer “OK”, so n2 will believe that their logs match. But n3 keeps `x=1`, which the leader doesn't have.
    damage_notes:
      - "{apply} n2 committed `x=2`, but n3's entry 1 is `x=1`. So `x` is now 2 on n1 and n2, but 1 on n3."
    hint: Compare entry 1 on n3 and on n2. Should n3 accept entry 2?
