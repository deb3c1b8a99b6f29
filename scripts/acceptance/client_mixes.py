"""Draws mixes of frozen, slow and fast readers and watchers, with puts, compactions and defragmentations,
and runs each on one member under a `ulimit -d` of 256 MiB.

  memory           the member survives, and its anonymous memory stays under 192 MiB
  order            a list is not passed by the same request that came later
  progress         a client that reads gets data within 90 s, or within 5 s if the mix has few large responses
  small calls      they take at most 2 s, also on a connection with lists, plus the time for its socket's buffers
  lists            each shows all keys at one moment, and is not stale
  watches          each gets every event once and in order, or is told of a compaction
  compaction       it ends no list or watch that is being read, until 30 s or a defragmentation have ended its wait
  defragmentation  it frees the compacted space within etcdctl's timeout of 5 s

The schedule and the limits count ticks of 0.1 s, and a tick does not end while a thread of the member runs or waits
for a processor or the disk. So a busy machine makes a seed take longer, but does not fail it.
A seed also draws 0 or 4 client threads. The log of one that did not pass is kept.
Exit status: 0 passed, 1 failed, 3 could not be checked.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import functools
import math
import random
import selectors
import shutil
import sys
import time
from collections.abc import Callable

import checks
import mix_clients
from cluster import AcceptanceError, CheckFailed, Cluster, Member, die_with_parent
from mix_clients import SMALL_CALL_SECONDS, SOCKET_BYTES, STALL_SECONDS, Client, Script, Trial, Watcher
from mix_draw import THAWED_MAX, Group, draw_mix
from paced_connection import PacedConnection
from process_threads import anonymous_mebibytes, is_idle

LIMIT_MEBIBYTES = 256
# A third of the limit for responses, about 45 MiB for the Raft log with all puts, and the rest for the connections.
MEBIBYTES_MAX = 192
TICK_SECONDS = 0.1
SEED_SECONDS_MAX = 1200


@dataclasses.dataclass(eq=False)
class Actor:
    """A client with what it has to do, and the small calls that it makes meanwhile."""

    client: Client
    script: Script | None
    small_calls: Script | None = None

    def step(self) -> None:
        if self.client.is_frozen:
            return
        self.client.read()
        if self.script and next(self.script, True):
            self.script = None
        if self.small_calls:
            next(self.small_calls)


class Stage:
    """Steps all clients once a tick, and those outside the groups also when data arrives."""

    def __init__(self, member: Member, trial: Trial) -> None:
        self.member, self.trial = member, trial
        self.actors: list[Actor] = []
        self.selector = selectors.DefaultSelector()
        self.began = time.monotonic()
        # The real times of the last second of ticks.
        self.ticks = collections.deque([self.began], maxlen=round(1 / TICK_SECONDS))
        self.peak_mebibytes = 0.0

    def close(self) -> None:
        self.selector.close()
        for actor in self.actors:
            actor.client.connection.close()

    def add(self, name: str, script: Callable[[Client], Script] | None) -> Actor:
        client = Client(self.trial, PacedConnection(self.member.address), name)
        self.actors.append(actor := Actor(client, script(client) if script else None))
        self.selector.register(client.connection.socket, selectors.EVENT_READ, actor)
        return actor

    def add_from(self, group: Group, draw: random.Random) -> Actor:
        pace = round(group.bytes_per_second * TICK_SECONDS) if group.bytes_per_second else None
        client = Client(self.trial, PacedConnection(self.member.address, pace, group.by_window), group.role)
        start = draw.uniform(0, group.start_second_max)
        if group.frozen_seconds:
            client.freezes_at, client.thaws_at = start + TICK_SECONDS, start + group.frozen_seconds
        script = Watcher(client, group).watch() if group.is_watcher else mix_clients.read_lists(client, group, start)
        self.actors.append(actor := Actor(client, script))
        if group.makes_small_calls:
            buffered = SOCKET_BYTES / group.bytes_per_second if group.bytes_per_second and not group.by_window else 0
            actor.small_calls = mix_clients.make_small_calls(client, SMALL_CALL_SECONDS + buffered)
        return actor

    def run(self, actors: list[Actor]) -> None:
        """Runs all clients until these have finished."""
        while any(actor.script for actor in actors):
            for actor in self.actors:
                actor.step()
            self.serve(TICK_SECONDS)
            while not is_idle(self.member.pid):
                self.serve(TICK_SECONDS / 4)
            self.trial.now += TICK_SECONDS
            self.ticks.append(time.monotonic())

    def serve(self, seconds: float) -> None:
        end = time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            for key, _ in self.selector.select(left):
                key.data.step()
        if time.monotonic() - self.began > SEED_SECONDS_MAX:
            error = CheckFailed if self.trial.failures else AcceptanceError
            raise error(f"the mix has reached only {self.trial.now:.0f} s after {SEED_SECONDS_MAX} s")
        if time.monotonic() - self.ticks[0] > STALL_SECONDS / 2:
            self.trial.late_at = time.monotonic()
        # A process that has ended has no memory to read. Its connections report that.
        with contextlib.suppress(IndexError):
            self.peak_mebibytes = max(self.peak_mebibytes, anonymous_mebibytes(self.member.pid))
        if self.peak_mebibytes > MEBIBYTES_MAX:
            raise CheckFailed(f"the member holds {self.peak_mebibytes:.0f} MiB")


def play(stage: Stage, draw: random.Random) -> None:
    trial, mix = stage.trial, stage.trial.mix
    stage.run([stage.add("writer", mix_clients.fill)])
    trial.now = 0
    puts = [prefix for prefix, keys in mix.keys.items() for _ in range(keys.overwrites // keys.batch)]
    draw.shuffle(puts)
    writer = stage.add("writer", functools.partial(mix_clients.write, prefixes=puts))
    prober = stage.add("client without lists", None)
    prober.small_calls = mix_clients.make_small_calls(prober.client)
    for compaction in mix.compactions:
        stage.add("operator", functools.partial(mix_clients.compact, compaction=compaction))
    # Frozen watchers stand among the others, so that their events are built side by side.
    order = [group for group in mix.groups for _ in range(group.count)]
    draw.shuffle(order)
    groups: dict[Group, list[Actor]] = collections.defaultdict(list)
    for group in order:
        groups[group].append(stage.add_from(group, draw))
    stage.run([writer])

    # The slow clients finish quickly, while the frozen ones still hold what they have.
    for actor in stage.actors:
        if actor.client.connection.pace:
            actor.client.connection.speed_up()
    frozen = [actors for group, actors in groups.items() if group.frozen_seconds == math.inf]
    stage.run([actor for actor in stage.actors if not any(actor in actors for actors in frozen)])

    for actors in frozen:
        for actor in actors[:THAWED_MAX]:
            actor.client.thaws_at = trial.now
            actor.client.connection.speed_up()
        for actor in actors[THAWED_MAX:]:
            stage.actors.remove(actor)
            actor.client.connection.close()
    stage.run(stage.actors)


def check_seed(seed: int, options: argparse.Namespace, directory: str) -> str:
    draw = random.Random(seed)
    trial = Trial(draw_mix(draw))
    with Cluster(options.store, directory, flags=[f"--client-threads={trial.mix.client_threads}"]) as cluster:
        member = cluster.start(["prlimit", f"--data={LIMIT_MEBIBYTES << 20}:"]).members[0]
        with contextlib.closing(Stage(member, trial)) as stage:
            try:
                play(stage, draw)
            except (CheckFailed, ConnectionError) as error:
                # A member that dies closes its connections before its exit status is there.
                time.sleep(1)
                trial.fail("end", str(error) if member.running else
                           f"the member ended with {member.process.returncode}:\n{member.tail(3)}")
    shutil.rmtree(member.data)
    summary = ", ".join([f"{stage.peak_mebibytes:.0f} MiB at most", f"waits of up to {trial.longest_wait:.1f} s",
                         *(f"{count} {what}" for what, count in sorted(trial.counts.items())),
                         f"in {time.monotonic() - stage.began:.0f} s"])
    if trial.failures:
        raise CheckFailed("\n  ".join([*trial.failures.values(), f"the mix: {trial.mix}", summary]))
    return f"{summary}\n  {trial.mix}" if options.verbose else summary


def run_seed(options: argparse.Namespace, seed: int) -> int:
    return checks.run(f"seed-{seed}", functools.partial(check_seed, seed), options)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter,
                                     prog="scripts/accept client-mixes")
    parser.add_argument("--store", default="ternd", help="a name or a path")
    parser.add_argument("--first", type=int, default=random.randrange(10**9), help="the first seed; random by default")
    parser.add_argument("--count", type=int, default=50, help="the number of seeds (default: %(default)s)")
    parser.add_argument("--jobs", type=int, default=6, help="the seeds that run at once (default: %(default)s)")
    parser.add_argument("--verbose", action="store_true", help="also print the mixes that pass")
    options = parser.parse_args()
    if min(options.count, options.jobs) < 1:
        parser.error("--count and --jobs must be positive")
    seeds = range(options.first, options.first + options.count)
    with concurrent.futures.ProcessPoolExecutor(options.jobs, initializer=die_with_parent) as pool:
        statuses = list(pool.map(functools.partial(run_seed, options), seeds))
    print(f"{statuses.count(0)} of {len(statuses)} seeds passed")
    return 1 if 1 in statuses else max(statuses)


if __name__ == "__main__":
    sys.exit(main())
