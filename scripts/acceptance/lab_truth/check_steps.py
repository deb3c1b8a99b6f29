"""The lab's account of its steps and of the members' exits must match what the toy noticed."""
from collections.abc import Iterator

from .plan import Document
from .run import Disagreement, ReportedStep, Run
from .spans import Span


def has_left_trace(run: Run, step: ReportedStep) -> bool:
    match step.kind:
        case "move-leader" | "add" | "remove" | "operate":
            return bool(run.truth.events("command", during=step.span))
        case "replace" | "corrupt" | "old-disk" | "empty-disk":
            return bool(run.truth.events("start", during=step.span))
        case "upgrade" | "downgrade":
            return run.truth.versions(step.span.start) != run.truth.versions(step.span.end)
    return True


def check_effects(run: Run) -> Iterator[Disagreement]:
    for step in run.steps:
        if step.report["tookEffect"] and not has_left_trace(run, step):
            yield Disagreement(f"idle-{step.kind}-counted", f"{step.report['fault']} at {run.moment(step.span.start)} "
                               "counts as effective, but changed nothing")


def check_other_links(run: Run) -> Iterator[Disagreement]:
    for record in run.truth.events("missedHeartbeat", during=run.load):
        ends = {record["member"], record["sender"]}
        earlier = [step for step in run.steps if step.span.start < record["time"]]
        # A link's own delay may reorder its packets.
        if all(step.kind == "slow" and not ends <= step.members for step in earlier):
            yield Disagreement("packet-dropped", f"at {run.moment(record['time'])}, {record['member']} missed a "
                               f"heartbeat of {record['sender']}, although their link had no fault")


def is_excused(run: Run, exit_record: Document) -> bool:
    """Whether a step certainly explains an exit. A busy machine can cut a member off too."""
    if exit_record["cause"] != "cut-off":
        return exit_record["cause"] != "panic"
    before = Span(exit_record["time"] - 1, exit_record["time"] - 0.5)
    return any(step.kind in ("isolate", "blackhole", "pause") and exit_record["member"] in step.members
               and step.span.overlaps(before) for step in run.steps)


def is_listed(run: Run, exit_record: Document) -> bool:
    """Whether the verdict names an exit: in its list, or as the result of a start on a damaged disk."""
    member = exit_record["member"]
    probes = [probe for step in run.steps if step.span.has(exit_record["time"]) for probe in step.report["probes"]]
    return (any(entry["process"] == member for entry in run.verdict["exits"])
            or any(probe["name"] == member and probe["detail"].startswith("exited with") for probe in probes))


def check_exits(run: Run) -> Iterator[Disagreement]:
    exits = run.truth.events("exit", during=Span(run.epoch, run.end))
    crashes = [violation for violation in run.verdict["violations"] if violation["kind"] == "member-crash"]
    if crashes and all(is_excused(run, record) for record in exits):
        causes = ", ".join(sorted({record["cause"] for record in exits})) or "none"
        yield Disagreement("false-crash", f"the exits were orderly ({causes}), yet: {crashes[0]['sentence']}")
    for record in run.truth.events("exit", during=Span(run.load.start, run.observed.end - 0.5)):
        event = f"{record['member']} exited at {run.moment(record['time'])} ({record['cause']})"
        if record["cause"] == "panic" and not crashes:
            yield Disagreement("missed-crash", f"{event}, which is not among the violations")
        # The lab expects a member to exit while it is being removed.
        is_leaving = any(step.kind in ("remove", "replace") and record["member"] in step.members
                         and step.span.has(record["time"]) for step in run.steps)
        if record["cause"] != "damage" and not is_leaving and not is_listed(run, record):
            yield Disagreement("missed-exit", f"{event}, which is not listed")


CHECKS = [check_effects, check_other_links, check_exits]
