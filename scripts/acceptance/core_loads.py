"""Computes with how many cores etcd could draw level with ternd, for `scripts/bench-store --load cores`.

The figure is the CPU time per operation of etcd's leader, divided by that of the busiest thread of ternd's leader
that more cores cannot divide. It assumes that etcd scales perfectly.
"""
import argparse
import concurrent.futures
import json
import socket
import subprocess
import sys
import time
from typing import NamedTuple

from cluster import AcceptanceError, Certificates, Cluster, Member
from figures import Figures, cell
from http2_frames import ACKNOWLEDGE, DATA, END_STREAM, HEADERS, PREFACE, SETTINGS, call_frames, frame
from process_threads import Thread, cpu_clock, threads
from store_loads import FIRST_LARGE_KEY, WORKING_SET, bench, generator
from wire_encoding import message

DIVISIBLE = ("client-", "handshake", "login")
# Of reads, puts and events. Lists and pages have values of 2 KiB.
VALUE_BYTES = 1024
# The kind and the clients of each load. Puts come last, because their work outlasts them.
LOADS = {
    "list of 20 MB": ("lists", 2),
    "page of 500": ("pages", 4),
    "new connection": ("connections", 8),
    "watch event": ("events", 1000),
    "read": ("linearizable", 1000),
    "put": ("puts", 1000),
}


class Usage(NamedTuple):
    """The CPU time of a process and of its threads."""

    nanoseconds: int
    threads: dict[int, Thread]

    def since(self, earlier: "Usage") -> "Usage":
        before = {number: thread.nanoseconds for number, thread in earlier.threads.items()}
        return Usage(self.nanoseconds - earlier.nanoseconds, {
            number: Thread(thread.name, thread.nanoseconds - before.get(number, 0))
            for number, thread in self.threads.items()})


def usage(member: Member) -> Usage:
    return Usage(time.clock_gettime_ns(cpu_clock(member.pid)), threads(member.pid))


def generate(member: Member, kind: str, clients: int, seconds: int) -> tuple[int, Usage]:
    """The operations of a load and their cost, without its setup and warm-up."""
    arguments = ["load", kind, member.endpoint, clients, seconds, WORKING_SET, "", VALUE_BYTES]
    samples, operations = [], 0
    command = ["setpriv", "--pdeathsig", "KILL", *generator(member.tls), *map(str, arguments)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        for line in process.stdout or []:
            if line.strip() in ("begin", "end"):
                samples.append(usage(member))
            else:
                operations = json.loads(line)["operations"]
    if process.returncode != 0:
        raise AcceptanceError(f"the load generator ended with {process.returncode} during {kind}")
    return operations * (clients if kind == "events" else 1), samples[1].since(samples[0])


def read_once(connection: socket.socket) -> None:
    """Starts HTTP/2, and makes one serializable read of a missing key."""
    request = message({1: b"missing", 7: 1})
    connection.sendall(PREFACE + frame(SETTINGS, 0, 0) + call_frames(1, "/etcdserverpb.KV/Range", request, "https"))
    is_answered = False
    with connection.makefile("rb") as incoming:
        while len(head := incoming.read(9)) == 9:
            incoming.read(int.from_bytes(head[:3], "big"))
            kind, flags = head[3:5]
            if kind == SETTINGS and not flags & ACKNOWLEDGE:
                connection.sendall(frame(SETTINGS, ACKNOWLEDGE, 0))
            elif kind == DATA:
                is_answered = True
            elif kind == HEADERS and flags & END_STREAM:
                break
    if not is_answered:
        raise AcceptanceError("a read on a new connection got no response")


def connect(member: Member, clients: int, seconds: int) -> tuple[int, Usage]:
    """The number and cost of connections that each make a full handshake and one read."""
    context = member.tls.client_context("client")
    context.set_alpn_protocols(["h2"])
    # The default follows openssl.cnf, and the curve decides most of a handshake's cost.
    context.set_ecdh_curve("prime256v1")

    def repeat(deadline: float) -> int:
        count = 0
        while time.monotonic() < deadline:
            plain = socket.create_connection(member.address, 20)
            plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with context.wrap_socket(plain, server_hostname=member.address[0]) as connection:
                read_once(connection)
            count += 1
        return count

    before = usage(member)
    try:
        with concurrent.futures.ThreadPoolExecutor(clients) as pool:
            operations = sum(pool.map(repeat, [time.monotonic() + seconds] * clients))
    except OSError as error:
        raise AcceptanceError(f"a new connection to {member.name} failed: {error}") from None
    return operations, usage(member).since(before)


def record(figures: Figures, title: str, operations: int, used: Usage) -> None:
    """Adds the total, and the busiest thread of each name."""
    figures.add(f"{title}: total", used.nanoseconds / operations / 1000, "less", "µs")
    for name in sorted({thread.name for thread in used.threads.values()}):
        most = max(thread.nanoseconds for thread in used.threads.values() if thread.name == name)
        figures.add(f"{title}: thread {name}", most / operations / 1000, "less", "µs")


def measure(figures: Figures, store: str, directory: str, options: argparse.Namespace) -> None:
    tls = Certificates(f"{directory}/certificates")
    with Cluster(store, directory, size=3, flags=options.flag, tls=tls) as cluster:
        cluster.start()
        # In small transactions, because large ones time out in etcd on a busy machine.
        for first, size in ((0, VALUE_BYTES), (FIRST_LARGE_KEY, 2048)):
            bench("fill", cluster.leader().endpoint, first, WORKING_SET, size, 16, tls=tls)
        for title, (kind, clients) in LOADS.items():
            leader, term = cluster.leader(), cluster.term()
            if kind == "connections":
                operations, used = connect(leader, clients, options.seconds)
            else:
                operations, used = generate(leader, kind, clients, options.seconds)
            if cluster.term() != term:
                raise AcceptanceError(f"{store} had an election during {kind}; use a quieter machine")
            if operations == 0:
                raise AcceptanceError(f"{store} completed no {title}; raise --seconds")
            record(figures, title, operations, used)
            # Each client has an operation that is only partly inside the measured interval.
            warning = "; too few to trust, raise --seconds" if operations < 10 * clients else ""
            print(f"{store}: {title}: {operations:,} operations{warning}", file=sys.stderr)


def busiest_indivisible(figures: Figures, title: str) -> tuple[float, str]:
    prefix = f"{title}: thread "
    times = {name.removeprefix(prefix): line.median for name, line in figures.items() if name.startswith(prefix)}
    return max((spent, name) for name, spent in times.items() if not name.startswith(DIVISIBLE))


def table(names: list[str], measured: list[Figures]) -> None:
    """Compares the first store with each of the others."""
    for name, figures in zip(names[1:], measured[1:], strict=True):
        print(f"{'µs of leader CPU':18}{names[0]:>12}{name:>12}{'indivisible':>13}  {'thread':16}{'cores':>6}")
        for title in LOADS:
            reference, total = (side[f"{title}: total"].median for side in (measured[0], figures))
            spent, thread = busiest_indivisible(figures, title)
            print(f"{title:18}{cell(reference, 12)}{cell(total, 12)}{cell(spent, 13)}"
                  f"  {thread:16}{reference / spent:6.1f}")
    print(f"cores: how many {names[0]} needs to draw level if it scales perfectly; computed from CPU times")
