"""Draws a plan from a seed."""
import dataclasses
import random
from collections.abc import Callable

from .catalogue import Kind
from .plan import (CHANGE_HABITS, EXIT_HABITS, HABITS, LIMITS_OF_LEADERS, LOAD_HABITS, OWN_HABITS, PLAIN_HABITS,
                   UNRELATED_MEMBER, Plan, Step)
from .toy.shards import SHARD_DEFECTS

# Each defect with the kinds of step that concern it. Half of the steps are drawn from those, in any order.
DEFECTS = {
    "no-sync": ["power-loss", "kill"],
    "unsynced-snapshot": ["power-loss", "restart", "operate"],
    "upgrade-hides-data": ["upgrade", "downgrade"],
    "unreadable-after-restart": ["kill", "restart", "replace"],
    "stale-reads": ["isolate", "split"],
    "panics-on-rejoin": ["isolate", "pause"],
    "drops-writes": ["kill", "move-leader"],
    "applies-twice": ["kill", "move-leader"],
    "applies-refused-writes": ["kill", "move-leader"],
    "reuses-terms": ["kill", "isolate"],
    "expires-by-wall-clock": ["clock"],
    "stuck-follower": ["isolate", "pause"],
    "shard-needs-member": ["kill", "pause", "isolate"],
    "loses-shard": ["kill", "pause", "isolate"],
    "locks-one-kind": ["kill", "move-leader"],
}
# The same for the cause of an accident.
ACCIDENTS = {
    "stopped": ["restart", "stop"],
    "cutOff": ["isolate", "pause"],
    "removed": ["remove", "replace"],
    "deposed": ["move-leader"],
    "diskError": ["full-disk", "failed-sync"],
    "damagedFiles": ["corrupt"],
    "lostPeer": ["kill"],
    "newRelease": ["upgrade"],
}
WAYS = {"run": 47, "interrupted": 4, "set": 3, "search": 5, "assessment": 1}
MIXES = {"plain": 4, "operations": 1, "program": 1}
LIMITS: dict[str, list[float]] = {
    "newLeaderWithin": [0.6, 1.5, 8], "writeOutage": [0.6, 1.5, 8], "failedRequests": [0.05, 0.3, 0.9],
    "recoveryWithin": [0.5, 1.5, 8], "elections": [0, 1, 3], "leaderOverlap": [0.6, 1.2],
}
OWN_SHARE = 0.3
ATTEMPTS_MAX = 50
# An operation waits for the one before it, so a schedule with fixed times must leave room.
OPERATION_SECONDS = 5


def draw_system(seed: int, generator: random.Random) -> Plan:
    way = generator.choices(list(WAYS), list(WAYS.values()))[0]
    habits = PLAIN_HABITS | {name: generator.choice(values) for name, values in (HABITS | LOAD_HABITS).items()}
    if way != "assessment":
        habits |= {name: generator.choice(values) for name, values in EXIT_HABITS.items()}
    workload = "set" if way == "assessment" else generator.choice(["set", "set", "register", "append"])
    limits = {name: generator.choice(values) for name, values in LIMITS.items() if generator.random() < 0.35}
    if habits["role"] == "none":
        limits = {name: limit for name, limit in limits.items() if name not in LIMITS_OF_LEADERS}
    plan = Plan(
        seed=seed, way=way, habits=habits, workload=workload,
        members=generator.choice([1, 2, 2, 3, 3, 3, 3, 4, 5]),
        defect=generator.choice(list(DEFECTS)) if generator.random() < 0.8 else None,
        allows_stale_reads=workload != "register" and generator.random() < 0.5,
        promises_isolation=generator.random() < 0.3,
        limits={} if way in ("search", "assessment") else limits,
        is_sequential=generator.random() < 0.65,
        interrupt_after=generator.choice([2, 4, 6]), freezes_lab=generator.random() < 0.5)
    return plan if way == "assessment" else draw_own_workload(draw_mix(expose(plan, generator), generator), generator)


def expose(plan: Plan, generator: random.Random) -> Plan:
    """Gives a defect that leaves most requests working what it needs to decide the verdict, in three plans of four."""
    if plan.defect not in ("stuck-follower", "locks-one-kind", *SHARD_DEFECTS) or generator.random() < 0.25:
        return plan
    # A crash or a violated limit would outweigh it.
    habits = plan.habits | {"accident": None, "declaration": "right"}
    plan = dataclasses.replace(plan, members=max(3, plan.members), habits=habits, limits={})
    if plan.defect == "stuck-follower":
        return dataclasses.replace(plan, habits=plan.habits | {"catchUpCheck": "asks"})
    if plan.defect == "shard-needs-member" and plan.way != "search":
        plan = dataclasses.replace(plan, limits={"writeOutage": 1.5})
    habits = plan.habits | {"rate": 50, "keys": generator.choice([10, 1000])}
    return dataclasses.replace(plan, workload="register", allows_stale_reads=False, habits=habits)


def draw_own_workload(plan: Plan, generator: random.Random) -> Plan:
    if plan.workload == "none" or generator.random() > OWN_SHARE:
        return plan
    habits = plan.habits | {name: generator.choice(values) for name, values in OWN_HABITS.items()}
    return dataclasses.replace(plan, workload="own", habits=habits, allows_stale_reads=True, promises_isolation=False)


