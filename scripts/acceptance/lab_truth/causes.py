"""Looks in the toy's log for a true cause of an Inconclusive verdict."""
import re
from collections.abc import Iterator

from . import check_coverage, check_data, check_own, check_programs, figures, service
from .check_exits import Due, due, is_undeclared_error
from .check_steps import has_left_trace
from .plan import LIMITS_OF_LEADERS
from .quorum import SILENCING_KINDS
from .run import ReportedStep, Run
from .spans import Span


def has_operation_after_load(run: Run) -> bool:
    """Whether an operation outlasted the load, and still started members or ran the toy's commands."""
    late_parts = [Span(run.load.end, step.span.end) for step in run.steps if step.is_operation]
    return any(part.length > 0.5 and run.truth.events("command", "start", "caughtUp", during=part)
               for part in late_parts)


def is_hidden_from_clients(run: Run, name: str, limit: float) -> bool:
    """Whether the clients saw a time that may exceed a limit, and did not keep asking every member during it."""
    if name == "writeOutage":
        spans = figures.gaps(run, of_writes=True)
    elif name == "recoveryWithin":
        spans = [Span(step.span.end, step.span.end + figures.recovery(run, step).most) for step in run.steps]
    else:
        return False
    return any(span.length + figures.OUTAGE_TOLERANCE > limit and service.was_unasked(run, span.within(run.observed))
               for span in spans)


def limit_causes(run: Run) -> Iterator[str]:
    for name, limit in run.plan.limits.items():
        if run.expectations[name]["status"] != "inconclusive":
            continue
        least, most = figures.limited_figure(run, name)
        if least <= limit <= most:
            yield "a figure near its limit"
        if is_hidden_from_clients(run, name, limit):
            yield "a member without requests"
        if name in ("writeOutage", "recoveryWithin", "newLeaderWithin") and run.truth.events("shardRefusal", "locked"):
            yield "a member that served only some requests"
        if name == "failedRequests" and has_operation_after_load(run):
            yield "an operation after the load"
        if name in LIMITS_OF_LEADERS and run.truth.events("roleFailure", during=run.observed):
            yield "an unknown role"


def delay_causes(run: Run) -> Iterator[str]:
    """A long delay of the lab counts if the generator or the toy stood still too."""
    for delay in run.lab_delays:
        if delay.length >= 0.5:
            if delay.covered_by(run.stalls) > 0.1 or not run.truth.events("lead", during=delay.widened(-0.15)):
                yield "a busy machine"


def can_reach_files(run: Run, kind: str) -> bool:
    """Whether the toy makes the calls through which a disk fault acts."""
    writes = run.plan.habits["writes"]
    if kind in ("slow-disk", "failed-sync"):
        return writes != "o-dsync" and run.plan.defect != "no-sync"
    return kind not in ("full-disk", "power-loss") or writes != "mapping"


def failed_step_causes(run: Run, step: ReportedStep) -> Iterator[str]:
    others = [other for other in run.steps if other is not step and other.members & step.members]
    if run.plan.mix != "operations" and any(other.span.overlaps(step.span) for other in others):
        yield "overlapping steps"
    if not can_reach_files(run, step.kind):
        yield "a disk fault that the toy's calls avoid"
    if step.kind in ("move-leader", "upgrade", "downgrade") and not has_left_trace(run, step):
        yield "a step with nothing to change"
    if run.truth.events("commandFailure", "exit", during=step.span):
        yield "a failure of the toy during a step"


def refused_step_causes(run: Run, fault: str, time: float) -> Iterator[str]:
    members = run.truth.members(run.end)
    has_overrun = any(step.span.has(run.load.end) for step in run.steps)
    if not run.plan.is_sequential and run.plan.mix != "operations":
        if any(step.span.overlaps(Span(time, run.load.end if has_overrun else time + 0.2)) for step in run.steps):
            yield "overlapping steps"
        if any(vacancy.widened(0.3).has(time) for vacancy in figures.vacancies(run)):
            yield "a step during an election"
    if "@" in fault and run.truth.events("exit", during=Span(time - 4, time)):
        yield "a step after an exit of the toy"
    needed = 3 if fault.startswith(("ring", "bridge")) else 2
    is_target_gone = not set(re.findall(r"db\d+", fault)) <= members
    if min(len(members), run.plan.members) < needed or is_target_gone or fault == "bridge @all":
        yield "too few members for a step"


