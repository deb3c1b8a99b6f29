"""The lab's outages, elections, recovery times and limits must agree with the true ones."""
import math
from collections.abc import Iterator
from typing import Any

from . import figures, quorum
from .figures import ELECTION_TOLERANCE, OUTAGE_TOLERANCE, TICK, Bounds
from .plan import Document
from .run import Disagreement, ReportedStep, Run
from .service import SILENCE_MAX
from .spans import Span

# A period begins with the last sign of service, which may be this long before its step.
ONSET_MARGIN = 0.6


def as_bounds(bounds: Document) -> Bounds:
    return Bounds(bounds["min"] / 1e9, math.inf if bounds["max"] is None else bounds["max"] / 1e9)


def stated(entry: Document) -> Bounds:
    """An outage's or election's time that counts against limits. Older releases give no bounds."""
    length = entry["length"]
    return as_bounds(entry.get("bounds") or entry.get("range") or {"min": length, "max": length})


def whole_span(run: Run, entry: Document) -> Span:
    return run.span(entry.get("gap") or entry)


def allowance(run: Run, span: Span, has_bounds: bool, tolerance: float) -> float:
    """Bounds must already cover the lab's resolution and its own delays."""
    return TICK + run.lateness_at_ends(span, with_lab=False) if has_bounds else tolerance + run.lateness_at_ends(span)


def compare_periods(run: Run, name: str, reported: list[Document], certain: list[Span], possible: list[Span],
                    tolerance: float, watched: Span) -> Iterator[Disagreement]:
    for whole in certain:
        entries = [entry for entry in reported if whole_span(run, entry).overlaps(whole)]
        listed = sum(stated(entry).most for entry in entries)
        # The lab need not follow it beyond the time that it watched, unless it claims to know its end.
        span = whole if entries and entries[-1]["ended"] else whole.within(watched)
        least = quorum.least_counted(run, span)
        if listed < least - allowance(run, span, any("bounds" in entry for entry in entries), tolerance):
            yield Disagreement(f"{name}-too-short", f"the one at {run.moment(span.start)} counts for at least "
                               f"{least:.2f} s, and the lab allows {listed:.2f} s")
    for entry in reported:
        span = whole_span(run, entry)
        claimed = stated(entry).least
        most = max((quorum.most_counted(run, other) for other in possible if other.overlaps(span)), default=0)
        if claimed > most + allowance(run, span, "bounds" in entry, tolerance):
            yield Disagreement(f"{name}-too-long", f"the one at {run.moment(span.start)} counts for at most "
                               f"{most:.2f} s, and the lab is sure of {claimed:.2f} s")


def check_outages(run: Run) -> Iterator[Disagreement]:
    for name, of_writes in (("write", True), ("read", False)):
        outages = figures.measurable_outages(run, of_writes)
        # A request that hangs does not show that a later one would have failed.
        calls = [request.span.start for request in run.requests if bool(request.writes) == of_writes]
        watched = Span(run.load.start, max(calls, default=run.load.start)).within(run.load)
        yield from compare_periods(run, f"{name}-outage", run.verdict[f"{name}Outages"] or [],
                                   outages, figures.possible_outages(run, of_writes), OUTAGE_TOLERANCE, watched)


def check_elections(run: Run) -> Iterator[Disagreement]:
    if run.plan.habits["role"] != "none":
        reported = (run.verdict["elections"] or []) + (run.verdict["leaderGaps"] or [])
        # The toy notices only after some heartbeats that its leader is cut off.
        possible = [Span(span.start - SILENCE_MAX + TICK, span.end) for span in figures.possible_vacancies(run)]
        yield from compare_periods(run, "election", reported, figures.vacancies(run), possible,
                                   ELECTION_TOLERANCE, run.load)


def has_greatest_bound(row: dict[str, Any], others: list[dict[str, Any]]) -> bool:
    most = row.get("bounds", {"max": 0})["max"]
    return most is None or all((entry["bounds"]["max"] or 0) <= most for entry in others)


def check_rows(run: Run) -> Iterator[Disagreement]:
    for step in run.steps:
        if not step.report["tookEffect"] or step.report["requested"].get("to") is None or step.instances:
            continue
        own = [entry for entry in run.verdict["writeOutages"] or [] if entry["fault"] == step.report["id"]]
        row = step.report["writeOutage"] or {"length": 0}
        in_row = row["length"] / 1e9
        listed = max((entry["length"] / 1e9 for entry in own), default=0)
        # The row has the outage with the greatest upper bound, which can begin before its first request.
        if any(entry["length"] == row["length"] for entry in own) and has_greatest_bound(row, own):
            continue
        # Without an outage, a row has the gap of its election, which is below the floor.
        is_short = not own and in_row <= (run.verdict["resolution"]["writeOutages"] or 0) / 1e9
        if in_row != listed and not is_short:
            yield Disagreement("step-has-wrong-outage", f"the longest write outage of {step.report['fault']} is "
                               f"listed as {listed:.2f} s, and its row has {in_row:.2f} s")


