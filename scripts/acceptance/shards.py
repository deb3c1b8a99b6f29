#!/usr/bin/env python3
"""Tests the recipes of examples/shards, each in namespaces of its own. It needs root.

Under Slurm and under GNU parallel, one search runs as four shards, of which one is killed and resumed.
The Indexed Job is only submitted to a kube-apiserver. The files of a failed test are kept.
"""
import argparse
import contextlib
import json
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from typing import Any

import kubeadm
import shard_engines
from cluster import CACHE, ROOT, AcceptanceError, eventually, refuse
from kubeadm import Broken, hold, run

RECIPES = ROOT / "examples/shards"
# The space tests the recipes' quoting.
FOLDER = "the search"
SHARDS, KILLED, SEEDS = 4, 1, 8
ETCD = CACHE / "etcd/usr/bin/etcd"
# Every run has a finding, whichever faults its seed draws.
EXPERIMENT = """apiVersion: tern/v1
kind: Experiment
cluster: three
workload: {kind: register}
expectations: {forbiddenLogs: [became leader]}
"""
SEARCH = f"--store etcd --seeds 1..{SEEDS} --jobs 1 --shrink-for 0s --replays 0".split()
MERGED = pathlib.Path(".tern/runs/latest")
SECONDS_MAX = 600

Report = dict[str, Any]


def read(folder: pathlib.Path) -> Report:
    return json.loads((folder / "set.json").read_text())


def kill_shard(folder: pathlib.Path) -> None:
    """Kills the shard during its second run. /proc has only the processes of this test."""
    eventually("the shard finishes a run", lambda: (folder / "set.json").exists() and read(folder)["runs"],
               SECONDS_MAX, every=0.5)
    finished = set(folder.glob(f"{read(folder)['runs'][0].get('directory')}/history.jsonl"))
    eventually("its next run begins", lambda: set(folder.glob("runs/*/history.jsonl")) - finished)
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            words = (process / "cmdline").read_text().split("\0")
            if words[:2] == ["tern", "explore"] and f"{KILLED}/{SHARDS}" in words:
                os.kill(int(process.name), signal.SIGKILL)
                return
    raise AcceptanceError(f"shard {KILLED} ended before it could be killed")


def occurrences(reports: list[Report]) -> list[tuple[str, int]]:
    return sorted((finding["symptom"], seed)
                  for report in reports for finding in report["findings"] for seed in finding["seeds"])


def check_search(recipe: str, where: str, homes: list[str], wait: Callable[[subprocess.Popen[bytes]], None]) -> None:
    """`homes` has the working directory of each shard, and `wait` returns when all work of the recipe has ended."""
    folders = [pathlib.Path(home, FOLDER, f"shard-{number}") for number, home in enumerate(homes, 1)]
    experiment = pathlib.Path("elections.yaml").absolute()
    experiment.write_text(EXPERIMENT)
    command = [str(RECIPES / recipe), FOLDER, where, str(experiment), *SEARCH]
    first = shard_engines.start("first", *command)
    kill_shard(folders[KILLED - 1])
    wait(first)
    partial = read(MERGED)
    hold("the first merge names the killed shard",
         partial["unfinishedShards"] == [KILLED] and partial["verdict"] != "holds", partial["sentence"])

    wait(shard_engines.start("resumed", *command))
    merged, shards = read(MERGED), [read(folder) for folder in folders]
    hold("the second merge is complete", merged["missingShards"] == merged["unfinishedShards"] == [], merged["sentence"])
    for name, reports in (("the shards have", shards), ("the merge has", [merged])):
        seeds = sorted(one["seed"] for report in reports for one in report["runs"])
        hold(f"{name} every seed once", seeds == list(range(1, SEEDS + 1)), seeds)
    failures = [one["failure"] for one in merged["runs"] if "failure" in one]
    hold("every run has a verdict", not failures, failures)
    hold("no finished run was repeated", all(one in merged["runs"] for one in partial["runs"]))
    hold("every shard has a finding", all(shard["findings"] for shard in shards))
    found = occurrences(shards)
    hold(f"the merge has all {len(found)} pairs of symptom and seed", occurrences([merged]) == found, found)
    hold("each symptom is listed once", len(merged["findings"]) == len({symptom for symptom, _ in found}))
    hold("each finding has its experiment and its report",
         all((MERGED / finding["directory"] / name).is_file()
             for finding in merged["findings"] for name in ("experiment.yaml", "report.html")))

    latest = MERGED.resolve()
    wait(shard_engines.start("other", *command, "--flag", "snapshot-count=7"))
    hold("another search in the same folder merges nothing", MERGED.resolve() == latest)


