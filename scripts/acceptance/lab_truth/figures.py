"""The true outages, elections and failed requests. The logs bound each from below and from above."""
import bisect
import itertools
import math
from typing import NamedTuple

from . import quorum, service
from .run import ReportedStep, Run
from .service import SILENCE_MAX
from .spans import Span
from .truth import Request

TICK = 0.1
# The manual's resolution of elections, and the toy's tick.
ELECTION_TOLERANCE = 0.3 + TICK
# The canary's interval, at each end.
OUTAGE_TOLERANCE = 0.2
SHARE_TOLERANCE = 0.05
# A leader that lasts so long cannot fall between two polls.
TENURE_MIN = 0.7


class Bounds(NamedTuple):
    least: float
    most: float


def gaps(run: Run, of_writes: bool) -> list[Span]:
    """The periods without an acknowledgement."""
    times = [request.span.end for request in run.requests
             if request.is_acknowledged and bool(request.writes) == of_writes and run.has_reached_lab(request)]
    return [Span(*pair) for pair in itertools.pairwise([run.observed.start, *times, run.observed.end])]


def possible_outages(run: Run, of_writes: bool) -> list[Span]:
    """The parts of the gaps in which no member may have been able to answer."""
    return service.unserved_parts(run, gaps(run, of_writes))


def was_server_idle(requests: list[Request], gap: Span) -> bool:
    """Whether one member in one term served promptly at both ends of a long gap, and was not asked in between."""
    if gap.length < OUTAGE_TOLERANCE:
        return False
    ends = [request for request in requests if request.is_ok and request.span.end in (gap.start, gap.end)]
    if len(ends) != 2:
        return False
    before, after = ends
    is_same_server = (before.member, before.answer.get("term")) == (after.member, after.answer.get("term"))
    was_asked = any(request.member == after.member and not request.is_ok and request.span.overlaps(gap)
                    for request in requests)
    return is_same_server and not was_asked and after.span.length < OUTAGE_TOLERANCE


def failing_periods(run: Run, of_writes: bool) -> list[Span]:
    """The periods in which requests kept failing and none was acknowledged, perhaps at the wrong members."""
    requests = [request for request in run.requests if bool(request.writes) == of_writes]
    times = [request.span.end for request in requests if request.is_ok]
    # A follower's referral to the leader says nothing about the service.
    failures = sorted(request.span for request in requests if not request.is_ok and "to" not in request.answer)
    found = []
    for start, end in itertools.pairwise([run.observed.start, *times, run.observed.end]):
        inside = failures[bisect.bisect(failures, (start,)):bisect.bisect(failures, (end,))]
        if len(inside) >= 3 and not was_server_idle(requests, Span(start, end)):
            found.append(Span(inside[0].start, min(end, max(span.end for span in inside))))
    return found


def outages(run: Run, of_writes: bool) -> list[Span]:
    return service.unserved_parts(run, failing_periods(run, of_writes))


def measurable_outages(run: Run, of_writes: bool) -> list[Span]:
    """A gap of up to twice the latency is no outage. A stated resolution excuses nothing beyond that."""
    stated = run.verdict["resolution"]["writeOutages" if of_writes else "readOutages"] or 0
    resolution = min(stated / 1e9, 0.1 + 2 * run.timeout)
    return [outage for outage in outages(run, of_writes) if outage.length > resolution]


def possible_vacancies(run: Run) -> list[Span]:
    """The periods outside of which a leader ran and reached half of the members."""
    led = [Span(first["time"], second["time"]) for first, second in itertools.pairwise(run.truth.events("lead"))
           if first["term"] == second["term"] and second["time"] - min(first["time"], second["contact"]) < SILENCE_MAX]
    return Span(run.load.start, run.end).without(led)


