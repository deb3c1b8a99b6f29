"""Performs requests, with the drawn defect. Each key has a list of values, and a register is the last of them."""
import os

from .disk import Disk
from .election import Election
from .shards import RETURN_TIME, SHARD_ERROR, shard_of
from .shared import DEFECT, HABITS, NAME, PLAN, note, true_time
from .state import State

# A defect of writes affects one in so many.
DEFECT_PERIOD = 7
# The kinds of write that a dead leader can leave locked. Their workloads have another kind.
LOCKED_KINDS = ("cas", "insert")


class Unavailable(Exception):
    """The request had no effect, because the member knows no leader, or the key's shard is down."""


class Store:
    def __init__(self, state: State, disk: Disk, election: Election, version: str) -> None:
        self.state = state
        self.disk = disk
        self.election = election
        self.version = version
        self.started_at = true_time()
        self.count = 0
        self.is_behind = False
        if DEFECT in ("no-sync", "unsynced-snapshot") and not disk.was_empty:
            own = {commit["id"] for commit in state.commits.values() if commit["member"] == NAME}
            if missing := own - disk.ids - state.lost:
                state.propose("lose", ids=sorted(missing))
        if DEFECT == "upgrade-hides-data" and version == "2":
            note("hide", ids=[commit["id"] for commit in state.commits.values() if self.hides(commit)])

    def copy_commits(self) -> None:
        missing = self.state.commits.keys() - self.disk.ids
        # A restart or its own election ends the defect.
        is_behind = bool(missing) and DEFECT == "stuck-follower" and self.election.has_rejoined
        if is_behind != self.is_behind:
            self.is_behind = is_behind
            note("stuck" if is_behind else "unstuck")
        if missing and not is_behind:
            self.disk.store(sorted(missing))

    def hides(self, commit: dict) -> bool:
        match DEFECT:
            case "upgrade-hides-data":
                return commit["version"] < self.version
            case "stale-reads":
                return not self.election.is_connected and commit["time"] > self.election.contact
        return False

    def values(self, key: str) -> list[str]:
        writes = [write for write in self.state.writes.get(key, []) if write[1]["id"] not in self.state.lost]
        is_old = bool(writes) and writes[-1][1]["time"] < self.started_at
        if DEFECT == "unreadable-after-restart" and is_old and not self.disk.was_empty and not self.election.leads:
            raise OSError("checksum mismatch")
        shown = [value for value, commit in writes if not self.hides(commit)]
        if len(shown) < len(writes):
            note("defect", effect="stale" if DEFECT == "stale-reads" else "hidden", key=key)
        return shown

    def perform(self, request: dict) -> dict:
        steps = request.get("steps", [request])
        is_read = all(step["op"] in ("read", "list", "readList") for step in steps)
        if not self.election.leads and not (is_read and DEFECT == "stale-reads"):
            if not self.election.follows:
                raise Unavailable
            if not is_read or HABITS["client"] == "follows-leader":
                return {"outcome": "fail", "error": "not the leader", "to": self.state.addresses[self.state.leader]}
        answer: dict = {"outcome": "ok", "member": NAME, "term": self.state.term}
        writes: list[tuple[str, str]] = []
        for step in steps:
            self.admit(step)
            self.evaluate(step, answer, writes)
        if writes:
            answer.update(self.commit(writes))
        return answer

    def admit(self, step: dict) -> None:
        """Refuses a request that the defect affects."""
        if DEFECT == "locks-one-kind" and self.state.term > 1 and step["op"] in LOCKED_KINDS:
            note("locked", op=step["op"])
            raise OSError("locked by a dead coordinator")
        shard = self.state.lost_shard
        if shard and shard == shard_of(step["key"], PLAN["members"]):
            if DEFECT == "loses-shard":
                note("shardRefusal", key=step["key"])
                raise OSError(SHARD_ERROR)
            if true_time() - self.state.shard_missed_at < RETURN_TIME:
                note("shardRefusal", key=step["key"])
                raise Unavailable

    def evaluate(self, step: dict, answer: dict, writes: list[tuple[str, str]]) -> None:
        key = step["key"]
        match step["op"]:
            case "read":
                answer["value"] = [None, *self.values(key)][-1]
            case "list":
                answer["values"] = self.values(key)
            case "cas":
                answer["matched"] = [None, *self.values(key)][-1] == step["expected"]
            case "readList":
                own = [value for written, value in writes if written == key]
                answer.setdefault("values", []).append(self.values(key) + own)
            case "append":
                answer.setdefault("values", []).append(None)
        if "value" in step and answer.get("matched", True):
            writes.append((key, step["value"]))

    def commit(self, writes: list[tuple[str, str]]) -> dict:
        self.count += 1
        commit = f"{NAME}-{os.getpid()}-{self.count}"
        # These defects need a change of the leader, so some runs never trigger them.
        defect = DEFECT if self.state.term > 1 and self.count % DEFECT_PERIOD == 0 else None
        self.disk.store([commit])
        answer = {"commit": commit}
        if defect == "drops-writes":
            self.state.propose("lose", ids=[commit])
        elif defect == "applies-twice":
            note("defect", effect="duplicate", key=writes[0][0])
            writes = writes * 2
        elif defect == "applies-refused-writes":
            note("defect", effect="refused", key=writes[0][0])
            answer.update(outcome="fail", error="rolled back")
        self.state.propose("commit", id=commit, term=self.election.term, version=self.version, writes=writes)
        if commit not in self.state.commits:
            raise Unavailable
        return answer
