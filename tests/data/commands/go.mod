module node

go 1.15
