"""Define how one integer stores a state of the search.

A state of the cluster is one integer, made of bit fields. The first field is the "past": the facts that the guarantees
need (see `guarantees`). The second field is the set of messages in the network. Then each node has a field. Each
different value gets a number, and the field stores only that number.
So a step only adds a number (a "difference") to the integer.

For example, the fields of three nodes begin at the bits 52, 78 and 104. If n1 goes from its state number 7 to number 9,
the difference is `2 << 52`. And `state >> 52 & FIELD` reads the number of n1 again.
"""

from typing import Final

BITS: Final = 26
"""Each field of a state has this many bits. With 26 bits, few states get the same hash in Python."""
FIELD: Final = (1 << BITS) - 1
NETWORK: Final = FIELD << BITS
"""`state & NETWORK` gives the network's field, without a shift. `state & FIELD` gives the number of the past."""
