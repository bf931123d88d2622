"""The checksum of a WAL: CRC-32C (Castagnoli)."""

from collections.abc import Callable
from functools import cache


def fastest_extend() -> Callable[[int, bytes], int]:
    """Return the fast `extend` of google-crc32c if it is installed. Otherwise return our Python version."""
    try:
        import google_crc32c
    except ImportError:
        return extend
    compiled: Callable[[int, bytes], int] = google_crc32c.extend
    return compiled


def extend(crc: int, data: bytes) -> int:
    """Return the checksum `crc`, updated with `data`."""
    table, crc = _table(), crc ^ 0xFFFFFFFF
    for byte in data:
        crc = table[(crc ^ byte) & 255] ^ crc >> 8
    return crc ^ 0xFFFFFFFF


@cache
def _table() -> list[int]:
    table = list(range(256))
    for _ in range(8):
        table = [value >> 1 ^ 0x82F63B78 if value & 1 else value >> 1 for value in table]
    return table
