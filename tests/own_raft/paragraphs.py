"""Turn the paragraphs of an answer into plain texts that a test can search."""


def as_text(paragraph):
    return "\n".join(paragraph.lines("•"))


def notes_of(answer):
    return tuple(map(as_text, answer.notes))
