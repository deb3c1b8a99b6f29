"""A defect of the data must be reported if it could be seen, and must not be if it was never triggered."""
import collections
from collections.abc import Iterator

from .check_disks import was_damaged
from .run import Disagreement, Run
from .spans import Span
from .truth import Request

OTHER_KINDS = ("member-crash", "two-leaders", "exclusive")
DATA_CHECKS = ("linearizable", "set", "isolation", "lostAcks")
# The lab's times of a request enclose the client's by less than this, unless it is late.
PIPE_TIME = 0.15


def precedes(run: Run, first: Request, second: Request) -> bool:
    """Whether the lab, too, saw one request acknowledged before the other began."""
    gap = Span(first.span.end, second.span.start)
    return first.is_acknowledged and gap.length > PIPE_TIME + run.lateness(gap) and run.has_reached_lab(first)


def anomaly(run: Run, read: Request, values: list[str], writes: dict[str, Request]) -> str | None:
    seen = [writes[value] for value in values if value in writes]
    if any(write.answer["outcome"] == "fail" and run.has_reached_lab(write) for write in seen):
        return "a refused write"
    present = set(values)
    if len(present) < len(values) and (read.is_transaction or not run.plan.allows_stale_reads):
        return "a duplicate"
    if run.plan.allows_stale_reads:
        return None
    missed = [write for value, write in writes.items() if value not in present and write.span.end < read.span.start]
    if run.plan.workload == "register" and values != [None]:
        missed = [write for write in missed if seen and write.span.start > seen[0].span.end]
        missed = [write for write in missed if precedes(run, seen[0], write)]
    return "stale data" if any(precedes(run, write, read) for write in missed) else None


def seen_anomalies(run: Run) -> Iterator[tuple[Request, str]]:
    """The reads of the workload that prove a violation, the earliest first."""
    # The checker of the own workload looks only for losses.
    if run.plan.workload == "own":
        return
    writes: dict[str, dict[str, Request]] = collections.defaultdict(dict)
    for request in run.workload:
        for key, value in request.writes:
            writes[key][value] = request
    for request in run.workload:
        for key, values in request.reads:
            found = anomaly(run, request, values, writes[key])
            if found and run.has_reached_lab(request):
                yield request, f"at {run.moment(request.span.end)}, {request.answer['member']} served {found} of {key}"


def affected_writes(run: Run, event: str, until: float) -> list[Request]:
    ids = {commit for record in run.truth.events(event, during=Span(0, until)) for commit in record["ids"]}
    return [request for request in run.workload if request.is_ok and request.answer.get("commit") in ids]


def readable_losses(run: Run) -> Iterator[str]:
    """The losses that a read of all data would have shown after some step."""
    # The load overwrites a register at once.
    if run.plan.workload == "register" or run.is_interrupted:
        return
    if count := sum(map(run.has_reached_lab, affected_writes(run, "lose", run.observed.end))):
        yield f"{count} acknowledged writes were lost"
    for step in run.steps:
        if set(run.truth.versions(step.span.end).values()) == {"2"}:
            if count := sum(map(run.has_reached_lab, affected_writes(run, "hide", step.span.end))):
                yield f"after {step.report['fault']}, no member showed {count} acknowledged writes"


def may_be_violated(run: Run) -> bool:
    effects = {record["effect"] for record in run.truth.events("defect")}
    if run.plan.allows_stale_reads:
        effects -= {"stale", "duplicate"} if run.plan.workload == "set" else {"stale"}
    return bool(effects or run.truth.events("lose"))


def violations(run: Run) -> list[str]:
    rows = [row for name, row in run.expectations.items() if name in DATA_CHECKS and row["status"] == "violated"]
    proven = [violation for violation in run.verdict["violations"] if violation["kind"] not in OTHER_KINDS]
    return [entry["sentence"] for entry in rows + proven]


def has_lab_deleted_data(run: Run) -> bool:
    """Whether a member refused a damaged disk, and the lab says that its repair deleted data."""
    has_refused = any(end["cause"] == "damagedFiles" for end in run.truth.events("exit"))
    return has_refused and "The lab deleted data" in run.sentences


def check_violations(run: Run) -> Iterator[Disagreement]:
    if run.plan.workload == "own":
        return
    if reported := violations(run):
        if not may_be_violated(run):
            yield Disagreement("false-violation", f"no defect broke a promise, yet: {reported[0]}")
    elif (seen := next(seen_anomalies(run), None)) and not has_lab_deleted_data(run):
        yield Disagreement("missed-violation", seen[1])
    elif (loss := next(readable_losses(run), None)) and run.expectations["lostAcks"]["status"] == "holds":
        yield Disagreement("missed-loss", loss)


def check_lost_count(run: Run) -> Iterator[Disagreement]:
    if run.plan.workload in ("register", "none", "own") or run.expectations["lostAcks"]["status"] != "violated":
        return
    least = sum(map(run.has_reached_lab, affected_writes(run, "lose", run.observed.end)))
    most = len(affected_writes(run, "lose", run.end))
    reported = int(run.expectations["lostAcks"]["observed"].split()[0].replace(",", ""))
    # Without a loss of the workload, the figure is the canary's.
    if least > 0 and not least <= reported <= most:
        yield Disagreement("lost-count", f"{least} to {most} writes were lost, and the lab says {reported}")


def unreadable_members(run: Run) -> set[str]:
    """The members that could not read their data at the end."""
    return {request.member for request in run.truth.requests
            if request.span.start > run.observed.end and request.answer.get("error") == "checksum mismatch"}


def check_unreadable(run: Run) -> Iterator[Disagreement]:
    """A member may fail its final reads only if it is damaged or never served beside others, and must be named."""
    servers = {request.member for request in run.workload if request.is_ok and request.span.end < run.first_fault - 0.3}
    for member in sorted(unreadable_members(run)):
        must_answer = member in servers and len(servers) > 1 and not was_damaged(run, member)
        if run.verdict["verdict"] == "holds" and (must_answer or member not in run.sentences):
            yield Disagreement("unreadable-member", f"the final reads through {member} failed, and the run holds")


CHECKS = [check_violations, check_lost_count, check_unreadable]
