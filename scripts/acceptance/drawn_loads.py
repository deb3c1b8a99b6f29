"""The loads of `load_search`: drawn from a seed, or fixed for the comparison of backend sizes."""
import dataclasses
import math
import random

# Limits that keep one run to a few seconds.
EVENTS_MAX = 30_000
TRAFFIC_BYTES_MAX = 150_000_000
VALUE_BYTES_MAX = 1_000_000
REQUESTS = ("put", "get", "list", "transaction", "delete", "lease")
LIST_OPTIONS = ("limit", "keys_only", "count_only", "serializable", "revision", "min_mod_revision", "sort")


@dataclasses.dataclass
class Load:
    """A cluster's settings, its initial keys, and the requests that follow."""

    name: str
    keys: int
    value_bytes: int
    # The standard deviation of the logarithm of the values' sizes.
    value_spread: float = 0
    key_bytes: int = 40
    # Each key belongs to a group. A list or a watcher covers one group.
    groups: int = 1
    members: int = 1
    tls: bool = False
    users: bool = False
    connections: int = 1
    in_flight: int = 8
    requests: int = 0
    weights: dict[str, int] = dataclasses.field(default_factory=lambda: {"transaction": 1})
    transaction_puts: int = 1
    list_options: list[str] = dataclasses.field(default_factory=list)
    # The share of the keys that writes change.
    written_share: float = 1
    leases: int = 0
    compactions: int = 0
    watchers: int = 0
    # Watchers are "live", "stalled" (their client never reads), or "resumed" from old revisions after the requests.
    watcher_lag: str = "live"
    previous_values: bool = False

    def __str__(self) -> str:
        usual = Load("", 0, 0)
        return ", ".join(f"{name}={value}" for name, value in vars(self).items()
                         if name != "name" and value != getattr(usual, name))


def draw(seed: int) -> Load:
    chance = random.Random(seed)

    def between(low: int, high: int) -> int:
        """Each order of magnitude is equally likely."""
        return round(math.exp(chance.uniform(math.log(low), math.log(max(low, high)))))

    value_bytes = between(100, 100_000)
    keys = min(30_000, between(10_000_000, 40_000_000) // value_bytes)
    load = Load(
        f"seed {seed}", keys, value_bytes, value_spread=chance.choice([0, 0.3, 0.8]), key_bytes=between(16, 200),
        groups=between(1, min(1_000, keys)), members=chance.choice([1, 1, 3]), tls=chance.random() < 0.3,
        users=chance.random() < 0.3, connections=between(1, 100), in_flight=between(1, 64),
        weights={name: between(1, 10) for name in chance.sample(REQUESTS, chance.randint(1, 4))},
        transaction_puts=between(1, min(64, 300_000 // value_bytes)),
        list_options=chance.sample(LIST_OPTIONS, chance.randint(0, 3)), written_share=chance.choice([0.01, 0.2, 1]),
        leases=chance.choice([0, between(1, 1_000)]), compactions=chance.choice([0, between(1, 20)]))
    rows_per_request = {"list": keys / load.groups, "transaction": load.transaction_puts}
    rows = sum(weight * rows_per_request.get(name, 1) for name, weight in load.weights.items()) / sum(load.weights.values())
    load.requests = max(20, min(2_000, int(TRAFFIC_BYTES_MAX / (rows * (value_bytes + 500)))))
    if chance.random() < 0.6:
        load.watcher_lag = chance.choice(["live", "stalled", "resumed"])
        load.previous_values = chance.random() < 0.5
        events_per_watcher = 1 + load.requests * load.transaction_puts / load.groups
        events = min(EVENTS_MAX, TRAFFIC_BYTES_MAX // value_bytes)
        load.watchers = between(1, 5_000 if load.watcher_lag == "stalled" else min(5_000, int(events / events_per_watcher)))
    return load


def sizes() -> list[Load]:
    """Values of fixed sizes, and objects of mixed sizes as in Kubernetes. Churn overwrites each three times."""
    def churn(name: str, value_bytes: int, spread: float) -> Load:
        keys = min(60_000, 40_000_000 // value_bytes)
        puts = min(100, 300_000 // value_bytes)
        return Load(name, keys, value_bytes, spread, requests=3 * keys // puts, transaction_puts=puts, compactions=12)

    fixed = [100, 300, 450, 700, 1_000, 1_900, 2_200, 3_900, 9_000, 20_000, 100_000]
    return [*(churn(f"{size:,} bytes", size, 0) for size in fixed), churn("mixed objects", 2_500, 0.8)]
