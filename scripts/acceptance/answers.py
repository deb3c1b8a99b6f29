#!/usr/bin/env python3
"""Acceptance checks of sets, shrinking and users' programs.

    answers.py TERN CHECK [DIRECTORY]

CHECK is failover, shrink, examples, recipes, recovery, systems, mongodb, assessments or searches.
The runs stay in DIRECTORY if it is given.
The check recipes installs pytest from PyPI.
The last four need the packages that docs/lab/systems.md lists.
"""
import datetime
import json
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from typing import Any
from xml.etree import ElementTree

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLES = HERE.parents[1] / "examples"


def require(condition: object, message: object) -> None:
    if not condition:
        sys.exit(f"FAILED: {message}")


def tern(words: str, *program: object) -> Any:
    command = ["tern", *words.split(), "-o", "json", *(["--", *map(str, program)] if program else [])]
    result = subprocess.run(command, stdout=subprocess.PIPE, check=False)
    require(result.returncode in (0, 1, 2), f"{command} exited with {result.returncode}")
    document = json.loads(result.stdout)
    print(document["sentence"], flush=True)
    return document


def logged(run: pathlib.Path, pattern: str) -> list[float]:
    """The wall-clock times of the matching lines in etcd's JSON logs."""
    lines = [line for log in run.glob("logs/n*.log") for line in log.read_text().splitlines()]
    return [datetime.datetime.fromisoformat(json.loads(line)["ts"]).timestamp()
            for line in lines if line.startswith("{") and re.search(pattern, line)]


def logged_election(run: pathlib.Path, name: str) -> float | None:
    """The seconds from a fault, or from the start of a leadership transfer, to etcd's "became leader"."""
    with (run / "history.jsonl").open() as history:
        epoch = float(json.loads(history.readline())["epoch"])
    fault = next(each for each in json.loads((run / "verdict.json").read_text())["faults"] if each["fault"] == name)
    if fault["leadership"].get("timeToNewLeader") is None:
        return None
    requested = epoch + fault["requested"]["from"] / 1e9
    start = epoch + fault["effective"]["from"] / 1e9
    if name.startswith("stop"):
        start = min(at for at in logged(run, "starts to transfer leadership") if at > requested)
    return min(at for at in logged(run, "became leader at term") if at > requested) - start


def failover() -> None:
    # The default log format of etcd 3.4 has no milliseconds in Raft's lines.
    result = tern("run failover --repeat 5 --vary flags.election-timeout=1000,2500 --vary store=etcd,tern"
                  " --flag logger=zap --out failover")
    print(pathlib.Path("failover/summary.md").read_text())
    require([len(variant["faults"]) for variant in result["variants"]] == [5] * 4, "the table is incomplete")
    for variant in (each for each in result["variants"] if "store=etcd" in each["settings"]):
        runs = [pathlib.Path("failover", run["directory"]) for run in result["runs"]
                if run["variant"] == variant["settings"] and run["verdict"] != "inconclusive"]
        for row in variant["faults"]:
            times = [logged_election(run, row["fault"]) for run in runs]
            theirs = statistics.median(each for each in times if each is not None)
            ours = row["measures"]["newLeader"]["median"] / 1e9
            print(f"{variant['name']}, {row['fault']}: {ours:.3f} s, and {theirs:.3f} s by etcd's logs")
            # A transfer takes less than the 50 ms between two polls, so it cannot agree within a tenth.
            require(abs(ours - theirs) <= max(theirs / 10, 0.05), "the medians differ")


def shrink() -> None:
    harmless = ["slow n1 n2 20ms", "pause n3", "cut n2 n3", "slow n1 n3 30ms"]
    schedule = [{"at": f"{1 + 2 * index}s", "fault": harmless[index % 4], "for": "300ms"} for index in range(20)]
    schedule[13] |= {"fault": "pause @holder", "for": "5s"}
    experiment = {
        "apiVersion": "tern/v1", "kind": "Experiment", "cluster": "three", "rate": 50, "duration": "42s",
        "program": {"command": [sys.executable, str(EXAMPLES / "election/trusting.py")], "instances": 2},
        "schedule": schedule, "expectations": {"exclusive": True},
    }
    pathlib.Path("twenty.json").write_text(json.dumps(experiment))
    original = tern("run twenty.json --out twenty")
    require(original["verdict"] == "violated" and len(original["faults"]) == 20, "the run to shrink is not as planned")
    start = time.monotonic()
    result = tern("shrink twenty --budget 9m --out small.yaml")
    print(f"{result['schedule']} after {result['runs']} runs in {time.monotonic() - start:.0f} s")
    require(len(result["schedule"]) <= 3 and "@holder" in str(result["schedule"]), result)
    require(tern("replay latest --repeat 3")["returned"] > 0, "the small experiment does not fail")


def examples() -> None:
    for name, expected in ("trusting", ("violated", ["exclusive"])), ("fenced", ("holds", [])):
        result = tern(f"run app-failover --instances 3 --repeat 5 --vary store=etcd,tern --out {name}",
                      sys.executable, EXAMPLES / f"election/{name}.py")
        found = [(run["verdict"], run["violations"]) for run in result["runs"]]
        require(found == [expected] * 10, found)


def install(directory: pathlib.Path, *packages: str) -> pathlib.Path:
    """Makes a virtual environment that every user can run, and returns its Python."""
    subprocess.run(["/usr/bin/python3", "-m", "venv", "--without-pip", directory], check=True)
    python = directory.absolute() / "bin/python"
    subprocess.run([sys.executable, "-m", "pip", "--python", python, "install", "--quiet", *packages], check=True)
    return python