def vacancies(run: Run) -> list[Span]:
    """The periods from a leader's last sign of life to the election of the next."""
    signs = [(record["term"], record["time"]) for record in run.truth.events("lead")]
    signs += [(request.answer["term"], request.span.end)
              for request in run.truth.requests if "commit" in request.answer]
    spans = [Span(last, first).within(run.load)
             for (old_term, last), (new_term, first) in itertools.pairwise(sorted(signs)) if old_term != new_term]
    return [span for span in spans if span.length > 0]


def has_failed(request: Request) -> bool:
    return not request.is_ok and not request.answer.get("conflict")


def failed_share(run: Run) -> Bounds:
    """Each request weighs as much as the time until its member's next one."""
    total = failed = unknown = 0.0
    for member in {request.member for request in run.workload}:
        own = [request for request in run.workload if request.member == member]
        own.sort(key=lambda request: request.span)
        for request, following in itertools.pairwise(own):
            weight = min(2 * run.timeout, following.span.start - request.span.start)
            total += weight
            if following.span.start - request.span.end > 0.25 or not run.has_reached_lab(request):
                unknown += weight
            elif has_failed(request):
                failed += weight
        # The last request has no successor, and may weigh as much as the one before it.
        last = min(2 * run.timeout, own[-1].span.end - own[-2:][0].span.start)
        total += last
        unknown += last
    if total == 0:
        return Bounds(0, 1)
    return Bounds(failed / total - SHARE_TOLERANCE, (failed + unknown) / total + SHARE_TOLERANCE)


def waits(run: Run) -> list[Span]:
    """For each acknowledged write, the time for which it had waited since the acknowledgement before it."""
    writes = [request for request in run.requests if request.writes and request.is_ok]
    return [Span(max(before.span.end, after.span.start), after.span.end).within(run.load)
            for before, after in itertools.pairwise(writes)]


def heal_of(run: Run, step: ReportedStep) -> Span:
    return Span(step.span.start if step.is_operation else run.span(step.report["requested"]).end, step.span.end)


def recovery(run: Run, step: ReportedStep) -> Bounds:
    """The time from a step's heal until a write is acknowledged and each of its members has answered."""
    heal = heal_of(run, step)
    first = next((request.span.end for request in run.truth.requests
                  if request.writes and request.is_ok and request.span.end > heal.start - TICK / 2), run.load.end)
    ready = quorum.ready_times(run, step) if step.kind in ("kill", "stop", "restart", "power-loss") else []
    earliest = [time for time in ready if time < run.observed.end]
    # Between the requests of a working cluster, nobody waits.
    if any(outage.overlaps(Span(heal.end, first)) for outage in outages(run, of_writes=True)):
        earliest.append(min(first, run.observed.end))
    least = quorum.least_counted(run, Span(heal.end, max(earliest, default=heal.end)))
    later = [request for request in run.certain_acknowledgements if request.span.start > heal.end + TICK]
    ends = [next((request.span.end for request in later if request.writes), math.inf)]
    for member in step.members & run.truth.members(heal.end):
        # Its first read or its first write may count as its answer.
        firsts = {bool(request.writes): request.span.end for request in reversed(later) if request.member == member}
        ends.append(max(firsts.values(), default=math.inf))
    return Bounds(least, max(ends) - heal.start)


def true_recovery(run: Run, step: ReportedStep) -> Bounds:
    """It also ends when the leader and each of the step's members would have answered, had they been asked."""
    least, most = recovery(run, step)
    heal = heal_of(run, step)
    members = step.members & run.truth.members(heal.end)
    lists = [service.served(run), *(service.answered(run, member) for member in members)]
    ends = [next((max(span.start, heal.end) for span in spans if span.end > heal.end), math.inf) for spans in lists]
    return Bounds(least, min(most, max(ends) - heal.start))


