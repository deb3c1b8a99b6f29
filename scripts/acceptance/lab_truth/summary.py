"""The text for each plan and for a whole search."""
import collections
import textwrap

from .catalogue import Kind
from .comparison import Result

NEEDLESS_SHARE_MAX = 0.05


def describe(result: Result) -> str:
    outcome = "DISAGREES" if result.disagreements else "ok"
    lines = [f"{result.folder.name}: {outcome}, {' and '.join(result.verdicts) or 'no verdict'} ({result.plan})"]
    lines += [f"    {kind}: {detail}" for kind, detail in result.disagreements.items()]
    lines += [f"    without a true cause: {doubt}" for doubt in result.needless_doubts]
    return "\n".join(lines)


def by_kind(results: list[Result]) -> dict[str, list[Result]]:
    kinds = sorted({kind for result in results for kind in result.disagreements})
    return {kind: [result for result in results if kind in result.disagreements] for kind in kinds}


def tally(words: list[str]) -> str:
    return ", ".join(f"{word} {count}" for word, count in collections.Counter(words).most_common()) or "none"


def needless_share(results: list[Result]) -> float:
    return sum(bool(result.needless_doubts) for result in results) / max(1, len(results))


def healthy(results: list[Result]) -> list[Result]:
    """The plans that should hold, because they have neither a violation nor a true cause for doubt."""
    return [result for result in results if result.verdicts and "violated" not in result.verdicts and not result.causes]


def has_passed(results: list[Result]) -> bool:
    share = max(needless_share(results), needless_share(healthy(results)))
    # In a small sample, the share would fail by chance.
    return not by_kind(results) and (len(results) < 100 or share <= NEEDLESS_SHARE_MAX)


def summarize(results: list[Result]) -> str:
    lines = [f"{sum(not result.disagreements for result in results)} of {len(results)} plans agree with the toy's log"]
    lines += [f"    {kind}: {' '.join(str(result.plan.seed) for result in found)}"
              for kind, found in by_kind(results).items()]
    return "\n".join([
        *lines,
        f"Ways: {tally([result.plan.way for result in results])}",
        f"Mixes: {tally([result.plan.mix for result in results])}",
        f"Verdicts: {tally([verdict for result in results for verdict in result.verdicts])}",
        f"Plans with an explained violation: {sum(result.is_explained for result in results)}",
        f"True causes of Inconclusive: {tally([cause for result in results for cause in result.causes])}",
        f"Inconclusive without a true cause: {needless_share(results):.1%} of all plans, and "
        f"{needless_share(healthy(results)):.1%} of {len(healthy(results))} healthy ones "
        f"(at most {NEEDLESS_SHARE_MAX:.0%})",
    ])


def coverage(results: list[Result], catalogue: list[Kind]) -> str:
    names = [kind.name for kind in catalogue if kind.examples]
    seen = {pair for result in results for pair in result.pairs}
    missing = {first: [second for second in names if (first, second) not in seen] for first in names}
    lines = [f"Refused for a system: {' '.join(kind.name for kind in catalogue if not kind.examples)}",
             f"Pairs of steps never drawn, or never effective: {sum(map(len, missing.values()))} of {len(names) ** 2}"]
    lines += [f"    {first}, then: {'any' if seconds == names else ' '.join(seconds)}"
              for first, seconds in missing.items() if seconds]
    return "\n".join(textwrap.fill(line, 120, subsequent_indent=" " * 8, break_on_hyphens=False) for line in lines)