def step_causes(run: Run) -> Iterator[str]:
    for step in run.steps:
        if not step.report["tookEffect"] or step.report["outcome"] != "effective":
            yield from failed_step_causes(run, step)
    # A search and an assessment choose their own steps, so a refusal is their own doing.
    if run.plan.steps:
        for fault, time, unit in re.findall(r'"([^"]+)" at ([\d.]+)(m?s)', " ".join(run.verdict["undecided"])):
            yield from refused_step_causes(run, fault, run.load.start + float(time) / (1000 if unit == "ms" else 1))


def exit_causes(run: Run) -> Iterator[str]:
    for record in run.truth.events("exit"):
        before = Span(record["time"] - 10, record["time"])
        is_unclear = any(step.span.overlaps(before) and not step.is_unrelated
                         and step.kind not in (*SILENCING_KINDS, "cut", "split") for step in run.steps)
        if due(run, record) == Due.EITHER or (record["cause"] == "cutOff" and is_unclear):
            yield "an exit after a possible cut"


def true_causes(run: Run) -> Iterator[str]:
    """Each cause needs both the lab's reason and a fact that supports it."""
    reasons = set(run.verdict["undecidedReasons"])
    if run.is_interrupted:
        yield "an interruption"
    if "harnessDelay" in reasons:
        yield from delay_causes(run)
    if reasons & {"faultNotInjected", "faultNotVerified", "faultNotHealed"}:
        yield from step_causes(run)
    if "possibleSelfFencing" in reasons:
        yield from exit_causes(run)
    if "undeclaredExit" in reasons and any(is_undeclared_error(run, record) for record in run.truth.events("exit")):
        yield "an undeclared exit"
    if "noRecovery" in reasons and not run.truth.events("lead", during=Span(run.observed.end - 2, run.observed.end)):
        yield "no leader at the end"
    if any(member in run.sentences for member in check_data.unreadable_members(run)):
        yield "a member that cannot read"
    acknowledged = sum(request.is_ok for request in run.workload)
    if "tooFewOperations" in reasons and acknowledged < 100 and run.plan.workload != "none":
        yield "few acknowledged requests"
    writes = [request for request in run.workload if request.writes]
    if writes and not any(request.is_ok for request in writes):
        yield "no acknowledged write"
    is_mixed = any(len(set(run.truth.versions(step.span.end).values())) > 1 for step in run.steps)
    if is_mixed and run.truth.events("defect") and "still differ" in run.sentences:
        yield "members that differ"
    if check_data.has_lab_deleted_data(run) and check_data.may_be_violated(run):
        yield "a defect beside the lab's repair of a disk"
    yield from check_coverage.causes(run)
    yield from check_own.causes(run)
    yield from check_programs.causes(run)
    yield from limit_causes(run)


def missing_figures(run: Run) -> Iterator[str]:
    """A figure that the lab omits, although the toy's log has it, counts as Inconclusive."""
    if run.verdict["elections"] is None and run.plan.habits["role"] != "none":
        yield "The elections are missing."
    for step in run.steps:
        sent = [request for request in run.workload if step.span.has(request.span.start)]
        # An outage that began before the step is not the step's.
        served = {bool(request.writes) for request in run.requests
                  if request.is_acknowledged and request.span.end < step.span.start}
        names = {"writeOutage" if request.writes else "readOutage" for request in sent if bool(request.writes) in served}
        if step.report["tookEffect"] and sent:
            for name in (*sorted(names), "failedRequests"):
                if step.report[name] is None:
                    yield f"{step.report['fault']} has no {name}."
