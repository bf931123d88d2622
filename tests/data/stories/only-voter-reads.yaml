title: The only voter answers a read
nodes: 1
topic: reads
until: 2s
script:
  - {at: 1s, propose: x=1}
  - {at: 1500ms, read: x}
