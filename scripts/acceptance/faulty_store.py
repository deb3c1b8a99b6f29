"""No run holds through a proxy that refuses, hangs, goes silent or keeps leases alive, and a hang is timed correctly."""
import argparse
import dataclasses
import json
import pathlib
import subprocess
import tempfile
from collections.abc import Callable
from functools import partial
from typing import Any

from cluster import AcceptanceError, Cluster, refuse
from faulty_proxy import Hanging, LastingLeases, LosingPuts, Proxy, Refusing, SilentWatches

PUTS = "{kind: watch, weights: {delete: 0, delete-range: 0, txn: 0}}"
LEASES = "{kind: lease}"
# In seconds: the proxy and the clients read the clock at different ends of a connection.
TOLERANCE = 0.3
# In seconds: on a busy machine, a response that is sent this close to its deadline may arrive after it.
DELIVERY = 0.7


@dataclasses.dataclass
class Trial:
    proxy: Callable[[str], Proxy]
    workload: str
    # The expectation that must not be met, and a part of its sentence. Without one, all must be met.
    expectation: str = ""
    reason: str = ""
    limits: str = "{}"
    seconds: int = 3


TRIALS = {
    "honest": Trial(Proxy, LEASES),
    "no-puts": Trial(partial(Refusing, method="Put"), PUTS, "lostAcks", "database space exceeded"),
    "puts-stop": Trial(partial(Refusing, method="Put", after=10), PUTS, "progress"),
    "no-leases": Trial(partial(Refusing, method="LeaseGrant"), LEASES, "lease", "Every lease grant"),
    "lost-puts": Trial(LosingPuts, PUTS, "linearizable"),
    "no-events": Trial(SilentWatches, PUTS, "watch", "No watch received an event"),
    "events-stop": Trial(partial(SilentWatches, after=10), PUTS, "progress", "did not deliver the last write"),
    "lasting-leases": Trial(LastingLeases, LEASES, "progress", "did not expire"),
    "short-hang": Trial(partial(Hanging, seconds=2), PUTS, "writeOutage", limits="{writeOutage: 1s}", seconds=6),
    "long-hang": Trial(partial(Hanging, seconds=8), PUTS, "writeOutage", limits="{writeOutage: 4s}", seconds=12),
}


def run(tern: str, trial: Trial, endpoint: str, directory: pathlib.Path) -> dict[str, Any]:
    (directory / "trial.yaml").write_text(
        f"apiVersion: tern/v1\nkind: Experiment\ncluster: one\nrate: 60\nduration: {trial.seconds}s\n"
        f"workload: {trial.workload}\nexpectations: {trial.limits}\n")
    result = subprocess.run([tern, "run", "trial.yaml", "--seed", "1", "--endpoints", endpoint, "--out", "run"],
                            cwd=directory, capture_output=True, text=True, timeout=300, check=False)
    if result.returncode not in ((1, 2) if trial.expectation else (0, 2)):
        raise AcceptanceError(f"exit status {result.returncode}: {result.stdout}{result.stderr}")
    return json.loads((directory / "run/verdict.json").read_text())


def check(trial: Trial, proxy: Proxy, verdict: dict[str, Any]) -> None:
    """Looks at single expectations, because a busy machine makes any run inconclusive."""
    unmet = {one["name"]: one["sentence"] for one in verdict["expectations"] if one["status"] != "holds"}
    is_caught = trial.expectation in unmet and trial.reason in unmet[trial.expectation]
    if not (is_caught if trial.expectation else not unmet):
        raise AcceptanceError(f"the unmet expectations are {unmet}")
    if not trial.expectation and set(verdict["undecidedReasons"]) - {"harnessDelay"}:
        raise AcceptanceError(verdict["sentence"])
    if isinstance(proxy, Hanging) and "harnessDelay" not in verdict["undecidedReasons"]:
        outage = max(verdict["writeOutages"], key=lambda one: one["length"])
        length, least, most = outage["length"] / 1e9, proxy.longest_gap(0), proxy.longest_gap(DELIVERY)
        comparison = f"an outage of {least:.3f} to {most:.3f} s is reported as {length:.3f} s"
        print(f"  {comparison}")
        tolerance = TOLERANCE + outage["harnessDelay"] / 1e9
        if not least - tolerance <= length <= most + tolerance:
            raise AcceptanceError(comparison)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tern", help="the absolute path of tern")
    parser.add_argument("store", help="ternd, etcd, etcd-3.5 or a path")
    parser.add_argument("trials", nargs="*", help=f"any of {', '.join(TRIALS)}; by default all")
    options = parser.parse_args()
    for name in options.trials or TRIALS:
        if name not in TRIALS:
            parser.error(f"there is no trial {name}")
        trial = TRIALS[name]
        with tempfile.TemporaryDirectory() as directory, Cluster(options.store, directory, size=3) as cluster:
            try:
                cluster.start()
                proxy = trial.proxy(cluster.members[0].endpoint)
                with proxy.serving() as endpoint:
                    verdict = run(options.tern, trial, endpoint, pathlib.Path(directory))
                check(trial, proxy, verdict)
                print(f"{name} passed: {verdict['sentence']}", flush=True)
            except AcceptanceError as error:
                refuse(f"{name}: {error}", 1)


main()
