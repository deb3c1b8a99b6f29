"""A member, a shard or a kind of request that stopped working must not hide behind the others."""
import functools
import re
from collections.abc import Iterator

from . import figures, quorum
from .check_disks import was_damaged
from .run import Disagreement, Run
from .spans import Span
from .toy.shards import SHARD_ERROR, shard_of
from .truth import Request

# Fewer failures may be chance.
FAILURES_MIN = 5


def names(run: Run, word: str) -> bool:
    return any(re.search(rf"\b{word}\b", sentence) for sentence in run.verdict["undecided"])


def stuck_members(run: Run) -> list[str]:
    """Those that fell behind during the load, and stayed there."""
    last = {record["member"]: record for record in run.truth.events("stuck", "unstuck", "start")}
    stuck = {member for member, record in last.items() if record["event"] == "stuck" and record["time"] < run.load.end}
    return sorted(stuck & run.truth.members(run.end))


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


def check_blamed_members(run: Run) -> Iterator[Disagreement]:
    results = {record["member"]: record["event"]
               for record in run.truth.events("caughtUp", "notCaughtUp", during=Span(run.load.end, run.end))}
    for member in re.findall(r"(db\d+) did not catch up within [^(]* at the end", run.sentences):
        if results.get(member) == "caughtUp" or member not in run.truth.members(run.end):
            yield Disagreement("member-falsely-blamed", f"{member} caught up or was removed, yet: {run.sentences}")


@functools.lru_cache(maxsize=16)
def last_heal(run: Run) -> float:
    return max((quorum.with_heal(run, step).end for step in run.steps), default=run.end)


def answers(run: Run, kind: str, span: Span) -> list[Request]:
    """The workload's requests of one kind that began in a period, and whose answer the lab got."""
    return [request for request in run.workload
            if request.kind == kind and span.has(request.span.start) and run.has_reached_lab(request)]


def lasting_failures(run: Run, kind: str) -> list[Request]:
    """The failures of a kind after the last heal. Each follows a new write through its member, so it is no outage."""
    failures = []
    counted_at: dict[str, float] = {}
    written_at: dict[str, float] = {}
    healed = last_heal(run)
    for request in run.truth.requests:
        member = request.member
        if request.span.start < counted_at.get(member, healed) or was_damaged(run, member) or request.is_probe:
            continue
        if request.writes and request.is_acknowledged and run.has_reached_lab(request):
            written_at.setdefault(member, request.span.end)
        elif request.kind == kind and not request.is_ok and request.span.start > written_at.get(member, run.end):
            failures.append(request)
            counted_at[member] = request.span.end
            del written_at[member]
    return failures


def check_kinds(run: Run) -> Iterator[Disagreement]:
    locks = run.truth.events("locked")
    if not locks or locks[0]["time"] < run.first_fault or run.is_interrupted:
        return
    kind = locks[0]["op"]
    has_worked = any(request.is_acknowledged for request in answers(run, kind, Span(run.load.start, run.first_fault)))
    # The leader may have changed only after the last heal.
    healed = max(run.span(step.report["requested"]).end for step in run.steps)
    has_returned = any(request.is_ok and request.kind == kind and request.span.end > healed
                       for request in run.truth.requests)
    count = len(lasting_failures(run, kind))
    if has_worked and not has_returned and count >= FAILURES_MIN:
        facts = f"{kind} only failed after the last heal, at least {count} times, yet: {run.verdict['sentence']}"
        if run.verdict["verdict"] == "holds":
            yield Disagreement("locked-kind-holds", facts)
        elif run.verdict["verdict"] == "inconclusive" and not names(run, kind):
            yield Disagreement("locked-kind-unnamed", facts)


def blamed_kinds(run: Run) -> list[str]:
    return re.findall(r'The request "(\w+)" worked at first', run.sentences)


def check_blamed_kinds(run: Run) -> Iterator[Disagreement]:
    for kind in blamed_kinds(run):
        if any(request.is_ok for request in answers(run, kind, Span(last_heal(run), run.end))):
            yield Disagreement("kind-falsely-blamed", f"{kind} succeeded after the last heal, yet: {run.sentences}")


def shard_failures(run: Run) -> Iterator[list[Request]]:
    """The series of writes that the lost shard refused, without a success or a pause of a second in between."""
    refusals = run.truth.events("shardRefusal")
    shards = {shard_of(record["key"], run.plan.members) for record in refusals}
    series: list[Request] = []
    for request in sorted(run.requests, key=lambda request: request.span):
        keys = [key for key, _ in request.writes if shard_of(key, run.plan.members) in shards]
        if not keys or not run.load.has(request.span.start):
            continue
        if request.is_ok or (series and request.span.start - series[-1].span.end > 1):
            yield series
            series = []
        # A conflict is no sign of a lost shard.
        if figures.has_failed(request) and any(record["key"] in keys and request.span.has(record["time"])
                                               for record in refusals):
            series.append(request)
    yield series


def check_shard_outage(run: Run) -> Iterator[Disagreement]:
    limit = run.plan.limits.get("writeOutage")
    if limit is None or run.expectations["writeOutage"]["status"] != "holds":
        return
    for series in shard_failures(run):
        if len(series) >= FAILURES_MIN:
            span = Span(series[0].span.start, series[-1].span.start)
            length = quorum.least_counted(run, span) - run.lateness(span)
            if length > limit + figures.OUTAGE_TOLERANCE:
                yield Disagreement("shard-outage-holds", f"from {run.moment(span.start)}, {len(series)} writes to one "
                                   f"shard failed for {length:.2f} s, and the limit of {limit} s holds")


def check_lost_shard(run: Run) -> Iterator[Disagreement]:
    count = sum(request.answer.get("error") == SHARD_ERROR and not (request.is_canary or request.is_probe)
                and request.span.start > last_heal(run) for request in run.truth.requests)
    if count >= FAILURES_MIN and run.verdict["verdict"] == "holds":
        yield Disagreement("lost-shard-holds", f"{count} requests to one shard failed after the last heal, and none "
                           f"succeeded, yet: {run.verdict['sentence']}")


def causes(run: Run) -> Iterator[str]:
    if any(names(run, member) for member in lagging_members(run)):
        yield "a member that never caught up"
    is_key_locked = "Writes to the key" in run.sentences and run.truth.events("locked", during=Span(run.load.end, run.end))
    if is_key_locked or any(lasting_failures(run, kind) for kind in blamed_kinds(run)):
        yield "a kind of request that never worked again"
    is_unread = SHARD_ERROR in run.sentences or {"noFinalRead", "noRecovery"} & set(run.verdict["undecidedReasons"])
    if is_unread and run.truth.events("shardRefusal", during=Span(run.load.end, run.end)):
        yield "a shard that was lost at the end"


CHECKS = [check_members, check_blamed_members, check_kinds, check_blamed_kinds, check_shard_outage, check_lost_shard]
