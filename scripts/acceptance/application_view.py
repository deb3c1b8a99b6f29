"""Compares the lab's figure for an application's failed requests with a real Go client that has all endpoints.

    application_view.py [STORE] [--only SCENARIO] [--runs COUNT]

Each scenario is one run, with go-client/main.go as its program. Both figures are given as failed seconds: the
share of the requests that failed, times the duration. If a third fail for 3 s, that is 1 s.
"""
import argparse
import json
import os
import pathlib
import re
import subprocess
import tempfile

from cluster import ROOT, AcceptanceError, die_with_parent, find, refuse

RATE = 100
SECONDS = 12
# The canary writes to each member, and reads from it, every 0.1 s. That can shift both ends of a failure.
TOLERANCE = 0.2
N1_LEADS = {"at": "0s", "fault": "move-leader n1"}
SCENARIOS = {
    "kill-follower": [N1_LEADS, {"at": "2s", "fault": "kill n2", "for": "6s"}],
    "kill-leader": [{"at": "2s", "fault": "kill @leader", "for": "6s"}],
    "pause-follower": [N1_LEADS, {"at": "2s", "fault": "pause n2", "for": "6s"}],
    "pause-leader": [{"at": "2s", "fault": "pause @leader", "for": "6s"}],
    "rolling-restart": [{"at": f"{3 * number - 2}s", "fault": f"restart n{number}"} for number in (1, 2, 3)],
}


def build_client(directory: pathlib.Path) -> pathlib.Path:
    """Builds the client against Debian's sources of etcd."""
    client = directory / "go-client"
    environment = {**os.environ, "GO111MODULE": "off", "GOPATH": "/usr/share/gocode"}
    source = ROOT / "scripts/acceptance/go-client"
    if subprocess.run(["go", "build", "-o", client], cwd=source, env=environment, check=False).returncode != 0:
        raise AcceptanceError("the Go client does not build; run scripts/prepare go-client")
    return client


def run(store: str, scenario: str, client: pathlib.Path) -> pathlib.Path:
    """Runs a scenario, and returns the run's directory."""
    directory = pathlib.Path(tempfile.mkdtemp(prefix=scenario, dir=client.parent))
    experiment = directory / f"{scenario}.yaml"
    experiment.write_text(json.dumps({
        "apiVersion": "tern/v1", "kind": "Experiment", "cluster": "three", "rate": 30,
        "duration": f"{SECONDS}s", "schedule": SCENARIOS[scenario],
    }))
    kind, variable = ("tern", "TERN_TERND") if store.endswith("ternd") else ("etcd", "TERN_ETCD")
    tern = pathlib.Path(os.environ.get("TERN_PROGRAMS", ROOT / ".build/release")) / "tern"
    done = subprocess.run(
        [tern, "run", experiment, "--store", kind, "--out", directory / "run", "--service",
         "--", client, f"-rate={RATE}"],
        env={**os.environ, "XDG_STATE_HOME": str(directory), variable: find(store)},
        cwd=directory, capture_output=True, text=True, preexec_fn=die_with_parent, check=False,
    )
    # On a busy machine the run is Inconclusive: the lab and the client are then late at different times.
    if done.returncode != 0:
        raise AcceptanceError(f"{scenario} ended with status {done.returncode}:\n{done.stdout}{done.stderr}")
    return directory / "run"


def compare(scenario: str, directory: pathlib.Path) -> bool:
    """Prints the figures of a run, and returns whether they agree."""
    outcomes = re.findall(r"\b(?:read|write) (ok|failed)\b", (directory / "logs/app1.log").read_text())
    if len(outcomes) < 0.9 * RATE * SECONDS:
        raise AcceptanceError(f"the Go client sent only {len(outcomes)} requests in {scenario}")
    real = outcomes.count("failed") / RATE
    failures = json.loads((directory / "verdict.json").read_text())["failedRequests"]
    figure, pinned = (count["failedTime"] / count["time"] * failures["application"]["time"] / 1e9
                      for count in (failures["application"], failures))
    agrees = bool(abs(figure - real) <= TOLERANCE)
    print(f"{scenario:16} Go client {real:.2f} s, the lab {figure:.2f} s, clients of one member {pinned:.2f} s"
          f"  {'ok' if agrees else 'DIFFERENT'}", flush=True)
    return agrees


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("store", nargs="?", default="etcd-3.5", help="etcd-3.5, etcd, ternd or a path")
    parser.add_argument("--only", choices=SCENARIOS)
    parser.add_argument("--runs", type=int, default=1, help="of each scenario")
    options = parser.parse_args()
    try:
        with tempfile.TemporaryDirectory(prefix="application-view-") as directory:
            client = build_client(pathlib.Path(directory))
            results = [
                compare(scenario, run(options.store, scenario, client))
                for scenario in ([options.only] if options.only else SCENARIOS) for _ in range(options.runs)
            ]
    except AcceptanceError as error:
        refuse(str(error))
    raise SystemExit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
