"""Select events by kind, node, term, message type, text or broken invariant.

    kind BecameLeader          kind VoteGranted, VoteRefused node n2 term 3
    message AppendEntries      text "lease" node n1          invariant

An event must match all criteria. If a criterion has several values, one match is enough. Breakpoints and the filter of
the event list use criteria. Criteria look only at events, never at states.
"""

from __future__ import annotations

import re
from difflib import get_close_matches
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.errors import QueryError
from raftlab.core.events import Event, InvariantBroken, MessageDropped
from raftlab.core.messages import Message
from raftlab.language import sentences, tr, tr_as
from raftlab.trace.terms import event_terms, message_type
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from raftlab.trace import Timeline
    from raftlab.trace.postings import Alternatives

WORDS: Final = ("kind", "node", "term", "message", "text", "invariant")
"""Each criterion begins with one of these words."""

KINDS: Final = tuple(sorted(kind.__name__ for kind in Event.__subclasses__()))
MESSAGES: Final = tuple(sorted(kind.__name__ for kind in Message.__subclasses__()))

_EXAMPLES: Final = {
    "kind": "kind BecameLeader", "node": "node n1", "term": "term 3", "message": "message AppendEntries",
    "text": 'text "lease"', "invariant": "invariant",
}  # fmt: skip

_TOKEN: Final = re.compile(r"""(?P<quoted>"[^"]*"|'[^']*')|[^\s,"']+|(?P<comma>,)|(?P<lone_quote>["'])""")
_WORD: Final = re.compile(r"[\w\"',]")
_MOST_GUESSES: Final = 4
_OPERATORS: Final = frozenset({"in", "is", "not", "and", "or", "for"})
"""Such a second word shows that a text is a predicate, as in `term in (2, 3)`."""


class Criteria(Struct, frozen=True):
    """Criteria select events. An empty field matches every event.

    `texts` has lower-case texts to find in the sentence that describes an event.
    """

    kinds: frozenset[str] = frozenset()
    nodes: frozenset[str] = frozenset()
    terms: frozenset[int] = frozenset()
    messages: frozenset[str] = frozenset()
    texts: tuple[str, ...] = ()
    broken: bool = False
    invariants: frozenset[str] = frozenset()

    def matches(self, event: Event, position: int, timeline: Timeline, broken: Collection[int] = ()) -> bool:
        """Return whether an event matches all criteria.

        `broken` has the positions of broken invariants that have no event in the trace. The names of these invariants
        are unknown. So these positions match `invariant`, but not `invariant NAME`.
        """
        if self.kinds and type(event).__name__ not in self.kinds:
            return False
        if self.nodes and event.node not in self.nodes:
            return False
        if self.terms and self.terms.isdisjoint(event_terms(event)):
            return False
        if self.messages and message_of(event, timeline) not in self.messages:
            return False
        if self.broken and not self._breaks_invariant(event, position, broken):
            return False
        return not self.texts or self._has_text(event)

    def required(self, *, has_broken_events: bool = True) -> list[Alternatives]:
        """Return groups of index keys (see `trace.postings`). A matching event has one key of each group.

        Args:
            has_broken_events: True if the trace has an event for each broken invariant.
        """
        found: list[Alternatives] = []
        if self.kinds:
            found.append(tuple(sorted(self.kinds)))
        if self.nodes:
            found.append(tuple(f"node:{name}" for name in sorted(self.nodes)))
        if self.terms:
            found.append(tuple(f"term:{term}" for term in sorted(self.terms)))
        if self.messages:
            # A `MessageDropped` doesn't contain its message, so the `message:` lists miss this event.
            # Check all dropped messages, too.
            found.append((*(f"message:{name}" for name in sorted(self.messages)), "MessageDropped"))
        if self.broken and has_broken_events:
            found.append(("InvariantBroken",))
        return found

    def _breaks_invariant(self, event: Event, position: int, broken: Collection[int]) -> bool:
        if isinstance(event, InvariantBroken):
            return not self.invariants or event.invariant in self.invariants
        return not self.invariants and position in broken

    def _has_text(self, event: Event) -> bool:
        sentence = describe(event).lower()
        return any(text in sentence for text in self.texts)

    @property
    def words(self) -> str:
        """Return the criteria as a person would type them."""
        parts = [
            ("kind", sorted(self.kinds)),
            ("node", sorted(self.nodes)),
            ("term", [str(term) for term in sorted(self.terms)]),
            ("message", sorted(self.messages)),
            ("text", [f'"{text}"' for text in self.texts]),
        ]
        typed = [f"{word} {', '.join(values)}" for word, values in parts if values]
        if self.broken:
            typed.append(f"invariant {', '.join(sorted(self.invariants))}".rstrip())  # not translated
        return " ".join(typed)


def message_of(event: Event, timeline: Timeline) -> str | None:
    """Return the type of an event's message, or None. For a dropped message, look at the event that sent it."""
    if isinstance(event, MessageDropped) and event.cause is not None:
        return message_type(timeline.event(event.cause))
    return message_type(event)


