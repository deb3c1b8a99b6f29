"""The lab must keep what the toy synced, and a power loss must discard or name what it did not."""
import re
from collections.abc import Iterator

from .run import Disagreement, ReportedStep, Run
from .spans import Span

DAMAGING_KINDS = ("corrupt", "old-disk", "empty-disk", "replace", "remove")


def was_damaged(run: Run, member: str) -> bool:
    return any(step.kind in DAMAGING_KINDS and member in step.members for step in run.steps)


def named_files(text: str) -> set[str]:
    return set(re.findall(r"\bdb\d+/[\w/-]+", text))


def may_have_kept(run: Run, loss: ReportedStep, member: str, files: set[str]) -> bool:
    """Whether the lab says that it kept a random part of the changes, or that it could not test the files."""
    is_partial = any(member in probe["name"] and "a part" in probe["detail"] for probe in loss.report["probes"])
    named = {path.rpartition("/")[2] for path in named_files(run.sentences) if path.startswith(f"{member}/")}
    return is_partial or files <= named or "more file" in run.sentences or not loss.report["tookEffect"]


def check_member(run: Run, member: str) -> Iterator[Disagreement]:
    synced: set[str] = set()
    unsynced: dict[str, str] = {}
    loaded_at = 0.0
    damage_seen_at = 0.0
    own_steps = [step for step in run.steps if member in step.members]
    damages = [step.span for step in own_steps if step.kind in DAMAGING_KINDS]
    for record in run.truth.events("store", "rewrite", "load"):
        if record["member"] != member:
            continue
        if record["event"] == "rewrite":
            synced.clear()
        elif record["event"] == "store" and record["synced"]:
            synced.update(record["ids"])
        elif record["event"] == "store":
            unsynced.update(dict.fromkeys(record["ids"], record["file"]))
        else:
            found, now = set(record["ids"]), record["time"]
            steps = [step for step in own_steps if Span(loaded_at, now).has(step.span.start)]
            # Damage explains the first start after it, and the later replacement of the member.
            is_replaced = record["empty"] and any(damage.start < now for damage in damages)
            is_damaged = is_replaced or any(Span(damage_seen_at, now).has(damage.start) for damage in damages)
            if synced - found and not is_damaged and f"The lab deleted data of {member}" not in run.sentences:
                yield Disagreement("synced-data-deleted",
                                   f"at {run.moment(now)}, {member} missed {len(synced - found)} synced writes")
            losses = [step for step in steps if step.kind == "power-loss"]
            files = set(unsynced.values())
            has_kept_all = bool(unsynced) and unsynced.keys() <= found and not is_damaged
            if losses and has_kept_all and not may_have_kept(run, losses[0], member, files):
                yield Disagreement("unsynced-data-kept",
                                   f"the power loss at {run.moment(losses[0].span.start)} kept all "
                                   f"{len(unsynced)} unsynced writes in {member}'s {min(files)}, and does not name it")
            if losses or any(damage.has(now) for damage in damages) or is_damaged:
                unsynced.clear()
            # A member may exit and return on its own files before old-disk has replaced them.
            exits = run.truth.events("exit", during=Span(loaded_at, now))
            has_returned = any(entry["member"] == member and entry["cause"] not in ("damagedFiles", "stopped")
                               for entry in exits)
            is_before_damage = has_returned and synced <= found and any(damage.has(now) for damage in damages)
            if not is_before_damage:
                damage_seen_at = now
            synced &= found
            loaded_at = now


def check_disks(run: Run) -> Iterator[Disagreement]:
    for member in sorted({record["member"] for record in run.truth.events("load")}):
        yield from check_member(run, member)


CHECKS = [check_disks]
