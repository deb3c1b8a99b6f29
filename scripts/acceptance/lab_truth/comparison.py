"""Applies all checks to the folder of a plan that has run."""
import dataclasses
import itertools
import json
import pathlib

from . import (check_clocks, check_counts, check_coverage, check_data, check_disks, check_exits, check_explanations,
               check_operations, check_own, check_programs, check_steps, check_summaries, check_times)
from .causes import missing_figures, true_causes
from .plan import Plan
from .run import Disagreement, Run
from .truth import Truth

CHECKS = [*check_data.CHECKS, *check_disks.CHECKS, *check_steps.CHECKS, *check_times.CHECKS, *check_counts.CHECKS,
          *check_summaries.CHECKS, *check_explanations.CHECKS, *check_operations.CHECKS, *check_programs.CHECKS,
          *check_exits.CHECKS, *check_own.CHECKS, *check_clocks.CHECKS, *check_coverage.CHECKS]


@dataclasses.dataclass
class Result:
    plan: Plan
    folder: pathlib.Path
    verdicts: list[str] = dataclasses.field(default_factory=list)
    # The first detail of each kind.
    disagreements: dict[str, str] = dataclasses.field(default_factory=dict)
    causes: list[str] = dataclasses.field(default_factory=list)
    # One sentence for each run that left something open without a true cause.
    needless_doubts: list[str] = dataclasses.field(default_factory=list)
    # Whether the lab explained a violation.
    is_explained: bool = False
    # The kinds of steps that took effect in one run, in this order.
    pairs: set[tuple[str, str]] = dataclasses.field(default_factory=set)

    def add(self, disagreement: Disagreement) -> None:
        self.disagreements.setdefault(disagreement.kind, disagreement.detail)

    def add_run(self, run: Run) -> None:
        self.verdicts.append(run.verdict["verdict"])
        self.is_explained |= bool(run.verdict.get("explanations"))
        self.pairs.update(itertools.combinations([step.kind for step in run.steps if step.report["tookEffect"]], 2))
        for check in CHECKS:
            for disagreement in check(run):
                self.add(disagreement)
        if run.verdict["verdict"] != "inconclusive":
            self.needless_doubts += itertools.islice(missing_figures(run), 1)
        elif cause := next(true_causes(run), None):
            self.causes.append(cause)
        else:
            self.needless_doubts.append(run.verdict["sentence"])


def compare(folder: pathlib.Path) -> Result:
    plan = Plan.read(folder / "plan.json")
    ending = json.loads((folder / "ending.json").read_text())
    result = Result(plan, folder)
    for log in folder.glob("out/**/logs/*.log"):
        text = log.read_text(errors="replace")
        # A planted error in the handler of another has both tracebacks.
        chained = text.count("During handling of the above exception")
        if text.count("Traceback") - chained > text.count(", in planted_error"):
            result.add(Disagreement("toy-failed", f"{log} has a traceback"))
    verdicts = sorted(folder.glob("runs/*/verdict.json"))
    statuses = [*check_summaries.EXIT_CODES.values(), *[130] * ending["interrupted"]]
    if ending["status"] not in statuses or not verdicts:
        message = (folder / "progress.txt").read_text().strip().rpartition("\n")[2]
        # The lab may refuse a promise that it cannot check.
        if verdicts or not (plan.promises_isolation and "isolation" in message):
            result.add(Disagreement("no-verdict", f"exit code {ending['status']}: {message}"))
        return result
    truths = [truth for truth in map(Truth, folder.glob("truth/*")) if truth.records]
    runs = [Run(plan, verdict.parent, truths, ending) for verdict in verdicts]
    for run in runs:
        result.add_run(run)
    for disagreement in check_summaries.check_output(plan, folder, ending["status"], runs):
        result.add(disagreement)
    return result
