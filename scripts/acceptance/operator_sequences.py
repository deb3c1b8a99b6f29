#!/usr/bin/env python3
"""Draws sequences of an operator's commands and accidents on an installed cluster. It needs root.

Even seeds run on one machine under systemd, and odd seeds on three of four hosts. The seed also draws the
cluster file. After each step the acknowledged keys must be there and `tern status` must be true. The advice of
every refusal is followed.
"""
import argparse
import os
import pathlib
import random
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

from operator_boot_steps import BootSteps
from operator_checks import check_backups, check_converged, check_data, check_status
from operator_desk_steps import DeskSteps
from operator_desks import Desks
from operator_file import ClusterFile, Layout
from operator_hand_steps import HandSteps
from operator_machines import Machines
from operator_model import Operator
from operator_network_steps import NetworkSteps
from operator_site import LOCAL, STATE, Failure, Site, eventually, run, shell
from operator_steps import Step, Steps

SCRIPT = pathlib.Path(__file__).resolve()
NO_SYSTEMD = 77


def install(seed: int, options: argparse.Namespace, generator: random.Random) -> Operator:
    hosts = [f"host{number}" for number in range(1, 5)] if seed % 2 else [LOCAL]
    layout = Layout.draw(generator, is_local=hosts == [LOCAL])
    print(layout, flush=True)
    machines = Machines(hosts, layout.uses_names)
    operator = Operator(Site(hosts), ClusterFile(layout, machines))
    for host in set(hosts) - {LOCAL}:
        shell(host, f"cp '{options.programs}'/tern{{d,ctl}} '{options.etcd}/etcd' /usr/bin")
    for index in range(3):
        operator.file.plan(f"n{index + 1}", hosts[index % len(hosts)])
    operator.file.write()
    operator.tern("units install c.yaml")
    for name in operator.file.entries:
        operator.site.discover(name)
    check_converged(operator)
    return operator


def await_backups(operator: Operator) -> None:
    key = operator.write()
    eventually(lambda: check_backups(operator, key))


def draw_step(steps: Steps) -> Step:
    """Half of the steps are everyday ones, where others are possible."""
    rare = [*DeskSteps(steps).possible(), *HandSteps(steps).possible(), *NetworkSteps(steps).possible(),
            *BootSteps(steps).possible()]
    is_rare = steps.random.random() < 0.5
    return steps.random.choice(rare if is_rare and rare else steps.possible())


def run_sequence(seed: int, options: argparse.Namespace) -> None:
    """Runs inside the private machines."""
    os.environ.update(PATH=f"{options.programs}:{options.etcd}:{os.environ['PATH']}", XDG_STATE_HOME=STATE,
                      TERN_ETCD=f"{options.etcd}/etcd", ETCDCTL_API="3")
    os.chdir("/srv")
    generator = random.Random(seed)
    operator = install(seed, options, generator)
    await_backups(operator)
    steps = Steps(operator, Desks(operator.site), generator)
    for number in range(options.steps + 1):
        # No step's draws depend on how many the earlier ones made.
        generator.seed(f"{seed} {number}")
        # The last step brings the cluster up, so that every sequence ends with a check of the data.
        step = draw_step(steps) if number < options.steps else steps.up
        print(step.__name__, flush=True)
        step()
        eventually(lambda: check_data(operator))
        eventually(lambda: check_status(operator), seconds=20)
        if operator.site.has_quorum:
            operator.write()
    await_backups(operator)
    print(f"{options.steps} steps, the advice of {operator.refusals} refusals, "
          f"and {operator.step_check.count} replayed steps of the planner")


def start_sequence(seed: int, options: argparse.Namespace) -> int:
    scripts = SCRIPT.parent.parent
    machines = [f"{scripts}/with-hosts", "--count", "4"] if seed % 2 else [f"{scripts}/with-systemd"]
    for path in (scripts, options.programs, options.etcd):
        machines += ["--keep", str(path)]
    begun = time.monotonic()
    result = subprocess.run(
        [*machines, "/usr/bin/python3", "-B", str(SCRIPT), options.programs, options.etcd,
         f"--steps={options.steps}", f"--first={seed}", "--inside"],
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    outcome = "FAILED" if result.returncode else "ok"
    is_brief = result.returncode == 0 and not options.verbose
    detail = result.stdout.splitlines()[-1] if is_brief else "\n" + result.stdout
    print(f"seed {seed}: {outcome} in {time.monotonic() - begun:.0f} s: {detail}", flush=True)
    return result.returncode


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=os.path.realpath, help="the folder of tern, ternd, ternctl and tern-replan")
    parser.add_argument("etcd", type=os.path.realpath, help="the folder of etcd and etcdctl")
    parser.add_argument("--first", type=int, default=random.randrange(10**9), help="the first seed; random by default")
    parser.add_argument("--count", type=int, default=40)
    parser.add_argument("--steps", type=int, default=10)
    parser.add_argument("--jobs", type=int, default=4)
    parser.add_argument("--verbose", action="store_true", help="also print the steps of sequences that pass")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.inside:
        if not pathlib.Path("/run/with-systemd").is_dir():
            parser.error("--inside would change this machine's units")
        try:
            run_sequence(options.first, options)
        except Failure as failure:
            print(f"{failure}\n{run('tern', 'status', 'c').stdout}")
            return 1
        return 0
    with ThreadPoolExecutor(options.jobs) as pool:
        seeds = range(options.first, options.first + options.count)
        statuses = list(pool.map(lambda seed: start_sequence(seed, options), seeds))
    print(f"{statuses.count(0)} of {len(statuses)} sequences passed")
    return NO_SYSTEMD if NO_SYSTEMD in statuses else int(any(statuses))


if __name__ == "__main__":
    sys.exit(main())
