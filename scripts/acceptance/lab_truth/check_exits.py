"""An accident must be a crash, and an exit on purpose must not be one if the cluster file allows it."""
import enum
import re
from collections.abc import Iterator

from . import quorum
from .check_disks import DAMAGING_KINDS
from .plan import SITUATIONS, Document
from .run import Disagreement, ReportedStep, Run
from .spans import Span

# The toy notices a lost link within this time.
REACTION_TIME = 2
# For so long after a step, an observer may take an exit for its result.
AFTERMATH = 10
# The steps after which the default declaration may excuse an exit by another situation than `cutOff` or `deposed`.
EXCUSING_KINDS = (*DAMAGING_KINDS, "stop", "restart", "upgrade", "downgrade", "add", "full-disk", "failed-sync")


class Due(enum.Enum):
    CRASH = enum.auto()
    NO_CRASH = enum.auto()
    EITHER = enum.auto()


def was_disturbed(run: Run, record: Document, seconds: float) -> bool:
    """Whether a step had recently hit the member, moved the leader or threatened the majority."""
    before = Span(record["time"] - seconds, record["time"])
    steps = [step for step in run.steps if step.span.overlaps(before) and not step.is_unrelated and not step.instances]
    return (any(record["member"] in step.members or step.kind == "move-leader" for step in steps)
            or any(span.overlaps(before) for span in quorum.possibly_lost(run)))


def looks_allowed(run: Run, record: Document) -> bool:
    """Whether the cluster file allows an exit that looks like this one, in some situation."""
    manner = record["manner"]
    if run.plan.habits["declaration"] == "default":
        is_refusing = any(step.kind in ("corrupt", "old-disk", "empty-disk") and record["member"] in step.members
                          and step.span.has(record["time"]) and record["cause"] != "stopped" for step in run.steps)
        return isinstance(manner, int) or record["cause"] == "damagedFiles" or is_refusing
    status = {"exception": 1, "panic": 2}.get(manner, manner)
    return any(status in entry["status"] and (isinstance(manner, int) or entry.get("panics"))
               for entry in run.plan.declared_exits())


def onset(run: Run, step: ReportedStep) -> Span:
    """From a step's request to its effect. A power loss first reads the member's files."""
    return Span(step.span.start, run.span(step.report["effective"] or step.report["requested"]).start)


def can_be_missed(run: Run, record: Document) -> bool:
    """Whether the exit was outside the load, raced with a kill, or came after the start script had died."""
    is_killed = any(step.kind in ("kill", "power-loss") and record["member"] in step.members
                    and onset(run, step).widened(0.3).has(record["time"]) for step in run.steps)
    # Without a fault, the lab kills a member as soon as it has removed it.
    is_killed |= record["cause"] == "removed" and run.plan.mix != "operations"
    is_orphan = record["cause"] == "stopped" and run.plan.habits["startScript"] == "waits"
    return is_killed or is_orphan or not Span(run.load.start, run.observed.end - 0.5).has(record["time"])


def due(run: Run, record: Document) -> Due:
    """What the lab must make of an exit. This is the only place that accepts both answers."""
    if record["manner"] in (0, "SIGTERM"):
        return Due.NO_CRASH
    crash = Due.EITHER if can_be_missed(run, record) else Due.CRASH
    if not looks_allowed(run, record):
        return crash
    if not record["intended"]:
        # Nobody outside can tell this accident from intent, such as a plain error status while it is cut off.
        others = run.truth.events("exit", during=Span(record["time"] - AFTERMATH, record["time"]))
        is_plausible = record["cause"] in SITUATIONS or was_disturbed(run, record, AFTERMATH)
        return Due.EITHER if is_plausible or len(others) > 1 else crash
    # A busy machine can cut a member off too, and the lab cannot see that.
    is_stalled = Span(record["time"] - REACTION_TIME, record["time"]).covered_by(run.stalls) > 0.3
    if record["cause"] == "cutOff" and (is_stalled or not was_disturbed(run, record, REACTION_TIME)):
        return Due.EITHER
    return Due.NO_CRASH