def check_slurm() -> None:
    def wait(recipe: subprocess.Popen[bytes]) -> None:
        hold("the recipe submits its jobs", recipe.wait(SECONDS_MAX) == 0)
        eventually("the jobs end", lambda: not run("squeue", "--noheader"), SECONDS_MAX, every=2)

    shard_engines.install_packages()
    shard_engines.start_slurm()
    check_search("slurm.sh", str(SHARDS), ["."] * SHARDS, wait)


def check_parallel() -> None:
    statuses: list[int] = []

    def wait(recipe: subprocess.Popen[bytes]) -> None:
        statuses.append(recipe.wait(SECONDS_MAX))

    shard_engines.install_packages()
    shard_engines.start_ssh_hosts()
    check_search("parallel.sh", ",".join(shard_engines.HOSTS), list(shard_engines.HOSTS), wait)
    hold("the recipe exits with 1 for findings, and with 64 for the other search", statuses == [1, 1, 64], statuses)


def check_job() -> None:
    scratch, programs = pathlib.Path.cwd(), CACHE / "kubernetes/bin"
    kubeadm.isolate(scratch)
    kubeadm.initialise(programs / "kubeadm", scratch)
    kubeadm.Pod("etcd", shutil.which("ternd"), scratch).launch()
    kubeadm.Pod("kube-apiserver", str(programs / "kube-apiserver"), scratch).launch()
    api = kubeadm.API(scratch)
    kubeadm.await_that("kube-apiserver is ready", lambda: api.ask("GET", "/api/v1/namespaces/default")[0] == 200)

    def create(manifest: str) -> subprocess.CompletedProcess[str]:
        command = [str(programs / "kubectl"), f"--kubeconfig={kubeadm.CONFIGURATION}/super-admin.conf", "create",
                   "--validate=strict", "--warnings-as-errors", "--output=json", "--filename=-"]
        return subprocess.run(command, input=manifest, capture_output=True, text=True, check=False)

    shipped = (RECIPES / "indexed-job.yaml").read_text()
    misspelt = create(shipped.replace("parallelism:", "paralelism:"))
    hold("it refuses a misspelt field", "unknown field" in misspelt.stderr, misspelt.stderr)
    created = create(shipped)
    hold("it accepts the Job without a warning", created.returncode == 0, created.stderr)
    job = json.loads(created.stdout)["spec"]
    script = job["template"]["spec"]["containers"][0]["args"][-1]
    hold("the Job has one index for each shard",
         job["completionMode"] == "Indexed" and f'--shard "$shard/{job["completions"]}"' in script)


CHECKS = {"slurm": check_slurm, "parallel": check_parallel, "job": check_job}


def run_isolated(name: str, tern: pathlib.Path) -> None:
    print(f"{name}:", flush=True)
    scratch = tempfile.mkdtemp(prefix="shards-")
    # No variable of the caller may lead to a real cluster or an ssh agent.
    environment = {"PATH": f"{tern.parent}:/usr/sbin:/usr/bin", "HOME": scratch, "TERN_ETCD": str(ETCD),
                   "XDG_CACHE_HOME": str(CACHE.parent)}
    # The shell stays as process 1, and reaps the orphans of the killed shard.
    command = ["unshare", "--mount", "--net", "--uts", "--ipc", "--pid", "--kill-child", "--mount-proc",
               "bash", "-c", '"$@"; exit', "-", sys.executable, "-B", __file__, str(tern), "--inside", name]
    status = subprocess.run(command, cwd=scratch, env=environment, check=False).returncode
    if status != 0:
        refuse(f"the files of the failed test are in {scratch}", status)
    shutil.rmtree(scratch)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tern", type=pathlib.Path)
    parser.add_argument("--only", choices=CHECKS, action="append")
    parser.add_argument("--inside", choices=CHECKS, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.inside and os.getpid() == 2:
        try:
            CHECKS[options.inside]()
        except Broken as error:
            refuse(str(error), 1)
        except (AcceptanceError, OSError, subprocess.TimeoutExpired) as error:
            refuse(str(error))
    elif options.inside:
        parser.error("--inside changes mounts, and needs a new PID namespace")
    else:
        for name in options.only or CHECKS:
            run_isolated(name, options.tern.absolute())


if __name__ == "__main__":
    main()
