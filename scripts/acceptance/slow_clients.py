"""Checks the memory of one member, and what its other clients see, while clients read slowly or not at all.

    stalled-lists      16 threads, 100 MB, 1,000 stalled lists and ten bursts: under 600 MiB, and less afterwards
    frozen-connection  1,500 unread responses of 0.9 MB, to reads and writes, take little memory, and all arrive
    frozen-writers     huge responses to writes take turns, and a stalled one ends with a code that no client repeats
    many-small-reads   nor do unread responses of 60 KB on many connections end a member under a memory limit
    kept-lists         lists that a compaction waits for, or a large sorted one, hold up no other read
    crowd              under a memory limit, stalled reads are ended for a healthy one; a slow one and a watch are not
    large-transaction  a read of 300 MB through the gateway takes little memory, and fails no put
    busy-readers       lists that are being read survive a compaction
    busy-watcher       so does a watcher that is busy for a while, with a few events or with many
    trickle            a list and a watch that trickle delay a compaction, but not for ever
    frozen-watchers    their unsent events keep none of those alive that other watchers have read
    watcher-crowd      under a memory limit, 300 frozen watchers of a large event hold up no small one
    graceful-stop      a list and a deletion's response that are being read are completed

ETCD_CLIENT_THREADS sets the threads of all but the first. The logs of a check that did not pass are kept.
Exit status: 0 passed, 1 failed, 3 could not be checked.
"""
import argparse
import concurrent.futures
import contextlib
import functools
import http.client
import itertools
import signal
import sys
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator, Sequence

import checks
from cluster import AcceptanceError, CheckFailed, Cluster, Member, eventually
from http2_frames import DATA, DEFAULT_WINDOW, LARGEST_WINDOW, REFUSED_STREAM, Connection
from process_threads import anonymous_mebibytes
from storeclient import Client, rpc
from wire_encoding import field, message

RANGE, TXN, WATCH = "/etcdserverpb.KV/Range", "/etcdserverpb.KV/Txn", "/etcdserverpb.Watch/Watch"
MEGABYTE = 1_000_000
ENHANCE_YOUR_CALM = 11
# After this time without progress, a client counts as stalled.
STALL_SECONDS = 10
MEMORY_LIMIT = ["prlimit", f"--data={450 << 20}"]


def require(condition: object, failure: str) -> None:
    if not condition:
        raise CheckFailed(failure)


@contextlib.contextmanager
def running(options: argparse.Namespace, directory: str, *flags: str,
            wrapper: Sequence[str] = ()) -> Iterator[tuple[Member, Client]]:
    with Cluster(options.store, directory, flags=flags) as cluster:
        member = cluster.start(wrapper).members[0]
        try:
            yield member, Client(member.endpoint)
        finally:
            require(member.running, f"the member ended:\n{member.tail()}")


