"""The time in which the steps alone leave no majority. The toy's own exits play no part in it."""
import functools
import itertools
from collections.abc import Callable

from .run import ReportedStep, Run
from .spans import Span

SILENCING_KINDS = ("kill", "stop", "pause", "power-loss", "isolate", "blackhole")
# The time that a step may need to begin or to end.
STEP_MARGIN = 0.2


def ready_times(run: Run, step: ReportedStep) -> list[float]:
    """When each member that a step starts is ready, or the end of the run."""
    times = []
    for start in run.truth.events("start", during=step.span.widened(STEP_MARGIN)):
        if start["member"] in step.targets:
            later = run.truth.events("ready", during=Span(start["time"], run.end))
            times.append(next((record["time"] for record in later if record["member"] == start["member"]), run.end))
    return times


def with_heal(run: Run, step: ReportedStep) -> Span:
    return Span(step.span.start, max([step.span.end, *ready_times(run, step)])).widened(STEP_MARGIN)


def periods(run: Run, spans: list[tuple[Span, ReportedStep]],
            lacks_majority: Callable[[list[ReportedStep], set[str]], bool]) -> list[Span]:
    changes = [record["time"] for record in run.truth.events("start", "add", "remove")]
    found = []
    for start, end in itertools.pairwise(sorted({*changes, *(time for span, _ in spans for time in span)})):
        middle = (start + end) / 2
        active = [step for span, step in spans if span.has(middle)]
        if active and lacks_majority(active, run.truth.members(middle)):
            found.append(Span(start, end))
    return found


def most_lost(step: ReportedStep, members: set[str]) -> int:
    """The most members that a step can take out of a majority."""
    if step.kind in ("add", "remove", "replace"):
        # The lab and the toy may differ on whether its member still votes.
        return 2
    hit = step.targets & members
    return 1 if step.kind == "cut" and len(hit) == 2 else len(hit)


@functools.lru_cache(maxsize=16)
def possibly_lost(run: Run) -> list[Span]:
    def lacks_majority(active: list[ReportedStep], members: set[str]) -> bool:
        return 2 * sum(most_lost(step, members) for step in active) >= len(members)

    return periods(run, [(with_heal(run, step), step) for step in run.steps], lacks_majority)


@functools.lru_cache(maxsize=16)
def certainly_lost(run: Run) -> list[Span]:
    def lacks_majority(active: list[ReportedStep], members: set[str]) -> bool:
        silent = {name for step in active for name in step.targets}
        return len(members) > 1 and 2 * len(silent & members) > len(members)

    spans = [(run.span(step.report["effective"]).within(run.span(step.report["requested"])).widened(-STEP_MARGIN), step)
             for step in run.steps if step.kind in SILENCING_KINDS and step.report["tookEffect"]
             # Both ends of a single link look alike.
             and not (step.targets == step.members and any(">" in target for target in step.report["resolved"]))]
    return periods(run, spans, lacks_majority)


def least_counted(run: Run, span: Span) -> float:
    """The part of a period that counts against a limit in any case."""
    return span.length - span.covered_by(possibly_lost(run) if run.plan.habits["declaresQuorum"] else [])


def most_counted(run: Run, span: Span) -> float:
    return span.length - span.covered_by(certainly_lost(run) if run.plan.habits["declaresQuorum"] else [])
