"""Counts the instructions that a member of ternd takes for a request, with valgrind's callgrind."""
import contextlib
import re
import subprocess
import tempfile
import urllib.request
from collections.abc import Iterator

from cluster import AcceptanceError, Cluster, Member, eventually
from wire_encoding import field, message

KEY = b"\x0a\x0ckey000000000"
PUT = KEY + b"\x12\x80\x02" + b"v" * 256
READS = {"linearizable read": KEY, "serializable read": KEY + b"\x38\x01"}
WATCHERS = 100
LISTED_KEYS = 100
# The number of that field of a RangeRequest.
KEYS_ONLY = 8
GRPC = ["-H", "content-type: application/grpc", "-H", "te: trailers"]


def run(*command: object) -> str:
    try:
        done = subprocess.run([str(word) for word in command], capture_output=True, text=True, check=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise AcceptanceError(f"{command[0]} failed: {error}") from None
    return done.stdout


def frame(request: bytes) -> bytes:
    return b"\0" + len(request).to_bytes(4, "big") + request


def load(member: Member, method: str, request: bytes, count: int, in_flight: int) -> None:
    body = member.directory / "body"
    body.write_bytes(frame(request))
    said = run("h2load", "-c1", f"-m{in_flight}", f"-n{count}", "-d", body, *GRPC,
               f"{member.client}/etcdserverpb.KV/{method}")
    data = re.search(r"\((\d+)\) data", said)
    # A refusal has the status 200 as well, and no message.
    if f"{count} succeeded" not in said or not data or int(data.group(1)) < 10 * count:
        raise AcceptanceError(f"not every {method} was answered:\n{said[-600:]}")


def metric(member: Member, name: str) -> float:
    with urllib.request.urlopen(f"{member.client}/metrics", timeout=60) as response:
        found = re.search(rf"^{name} (\S+)$", response.read().decode(), re.MULTILINE)
    if not found:
        raise AcceptanceError(f"{member.name} has no metric {name}")
    return float(found.group(1))


def counted(members: list[Member], method: str, request: bytes, count: int, in_flight: int = 100) -> int:
    """The instructions of all threads of the members for `count` requests to the first, after a warm-up."""
    load(members[0], method, request, max(in_flight, count // 20), in_flight)
    for member in members:
        run("callgrind_control", "--zero", member.pid)
    load(members[0], method, request, count, in_flight)
    return sum(dumped(member) for member in members)


def dumped(member: Member) -> int:
    run("callgrind_control", "--dump", member.pid)
    (dump,) = member.directory.glob(f"{member.name}.counts.*")
    total = re.search(r"^totals: (\d+)", dump.read_text(), re.MULTILINE)
    dump.unlink()
    if not total:
        raise AcceptanceError("callgrind wrote no total")
    return int(total.group(1))


def commit_backend(member: Member, revision: int) -> None:
    """Forces a commit by a physical compaction; each call needs a higher revision."""
    load(member, "Compact", message({1: revision, 2: True}), 1, 1)


def per_event(member: Member, events: int) -> float:
    """The instructions of a put with its events, divided by its watchers, which share one stream."""
    body = member.directory / "watchers"
    body.write_bytes(frame(b"\x0a" + bytes([len(KEY)]) + KEY) * WATCHERS)
    command = ["nghttp", "--null-out", "-w24", "-W24", "-d", str(body), *GRPC, f"{member.client}/etcdserverpb.Watch/Watch"]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as watchers:
        try:
            eventually("the watchers open", lambda: metric(member, "etcd_debugging_mvcc_watcher_total") == WATCHERS)
            puts = max(1, events // WATCHERS)
            total = counted([member], "Put", PUT, puts, in_flight=1)
            if metric(member, "etcd_debugging_mvcc_events_total") < puts * WATCHERS:
                raise AcceptanceError("not every watcher got every event")
            return total / (puts * WATCHERS)
        finally:
            watchers.kill()


def per_listed_key(member: Member, lists: int) -> dict[str, float]:
    """The instructions for each key of a list, whose values of 2 KiB are read from the backend's file."""
    puts = (field(2, field(2, message({1: b"list/%d" % number, 2: b"v" * 2048}))) for number in range(LISTED_KEYS))
    load(member, "Txn", b"".join(puts), 1, 1)
    commit_backend(member, revision=3)
    requests = {"listed value": {}, "listed key alone": {KEYS_ONLY: True}}
    return {name: counted([member], "Range", message({1: b"list/", 2: b"list0", **options}), lists, in_flight=1)
            / (lists * LISTED_KEYS) for name, options in requests.items()}


@contextlib.contextmanager
def under_callgrind(binary: str, size: int, *flags: str) -> Iterator[list[Member]]:
    """The members of a new cluster, the leader first."""
    with tempfile.TemporaryDirectory(prefix="instructions-") as directory, \
            Cluster(f"{directory}/ternd", directory, size,
                    flags=["--log-level=error", "--client-threads=0", *flags]) as cluster:
        # Debian 12's valgrind gives up on the debugging information that Swift writes.
        run("objcopy", "--strip-debug", binary, cluster.binary)
        for member in cluster.members:
            valgrind = ["valgrind", "--tool=callgrind", f"--callgrind-out-file={directory}/{member.name}.counts"]
            member.start(valgrind + member.command(cluster.binary, cluster.initial, cluster.token, cluster.flags))
        cluster.wait(180)
        yield sorted(cluster.members, key=lambda member: -metric(member, "etcd_server_is_leader"))


def measure(binary: str, count: int) -> dict[str, float]:
    """The instructions for one request of each load."""
    with under_callgrind(binary, 1) as members:
        figures = {"put": counted(members, "Put", PUT, count) / count}
        # A read costs a tenth more after the commit, which a timer would otherwise start during the count.
        commit_backend(members[0], revision=2)
        for name, request in READS.items():
            figures[name] = counted(members, "Range", request, count) / count
        figures["watch event"] = per_event(members[0], 2 * count)
        figures.update(per_listed_key(members[0], max(1, count // LISTED_KEYS)))
    # With one request in flight and few heartbeats, the count depends little on the machine's speed.
    with under_callgrind(binary, 3, "--heartbeat-interval=1000", "--election-timeout=10000") as members:
        puts = max(1, count // 20)
        return {**figures, "replicated put": counted(members, "Put", PUT, puts, in_flight=1) / puts}
