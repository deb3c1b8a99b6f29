"""An operation during faults must start on time, outlast refusals, and delete no data too early."""
from collections.abc import Iterator

from . import figures
from .plan import OPERATIONS_DURING_FAULTS
from .run import Disagreement, Run
from .spans import Span

START_TIME = 1.5


def check_start(run: Run) -> Iterator[Disagreement]:
    """Only a missing leader or an earlier operation may hold it back."""
    first = next((index for index, step in enumerate(run.plan.steps) if step.kind in OPERATIONS_DURING_FAULTS), None)
    if run.plan.mix != "operations" or first is None or run.plan.is_sequential or run.is_interrupted:
        return
    planned = run.plan.steps[first]
    due = run.load.start + run.plan.times()[first].start
    wait = Span(due, due + START_TIME)
    if wait.covered_by(figures.possible_vacancies(run)) or run.truth.events("roleFailure", during=wait):
        return
    # Without a fault, the lab first reads through every member, which takes long on a busy machine.
    if not any(step.span.overlaps(wait) for step in run.steps if not step.is_operation):
        return
    delays = [Span(due, step.span.start) for step in run.steps if step.kind == planned.kind]
    if not any(delay.length - run.lateness(delay) < START_TIME for delay in delays):
        yield Disagreement("operation-held-back", f"{planned.fault} was due at {run.moment(due)}, with a leader")


def check_refusals(run: Run) -> Iterator[Disagreement]:
    for step in run.steps:
        if step.kind in ("add", "remove", "replace") and step.report["outcome"] != "effective":
            if run.truth.events("refusal", "lostAnswer", during=step.span) and not run.is_interrupted:
                yield Disagreement("operation-given-up", f"the toy refused {step.report['fault']} only for a while, "
                                   f"or lost the answer, yet: {run.verdict['sentence']}")


def check_deletions(run: Run) -> Iterator[Disagreement]:
    """Each success of `caughtUp` logs whose data still exists."""
    if run.plan.mix != "operations":
        return
    faults = [run.span(step.report["requested"]) for step in run.steps if step.kind not in OPERATIONS_DURING_FAULTS]
    for step in run.steps:
        removals = [record for record in run.truth.events("remove", during=step.span) if record["member"] in step.members]
        if step.kind not in ("remove", "replace") or not removals:
            continue
        member, removed_at = removals[0]["member"], removals[0]["time"]
        healed_at = max((fault.end for fault in faults if fault.has(removed_at)), default=run.load.start)
        signs = [record["time"] for record in run.truth.events("caughtUp", "load", during=Span(removed_at, run.end))
                 if member not in record.get("copies", [member]) or (record["member"] == member and record.get("empty"))]
        if step.report["tookEffect"]:
            signs.append(step.span.end)
        if not signs:
            continue
        caught_up = {record["member"] for record in run.truth.events("caughtUp", during=Span(healed_at, min(signs)))
                     if member in record["copies"]}
        if behind := set(removals[0]["others"]) - caught_up:
            yield Disagreement("deleted-too-early", f"the data of {member} was gone by {run.moment(min(signs))}, and "
                               f"{min(behind)} had not caught up since {run.moment(healed_at)}")


CHECKS = [check_start, check_refusals, check_deletions]
