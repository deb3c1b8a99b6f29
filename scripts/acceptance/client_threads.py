"""Checks three members that serve their clients on four threads each.

    handshakes        1,500 simultaneous TLS handshakes with an RSA key of 4,096 bits change no term
    logins            nor do 500 simultaneous JWT logins with such a key
    blocked           while one client thread of the leader is stopped for 5 s, the term stays and the others serve
    defragmentations  anonymous memory does not grow steadily with defragmentations
    mixed             long reads and watches are right beside writes, maintenance and incoming snapshots

Each check also fails if a member ends or logs a report of the thread sanitizer. The logs of a check that did not
pass are kept. Exit status: 0 passed, 1 failed, 3 could not be checked.
"""
import argparse
import concurrent.futures
import contextlib
import itertools
import os
import socket
import ssl
import statistics
import sys
import time
from collections.abc import Iterator

import checks
from cluster import AcceptanceError, Certificates, CheckFailed, Cluster, Member
from mixed_load import SNAPSHOT_FLAGS, MixedLoad
from process_threads import anonymous_mebibytes, stopped, threads
from storeclient import Client, Unknown, rpc

CLIENT_THREADS = 4
HANDSHAKES = 1500
HANDSHAKE_TIMEOUT = 10
LOGINS = 500
BLOCKED_SECONDS = 5
# Less growth than this, in MiB per defragmentation, is put down to the allocator.
GROWTH_MAX = 0.02


@contextlib.contextmanager
def running(options: argparse.Namespace, directory: str, *flags: str,
            tls: Certificates | None = None) -> Iterator[Cluster]:
    """A started cluster. A crash or a data race takes precedence over the errors that it causes."""
    with Cluster(options.store, directory, size=3, flags=[*flags, *options.flag], tls=tls) as cluster:
        cluster.start()
        try:
            yield cluster
        finally:
            for member in cluster.members:
                if b"ThreadSanitizer" in member.log.read_bytes():
                    raise CheckFailed(f"{member.log.name} has a report of the thread sanitizer")
                if not member.running:
                    raise CheckFailed(f"{member.name} ended with {member.process.returncode}:\n{member.tail()}")


@contextlib.contextmanager
def same_term(cluster: Cluster) -> Iterator[None]:
    before = cluster.term()
    yield
    time.sleep(1)  # An election may be under way.
    if (after := cluster.term()) != before:
        raise CheckFailed(f"the term went from {before} to {after}")


def client_hello(context: ssl.SSLContext) -> bytes:
    outgoing = ssl.MemoryBIO()
    with contextlib.suppress(ssl.SSLWantReadError):
        context.wrap_bio(ssl.MemoryBIO(), outgoing, server_hostname="127.0.0.1").do_handshake()
    return outgoing.read()


def handshakes(options: argparse.Namespace, directory: str) -> str:
    tls = Certificates(f"{directory}/certificates", server_rsa_bits=4096)
    # Made beforehand, as real clients do that on their own machines.
    hellos = [client_hello(tls.context) for _ in range(HANDSHAKES)]
    with running(options, directory, tls=tls) as cluster, same_term(cluster), contextlib.ExitStack() as stack:
        leader = cluster.leader()
        first_timeout = time.monotonic() + HANDSHAKE_TIMEOUT
        connections = [stack.enter_context(socket.create_connection(leader.address, 60)) for _ in hellos]
        began, answered = time.monotonic(), 0
        for connection, hello in zip(connections, hellos, strict=True):
            connection.sendall(hello)
        for connection in connections:
            with contextlib.suppress(ConnectionError):
                answered += connection.recv(1) == b"\x16"  # A handshake record, and not an alert.
        summary = f"{answered:,} of {HANDSHAKES:,} handshakes were answered in {time.monotonic() - began:.1f} s"
        # On a slow machine, many reach the server's timeout. None may fail before it.
        required = HANDSHAKES if time.monotonic() < first_timeout else HANDSHAKES // 10
    if answered < required:
        raise CheckFailed(f"only {summary}")
    return summary


def logins(options: argparse.Namespace, directory: str) -> str:
    _, key = Certificates(f"{directory}/certificates").make("tokens", "/CN=tokens", [], rsa_bits=4096)
    with running(options, directory, f"--auth-token=jwt,priv-key={key},sign-method=RS256", "--bcrypt-cost=4") as cluster:
        leader = cluster.leader()
        leader.call("auth/user/add", name="root", password="secret")
        leader.call("auth/role/add", name="root")
        leader.call("auth/user/grant", user="root", role="root")
        stubs = [rpc.AuthStub(Client(leader.endpoint).channel) for _ in range(2 * CLIENT_THREADS)]
        request = rpc.AuthenticateRequest(name="root", password="secret")
        with same_term(cluster):
            leader.call("auth/enable")
            tokens = [stub.Authenticate(request, 60).token for stub in stubs]
            began = time.monotonic()
            calls = [stubs[number % len(stubs)].Authenticate.future(request, 120) for number in range(LOGINS)]
            errors = [call.details() for call in calls if call.exception()]
            seconds = time.monotonic() - began
            # Reading the term needs no token afterwards.
            cluster.wait()
            stubs[0].AuthDisable(rpc.AuthDisableRequest(), 60, metadata=[("token", tokens[0])])
    if errors:
        raise CheckFailed(f"{len(errors)} of {LOGINS} logins failed, the first with: {errors[0]}")
    return f"{LOGINS} logins took {seconds:.1f} s"


