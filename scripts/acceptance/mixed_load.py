"""Checked reads and watches at every member, beside writes, maintenance and a follower that needs snapshots."""
import collections
import contextlib
import random
import signal
import threading
import time
from collections.abc import Callable

from cluster import AcceptanceError, CheckFailed, Cluster, Member
from storeclient import Client, grpc
from wire_encoding import field, message
from wiretext import fields
from written_rows import KEYS_END, LESS, MOD, NOT_EQUAL, VALUE, WrittenRows, header_revision, key, repeated

SNAPSHOT_FLAGS = ["--snapshot-count=20", "--snapshot-catchup-entries=10"]
# A call that takes longer counts as lost. It is well above the longest pause of a follower.
CALL_SECONDS = 120
PAUSE_SECONDS_MAX = 30
# The first writes of a pause are large, or the follower would find all that it missed in its socket buffers.
PADDED_WRITES = 16
PADDING_BYTES = 1 << 20
REQUIRED = {"lists", "pages", "transactions", "events", "abandoned lists", "writes", "compactions",
            "defragmentations", "snapshots"}


def call(client: Client, method: str, request: bytes) -> bytes:
    return client.channel.unary_unary(f"/etcdserverpb.{method}")(request, CALL_SECONDS)


def range_request(first: int = 0, limit: int = 0, revision: int = 0, serializable: bool = False) -> bytes:
    return message({1: key(first), 2: key(KEYS_END), 3: limit, 4: revision, 7: int(serializable)})


def installed_snapshots(member: Member) -> int:
    return member.log.read_bytes().count(b"applied snapshot")


