"""Everything that a seed decides, and the cluster and experiment files for it."""
import dataclasses
import json
import pathlib
import sys
import time
from typing import Any

from .spans import Span

Document = dict[str, Any]
PACKAGE = pathlib.Path(__file__).resolve().parent

# The first value of each habit is the plainest.
HABITS: dict[str, list[Any]] = {
    "writes": ["fsync", "fdatasync", "o-dsync", "mapping"],
    "status": ["none", "renamed", "renamed-from-outside"],
    "volume": [False, False, False, True],
    "checkpointsAtStop": [False, True],
    "damage": ["repairs", "refuses", "exits-later"],
    "startTime": [0, 0.3, 1.2],
    "warmUp": [0, 0, 2],
    "electionTimeout": [0.9, 1.5, 2.2],
    "demotion": ["follows", "keeps-claim", "exits"],
    "client": ["redirects-writes", "follows-leader", "keeps-to-member"],
    "refusal": ["refuses", "hangs", "aborts"],
    "timeoutText": ["timed out", "Read timed out", "error 110"],
    "role": ["client", "client", "client", "command", "none"],
    "roleFails": [False, False, False, False, True, "often"],
    "reportsTerms": [False, True],
    "namesServer": [False, True, True],
    "declaresQuorum": [False, True],
    "alarm": [None, None, None, "panic", "precondition", "address", "traceback"],
    "startScript": [None, None, None, "waits", "forwards", "forwards"],
    # The command `caughtUp` is `true`, asks the member, or is missing.
    "catchUpCheck": ["trusts", "asks", "asks", "none"],
}
# Those of the experiment, none of which changes a true outage.
LOAD_HABITS: dict[str, list[Any]] = {
    "clients": [2, 2, 1, 1, 3, 5],
    "keys": [3, 3, 1, 1000],
    "clientTimeout": [0.5, 0.5, 1, 4],
    "canary": [True, True, False],
    "rate": [20, 20, 20, 50],
}
# The situations that the key `exits` can name.
SITUATIONS = ("stopped", "cutOff", "removed", "deposed", "diskError", "damagedFiles")
# An assessment draws none of these, because one crash would settle all its answers.
EXIT_HABITS: dict[str, list[Any]] = {
    "declaration": ["default", "default", "right", "right", "empty"],
    # The exits on purpose, besides those of `damage` and `demotion`.
    "stop": ["succeeds", "succeeds", "raises", "exits"],
    "linkLoss": ["stays", "stays", "stays", "stays", "exits"],
    "removal": ["stays", "exits"],
    "diskError": ["retries", "exits"],
    "reloads": [False] * 7 + [True],
    "leavesWith": [1, 1, 3, 3, 0, "panic"],
    "restartDelay": [0.1, 0.5, 2],
    # The cause of the one exit by accident.
    "accident": [None] * 14 + [*SITUATIONS, "stopped", "cutOff", "lostPeer", "newRelease", "nothing", "nothing"],
    "crashesWith": [1, 1, "SIGSEGV", "SIGPIPE", "exception", "exception", "panic"],
}
# Those of a user-defined workload. A broken checker's findings must not count.
BROKEN_CHECKERS = ("checker-crashes", "checker-hangs", "checker-is-silent", "checker-cites-nothing")
OWN_HABITS: dict[str, list[Any]] = {
    "flaw": ["none"] * 8 + [*BROKEN_CHECKERS, "checker-cannot-decide", "checker-trusts-unknown",
                            "generator-dies", "generator-stalls"],
    "asksGenerator": [False, True],
}
CLOCK_OFFSET = time.time() - time.monotonic()
UNRELATED_MEMBER = "metrics1"
LIMITS_OF_LEADERS = ("newLeaderWithin", "elections", "leaderOverlap")
# Those of the commands `add` and `remove`, in plans with operations during faults.
CHANGE_HABITS: dict[str, list[Any]] = {
    "changeNeedsAll": [False, True],
    "changeAnswer": ["succeeds", "succeeds", "fails", "fails", "hangs"],
}
PLAIN_HABITS = {name: values[0]
                for name, values in (HABITS | LOAD_HABITS | EXIT_HABITS | CHANGE_HABITS | OWN_HABITS).items()}
OPERATIONS_DURING_FAULTS = ("add", "remove", "replace", "upgrade", "downgrade", "restart")


@dataclasses.dataclass(frozen=True)
class Step:
    fault: str
    # Seconds since the previous step's start, or in a sequential schedule since its end.
    delay: float = 1
    length: float = 0

    @property
    def kind(self) -> str:
        return self.fault.split()[0]


