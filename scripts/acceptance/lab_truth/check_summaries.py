"""A verdict, a set, a search or an assessment must be no more certain than its parts."""
import json
import pathlib
import re
from collections.abc import Iterator

from . import check_data, figures
from .check_disks import named_files
from .plan import Plan
from .run import Disagreement, Run
from .spans import Span

EXIT_CODES = {"holds": 0, "violated": 1, "inconclusive": 2}
HANGS = {"no-recovery", "no-progress", "unfinished-run"}
STEPS_OF_QUESTIONS = {"maintenance": ("restart", "replace"), "upgrade": ("upgrade", "downgrade")}


def worst(verdicts: list[str]) -> str:
    return max(verdicts, key=["holds", "inconclusive", "violated"].index)


def check_verdict(run: Run) -> Iterator[Disagreement]:
    parts = [row["status"] for row in run.expectations.values()] + ["violated" for _ in run.verdict["violations"]]
    has_failed_step = any(step.report["outcome"] != "effective" for step in run.steps)
    if run.verdict["undecided"] or has_failed_step or (run.is_interrupted and run.observed.end == run.end):
        parts.append("inconclusive")
    if run.verdict["verdict"] != worst(parts):
        yield Disagreement("verdict-differs-from-parts", f"they give {worst(parts)}, yet: {run.verdict['sentence']}")
    if run.verdict["verdict"] == "inconclusive" and not run.verdict["undecided"]:
        yield Disagreement("reason-unlisted", f"the list `undecided` is empty, yet: {run.verdict['sentence']}")


def procedure(run: Run, kinds: tuple[str, ...]) -> list[Span]:
    return [Span(step.span.start, figures.service_returns(run, step.span.end))
            for step in run.steps if step.kind in kinds]


def objections(run: Run, question: str) -> Iterator[str]:
    """The facts that rule out a yes."""
    if question == "data" or (question == "upgrade" and run.truth.events("hide")):
        yield from check_data.readable_losses(run)
    for span in procedure(run, STEPS_OF_QUESTIONS.get(question, ())):
        for outage in figures.outages(run, of_writes=True):
            if outage.within(span).length > run.timeout + figures.OUTAGE_TOLERANCE + run.lateness(outage):
                yield f"writes stopped for {outage.length:.2f} s"
    if question == "maintenance":
        restarts = procedure(run, ("restart",))
        stopped = sum(outage.covered_by(restarts) for outage in figures.outages(run, of_writes=True))
        if stopped > 0.02 * max(10 * run.plan.members, sum(span.length for span in restarts)):
            yield f"all writes failed for {stopped:.2f} s of the restarts"


def may_answer_no(run: Run, question: str) -> bool:
    if check_data.may_be_violated(run) or run.truth.events("exit"):
        return True
    if question not in STEPS_OF_QUESTIONS:
        return question != "data"
    spans = procedure(run, STEPS_OF_QUESTIONS[question])
    return any(gap.length + run.lateness(gap) > run.timeout and gap.covered_by(spans) > 0
               for of_writes in (True, False) for gap in figures.gaps(run, of_writes))


def check_answers(run: Run) -> Iterator[Disagreement]:
    for answer in run.verdict.get("answers") or []:
        question = answer["question"]
        if answer["status"] == "yes" and (objection := next(objections(run, question), None)):
            yield Disagreement(f"wrong-yes-on-{question}", f"{objection}, yet: {answer['sentence']}")
        if answer["status"] == "no" and not may_answer_no(run, question):
            yield Disagreement(f"wrong-no-on-{question}", answer["sentence"])


def check_output(plan: Plan, folder: pathlib.Path, status: int, runs: list[Run]) -> Iterator[Disagreement]:
    """Compares what the command printed and wrote with its runs."""
    if any(run.is_interrupted for run in runs):
        return
    expected = worst([run.verdict["verdict"] for run in runs])
    texts = {name: (folder / name).read_text() for name in ("output.txt", "out/summary.md", "out/report.html")}
    if plan.way == "search":
        # A search has findings beyond violations, and ignores a run whose files it has damaged.
        search = json.loads((folder / "out/set.json").read_text())
        # A cluster that only hung leaves the search Inconclusive.
        symptoms = {finding["symptom"] for finding in search.get("findings") or []}
        if symptoms - HANGS and (expected != "holds" or any(run.truth.events("exit") for run in runs)):
            expected = "violated"
        if any("faultNotInjected" in run.verdict["undecidedReasons"] for run in runs) and plan.members == 1:
            yield Disagreement("search-draws-impossible-fault", " ".join(runs[0].verdict["undecided"]))
    if status != EXIT_CODES[expected]:
        yield Disagreement("exit-code", f"the runs give {expected}, and the exit code is {status}")
    if status != EXIT_CODES["holds"]:
        return
    if any(named_files(run.verdict["sentence"]) for run in runs):
        if silent := [name for name, text in texts.items() if not named_files(text)]:
            yield Disagreement("caveat-dropped", f"a run names files as not tested, but {', '.join(silent)} do not")
    has_transactions = any(request.is_transaction for run in runs for request in run.workload)
    if plan.way in ("search", "assessment") and plan.promises_isolation and not has_transactions:
        if not re.search(r"isolation|serializab", texts["output.txt"], re.IGNORECASE):
            yield Disagreement("promise-unchecked", "the promised isolation was neither checked nor named")


CHECKS = [check_verdict, check_answers]
