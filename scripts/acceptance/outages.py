"""Prints the distribution of one kind of outage over the faults of a run that hit the leader.

    outages.py VERDICT.JSON readOutage|writeOutage [--longest SECONDS] [--faults COUNT]
"""
import argparse
import json
import pathlib
import sys


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("verdict", type=pathlib.Path)
    parser.add_argument("kind", choices=["readOutage", "writeOutage"])
    parser.add_argument("--longest", type=float, help="fail if any fault caused a longer outage")
    parser.add_argument("--faults", type=int, default=1, help="fail if fewer faults hit the leader")
    options = parser.parse_args()
    faults = [fault for fault in json.loads(options.verdict.read_text())["faults"] if fault[options.kind]]
    # A failover within an ordinary pause is no outage, so its time to the first response stands in.
    first = "timeToFirstWrite" if options.kind == "writeOutage" else "timeToFirstRead"
    lengths = sorted((fault[options.kind]["length"] or fault["leadership"].get(first) or 0) / 1e6
                     for fault in faults if fault["leadership"]["leaderHit"])
    if len(lengths) < max(1, options.faults):
        print(f"outages: only {len(lengths)} faults hit the leader", file=sys.stderr)
        return 1
    print(f"{options.kind} of {len(lengths)} faults on the leader: median {lengths[len(lengths) // 2]:.0f} ms, "
          f"p90 {lengths[len(lengths) * 9 // 10]:.0f} ms, maximum {lengths[-1]:.0f} ms")
    worst = max(faults, key=lambda fault: fault[options.kind]["length"])
    if options.longest is not None and worst[options.kind]["length"] > options.longest * 1e9:
        print(f"outages: the {options.kind} of {worst['fault']} exceeds {options.longest} s", file=sys.stderr)
        return 1
    return 0


sys.exit(main())
