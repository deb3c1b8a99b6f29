"""Measures four ratios of CPU time, for `scripts/bench-store --load ratios`.

Two compare a ternd with four client threads to the same without any, and two compare it to the first store, an etcd.
"""
import argparse
import contextlib
import os
import subprocess
import time
import unittest.mock

from cluster import AcceptanceError, Certificates, Cluster, find
from core_loads import connect
from figures import Figures, cell
from process_threads import cpu_clock
from store_loads import KUBERNETES, STEADY_SECONDS, WORKING_SET, bench, run_load

CLIENTS = 1000
THREADS = 4
# The loads of our generator, and the arguments of etcd's `benchmark` for the same.
LOADS = {
    "reads": ("linearizable", ["range", "key000000000"]),
    "puts": ("puts", ["put", "--sequential-keys", f"--key-space-size={WORKING_SET}", "--val-size=256"]),
}
# About as many requests as etcd's `benchmark` makes in a second.
BENCHMARK_RATE = 20_000


def started(stack: contextlib.ExitStack, store: str, directory: str, threads: int, options: argparse.Namespace,
            tls: Certificates | None = None) -> Cluster:
    cluster = stack.enter_context(Cluster(store, directory, size=3, flags=options.flag, tls=tls))
    # Unlike a flag, etcd ignores the variable.
    with unittest.mock.patch.dict(os.environ, ETCD_CLIENT_THREADS=str(threads)):
        cluster.start()
    return cluster


def cpu_seconds(cluster: Cluster) -> float:
    return sum(time.clock_gettime(cpu_clock(member.pid)) for member in cluster.members)


def generated_cost(cluster: Cluster, kind: str, clients: int, seconds: int) -> float:
    """The members' microseconds for each request of our generator."""
    said = run_load(cluster, kind, cluster.endpoints.split(","), clients, seconds)
    return float(said["cpu"] * 1e6 / max(1, said["operations"]))


def benchmark_cost(cluster: Cluster, arguments: list[str], options: argparse.Namespace) -> float:
    """The same for etcd's `benchmark`."""
    total, before = BENCHMARK_RATE * options.seconds, cpu_seconds(cluster)
    done = subprocess.run([options.etcd_benchmark, f"--endpoints={cluster.endpoints}", "--conns=100",
                           f"--clients={CLIENTS}", *arguments, f"--total={total}"],
                          capture_output=True, text=True, check=False)
    if done.returncode != 0 or "Error distribution" in done.stdout:
        raise AcceptanceError(f"etcd's benchmark failed:\n{(done.stderr + done.stdout)[-600:]}")
    return float((cpu_seconds(cluster) - before) * 1e6 / total)


def measure_threads(figures: Figures, store: str, directory: str, options: argparse.Namespace) -> None:
    with contextlib.ExitStack() as stack:
        clusters = {threads: started(stack, store, f"{directory}/{threads}", threads, options)
                    for threads in (0, THREADS)}
        for cluster in clusters.values():
            bench("fill", cluster.endpoints, 0, WORKING_SET, 256, 128)
        for title, (kind, arguments) in LOADS.items():
            for threads, cluster in clusters.items():
                cost = (benchmark_cost(cluster, arguments, options) if options.etcd_benchmark
                        else generated_cost(cluster, kind, CLIENTS, options.seconds))
                figures.add(f"{title}, {threads} threads", cost, "less", "µs")


def measure(figures: Figures, store: str, directory: str, options: argparse.Namespace) -> None:
    if store != find(options.stores[0]):
        measure_threads(figures, store, directory, options)
    with contextlib.ExitStack() as stack:
        cluster = started(stack, store, f"{directory}/tls", THREADS, options, Certificates(f"{directory}/certificates"))
        count, used = connect(cluster.leader(), 8, options.seconds)
        figures.add("handshake", used.nanoseconds / count / 1000, "less", "µs")
    with contextlib.ExitStack() as stack:
        cluster = started(stack, store, f"{directory}/steady", 0, options)
        figures.add("steady", generated_cost(cluster, "steady", KUBERNETES["steady"], STEADY_SECONDS), "less", "µs")


def table(names: list[str], measured: list[Figures]) -> None:
    etcd, *others = measured
    rows = {f"{title} by {CLIENTS:,} clients, {THREADS} threads / none":
            [side[f"{title}, {THREADS} threads"].ratio(side[f"{title}, 0 threads"]) for side in others]
            for title in LOADS}
    for title, line in (("a TLS handshake", "handshake"), ("steady puts of 2 KiB", "steady")):
        rows[f"{title} / {names[0]}"] = [side[line].ratio(etcd[line]) for side in others]
    print(f"{'CPU time':44}" + "".join(f"{name:>12}" for name in names[1:]))
    for title, values in rows.items():
        print(f"{title:44}" + "".join(cell(value, 12) for value in values))
