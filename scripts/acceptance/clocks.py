#!/usr/bin/env python3
"""Checks clock jumps on a system: programs see them, their waits follow them, and real servers hold.

    clocks.py TERN [c|static-c|python|go|java|postgres|etcd ...]

Without names it runs all, which needs gcc, go, java, PostgreSQL with psycopg2, and the etcd of scripts/prepare.
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

PROGRAMS = pathlib.Path(__file__).resolve().parent / "clock_programs"
EXAMPLES = PROGRAMS.parents[2] / "examples"
HOUR = 3600
# A busy machine makes a wait late, but never by an hour, and never early.
LATE_MAX = 5
EARLY_MAX = 0.05
START = 'cd "$0" && exec "$@" <>{name}.in >>{name}.out'


def require(condition: bool, problem: str) -> None:
    if not condition:
        sys.exit(f"clocks: {problem}")


class Lab:
    def __init__(self, program: str, folder: pathlib.Path) -> None:
        self.program = program
        self.folder = folder

    def call(self, *words: str) -> str:
        result = subprocess.run([self.program, *words], cwd=self.folder, capture_output=True, text=True, check=False,
                                env={**os.environ, "XDG_STATE_HOME": f"{self.folder}/state"}, timeout=300)
        require(result.returncode == 0, f"tern {' '.join(words)}:\n{result.stdout}{result.stderr}")
        return result.stdout

    def write(self, file: str, kind: str, **keys: object) -> None:
        (self.folder / file).write_text(json.dumps({"apiVersion": "tern/v1", "kind": kind, **keys}))


def build(name: str, folder: pathlib.Path) -> list[str]:
    """Compiles a program if it needs that, and returns its command."""
    if name == "python":
        return [sys.executable, str(PROGRAMS / "times.py")]
    if name == "java":
        return ["java", str(PROGRAMS / "Times.java")]
    program = str(folder / f"times-{name}")
    if name == "go":
        command = ["go", "build", "-o", program, str(PROGRAMS / "times.go")]
    else:
        command = ["cc", "-pthread", *["-static"] * (name == "static-c"), "-o", program, str(PROGRAMS / "times.c")]
    subprocess.run(command, env={**os.environ, "CGO_ENABLED": "0"}, check=True)
    return [program]


class Members:
    """One member for each program, which answers a line in a named pipe."""

    def __init__(self, lab: Lab, names: list[str]) -> None:
        self.folder = lab.folder
        self.names = [f"in-{name}1" for name in names]
        for name in self.names:
            os.mkfifo(self.folder / f"{name}.in")
        services = [{"name": f"in-{name}", "members": 1,
                     "command": ["sh", "-c", START, str(self.folder), *build(name, self.folder)]}
                    for name in names]
        lab.write("cluster.yaml", "Cluster", name="clocks", system={"name": "clocks", "services": services})
        self.asked = (0.0, 0.0, 0.0)

    def ask(self, seconds: float) -> None:
        self.asked = (time.time(), time.monotonic(), seconds)
        for name in self.names:
            (self.folder / f"{name}.in").write_text(f"{round(seconds * 1000)}\n")

    def answer(self, name: str) -> dict[str, float]:
        path = self.folder / f"{name}.out"
        while not (path.exists() and path.read_text().endswith("\n")):
            require(time.monotonic() < self.asked[1] + 60, f"{name} stalls")
            time.sleep(0.01)
        text = path.read_text()
        path.write_text("")
        return {key: float(value) for key, value in (word.split("=") for word in text.split())}

    def expect(self, offset: int, held: float = 0) -> None:
        """`held` is the time for which a step back has held the waits on the wall clock."""
        wall, monotonic, length = self.asked
        for name in self.names:
            for key, value in self.answer(name).items():
                least, most = {
                    "wall": (wall + offset - 1.1, time.time() + offset),
                    "monotonic": (monotonic - EARLY_MAX, time.monotonic()),
                    "wait": (length - EARLY_MAX, length + LATE_MAX),
                    "until": (max(length, held) - EARLY_MAX, time.monotonic() - monotonic),
                }[key.partition(".")[0]]
                require(least <= value <= most, f"at {offset:+} s, {name} has {key}={value}, not {least} to {most}")

    def check(self, offset: int) -> None:
        self.ask(0.3)
        self.expect(offset)

    def check_held(self, offset: int, step_back: Callable[[], object], step_forward: Callable[[], object]) -> None:
        """Only the waits on the wall clock last until the clock has returned."""
        self.ask(4)
        time.sleep(1)
        step_back()
        time.sleep(5)
        step_forward()
        self.expect(offset, held=5)


def check_programs(lab: Lab, names: list[str]) -> None:
    members = Members(lab, names)

    def jump(offset: int) -> None:
        lab.call("clock", ",".join(members.names), f"{offset:+}s")

    lab.call("up", "cluster.yaml", "--disk-faults")
    try:
        members.check(0)
        for offset in HOUR, -HOUR:
            jump(offset)
            members.check(offset)
            lab.call("restart", *members.names)
            members.check(offset)
            lab.call("heal")
            members.check(0)
        members.check_held(0, lambda: jump(-HOUR), lambda: lab.call("heal"))
        jump(HOUR)
        members.check_held(HOUR, lambda: lab.call("heal"), lambda: jump(HOUR))
    finally:
        lab.call("down")
    print(f"clocks: {', '.join(names)} ok")


def check_server(lab: Lab, name: str, cluster: str, workload: str) -> None:
    steps = [(1, "clock @all +1h", 4), (2, "kill @any", 1), (8, "clock @any -1h", 3), (13, "clock @any +1h", 3)]
    schedule = [{"at": f"{at}s", "fault": fault, "for": f"{length}s"} for at, fault, length in steps]
    lab.write("try.yaml", "Experiment", cluster=cluster, workload={"kind": workload}, rate=50, duration="19s",
              schedule=schedule, expectations={"writeOutage": "8s"})
    verdict = json.loads(lab.call("run", "try.yaml", "--output", "json"))
    require(all(fault["tookEffect"] for fault in verdict["faults"]) and not verdict["caveats"], verdict["sentence"])
    print(f"clocks: {name} ok")


def write_etcd_cluster(lab: Lab) -> str:
    cache = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
    etcd = os.environ.get("TERN_ETCD") or shutil.which("etcd") or str(cache / "tern/etcd/usr/bin/etcd")
    peers = ",".join(f"db{number}=http://db{number}:2380" for number in (1, 2, 3))
    command = [etcd, "--name={name}", "--data-dir={dataDirectory}", f"--initial-cluster={peers}",
               "--listen-peer-urls=http://{address}:2380", "--initial-advertise-peer-urls=http://{name}:2380",
               "--listen-client-urls=http://{address}:2379", "--advertise-client-urls=http://{address}:2379"]
    service = {"name": "db", "command": command, "quorum": "majority"}
    client = [sys.executable, str(PROGRAMS / "etcd_client.py")]
    lab.write("etcd.yaml", "Cluster", name="etcd", system={"name": "etcd", "client": client, "services": [service]})
    return "./etcd.yaml"


def main() -> None:
    require(len(sys.argv) > 1, "usage: clocks.py TERN [NAME ...]")
    names = sys.argv[2:] or ["c", "static-c", "python", "go", "java", "postgres", "etcd"]
    with tempfile.TemporaryDirectory() as folder:
        lab = Lab(os.path.realpath(sys.argv[1]), pathlib.Path(folder))
        if programs := [name for name in names if name not in ("postgres", "etcd")]:
            check_programs(lab, programs)
        if "postgres" in names:
            check_server(lab, "postgres", str(EXAMPLES / "postgres/cluster.yaml"), "append")
        if "etcd" in names:
            check_server(lab, "etcd", write_etcd_cluster(lab), "set")


if __name__ == "__main__":
    main()
