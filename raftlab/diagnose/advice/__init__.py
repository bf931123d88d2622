"""Write the advice of a diagnosis.

1. `choice` chooses the playbook's actions for one case, and `commands` fills in their values.
2. `change_check` adds a question about a recent change.
3. When all findings are known, `completion` adds the advice for the whole cluster, with `starts` and `membership`.
4. `repeats` removes the steps that an earlier finding already has.
5. `jumps` adds the number of the step at which the user goes on.
"""
