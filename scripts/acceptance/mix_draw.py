"""Draws the keys, clients and compactions of `client_mixes.py`."""
import dataclasses
import math
import random

# The prefixes that readers list, with 0.9, 1.5 and 8 MB.
LISTED = ["page", "list", "large"]
# Of a frozen group, so many clients read on in the end. The others disconnect.
THAWED_MAX = 3


@dataclasses.dataclass(frozen=True)
class Keys:
    count: int
    value_bytes: int
    overwrites: int
    # The puts of one transaction.
    batch: int = 1


@dataclasses.dataclass(frozen=True)
class Group:
    """Equal clients, with one connection each."""

    count: int
    is_watcher: bool
    prefix: str
    # The lists that each asks for at once, or the watches on its stream.
    calls: int = 1
    bytes_per_second: int | None = None
    by_window: bool = False
    # From a moment that is drawn for each client. Infinity lasts until all others have finished.
    frozen_seconds: float = 0
    makes_small_calls: bool = False
    # The last moment at which a client begins to list, or freezes. An early one saves CPU time.
    start_second_max: float = 2

    @property
    def role(self) -> str:
        speed = "slow" if self.bytes_per_second else "fast"
        if self.frozen_seconds:
            speed = "frozen" if self.frozen_seconds == math.inf else "pausing"
        return f"{speed} {'watcher' if self.is_watcher else 'reader'} of {self.prefix}"

    def __str__(self) -> str:
        details = [f"{self.calls} at once" if self.calls > 1 else "",
                   f"{self.bytes_per_second // 1000} kB/s" if self.bytes_per_second else "",
                   f"for {self.frozen_seconds:g} s" if 0 < self.frozen_seconds < math.inf else "",
                   "by window" if self.by_window else "", "with small calls" if self.makes_small_calls else ""]
        return ", ".join(filter(None, [f"{self.count} x {self.role}", *details]))


@dataclasses.dataclass(frozen=True)
class Compaction:
    second: int
    is_physical: bool
    # The seconds from its response to a defragmentation.
    defragment_after: int | None

    def __str__(self) -> str:
        after = "" if self.defragment_after is None else f", a defragmentation {self.defragment_after} s later"
        return f"a {'physical ' if self.is_physical else ''}compaction at {self.second} s{after}"


@dataclasses.dataclass(frozen=True)
class Mix:
    seconds: int
    client_threads: int
    keys: dict[str, Keys]
    groups: list[Group]
    compactions: list[Compaction]

    def __str__(self) -> str:
        keys = [f"{prefix}: {keys.count} keys of {keys.value_bytes} bytes, {keys.overwrites} puts"
                for prefix, keys in self.keys.items()]
        return "\n  ".join([f"{self.seconds} s with {self.client_threads} client threads", *keys,
                            *map(str, self.groups), *map(str, self.compactions)])


def draw_keys(draw: random.Random, has_audience: bool) -> dict[str, Keys]:
    """The overwrites leave about 28 MB for a defragmentation to free."""
    return {
        "page": draw.choice([Keys(60, 15_000, 330, batch=10), Keys(9, 100_000, 50), Keys(1, 900_000, 5)]),
        "list": Keys(150, 10_000, 300, batch=10),
        "large": draw.choice([Keys(80, 100_000, 200, batch=4), Keys(80, 100_000, 200, batch=2),
                              Keys(8, 1_000_000, 20)]),
        "events": Keys(10, 900, 1400) if has_audience else Keys(10, draw.choice([100, 900, 3500]), 100),
    }


def draw_readers(draw: random.Random, has_crowd: bool) -> list[Group]:
    def group(count: int, prefixes: list[str], calls: int = 1, is_slow: bool = False, frozen: float = 0) -> Group:
        return Group(count, False, draw.choice(prefixes), calls, draw.choice([200_000, 300_000]) if is_slow else None,
                     bool(is_slow or frozen) and draw.random() < 0.5, frozen,
                     start_second_max=8 if count < 15 else 2)
    groups = [group(1, LISTED) for _ in range(draw.randint(1, 3))]
    if has_crowd:
        groups.append(group(draw.randint(130, 180), ["page", "page", "list"], is_slow=True))
    elif draw.random() < 0.8:
        groups.append(group(draw.randint(2, 14), ["large", "large", "list"], is_slow=True))
    if draw.random() < 0.25:
        # Together they ask for more than the member's limit.
        count = draw.choice([15, 50, 100])
        groups.append(group(count, ["page", *LISTED], calls=300 // count, frozen=math.inf))
    elif draw.random() < 0.6:
        groups.append(group(draw.randint(1, 3), LISTED, frozen=draw.choice([3, 13, math.inf])))
    if draw.random() < 0.3:
        by_window = draw.random() < 0.3
        groups.append(Group(1, False, "large", 6, 200_000 if by_window else 2_000_000, by_window,
                            makes_small_calls=True))
    return groups


def draw_watchers(draw: random.Random, has_audience: bool) -> list[Group]:
    prefixes = [*LISTED, "events"]
    groups = [Group(1, True, draw.choice(prefixes))]
    if has_audience:
        groups.append(Group(14, True, "events", calls=draw.randint(10, 14)))
        groups.append(Group(draw.choice([5, 60, 80]), True, "events", by_window=True, frozen_seconds=math.inf,
                            start_second_max=14))
    if draw.random() < 0.6:
        groups.append(Group(draw.randint(1, 3), True, draw.choice(prefixes), draw.randint(1, 2), 200_000,
                            draw.random() < 0.5))
    if draw.random() < 0.8:
        count = draw.choice([1, 1, 3, 30, 100])
        groups.append(Group(count, True, draw.choice(["large", *prefixes]), by_window=draw.random() < 0.7,
                            frozen_seconds=draw.choice([3, 13, math.inf, math.inf]) if count < 30 else math.inf,
                            start_second_max=8 if count < 30 else 2))
    return groups


def draw_mix(draw: random.Random) -> Mix:
    """A crowd reads more than the budget holds. An audience multiplies each small event."""
    has_crowd, has_audience = draw.random() < 0.3, draw.random() < 0.3
    # The longest mixes outlast a compaction's wait.
    seconds = 16 if has_crowd else draw.choice([16, 20, 20, 20, 24, 40])
    compactions = [Compaction(second, draw.random() < 0.3, draw.choice([None, None, 0, 2]))
                   for second in sorted(draw.sample(range(4, seconds - 1, 2), draw.randint(1, 3)))]
    if draw.random() < 0.5:
        compactions.append(Compaction(seconds, False, draw.choice([0, 2])))
    return Mix(seconds, draw.choice([0, 4]), draw_keys(draw, has_audience),
               draw_readers(draw, has_crowd) + draw_watchers(draw, has_audience), compactions)
