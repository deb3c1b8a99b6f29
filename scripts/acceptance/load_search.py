"""Runs loads on etcd and on ternd, and lists the ratios of ternd's cost to
etcd's. Lower is better.

A seed draws the sizes and the number of keys, range options, transactions,
watchers and their lag, leases, connections, compactions, users and TLS. Both
stores get the same keys, and then the same requests in two or three phases.
Each phase has its own value size, requests and watchers. It can start after a
restart, after half of the keys were deleted and compacted, or beside a
defragmentation.

  fill CPU     the members' CPU time for the initial keys
  CPU          the same for the requests and watchers
  phase CPU    the worst ratio of a phase or a start that took at least 0.2 s
  memory       the members' anonymous memory, at its highest sample
  fresh size   the backend's size after the initial keys
  size         the same at the end
  p99          the requests' latency, including the time in the Python client
  received     the bytes of the responses and events
  refused      the number of requests that etcd served and ternd did not

A load with a ratio above 1 runs twice more. The exit code is 1 if a median of
CPU time, memory or size is above 1.1, if a request was refused in any round,
or if ternd sent less than 0.9 of etcd's bytes and over 1 MB less, because it
then did less work.
"""
import argparse
import collections
import re
import statistics
import sys
import tempfile

import drawn_loads
from cluster import AcceptanceError, Certificates, refuse
from drawn_loads import Load
from load_run import measure

RATIO_MAX = 1.1
RECEIVED_MIN = 0.9
# The order of concurrent writes decides which values a late watcher gets, and so moves a small total.
MISSING_BYTES_MAX = drawn_loads.VALUE_BYTES_MAX
# A shorter phase is decided by background work that happens to fall into it.
PHASE_SECONDS_MIN = 0.2
COLUMNS = ("fill CPU", "CPU", "phase CPU", "memory", "fresh size", "size", "p99", "received")
# The client shares the machine with the members, so the latency is too noisy for a limit.
LIMITED = COLUMNS[:-2]


def seeds(text: str) -> range:
    found = re.fullmatch(r"(\d+)(?:-(\d+))?", text)
    if not found or not (numbers := range(int(found[1]), int(found[2] or found[1]) + 1)):
        raise argparse.ArgumentTypeError(f"'{text}' is neither a seed nor a range such as 1-100")
    return numbers


def excessive(ratios: dict[str, float], limit: float = RATIO_MAX) -> list[str]:
    return [column for column in LIMITED if ratios[column] > limit]


def compare(options: argparse.Namespace, load: Load, certificates: Certificates) -> dict[str, float]:
    def one_round() -> dict[str, float]:
        theirs, ours = (measure(store, load, certificates) for store in (options.etcd, options.ternd))
        if theirs.refusals:
            raise AcceptanceError(f"cannot be compared, because etcd failed {theirs.refusals[0]}")
        for error, count in collections.Counter(ours.refusals).items():
            print(f"{load.name}: ternd failed {count} times with {error}", file=sys.stderr)
        phases = zip(ours.phase_seconds, theirs.phase_seconds, strict=True)
        ratios = {column: ours.figures[column] / theirs.figures[column] for column in ours.figures}
        phase_ratios = [own / other for own, other in phases if max(own, other) >= PHASE_SECONDS_MIN]
        return {**ratios, "phase CPU": max(phase_ratios, default=ratios["CPU"]), "refused": len(ours.refusals),
                "missing": theirs.figures["received"] - ours.figures["received"]}

    rounds = [one_round()]
    while len(rounds) < max(options.rounds, 3 if excessive(rounds[0], 1) else 1):
        rounds.append(one_round())
    medians = {column: statistics.median(ratios[column] for ratios in rounds) for column in (*COLUMNS, "missing")}
    return {**medians, "refused": max(ratios["refused"] for ratios in rounds)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     prog="scripts/accept load-search")
    parser.add_argument("--etcd", default="etcd-3.5", help="the path of etcd (default: Debian's 3.5)")
    parser.add_argument("--ternd", default="ternd", help="the path of ternd (default: the release build)")
    parser.add_argument("--rounds", type=int, default=1, help="take the median of this many rounds (default: 1)")
    choice = parser.add_mutually_exclusive_group()
    choice.add_argument("--seeds", type=seeds, default="1-100", help="a seed or a range (default: %(default)s)")
    choice.add_argument("--sizes", action="store_true", help="instead of seeds, values of 100 bytes to 100 kB with churn")
    options = parser.parse_args()
    loads = drawn_loads.sizes() if options.sizes else [drawn_loads.draw(seed) for seed in options.seeds]
    results = []
    print(f"{'ternd / etcd':13}" + "".join(f" {column:>7}" for column in COLUMNS), "refused")
    with tempfile.TemporaryDirectory(prefix="load-search-") as directory:
        certificates = Certificates(directory)
        for load in loads:
            try:
                ratios = compare(options, load, certificates)
            except AcceptanceError as error:
                print(f"{load.name:13} {error}", flush=True)
                continue
            results.append((load, ratios))
            print(f"{load.name:13}" + "".join(f" {ratios[column]:{max(7, len(column))}.2f}" for column in COLUMNS),
                  f"{ratios['refused']:7}", flush=True)
    if not results:
        refuse("no load could be compared")
    for column in COLUMNS[:-1]:
        load, ratios = max(results, key=lambda result: result[1][column])
        median = statistics.median(ratios[column] for _, ratios in results)
        print(f"\n{column}: median {median:.2f}, worst {ratios[column]:.2f} with {load.name}\n  {load}")
    if refusing := [load.name for load, ratios in results if ratios["refused"]]:
        refuse(f"ternd refused requests that etcd served: {', '.join(refusing)}", 1)
    if unequal := [load.name for load, ratios in results
                   if ratios["received"] < RECEIVED_MIN and ratios["missing"] > MISSING_BYTES_MAX]:
        refuse(f"ternd sent far fewer bytes than etcd, so these ratios are invalid: {', '.join(unequal)}", 1)
    if behind := [f"{load.name} ({', '.join(excessive(ratios))})" for load, ratios in results if excessive(ratios)]:
        refuse(f"ratios above {RATIO_MAX}: {'; '.join(behind)}", 1)
    if len(results) < len(loads):
        refuse(f"{len(loads) - len(results)} of {len(loads)} loads could not be compared")


if __name__ == "__main__":
    try:
        main()
    except AcceptanceError as error:
        refuse(str(error))
