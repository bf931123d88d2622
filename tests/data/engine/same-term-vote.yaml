title: A node that hears its leader does not vote
nodes: 5
until: 1s
parameters: {preset: paper}
links: [{from: n2, to: n5, latency: 100ms}, {from: n2, to: n3, latency: 100ms}, {from: n2, to: n4, latency: 100ms}]
script:
  - {at: 0s, timer: {node: n1, after: 1ms}}
  - {at: 0s, timer: {node: n2, after: 2ms}}
  - {at: 0s, link: {from: n1, to: n5, cut: true}}
  - {at: 20ms, heal: }
