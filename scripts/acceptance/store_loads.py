"""Runs `tern-bench-store`, the load generator, against a cluster."""
import json
import os
import pathlib
import subprocess
import sys
import time
from typing import Any

from cluster import ROOT, AcceptanceError, Certificates, Cluster, die_with_parent, refuse

PREBUILT = os.environ.get("TERN_BENCH_STORE")
BENCH = pathlib.Path(PREBUILT).absolute() if PREBUILT else ROOT / ".build/release/tern-bench-store"
WORKING_SET = 10_000
# The generator expects values of 2 KiB from this key on, and of 256 bytes before it.
FIRST_LARGE_KEY = 900_000_000
# The loads that stand for Kubernetes, with their clients; those of `events` are watchers.
KUBERNETES = {"lists": 4, "pages": 4, "renewals": 1000, "events": 1000, "transactions": 1000, "steady": 99}
# Long enough for large WAL segments.
STEADY_SECONDS = 20


def build() -> None:
    """The load generator; says nothing when it is fresh."""
    if PREBUILT:
        if not os.access(BENCH, os.X_OK):
            refuse(f"TERN_BENCH_STORE names {BENCH}, which is not a program", 64)
        return
    try:
        subprocess.run(["scripts/build", BENCH.name], cwd=ROOT, check=True, stdout=sys.stderr)
    except subprocess.CalledProcessError:
        refuse("the load generator does not build")


def generator(tls: Certificates | None) -> list[str]:
    """The load generator's command, with a client's certificate where there are `Certificates`."""
    return [str(BENCH), *(["--tls", ",".join([tls.authority[0], *tls.client("client")])] if tls else [])]


def bench(*arguments: object, tls: Certificates | None = None) -> str:
    done = subprocess.run([*generator(tls), *map(str, arguments)], capture_output=True, text=True,
                          preexec_fn=die_with_parent, check=False)
    if done.returncode != 0:
        raise AcceptanceError(done.stderr.strip() or f"{BENCH.name} ended with {done.returncode}")
    return done.stdout


def start(cluster: Cluster) -> tuple[float, float]:
    """Starts the members; seconds until the first and until every one answered a linearizable read."""
    command = ["setpriv", "--pdeathsig", "KILL", *generator(cluster.tls), "await"]
    askers = [subprocess.Popen([*command, member.endpoint], stdout=subprocess.PIPE, text=True)
              for member in cluster.members]
    time.sleep(0.3)  # The askers are up before the members are.
    began = time.monotonic_ns()
    for member in cluster.members:
        cluster.start_member(member)
    times = []
    for asker, member in zip(askers, cluster.members, strict=True):
        answer = asker.communicate()[0].strip()
        if not answer:
            raise AcceptanceError(f"{member.name} never answered; the end of its log:\n{member.tail()}")
        times.append((int(answer) - began) / 1e9)
    return min(times), max(times)


def memory(cluster: Cluster) -> tuple[float, float]:
    """MiB of all members together: anonymous, and backed by files.

    A page that several processes map counts once, divided among them (Pss): the members run one program.
    """
    anonymous = resident = 0
    for member in cluster.members:
        text = pathlib.Path(f"/proc/{member.pid}/smaps_rollup").read_text()
        anonymous += int(text.split("\nPss_Anon:")[1].split()[0])
        resident += int(text.split("\nPss:")[1].split()[0])
    return anonymous / 1024, (resident - anonymous) / 1024


def fill_large(cluster: Cluster, keys: int = WORKING_SET) -> None:
    """Writes the keys that `lists` and `pages` read."""
    bench("fill", cluster.endpoints, FIRST_LARGE_KEY, keys, 2048, 128, tls=cluster.tls)


def run_load(cluster: Cluster, kind: str, endpoints: list[str], clients: int, seconds: float) -> dict[str, Any]:
    processes = ",".join(str(member.pid) for member in cluster.members)
    output = bench("load", kind, ",".join(endpoints), clients, seconds, WORKING_SET, processes, tls=cluster.tls)
    result: dict[str, Any] = json.loads(output.splitlines()[-1])
    return result
