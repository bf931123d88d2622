"""Find the beats about elections and leaders.

`records` observes the elections while the events go by. At the end of the run, all results are known. Then `beats`
turns the records into beats. `step_downs` creates the beats of leaders that give up. `selection` helps a story to
choose among all these beats.
"""