def recipes() -> None:
    pytest = [install(pathlib.Path("venv"), "pytest"), "-m", "pytest"]
    result = tern("run demo --ready set --wait 1m --out passing", *pytest, "-s", EXAMPLES / "pytest/test_failover.py")
    require(result["verdict"] == "holds", "pytest")
    subprocess.run([*map(str, pytest), EXAMPLES / "pytest/test_fixture.py"], check=True)
    require("1 passed" in pathlib.Path("passing/logs/app1.log").read_text(), "pytest's output is missing")
    pathlib.Path("test_wrong.py").write_text("def test_wrong():\n    assert False\n")
    require(tern("run quick --wait 1m", *pytest, "test_wrong.py")["verdict"] == "violated", "a failed test passed")
    subprocess.run([EXAMPLES / "ci/job.sh"], check=True)
    reports = [ElementTree.parse(path).getroot() for path in pathlib.Path("tern-results").glob("*/junit.xml")]
    require([report.get("failures") for report in reports] == ["0", "0"], "the job's JUnit files")


def recovery() -> None:
    for bug in "none", "now", "compaction", "lease":
        result = tern("run app-recovery --ready watching", sys.executable, EXAMPLES / "recovery/service.py", bug)
        require(result["verdict"] == ("holds" if bug == "none" else "violated"), bug)


def systems() -> None:
    for name in "redis", "patroni", "nats":
        shutil.copytree(EXAMPLES / name, name, dirs_exist_ok=True)
    for unsafe in "redis/failover.yaml", "patroni/failover.yaml", "nats/power-loss.yaml":
        losses = sum("missing from the final reads" in tern(f"run {unsafe}")["sentence"] for _ in range(5))
        require(losses >= 4, f"{unsafe} lost writes in only {losses} of 5 runs")
    for safe in "patroni/failover.yaml --flag synchronous=true", "nats/power-loss.yaml --flag sync=always":
        require(all(tern(f"run {safe}")["verdict"] == "holds" for _ in range(5)), safe)
    require(tern("run patroni/etcd-outage.yaml")["verdict"] == "holds", "the outage of etcd")


def mongodb() -> None:
    shutil.copytree(EXAMPLES / "mongodb", "mongodb", dirs_exist_ok=True)
    for run in tern("run mongodb/failover.yaml --vary settings.w=1,majority --repeat 3")["runs"]:
        is_safe = run["flags"]["client:w"] == "majority"
        expected = "Holds" if is_safe else "missing from the final reads"
        require(expected in run["sentence"], run["sentence"])


def timed(words: str, minutes: int) -> Any:
    start = time.monotonic()
    document = tern(words)
    elapsed = (time.monotonic() - start) / 60
    print(f"{words}: {elapsed:.1f} min", flush=True)
    require(elapsed <= minutes, f"it took over {minutes} minutes")
    return document


def assessments() -> None:
    for name, status in ("redis", "no"), ("zookeeper", "yes"):
        shutil.copytree(EXAMPLES / name, name, dirs_exist_ok=True)
        document = timed(f"run assess --cluster {name}/cluster.yaml", 15)
        data = next(answer for answer in document["answers"] if answer["question"] == "data")
        require(data["status"] == status, f"{name}: {data['sentence']}")
        require(not document["advice"], f"{name} got advice")


def searches() -> None:
    for name in "redis", "nats", "zookeeper", "patroni":
        shutil.copytree(EXAMPLES / name, name, dirs_exist_ok=True)
    for name in "redis", "nats":
        findings = timed(f"explore --cluster {name}/cluster.yaml --for 6m --replays 2", 20)["findings"]
        losses = [finding for finding in findings if finding["symptom"] == "lost-write"]
        require(losses and losses[0].get("shrunkTo"), f"no loss of {name} was found and shrunk")
    require(tern("run redis/lock.yaml")["verdict"] == "holds", "the lock did not survive the loss of its holder")
    findings = timed("explore redis/lock.yaml --for 5m --replays 2", 20)["findings"]
    require("exclusive" in [finding["symptom"] for finding in findings], "the lock never had two holders")
    for safe in "zookeeper/cluster.yaml", "patroni/cluster.yaml --flag synchronous=true":
        document = tern(f"explore --cluster {safe} --for 20m --jobs 1")
        require(not document["findings"], f"{safe} has findings; confirm them without Tern")
        held = sum(run["verdict"] == "holds" for run in document["runs"])
        require(2 * held > len(document["runs"]), f"only {held} runs of {safe} held")


def main() -> None:
    functions = failover, shrink, examples, recipes, recovery, systems, mongodb, assessments, searches
    checks = {check.__name__: check for check in functions}
    if len(sys.argv) not in (3, 4) or sys.argv[2] not in checks:
        sys.exit(__doc__)
    os.environ["PATH"] = f"{pathlib.Path(sys.argv[1]).resolve().parent}:{os.environ['PATH']}"
    os.environ["PYTHONDONTWRITEBYTECODE"] = "1"
    with tempfile.TemporaryDirectory() as scratch:
        directory = sys.argv[3] if len(sys.argv) == 4 else scratch
        os.makedirs(directory, exist_ok=True)
        os.chdir(directory)
        checks[sys.argv[2]]()
    print("passed")


if __name__ == "__main__":
    main()
