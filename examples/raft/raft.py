"""Raft's elections and log replication. Messages may be lost, delayed or reordered."""
import hashlib
import json
import random
import time
from typing import Any

from machine import READS, Machine
from storage import Record, Storage

PORT = 7000
HEARTBEAT_SECONDS = 0.1
ENTRIES_PER_MESSAGE = 10
ENTRIES_PER_DIGEST = 16

Address = tuple[str, int]


class Raft:
    def __init__(self, name: str, members: dict[str, str], storage: Storage, bug: str) -> None:
        self.name = name
        self.members = members  # The IP address of each member, by name.
        self.peers = [member for member in members if member != name]
        self.majority = len(members) // 2 + 1
        self.storage = storage
        self.bug = bug
        self.machine = Machine()
        self.role = "follower"
        self.leader: str | None = None
        self.commit_index = 0
        self.applied = hashlib.sha256()  # Of all the entries up to the commit index.
        self.digest: Record = {}  # Its value at the last position that all members report.
        self.votes: dict[str, bool] = {}
        self.next_index: dict[str, int] = {}
        self.match_index: dict[str, int] = {}
        self.waiting: dict[int, Address] = {}  # The client that waits for each index.
        self.outbox: list[tuple[Address, Record]] = []
        self.reset_election_timer()
        self.report(f"loaded state: voted for {storage.vote or 'nobody'}, {self.position()}")

    def report(self, text: str) -> None:
        print(f"term {self.storage.term}: {text}", flush=True)

    def position(self) -> str:
        return f"log ends at index {self.storage.last_index} of term {self.storage.last_term}"

    def send(self, peer: str, kind: str, **fields: Any) -> None:
        message = {"kind": kind, "from": self.name, "term": self.storage.term, **fields}
        self.outbox.append(((self.members[peer], PORT), message))

    def tick(self) -> None:
        """Runs once in each heartbeat interval."""
        if self.role != "leader" and time.monotonic() >= self.election_deadline:
            self.become_candidate()
        for peer in self.peers:
            if self.role == "leader":
                self.replicate(peer)
            elif self.role == "candidate" and peer not in self.votes:
                self.send(peer, "vote", last_index=self.storage.last_index, last_term=self.storage.last_term)

    def on_message(self, message: Record) -> None:
        peer = message["from"]
        is_stale = message["term"] < self.storage.term
        if self.bug == "stale-vote" and message["kind"] == "vote-reply":
            is_stale = False
        if is_stale:
            self.send(peer, "newer-term")
            return
        if message["term"] > self.storage.term:
            self.storage.set_term(message["term"], vote=None)
            self.become_follower(leader=None)
        match message["kind"]:
            case "vote":
                self.on_vote(peer, message)
            case "vote-reply" if self.role == "candidate":
                self.on_vote_reply(peer, message)
            case "append":
                self.on_append(peer, message)
            case "append-reply" if self.role == "leader":
                self.on_append_reply(peer, message)

    # Elections

    def reset_election_timer(self) -> None:
        self.election_deadline = time.monotonic() + random.uniform(0.5, 1.0)

    def become_follower(self, leader: str | None) -> None:
        if self.role == "leader":
            self.reset_election_timer()
            self.waiting.clear()
        self.role, self.leader = "follower", leader
        self.report(f"became follower of {leader}" if leader else "became follower")

    def become_candidate(self) -> None:
        self.role, self.leader = "candidate", None
        self.storage.set_term(self.storage.term + 1, vote=self.name)
        self.votes = {self.name: True}
        self.reset_election_timer()
        self.report(f"became candidate, {self.position()}")

    def on_vote(self, peer: str, message: Record) -> None:
        up_to_date = (message["last_term"], message["last_index"]) >= (self.storage.last_term, self.storage.last_index)
        if self.bug == "no-log-check":
            up_to_date = True
        granted = up_to_date and self.storage.vote in (None, peer)
        if granted:
            self.storage.set_term(self.storage.term, vote=peer)
            self.reset_election_timer()
        self.report(f"{'granted' if granted else 'refused'} vote to {peer}, whose log ends at index "
                    f"{message['last_index']} of term {message['last_term']}; own {self.position()}")
        self.send(peer, "vote-reply", granted=granted)

    def on_vote_reply(self, peer: str, message: Record) -> None:
        self.votes[peer] = message["granted"]
        voters = [member for member, granted in self.votes.items() if granted]
        if len(voters) >= self.majority:
            self.role, self.leader = "leader", self.name
            self.next_index = dict.fromkeys(self.peers, self.storage.last_index + 1)
            self.match_index = dict.fromkeys(self.peers, 0)
            self.report(f"became leader with the votes of {', '.join(voters)}, {self.position()}")

    # Replication

    def replicate(self, peer: str) -> None:
        """Sends the next entries. If they are lost, the peer rejects the message after them."""
        start = self.next_index[peer]
        entries = self.storage.log[start:start + ENTRIES_PER_MESSAGE]
        self.next_index[peer] += len(entries)
        self.send(peer, "append", previous_index=start - 1, previous_term=self.storage.log[start - 1]["term"],
                  entries=entries, commit_index=self.commit_index)

    def on_append(self, peer: str, message: Record) -> None:
        if self.role != "follower" or self.leader is None:
            self.become_follower(leader=peer)
        self.reset_election_timer()
        previous = message["previous_index"]
        if self.bug == "unchecked-commit":
            self.commit(min(message["commit_index"], self.storage.last_index))
        if not self.storage.has(previous, message["previous_term"]):
            retry_after = min(self.storage.last_index, max(0, previous - ENTRIES_PER_MESSAGE))
            self.send(peer, "append-reply", accepted=False, index=retry_after)
            return
        for entry in message["entries"]:
            if self.storage.has(entry["index"], entry["term"]) and self.bug != "blind-truncate":
                continue
            if entry["index"] <= self.storage.last_index:
                if self.bug == "never-truncates":
                    return
                self.report(f"truncated entries {entry['index']} to {self.storage.last_index}, which conflict with "
                            f"those of {peer}; commit index is {self.commit_index}")
            self.storage.put(entry)
        matched = previous + len(message["entries"])
        self.commit(min(message["commit_index"], matched))
        self.send(peer, "append-reply", accepted=True, index=matched)

    def on_append_reply(self, peer: str, message: Record) -> None:
        if message["accepted"]:
            self.match_index[peer] = max(self.match_index[peer], message["index"])
            self.advance_commit_index()
        else:
            self.next_index[peer] = min(self.next_index[peer], message["index"] + 1)

    def advance_commit_index(self) -> None:
        stored = sorted([self.storage.last_index, *self.match_index.values()], reverse=True)
        index = stored[self.majority - 1]
        # An entry of an earlier term can still be replaced, even if a majority has it.
        if self.storage.has(index, self.storage.term) or self.bug == "old-term-commit":
            self.commit(index)

    def commit(self, index: int) -> None:
        for entry in self.storage.log[self.commit_index + 1:index + 1]:
            self.commit_index = entry["index"]
            result = self.machine.apply(entry["command"])
            self.applied.update(json.dumps(entry, sort_keys=True).encode())
            if self.commit_index % ENTRIES_PER_DIGEST == 0:
                self.digest = {"position": self.commit_index, "digest": self.applied.hexdigest()[:16]}
            client = self.waiting.pop(entry["index"], None)
            if client:
                self.acknowledge(client, entry["command"], entry["index"], result)

    # Clients

    def on_request(self, client: Address, request: Record) -> None:
        if request["op"] == "role":
            self.answer(client, request, outcome="ok", role=self.role, term=self.storage.term, **self.digest)
        elif request["op"] == "commit-index":
            self.answer(client, request, outcome="ok", index=self.commit_index)
        elif self.role != "leader":
            redirect = self.members[self.leader] if self.leader else None
            self.answer(client, request, outcome="fail", error="not the leader", redirect=redirect)
        elif self.bug == "local-reads" and request["op"] in READS and self.has_committed_in_term():
            self.acknowledge(client, request, self.commit_index, self.machine.apply(request))
        else:
            self.propose(client, request)

    def has_committed_in_term(self) -> bool:
        return self.storage.has(self.commit_index, self.storage.term)

    def propose(self, client: Address, request: Record) -> None:
        index = self.storage.last_index + 1
        self.storage.put({"index": index, "term": self.storage.term, "command": request})
        if self.bug == "early-ack" and request["op"] in ("write", "add"):
            self.acknowledge(client, request, index, {})
        else:
            self.waiting[index] = client
        for peer in self.peers:
            self.replicate(peer)

    def acknowledge(self, client: Address, request: Record, index: int, result: Record) -> None:
        self.answer(client, request, outcome="ok", note=f"index {index}, term {self.storage.term}", **result)

    def answer(self, client: Address, request: Record, **fields: Any) -> None:
        self.outbox.append((client, {"id": request["id"], "member": self.name, **fields}))
