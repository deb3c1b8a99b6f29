"""The loads of `scripts/bench-store` that take much space or time: recovery, maintenance and key churn."""
import argparse
import concurrent.futures
import os
import shutil
import statistics
import sys
import time
from collections.abc import Callable

from cluster import AcceptanceError, Cluster, Member, free_ports
from figures import Figures
from store_loads import bench, memory, run_load, start

VALUE_BYTES = 3_900
BATCH = 32
SLICE = 16_000
# etcd 3.6's default. With the 100,000 of 3.5, etcd would keep the whole load in its Raft log.
SNAPSHOT_COUNT = 10_000
CATCH_UP_SECONDS_MAX = 900
# Puts go on after the timed work, since a store may free a replaced file later.
AFTERMATH_SECONDS = 15


def fill(cluster: Cluster, first: int, count: int, value_bytes: int, batch: int, step: int = 1) -> None:
    """Writes keys in slices, and repeats a slice in which a slow disk made a request time out."""
    for key in range(first, first + count, SLICE):
        for attempts_left in (2, 1, 0):
            try:
                bench("fill", cluster.endpoints, key, min(SLICE, first + count - key), value_bytes, batch, step)
                break
            except AcceptanceError as error:
                print(f"{cluster.binary}: writing from key {key}: {error}", file=sys.stderr)
                is_timeout = "timed out" in str(error) or "deadline exceeded" in str(error)
                if not attempts_left or not is_timeout:
                    raise


def set_page_cache(member: Member, is_warm: bool) -> None:
    """Reads a stopped member's files into the page cache, or evicts them."""
    for path in member.data.rglob("*"):
        if path.is_file():
            with path.open("rb", buffering=0) as file:
                os.fsync(file.fileno())
                if not is_warm:
                    os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
                while is_warm and file.read(1 << 20):
                    pass


def copy_seconds(member: Member) -> float:
    """The time of a plain copy and sync of the member's backend."""
    copy = member.directory / "copy"
    began = time.monotonic()
    shutil.copyfile(member.data / "member/snap/db", copy)
    with copy.open("rb") as file:
        os.fsync(file.fileno())
    seconds = time.monotonic() - began
    copy.unlink()
    return seconds


def serves(member: Member, revision: int) -> bool:
    try:
        return int(member.call("kv/range", key="AA==", serializable=True)["header"]["revision"]) >= revision
    except OSError:
        return False


def time_beside_puts(figures: Figures, member: Member, name: str, work: Callable[[], object]) -> None:
    """Times some work, and the slowest put of a client that puts every 10 ms and repeats a failed put."""
    def finish_work() -> float:
        work()
        return time.monotonic()

    began = sent = time.monotonic()
    slowest = 0.0
    with concurrent.futures.ThreadPoolExecutor() as pool:
        working = pool.submit(finish_work)
        while not working.done() or time.monotonic() < working.result() + AFTERMATH_SECONDS:
            has_succeeded = True
            try:
                member.call("kv/put", key="AA==")
            except OSError as error:
                print(f"a put failed during the {name}: {error}", file=sys.stderr)
                has_succeeded = False
            slowest = max(slowest, time.monotonic() - sent)
            time.sleep(0.01)
            if has_succeeded:
                sent = time.monotonic()
    figures.add(name, working.result() - began, "less", "s")
    figures.add(f"slowest put during the {name}", slowest * 1000, "less", "ms")


def catch_up(figures: Figures, cluster: Cluster) -> None:
    """Adds a learner, and times it until it serves the leader's revision."""
    leader = cluster.members[0]
    learner = Member("learner", leader.directory, *free_ports(2))
    leader.call("cluster/member/add", peerURLs=[learner.peer], isLearner=True)
    cluster.members.append(learner)
    revision = int(leader.call("kv/put", key="AA==")["header"]["revision"])
    began = time.monotonic()
    cluster.start_member(learner, "existing", f"{cluster.initial},learner={learner.peer}")

    def wait() -> None:
        while not serves(learner, revision):
            if not learner.running or time.monotonic() - began > CATCH_UP_SECONDS_MAX:
                raise AcceptanceError(f"the learner did not catch up; the end of its log:\n{learner.tail()}")
            time.sleep(0.05)

    time_beside_puts(figures, leader, "catch-up of a new member", wait)


