#!/usr/bin/env python3
"""Times default searches of examples/raft up to their first finding, and fails if too few meet a bug's limit."""
import argparse
import json
import pathlib
import signal
import subprocess
import sys
import time
from fractions import Fraction

# The limit of each bug in seconds, and the share of the searches that must meet it.
LIMITS = {
    **dict.fromkeys(("early-ack", "no-log-check", "missing-sync", "unchecked-commit"), (120, Fraction(4, 5))),
    **dict.fromkeys(("local-reads", "blind-truncate", "never-truncates"), (600, Fraction(4, 5))),
    **dict.fromkeys(("unsaved-vote", "stale-vote"), (1800, Fraction(1, 3))),
    "old-term-commit": (3600, Fraction(0)),
}
CLUSTER = pathlib.Path(__file__).resolve().parents[2] / "examples/raft/cluster.yaml"


def first_finding(folder: pathlib.Path) -> tuple[float, str] | None:
    """The seconds until the first finding of a search so far, and its symptom."""
    try:
        findings = json.loads((folder / "set.json").read_text())["findings"]
    except FileNotFoundError:
        return None
    return min(
        ((each["foundAfter"] / 1e9, each["symptom"]) for each in findings if not each.get("isUnconfirmed")),
        default=None,
    )


def search(tern: str, bug: str, limit: int, folder: pathlib.Path) -> tuple[float, str] | None:
    """Runs one search until its first finding or its limit."""
    command = [tern, "explore", "--cluster", str(CLUSTER), "--flag", f"bug={bug}", "--for", f"{limit}s"]
    log = folder.with_suffix(".log")
    with log.open("w") as output:
        # In a session of its own, so that Ctrl-C reaches it only once.
        process = subprocess.Popen(
            [*command, "--out", str(folder)], stdout=output, stderr=subprocess.STDOUT, start_new_session=True
        )
    deadline = time.monotonic() + limit
    try:
        while process.poll() is None and time.monotonic() < deadline and not first_finding(folder):
            time.sleep(0.5)
    finally:
        process.send_signal(signal.SIGINT)
        status = process.wait()
    if status not in (0, 1, 2, 130):
        sys.exit(f"accept: the search ended with status {status}; see {log}")
    found = first_finding(folder)
    return found if found and found[0] <= limit else None


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tern")
    parser.add_argument("bugs", nargs="*", metavar="BUG", help=f"default: {', '.join(LIMITS)}")
    parser.add_argument("--searches", type=int, default=5, metavar="N", help="for each bug; default: 5")
    options = parser.parse_intermixed_args()
    if unknown := [bug for bug in options.bugs if bug not in LIMITS]:
        parser.error(f"examples/raft has no bug {unknown[0]}")
    if options.searches < 1:
        parser.error("--searches must be at least 1")
    work = pathlib.Path(".tern/raft-search", time.strftime("%Y%m%d-%H%M%S"))
    work.mkdir(parents=True)
    print(f"accept: the searches are in {work}", flush=True)
    missed = []
    for bug in dict.fromkeys(options.bugs or LIMITS):
        limit, share = LIMITS[bug]
        hits = 0
        for number in range(1, options.searches + 1):
            found = search(options.tern, bug, limit, work / f"{bug}-{number}")
            hits += found is not None
            result = f"{found[1]} after {found[0]:.0f} s" if found else f"no finding in {limit} s"
            print(f"accept: {bug}, search {number}: {result}", flush=True)
        print(f"accept: {bug} was found within {limit} s in {hits} of {options.searches} searches", flush=True)
        if hits < share * options.searches:
            missed.append(bug)
    if missed:
        sys.exit(f"accept: too few searches found {', '.join(missed)}")


if __name__ == "__main__":
    main()
