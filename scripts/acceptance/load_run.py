"""Runs a `Load` on a new cluster, and measures its members."""
import concurrent.futures
import dataclasses
import itertools
import queue
import random
import tempfile
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from cluster import AcceptanceError, Certificates, Cluster
from drawn_loads import VALUE_BYTES_MAX, Load
from store_loads import memory
from storeclient import grpc
from wire_encoding import field, message
from wiretext import fields

FLAGS = ["--bcrypt-cost=4", "--log-level=error", "--max-request-bytes=10000000"]
TIMEOUT = 60
MEMORY_SAMPLES = 20
# A member that uses less in a tenth of a second is at rest.
IDLE_CPU_SECONDS = 0.003
WATCHERS_PER_STREAM = 100
# With users, etcd checks every key of a lease at each put, so larger leases would take minutes.
KEYS_PER_LEASE_MAX = 100
# Values are cut from random bytes, so that compression would gain nothing.
RANDOM_BYTES = random.Random(0).randbytes(2 * VALUE_BYTES_MAX)

# The key whose event ends the watchers of a group.
LAST_KEY = b"last event"
# Numbers of fields and of enumeration values in etcd's messages.
LESS = MOD_REVISION = READ_WRITE = 2
CREATED, CANCELED, COMPACT_REVISION, SORT_TARGET = 3, 4, 5, 6
LIST_FIELDS = {"limit": 3, "revision": 4, "sort": 5, "serializable": 7, "keys_only": 8, "count_only": 9,
               "min_mod_revision": 10}


def revision_of(response: bytes) -> int:
    """The revision in the header, which is the first field and shorter than 128 bytes."""
    return int(dict(fields(response[2:2 + response[1]])).get(3, 0))


@dataclasses.dataclass
class Result:
    figures: dict[str, float]
    # The CPU time of each phase, and of each start after a restart.
    phase_seconds: list[float]
    # The errors of the failed requests.
    refusals: list[str]


