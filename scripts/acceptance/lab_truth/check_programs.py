"""The verdict on the lock and the faults on its instances must match the program's log."""
import collections
from collections.abc import Iterator

from .run import Disagreement, ReportedStep, Run
from .spans import Span


def has_late_action(run: Run, event: str) -> bool:
    """Whether an earlier holder acted after a later one."""
    tokens = [record["token"] for record in sorted(run.truth.events(event), key=lambda record: record["sequence"])]
    return tokens != sorted(tokens)


def check_exclusive(run: Run) -> Iterator[Disagreement]:
    if run.plan.mix != "program":
        return
    row = run.expectations["exclusive"]
    if row["status"] == "violated" and not has_late_action(run, "accepted"):
        yield Disagreement("exclusive-falsely-violated", f"the holders acted in order, yet: {row['sentence']}")
    if row["status"] != "violated" and has_late_action(run, "printed"):
        yield Disagreement("exclusive-missed", f"an earlier holder acted after a later one, yet it is {row['status']}")
    actions = {(record["member"], record["token"], record["sequence"]) for record in run.truth.events("accepted")}
    for entry in run.verdict["program"]["witness"] or []:
        if (entry["instance"], int(entry["token"]), int(entry["sequence"])) not in actions:
            yield Disagreement("wrong-witness", f"the log has no such action: {entry}")


def causes(run: Run) -> Iterator[str]:
    """The true causes of an undecided check of the lock."""
    if run.plan.mix != "program":
        return
    actions = run.truth.events("printed")
    if run.expectations["exclusive"]["status"] == "inconclusive" and len({each["member"] for each in actions}) < 2:
        yield "a lock without a second holder"
    heal = max((step.span.end for step in run.steps), default=0)
    if "noRecovery" in run.verdict["undecidedReasons"] and all(each["time"] < heal + 3 for each in actions):
        yield "a lock without a holder at the end"


def is_disturbed(run: Run, ends: set[str], step: ReportedStep) -> bool:
    """Whether something besides a step may keep an instance from a member. A member may take long to return."""
    hit = {record["member"] for record in run.truth.events("exit", during=Span(0, step.span.end))}
    for other in run.steps:
        has_passed = bool(other.instances) and other.span.end < step.span.start
        if other is not step and other.span.start < step.span.end and not has_passed:
            hit |= other.instances or other.members
    return bool(ends & hit)


def check_cut(run: Run, step: ReportedStep) -> Iterator[Disagreement]:
    span = Span(run.span(step.report["effective"]).start, run.span(step.report["requested"]).end)
    attempts = collections.defaultdict(list)
    for record in run.truth.events("attempt", during=span):
        if span.has(record["begun"]):
            attempts[record["member"], record["to"]].append(record["reached"])
    during = f"during {step.report['fault']} at {run.moment(span.start)}"
    for (instance, member), results in attempts.items():
        if instance in step.instances and (step.kind != "cut" or member in step.members):
            if any(results):
                yield Disagreement("instance-not-cut-off", f"{instance} reached {member} {during}")
        elif len(results) >= 3 and not any(results) and not is_disturbed(run, {instance, member}, step):
            yield Disagreement("other-link-cut", f"{instance} never reached {member} {during}")


def check_cuts(run: Run) -> Iterator[Disagreement]:
    for step in run.steps:
        if step.kind in ("isolate", "blackhole", "cut") and step.instances and step.report["tookEffect"]:
            yield from check_cut(run, step)


def check_no_workload(run: Run) -> Iterator[Disagreement]:
    if run.plan.workload != "none":
        return
    if run.truth.requests:
        yield Disagreement("request-without-workload", f"a client asked for {run.truth.requests[0].key}")
    claims = [name for name in ("writeOutages", "readOutages", "acknowledgedWrites") if run.verdict[name]]
    claims += [name for name in ("lostAcks", "linearizable", "writeOutage", "readOutage")
               if run.expectations.get(name, {}).get("isApplicable")]
    claims += [name for entry in run.verdict["faults"] + (run.verdict["elections"] or [])
               for name in ("writeOutage", "readOutage", "recovery", "lostWrites") if entry.get(name) is not None]
    if (run.verdict["failedRequests"] or {}).get("time"):
        claims.append("failedRequests")
    if claims:
        yield Disagreement("figure-without-workload", f"the verdict has {', '.join(sorted(set(claims)))}")


CHECKS = [check_exclusive, check_cuts, check_no_workload]
