#!/usr/bin/env python3
"""Acceptance checks of applications that elect a leader through etcd. The programs are in elected/.

    mistakes  Each of five mistakes fails a shipped experiment, with leases of 2 s and 15 s, and is named.
    twin      The same application without a mistake holds, with and without lines for the lab.
    others    The logs of etcdctl elect, Patroni and python-etcd3's lock lie within the bounds of the takeovers.

TERN_ETCD names etcd, which has etcdctl beside it. Patroni needs PostgreSQL's server.
"""
import argparse
import collections
import concurrent.futures
import dataclasses
import functools
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from typing import Any

from answers import install
from cluster import CACHE, ROOT, CheckFailed, find

PROGRAMS = ROOT / "scripts/acceptance/elected"
PYTHON = str(CACHE / "venv-etcd3/bin/python")
ATTEMPTS_MAX = 3


@dataclasses.dataclass
class Run:
    directory: pathlib.Path
    status: int
    verdict: Any
    # The lines of each instance, with the wall-clock times at which they appeared in its log.
    lines: dict[str, list[tuple[float, str]]]


@dataclasses.dataclass
class Trial:
    name: str
    arguments: list[str]
    # It raises CheckFailed, or returns what it found.
    judge: Callable[[Run], str]
    reads_logs: bool = False
    store: str = "etcd"


def run(tern: str, trial: Trial, directory: pathlib.Path) -> Run:
    command = [tern, "run", "--store", trial.store, "--out", str(directory), *trial.arguments]
    lines: dict[str, list[tuple[float, str]]] = collections.defaultdict(list)
    offsets: dict[pathlib.Path, int] = collections.defaultdict(int)
    with open(f"{directory}.txt", "w") as output, subprocess.Popen(command, stdout=output, stderr=output) as process:
        while trial.reads_logs and process.poll() is None:
            for log in directory.glob("logs/app*.log"):
                with log.open("rb") as file:
                    file.seek(offsets[log])
                    text = b"".join(file.read().rpartition(b"\n")[:2])
                offsets[log] += len(text)
                lines[log.stem] += [(time.time(), line) for line in text.decode(errors="replace").splitlines()]
            time.sleep(0.01)
    if process.returncode not in (0, 1, 2):
        raise CheckFailed(f"tern exited with {process.returncode}; see {directory}.txt")
    return Run(directory, process.returncode, json.loads((directory / "verdict.json").read_text()), lines)


def attempt(tern: str, trial: Trial, out: pathlib.Path) -> bool:
    """Prints the trial's result, and returns whether it passed. A run is repeated only if the lab was late."""
    try:
        for number in range(1, ATTEMPTS_MAX + 1):
            result = run(tern, trial, out / f"{trial.name}.{number}")
            if result.status != 2 or result.verdict["undecidedReasons"] != ["harnessDelay"]:
                break
            print(f"{trial.name}: the lab was late", flush=True)
        print(f"{trial.name}: ok: {trial.judge(result)}", flush=True)
    except CheckFailed as error:
        print(f"{trial.name}: FAILED: {error}", flush=True)
        return False
    return True


def holds(result: Run) -> str:
    if result.status != 0:
        raise CheckFailed(result.verdict["sentence"])
    return result.verdict["sentence"]


def holds_with(checks: set[str], result: Run) -> str:
    sentence = holds(result)
    met = {each["name"] for each in result.verdict["expectations"] if each["status"] == "holds" and each["isApplicable"]}
    if not checks <= met:
        raise CheckFailed(f"it holds without {sorted(checks - met)}")
    return sentence


def fails_with(symptom: str, result: Run) -> str:
    if result.status == 0 or not re.search(symptom, result.verdict["sentence"]):
        raise CheckFailed(f'expected "{symptom}", but got: {result.verdict["sentence"]}')
    return f"exit status {result.status}. {result.verdict['sentence']}"


def agrees_with_log(winning: str, result: Run) -> str:
    """Compares the takeover after each fault on the holder with the successor's next line about winning."""
    holds(result)
    with (result.directory / "history.jsonl").open() as history:
        epoch = float(json.loads(history.readline())["epoch"])
    rows, agrees = [], True
    for fault in (each for each in result.verdict["faults"] if "@holder" in each["fault"]):
        if "takeover" not in fault:
            raise CheckFailed(f"there is no takeover after {fault['fault']}")
        start, takeover = epoch + fault["requested"]["from"] / 1e9, fault["takeover"]
        wins = [float(match.groupdict().get("time", seen)) - start
                for seen, line in result.lines[takeover["instance"]] if (match := re.match(winning, line))]
        logged = min((each for each in wins if each > 0), default=float("nan"))
        least, most = takeover["bounds"]["min"] / 1e9, (takeover["bounds"]["max"] or float("nan")) / 1e9
        agrees &= least <= logged <= most
        rows.append(f"\n  {fault['fault']}: {least:.3f} to {most:.3f} s, and {logged:.3f} s by {takeover['instance']}'s log")
    if not (rows and agrees):
        raise CheckFailed("the logs do not confirm the bounds" + "".join(rows))
    return "".join(rows)


