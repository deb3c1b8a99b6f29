"""Replays the observations that the lab has logged, and compares the planner's steps with what systemd has done."""
import dataclasses
import pathlib
import subprocess
import time

from operator_journal import Job, requested_jobs
from operator_site import Member, Site, require, shell

# What each step of the planner asks of systemd, for each of its members.
JOBS = {
    "start": ["start"],
    "stop": ["stop"],
    "restart": ["stop", "start"],
    "add": ["start"],
    "promote": [],
    "remove": ["stop"],
    # The second of two voters must run to be removed.
    "replace": ["start", "stop", "start"],
    "restore": ["stop", "start"],
}


@dataclasses.dataclass(frozen=True)
class Step:
    verb: str
    members: tuple[str, ...]

    def __repr__(self) -> str:
        return " ".join((self.verb, *self.members))


def replay(log: pathlib.Path) -> list[Step]:
    """Returns the planner's steps for the observations in a log, and deletes that."""
    if not log.exists():
        return []
    lines = log.read_text()
    log.unlink()
    result = subprocess.run(["tern-replan"], input=lines, capture_output=True, text=True, check=False)
    require(result.returncode == 0, f"the planner chooses other steps than {log} has: {result.stderr[:2000]}")
    return [Step(verb, tuple(members)) for verb, *members in map(str.split, result.stdout.splitlines())]


def stages(steps: list[Step]) -> list[set[Job]]:
    """The jobs of the steps in their order. Those of one stage may come in any order."""
    return [{Job(verb, name) for name in step.members} for step in steps for verb in JOBS[step.verb]]


def check_order(jobs: list[Job], steps: list[Step]) -> None:
    """Each job needs a place of its own in the steps, and none before that of an earlier job."""
    remaining = stages(steps)
    for job in jobs:
        while remaining and job not in remaining[0]:
            remaining.pop(0)
        require(remaining, f"the steps {steps} have no place for '{job}' among systemd's jobs {jobs}")
        remaining[0].remove(job)


def members_to(verb: str, steps: list[Step]) -> set[str]:
    return {name for step in steps if verb in JOBS[step.verb] for name in step.members}


@dataclasses.dataclass(frozen=True)
class Units:
    """The members' units at one moment."""
    # The invocation ID of each member whose unit is active.
    active: dict[str, str]
    # The members that neither run, nor are about to.
    down: set[str]

    @staticmethod
    def read(site: Site) -> "Units":
        units = Units({}, set())
        for host in {member.host for member in site.reachable}:
            members = [member for member in site.reachable if member.host == host]
            output = shell(host, f"systemctl show -p ActiveState,InvocationID {' '.join(m.unit for m in members)}")
            for member, lines in zip(members, output.split("\n\n"), strict=True):
                properties = dict(line.split("=", 1) for line in lines.splitlines())
                if properties["ActiveState"] == "active":
                    units.active[member.name] = properties["InvocationID"]
                elif properties["ActiveState"] in ("inactive", "failed"):
                    units.down.add(member.name)
        return units


class StepCheck:
    """Compares what systemd has done during a command with the planner's steps."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.count = 0
        self.before = Units({}, set())
        self.begun = 0.0
        # The members before the command, which may remove some.
        self.members: list[Member] = []
        # The steps of commands that have failed or were killed, which a later command may complete.
        self.unfinished: list[Step] = []

    @property
    def everybody(self) -> tuple[str, ...]:
        return tuple(member.name for member in self.members)

    def new_steps(self) -> list[Step]:
        logs = sorted(pathlib.Path("/srv").glob("*/tern/clusters/c/steps.jsonl"))
        # A restore names no members.
        steps = [Step(step.verb, step.members or self.everybody) for log in logs for step in replay(log)]
        self.count += len(steps)
        return steps

    def jobs(self) -> list[Job]:
        hosts: dict[str, dict[str, str]] = {}
        for member in (*self.members, *self.site.reachable):
            hosts.setdefault(member.host, {})[member.unit] = member.name
        return requested_jobs(hosts, self.begun)

    def begin(self) -> None:
        self.members = self.site.reachable
        self.unfinished += self.new_steps()
        self.before = Units.read(self.site)
        self.begun = time.time()

    def check_nothing_happened(self) -> None:
        after = Units.read(self.site)
        require(self.before.active.items() <= after.active.items(), "a dry run has stopped a member")
        require(not self.new_steps(), "a dry run has performed a step")
        check_order(self.jobs(), self.unfinished)

    def check_unfinished(self) -> None:
        jobs = self.jobs()
        self.unfinished += self.new_steps()
        check_order(jobs, self.unfinished)

    def check_success(self) -> None:
        # A step is logged before it is performed, so the log is read last.
        after, jobs = Units.read(self.site), self.jobs()
        steps = self.new_steps()
        allowed = self.unfinished + steps
        check_order(jobs, allowed)

        ended = {name for name, invocation in self.before.active.items() if after.active.get(name) != invocation}
        spared = members_to("stop", steps) & set(self.before.active) - ended
        require(not spared, f"the steps are {steps}, but {spared} were not stopped")
        require(ended <= members_to("stop", allowed), f"{ended} were stopped, but the steps are {steps}")
        last_verbs = {job.member: job.verb for stage in stages(steps) for job in stage}
        left_down = {name for name in after.down if last_verbs.get(name) == "start"}
        require(not left_down, f"the steps are {steps}, but {left_down} were not started")
