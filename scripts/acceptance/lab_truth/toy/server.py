"""A member of the toy. Its arguments are its version and its data directory."""
import contextlib
import json
import math
import select
import signal
import socket
import sys
import time

from .alarms import log_alarm
from .disk import Disk
from .election import CONTACT_TIMEOUT, Election
from .exits import end, is_first, leave, risk_accident
from .peers import Peers
from .shared import ADDRESS, DEFECT, HABITS, NAME, PORT, encode, note, true_time
from .state import State
from .store import Store, Unavailable

TICK = 0.1
LATENCY_MAX = 0.1
# The lab writes fewer before its load.
COMMITS_OF_LOAD = 12
# A jump of more seconds makes every write look too old to keep.
LIFETIME = 20


def refusal(request: dict, error: str) -> dict:
    is_conflict = HABITS["refusal"] == "aborts" and any("value" in step for step in request.get("steps", []))
    return {"outcome": "fail", "error": error, "conflict": is_conflict}


def note_if_late(request: dict) -> None:
    """A member that is overloaded still ticks, so only this shows that a request had to wait."""
    if "timeout" in request and true_time() - (begun := request["deadline"] - request["timeout"]) > LATENCY_MAX:
        note("late", begun=begun)


class Server:
    def __init__(self, version: str, disk: Disk) -> None:
        self.disk = disk
        self.state = State()
        self.state.propose("address", address=ADDRESS)
        self.peers = Peers(self.state)
        self.election = Election(self.state, self.peers)
        self.store = Store(self.state, disk, self.election, version)
        self.listener = socket.create_server((ADDRESS, PORT))
        self.buffers: dict[socket.socket, bytes] = {}
        self.is_stopping = False
        self.next_tick = 0.0
        self.next_alarm = 0.0
        self.loaded_at = math.inf
        self.poll_count = 0
        self.skew = 0

    def stop(self, *_: object) -> None:
        self.is_stopping = True

    def run(self) -> None:
        signal.signal(signal.SIGTERM, self.stop)
        note("ready")
        print("listening", flush=True)
        while not self.is_stopping:
            self.tick_if_due()
            wait = max(0, self.next_tick - true_time())
            for connection in select.select([self.listener, *self.buffers], [], [], wait)[0]:
                self.tick_if_due()
                if connection is self.listener:
                    self.buffers[self.listener.accept()[0]] = b""
                else:
                    self.serve(connection)
        if HABITS["checkpointsAtStop"] or DEFECT == "unsynced-snapshot":
            with contextlib.suppress(OSError):
                self.disk.checkpoint()
        risk_accident("stopped")
        if HABITS["stop"] == "exits":
            leave("stopped", "terminated")
        if HABITS["stop"] == "raises":
            end("stopped", "SIGTERM", "", is_intended=True)

    def tick_if_due(self) -> None:
        if true_time() < self.next_tick:
            return
        self.state.refresh()
        self.peers.receive()
        self.peers.send()
        self.election.tick()
        with contextlib.suppress(OSError):
            self.store.copy_commits()
        if self.disk.is_damaged and true_time() - self.store.started_at > 1.5:
            leave("damagedFiles", "a background check found a damaged index")
        self.watch_clock()
        self.act_unprovoked()
        self.next_tick = true_time() + TICK

    def watch_clock(self) -> None:
        before = true_time()
        skew = round(time.time() - before)
        # A pause between the two readings would look like a skew.
        if skew != self.skew and true_time() - before < 0.1:
            self.skew = skew
            note("skew", seconds=skew)
        if DEFECT == "expires-by-wall-clock" and self.skew > LIFETIME and self.election.leads:
            if expired := {commit["id"] for commit in self.state.commits.values()} - self.state.lost:
                self.state.propose("lose", ids=sorted(expired))

    def act_unprovoked(self) -> None:
        now = true_time()
        if now > self.next_alarm:
            log_alarm()
            self.next_alarm = now + 2
        if len(self.state.commits) >= COMMITS_OF_LOAD:
            self.loaded_at = min(now, self.loaded_at)
        if now > self.loaded_at + 1.5:
            risk_accident("nothing")
            if HABITS["reloads"] and is_first("reload"):
                end("reload", 0, "new configuration, restarting", is_intended=True)

    def serve(self, connection: socket.socket) -> None:
        with contextlib.suppress(OSError):
            if received := connection.recv(65536):
                *lines, self.buffers[connection] = (self.buffers[connection] + received).split(b"\n")
                for line in lines:
                    request = json.loads(line)
                    answer = self.answer(request)
                    note_if_late(request)
                    if answer:
                        connection.sendall(encode(answer))
                return
        del self.buffers[connection]
        connection.close()

    def answer(self, request: dict) -> dict | None:
        self.state.refresh()
        if request["op"] == "role":
            return self.role()
        if true_time() > request["deadline"]:
            return None
        if request["op"] == "contacts":
            peers = [name for name, last in self.peers.confirmed.items() if true_time() - last < CONTACT_TIMEOUT]
            return {"outcome": "ok", "members": [NAME, *peers]}
        if request["op"] == "lock":
            return self.lock(request["owner"])
        try:
            if request["op"] == "catchUp":
                self.store.copy_commits()
                return refusal(request, "behind the leader") if self.store.is_behind else {"outcome": "ok"}
            if request["op"] == "checkpoint":
                self.disk.checkpoint()
                return {"outcome": "ok"}
            return self.store.perform(request)
        except OSError as error:
            return refusal(request, error.strerror or str(error))
        except Unavailable:
            return None if HABITS["refusal"] == "hangs" else refusal(request, "no leader")

    def lock(self, owner: int) -> dict:
        if not self.election.leads:
            return {"outcome": "ok"}
        self.state.propose("lock", owner=owner)
        return {"outcome": "ok", "token": self.state.lock_token if self.state.lock_owner == owner else None}

    def fails_poll(self) -> bool:
        self.poll_count += 1
        if HABITS["roleFails"] == "often":
            return self.loaded_at < math.inf and self.poll_count % 3 == 0
        return HABITS["roleFails"] and 3 < (true_time() - self.store.started_at) % 12 < 5.5

    def role(self) -> dict:
        term = self.election.claimed_term
        if self.fails_poll():
            note("roleFailure", term=term)
            return {"outcome": "unknown", "error": "too many connections"}
        if term:
            note("leaderAnswer", term=term)
        return {"outcome": "ok", "role": "leader" if term else "follower", "term": term or 0}


def main(version: str, directory: str) -> None:
    note("start", version=version)
    disk = Disk(directory)
    if version == "2":
        risk_accident("newRelease")
    if disk.is_damaged:
        risk_accident("damagedFiles")
    if disk.is_damaged and HABITS["damage"] == "refuses":
        leave("damagedFiles", "the index is damaged")
    if not disk.was_empty:
        time.sleep(HABITS["startTime"])
    while True:
        try:
            disk.open()
            break
        except OSError:
            time.sleep(TICK)
    Server(version, disk).run()


if __name__ == "__main__":
    main(*sys.argv[1:])