@dataclasses.dataclass(frozen=True)
class Plan:
    seed: int = 1
    way: str = "run"
    mix: str = "plain"
    members: int = 3
    defect: str | None = None
    habits: Document = dataclasses.field(default_factory=PLAIN_HABITS.copy)
    workload: str = "set"
    allows_stale_reads: bool = False
    promises_isolation: bool = False
    # Seconds, a share for failedRequests, or a number for elections.
    limits: dict[str, float] = dataclasses.field(default_factory=dict)
    is_sequential: bool = True
    steps: tuple[Step, ...] = ()
    interrupt_after: float = 0
    freezes_lab: bool = False

    @classmethod
    def read(cls, path: pathlib.Path) -> "Plan":
        document = json.loads(path.read_text())
        steps = tuple(Step(**step) for step in document["steps"])
        return cls(**{**document, "steps": steps, "habits": PLAIN_HABITS | document["habits"]})

    def __str__(self) -> str:
        steps = (", then " if self.is_sequential else ", with ").join(step.fault for step in self.steps)
        workload = f"own ({self.habits['flaw']})" if self.workload == "own" else self.workload
        system = f"{workload} on {self.members}, {self.defect or 'no defect'}"
        return f"{self.way}, {self.mix}, {system}: {steps or 'no schedule'}"

    def write(self, folder: pathlib.Path) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "plan.json").write_text(json.dumps(dataclasses.asdict(self)))
        (folder / "cluster.yaml").write_text(json.dumps(self.cluster(folder)))
        (folder / "experiment.yaml").write_text(json.dumps(self.experiment(folder)))

    @property
    def isolation(self) -> str:
        return "serializable" if self.allows_stale_reads else "strict"

    @property
    def asks_members(self) -> bool:
        """Whether the command `caughtUp` can tell that a member is behind."""
        return self.mix == "operations" or self.habits["catchUpCheck"] == "asks"

    def server(self, version: str) -> list[str]:
        script = [f"{PACKAGE}/toy/start.sh", self.habits["startScript"]] if self.habits["startScript"] else []
        if self.habits["volume"]:
            return ["unshare", "-rm", f"{PACKAGE}/toy/volume.sh", *script, *program("server", version)]
        return [*script, *program("server", version, "{dataDirectory}")]

    def intended_exits(self) -> list[str]:
        """The situations in which the toy leaves on purpose."""
        habits = self.habits
        leaves = {
            "stopped": habits["stop"] == "exits", "cutOff": "exits" in (habits["demotion"], habits["linkLoss"]),
            "removed": habits["removal"] == "exits", "deposed": habits["demotion"] == "exits",
            "diskError": habits["diskError"] == "exits", "damagedFiles": habits["damage"] != "repairs",
        }
        return [name for name in SITUATIONS if leaves[name]]

    def declared_exits(self) -> list[Document]:
        """The value of the key `exits`."""
        manner = self.habits["leavesWith"]
        situations = [name for name in self.intended_exits() if manner or name == "damagedFiles"]
        if self.habits["declaration"] != "right" or not situations:
            return []
        if manner == "panic":
            return [{"status": [2], "when": situations, "panics": True}]
        return [{"status": [manner or 1], "when": situations}]

    def restart_policy(self) -> str | None:
        habits = self.habits
        may_exit = set(self.intended_exits()) - {"stopped", "damagedFiles"}
        if habits["reloads"] or habits["accident"] or (may_exit and habits["leavesWith"] == 0):
            return "always"
        return "on-failure" if may_exit or self.defect == "panics-on-rejoin" else None

    def cluster(self, folder: pathlib.Path) -> Document:
        maintenance = {
            "add": program("admin", "add"), "remove": program("admin", "remove"),
            "upgrade": self.server("2"), "operations": {"checkpoint": program("admin", "checkpoint")}, "timeout": "10s",
        }
        if self.mix == "operations":
            maintenance["members"] = program("admin", "members")
        if self.asks_members:
            maintenance["caughtUp"] = program("admin", "caughtUp")
        elif self.habits["catchUpCheck"] == "trusts":
            maintenance["caughtUp"] = ["true"]
        service = {
            "name": "db", "members": self.members, "command": self.server("1"), "maintenance": maintenance,
            "ready": {"output": "listening", "timeout": "15s"}, **place(folder),
        }
        if self.habits["role"] != "none":
            service["role"] = "client" if self.habits["role"] == "client" else [f"{PACKAGE}/toy/role.sh"]
            if self.habits["reportsTerms"]:
                service["terms"] = True
            maintenance["moveLeader"] = program("admin", "moveLeader")
        if policy := self.restart_policy():
            service["restart"] = policy
        if self.habits["declaration"] != "default":
            service["exits"] = self.declared_exits()
        if self.habits["declaresQuorum"]:
            service["quorum"] = "majority"
        services = [service]
        if any(UNRELATED_MEMBER in step.fault for step in self.steps):
            services.append({"name": "metrics", "members": 1, "command": ["sleep", "9999"]})
        system = {"name": "toy", "client": program("client"), "services": services, **place(folder)}
        if self.way in ("search", "assessment"):
            system["promises"] = self.promises()
        return {
            "apiVersion": "tern/v1", "kind": "Cluster", "name": "toy", "system": system,
            "systemd": {"restartDelay": milliseconds(self.habits["restartDelay"])},
        }

    def promises(self) -> Document:
        promises = {"linearizable": not self.allows_stale_reads, "failoverTime": "3s"}
        if self.workload not in ("none", "own"):
            promises["workloads"] = [self.workload]
        if self.promises_isolation or self.workload == "append":
            promises["isolation"] = self.isolation
        return promises

    def times(self) -> list[Span]:
        """When each step is due, from the start of the load."""
        spans = []
        start = end = 0.5
        for step in self.steps:
            start = (end if self.is_sequential else start) + step.delay
            end = start + step.length
            spans.append(Span(start, end))
        return spans

    def schedule(self) -> list[Document]:
        entries = []
        for step, span in zip(self.steps, self.times(), strict=True):
            entry: Document = {"at": milliseconds(span.start), "fault": step.fault}
            if step.length:
                entry["for"] = milliseconds(step.length)
            if self.mix == "operations" and step.kind in OPERATIONS_DURING_FAULTS:
                entry["duringFaults"] = True
            entries.append(entry)
        return entries

    def experiment(self, folder: pathlib.Path) -> Document:
        end = max((span.end for span in self.times()), default=0.5)
        experiment = {
            "apiVersion": "tern/v1", "kind": "Experiment", "cluster": "cluster.yaml", "seed": self.seed,
            "duration": milliseconds(end + 1.5), "sequential": self.is_sequential, "schedule": self.schedule(),
            **self.load(),
        }
        if self.mix == "program":
            experiment["program"] = {
                "command": program("lock"), "instances": 2, "ready": {"output": "started"}, **place(folder),
            }
            experiment["expectations"]["exclusive"] = True
        return experiment

    def load(self) -> Document:
        """The experiment's keys for the workload and its expectations."""
        if self.workload == "none":
            return {"workload": "none", "expectations": {}}
        expectations: Document = {name: limit_value(name, limit) for name, limit in self.limits.items()}
        load = {name: self.habits[name] for name in ("rate", "clients", "canary")}
        load |= {"clientTimeout": milliseconds(self.habits["clientTimeout"]), "expectations": expectations}
        if self.workload == "own":
            # The load begins only after a write of one of its own clients, so one of them must reach the leader.
            if self.habits["client"] == "keeps-to-member":
                load["clients"] = self.members
            return {"workload": self.own_workload(), **load}
        if self.workload == "append":
            expectations["isolation"] = self.isolation
        else:
            expectations["linearizable"] = not self.allows_stale_reads
        # A transaction needs two keys.
        keys = max(self.habits["keys"], 2 if self.workload == "append" else 1)
        size = {"writesPerKey": 20} if self.workload == "set" else {"keys": keys}
        return {"workload": {"kind": self.workload, **size}, **load}

    def own_workload(self) -> Document:
        flaw, is_asked = self.habits["flaw"], self.habits["asksGenerator"]
        return {
            "kind": "own", "directory": str(PACKAGE), "answers": is_asked,
            "generate": program("workload", "generate", flaw, str(is_asked)),
            "check": program("workload", "check", flaw), "checkTimeout": "5s",
            "final": [{"op": "list", "key": key, "readOnly": True} for key in ("s0", "s1", "s2")],
        }


def place(folder: pathlib.Path) -> Document:
    return {"directory": str(PACKAGE), "environment": {"TOY_HOME": str(folder), "TOY_CLOCK_OFFSET": str(CLOCK_OFFSET)}}


def program(module: str, *arguments: str) -> list[str]:
    # A run starts dozens of clients, so they skip the site packages.
    return [sys.executable, "-SE", "-m", f"toy.{module}", *arguments]


def limit_value(name: str, limit: float) -> str | int:
    if name == "elections":
        return int(limit)
    return f"{limit:.0%}" if name == "failedRequests" else milliseconds(limit)


def milliseconds(seconds: float) -> str:
    return f"{round(seconds * 1000)}ms"