def longest_recovery(run: Run) -> Bounds:
    least = most = 0.0
    for step in run.steps:
        own = true_recovery(run, step)
        late = run.lateness(Span(step.span.end, min(run.end, step.span.end + own.most)))
        most = max(most, own.most + late)
        if step.report["tookEffect"] and step.report["requested"].get("to") is not None and not step.instances:
            least = max(least, own.least - late)
    return Bounds(least - OUTAGE_TOLERANCE, most + OUTAGE_TOLERANCE)


def election_count(run: Run) -> Bounds:
    """Each new term may count. One that brings another leader for long enough must."""
    records = sorted(run.truth.events("lead"), key=lambda record: record["term"])
    tenures = []
    for (_, member), group in itertools.groupby(records, lambda record: (record["term"], record["member"])):
        times = [record["time"] for record in group]
        tenures.append((member, Span(times[0], times[-1])))
    lasting = [(member, span) for member, span in tenures if span.length - run.lateness(span) > TENURE_MIN]
    least = sum(old != new and run.load.widened(-TENURE_MIN).has(span.start)
                for (old, _), (new, span) in itertools.pairwise(lasting))
    most = sum(span.start > run.load.start - TENURE_MIN for _, span in tenures[1:])
    is_unfinished = not run.truth.events("lead", during=Span(run.observed.end - SILENCE_MAX, run.end))
    return Bounds(least, most + is_unfinished)


def polled_claims(run: Run, *events: str) -> list[tuple[str, int, Span]]:
    """The periods of the load in which every poll found a member the leader of one term."""
    records = [record for record in run.truth.events(*events, during=run.load) if record["term"]]
    records.sort(key=lambda record: record["member"])
    claims = []
    for (member, term), group in itertools.groupby(records, lambda record: (record["member"], record["term"])):
        times = [record["time"] for record in group]
        pauses = [Span(*pair) for pair in itertools.pairwise(times) if pair[1] - pair[0] > SILENCE_MAX]
        claims += [(member, term, span) for span in Span(times[0], times[-1]).without(pauses)]
    return claims


def longest_overlap(run: Run) -> Bounds:
    """A claim goes on while its polls fail. It may last until the member gives it up or starts again."""
    certain = [(member, span) for member, _, span in polled_claims(run, "leaderAnswer", "roleFailure")]
    records = run.truth.events("claim", "start")
    possible = []
    for index, record in enumerate(records):
        if record.get("term"):
            end = next((other["time"] for other in records[index + 1:] if other["member"] == record["member"]), run.end)
            possible.append((record["member"], Span(record["time"], end)))
    least, most = (max((first.within(second).length for (one, first), (other, second)
                        in itertools.combinations(claims, 2) if one != other), default=0)
                   for claims in (certain, possible))
    return Bounds(least - TICK, most + ELECTION_TOLERANCE)


def longest_period(run: Run, certain: list[Span], possible: list[Span], tolerance: float) -> Bounds:
    least = max((quorum.least_counted(run, span) - run.lateness(span) for span in certain), default=0)
    most = max((quorum.most_counted(run, span) + run.lateness(span) for span in possible), default=0)
    return Bounds(least - tolerance, most + tolerance)


def limited_figure(run: Run, name: str) -> Bounds:
    """A limit below the first value must not hold, and one from the second on must not be violated."""
    if name == "writeOutage":
        # Nothing shows that a limit was met while all requests failed, even if another member would have served.
        certain = service.silences(run) + failing_periods(run, of_writes=True) + waits(run)
        return longest_period(run, certain, possible_outages(run, of_writes=True), OUTAGE_TOLERANCE)
    if name == "newLeaderWithin":
        return longest_period(run, vacancies(run), possible_vacancies(run), ELECTION_TOLERANCE)
    return {"failedRequests": failed_share, "recoveryWithin": longest_recovery, "elections": election_count,
            "leaderOverlap": longest_overlap}[name](run)


def service_returns(run: Run, after: float) -> float:
    """The first acknowledgement of a write that began after a time."""
    return next((request.span.end for request in run.requests
                 if request.writes and request.is_acknowledged and request.span.start > after), run.observed.end)
