"""Mixed load and maintenance cause no election at a quarter of the default election timeout.

Two loads of scripts/bench-store run at a time, in changing pairs. Meanwhile the cluster is compacted, and each
member in turn is defragmented and backed up. The machine must be otherwise idle.
"""
import argparse
import concurrent.futures
import itertools
import json
import random
import subprocess
import tempfile
import time
from typing import Any

from cluster import AcceptanceError, Cluster, Member, find, refuse
from store_loads import KUBERNETES, WORKING_SET, bench, build, fill_large, run_load

FLAGS = ["--election-timeout=250", "--heartbeat-interval=25", "--snapshot-count=10000"]
LOADS = {**KUBERNETES, "puts": 1000, "linearizable": 1000}
STEP_SECONDS = 10


def etcdctl(member: Member, *arguments: str) -> str:
    command = [find("etcdctl"), f"--endpoints={member.endpoint}", "--command-timeout=120s", *arguments]
    done = subprocess.run(command, capture_output=True, text=True, env={"ETCDCTL_API": "3"}, check=False)
    if done.returncode != 0:
        raise AcceptanceError(f"etcdctl {arguments[0]} failed: {done.stderr.strip()}")
    return done.stdout


def status(member: Member) -> dict[str, Any]:
    result: dict[str, Any] = json.loads(etcdctl(member, "endpoint", "status", "-w", "json"))[0]["Status"]
    return result


def terms(cluster: Cluster) -> set[int]:
    return {status(member)["raftTerm"] for member in cluster.members}


def maintain(member: Member) -> None:
    etcdctl(member, "put", "maintenance", "now")  # A revision can be compacted only once.
    etcdctl(member, "compact", "--physical", str(status(member)["header"]["revision"] - 1))
    etcdctl(member, "defrag")
    etcdctl(member, "snapshot", "save", str(member.directory / "backup.db"))


def trial(cluster: Cluster, seconds: float) -> None:
    bench("fill", cluster.endpoints, 0, WORKING_SET, 256, 128)
    fill_large(cluster)
    pairs = list(itertools.combinations(LOADS, 2))
    random.Random(1).shuffle(pairs)
    first, began = terms(cluster), time.monotonic()
    endpoints = cluster.endpoints.split(",")
    for pair, member in zip(itertools.cycle(pairs), itertools.cycle(cluster.members), strict=False):
        if time.monotonic() - began >= seconds:
            break
        with concurrent.futures.ThreadPoolExecutor() as pool:
            loads = [pool.submit(run_load, cluster, kind, endpoints, LOADS[kind], STEP_SECONDS) for kind in pair]
            maintenance = pool.submit(maintain, member)
        step = f"{' and '.join(pair)}, with maintenance of {member.name}"
        if (now := terms(cluster)) != first:
            refuse(f"the term went from {min(first)} to {max(now)} during {step}", 1)
        maintenance.result()
        counts = [load.result()["operations"] for load in loads]
        print(f"{time.monotonic() - began:4.0f} s  {step}: {counts[0]:,} and {counts[1]:,} operations", flush=True)
    print(f"no election in {time.monotonic() - began:.0f} s")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("store", nargs="?", default="ternd")
    parser.add_argument("--minutes", type=float, default=10)
    options = parser.parse_args()
    build()
    try:
        with tempfile.TemporaryDirectory(prefix="no-elections-") as directory, \
                Cluster(options.store, directory, size=3, flags=FLAGS) as cluster:
            trial(cluster.start(), 60 * options.minutes)
    except AcceptanceError as error:
        refuse(str(error))


if __name__ == "__main__":
    main()
