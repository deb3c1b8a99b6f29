"""Numbered heartbeats between the members, through which link faults affect the toy."""
import os
import select
import socket

from .shared import ADDRESS, FOLDER, NAME, PORT, note, true_time
from .state import State


def majority_contact(name: str) -> float:
    """The last time at which another member reached a majority. It tells a cut link from a dead peer."""
    try:
        with open(f"{FOLDER}/{name}.contact") as file:
            return float(file.read() or 0)
    except FileNotFoundError:
        return 0


class Peers:
    def __init__(self, state: State) -> None:
        self.state = state
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind((ADDRESS, PORT))
        self.socket.setblocking(False)
        self.connections: dict[str, socket.socket] = {}
        self.number = 0
        self.received_numbers: dict[str, int] = {}
        self.received_times: dict[str, str] = {}
        # For each peer, the time of this member's last heartbeat that it has confirmed.
        self.confirmed: dict[str, float] = {}

    def send(self) -> None:
        self.number += 1
        for name, address in self.state.addresses.items():
            if name != NAME and name in self.state.members:
                self.keep_connection(address)
                text = f"{NAME} {os.getpid()} {self.number} {true_time()} {self.received_times.get(name, 0)}"
                try:
                    self.socket.sendto(text.encode(), (address, PORT))
                except OSError:
                    continue

    def keep_connection(self, address: str) -> None:
        """The connection carries nothing, so it is readable only when it has ended. A reset needs one."""
        if connection := self.connections.get(address):
            if not select.select([connection], [], [], 0)[0]:
                return
            connection.close()
        connection = self.connections[address] = socket.socket()
        connection.setblocking(False)
        connection.connect_ex((address, PORT))

    def receive(self) -> None:
        while True:
            try:
                name, process, number, sent_at, confirmed = self.socket.recv(200).decode().split()
            except OSError:
                return
            self.received_times[name] = sent_at
            self.confirmed[name] = max(float(confirmed), self.confirmed.get(name, 0))
            if int(number) > self.received_numbers.get(process, int(number)) + 1:
                note("missedHeartbeat", sender=name)
            self.received_numbers[process] = int(number)

    def publish_contact(self) -> None:
        """The file's time could not carry this, because a clock jump moves it for the reader."""
        contact = self.last_contact(len(self.state.members) // 2 + 1)
        file = os.open(f"{FOLDER}/{NAME}.contact", os.O_WRONLY | os.O_CREAT, 0o644)
        try:
            os.write(file, f"{contact:20.6f}".encode())
        finally:
            os.close(file)

    def last_contact(self, count: int) -> float:
        """The last time at which this member reached so many members, including itself."""
        if NAME not in self.state.members:
            return 0
        times = [self.confirmed.get(name, 0) for name in self.state.members - {NAME}]
        return sorted([true_time(), *times], reverse=True)[count - 1]