def scheduler(experiment: str, options: str) -> list[str]:
    return [experiment, "--election", "/scheduler/leader", "--", PYTHON, str(PROGRAMS / "scheduler.py"), *options.split()]


def mistakes() -> Iterator[Trial]:
    for mistake, experiment, lines, symptom in [
        ("no-lease", "app-failover", "", "has no lease"),
        ("no-campaign", "app-failover", "", "no instance campaigned again"),
        ("no-standby", "app-failover", "", "after pause @holder.*no instance campaigned again"),
        ("no-resume", "app-recovery", "--lines", "/settings/"),
        ("no-fencing", "app-failover", "--lines", "acted on .* after the later holder"),
    ]:
        for lease in 2, 15:
            arguments = scheduler(experiment, f"--lease {lease} --mistake {mistake} {lines}")
            yield Trial(f"{mistake}-{lease}s", arguments, functools.partial(fails_with, symptom))


def twin() -> Iterator[Trial]:
    silent = functools.partial(holds_with, {"takeovers"})
    printing = functools.partial(holds_with, {"takeovers", "exclusive", "convergesWithin"})
    recovering = functools.partial(holds_with, {"takeovers", "convergesWithin"})
    yield Trial("twin-60s", scheduler("app-failover", "--lease 60 --lines"), printing)
    yield Trial("twin-recovery", scheduler("app-recovery", "--lease 2 --lines"), recovering)
    for number in range(1, 11):
        yield Trial(f"twin-silent-{number}", scheduler("app-failover", "--lease 2"), silent)
        yield Trial(f"twin-lines-{number}", scheduler("app-failover", "--lease 2 --lines"), printing)


def others(patroni: str | None, scratch: pathlib.Path) -> Iterator[Trial]:
    # etcdctl exits with 1 when it loses its session, and when it is stopped while it waits.
    shipped = (ROOT / "clusters/experiments/app-failover.yaml").read_text()
    restarting = shipped.replace("\nprogram:\n", "\nprogram:\n  restart: always\n")
    (scratch / "restart.yaml").write_text(f"{restarting}  exitStatus: 1\n")
    etcdctl = str(pathlib.Path(find("etcd")).with_name("etcdctl"))
    yield Trial("etcdctl", [str(scratch / "restart.yaml"), "--election", "/job", "--", etcdctl, "elect", "/job", "same"],
                functools.partial(agrees_with_log, "/job/"), reads_logs=True)
    yield Trial("lock", ["app-failover", "--election", "/locks/job", "--", PYTHON, str(PROGRAMS / "lock.py")],
                functools.partial(agrees_with_log, r"(?P<time>\S+) acquired the lock"), reads_logs=True)
    python = patroni or str(install(scratch / "venv", "patroni[etcd3,psycopg2-binary]==4.1.5"))
    for store in "etcd", "tern":
        (scratch / store).mkdir()
        arguments = ["app-failover", "--election", "/service/example/leader", "--ready", "no action. I am",
                     "--", python, str(PROGRAMS / "start_patroni.py"), str(scratch / store)]
        judge = functools.partial(agrees_with_log, r"(?P<time>\S+) promoted self to leader by acquiring session lock")
        yield Trial(f"patroni-{store}", arguments, judge, reads_logs=True, store=store)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tern")
    parser.add_argument("checks", nargs="*", metavar="CHECK", help="all by default")
    parser.add_argument("--only", default="", metavar="REGEX", help="the names of the trials to run")
    parser.add_argument("--jobs", type=int, default=3)
    parser.add_argument("--out", type=pathlib.Path, help="a new directory that keeps the runs")
    parser.add_argument("--patroni", metavar="PYTHON", help="a Python with Patroni; by default it is installed from PyPI")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch, concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        os.chmod(scratch, 0o755)  # Patroni may run as another user.
        checks = {"others": others(options.patroni, pathlib.Path(scratch)),
                  "mistakes": mistakes(), "twin": twin()}
        if unknown := [name for name in options.checks if name not in checks]:
            parser.error(f"unknown check {unknown[0]}; the checks are {', '.join(checks)}")
        trials = [each for name in options.checks or checks for each in checks[name] if re.search(options.only, each.name)]
        if not trials:
            parser.error("--only matches no trial")
        out = options.out or pathlib.Path(tempfile.mkdtemp(prefix="accept-applications-"))
        out.mkdir(parents=True, exist_ok=True)
        passed = list(pool.map(lambda trial: attempt(options.tern, trial, out), trials))
    print(f"{sum(passed)} of {len(passed)} trials passed; the runs are in {out}")
    sys.exit(0 if all(passed) else 1)


if __name__ == "__main__":
    main()
