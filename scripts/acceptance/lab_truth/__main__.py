"""Draws toy systems and experiments, and compares the lab's verdicts and figures with the toy's own log."""
import argparse
import math
import os
import pathlib
import random
import shutil
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

from . import shrinking, summary
from .catalogue import read_catalogue
from .comparison import Result, compare
from .drawing import MIXES, WAYS, draw_plan, draw_system
from .lab import Lab
from .plan import Plan


def keep_histories(folder: pathlib.Path, destination: pathlib.Path) -> None:
    for verdict in folder.glob("runs/*/verdict.json"):
        shutil.copytree(verdict.parent, destination / f"{folder.name}-{verdict.parent.name}", dirs_exist_ok=True)


class Search:
    def __init__(self, options: argparse.Namespace, out: pathlib.Path) -> None:
        self.options = options
        self.out = out
        self.lab = Lab(options.tern)

    def perform(self, plan: Plan, name: str) -> Result:
        self.lab.perform(plan, self.out / name)
        result = compare(self.out / name)
        print(summary.describe(result), flush=True)
        if self.options.histories:
            keep_histories(result.folder, self.options.histories)
        if not (result.disagreements or result.needless_doubts or self.options.keep):
            shutil.rmtree(result.folder)
        return result

    def accepts(self, plan: Plan) -> bool:
        with tempfile.TemporaryDirectory() as folder:
            return self.lab.accepts(plan, pathlib.Path(folder))

    def draw(self) -> list[Result]:
        deadline = time.monotonic() + 60 * self.options.minutes
        catalogue = read_catalogue(self.lab, self.out / "catalogue")
        kinds = [kind for kind in catalogue if kind.examples]
        if not kinds:
            sys.exit(f"lab-truth: the lab accepts no step; try tern run {self.out}/catalogue/experiment.yaml")

        def try_seed(seed: int) -> Result | None:
            plan = draw_system(seed, random.Random(seed))
            if time.monotonic() > deadline or plan.way not in self.options.ways or plan.mix not in self.options.mixes:
                return None
            return self.perform(draw_plan(seed, kinds, self.accepts), f"seed-{seed}")

        with ThreadPoolExecutor(self.options.jobs) as pool:
            seeds = self.options.seeds or range(self.options.first, self.options.first + self.options.count)
            results = [result for result in pool.map(try_seed, seeds) if result]
        print(summary.coverage(results, catalogue))
        return results

    def replay(self, paths: list[pathlib.Path]) -> list[Result]:
        plans = [Plan.read(path) for path in paths]
        names = [f"{number}-{path.stem}" for number, path in enumerate(paths, 1)]
        with ThreadPoolExecutor(self.options.jobs) as pool:
            return list(pool.map(self.perform, plans, names))

    def shrink(self, kind: str, results: list[Result]) -> None:
        def disagrees(plan: Plan) -> bool:
            if plan.steps and not self.accepts(plan):
                return False
            with tempfile.TemporaryDirectory(dir=self.out) as folder:
                self.lab.perform(plan, pathlib.Path(folder))
                return kind in compare(pathlib.Path(folder)).disagreements

        plan = min((result.plan for result in results), key=lambda plan: (list(WAYS).index(plan.way), len(plan.steps)))
        plan = shrinking.shrink(plan, disagrees, 0 if plan.way == "assessment" else self.options.shrink)
        print(f"{shrinking.store(plan, kind, self.out)}: {plan}", flush=True)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="lab-truth", description=__doc__)
    parser.add_argument("tern", type=os.path.realpath, help="the program to test")
    parser.add_argument("--first", type=int, default=random.randrange(10**9), help="the first seed; random by default")
    parser.add_argument("--count", type=int, default=300)
    parser.add_argument("--seeds", nargs="+", type=int, help="these seeds, in place of --first and --count")
    parser.add_argument("--minutes", type=float, default=math.inf, help="start no seed after this time")
    parser.add_argument("--ways", nargs="+", choices=list(WAYS), default=list(WAYS), help="skip all other seeds")
    parser.add_argument("--mixes", nargs="+", choices=list(MIXES), default=list(MIXES), help="skip all other seeds")
    parser.add_argument("--jobs", type=int, default=2)
    parser.add_argument("--shrink", type=int, default=20, metavar="RUNS", help="the runs to shrink a disagreement")
    parser.add_argument("--keep", action="store_true", help="also keep the folders of plans that agree")
    parser.add_argument("--histories", type=pathlib.Path, metavar="FOLDER", help="copy each history and verdict there")
    modes = parser.add_mutually_exclusive_group()
    modes.add_argument("--replay", nargs="*", type=pathlib.Path, metavar="PLAN", help="run these or the stored plans")
    modes.add_argument("--compare", nargs="+", type=pathlib.Path, metavar="FOLDER", help="compare kept folders again")
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error("--jobs must be at least 1")
    for path in [options.tern, *(options.replay or []), *(folder / "ending.json" for folder in options.compare or [])]:
        if not os.path.isfile(path):
            parser.error(f"{path} is not a file")
    return options


def report(results: list[Result]) -> int:
    if not results:
        sys.exit("lab-truth: no plan ran; raise --count or --minutes")
    print(summary.summarize(results), flush=True)
    return int(not summary.has_passed(results))


def main() -> int:
    options = parse_options()
    if options.compare:
        results = [compare(folder) for folder in options.compare]
        print("\n".join(map(summary.describe, results)))
        return report(results)
    search = Search(options, pathlib.Path(tempfile.mkdtemp(prefix="lab-truth-")).resolve())
    print(f"The folders are in {search.out}", flush=True)
    if search.lab.unknown:
        print(f"Left out, because this release refuses their keys: {', '.join(search.lab.unknown)}", flush=True)
    if options.replay is None:
        results = search.draw()
    else:
        results = search.replay(options.replay or sorted(shrinking.STORED.glob("*.json")))
    status = report(results)
    found = summary.by_kind(results)
    with ThreadPoolExecutor(options.jobs) as pool:
        list(pool.map(search.shrink, found.keys(), found.values()))
    return status


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