class Run:
    """The clients of one load."""

    def __init__(self, load: Load, cluster: Cluster) -> None:
        self.load = load
        self.cluster = cluster
        self.chance = random.Random(load.name)
        self.draw_values()
        self.open_channels()
        self.user: list[tuple[str, str]] = []
        self.root: list[tuple[str, str]] = []
        self.room = threading.Semaphore(load.in_flight)
        self.refusals: list[str] = []
        self.phase_seconds: list[float] = []
        self.start_seconds: list[float] = []
        self.latencies: list[float] = []
        self.revision = self.oldest_revision = 1
        self.heap = 0.0
        # The sizes of the responses and events; several threads append.
        self.received: list[int] = []
        self.streams: list[Any] = []
        self.stream_requests: list[queue.SimpleQueue[Any]] = []

    def draw_values(self) -> None:
        sizes = (round(self.load.value_bytes * self.chance.lognormvariate(0, self.load.value_spread)) for _ in range(9_973))
        self.values = itertools.cycle([(min(size, VALUE_BYTES_MAX), self.chance.randrange(VALUE_BYTES_MAX)) for size in sizes])

    def open_channels(self) -> None:
        self.channels = [self.connect(number) for number in range(self.load.connections)]
        self.next_channel = itertools.cycle(list(self.channels))

    def connect(self, number: int) -> Any:
        endpoint = self.cluster.members[number % self.load.members].endpoint
        options = [("grpc.max_receive_message_length", -1), ("grpc.use_local_subchannel_pool", 1)]
        if not (tls := self.cluster.tls):
            return grpc.insecure_channel(endpoint, options)
        certificate, key = tls.client(None)
        files = (Path(file).read_bytes() for file in (tls.authority[0], key, certificate))
        return grpc.secure_channel(endpoint, grpc.ssl_channel_credentials(*files), options)

    def end_watches(self) -> None:
        for stream, requests in zip(self.streams, self.stream_requests, strict=True):
            requests.put(None)
            stream.cancel()
        self.streams, self.stream_requests = [], []

    def close(self) -> None:
        self.end_watches()
        for channel in self.channels:
            channel.close()

    def call(self, method: str, values: dict[int, bytes | int]) -> dict[int, Any]:
        """Makes a request as root, and returns the response's fields."""
        stub = self.channels[0].unary_unary(f"/etcdserverpb.{method}")
        return dict(fields(stub(message(values), timeout=TIMEOUT, metadata=self.root)))

    def enable_users(self) -> None:
        for name in (b"root", b"user"):
            self.call("Auth/RoleAdd", {1: name})
            self.call("Auth/RoleGrantPermission", {1: name, 2: message({1: READ_WRITE, 2: b"/", 3: b"0"})})
            self.call("Auth/UserAdd", {1: name, 2: name})
            self.call("Auth/UserGrantRole", {1: name, 2: name})
        self.call("Auth/AuthEnable", {})
        self.log_in()

    def log_in(self) -> None:
        self.root = []
        tokens = [self.call("Auth/Authenticate", {1: name, 2: name})[2] for name in (b"root", b"user")]
        self.root, self.user = ([("token", bytes(token).decode())] for token in tokens)

    def send(self, method: str, request: bytes) -> None:
        """Starts a request as soon as fewer than the load's limit are in flight."""
        def finish(future: Any) -> None:
            try:
                self.latencies.append(time.monotonic() - began)
                self.received.append(len(future.result()))
                self.revision = max(self.revision, revision_of(future.result()))
            except grpc.RpcError as error:
                self.refusals.append(f"{method}: {error.code().name}: {error.details()}")
            finally:
                self.room.release()

        stub = next(self.next_channel).unary_unary(f"/etcdserverpb.{method}")
        self.room.acquire()
        began = time.monotonic()
        stub.future(request, timeout=TIMEOUT, metadata=self.user).add_done_callback(finish)

    def drain(self) -> None:
        for _ in range(self.load.in_flight):
            self.room.acquire()
        self.room.release(self.load.in_flight)
        self.sample_memory()

    def sample_memory(self) -> None:
        self.heap = max(self.heap, memory(self.cluster)[0])

    def prefix(self, number: int) -> bytes:
        return b"/%04d/" % (number % self.load.groups)

    def group(self, number: int) -> dict[int, bytes | int]:
        """The key and the end of a range."""
        return {1: self.prefix(number), 2: self.prefix(number)[:-1] + b"0"}

    def key(self, number: int) -> bytes:
        return (self.prefix(number) + b"%06d" % number).ljust(self.load.key_bytes, b"-")

    def written_key(self) -> int:
        step = round(1 / self.load.written_share)
        return int(self.chance.random() * self.load.keys) // step * step

    def put(self, number: int) -> bytes:
        size, start = next(self.values)
        lease = number % self.load.leases + 1 if number < KEYS_PER_LEASE_MAX * self.load.leases else 0
        return field(1, self.key(number)) + field(2, RANDOM_BYTES[start:start + size]) + field(3, lease)

    def transact(self, numbers: list[int]) -> None:
        """Compares a key's modification revision as Kubernetes does, but with a result that always holds."""
        compare = message({1: LESS, 2: MOD_REVISION, 3: self.key(numbers[0]), 6: 1 << 40})
        puts = (field(2, field(2, self.put(number))) for number in numbers)
        self.send("KV/Txn", field(1, compare) + b"".join(puts))

    def list_request(self) -> bytes:
        settings = {
            "limit": self.chance.choice([1, 50, 500]), "sort": self.chance.randint(1, 2),
            "revision": max(self.oldest_revision, self.revision - self.load.past_revisions),
            "min_mod_revision": self.revision // 2,
        }
        values = self.group(self.chance.randrange(self.load.groups))
        values.update({LIST_FIELDS[option]: settings.get(option, 1) for option in self.load.list_options})
        if "sort" in self.load.list_options:
            values[SORT_TARGET] = self.chance.randint(0, 4)
        return message(values)

    def request(self, kind: str, number: int) -> None:
        if kind == "transaction":
            self.transact(sorted({self.written_key() for _ in range(self.load.transaction_puts)}))
        elif kind == "put":
            self.send("KV/Put", self.put(self.written_key()))
        elif kind == "delete":
            self.send("KV/DeleteRange", message({1: self.key(self.written_key())}))
        elif kind == "get":
            self.send("KV/Range", message({1: self.key(self.chance.randrange(self.load.keys))}))
        elif kind == "list":
            self.send("KV/Range", self.list_request())
        elif self.load.leases and number % 2:
            self.send("Lease/LeaseTimeToLive", message({1: number % self.load.leases + 1, 2: True}))
        else:
            self.send("Lease/LeaseGrant", message({1: self.chance.choice([2, 600])}))

    def compact(self, revision: int) -> None:
        """Compacts, and waits until the deletions are committed."""
        self.call("KV/Compact", {1: revision, 2: True})
        self.oldest_revision = revision

    def size(self) -> int:
        """The size that counts against the quota, after a compaction of one revision has forced a commit."""
        self.compact(self.oldest_revision + 1)
        return int(self.call("Maintenance/Status", {})[3])

    def fill(self) -> None:
        for lease in range(1, self.load.leases + 1):
            self.send("Lease/LeaseGrant", message({1: 3_600, 2: lease}))
        self.drain()
        batch = max(1, min(128, 300_000 // self.load.value_bytes))
        for first in range(0, self.load.keys, batch):
            self.transact(list(range(first, min(first + batch, self.load.keys))))
            if first == 0:
                # Lists of the oldest revision return this transaction's keys, which must be the same in each run.
                self.drain()
        self.drain()

    def watch(self, first_revision: int = 0) -> Iterator[tuple[Any, int]]:
        """Opens the streams of the watchers, and yields each with its number of watchers."""
        for first in range(0, self.load.watchers, WATCHERS_PER_STREAM):
            numbers = range(first, min(first + WATCHERS_PER_STREAM, self.load.watchers))
            requests: queue.SimpleQueue[Any] = queue.SimpleQueue()
            for number in numbers:
                start = first_revision and round(first_revision + self.chance.random() * (self.revision - first_revision))
                requests.put(message({1: message({**self.group(number), 3: start, 6: self.load.previous_values})}))
            self.channels.append(self.connect(len(self.streams)))
            timeout = None if self.load.watcher_lag == "stalled" else TIMEOUT
            stub = self.channels[-1].stream_stream("/etcdserverpb.Watch/Watch")
            self.streams.append(stub(iter(requests.get, None), timeout, self.user))
            self.stream_requests.append(requests)
            if not first_revision and not all(CREATED in dict(fields(next(self.streams[-1]))) for _ in numbers):
                raise AcceptanceError("a watcher was not created")
            yield self.streams[-1], len(numbers)

    def follow(self, stream: Any, watchers: int) -> None:
        """Reads until each watcher has the last event of its group, or has lost it to a compaction."""
        while watchers:
            response = next(stream)
            self.received.append(len(response))
            # Only a short response can be a cancellation.
            values = dict(fields(response)) if len(response) < 200 else {}
            if CANCELED in values and COMPACT_REVISION not in values:
                raise AcceptanceError(f"a watcher was cancelled: {values}")
            watchers -= COMPACT_REVISION in values or LAST_KEY in response[-40:]

    def serve_requests(self, pool: concurrent.futures.Executor) -> list[float]:
        """Sends the requests beside the watchers, and returns their latencies."""
        load, first_revision = self.load, self.revision
        streams = [] if load.watcher_lag == "resumed" else list(self.watch())
        readers = [pool.submit(self.follow, *stream) for stream in streams if load.watcher_lag == "live"]
        self.latencies, mark = [], self.revision
        kinds = self.chance.choices(list(load.weights), list(load.weights.values()), k=load.requests)
        for number, kind in enumerate(kinds, 1):
            self.request(kind, number)
            if number % max(1, load.requests // MEMORY_SAMPLES) == 0:
                self.sample_memory()
            if load.compactions and number % max(1, load.requests // load.compactions) == 0:
                # As in Kubernetes, a compaction keeps the history since the previous one.
                self.drain()
                if mark > self.oldest_revision + 1:
                    self.compact(mark - 1)
                mark = self.revision
        self.drain()
        latencies = list(self.latencies)
        if load.watcher_lag == "resumed":
            streams = list(self.watch(max(first_revision, self.oldest_revision + 1)))
            readers = [pool.submit(self.follow, *stream) for stream in streams]
        for number in range(max(1, min(load.groups, load.watchers))):
            self.send("KV/Put", message({1: self.prefix(number) + LAST_KEY}))
        for reader in readers:
            reader.result()
        self.drain()
        return latencies

    def purge(self) -> None:
        for number in range(0, self.load.groups, 2):
            self.send("KV/DeleteRange", message(self.group(number)))
        self.drain()
        self.compact(self.revision)
        # A serializable read of that revision would fail on a follower that lacks it.
        self.cluster.wait()

    def restart(self) -> None:
        """Kills all members, because the CPU time of an orderly stop could not be read."""
        self.cluster.kill()
        self.close()
        self.cluster.start()
        self.open_channels()
        if self.load.users:
            self.log_in()
        self.start_seconds.append(self.cpu_seconds_at_rest())

    def serve_phase(self, phase: Load, pool: concurrent.futures.Executor) -> list[float]:
        self.load = phase
        self.draw_values()
        if phase.event == "restart":
            self.restart()
        before = self.cpu_seconds()
        if phase.event == "purge":
            self.purge()
        defragmentation = pool.submit(self.call, "Maintenance/Defragment", {}) if phase.event == "defragmentation" else None
        latencies = self.serve_requests(pool)
        if defragmentation:
            defragmentation.result()
        self.end_watches()
        # The watchers of the next phase must not take this phase's last event for their own.
        self.send("KV/Put", self.put(0))
        self.drain()
        self.phase_seconds.append(self.cpu_seconds_at_rest() - before)
        return latencies

    def cpu_seconds(self) -> float:
        """The members' CPU clocks, numbered as by clock_getcpuclockid."""
        return sum(time.clock_gettime(~member.pid << 3 | 2) for member in self.cluster.members)

    def cpu_seconds_at_rest(self) -> float:
        """Waits up to 5 s for background work, such as a new WAL segment, so that it counts for its own phase."""
        seconds = self.cpu_seconds()
        for _ in range(50):
            time.sleep(0.1)
            before, seconds = seconds, self.cpu_seconds()
            if seconds - before < IDLE_CPU_SECONDS * self.load.members:
                break
        return seconds

    def measure(self, pool: concurrent.futures.Executor) -> dict[str, float]:
        if self.load.users:
            self.enable_users()
        before_fill = self.cpu_seconds()
        self.fill()
        fill_seconds = self.cpu_seconds_at_rest() - before_fill
        fresh_size = self.size()
        self.received = []
        latencies = sorted(latency for phase in self.load.phases() for latency in self.serve_phase(phase, pool))
        seconds = sum(self.phase_seconds)
        return {
            "fill CPU": fill_seconds, "CPU": seconds, "memory": self.heap, "fresh size": fresh_size, "size": self.size(),
            "p99": latencies[len(latencies) * 99 // 100], "received": sum(self.received),
        }


def measure(store: str, load: Load, certificates: Certificates) -> Result:
    flags = [*FLAGS, f"--backend-batch-limit={load.batch_limit}"]
    watchers = max(phase.watchers for phase in load.phases())
    with (tempfile.TemporaryDirectory(prefix="load-search-") as directory,
          Cluster(store, directory, load.members, flags, tls=certificates if load.tls else None) as cluster,
          concurrent.futures.ThreadPoolExecutor(2 + watchers // WATCHERS_PER_STREAM) as pool):
        run = Run(load, cluster.start())
        try:
            return Result(run.measure(pool), run.phase_seconds + run.start_seconds, run.refusals)
        except grpc.RpcError as error:
            raise AcceptanceError(f"{store}: {error.code().name}: {error.details()}") from None
        finally:
            run.close()
