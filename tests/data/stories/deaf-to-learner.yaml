nodes: 4
learners: [n4]
script: [{at: 0s, timer: {node: n1, after: 10ms}}, {at: 500ms, crash: n2},{at: 500ms, crash: n3},{at: 600ms, link: {from: n4, to: n1, cut: true, both: false}},{at: 700ms, propose: x=1}]
until: 2s