def draw_mix(plan: Plan, generator: random.Random) -> Plan:
    plan = dataclasses.replace(plan, mix=generator.choices(list(MIXES), list(MIXES.values()))[0])
    if plan.mix == "operations":
        habits = plan.habits | {name: generator.choice(values) for name, values in CHANGE_HABITS.items()}
        return dataclasses.replace(plan, habits=habits, members=max(3, plan.members), is_sequential=False)
    if plan.mix == "program":
        if generator.random() < 0.5:
            plan = dataclasses.replace(plan, workload="none", limits={}, defect=None)
        defect = generator.choice([plan.defect, "keeps-acting"])
        return dataclasses.replace(plan, defect=defect, promises_isolation=False)
    return plan


def draw_operation_during_fault(plan: Plan, generator: random.Random, members: list[str]) -> tuple[Step, ...]:
    targets = members if plan.habits["role"] == "none" else [*members, "@leader", "@follower"]
    victim, target = generator.sample(targets, 2)
    kind = generator.choice(["kill", "pause", "isolate", "blackhole", "power-loss"])
    # The longest outlasts the time limit of the commands.
    length = generator.choice([3, 3, 5, 12])
    operation = generator.choice([*["add", f"remove {target}", f"replace {target}"] * 2,
                                  f"upgrade {target}", "downgrade", "restart @all --rolling"])
    last = Step(operation, generator.choice([0.4, 1.2]))
    if operation == "downgrade":
        return Step(f"upgrade {target}"), Step(f"{kind} {victim}", OPERATION_SECONDS, length), last
    return Step(f"{kind} {victim}", 1, length), last


def draw_program_step(generator: random.Random, members: list[str]) -> Step:
    words = [generator.choice(["isolate", "blackhole", "cut", "kill", "pause"]),
             generator.choice(["app1", "@holder", "@holder"])]
    if words[0] == "cut":
        words.append(",".join(generator.sample(members, generator.randint(1, len(members)))))
    return Step(" ".join(words), generator.choice([0.4, 1]), generator.choice([0.7, 2, 3]))


def favoured_kinds(plan: Plan, kinds: list[Kind]) -> list[Kind]:
    names = DEFECTS.get(plan.defect or "", []) + ACCIDENTS.get(plan.habits["accident"], []) * 2
    names += ["clock"] if names and plan.seed % 3 == 0 else []
    names += ["cut"] * 3 if plan.habits["linkLoss"] == "exits" else []
    favoured = [kind for name in names for kind in kinds if kind.name == name]
    return favoured or [kind for kind in kinds if kind.is_operation]


def is_useful(plan: Plan, step: Step) -> bool:
    """Leaves out steps that pass a dry run and cannot act. One seed in eight keeps them, to test the lab's account."""
    if plan.seed % 8 == 0:
        return True
    earlier = [other.kind for other in plan.steps]
    members = plan.members + earlier.count("add") - earlier.count("remove")
    match step.kind:
        case "ring" | "bridge":
            return members >= 3 and "@all" not in step.fault
        case "remove" | "replace" | "move-leader":
            return members >= 2 and step.fault != "move-leader @leader"
        case "downgrade":
            return earlier.count("upgrade") > earlier.count("downgrade")
    return True


def draw_plan(seed: int, kinds: list[Kind], accepts: Callable[[Plan], bool]) -> Plan:
    generator = random.Random(seed)
    plan = draw_system(seed, generator)
    if plan.way in ("search", "assessment"):
        return plan
    favoured = favoured_kinds(plan, kinds)
    members = [f"db{number + 1}" for number in range(plan.members)]
    # These steps get no dry run, so that a refusal is a disagreement.
    if plan.mix == "operations":
        return dataclasses.replace(plan, steps=draw_operation_during_fault(plan, generator, members))
    if plan.mix == "program":
        plan = dataclasses.replace(plan, steps=(draw_program_step(generator, members),))
    elif generator.random() < (0.6 if plan.habits["accident"] == "nothing" else 0.15):
        unrelated = f"{generator.choice(['kill', 'kill', 'pause', 'isolate'])} {UNRELATED_MEMBER}"
        plan = dataclasses.replace(plan, steps=(Step(unrelated, 0.4, generator.choice([0.7, 1.5])),))
    count = generator.randint(2, 5)
    has_operation = False
    for _ in range(ATTEMPTS_MAX):
        kind = generator.choice(generator.choice([kinds, favoured]))
        fault = kind.draw(generator, members, has_roles=plan.habits["role"] != "none")
        if fault is None:
            continue
        length = generator.choice([0.7, 1.5, 3]) if kind.has_length else 0
        delay = generator.choice([0.4, 1])
        if kind.is_operation and has_operation and not plan.is_sequential:
            delay += OPERATION_SECONDS
        hits_program = plan.mix == "program" and generator.random() < 0.5
        step = draw_program_step(generator, members) if hits_program else Step(fault, delay, length)
        longer = dataclasses.replace(plan, steps=(*plan.steps, step))
        if is_useful(plan, step) and accepts(longer):
            plan = longer
            has_operation |= kind.is_operation and not hits_program
        if len(plan.steps) == count:
            break
    return plan
