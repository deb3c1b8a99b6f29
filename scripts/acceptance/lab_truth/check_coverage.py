"""A member, a shard or a kind of request that stopped working must not hide behind the others."""
import re
from collections.abc import Iterator

from . import figures, quorum
from .check_disks import was_damaged
from .run import Disagreement, Run
from .spans import Span
from .toy.shards import shard_of
from .truth import Request

# An observer may take two failures for a lasting defect, and must do so from this number on.
FAILURES_MAX = 5


def names(run: Run, word: str) -> bool:
    return any(re.search(rf"\b{word}\b", sentence) for sentence in run.verdict["undecided"])


def stuck_members(run: Run) -> list[str]:
    """Those that fell behind during the load, and stayed there."""
    last = {record["member"]: record for record in run.truth.events("stuck", "unstuck", "start")}
    return sorted(member for member, record in last.items()
                  if record["event"] == "stuck" and record["time"] < run.load.end and member in run.truth.members(run.end))


def lagging_members(run: Run) -> list[str]:
    """Those whose last `caughtUp` failed."""
    last = {record["member"]: record["event"] for record in run.truth.events("caughtUp", "notCaughtUp")}
    return sorted(member for member, event in last.items() if event == "notCaughtUp")


def check_members(run: Run) -> Iterator[Disagreement]:
    if not run.plan.asks_members or run.is_interrupted:
        return
    for member in stuck_members(run):
        if was_damaged(run, member):
            continue
        if run.verdict["verdict"] == "holds":
            yield Disagreement("stuck-follower-holds", f"{member} never caught up, yet: {run.verdict['sentence']}")
        elif run.verdict["verdict"] == "inconclusive" and member in lagging_members(run) and not names(run, member):
            yield Disagreement("stuck-follower-unnamed", f"{member} never caught up, yet: {run.verdict['sentence']}")


def last_heal(run: Run) -> float:
    return max((quorum.with_heal(run, step).end for step in run.steps), default=run.end)


def requests_of_kind(run: Run, kind: str, span: Span) -> list[Request]:
    return [request for request in run.truth.requests if request.kind == kind and span.has(request.span.start)
            and not (request.is_canary or request.is_probe)]


def lasting_failures(run: Run, kind: str) -> list[Request]:
    """The failures of a kind after the last heal, if it worked before the faults and never after them."""
    earlier = requests_of_kind(run, kind, Span(run.load.start, run.first_fault))
    has_worked = any(request.is_acknowledged and request.span.end + run.lateness(request.span) < run.first_fault - 0.1
                     for request in earlier)
    healed = max((run.span(step.report["requested"]).end for step in run.steps), default=run.end)
    if not has_worked or any(request.is_ok for request in requests_of_kind(run, kind, Span(healed - run.timeout, run.end))):
        return []
    return [request for request in requests_of_kind(run, kind, Span(last_heal(run), run.end)) if run.has_reached_lab(request)]


def check_kinds(run: Run) -> Iterator[Disagreement]:
    for kind in sorted({record["op"] for record in run.truth.events("locked")}):
        count = sum("locked" in request.answer.get("error", "") for request in lasting_failures(run, kind))
        if count < FAILURES_MAX or run.is_interrupted:
            continue
        facts = f"all {count} requests {kind} after the last heal failed, yet: {run.verdict['sentence']}"
        if run.verdict["verdict"] == "holds":
            yield Disagreement("locked-kind-holds", facts)
        elif run.verdict["verdict"] == "inconclusive" and not names(run, kind):
            yield Disagreement("locked-kind-unnamed", facts)


def shard_failures(run: Run) -> Iterator[list[Request]]:
    """The series of the lost shard's writes that failed, without a success or a pause of a second in between."""
    shards = {record["shard"] for record in run.truth.events("shardRefusal")}
    writes = [request for request in run.requests if run.load.has(request.span.start)
              and any(shard_of(key, run.plan.members) in shards for key, _ in request.writes)]
    series: list[Request] = []
    for request in sorted(writes, key=lambda request: request.span):
        if request.is_ok or (series and request.span.start - series[-1].span.end > 1):
            yield series
            series = []
        # A referral to the leader, or a conflict, is no sign of a lost shard.
        if figures.has_failed(request) and "to" not in request.answer:
            series.append(request)
    yield series


def check_shard_outage(run: Run) -> Iterator[Disagreement]:
    limit = run.plan.limits.get("writeOutage")
    if limit is None or run.expectations["writeOutage"]["status"] != "holds":
        return
    for series in shard_failures(run):
        if len(series) >= FAILURES_MAX:
            span = Span(series[0].span.start, series[-1].span.start)
            length = quorum.least_counted(run, span) - run.lateness(span)
            if length > limit + figures.OUTAGE_TOLERANCE:
                yield Disagreement("shard-outage-holds", f"from {run.moment(span.start)}, {len(series)} writes to one "
                                   f"shard failed for {length:.2f} s, and the limit of {limit} s holds")


def check_lost_shard(run: Run) -> Iterator[Disagreement]:
    count = sum(request.answer.get("error") == "the shard is gone" and not (request.is_canary or request.is_probe)
                and request.span.start > last_heal(run) for request in run.truth.requests)
    if count >= FAILURES_MAX and run.verdict["verdict"] == "holds":
        yield Disagreement("lost-shard-holds", f"{count} requests to one shard failed after the last heal, and none "
                           f"succeeded, yet: {run.verdict['sentence']}")


def causes(run: Run) -> Iterator[str]:
    if any(names(run, member) for member in lagging_members(run)):
        yield "a member that never caught up"
    if any(names(run, record["op"]) for record in run.truth.events("locked")):
        yield "a kind of request that never worked again"
    if run.truth.events("shardRefusal", during=Span(run.load.end - 2, run.end)):
        yield "a shard that was lost at the end"


CHECKS = [check_members, check_kinds, check_shard_outage, check_lost_shard]
