"""What the clients of `client_mixes.py` do, and what they demand. Each is a generator that yields to wait."""
import collections
import dataclasses
import functools
import itertools
import math
import time
from collections.abc import Generator, Iterator
from typing import Any

from cluster import CheckFailed
from mix_draw import Compaction, Group, Mix
from mix_history import History
from paced_connection import Call, PacedConnection
from wire_encoding import message
from wiretext import fields

Script = Iterator[None]

# Limits on the clock of `Trial.now`.
SMALL_CALL_SECONDS = 2
ETCDCTL_TIMEOUT_SECONDS = 5
# A mix with so few large responses fits into an eighth of the memory, at about a megabyte each.
FEW_RESPONSES, FEW_RESPONSES_WAIT_SECONDS = 24, 5
# Enough for several rounds of frozen readers, each of which keeps its room until it has stalled.
WAIT_SECONDS = 90
# Calls count as simultaneous unless both their requests and their responses are further apart.
ORDER_SLACK_SECONDS = 1.5
# The kernel may hold so much of earlier responses, which a small one cannot pass.
SOCKET_BYTES = 5_000_000

# The member's own limits, in real time.
STALL_SECONDS, COMPACTION_WAIT_SECONDS = 10, 30

WATCH_ID, CANCELED, COMPACT_REVISION, EVENTS = 2, 4, 5, 11


class Trial:
    """What the clients of one seed share."""

    def __init__(self, mix: Mix) -> None:
        self.mix = mix
        self.histories = {prefix: History(prefix, keys) for prefix, keys in mix.keys.items()}
        responses = sum(group.count * (1 if group.is_watcher else group.calls) for group in mix.groups)
        self.wait_seconds_max = FEW_RESPONSES_WAIT_SECONDS if responses <= FEW_RESPONSES else WAIT_SECONDS
        # The ticks so far, in seconds. A busy machine slows this clock.
        self.now = 0.0
        # When the clock last ran so slowly that any client may have seemed stalled, in real time.
        self.late_at = -math.inf
        self.is_writing = True
        self.revision = 0
        self.fresh_bytes = 0
        self.compacted = [0]
        # Compactions up to this revision no longer have to wait for readers.
        self.forced_revision = 0
        # Of the oldest compaction that may still wait, in real time.
        self.compacted_at = math.inf
        # By prefix, when the newest list was asked for whose response has begun.
        self.newest_served: dict[str, float] = collections.defaultdict(float)
        self.counts: collections.Counter[str] = collections.Counter()
        self.longest_wait = 0.0
        self.failures: dict[str, str] = {}

    def fail(self, rule: str, failure: str) -> None:
        """Keeps the first failure of each rule, and lets the trial go on."""
        self.failures.setdefault(rule, f"at {self.now:.1f} s, {failure}")

    def sleep(self, seconds: float) -> Script:
        end = self.now + seconds
        while self.now < end:
            yield

    def may_have_dropped(self, revision: int) -> bool:
        """Whether a reader at this revision may have lost its rows, although it kept reading."""
        has_waited = time.monotonic() - self.compacted_at > COMPACTION_WAIT_SECONDS - 2
        return revision <= (self.compacted[-1] if has_waited else self.forced_revision)


@dataclasses.dataclass
class Client:
    trial: Trial
    connection: PacedConnection
    name: str
    freezes_at: float = math.inf
    thaws_at: float = math.inf
    # When it last read, and when it last did so after half the time of a stall, in real time.
    read_at: float = dataclasses.field(default_factory=time.monotonic)
    stalled_at: float = -math.inf

    @property
    def is_frozen(self) -> bool:
        return self.freezes_at < self.trial.now < self.thaws_at

    def read(self) -> None:
        before, self.read_at = self.read_at, time.monotonic()
        if self.read_at - before > STALL_SECONDS / 2:
            self.stalled_at = self.read_at
        self.connection.read()

    def may_have_stalled(self, since: float) -> bool:
        return max(self.stalled_at, self.trial.late_at) >= since

    def require_progress(self, since: float) -> None:
        waited = self.trial.now - max(since, self.thaws_at if self.thaws_at <= self.trial.now else 0)
        self.trial.longest_wait = max(self.trial.longest_wait, waited)
        if waited > self.trial.wait_seconds_max:
            raise CheckFailed(f"a {self.name} got nothing for {waited:.0f} s")

    def ask(self, method: str, request: bytes, seconds: float = SMALL_CALL_SECONDS) -> Generator[None, None, Any]:
        """Makes a call with a small response, and returns its fields."""
        began, call = self.trial.now, self.connection.begin(f"/etcdserverpb.{method}", request)
        while not call.has_ended:
            if self.trial.now - began > seconds:
                self.trial.fail(method, f"{method} of the {self.name} has taken over {seconds:.1f} s")
            if self.trial.now - began > WAIT_SECONDS:
                raise CheckFailed(f"{method} of the {self.name} got no response")
            yield
        if not (call.has_trailers and call.messages):
            raise CheckFailed(f"{method} of the {self.name} failed")
        return dict(fields(call.messages[0]))

    def put(self, history: History) -> Script:
        response = yield from self.ask("KV/Txn", history.next_transaction())
        self.trial.revision = dict(fields(response[1]))[3]
        history.revisions += [self.trial.revision] * history.keys.batch

    def backend_bytes(self) -> Generator[None, None, int]:
        return (yield from self.ask("Maintenance/Status", b""))[3]


