"""What the writer of `client_mixes.py` has stored, and whether a list or an event agrees with it."""
import bisect
import random
from typing import Any

from cluster import CheckFailed
from mix_draw import Keys
from wire_encoding import field, message
from wiretext import fields

RANGE_KVS, EVENT_KV = 2, 2
KEY, VERSION, VALUE = 1, 4, 5


class History:
    """The puts below one prefix. They go to its keys in turn, so a put's number determines key, version and value."""

    def __init__(self, prefix: str, keys: Keys) -> None:
        self.prefix, self.keys = prefix, keys
        self.range = message({1: f"{prefix}/".encode(), 2: f"{prefix}0".encode()})
        # The value of put N starts at byte N.
        self.values = random.Random(prefix).randbytes(keys.value_bytes + keys.count + keys.overwrites)
        self.sent = 0
        # Of the acknowledged puts.
        self.revisions: list[int] = []
        self.checked_events: dict[int, bytes] = {}

    def key(self, number: int) -> bytes:
        return f"{self.prefix}/{number % self.keys.count:03}".encode()

    def next_transaction(self) -> bytes:
        numbers = range(self.sent, self.sent + self.keys.batch)
        self.sent = numbers.stop
        puts = (message({1: self.key(number), 2: self.values[number:number + self.keys.value_bytes]})
                for number in numbers)
        return b"".join(field(2, field(2, put)) for put in puts)

    def puts_until(self, revision: int) -> int:
        return bisect.bisect_right(self.revisions, revision)

    def number_of(self, encoded: Any) -> int:
        """The put that stored a KeyValue."""
        pair = dict(fields(encoded))
        key, version, value = bytes(pair.get(KEY, b"")), pair.get(VERSION, 0), pair.get(VALUE, b"")
        number = (version - 1) * self.keys.count + int(key.rpartition(b"/")[2])
        if not (0 <= number < self.sent and key == self.key(number) and len(value) == self.keys.value_bytes
                and self.values.startswith(value, number)):
            raise CheckFailed(f"nobody put the {len(value)} bytes that came as version {version} of {key.decode()}")
        return number

    def check_list(self, response: bytes, acknowledged: int) -> None:
        """A list shows all keys in order, at one moment after the puts that were acknowledged before its call."""
        numbers = [self.number_of(value) for tag, value in fields(memoryview(response)) if tag == RANGE_KVS]
        count, puts = self.keys.count, max(numbers, default=-1) + 1
        if puts < acknowledged or numbers != sorted(range(puts - count, puts), key=lambda number: number % count):
            raise CheckFailed(f"after {acknowledged} puts, a list of {self.prefix} shows the puts {numbers}")

    def check_event(self, event: bytes, due: int) -> None:
        # Most events reach many watchers, and are parsed only once.
        if self.checked_events.get(due) != event:
            if (number := self.number_of(dict(fields(event))[EVENT_KV])) != due:
                raise CheckFailed(f"a watcher of {self.prefix} got put {number} in place of put {due}")
            self.checked_events[due] = event
