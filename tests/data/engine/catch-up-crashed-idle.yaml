# n2 has all entries when it crashes. If it became a voter, n1 could commit nothing.
nodes: 2
learners: [n2]
until: 3s
script:
  - {at: 400ms, propose: x=1}
  - {at: 600ms, crash: n2}
  - {at: 1s, members: [n1, n2]}
