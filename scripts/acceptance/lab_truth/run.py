"""One run, as the lab reports it and as the toy logged it, on one clock."""
import bisect
import dataclasses
import functools
import itertools
import json
import pathlib

from .plan import UNRELATED_MEMBER, Document, Plan
from .spans import Span
from .truth import Request, Truth, read_lines

LAB_TIMEOUT = 5
OPERATION_KINDS = ("add", "remove", "replace", "upgrade", "downgrade", "move-leader", "operate", "corrupt", "old-disk",
                   "empty-disk")


@dataclasses.dataclass(frozen=True)
class Disagreement:
    # Shrinking keeps the kind the same.
    kind: str
    detail: str


@dataclasses.dataclass(frozen=True)
class ReportedStep:
    kind: str
    span: Span
    members: set[str]
    report: Document

    @property
    def is_operation(self) -> bool:
        return self.kind in OPERATION_KINDS or "--rolling" in self.report["fault"]

    @property
    def targets(self) -> set[str]:
        """Its members, without those that are only at the far end of an isolated member's links."""
        shared = set.intersection(self.members, *(set(target.split(">")) for target in self.report["resolved"]))
        return shared or self.members

    @property
    def is_unrelated(self) -> bool:
        return self.targets == {UNRELATED_MEMBER}

    @property
    def instances(self) -> set[str]:
        return {name for name in self.members if name.startswith("app")}


class Run:
    """Only the times of the phases and the lab's own delays come from the history."""

    def __init__(self, plan: Plan, folder: pathlib.Path, truths: list[Truth], ending: Document) -> None:
        self.plan = plan
        self.verdict: Document = json.loads((folder / "verdict.json").read_text())
        header, *records = read_lines(folder / "history.jsonl")
        events = [record for record in records if record["type"] == "event"]
        self.epoch = float(header["epoch"])
        self.truth = min((truth for truth in truths if truth.records[0]["time"] > self.epoch),
                         key=lambda truth: truth.records[0]["time"])
        self.end = self.time(self.verdict["run"]["duration"])
        phases = {event.get("name", "loadEnd"): self.time(event["time"])
                  for event in events if event["event"] in ("phase", "loadEnd")}
        self.load = Span(phases.get("load", self.end), phases.get("loadEnd", self.end))
        # The canary goes on during the recovery.
        self.observed = Span(self.load.start, phases.get("final", self.end))
        self.is_interrupted = ending["interrupted"] and ending["status"] == 130
        self.timeout = (self.verdict["run"]["clientTimeout"] or 0) / 1e9
        self.stalls = [Span(*stall) for stall in ending["stalls"]]
        self.client_stalls = [Span(record["begun"], record["time"]) for record in self.truth.events("clientStall")]
        self.lab_delays = [Span(self.time(event["time"] - event["length"]), self.time(event["time"]))
                           for event in events if event["event"] == "delay"]
        # An assessment has thousands of delays, and asks for those of each request.
        self.delays = sorted(self.stalls + self.lab_delays)
        self.latest_ends = list(itertools.accumulate((delay.end for delay in self.delays), max))
        self.steps = [self.step(fault) for fault in self.verdict["faults"]]
        self.first_fault = min((step.span.start for step in self.steps), default=self.end)
        self.expectations: dict[str, Document] = {row["name"]: row for row in self.verdict["expectations"]}
        self.requests = self.load_requests()
        # After the load, the lab probes the members with requests of a user-defined workload's generator.
        probes = phases.get("recovery", self.end) if plan.workload == "own" else self.end
        self.workload = [request for request in self.requests if not request.is_canary and request.span.start < probes]

    def load_requests(self) -> list[Request]:
        """Those of the workload and the canary. The lab's own clients have a long timeout, and write only probes."""
        requests = [request for request in self.truth.requests
                    if self.observed.widened(0.01).has(request.span.start) and not request.is_probe]
        writers = {request.process for request in requests if request.writes}
        return [request for request in requests if request.timeout < LAB_TIMEOUT
                or (request.timeout <= self.timeout and request.process in writers)]

    def time(self, nanoseconds: int | None) -> float:
        return self.end if nanoseconds is None else self.epoch + nanoseconds / 1e9

    def span(self, period: Document) -> Span:
        return Span(self.time(period["from"]), self.time(period.get("to")))

    def step(self, fault: Document) -> ReportedStep:
        requested = self.span(fault["requested"])
        end = self.span(fault["effective"] or fault["requested"]).end
        members = {name for target in fault["resolved"] for name in target.split(">")}
        return ReportedStep(fault["fault"].split()[0], Span(requested.start, max(requested.end, end)), members, fault)

    def moment(self, time: float) -> str:
        return f"{time - self.load.start:.2f} s"

    def lateness(self, span: Span) -> float:
        """The time around a period in which the machine stalled, or the lab says that it was late."""
        span = span.widened(0.3)
        first = bisect.bisect_left(self.latest_ends, span.start)
        last = bisect.bisect_right(self.delays, span.end, key=lambda delay: delay.start)
        return span.covered_by(self.delays[first:last])

    def lateness_at_ends(self, span: Span, with_lab: bool = True) -> float:
        """A delay in the middle of a period does not change its measured length."""
        delays = self.stalls + self.client_stalls + (self.lab_delays if with_lab else [])
        near = [delay for delay in delays if any(delay.widened(0.3).has(end) for end in span)]
        return Span(self.epoch, self.end).covered_by(near)

    def has_reached_lab(self, request: Request) -> bool:
        """Whether the lab certainly got the answer before it gave up."""
        is_in_time = request.span.length + self.lateness(request.span) < request.timeout + 0.1
        return is_in_time and not (self.is_interrupted and request.span.end > self.load.end - 0.5)

    @functools.cached_property
    def certain_acknowledgements(self) -> list[Request]:
        return [request for request in self.requests if request.is_acknowledged and self.has_reached_lab(request)]

    @property
    def sentences(self) -> str:
        findings = [finding["sentence"] for finding in self.verdict["findings"]]
        return " ".join([self.verdict["sentence"], *self.verdict["remarks"], *self.verdict["undecided"], *findings])
