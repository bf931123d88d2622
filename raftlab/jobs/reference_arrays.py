"""Take the steps of `ReferenceModel` for whole arrays of states."""

from __future__ import annotations

from collections.abc import Mapping, Sized
from typing import TYPE_CHECKING

import numpy as np

from raftlab.explore.fields import FIELD
from raftlab.explore.reference import ReferenceModel
from raftlab.jobs.arrays import Arrays, Steps, each_item, in_its_field
from raftlab.jobs.caches import Caches

if TYPE_CHECKING:
    from raftlab.jobs.states import Integers


class ReferenceArrays(Arrays):
    """Takes the steps of `ReferenceModel`. Read `ReferenceModel.expand` first: it does the same for one state.

    A state is a row. Its first column is the network, and the other columns are the nodes.
    """

    def __init__(self, caches: Caches, model: ReferenceModel) -> None:
        super().__init__(caches)
        self._all_steps, self._all_verdicts = self._always(model.steps), self._always(model.verdicts)
        self._table_at = self._cache(self._read_table)
        self._list_steps = self._cache(self._read_steps, columns=3)
        self._step_at = self._cache(self._read_step, columns=3)
        self._look_up = self._cache(lambda table, key: (self._number(table[key]),))

    def expand(self, batch: Integers) -> Steps | None:
        nodes, states = batch.shape[1] - 1, np.arange(len(batch))
        # The network decides which table of steps each node has. From here on, each node of each state is one item.
        (table_lists,) = self._look_up(self._all_steps, batch[:, 0], states)
        origins = states.repeat(nodes)
        (tables,) = self._table_at(table_lists.repeat(nodes), np.tile(np.arange(nodes), len(batch)), origins)
        counts, *step_lists = self._list_steps(tables, batch[:, 1:].ravel(), origins)
        # From here on, each step is one item.
        owners, origins, (for_network, for_node, must_check) = each_item(self._step_at, step_lists, origins)
        ends = batch.take(origins, axis=0)
        ends[:, 0] += for_network
        ends[np.arange(len(ends)), 1 + owners % nodes] += for_node
        # As in `ReferenceModel.broken`, each node leads to the next table, and the last node to the verdict.
        verdicts, checked = self._all_verdicts, np.flatnonzero(must_check)
        for column in ends[checked].T[1:]:
            (verdicts,) = self._look_up(verdicts, column, origins[checked])
        return None if verdicts.any() else Steps(origins, ends, counts.reshape(-1, nodes))

    def _read_table(self, tables: list[tuple[int, object]], place: int) -> tuple[int, ...]:
        _shift, table = tables[place]
        return (self._number(table),)

    def _read_steps(self, table: Mapping[int, tuple[int, Sized]], node: int) -> tuple[int, ...]:
        count, differences = table[node]
        return count, *self._listed(differences)

    def _read_step(self, differences: tuple[tuple[int, bool], ...], place: int) -> tuple[int, ...]:
        difference, check = differences[place]
        for_network = ((difference + FIELD // 2) & FIELD) - FIELD // 2  # This is the lowest field, with its sign.
        return for_network, in_its_field(difference - for_network), check
