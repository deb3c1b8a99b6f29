"""The time in which the members would have answered, whether or not a client asked. No setting of the load changes it."""
import functools
import itertools

from .plan import Document
from .run import Run
from .spans import Span
from .toy.shards import RETURN_TIME

# A member that logs nothing for longer may have been frozen or cut off.
SILENCE_MAX = 0.35
# A shorter service can fall between two requests of the canary, so this much is taken off each end.
MARGIN = 0.15
STOPPING_KINDS = ("kill", "stop", "pause", "power-loss")


def steady_spans(run: Run, member: str, records: list[Document]) -> list[Span]:
    """The periods in which a member logged these at every tick, kept no request waiting, and no step hit it."""
    if not records:
        return []
    pauses = [Span(first["time"], second["time"]) for first, second in itertools.pairwise(records)
              if second["time"] - first["time"] > SILENCE_MAX or first.get("term") != second.get("term")]
    steps = [step.span.widened(MARGIN) for step in run.steps if member in step.targets]
    waits = [Span(record["begun"], record["time"]) for record in run.truth.events("late") if record["member"] == member]
    return Span(records[0]["time"], records[-1]["time"]).without(pauses + steps + waits)


def defective(run: Run) -> list[Span]:
    """The periods in which a defect may have refused every request that the clients happened to send."""
    if run.plan.defect == "applies-refused-writes":
        return [Span(record["time"], record["time"]).widened(0.01) for record in run.truth.events("defect")]
    if run.plan.defect == "shard-needs-member":
        return [Span(record["time"], record["time"] + RETURN_TIME) for record in run.truth.events("missShard")]
    return [Span(record["time"], run.end) for record in run.truth.events("missShard", "locked")[:1]]


def working(run: Run, member: str, event: str) -> list[Span]:
    spans = steady_spans(run, member, [record for record in run.truth.events(event) if record["member"] == member])
    defects = defective(run)
    parts = [part.widened(-MARGIN) for span in spans for part in span.without(defects)]
    return [part for part in parts if part.length > 0]


@functools.lru_cache(maxsize=16)
def served(run: Run) -> list[Span]:
    """The periods in which a new request to the leader would certainly have succeeded."""
    leaders = {record["member"] for record in run.truth.events("lead")}
    return sorted(span for member in leaders for span in working(run, member, "lead"))


def answered(run: Run, member: str) -> list[Span]:
    """The same for a read through one member."""
    # With this defect, a follower may refuse the keys that it is asked for.
    follows = [] if run.plan.defect == "unreadable-after-restart" else working(run, member, "follow")
    spans = [own.within(other) for own in working(run, member, "lead") + follows for other in served(run)]
    return sorted(span for span in spans if span.length > 0)


def unserved_parts(run: Run, spans: list[Span]) -> list[Span]:
    return [part for span in spans for part in span.without(served(run))]


def silences(run: Run) -> list[Span]:
    """The periods of the load in which no member led or acknowledged a write, so that none could have."""
    times = [record["time"] for record in run.truth.events("lead")]
    times += [request.span.end for request in run.truth.requests if "commit" in request.answer]
    spans = [Span(*pair).within(run.load) for pair in itertools.pairwise(sorted([*times, run.end]))]
    return [span for span in spans if span.length > SILENCE_MAX]


def was_unasked(run: Run, span: Span) -> bool:
    """Whether some member that the steps had left running got no new write for a while."""
    for member in run.truth.members(span.start):
        calls = [request.span.start for request in run.requests
                 if request.member == member and request.writes and span.has(request.span.start)]
        stops = [run.span(step.report["requested"]) for step in run.steps
                 if step.kind in STOPPING_KINDS and member in step.targets]
        pauses = [Span(*pair) for pair in itertools.pairwise([span.start, *sorted(calls), span.end])]
        if any(part.length > SILENCE_MAX for pause in pauses for part in pause.without(stops)):
            return True
    return False
