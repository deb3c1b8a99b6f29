"""The true outages, elections and failed requests. The logs bound each from below and from above."""
import bisect
import itertools
from typing import NamedTuple

from .run import Run
from .spans import Span
from .truth import Request

# The manual's resolution of elections, and the toy's tick.
ELECTION_TOLERANCE = 0.3 + 0.1
# The canary's interval, at each end.
OUTAGE_TOLERANCE = 0.2
SHARE_TOLERANCE = 0.05
# A leader that logs nothing for longer may have been frozen or cut off.
SILENCE_MAX = 0.35


class Bounds(NamedTuple):
    least: float
    most: float


def gaps(run: Run, of_writes: bool) -> list[Span]:
    """The periods without an acknowledgement."""
    times = [request.span.end for request in run.requests
             if request.is_acknowledged and bool(request.writes) == of_writes and run.has_reached_lab(request)]
    return [Span(*pair) for pair in itertools.pairwise([run.observed.start, *times, run.observed.end])]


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


def outages(run: Run, of_writes: bool) -> list[Span]:
    """The periods in which requests kept failing and none was acknowledged."""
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


def limited_figure(run: Run, name: str) -> Bounds:
    """The values that the lab may measure for the figure that an expectation limits."""
    if name == "failedRequests":
        return failed_share(run)
    if name == "writeOutage":
        certain, possible, tolerance = outages(run, of_writes=True), gaps(run, of_writes=True), OUTAGE_TOLERANCE
    else:
        certain, possible, tolerance = vacancies(run), possible_vacancies(run), ELECTION_TOLERANCE
    return Bounds(max((span.length - run.lateness(span) for span in certain), default=0) - tolerance,
                  max((span.length + run.lateness(span) for span in possible), default=0) + tolerance)


def service_returns(run: Run, after: float) -> float:
    """The first acknowledgement of a write that began after a time."""
    return next((request.span.end for request in run.requests
                 if request.writes and request.is_acknowledged and request.span.start > after), run.observed.end)