def serve_until(client: Client, deadline: float) -> bool:
    """Whether each put and linearizable read until then is answered within 2 s; makes at least one of each."""
    with contextlib.suppress(Unknown):
        while True:
            client.put(b"key", b"value", timeout=2)
            client.range(b"key", timeout=2)
            if time.monotonic() >= deadline:
                return True
            time.sleep(0.05)
    return False


def blocked(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory) as cluster, same_term(cluster):
        leader = cluster.leader()
        named = {thread.name: number for number, thread in threads(leader.pid).items()}
        if "client-0" not in named:
            raise AcceptanceError(f"the leader has no thread client-0, only {', '.join(sorted(named))}")
        # Connections are dealt in turn, so each thread gets two of each group.
        old, new = ([Client(leader.endpoint) for _ in range(2 * CLIENT_THREADS)] for _ in range(2))
        for client in old:
            client.status()
        time.sleep(0.5)  # An idle thread holds no lock that the others need.
        with stopped(named["client-0"]), concurrent.futures.ThreadPoolExecutor(len(old + new)) as pool:
            deadline = time.monotonic() + BLOCKED_SECONDS
            served = list(pool.map(serve_until, old + new, itertools.repeat(deadline)))
            time.sleep(max(0, deadline - time.monotonic()))
        old_served, new_served = sum(served[:len(old)]), sum(served[len(old):])
        summary = f"{old_served} of {len(old)} open and {new_served} of {len(new)} new connections were served"
        expected = 2 * (CLIENT_THREADS - 1)
        if old_served != expected or new_served < expected:
            raise CheckFailed(f"{summary}, and not {expected} of each")
        if not all(serve_until(client, 0) for client in old):
            raise CheckFailed("a connection was not served after its thread resumed")
    return summary


def overwrite(client: Client, first: int, count: int, keys: int) -> None:
    for start in range(first, first + count, 50):
        puts = [rpc.PutRequest(key=b"key%09d" % (number % keys), value=b"v" * (2048 if number % 2 else 200))
                for number in range(start, start + 50)]
        client.txn(rpc.TxnRequest(success=[rpc.RequestOp(request_put=put) for put in puts]), timeout=60)


def steady_growth(sizes: list[float]) -> float:
    """The smaller growth per round between the medians of the last three quarters, so that one step does not count."""
    length = len(sizes) // 4
    medians = [statistics.median(sizes[quarter * length:(quarter + 1) * length]) for quarter in (1, 2, 3)]
    return min(later - earlier for earlier, later in itertools.pairwise(medians)) / length


def defragmentations(options: argparse.Namespace, directory: str) -> str:
    # A long Raft log in memory would look like a leak.
    with running(options, directory, *SNAPSHOT_FLAGS) as cluster:
        writer = Client(cluster.leader().endpoint)
        overwrite(writer, 0, options.keys, options.keys)
        sizes: dict[Member, list[float]] = {member: [] for member in cluster.members}
        for number in range(1, options.rounds + 1):
            overwrite(writer, 200 * number, 200, options.keys)
            writer.compact(writer.range(b"key").header.revision)
            for member, series in sizes.items():
                with contextlib.closing(Client(member.endpoint)) as client:
                    request = rpc.RangeRequest(key=b"key", range_end=b"kez", limit=1000).SerializeToString()
                    client.call(client.channel.unary_unary("/etcdserverpb.KV/Range"), request, 60)
                member.call("maintenance/defragment")
                series.append(anonymous_mebibytes(member.pid))
            if number <= 5 or number % 10 == 0:
                row = "".join(f"{series[-1]:8.1f}" for series in sizes.values())
                print(f"round {number:4}, anonymous MiB:{row}", flush=True)
    growth = max(map(steady_growth, sizes.values()))
    summary = f"the largest steady growth is {growth:.3f} MiB per defragmentation"
    if growth > GROWTH_MAX:
        raise CheckFailed(summary)
    return summary


def mixed(options: argparse.Namespace, directory: str) -> str:
    with running(options, directory, *SNAPSHOT_FLAGS) as cluster:
        counts = MixedLoad(cluster, options.keys).run(options.seconds)
    return ", ".join(f"{count:,} {name}" for name, count in sorted(counts.items()))


def main() -> int:
    parser = checks.parser(__doc__)
    parser.add_argument("--seconds", type=float, default=60, help="the least duration of mixed")
    parser.add_argument("--rounds", type=int, default=200, help="the number of defragmentations of each member")
    parser.add_argument("--keys", type=int, default=3000, help="the initial keys of defragmentations and mixed")
    parser.add_argument("--flag", action="append", default=[], help="one more flag for each member")
    options = parser.parse_args()
    if options.rounds < 4 or options.keys < 100:
        parser.error("--rounds must be at least 4, and --keys at least 100")
    os.environ["ETCD_CLIENT_THREADS"] = str(CLIENT_THREADS)
    sys.setswitchinterval(0.0005)  # Or the threads that check rows starve the writer.
    return checks.run_chosen([handshakes, logins, blocked, defragmentations, mixed], parser, options)


if __name__ == "__main__":
    sys.exit(main())
