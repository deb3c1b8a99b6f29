"""The lab on a machine that does other things.

    busy.py [--stores tern,etcd] [--runs 10] [--quiet 3] [--sockets 8000] [--starts 10]

First the demo runs with nothing beside it, then beside open sockets and as many processes as there are
cores, each of which uses all the time that it gets. At least eight of ten runs must hold, with no outage
of writes or of reads longer than twice the longest of the quiet machine; the others must be inconclusive
because the lab was late. Then seven members have to start, each time, on one core that a loop wants too.
"""
import argparse
import json
import os
import pathlib
import resource
import socket
import subprocess
import sys
import tempfile
import time

from cluster import ROOT, AcceptanceError, die_with_parent, find, refuse

TERN = ROOT / ".build/release/tern"
LATE = "The test harness delayed"
OUTAGES = ("writeOutage", "readOutage")


def loop(*wrapper):
    """A process that uses all the time that it gets."""
    return subprocess.Popen([*wrapper, sys.executable, "-c", "while True: pass"], preexec_fn=die_with_parent)


def tern(directory, *arguments, wrapper=(), **options):
    """Runs the lab with its state in a directory of ours."""
    environment = {**os.environ, "XDG_STATE_HOME": directory, "TERN_ETCD": find("etcd")}
    return subprocess.run([*wrapper, TERN, *arguments], capture_output=True, text=True, env=environment,
                          preexec_fn=die_with_parent, **options)


def last_words(done):
    return ((done.stderr or done.stdout).strip().splitlines() or ["it said nothing"])[-1]


class Crowd:
    """Both ends of many connections, held by this process, and loops that never rest."""

    def __init__(self, sockets):
        wanted = sockets + 256
        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        if soft < wanted:
            if hard != resource.RLIM_INFINITY and hard < wanted:
                raise AcceptanceError(f"{sockets} sockets need a limit of {wanted} open files, not {hard}")
            resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))
        self.sockets = sockets
        self.held = []
        self.loops = []

    def __enter__(self):
        listener = socket.create_server(("127.0.0.1", 0), backlog=1024)
        self.held.append(listener)
        while len(self.held) < self.sockets:
            self.held += [socket.create_connection(listener.getsockname()), listener.accept()[0]]
        self.loops = [loop() for _ in range(os.cpu_count())]
        return self

    def __exit__(self, *_):
        for one in self.loops:
            one.kill()
            one.wait()
        for one in self.held:
            one.close()


def demo(store, seed, directory):
    """One run: its verdict, why, and its longest outages of writes and of reads in seconds."""
    # A place of its own: where another run lies, this one is refused and the other's verdict is read.
    place = pathlib.Path(tempfile.mkdtemp(prefix=f"{store}-{seed}-", dir=directory)) / "run"
    done = tern(directory, "run", "demo", "--store", store, "--seed", str(seed), "--out", place)
    verdict = place / "verdict.json"
    if not verdict.exists():
        return "failed", last_words(done), [0, 0]
    result = json.loads(verdict.read_text())
    outages = [
        max((fault[kind]["length"] for fault in result["faults"] if fault[kind]), default=0) / 1e9
        for kind in OUTAGES
    ]
    return result["verdict"], result["sentence"], outages


def spans(outages):
    return "{:.2f} s without writes, {:.2f} s without reads".format(*outages)


def trial(store, options, directory):
    """Whether the demo passes on a store; prints a line a run."""
    most = [0, 0]
    for seed in range(1, options.quiet + 1):
        verdict, sentence, outages = demo(store, seed, directory)
        print(f"{store}, quiet, seed {seed}: {spans(outages)}. {sentence}", flush=True)
        if verdict != "holds":
            raise AcceptanceError("the demo has to hold on a quiet machine first")
        most = [max(bound, 2 * outage) for bound, outage in zip(most, outages)]
    good = 0
    wrong = []
    with Crowd(options.sockets):
        for seed in range(1, options.runs + 1):
            verdict, sentence, outages = demo(store, seed, directory)
            print(f"{store}, busy, seed {seed}: {spans(outages)}. {sentence}", flush=True)
            if verdict == "holds" and all(outage <= bound for outage, bound in zip(outages, most)):
                good += 1
            elif verdict != "inconclusive" or LATE not in sentence:
                wrong.append(seed)
    print(f"{store}: {good} of {options.runs} runs held with at most {spans(most)}"
          + (f"; neither that nor late: seeds {', '.join(map(str, wrong))}" if wrong else ""), flush=True)
    return good >= 0.8 * options.runs and not wrong


def starts(store, options, directory):
    """Whether seven members start each time on one busy core; prints a line a start."""
    core = ("taskset", "-c", "0")
    good = 0
    busy = loop(*core)
    try:
        for number in range(1, options.starts + 1):
            name = f"seven-{store}-{number}"
            began = time.monotonic()
            try:
                # It gives up by itself after a minute, and says why.
                done = tern(directory, "up", "--nodes", "7", "--name", name, "--store", store,
                            wrapper=core, timeout=180)
            except subprocess.TimeoutExpired:
                raise AcceptanceError("tern up neither started seven members nor gave up") from None
            finally:
                tern(directory, "down", name, "--volumes", timeout=180)
            good += done.returncode == 0
            print(f"{store}, start {number} of seven members on one core: {time.monotonic() - began:.1f} s"
                  + (f". {last_words(done)}" if done.returncode else ""), flush=True)
    finally:
        busy.kill()
        busy.wait()
    print(f"{store}: {good} of {options.starts} starts of seven members succeeded", flush=True)
    return good == options.starts


def main():
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--stores", default="tern,etcd")
    parser.add_argument("--runs", type=int, default=10, help="beside the crowd, for each store")
    parser.add_argument("--quiet", type=int, default=3, help="before it")
    parser.add_argument("--sockets", type=int, default=8000)
    parser.add_argument("--starts", type=int, default=10, help="of seven members, for each store")
    options = parser.parse_args()
    os.chdir(ROOT)
    try:
        with tempfile.TemporaryDirectory(prefix="busy-") as directory:
            passed = [
                check(store, options, directory)
                for store in options.stores.split(",") for check in (trial, starts)
            ]
    except AcceptanceError as error:
        refuse(str(error))
    sys.exit(0 if all(passed) else 1)


if __name__ == "__main__":
    main()
