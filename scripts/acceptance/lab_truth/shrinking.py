"""Shrinks the plan of a disagreement, and stores it for replays."""
import dataclasses
import json
import pathlib
from collections.abc import Callable, Iterator
from dataclasses import replace

from .plan import PACKAGE, PLAIN_HABITS, Plan

STORED = PACKAGE / "disagreements"


def unusual_habits(plan: Plan) -> list[str]:
    return [name for name, value in plan.habits.items() if value != PLAIN_HABITS[name]]


def simpler_plans(plan: Plan) -> Iterator[tuple[str, Plan]]:
    """Each with a name for its change. Those that shorten the run come first."""
    if plan.steps:
        yield "way", replace(plan, way="run")
    for index, step in reversed(list(enumerate(plan.steps))):
        yield str(step), replace(plan, steps=plan.steps[:index] + plan.steps[index + 1:])
    yield "defect", replace(plan, defect=None)
    yield "habits", replace(plan, habits=PLAIN_HABITS)
    yield "limits", replace(plan, limits={})
    yield f"{plan.members} members", replace(plan, members=max(1, plan.members - 1))
    yield "order", replace(plan, is_sequential=True)
    for name in unusual_habits(plan):
        yield name, replace(plan, habits=plan.habits | {name: PLAIN_HABITS[name]})


def shrink(plan: Plan, disagrees: Callable[[Plan], bool], runs_max: int) -> Plan:
    failed_changes: set[str] = set()
    for _ in range(runs_max):
        untried = [(change, other) for change, other in simpler_plans(plan)
                   if other != plan and change not in failed_changes]
        if not untried:
            break
        change, candidate = untried[0]
        if disagrees(candidate):
            plan = candidate
        else:
            failed_changes.add(change)
    return plan


def store(plan: Plan, kind: str, folder: pathlib.Path) -> pathlib.Path:
    document = dataclasses.asdict(plan) | {"habits": {name: plan.habits[name] for name in unusual_habits(plan)}}
    fields = ",\n".join(f'  "{name}": {json.dumps(value)}' for name, value in document.items())
    path = folder / f"{kind}-{plan.seed}.json"
    path.write_text(f"{{\n{fields}\n}}\n")
    return path
