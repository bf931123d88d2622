# The second page of this table waits for the reader.
minutes: 1

clusters:
  three: {nodes: 3, seed: 1}

boards:
  pages:
    table:
      - {say: This is page 1., rows: [[one]]}
      - {say: This is page 2., rows: [[two]], wait: true}
      - {say: This is page 3., rows: [[three]]}

steps:
  - watch: pages
    show: [pages]
    then: [{move: page 3}]
    until: page == 3

  - read: summary
    show: [three]