def large_flags(options: argparse.Namespace) -> list[str]:
    return [f"--quota-backend-bytes={(1 << 30) + 2 * VALUE_BYTES * options.keys}",
            f"--snapshot-count={SNAPSHOT_COUNT}", *options.flag]


# The catch-up depends on whether the sender's backend is in the page cache. If it is, the
# receiver's writing thread is the limit, and half of its time goes to new pages of that cache.
def recovery(figures: Figures, store: str, directory: str, options: argparse.Namespace) -> None:
    """Loads one member, restarts it in four ways, and adds a second one."""
    with Cluster(store, directory, flags=large_flags(options)) as cluster:
        (member,) = cluster.start().members
        fill(cluster, 0, options.keys, VALUE_BYTES, BATCH)
        figures.add("heap after the load", memory(cluster)[0], "less", "MiB")
        # Every store takes a snapshot after the load, so that none replays it.
        fill(cluster, options.keys, SNAPSHOT_COUNT, 256, 1)
        for ending, end in (("a kill", member.kill), ("a graceful stop", lambda: member.stop(120))):
            for cache in ("cold", "warm"):
                fill(cluster, 0, 1_000, VALUE_BYTES, 1)
                end()
                set_page_cache(member, cache == "warm")
                figures.add(f"restart after {ending}, {cache} cache", start(cluster)[0], "less", "s")
        figures.add("heap after a restart", memory(cluster)[0], "less", "MiB")
        catch_up(figures, cluster)
        cluster.kill()
        shutil.rmtree(cluster.members[1].data)
        figures.add("plain copy and sync of the backend", copy_seconds(member), "less", "s")
        figures.add("load average of the machine", os.getloadavg()[0], "less", "")


def maintenance(figures: Figures, store: str, directory: str, options: argparse.Namespace) -> None:
    """Loads one member and overwrites every second key. Then it compacts and defragments."""
    with Cluster(store, directory, flags=large_flags(options)) as cluster:
        (member,) = cluster.start().members
        fill(cluster, 0, options.keys, VALUE_BYTES, BATCH)
        fill(cluster, 0, options.keys, VALUE_BYTES, BATCH, step=2)
        # The load's own writes are not to be charged to the compaction.
        os.sync()
        revision = member.call("kv/put", key="AA==")["header"]["revision"]
        time_beside_puts(figures, member, "compaction",
                         lambda: member.call("kv/compaction", revision=revision, physical=True))
        time_beside_puts(figures, member, "defragmentation", lambda: member.call("maintenance/defragment"))
        figures.add("backend after the defragmentation", backend_mebibytes(member), "less", "MiB")


def backend_mebibytes(member: Member) -> float:
    return int(member.call("maintenance/status")["dbSize"]) / (1 << 20)


def churn(figures: Figures, store: str, directory: str, options: argparse.Namespace) -> None:
    """The mean heap and the largest backend of three members in each sixth of a run that creates and deletes 400 keys a second."""
    flags = ["--auto-compaction-retention=30s", *options.flag]
    with concurrent.futures.ThreadPoolExecutor() as pool, Cluster(store, directory, size=3, flags=flags) as cluster:
        load = pool.submit(run_load, cluster.start(), "churn", [cluster.endpoints], 3, options.seconds)
        for sixth in range(1, 7):
            samples, backend = [], 0.0
            for _ in range(100):
                if concurrent.futures.wait([load], options.seconds / 600).done:
                    load.result()
                samples.append(memory(cluster)[0] / 3)
                backend = max(backend, *map(backend_mebibytes, cluster.members))
            figures.add(f"heap under churn, part {sixth} of 6", statistics.mean(samples), "less", "MiB")
            figures.add(f"backend under churn, part {sixth} of 6", backend, "less", "MiB")
            print(f"{store}: part {sixth} of 6: {min(samples):.1f} to {max(samples):.1f} MiB of heap,"
                  f" backend {backend:.1f} MiB", file=sys.stderr)
        load.result()
