"""The cluster's state, which every member derives from one shared log.

The order of that log takes the place of a consensus protocol, so the toy is linearizable under any fault.
"""
import json

from .shared import PLAN, Log

LEASE = 1


class State:
    def __init__(self) -> None:
        self.log = Log("state")
        self.reader = open(self.log.path, "rb")
        self.partial_line = b""
        self.members = {f"db{number + 1}" for number in range(PLAN["members"])}
        self.addresses: dict[str, str] = {}
        self.term = 0
        self.leader = ""
        self.successor: str | None = None
        self.renewed_at = 0.0
        self.commits: dict[str, dict] = {}
        self.writes: dict[str, list[tuple[str, dict]]] = {}
        self.lost: set[str] = set()
        # The member whose shard was lost, and the last time at which a leader missed it.
        self.lost_shard: str | None = None
        self.shard_missed_at = 0.0
        self.lock_owner = 0
        self.lock_token = 0
        self.lock_expiry = 0.0
        self.action_count = 0
        # For each token, the sequence number of its last action, or None if the ledger refused that.
        self.last_actions: dict[int, int | None] = {}
        self.refresh()

    def propose(self, event: str, **fields: object) -> None:
        self.log.append(event, **fields)
        self.refresh()

    def refresh(self) -> None:
        *lines, self.partial_line = (self.partial_line + self.reader.read()).split(b"\n")
        for line in lines:
            if line.endswith(b"}"):
                self.apply(json.loads(line))

    def apply(self, record: dict) -> None:
        member = record["member"]
        is_from_leader = member == self.leader and record.get("term") == self.term
        match record["event"]:
            case "address":
                self.addresses[member] = record["address"]
            case "add":
                self.members.add(member)
            case "remove":
                self.members.discard(member)
            case "moveLeader":
                self.successor = member
            case "campaign" if record["term"] == self.term + 1:
                self.term, self.leader, self.successor = record["term"], member, None
                self.renewed_at = record["time"]
            case "renew" if is_from_leader:
                self.renewed_at = record["time"]
            case "commit" if is_from_leader:
                self.commits[record["id"]] = record
                for key, value in record["writes"]:
                    self.writes.setdefault(key, []).append((value, record))
            case "lose":
                self.lost.update(record["ids"])
            case "missShard" if self.lost_shard in (None, record["shard"]):
                self.lost_shard, self.shard_missed_at = record["shard"], record["time"]
            case "lock":
                if record["time"] > self.lock_expiry:
                    self.lock_owner = record["owner"]
                    self.lock_token += 1
                if record["owner"] == self.lock_owner:
                    self.lock_expiry = record["time"] + LEASE
            case "act":
                self.action_count += 1
                is_refused = record["fenced"] and record["token"] < max(self.last_actions, default=0)
                self.last_actions[record["token"]] = None if is_refused else self.action_count
