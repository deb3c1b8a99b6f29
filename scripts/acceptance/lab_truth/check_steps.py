"""The lab's account of its steps must match what the toy noticed."""
from collections.abc import Iterator

from .run import Disagreement, ReportedStep, Run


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


CHECKS = [check_effects, check_other_links]