def fill(client: Client, prefix: bytes, count: int, size: int) -> bytes:
    """Writes keys that begin with `prefix` and a slash, and returns the request that lists them."""
    batch = max(1, min(100, MEGABYTE // size))
    for first in range(0, count, batch):
        puts = [rpc.PutRequest(key=b"%s/%d" % (prefix, number), value=b"v" * size)
                for number in range(first, min(count, first + batch))]
        client.txn(rpc.TxnRequest(success=[rpc.RequestOp(request_put=put) for put in puts]), timeout=60)
    return message({1: prefix + b"/", 2: prefix + b"0"})


def metric(member: Member, name: str) -> float:
    with urllib.request.urlopen(f"{member.client}/metrics", timeout=60) as response:
        lines = response.read().decode().splitlines()
    values = [float(line.split()[1]) for line in lines if line.startswith(f"{name} ")]
    require(values, f"there is no metric {name}")
    return values[0]


def settle(member: Member) -> None:
    """Waits until the member has sent all that its clients let it."""
    def is_quiet() -> bool:
        before = metric(member, "etcd_network_client_grpc_sent_bytes_total")
        time.sleep(1)
        return metric(member, "etcd_network_client_grpc_sent_bytes_total") - before < MEGABYTE
    eventually("the responses stall", is_quiet, 300)


@contextlib.contextmanager
def repeating(action: Callable[[], object], pause: float) -> Iterator[None]:
    """Repeats an action on another thread, and raises its first error at the end."""
    done = threading.Event()

    def repeat() -> None:
        while not done.wait(pause):
            action()
    with concurrent.futures.ThreadPoolExecutor(1) as pool:
        result = pool.submit(repeat)
        try:
            yield
        finally:
            done.set()
        result.result()


@contextlib.contextmanager
def observed(member: Member) -> Iterator[list[float]]:
    """Collects the member's anonymous MiB, and requires that small puts and reads succeed meanwhile."""
    client, sizes = Client(member.endpoint), [anonymous_mebibytes(member.pid)]

    def small_requests() -> None:
        client.put(b"small", b"v" * 10_000, timeout=20)
        client.range(b"small", timeout=20)
    with repeating(lambda: sizes.append(anonymous_mebibytes(member.pid)), 0.02), repeating(small_requests, 0.1):
        yield sizes


def ask(member: Member, request: bytes, times: int = 1, window: int = LARGEST_WINDOW) -> Connection:
    connection = Connection(member.address, window)
    connection.call(RANGE, request, times)
    return connection


def require_whole(connection: Connection, size: int) -> None:
    responses = connection.read_all()
    cut = sum(not response.has_trailers or response.received < size for response in responses)
    require(cut == 0, f"{cut} of {len(responses)} responses to a client that reads are incomplete")
    connection.close()


def require_empty_budget(member: Member) -> None:
    try:
        eventually("the budget is unused", lambda: metric(member, "tern_response_budget_used_bytes") == 0)
    except AcceptanceError:
        raise CheckFailed("clients that are gone still hold a part of the budget") from None


def compact(client: Client, timeout: float = 120, physical: bool = True) -> float:
    """Compacts all history, and returns the seconds that this took; if `physical`, until it was deleted."""
    revision = client.put(b"other", b"", timeout=60).header.revision
    began = time.monotonic()
    client.compact(revision, physical=physical, timeout=timeout)
    return time.monotonic() - began


def stalled_lists(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory, "--client-threads=16") as (member, client):
        everything = fill(client, b"list", 10_000, 10_000)
        page = fill(client, b"page", 500, 1000)
        with observed(member) as sizes:
            windows = itertools.cycle([DEFAULT_WINDOW, LARGEST_WINDOW])
            stalled = [ask(member, everything, window=next(windows)) for _ in range(1000)]
            settle(member)
            for _ in range(10):
                burst = ask(member, page, times=400)
                time.sleep(0.5)
                require_whole(burst, MEGABYTE // 2)
            require_whole(ask(member, everything), 100 * MEGABYTE)
        before, peak = sizes[0], max(sizes)
        require(peak < 600, f"the member took {peak:.0f} MiB")
        for connection in stalled:
            connection.close()
        require_empty_budget(member)
        with contextlib.suppress(AcceptanceError):
            eventually("the memory falls", lambda: anonymous_mebibytes(member.pid) < before + 30, 60)
        after = anonymous_mebibytes(member.pid)
        summary = f"{before:.0f} MiB before, {peak:.0f} at most, {after:.0f} afterwards"
        require(after < before + 30, summary)
    return summary


def frozen_connection(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as (member, client):
        requests = [fill(client, b"many", 900, 1000), fill(client, b"one", 1, 900_000)]
        with observed(member) as sizes:
            frozen = [ask(member, request, times=500, window=DEFAULT_WINDOW) for request in requests]
            put_and_read = field(2, field(2, message({1: b"other"}))) + field(2, field(1, requests[0]))
            frozen.append(Connection(member.address, DEFAULT_WINDOW))
            frozen[-1].call(TXN, put_and_read, times=500)
            settle(member)
            require_whole(ask(member, requests[0]), 900_000)
            time.sleep(STALL_SECONDS + 1)
            for connection in frozen:
                require_whole(connection, 900_000)
        growth = max(sizes) - sizes[0]
        require(growth < 250, f"the member grew by {growth:.0f} MiB")
        require_empty_budget(member)
    return f"the member grew by {growth:.0f} MiB"


def frozen_writers(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as (member, client):
        everything = fill(client, b"list", 40, MEGABYTE)
        put_and_read = field(2, field(2, message({1: b"other"}))) + field(2, field(1, everything))
        frozen, healthy = Connection(member.address, DEFAULT_WINDOW), Connection(member.address)
        with observed(member):
            frozen.call(TXN, put_and_read)
            begin(frozen)
            healthy.call(TXN, put_and_read)
            eventually("a write waits", lambda: metric(member, "tern_response_budget_waiting_calls"))
            require_whole(healthy, 40 * MEGABYTE)
        reset = frozen.read_all()[0].reset
        require(reset == ENHANCE_YOUR_CALM, f"the stalled response ended with {reset}")
        require(client.range(b"other", timeout=60).kvs[0].version == 2, "a write was lost or doubled")
        require_empty_budget(member)
    return "the stalled response made room for the next"


def many_small_reads(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory, wrapper=MEMORY_LIMIT) as (member, client):
        request = fill(client, b"key", 1, 60_000)
        with observed(member) as sizes:
            frozen = [Connection(member.address, window=0) for _ in range(20)]
            for connection in frozen * 10:
                connection.call(RANGE, request, times=50)
            settle(member)
            require(metric(member, "tern_response_budget_waiting_calls"), "no read waits for room")
            require_whole(ask(member, request), 60_000)
        growth = max(sizes) - sizes[0]
        require(growth < 200, f"the member grew by {growth:.0f} MiB")
    return f"the member grew by {growth:.0f} MiB"


def begin(connection: Connection) -> Connection:
    """Reads up to the start of the first response."""
    while connection.read_frame().kind != DATA:
        pass
    return connection


def kept_lists(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as (member, client):
        everything, other = fill(client, b"list", 20, MEGABYTE), fill(client, b"key", 1, 100_000)
        lists = [begin(ask(member, everything, window=DEFAULT_WINDOW)) for _ in range(10)]
        compact(client, physical=False)
        time.sleep(0.5)
        require(metric(member, "tern_response_budget_used_bytes") < 30 * MEGABYTE, "the lists were buffered")
        require_whole(ask(member, everything), 20 * MEGABYTE)
        for paused in lists:
            require_whole(paused, 20 * MEGABYTE)
        fill(client, b"list", 280, MEGABYTE)
        descending_by_value = message({5: 2, 6: 4})
        paused = begin(ask(member, everything + descending_by_value, window=DEFAULT_WINDOW))
        require_whole(ask(member, other), 100_000)
        time.sleep(STALL_SECONDS + 1)
        require_whole(paused, 280 * MEGABYTE)
        require_empty_budget(member)
    return "the lists and the reads beside them are complete"


def watch(member: Member, key: bytes, revision: int = 0, window: int = DEFAULT_WINDOW, streams: int = 1) -> Connection:
    connection = Connection(member.address, window)
    connection.call(WATCH, message({1: message({1: key, 3: revision})}), streams, ends=False)
    return begin(connection)


def write_events(client: Client, key: bytes, count: int, size: int) -> None:
    for _ in range(count):
        client.put(key, b"v" * size, timeout=60)


def require_events(watcher: Connection, size: int) -> None:
    """Reads events of so many bytes in all. A cancelled watch falls silent before."""
    watcher.set_window(LARGEST_WINDOW // 2)
    watcher.socket.settimeout(20)
    with contextlib.suppress(TimeoutError):
        while watcher.responses[1].received < size:
            watcher.read_frame()
    require(watcher.responses[1].received >= size, f"the watcher got {watcher.responses[1].received} of {size} bytes")
    watcher.close()


def crowd(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory, wrapper=MEMORY_LIMIT) as (member, client):
        page, everything = fill(client, b"page", 900, 1000), fill(client, b"list", 200, 100_000)
        watcher = watch(member, b"watched")
        write_events(client, b"watched", 10, 100_000)
        slow = ask(member, everything, window=DEFAULT_WINDOW)
        with observed(member), repeating(lambda: slow.read_more(32_768), 0.1):
            stalled = [Connection(member.address, DEFAULT_WINDOW) for _ in range(100)]
            for connection, path in zip(stalled, itertools.cycle([RANGE, f"{RANGE}Stream"])):
                connection.call(path, page, times=3)
            settle(member)
            require_whole(ask(member, everything), 20 * MEGABYTE)
            eventually("a read is ended", lambda: metric(member, "tern_response_budget_ended_reads_total"))
            budget = metric(member, "tern_response_budget_bytes") / 2**20
        require_whole(slow, 20 * MEGABYTE)
        require_events(watcher, MEGABYTE)
        resets = [response.reset for connection in stalled for response in connection.read_all()
                  if not response.has_trailers]
        require(set(resets) == {REFUSED_STREAM}, f"the stalled reads ended with {set(resets)}")
        require(budget < 150, f"the budget is {budget:.0f} MiB")
        require_empty_budget(member)
    return f"{len(resets)} of 300 stalled reads were ended, with a budget of {budget:.0f} MiB"


def large_transaction(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as (member, client):
        fill(client, b"k", 30, MEGABYTE)
        ranges = ",".join(['{"request_range": {"key": "ay8=", "range_end": "azA="}}'] * 10)
        gateway = http.client.HTTPConnection(member.endpoint, timeout=120)
        with observed(member) as sizes:
            gateway.request("POST", "/v3/kv/txn", f'{{"success": [{ranges}]}}')
            response = gateway.getresponse()
            received = sum(map(len, iter(functools.partial(response.read, MEGABYTE), b"")))
        growth = max(sizes) - sizes[0]
        require(received > 400 * MEGABYTE, f"status {response.status} with {received} bytes")
        require(growth < 100, f"the member grew by {growth:.0f} MiB")
        require_empty_budget(member)
    return f"the member grew by {growth:.0f} MiB"


def busy_readers(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as (member, client), concurrent.futures.ThreadPoolExecutor(8) as pool:
        everything = fill(client, b"list", 600, 100_000)
        readers = [begin(ask(member, everything)) for _ in range(8)]
        results = [pool.submit(require_whole, reader, 60 * MEGABYTE) for reader in readers]
        seconds = compact(client)
        for result in results:
            result.result()
        require_empty_budget(member)
    return f"the compaction took {seconds:.1f} s"


def busy_watcher(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as (member, client), concurrent.futures.ThreadPoolExecutor(1) as pool:
        # The compaction waits for a watcher that reads.
        watcher = watch(member, b"many")
        write_events(client, b"many", 40, MEGABYTE)
        compaction = pool.submit(compact, client)
        with repeating(lambda: watcher.read_more(32_768), 0.1):
            time.sleep(STALL_SECONDS + 1)
        require_events(watcher, 40 * MEGABYTE)
        compaction.result()
        # It does not wait for those that have stopped.
        stopped = [watch(member, b"stopped") for _ in range(14)]
        write_events(client, b"stopped", 20, MEGABYTE)
        seconds = compact(client, timeout=25)
        # Beside them, it still waits for one that is busy for a moment.
        watcher = watch(member, b"few")
        write_events(client, b"few", 10, 100_000)
        compact(client, physical=False)
        time.sleep(0.5)
        require_events(watcher, MEGABYTE)
        for watcher in stopped:
            watcher.close()
        require_empty_budget(member)
    return f"stopped watchers delayed the compaction by {seconds:.1f} s"


def trickle(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as (member, client):
        reader = ask(member, fill(client, b"list", 30, MEGABYTE), window=DEFAULT_WINDOW)
        watcher = watch(member, b"watched")
        write_events(client, b"watched", 30, MEGABYTE)
        with repeating(lambda: reader.read_more(16_384), 0.1), repeating(lambda: watcher.read_more(16_384), 0.1):
            seconds = compact(client, timeout=90)
        require(seconds > 2 * STALL_SECONDS, f"the compaction waited only {seconds:.1f} s")
        require(reader.read_all()[0].reset == REFUSED_STREAM, "the list did not end as Unavailable")
    return f"the compaction took {seconds:.1f} s"


def frozen_watchers(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as (member, client):
        before, frozen = anonymous_mebibytes(member.pid), []
        for number in range(8):
            key = b"key%d" % number
            frozen.append(watch(member, key, window=1))
            live = watch(member, key, window=LARGEST_WINDOW, streams=70)
            for count in range(1, 65):
                client.put(key, b"v" * 900, timeout=60)
                while live.responses[1].received < 900 * count:
                    live.read_frame()
            live.close()
        growth = anonymous_mebibytes(member.pid) - before
        require(growth < 16, f"the member grew by {growth:.0f} MiB")
        for watcher in frozen:
            require_events(watcher, 900 * 64)
    return f"the member grew by {growth:.0f} MiB"


def watcher_crowd(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory, wrapper=MEMORY_LIMIT) as (member, client):
        first = client.put(b"large", b"v" * MEGABYTE, timeout=60).header.revision
        client.put(b"few", b"v" * 1000, timeout=60)
        with observed(member) as sizes:
            # Each catches up by itself, so none shares its event with another.
            frozen = [watch(member, b"large", first) for _ in range(300)]
            require(metric(member, "tern_response_budget_waiting_calls"), "no watcher waits for room")
            require_events(watch(member, b"few", first), 1000)
        growth = max(sizes) - sizes[0]
        require(growth < 100, f"the member grew by {growth:.0f} MiB")
        for watcher in frozen[:-1]:
            watcher.close()
        require_events(frozen[-1], MEGABYTE)
        require_empty_budget(member)
    return f"the member grew by {growth:.0f} MiB"


def graceful_stop(options: argparse.Namespace, directory: str) -> str:
    with Cluster(options.store, directory) as cluster:
        member = cluster.start().members[0]
        everything = fill(Client(member.endpoint), b"list", 40, 100_000)
        reader, deleter = begin(ask(member, everything, window=DEFAULT_WINDOW)), Connection(member.address)
        with_previous_values = message({3: 1})
        deleter.call("/etcdserverpb.KV/DeleteRange", everything + with_previous_values)
        begin(deleter)
        member.signal(signal.SIGTERM)
        began, deleted = time.monotonic(), deleter.responses[1]
        # The window holds back the list, and the socket the deletion's response.
        try:
            for step in range(1, 21):
                time.sleep(max(0, began + step / 10 - time.monotonic()))
                reader.read_more(200_000)
                while deleted.received < step * 200_000 and not deleted.has_ended:
                    deleter.read_frame()
            require_whole(reader, 4 * MEGABYTE)
            require_whole(deleter, 4 * MEGABYTE)
        except ConnectionError as error:
            raise CheckFailed(f"after {time.monotonic() - began:.1f} s: {error}") from None
        eventually("the member has ended", lambda: not member.running)
    return f"the stop took {time.monotonic() - began:.1f} s"


if __name__ == "__main__":
    usage = checks.parser(__doc__)
    sys.exit(checks.run_chosen(
        [stalled_lists, frozen_connection, frozen_writers, many_small_reads, kept_lists, crowd,
         large_transaction, busy_readers, busy_watcher, trickle, frozen_watchers, watcher_crowd, graceful_stop],
        usage, usage.parse_args()))
