"""Read protocol buffers without a schema. The functions raise ValueError for invalid data."""

from raftlab.language import stored

Value = int | bytes
Fields = dict[int, list[Value]]


def message(data: bytes) -> Fields:
    """Return the values of each field by its number. A varint becomes an int, and all other types stay bytes."""
    found: Fields = {}
    value: Value
    at, end = 0, len(data)
    while at < end:
        key, at = _varint(data, at)
        number, wire = key >> 3, key & 7
        if not number:
            raise ValueError(stored("a field has the number 0"))
        if wire == 0:
            value, at = _varint(data, at)
        else:
            if wire == 2:
                length, at = _varint(data, at)
            elif wire in (1, 5):
                length = 8 if wire == 1 else 4
            else:
                raise ValueError(stored("a field has the unexpected wire type {wire}", wire=wire))
            if length > end - at:
                raise ValueError(stored("the data ends in the middle of a field"))
            value = data[at : at + length]
            at += length
        found.setdefault(number, []).append(value)
    return found


def messages(found: Fields, number: int) -> list[Fields]:
    """Return the decoded messages in the repeated field `number`."""
    return [message(value) for value in found.get(number, ()) if isinstance(value, bytes)]


def integer(found: Fields, number: int) -> int:
    """Return the unsigned integer in the field `number`, or 0 if the field is missing."""
    value = found[number][-1] if number in found else 0
    if not isinstance(value, int):
        raise ValueError(stored("field {number} is not an integer", number=number))
    return value


def integers(found: Fields, number: int) -> tuple[int, ...]:
    """Return the integers in the repeated field `number`. The field can be packed."""
    kept: list[int] = []
    for value in found.get(number, ()):
        if isinstance(value, int):
            kept.append(value)
            continue
        at = 0
        while at < len(value):
            each, at = _varint(value, at)
            kept.append(each)
    return tuple(kept)


def octets(found: Fields, number: int) -> bytes:
    """Return the bytes in the field `number`. They are empty if the field is missing."""
    value = found[number][-1] if number in found else b""
    if isinstance(value, int):
        raise ValueError(stored("field {number} is an integer", number=number))
    return value


def signed(value: int) -> int:
    """Convert an unsigned 64-bit integer to a signed one."""
    return value - (1 << 64) if value >> 63 else value


def _varint(data: bytes, at: int) -> tuple[int, int]:
    value = shift = 0
    while at < len(data):
        byte = data[at]
        at += 1
        value |= (byte & 127) << shift
        if shift > 63 or value >> 64:
            raise ValueError(stored("an integer is longer than 64 bits"))
        if byte < 128:
            return value, at
        shift += 7
    raise ValueError(stored("an integer is incomplete"))
