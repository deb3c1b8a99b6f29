"""Encodes protocol buffers by field numbers, without generated classes and many times faster than those."""
import functools
import itertools


@functools.cache
def varint(number: int) -> bytes:
    return bytes([number]) if number <= 0x7F else bytes([number & 0x7F | 0x80]) + varint(number >> 7)


def field(number: int, value: bytes | int) -> bytes:
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return b"".join((varint(number << 3 | 2), varint(len(value)), value))


def message(values: dict[int, bytes | int]) -> bytes:
    return b"".join(itertools.starmap(field, values.items()))
