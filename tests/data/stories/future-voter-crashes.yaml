nodes: 3
until: 3s
parameters: {preset: etcd, election-timeout: 300ms}
script:
  - {at: 0s, timer: {node: n1, after: 20ms}}
  - {at: 500ms, propose: x=1}
  - {at: 900ms, crash: n3}
  - {at: 1s, members: [n1,n2,n3,n4]}
  - {at: 1001ms, crash: n4}
  - {at: 1300ms, propose: x=2}
