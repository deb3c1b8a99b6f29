"""Runs one Raft member. Peers and clients send it JSON in UDP datagrams."""
import argparse
import contextlib
import json
import os
import pathlib
import select
import socket
import time

from raft import HEARTBEAT_SECONDS, PORT, Raft
from storage import Storage

BUGS = ("local-reads", "early-ack", "no-log-check", "missing-sync", "unsaved-vote", "unchecked-commit",
        "blind-truncate", "never-truncates", "stale-vote", "old-term-commit")
MESSAGES_PER_SYNC = 200


def receive(member: Raft, endpoint: socket.socket) -> None:
    for _ in range(MESSAGES_PER_SYNC):
        try:
            data, sender = endpoint.recvfrom(65536)
        except BlockingIOError:
            return
        message = json.loads(data)
        if "op" in message:
            member.on_request(sender, message)
        else:
            member.on_message(message)


def serve(member: Raft, endpoint: socket.socket) -> None:
    next_tick = time.monotonic()
    while True:
        select.select([endpoint], [], [], max(0, next_tick - time.monotonic()))
        receive(member, endpoint)
        if time.monotonic() >= next_tick:
            member.tick()
            next_tick = time.monotonic() + HEARTBEAT_SECONDS
        # No message leaves before the state that it reflects is on the disk.
        member.storage.sync()
        for address, message in member.outbox:
            with contextlib.suppress(OSError):  # The same as a lost message.
                endpoint.sendto(json.dumps(message).encode(), address)
        member.outbox.clear()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bug", choices=("none", *BUGS), default="none")
    bug = parser.parse_args().bug
    addresses = os.environ["TERN_ADDRESSES_RAFT"].split(",")
    members = {f"raft{number}": address for number, address in enumerate(addresses, start=1)}
    storage = Storage(pathlib.Path(os.environ["TERN_DATA_DIR"]), bug)
    member = Raft(os.environ["TERN_MEMBER"], members, storage, bug)
    with socket.socket(type=socket.SOCK_DGRAM) as endpoint:
        endpoint.bind((os.environ["TERN_ADDRESS"], PORT))
        endpoint.setblocking(False)
        member.report(f"listening on port {PORT}")
        serve(member, endpoint)


main()
