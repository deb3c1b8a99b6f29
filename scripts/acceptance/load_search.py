"""Runs loads on etcd and on ternd, and lists the ratios of ternd's cost to
etcd's. Lower is better.

A seed draws the sizes and the number of keys, range options, transactions,
watchers and their lag, leases, connections, compactions, users and TLS. Both
stores get the same keys, and then the same requests.

  fill CPU     the members' CPU time for the initial keys
  CPU          the same for the requests and watchers
  memory       the members' anonymous memory, at its highest sample
  fresh size   the backend's size after the initial keys
  size         the same at the end
  p99          the requests' latency, including the time in the Python client
  received     the bytes of the responses and events

A load with a ratio above 1 runs twice more. The exit code is 1 if a median of
CPU time, memory or size is above 1.1, or if ternd sent less than 0.9 of etcd's
bytes, because it then did less work.
"""
import argparse
import re
import statistics
import tempfile

import drawn_loads
from cluster import AcceptanceError, Certificates, refuse
from drawn_loads import Load
from load_run import measure

RATIO_MAX = 1.1
RECEIVED_MIN = 0.9
COLUMNS = ("fill CPU", "CPU", "memory", "fresh size", "size", "p99", "received")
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
        return {column: ours[column] / theirs[column] for column in COLUMNS}

    rounds = [one_round()]
    while len(rounds) < max(options.rounds, 3 if excessive(rounds[0], 1) else 1):
        rounds.append(one_round())
    return {column: statistics.median(ratios[column] for ratios in rounds) for column in COLUMNS}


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
    print(f"{'ternd / etcd':13}" + "".join(f" {column:>7}" for column in COLUMNS))
    try:
        with tempfile.TemporaryDirectory(prefix="load-search-") as directory:
            certificates = Certificates(directory)
            for load in loads:
                ratios = compare(options, load, certificates)
                results.append((load, ratios))
                print(f"{load.name:13}" + "".join(f" {ratios[column]:{max(7, len(column))}.2f}" for column in COLUMNS),
                      flush=True)
    except AcceptanceError as error:
        refuse(str(error))
    for column in COLUMNS[:-1]:
        load, ratios = max(results, key=lambda result: result[1][column])
        median = statistics.median(ratios[column] for _, ratios in results)
        print(f"\n{column}: median {median:.2f}, worst {ratios[column]:.2f} with {load.name}\n  {load}")
    if unequal := [load.name for load, ratios in results if ratios["received"] < RECEIVED_MIN]:
        refuse(f"ternd sent far fewer bytes than etcd, so these ratios are invalid: {', '.join(unequal)}", 1)
    if behind := [f"{load.name} ({', '.join(excessive(ratios))})" for load, ratios in results if excessive(ratios)]:
        refuse(f"ratios above {RATIO_MAX}: {'; '.join(behind)}", 1)


if __name__ == "__main__":
    main()