def fill(client: Client) -> Script:
    for history in client.trial.histories.values():
        for _ in range(history.keys.count // history.keys.batch):
            yield from client.put(history)
    yield from client.ask("Maintenance/Defragment", b"", ETCDCTL_TIMEOUT_SECONDS)
    client.trial.fresh_bytes = yield from client.backend_bytes()


def write(client: Client, prefixes: list[str]) -> Script:
    """Spreads the puts over the mix, after a second in which the watches begin."""
    trial = client.trial
    for number, prefix in enumerate(prefixes):
        yield from trial.sleep(1 + (trial.mix.seconds - 1) * number / len(prefixes) - trial.now)
        yield from client.put(trial.histories[prefix])
    trial.is_writing = False


def make_small_calls(client: Client, seconds: float = SMALL_CALL_SECONDS) -> Script:
    trial, history = client.trial, client.trial.histories["list"]
    while True:
        yield from client.ask("KV/Put", message({1: b"small", 2: b"value"}), seconds)
        response = yield from client.ask("KV/Range", message({1: history.key(0)}), seconds)
        history.number_of(response[2])
        yield from trial.sleep(0.5)


def compact(client: Client, compaction: Compaction) -> Script:
    trial = client.trial
    yield from trial.sleep(compaction.second - trial.now)
    if (revision := trial.revision) > trial.compacted[-1]:
        trial.compacted.append(revision)
        trial.compacted_at = min(trial.compacted_at, time.monotonic())
        waits = COMPACTION_WAIT_SECONDS if compaction.is_physical else 0
        yield from client.ask("KV/Compact", message({1: revision, 2: compaction.is_physical}),
                              waits + ETCDCTL_TIMEOUT_SECONDS)
        if compaction.defragment_after is not None:
            yield from trial.sleep(compaction.defragment_after)
            yield from defragment(client, revision)


def defragment(client: Client, compacted: int) -> Script:
    trial, newest = client.trial, client.trial.compacted[-1]
    for _ in client.ask("Maintenance/Defragment", b"", ETCDCTL_TIMEOUT_SECONDS):
        trial.forced_revision = trial.compacted[-1]
        yield
    if newest == trial.compacted[-1]:
        trial.compacted_at = math.inf
    size = yield from client.backend_bytes()
    written = sum((history.sent - history.puts_until(compacted)) * (history.keys.value_bytes + 100)
                  for history in trial.histories.values())
    # Pages may be half empty.
    if size > (size_max := trial.fresh_bytes + 2 * written + (2 << 20)):
        trial.fail("space", f"a defragmentation left {size >> 20} MiB, where {size_max >> 20} MiB hold all keys")


def read_lists(client: Client, group: Group, start: float) -> Script:
    trial, history = client.trial, client.trial.histories[group.prefix]
    yield from trial.sleep(start)
    while trial.is_writing:
        began, revision, puts = time.monotonic(), trial.revision, len(history.revisions)
        calls = [client.connection.begin("/etcdserverpb.KV/Range", history.range) for _ in range(group.calls)]
        yield from await_lists(client, group, calls)
        for call in calls:
            if call.has_trailers and call.messages:
                history.check_list(call.messages.pop(), puts)
                trial.counts["lists"] += 1
            elif client.may_have_stalled(began) or trial.may_have_dropped(revision):
                trial.counts["ended lists"] += 1
            else:
                trial.fail("list", f"the list of a {client.name} was ended after {call.received} bytes, "
                                   "although it kept reading")
        # The pause keeps a fast reader at 3 MB/s.
        yield from trial.sleep(0.05 if group.bytes_per_second else history.keys.count * history.keys.value_bytes / 3e6)


def await_lists(client: Client, group: Group, calls: list[Call]) -> Script:
    trial = client.trial
    asked_at = heard_at = trial.now
    received, passed_at = 0, math.inf
    # Other calls may wait for their own connection, or not see their response at once.
    is_in_line = group.calls == 1 and not group.frozen_seconds
    while True:
        if (total := sum(call.received for call in calls)) > received:
            received, heard_at = total, trial.now
            if is_in_line:
                trial.newest_served[group.prefix] = max(trial.newest_served[group.prefix], asked_at)
        if all(call.has_ended for call in calls):
            return
        client.require_progress(heard_at)
        if is_in_line and not received and trial.newest_served[group.prefix] > asked_at + ORDER_SLACK_SECONDS:
            passed_at = min(passed_at, trial.now)
            if trial.now > passed_at + ORDER_SLACK_SECONDS:
                trial.fail("order", f"a {client.name} has waited since {asked_at:.1f} s, while the same request "
                                    f"from {trial.newest_served[group.prefix]:.1f} s was served")
        yield


@functools.lru_cache(maxsize=256)
def watch_response(response: bytes) -> tuple[dict[int, Any], list[bytes]]:
    """Its fields and its events. Equal watchers get equal bytes."""
    parts = list(fields(response))
    return dict(parts), [event for field, event in parts if field == EVENTS]


class Watcher:
    """The watches on one stream. One that is told of a compaction starts again after it, and an ended stream resumes."""

    def __init__(self, client: Client, group: Group) -> None:
        self.client, self.trial, self.group = client, client.trial, group
        self.history = client.trial.histories[group.prefix]
        self.began = time.monotonic()
        self.ids = itertools.count(1)
        # The put that is due, by watch ID.
        self.due: dict[int, int] = {}
        self.call = self.begin([self.trial.revision] * group.calls)

    def begin(self, after_revisions: list[int]) -> Call:
        first, *others = map(self.create, after_revisions)
        call = self.client.connection.begin("/etcdserverpb.Watch/Watch", first, False)
        for request in others:
            self.client.connection.send(call, request)
        return call

    def resume(self) -> None:
        """Only a stream that stalled may be ended. Its watches go on from their last events, as etcd's clients do."""
        if not self.client.may_have_stalled(self.began):
            raise CheckFailed(f"the stream of a {self.client.name} was ended, although it kept reading")
        reached = [self.history.revisions[:due][-1] for due in self.due.values()]
        self.due.clear()
        self.call = self.begin(reached)
        self.trial.counts["resumed streams"] += 1

    def create(self, after_revision: int) -> bytes:
        watch_id = next(self.ids)
        self.due[watch_id] = self.history.puts_until(after_revision)
        return message({1: self.history.range + message({3: after_revision + 1, 7: watch_id})})

    def watch(self) -> Script:
        received, heard_at = 0, self.trial.now
        while True:
            while self.call.messages:
                self.take(self.call.messages.popleft())
            if self.call.has_ended:
                self.resume()
                received, heard_at = 0, self.trial.now
            is_up_to_date = min(self.due.values()) >= len(self.history.revisions)
            if is_up_to_date and not self.trial.is_writing:
                return
            if is_up_to_date or self.call.received > received:
                received, heard_at = self.call.received, self.trial.now
            self.client.require_progress(heard_at)
            yield

    def take(self, response: bytes) -> None:
        values, events = watch_response(response)
        if (watch_id := values.get(WATCH_ID, 0)) not in self.due:
            raise CheckFailed(f"a {self.client.name} got a response for watch {watch_id}, which it does not have")
        for event in events:
            self.history.check_event(event, self.due[watch_id])
            self.due[watch_id] += 1
        self.trial.counts["events"] += len(events)
        if values.get(CANCELED):
            self.start_again(watch_id, values.get(COMPACT_REVISION, 0))

    def start_again(self, watch_id: int, compacted: int) -> None:
        if compacted not in self.trial.compacted[1:]:
            raise CheckFailed(f"a {self.client.name} was cancelled, but nobody compacted at revision {compacted}")
        # Only the first watches were ever sure to be up to date, and a compaction waits for no others.
        reached = self.history.revisions[:self.due.pop(watch_id)][-1]
        if watch_id <= self.group.calls and not (self.client.may_have_stalled(self.began)
                                                 or self.trial.may_have_dropped(reached)):
            self.trial.fail("watch", f"the compaction at revision {compacted} did not wait for a {self.client.name} "
                                     f"at revision {reached}, although it kept reading")
        self.trial.counts["compacted watches"] += 1
        self.client.connection.send(self.call, self.create(compacted))
