#!/usr/bin/env python3
"""Compares the lab's figures for a control plane's endpoint with HAProxy's log and with a loop of kubectl.

It runs the experiment `endpoint` with a TCP check and with /readyz, on etcd and on ternd, and prints
a table. All shares are of the requests that begin while n3 is isolated.
"""
import argparse
import dataclasses
import datetime
import json
import math
import pathlib
import re
import shutil
import subprocess
import tempfile

from cluster import CACHE, refuse

# Each call prints its start and its exit status, and the next one does not wait for it.
LOOP = """
for _ in $(seq $((3 * TERN_DURATION))); do
    (
        start=$(date +%s.%N)
        "$0" get --raw /api/v1/namespaces/default --request-timeout 5s >/dev/null 2>&1
        echo "kubectl $start $?"
    ) &
    sleep 0.333
done
wait
"""
TIMEOUT = 5.0
# The lab dates a line of HAProxy's log when it reads it.
DATING_ERROR_MAX = 0.25


@dataclasses.dataclass
class Share:
    value: float
    samples: int

    @classmethod
    def of(cls, failures: list[bool]) -> "Share":
        if len(failures) < 30:
            refuse(f"{len(failures)} requests are too few for a share", 1)
        return cls(sum(failures) / len(failures), len(failures))

    def agrees(self, other: "Share") -> bool:
        """Whether they are within three standard errors, since HAProxy chooses at random."""
        variance = self.value * (1 - self.value) * (1 / self.samples + 1 / other.samples)
        return abs(self.value - other.value) <= 3 * math.sqrt(variance)

    def __str__(self) -> str:
        return f"{self.value:.1%} of {self.samples}"


class Run:
    """The three records of one run; times are seconds since 1970."""

    def __init__(self, directory: pathlib.Path) -> None:
        self.verdict = json.loads((directory / "verdict.json").read_text())
        with (directory / "history.jsonl").open() as history:
            self.epoch = float(json.loads(history.readline())["epoch"])
        self.log = (directory / "logs/endpoint.log").read_text()
        self.calls = re.findall(r"kubectl ([\d.]+) (\d+)", (directory / "logs/app1.log").read_text())
        self.fault = self.verdict["faults"][0]
        self.start = self.epoch + self.fault["effective"]["from"] / 1e9
        self.end = self.epoch + self.fault["effective"]["to"] / 1e9
        self.check = self.verdict["endpoint"]["check"]

    def lab(self) -> Share:
        count = self.fault["failedRequests"]["application"]
        return Share(count["failedTime"] / count["time"], count["requests"])

    def haproxy(self) -> Share:
        """A connection to api3 has failed, unless it was still open at the heal and ended before the timeout."""
        failures = []
        for start, server, length in re.findall(r"start=([\d.]+) server=(\S+) milliseconds=(\d+)", self.log):
            seconds = int(length) / 1000
            is_rescued = float(start) + seconds > self.end and seconds < TIMEOUT - 0.1
            if self.start <= float(start) < self.end:
                failures.append(server == "api3" and not is_rescued)
        return Share.of(failures)

    def kubectl(self) -> Share:
        return Share.of([status != "0" for start, status in self.calls if self.start <= float(start) < self.end])

    def reported_changes(self) -> list[tuple[float, str, str]]:
        return sorted(
            (self.epoch + removal[key] / 1e9, removal["apiserver"], state)
            for removal in self.verdict["endpoint"]["removals"]
            for key, state in [("from", "DOWN"), ("to", "UP")] if removal[key] is not None
        )

    def logged_changes(self) -> list[tuple[float, str, str]]:
        lines = re.findall(r"(?m)^(\d\S+) Server apiservers/(\w+) is (UP|DOWN)", self.log)
        return [(datetime.datetime.fromisoformat(time).timestamp(), name, state) for time, name, state in lines]

    def problems(self) -> list[str]:
        reported = self.reported_changes()
        logged = self.logged_changes()
        expected = [] if self.check == "tcp" else [("api3", "DOWN"), ("api3", "UP")]
        lab = self.lab()
        rules = {
            self.verdict["sentence"]: self.verdict["verdict"] == "holds",
            f"HAProxy logged {logged}": [change[1:] for change in logged] == expected,
            f"the report has {reported}, but the log {logged}": len(reported) == len(logged) and all(
                one[1:] == other[1:] and abs(one[0] - other[0]) < DATING_ERROR_MAX
                for one, other in zip(reported, logged, strict=True)
            ),
            "the lab disagrees with HAProxy's log": lab.agrees(self.haproxy()),
            "the lab disagrees with kubectl": lab.agrees(self.kubectl()),
            "only the TCP check should fail over a fifth": (lab.value > 0.2) == (self.check == "tcp"),
        }
        return [f"{self.verdict['run']['store']}, {self.check}: {text}" for text, holds in rules.items() if not holds]

    def row(self) -> str:
        changes = zip(self.reported_changes(), [self.start, self.end], strict=False)
        times = [f"{change[0] - origin:.1f} s" for change, origin in changes] or ["never", "-"]
        cells = [self.verdict["run"]["store"], self.check, self.lab(), self.haproxy(), self.kubectl(), *times]
        return f"| {' | '.join(map(str, cells))} |"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tern")
    parser.add_argument("--out", type=pathlib.Path, help="a new directory for the runs")
    options = parser.parse_args()
    out = options.out or pathlib.Path(tempfile.mkdtemp(prefix="tern-endpoint-")) / "set"
    kubectl = shutil.which("kubectl") or CACHE / "kubernetes/bin/kubectl"
    subprocess.run([
        options.tern, "run", "endpoint", "--vary", "endpoint-check=tcp,readyz", "--vary", "store=etcd,tern",
        "--repeat", "1", "--out", out, "--service", "--", "sh", "-c", LOOP, kubectl,
    ], check=False)
    runs = [Run(path.parent) for path in sorted(out.glob("*/**/verdict.json"))]
    if len(runs) != 4:
        refuse(f"{out} has {len(runs)} finished runs instead of 4", 1)
    print("| Store | Check | Lab | HAProxy's log | kubectl | Out after | Back after |\n" + "|---" * 7 + "|")
    print("\n".join(run.row() for run in runs))
    if problems := [problem for run in runs for problem in run.problems()]:
        refuse("\n".join(problems), 1)


if __name__ == "__main__":
    main()
