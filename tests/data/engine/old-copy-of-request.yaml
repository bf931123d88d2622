title: A copy of an older request arrives late
teaches: The session has only the answer to the newest request.
nodes: 3
parameters: {forward-proposals: true, snapshot-count: 1}
link: {latency: 10ms, jitter: 0ms}
until: 2s
script:
  - {at: 0ms, timer: {node: n1, after: 20ms}}
  - {at: 300ms, propose: "x=1"}
  - {at: 500ms, link: {from: n2, to: n1, latency: 500ms, reorder: true}}
  - {at: 501ms, propose: {text: "add x 1", node: n2, client: a, retry: 100ms}}
  - {at: 502ms, link: {from: n2, to: n1, latency: 10ms}}
  - {at: 800ms, propose: {text: "add x 10", client: a, retry: 100ms}}
