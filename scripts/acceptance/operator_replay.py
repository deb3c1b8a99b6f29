"""Replays the observations that the lab has logged, and compares the planner's steps with what systemd has done."""
import dataclasses
import pathlib
import subprocess

from operator_site import Site, require, shell

# The steps that end a member's process.
STOPS = ("stop", "restart", "replace", "remove")


@dataclasses.dataclass(frozen=True)
class Step:
    verb: str
    members: tuple[str, ...]


def replay(log: pathlib.Path) -> list[Step]:
    """Returns the planner's steps for the observations in a log, and deletes that."""
    if not log.exists():
        return []
    lines = log.read_text()
    log.unlink()
    result = subprocess.run(["tern-replan"], input=lines, capture_output=True, text=True, check=False)
    require(result.returncode == 0, f"the planner chooses other steps than {log} has: {result.stderr[:2000]}")
    return [Step(verb, tuple(members)) for verb, *members in map(str.split, result.stdout.splitlines())]


def invocations(site: Site) -> dict[str, str]:
    """The invocation ID of each member whose unit is active."""
    found = {}
    for member in site.reachable:
        output = shell(member.host, f"systemctl show -p ActiveState,InvocationID {member.unit}")
        properties = dict(line.split("=", 1) for line in output.splitlines())
        if properties["ActiveState"] == "active":
            found[member.name] = properties["InvocationID"]
    return found


class StepCheck:
    """Compares the set of members whose processes a command has ended with those in the planner's steps."""

    def __init__(self, site: Site) -> None:
        self.site = site
        self.count = 0
        self.before: dict[str, str] = {}
        # The steps of commands that have failed or were killed, which a later command may complete.
        self.unfinished: list[Step] = []

    def new_steps(self) -> list[Step]:
        logs = sorted(pathlib.Path("/srv").glob("*/tern/clusters/c/steps.jsonl"))
        steps = [step for log in logs for step in replay(log)]
        self.count += len(steps)
        return steps

    def begin(self) -> None:
        self.unfinished += self.new_steps()
        self.before = invocations(self.site)

    def check_nothing_happened(self) -> None:
        after = invocations(self.site)
        require(self.before.items() <= after.items(), "a dry run has stopped a member")
        require(not self.new_steps(), "a dry run has performed a step")

    def check_success(self, stops_all: bool) -> None:
        steps, after = self.new_steps(), invocations(self.site)
        ended = {name for name, invocation in self.before.items() if after.get(name) != invocation}
        planned = self.stopped_by(steps)
        require(planned & set(self.before) <= ended, f"the steps are {steps}, but only {ended} were stopped")
        allowed = planned | self.stopped_by(self.unfinished)
        require(stops_all or ended <= allowed, f"{ended} were stopped, but the steps are {steps}")

    def stopped_by(self, steps: list[Step]) -> set[str]:
        if any(step.verb == "restore" for step in steps):
            return set(self.before)
        return {name for step in steps if step.verb in STOPS for name in step.members}