def is_undeclared_error(run: Run, record: Document) -> bool:
    """Whether an exit has an error status, and only the default declaration could excuse it."""
    return run.plan.habits["declaration"] == "default" and isinstance(record["manner"], int) and record["manner"] != 0


def describe(run: Run, record: Document) -> str:
    intent = "on purpose" if record["intended"] else "by accident"
    return f"{record['member']} ended {intent} at {run.moment(record['time'])} ({record['cause']}, {record['manner']})"


def check_crashes(run: Run) -> Iterator[Disagreement]:
    exits = run.truth.events("exit", during=Span(run.epoch, run.end))
    crashes = [violation["sentence"] for violation in run.verdict["violations"] if violation["kind"] == "member-crash"]
    declaration = f"the declaration is {run.plan.habits['declaration']}"
    for sentence in crashes:
        named = re.findall(r"\b(?:db|metrics)\d+", sentence)[:1]
        own = [record for record in exits if not named or record["member"] in named]
        if all(due(run, record) == Due.NO_CRASH for record in own):
            facts = "; ".join(describe(run, record) for record in own) or "it never ended by itself"
            yield Disagreement("false-crash", f"{facts}, and {declaration}, yet: {sentence}")
    for record in exits:
        if not crashes and due(run, record) == Due.CRASH:
            yield Disagreement("missed-crash", f"{describe(run, record)}, and {declaration}, yet no crash is reported")


def check_default(run: Run) -> Iterator[Disagreement]:
    """An error exit after a cut or a move of the leader may be a crash, unless the cluster file declares it."""
    is_doubted = "undeclaredExit" in run.verdict["undecidedReasons"]
    exits = [record for record in run.truth.events("exit") if is_undeclared_error(run, record)]
    if is_doubted and (run.plan.habits["declaration"] != "default" or not run.truth.events("exit")):
        yield Disagreement("false-undeclared-exit", f"no exit needs the default, yet: {run.sentences}")
    if is_doubted and "exits: [" not in run.sentences:
        yield Disagreement("declaration-not-shown", run.sentences)
    for record in exits:
        has_other_excuse = any(step.kind in EXCUSING_KINDS and record["member"] in step.members
                               and step.span.start < record["time"] + 0.3 for step in run.steps)
        if run.verdict["verdict"] == "holds" and not (has_other_excuse or can_be_missed(run, record)):
            yield Disagreement("undeclared-exit-holds", f"{describe(run, record)}, yet: {run.verdict['sentence']}")


def is_listed(run: Run, record: Document) -> bool:
    """Whether the verdict names an exit: in its list, or as the result of a start on a damaged disk."""
    member = record["member"]
    probes = [probe for step in run.steps if step.span.has(record["time"]) for probe in step.report["probes"]]
    return (any(entry["process"] == member for entry in run.verdict["exits"])
            or any(probe["name"] == member and probe["detail"].startswith("exited with") for probe in probes))


def check_list(run: Run) -> Iterator[Disagreement]:
    for record in run.truth.events("exit"):
        # The lab expects a member to exit while it is being stopped or removed.
        kinds = {step.kind for step in run.steps if record["member"] in step.members and step.span.has(record["time"])}
        is_leaving = bool(kinds & {"remove", "replace"})
        # A paused member runs again only when a step stops it, and may then end for a reason of its own.
        is_thawed = "pause" in kinds and bool(kinds & {"stop", "restart", "upgrade", "downgrade"})
        is_expected = is_leaving or is_thawed or record["cause"] in ("stopped", "damagedFiles")
        if not (is_expected or can_be_missed(run, record) or is_listed(run, record)):
            yield Disagreement("missed-exit", f"{describe(run, record)}, which is not listed")


CHECKS = [check_crashes, check_default, check_list]
