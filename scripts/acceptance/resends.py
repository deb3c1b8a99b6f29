"""Checks that no write is applied twice when gRPC's library resends calls by itself.

    restarts  three members stop and start in turn, while Python clients put over congested links

Every key is put once, and the library has its default options, so a version above 1 is the member's fault.
Exit status: 0 passed, 1 failed, 3 could not be checked.
"""
import argparse
import contextlib
import signal
import socket
import sys
import threading
import time

import checks
from cluster import AcceptanceError, CheckFailed, Cluster, Member
from storeclient import Client, grpc, rpc

CLIENTS = 4
PUTS = 5


class CongestedLink:
    """Relays one connection to a member, in packets of Ethernet's size, and can hold back the client's bytes."""

    def __init__(self, member: Member) -> None:
        self.member = member
        self.flows = threading.Event()
        self.flows.set()
        self.listener = socket.socket()
        self.listener.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8192)
        self.listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1400)
        self.listener.bind(("127.0.0.1", 0))
        self.listener.listen()
        self.endpoint = f"127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self.relay, daemon=True).start()

    def relay(self) -> None:
        with self.listener:
            client = self.listener.accept()[0]
        with client, socket.create_connection(self.member.address) as server:
            back = threading.Thread(target=self.copy, args=(server, client, False), daemon=True)
            back.start()
            self.copy(client, server, True)
            back.join()

    def copy(self, source: socket.socket, sink: socket.socket, can_congest: bool) -> None:
        sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with contextlib.suppress(OSError):
            while data := source.recv(65_536):
                if can_congest:
                    self.flows.wait()
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


def stop_under_puts(member: Member, successor: Member, prefix: bytes) -> int:
    """Stops a member while puts are queued behind a large one; returns how many were acknowledged."""
    links = [CongestedLink(member) for _ in range(CLIENTS)]
    channels = [grpc.insecure_channel(f"ipv4:{link.endpoint},{successor.endpoint}") for link in links]
    stubs = [rpc.KVStub(channel) for channel in channels]

    def put(client: int, name: str, size: int = 0) -> grpc.Future:
        request = rpc.PutRequest(key=prefix + f"/{client}/{name}".encode(), value=b"v" * size)
        return stubs[client].Put.future(request, timeout=30)

    for client, link in enumerate(links):
        put(client, "first").result()
        link.flows.clear()
    calls = [put(client, "large", 250_000) for client in range(CLIENTS)]
    # The library shows neither that its socket is full nor that it has read the GOAWAY.
    time.sleep(0.2)
    calls += [put(client, str(number)) for client in range(CLIENTS) for number in range(PUTS)]
    time.sleep(0.2)
    member.signal(signal.SIGTERM)
    for link in links:
        time.sleep(0.08)
        link.flows.set()
    acknowledged = CLIENTS + sum(call.exception() is None for call in calls)
    for channel in channels:
        channel.close()
    member.stop()
    return acknowledged


def restarts(options: argparse.Namespace, directory: str) -> str:
    with Cluster(options.store, directory, size=3) as cluster:
        members = cluster.start().members
        acknowledged = 0
        for number in range(options.rounds):
            member, successor = members[number % 3], members[(number + 1) % 3]
            acknowledged += stop_under_puts(member, successor, b"once/%d" % number)
            cluster.start_member(member, state="existing")
            cluster.wait()
        stored = Client(members[0].endpoint).range(b"once/", b"once0", keys_only=True, timeout=30).kvs
    if repeated := [pair.key for pair in stored if pair.version > 1]:
        raise CheckFailed(f"{len(repeated)} of {len(stored)} puts were applied twice, such as {repeated[0]!r}")
    if len(stored) < acknowledged:
        raise CheckFailed(f"{acknowledged} puts were acknowledged, but only {len(stored)} are stored")
    if acknowledged <= 2 * CLIENTS * options.rounds:
        raise AcceptanceError("too few of the queued puts succeeded")
    return f"{acknowledged} puts were acknowledged in {options.rounds} stops, and each was applied once"


if __name__ == "__main__":
    usage = checks.parser(__doc__)
    usage.add_argument("--rounds", type=int, default=6, help="the number of stops")
    sys.exit(checks.run_chosen([restarts], usage, usage.parse_args()))