def latest_recovery(run: Run, step: ReportedStep) -> float:
    """While some keys may not be served, a step is recovering for as long as the lab's own bounds allow."""
    seen = step.span.end + figures.recovery(run, step).most
    if not (bounds := step.report.get("recoveryBounds")):
        return seen
    allowed = Span(step.span.end, step.span.end + as_bounds(bounds).most)
    partial = [entry for name in ("writeOutages", "readOutages") for entry in run.verdict[name] or []
               if any(reason.startswith("some keys") for reason in entry.get("bounds", {}).get("reasons", []))]
    return max(seen, allowed.end) if any(whole_span(run, entry).overlaps(allowed) for entry in partial) else seen


def check_attribution(run: Run) -> Iterator[Disagreement]:
    """A period belongs to the last step begun that was active or recovering at its start."""
    recovered = {step.report["id"]: latest_recovery(run, step) for step in run.steps}
    for name in ("writeOutages", "readOutages", "elections"):
        # Releases without bounds rank the causes.
        for entry in (entry for entry in run.verdict[name] or [] if "bounds" in entry):
            start = whole_span(run, entry).start
            onset = Span(start, start).widened(ONSET_MARGIN + run.lateness(Span(start, start)))
            # A step on the user's program has no row among the outages.
            steps = [step for step in run.steps if not step.instances]
            active = [step for step in steps if step.report["tookEffect"]
                      and step.span.start < onset.start and onset.end < run.span(step.report["requested"]).end]
            since = max((step.span.start for step in active), default=0)
            # A step in the unknown time at an election's start, up to 1 s, counts as active.
            unknown = min(1, entry["uncertainty"] / 1e9) if name == "elections" else 0
            allowed = [step.report["id"] for step in steps if since <= step.span.start < onset.end + unknown
                       and onset.start < recovered[step.report["id"]]]
            if entry["fault"] not in (allowed if active else [*allowed, None]):
                yield Disagreement("wrong-step", f"the entry of {name} at {run.moment(start)} belongs to one of the "
                                   f"steps {allowed}, and the lab says {entry['fault']}")


def check_recoveries(run: Run) -> Iterator[Disagreement]:
    for step in run.steps:
        bounds, figure = step.report.get("recoveryBounds"), step.report["recovery"]
        if bounds is None and figure is None:
            continue
        reported = as_bounds(bounds or {"min": figure, "max": figure})
        least, most = figures.true_recovery(run, step)
        shortest, longest = (Span(step.span.end, min(run.end, step.span.end + length)) for length in (least, most))
        if reported.most < least - allowance(run, shortest, bool(bounds), OUTAGE_TOLERANCE):
            yield Disagreement("recovery-too-short", f"it took at least {least:.2f} s after "
                               f"{step.report['fault']}, and the lab allows {reported.most:.2f} s")
        if reported.least > most + allowance(run, longest, bool(bounds), OUTAGE_TOLERANCE):
            yield Disagreement("recovery-too-long", f"all worked {most:.2f} s after {step.report['fault']}, "
                               f"and the lab is sure of {reported.least:.2f} s")


def check_limits(run: Run) -> Iterator[Disagreement]:
    for name, limit in run.plan.limits.items():
        least, most = figures.limited_figure(run, name)
        status = run.expectations[name]["status"]
        if status == "holds" and least > limit:
            yield Disagreement(f"{name}-falsely-holds", f"the limit is {limit}, and the truth at least {least:.2f}")
        if status == "violated" and most <= limit:
            yield Disagreement(f"{name}-falsely-violated", f"the limit is {limit}, and the truth at most {most:.2f}")


def check_limits_follow_bounds(run: Run) -> Iterator[Disagreement]:
    leaderless = (run.verdict["elections"] or []) + (run.verdict["leaderGaps"] or [])
    lists = {
        "writeOutage": [entry.get("bounds") for entry in run.verdict["writeOutages"] or []],
        "newLeaderWithin": [entry.get("bounds") for entry in leaderless],
        "recoveryWithin": [step.report.get("recoveryBounds") for step in run.steps],
    }
    for name in sorted(lists.keys() & run.plan.limits.keys()):
        limit, status = run.plan.limits[name], run.expectations[name]["status"]
        for least, most in map(as_bounds, filter(None, lists[name])):
            if (status == "holds" and most > limit) or (status != "violated" and least > limit):
                yield Disagreement("limit-ignores-bounds", f"{name} is {limit}, the lab lists {least:.2f} to "
                                   f"{most:.2f} s, and the status is {status}")


def check_freeze(run: Run) -> Iterator[Disagreement]:
    if run.is_interrupted and run.plan.freezes_lab and "harnessDelay" not in run.verdict["undecidedReasons"]:
        if any(stall.within(run.load).length > 1 for stall in run.stalls):
            yield Disagreement("delay-unmentioned", "the lab was frozen for over 1 s, and its report does not say so")


CHECKS = [check_outages, check_elections, check_rows, check_attribution, check_recoveries, check_limits,
          check_limits_follow_bounds, check_freeze]