class MixedLoad:
    def __init__(self, cluster: Cluster, keys: int) -> None:
        self.cluster = cluster
        self.keys = keys
        self.clients = {member: Client(member.endpoint) for member in cluster.members}
        self.leader = cluster.leader()
        self.written = WrittenRows()
        self.pending = b""
        self.acknowledged = 1
        self.compaction = 0  # The latest that was requested.
        self.pause_seconds = 8
        self.padded_until = 0
        self.counts: collections.Counter[str] = collections.Counter()
        self.errors: list[Exception] = []
        self.lock = threading.Lock()
        self.over = threading.Event()

    def count(self, name: str, amount: int = 1) -> None:
        if amount:
            with self.lock:
                self.counts[name] += amount

    def write(self) -> None:
        """Fills the store, and then changes it while it grows to five times the keys."""
        if not self.pending:
            keys = len(self.written.versions)
            if keys < self.keys:
                self.pending = self.written.plan(new=100, changed=0)
            else:
                is_padded = self.acknowledged < self.padded_until
                self.pending = self.written.plan(new=4 if keys < 5 * self.keys else 0, changed=30,
                                                 padding=PADDING_BYTES if is_padded else 0)
        revision = header_revision(call(self.clients[self.leader], "KV/Txn", self.pending))
        if revision != self.written.revision:
            raise CheckFailed(f"the write of revision {self.written.revision} was answered with {revision}")
        self.pending, self.acknowledged = b"", revision
        self.count("writes")

    def linearizable(self, client: Client, method: str, request: bytes) -> bytes:
        acknowledged = self.acknowledged
        response = call(client, method, request)
        if (revision := header_revision(response)) < acknowledged:
            raise CheckFailed(f"{method} returned revision {revision} after {acknowledged} was acknowledged")
        return response

    def read_list(self, client: Client) -> None:
        if random.random() < 0.5:
            response = call(client, "KV/Range", range_request(serializable=True))
        else:
            response = self.linearizable(client, "KV/Range", range_request())
        self.count("rows", len(self.written.check_range(response, header_revision(response))))
        self.count("lists")

    def read_pages(self, client: Client) -> None:
        """Reads all keys at a past revision, unless a compaction overtakes it."""
        revision = random.randint(max(1, self.compaction), self.acknowledged)
        first, limit = 0, random.choice([500, 2000])
        while not self.over.is_set():
            try:
                response = self.linearizable(client, "KV/Range", range_request(first, limit, revision))
            except grpc.RpcError as error:
                if "compacted" in error.details() and revision < self.compaction:
                    return
                raise
            rows = self.written.check_range(response, revision, first, limit)
            self.count("rows", len(rows))
            self.count("pages")
            if len(rows) < limit:
                return
            first = rows[-1].number + 1

    def read_transaction(self, client: Client) -> None:
        """Compares all values and revisions, and reads two ranges that depend on the outcome."""
        bound = self.acknowledged + random.randint(0, 3)
        comparisons = [message({1: NOT_EQUAL, 2: VALUE, 3: key(0), 7: b"other", 64: key(KEYS_END)}),
                       message({1: LESS, 2: MOD, 3: key(0), 6: bound, 64: key(KEYS_END)})]
        success, failure = ([(random.randrange(self.keys), limit) for limit in (0, 500)] for _ in range(2))
        request = b"".join(field(1, comparison) for comparison in comparisons)
        for number, branch in ((2, success), (3, failure)):
            request += b"".join(field(number, field(1, range_request(*bounds))) for bounds in branch)
        response = self.linearizable(client, "KV/Txn", request)
        revision, results = header_revision(response), repeated(response, 3)
        rows = self.written.rows(revision)
        holds = bool(rows) and all(row.revision < bound for row in rows)
        if any(repeated(response, 2)) != holds or len(results) != 2:
            raise CheckFailed(f"a transaction at revision {revision} should have succeeded={holds} and two responses")
        for result, bounds in zip(results, success if holds else failure, strict=True):
            self.count("rows", len(self.written.check_range(repeated(result, 1)[0], revision, *bounds)))
        self.count("transactions")

    def read(self, member: Member) -> None:
        with contextlib.closing(Client(member.endpoint)) as client:
            for reader in random.sample([self.read_list, self.read_pages, self.read_transaction], 3):
                reader(client)

    def abandon(self, member: Member) -> None:
        """Leaves lists unfinished, by closing their connection or by cancelling them and reading on."""
        with contextlib.closing(Client(member.endpoint)) as client:
            call(client, "Maintenance/Status", b"")
            method = client.channel.unary_unary("/etcdserverpb.KV/Range")
            lists = [method.future(range_request(serializable=True)) for _ in range(3)]
            time.sleep(random.uniform(0, 0.03))
            self.count("abandoned lists", sum(not future.done() for future in lists))
            if random.random() < 0.5:
                for future in lists:
                    future.cancel()
                self.read_list(client)

    def watch(self, member: Member) -> None:
        """Follows a hundred revisions, of which the first are in the past."""
        revision = max(2, self.compaction + 1, self.acknowledged - 20)
        end = revision + 100
        request = field(1, message({1: key(0), 2: key(KEYS_END), 3: revision}))
        with contextlib.closing(Client(member.endpoint)) as client:
            for response in client.channel.stream_stream("/etcdserverpb.Watch/Watch")(iter([request])):
                scalars = dict(fields(response))
                if revision < scalars.get(5, 0) <= self.compaction:
                    return
                if scalars.get(4):
                    raise CheckFailed(f"a watch was cancelled at revision {revision}: {scalars}")
                events = repeated(response, 11)
                revision = self.written.check_events(events, revision)
                self.count("events", len(events))
                if revision >= end or self.over.is_set():
                    return
        raise CheckFailed(f"a watch stream ended at revision {revision}")

    def compact(self) -> None:
        revision = self.acknowledged - random.choice([0, 10])
        if revision > self.compaction:
            self.compaction = revision
            call(self.clients[self.leader], "KV/Compact", message({1: revision, 2: random.randint(0, 1)}))
            self.count("compactions")

    def defragment(self, member: Member) -> None:
        call(self.clients[member], "Maintenance/Defragment", b"")
        self.count("defragmentations")

    def pause_follower(self) -> None:
        """Pauses a follower in the middle of its reads, and for longer next time if it needed no snapshot."""
        self.leader = self.cluster.leader()
        follower = random.choice([member for member in self.cluster.members if member is not self.leader])
        before = installed_snapshots(follower)
        follower.signal(signal.SIGSTOP)
        self.padded_until = self.acknowledged + PADDED_WRITES
        self.over.wait(self.pause_seconds)
        follower.signal(signal.SIGCONT)
        self.await_member(follower)
        installed = installed_snapshots(follower) - before
        self.count("snapshots", installed)
        if not installed:
            self.pause_seconds = min(2 * self.pause_seconds, PAUSE_SECONDS_MAX)

    def await_member(self, member: Member) -> None:
        deadline = time.monotonic() + CALL_SECONDS
        while not member.healthy():
            if time.monotonic() > deadline:
                raise CheckFailed(f"{member.name} did not catch up within {CALL_SECONDS} s")
            time.sleep(0.1)

    def attempt(self, step: Callable[..., None], *members: Member) -> None:
        """Runs a step; any error but that of an unavailable member ends the load."""
        where = " at ".join([step.__name__, *(member.name for member in members)])
        try:
            step(*members)
        except grpc.RpcError as error:
            if error.code() == grpc.StatusCode.UNAVAILABLE:
                self.count("calls to unavailable members")
                time.sleep(0.1)
            else:
                self.errors.append(CheckFailed(f"{where}: {error.code().name}: {error.details()}"))
        except Exception as error:
            self.errors.append(CheckFailed(f"{where}: {type(error).__name__}: {error}"))

    def repeat(self, mean_gap: float, step: Callable[..., None], *members: Member) -> threading.Thread:
        def loop() -> None:
            while not self.over.wait(random.uniform(0, 2 * mean_gap)):
                self.attempt(step, *members)
        thread = threading.Thread(target=loop, name=step.__name__, daemon=True)
        thread.start()
        return thread

    def write_until(self, condition: Callable[[], bool], seconds: float) -> bool:
        """Whether the condition came true in time; raises the first error of any thread."""
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            self.attempt(self.write)
            is_met = condition()
            if self.errors:
                raise self.errors[0]
            if not all(member.running for member in self.cluster.members):
                raise CheckFailed("a member ended")
            if is_met:
                return True
            time.sleep(0.005)
        return False

    def run(self, seconds: float) -> collections.Counter[str]:
        """Runs for that long, and on until every kind of step has succeeded."""
        if not self.write_until(lambda: len(self.written.versions) >= self.keys, CALL_SECONDS):
            raise AcceptanceError(f"the keys were not written within {CALL_SECONDS} s")
        threads = [self.repeat(1, self.compact), self.repeat(2, self.pause_follower)]
        for member in self.cluster.members:
            steps = [(0.02, self.read), (0.02, self.read), (0.5, self.abandon), (0.1, self.watch), (3, self.defragment)]
            threads += [self.repeat(gap, step, member) for gap, step in steps]
        try:
            self.write_until(lambda: False, seconds)
            self.write_until(lambda: REQUIRED <= self.counts.keys(), CALL_SECONDS)
        finally:
            self.over.set()
        # A watch ends with its next event.
        if not self.write_until(lambda: not any(thread.is_alive() for thread in threads), CALL_SECONDS):
            raise CheckFailed(f"these steps hang: {', '.join(thread.name for thread in threads if thread.is_alive())}")
        for member, client in self.clients.items():
            self.await_member(member)
            self.read_list(client)
        if missing := REQUIRED - self.counts.keys():
            raise AcceptanceError(f"the load had no {', '.join(sorted(missing))}")
        return self.counts