def is_criteria(text: str, nodes: Collection[str] = ()) -> bool:
    """Return whether a text begins with criteria, such as `kind X` or `n1`. `kind == "X"` gives False."""
    first, *rest = text.split(maxsplit=1)
    if first not in WORDS and first not in nodes and not _name_in(first.rstrip(","), KINDS + MESSAGES):
        return False
    return not rest or (rest[0].split()[0] not in _OPERATORS and _WORD.match(rest[0]) is not None)


def parse_criteria(text: str, nodes: Iterable[str]) -> Criteria:
    """Parse a text such as `kind BecameLeader node n1`.

    Args:
        nodes: the valid node names.

    Raises:
        QueryError: the text is not valid. The message says what the user can write.
    """
    known = list(dict.fromkeys(nodes))
    found: dict[str, list[str]] = {word: [] for word in WORDS}
    word, expects_value = "", True  # A value must follow after a criterion's word, and after a comma.
    for token in _TOKEN.finditer(text):
        if token.lastgroup == "lone_quote":
            raise QueryError(tr("a quotation mark is missing in {text!r}", text=text))
        if token.lastgroup == "comma":
            expects_value = True
            continue
        is_quoted = token.lastgroup == "quoted"
        value = token[0][1:-1] if is_quoted else token[0]
        # In `text term`, the second word is the text to find.
        if not is_quoted and value.lower() in WORDS and not (word == "text" and expects_value):
            _require_value(word, found)
            word, expects_value = value.lower(), True
            if word == "invariant":
                found[word].append("")  # This criterion needs no value.
        elif not is_quoted and word == "text" and not expects_value:  # `text lost contact` is one text.
            found[word][-1] += f" {value}"
        else:
            if not word or not expects_value:
                word = "text" if is_quoted else _guessed_word(value, known, word)
            found[word].append(_checked_value(word, value, known))
            expects_value = False
    _require_value(word, found)
    return _criteria_of(found)


def _require_value(word: str, found: dict[str, list[str]]) -> None:
    """Raise QueryError if the criterion `word` ends without a value."""
    if word and not found[word]:
        raise QueryError(
            tr("`{word}` needs a value. Write, for example, `{example}`", word=word, example=_EXAMPLES[word])
        )


def _criteria_of(found: dict[str, list[str]]) -> Criteria:
    return Criteria(
        frozenset(found["kind"]),
        frozenset(found["node"]),
        frozenset(int(term) for term in found["term"]),
        frozenset(found["message"]),
        tuple(text.lower() for text in found["text"]),
        bool(found["invariant"]),
        frozenset(name for name in found["invariant"] if name),
    )


def _name_in(value: str, values: Iterable[str]) -> str | None:
    """Find `value` in `values`, or return None. The spelling can differ: "became-leader" finds "BecameLeader"."""
    small = _simplified(value)
    return next((name for name in values if name.lower() == small), None)


def _simplified(value: str) -> str:
    return re.sub(r"[-_]", "", value).lower()


def _guessed_word(value: str, known: list[str], word: str) -> str:
    """Guess the criterion if the user typed only a value. For example, "n1" gives "node".

    `word` is the previous criterion.
    """
    if word == "invariant" or (word == "term" and value.isdecimal()):
        return word
    if value in known:
        return "node"
    for name, values in (("kind", KINDS), ("message", MESSAGES)):
        if _name_in(value, values):
            return name
    problem = tr(
        "raftlab doesn't know {value!r}. Put one of these words before it: {words}. For example, write `text {value!r}`"
    )
    raise QueryError(problem.format(value=value, words=", ".join(WORDS)))


def _checked_value(word: str, value: str, known: list[str]) -> str:
    """Return a criterion's value in its correct spelling. Raise QueryError if the value is not valid."""
    if word == "term":
        if not value.isdecimal():
            raise QueryError(tr("a term must be a number, not {value!r}", value=value))
        return value
    if word == "kind":
        return _checked_name(tr("there is no kind of event {value!r}.", value=value), value, KINDS)
    if word == "message":
        return _checked_name(tr("there is no kind of message {value!r}.", value=value), value, MESSAGES)
    if word == "node" and known and value not in known:
        raise QueryError(tr("there is no node {value!r}. The nodes are {known}", value=value, known=", ".join(known)))
    return value


def _checked_name(problem: str, value: str, values: tuple[str, ...]) -> str:
    """Return the name in `values` that `value` means, or raise a QueryError that suggests names."""
    found = _name_in(value, values)
    if found:
        return found
    plain = {name.lower(): name for name in values}
    asked = _simplified(value)
    close = get_close_matches(asked, plain, 1)
    within = [name for small, name in plain.items() if asked in small]
    if guesses := within[:_MOST_GUESSES] or [plain[it] for it in close]:
        raise QueryError(sentences(problem, tr("Did you mean {names}?", names=tr_as("list", " or ").join(guesses))))
    raise QueryError(sentences(problem, tr("Choose one of {values}", values=", ".join(values))))
