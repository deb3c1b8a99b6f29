"""The lab's outages, elections, recovery times and limits must agree with the true ones."""
from collections.abc import Iterator

from . import figures
from .figures import ELECTION_TOLERANCE, OUTAGE_TOLERANCE
from .plan import Document
from .run import Disagreement, Run
from .spans import Span


def compare_periods(run: Run, name: str, reported: list[Document], certain: list[Span], possible: list[Span],
                    tolerance: float, watched: Span) -> Iterator[Disagreement]:
    for whole in certain:
        entries = [entry for entry in reported if run.span(entry).overlaps(whole)]
        listed = sum(entry["length"] / 1e9 for entry in entries)
        # The lab need not follow it beyond the time that it watched, unless it claims to know its end.
        span = whole if entries and entries[-1]["ended"] else whole.within(watched)
        if listed < span.length - tolerance - run.lateness_at_ends(span):
            yield Disagreement(f"{name}-too-short", f"the one at {run.moment(span.start)} lasted at least "
                               f"{span.length:.2f} s, and the lab lists {listed:.2f} s")
    for entry in reported:
        span = run.span(entry)
        claimed = (entry["range"]["min"] if entry.get("range") else entry["length"]) / 1e9
        most = max((other.length for other in possible if other.overlaps(span)), default=0)
        if claimed > most + tolerance + run.lateness_at_ends(span):
            yield Disagreement(f"{name}-too-long", f"the one at {run.moment(span.start)} lasted at most "
                               f"{most:.2f} s, and the lab is sure of {claimed:.2f} s")


def check_outages(run: Run) -> Iterator[Disagreement]:
    for name, of_writes in (("write", True), ("read", False)):
        outages = figures.measurable_outages(run, of_writes)
        # A request that hangs does not show that a later one would have failed.
        calls = [request.span.start for request in run.requests if bool(request.writes) == of_writes]
        watched = Span(run.load.start, max(calls, default=run.load.start)).within(run.load)
        yield from compare_periods(run, f"{name}-outage", run.verdict[f"{name}Outages"] or [],
                                   outages, figures.gaps(run, of_writes), OUTAGE_TOLERANCE, watched)


def check_outages_of_steps(run: Run) -> Iterator[Disagreement]:
    """Whatever began an outage, a step gets at least the part that overlaps it."""
    outages = figures.measurable_outages(run, of_writes=True)
    for step in run.steps:
        # A step that the lab gave up has no end.
        if not step.report["tookEffect"] or step.report["requested"].get("to") is None or step.instances:
            continue
        own = [entry for entry in run.verdict["writeOutages"] or [] if entry["fault"] == step.report["id"]]
        in_row = (step.report["writeOutage"] or {"length": 0})["length"] / 1e9
        listed = max((entry["length"] / 1e9 for entry in own), default=0)
        if in_row != listed:
            yield Disagreement("step-has-wrong-outage", f"the longest write outage of {step.report['fault']} is "
                               f"listed as {listed:.2f} s, and its row has {in_row:.2f} s")
        shown = [*own, step.report.get("overlappingWriteOutage")]
        longest = max((entry["gap"]["length"] / 1e9 for entry in shown if entry), default=0)
        start = step.span.start if step.is_operation else run.span(step.report["effective"]).start
        during = Span(start, run.span(step.report["requested"]).end)
        for outage in outages:
            part = outage.within(during).within(run.load)
            if longest < part.length - OUTAGE_TOLERANCE - run.lateness_at_ends(part):
                yield Disagreement("step-omits-outage", f"writes failed for {part.length:.2f} s during "
                                   f"{step.report['fault']}, and the lab gives it {longest:.2f} s")


def check_elections(run: Run) -> Iterator[Disagreement]:
    if run.plan.habits["role"] != "none":
        reported = (run.verdict["elections"] or []) + (run.verdict["leaderGaps"] or [])
        yield from compare_periods(run, "election", reported, figures.vacancies(run), figures.possible_vacancies(run),
                                   ELECTION_TOLERANCE, run.load)


def check_recoveries(run: Run) -> Iterator[Disagreement]:
    outages = figures.outages(run, of_writes=True)
    for step in run.steps:
        if step.report["recovery"] is None:
            continue
        reported = step.report["recovery"] / 1e9
        for outage in outages:
            rest = Span(step.span.end, outage.end)
            if outage.has(step.span.end) and reported < rest.length - OUTAGE_TOLERANCE - run.lateness_at_ends(rest):
                yield Disagreement("recovery-too-short", f"writes failed for {rest.length:.2f} s after "
                                   f"{step.report['fault']}, and the lab says {reported:.2f} s")


def check_limits(run: Run) -> Iterator[Disagreement]:
    for name, limit in run.plan.limits.items():
        least, most = figures.limited_figure(run, name)
        status = run.expectations[name]["status"]
        if status == "holds" and least > limit:
            yield Disagreement(f"{name}-falsely-holds", f"the limit is {limit}, and the truth at least {least:.2f}")
        if status == "violated" and most < limit:
            yield Disagreement(f"{name}-falsely-violated", f"the limit is {limit}, and the truth at most {most:.2f}")


def check_freeze(run: Run) -> Iterator[Disagreement]:
    if run.is_interrupted and run.plan.freezes_lab and "harnessDelay" not in run.verdict["undecidedReasons"]:
        if any(stall.within(run.load).length > 1 for stall in run.stalls):
            yield Disagreement("delay-unmentioned", "the lab was frozen for over 1 s, and its report does not say so")


CHECKS = [check_outages, check_outages_of_steps, check_elections, check_recoveries, check_limits, check_freeze]
