"""Plans the transactions of a store's only writer, and checks responses against them.

Messages are handled by field number, because Python's message classes are too slow for large lists.
"""
import bisect
import itertools
import operator
import random
from typing import NamedTuple

from cluster import CheckFailed
from wire_encoding import field, message
from wiretext import fields

# Values inside the tree, in the value log, and larger than an HTTP/2 window, with their weights.
VALUE_BYTES = {30: 300, 300: 200, 600: 150, 2000: 300, 9000: 48, 100_000: 2}
KEYS_END = 999_999_999
# The results and targets of etcd's Compare.
LESS, NOT_EQUAL = 2, 3
MOD, VALUE = 2, 3


class Row(NamedTuple):
    """A version of a key, with the hash of its encoded KeyValue; version 0 is a deletion."""

    revision: int
    number: int
    created: int = 0
    version: int = 0
    digest: int = 0


def key(number: int) -> bytes:
    return b"key%09d" % number


def repeated(data: bytes, wanted: int) -> list[bytes]:
    return [value for number, value in fields(data) if number == wanted]


def header_revision(response: bytes) -> int:
    _, header = next(fields(response))
    return dict(fields(header))[3]


def compare_rows(what: str, received: list[bytes], expected: list[Row]) -> None:
    for data, row in itertools.zip_longest(received, expected):
        if data is None:
            raise CheckFailed(f"{what} lacks {row}")
        if row is None or hash(data) != row.digest:
            raise CheckFailed(f"{what} has {data[:80]!r} ({len(data)} bytes) instead of {row or 'its end'}")


class WrittenRows:
    """Every version of every key. It only grows, so threads may read it while one plans."""

    def __init__(self) -> None:
        self.revision = 1
        self.versions: list[list[Row]] = []
        self.changes: dict[int, list[Row]] = {}
        self.random = random.Random(1)

    def plan(self, new: int, changed: int, padding: int = 0) -> bytes:
        """The TxnRequest of the next revision, which takes effect only once however often it is sent."""
        count = len(self.versions)
        numbers = [*self.random.sample(range(count), changed), *range(count, count + new)]
        self.versions += [[Row(0, number)] for number in range(count, count + new)]
        self.revision += 1
        operations = [*map(self.change, numbers), field(2, message({1: b"guard", 2: bytes(padding)}))]
        self.changes[self.revision] = [self.versions[number][-1] for number in numbers]
        guard = message({1: LESS, 2: MOD, 3: b"guard", 6: self.revision})
        return field(1, guard) + b"".join(field(2, operation) for operation in operations)

    def change(self, number: int) -> bytes:
        """Records a put or a deletion, and returns its RequestOp. A value repeats its key and revision."""
        versions, name = self.versions[number], key(number)
        last = versions[-1]
        if last.version and self.random.random() < 0.1:
            versions.append(Row(self.revision, number, digest=hash(message({1: name, 3: self.revision}))))
            return field(3, field(1, name))
        size, = self.random.choices(list(VALUE_BYTES), list(VALUE_BYTES.values()))
        label = b"%s@%d;" % (name, self.revision)
        value = label * (size // len(label))
        created, version = last.created or self.revision, last.version + 1
        encoded = message({1: name, 2: created, 3: self.revision, 4: version, 5: value})
        versions.append(Row(self.revision, number, created, version, hash(encoded)))
        return field(2, message({1: name, 2: value}))

    def rows(self, revision: int, first: int = 0) -> list[Row]:
        by_revision = operator.itemgetter(0)
        latest = (versions[bisect.bisect(versions, revision, key=by_revision) - 1]
                  for versions in self.versions[first:])
        return [row for row in latest if row.version]

    def check_range(self, response: bytes, revision: int, first: int = 0, limit: int = 0) -> list[Row]:
        """Checks a RangeResponse for the keys from `first` on, and returns its rows."""
        what = f"the range from {key(first).decode()} with limit {limit} at revision {revision}"
        rows = self.rows(revision, first)
        expected = rows[:limit or None]
        parts = list(fields(response))
        compare_rows(what, [value for number, value in parts if number == 2], expected)
        scalars = dict(parts)
        more, count = bool(scalars.get(3)), scalars.get(4, 0)
        if count != len(rows) or more != (len(rows) > len(expected)):
            raise CheckFailed(f"{what} has count {count} and more {more}, though there are {len(rows)} keys")
        return expected

    def check_events(self, events: list[bytes], revision: int) -> int:
        """Checks that the events are those of whole revisions from this one on, and returns the next revision."""
        what = f"the watch response from revision {revision}"
        expected: list[Row] = []
        while len(expected) < len(events) and revision in self.changes:
            expected += self.changes[revision]
            revision += 1
        compare_rows(what, [dict(fields(event))[2] for event in events], expected)
        return revision
