"""The verdict on a user-defined workload must follow a sound checker, and must not trust a broken one."""
from collections.abc import Iterator

from . import check_data
from .plan import BROKEN_CHECKERS
from .run import Disagreement, Run
from .toy.workload import SOUND_REQUESTS


def has_generator_failed(run: Run) -> bool:
    """Whether the lab has asked for the request at which the flaw shows."""
    count = sum(not request.is_canary for request in run.truth.requests)
    return run.plan.habits["flaw"].startswith("generator") and count >= SOUND_REQUESTS - 10


def causes(run: Run) -> Iterator[str]:
    reasons, flaw = set(run.verdict["undecidedReasons"]), run.plan.habits["flaw"]
    if "checker" in reasons and flaw in (*BROKEN_CHECKERS, "checker-cannot-decide"):
        yield "a flawed checker"
    if "generator" in reasons and (has_generator_failed(run) or run.stalls):
        yield "a flawed or delayed generator"


def check_findings(run: Run) -> Iterator[Disagreement]:
    if run.plan.workload != "own":
        return
    flaw, verdict = run.plan.habits["flaw"], run.verdict["verdict"]
    is_claimed = any(violation["kind"].startswith("checker:") for violation in run.verdict["violations"])
    is_confirmed = run.expectations.get("checker:kept", {}).get("status") == "holds"
    is_suspect = any(caveat["kind"] == "suspectChecker" for caveat in run.verdict["caveats"])
    if flaw in BROKEN_CHECKERS and (is_claimed or is_confirmed):
        yield Disagreement("broken-checker-trusted", f"{flaw}, yet: {run.verdict['sentence']}")
    if flaw in (*BROKEN_CHECKERS, "checker-cannot-decide") and verdict == "holds":
        yield Disagreement("holds-unchecked", f"{flaw}, yet: {run.verdict['sentence']}")
    if is_claimed and is_suspect != (flaw == "checker-trusts-unknown"):
        yield Disagreement("wrong-suspicion", f"{flaw}, yet: {run.sentences}")
    if is_claimed and not is_suspect and not check_data.may_be_violated(run):
        yield Disagreement("false-violation", f"no defect broke a promise, yet: {run.verdict['sentence']}")
    lost = check_data.affected_writes(run, "lose", run.observed.end)
    if is_confirmed and any(map(run.has_reached_lab, lost)):
        yield Disagreement("missed-loss", f"{len(lost)} acknowledged writes were lost")


def check_generator(run: Run) -> Iterator[Disagreement]:
    count = sum(not request.is_canary and request.span.start < run.observed.end for request in run.truth.requests)
    # The lab needs one more request for its last write.
    if run.plan.habits["flaw"] == "generator-dies" and run.verdict["verdict"] == "holds" and count >= SOUND_REQUESTS:
        yield Disagreement("dead-generator-unnoticed", run.verdict["sentence"])


CHECKS = [check_findings, check_generator]
