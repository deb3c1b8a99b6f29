#!/usr/bin/env python3
"""The lab image under Docker and rootless Podman, and the CI example's commands, in a virtual machine.

The guest's clock counts instructions, because on the real clock the lab's polling alone fills the emulated CPU.
The guest is still slow, so a run may be Inconclusive for a harness delay. It may not be Violated.
"""
import argparse
import contextlib
import json
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import time

from virtual_machine import Machine, MachineError, booted, is_running

ROOT = pathlib.Path(__file__).resolve().parents[2]
COMMANDS = {"docker": "sudo docker", "podman": "podman"}
# The options of docs/lab-image.md.
NAMESPACE_OPTIONS = {"docker": "--cap-add SYS_ADMIN --cap-add NET_ADMIN", "podman": "--cap-add SYS_ADMIN"}
HOST_NAME_OPTIONS = {"docker": "--security-opt apparmor=unconfined", "podman": ""}
SLOWNESS = {"harnessDelay", "tooFewOperations", "expectation"}

PLAIN_FAULTS = ("pause n2", "slow-cpu n2 50%", "cut n1 n2", "slow n1 n2 200ms", "clock n2 +10s", "slow-disk n2 200ms",
                "power-loss n2", "pause n2 --at wal.WAL.Save")
PACKET_FAULTS = ("cut n1 n2", "lossy n1 n2 20%", "slow n1 n2 200ms", "reset n1 n2")
CLUSTER = """{apiVersion: tern/v1, kind: Cluster, name: slow, members: 2,
  store: {flags: {heartbeat-interval: 500, election-timeout: 5000}}}"""


def require(condition: object, problem: str) -> None:
    if not condition:
        raise MachineError(problem)


class Session:
    """The machine's ordinary user, in a new private folder."""

    def __init__(self, machine: Machine, engine: str, mounts: str) -> None:
        self.machine = machine
        self.engine = engine
        self.mounts = mounts
        self.folder = machine.run("mktemp -d -p ~", user=True).stdout.strip()

    def shell(self, script: str, statuses: tuple[int, ...] = (0,)) -> str:
        done = self.machine.run(f"exec 2>&1; bash -ec {shlex.quote(f'cd {self.folder}; {script}')}",
                                user=True, check=False)
        with (self.machine.folder / "trial.log").open("a") as log:
            log.write(f"$ {script}\n{done.stdout}\n")
        require(done.returncode in statuses, f"exit status {done.returncode}: {script}\n{done.stdout}")
        return done.stdout

    def container(self, script: str, options: str = "", statuses: tuple[int, ...] = (0,)) -> str:
        run = f'{COMMANDS[self.engine]} run --rm -v "$PWD:/lab" {self.mounts} {options}'
        return self.shell(f"{run} tern-lab sh -ec {shlex.quote(script)}", statuses)

    def judge(self, run: str, output: str) -> str:
        result = json.loads(self.shell(f"""
            test -s {run}/report.html
            test -z "$(find . ! -user "$(id -u)")"
            cat {run}/verdict.json"""))
        if result["verdict"] == "holds":
            return "Holds"
        reasons = set(result["undecidedReasons"])
        is_slow = result["verdict"] == "inconclusive" and "harnessDelay" in reasons and reasons <= SLOWNESS
        require(is_slow, f"{result['verdict']}, with {sorted(reasons)}:\n{output}")
        return f"Inconclusive ({', '.join(sorted(reasons))})"


def load(session: Session) -> str:
    return session.shell(f"{COMMANDS[session.engine]} load -q -i /share/lab.oci.tar").splitlines()[-1]


def demo(session: Session) -> str:
    return session.judge(".tern/runs/latest", session.container("tern run demo --store tern", statuses=(0, 2)))


def system(session: Session) -> str:
    script = "tern init --system >system.yaml; tern run quick --cluster system.yaml"
    return session.judge(".tern/runs/latest", session.container(script, NAMESPACE_OPTIONS[session.engine], (0, 2)))


def doctor(session: Session) -> str:
    script = "tern init --system >system.yaml; tern doctor system.yaml -o json"
    namespaces, names = NAMESPACE_OPTIONS[session.engine], HOST_NAME_OPTIONS[session.engine]
    # Podman allows the namespaces by default, and refuses only the host names.
    status = 3 if session.engine == "docker" else 0
    require(namespaces in session.container(script, statuses=(status,)), f"doctor does not advise {namespaces}")
    if names:
        require(names in session.container(script, namespaces), f"doctor does not advise {names}")
    output = session.container(f"{script}; tern up system.yaml; tern exec -- getent hosts db2", f"{namespaces} {names}")
    require("host names" not in output, output)
    return "its advice is enough"


def inject(session: Session, up: str, names: tuple[str, ...], options: str) -> str:
    """A fault's command fails unless its probe sees the effect."""
    steps = [f"echo '{CLUSTER}' >slow.yaml", f"tern up slow.yaml --timeout 5m {up}"]
    steps += [f"tern {fault}; tern heal --all" for fault in names]
    session.container("\n".join(steps), options)
    return f"{len(names)} took effect"


def faults(session: Session) -> str:
    return inject(session, "--disk-faults", PLAIN_FAULTS, "")


def packets(session: Session) -> str:
    # Many Docker hosts have this module, which sends a bridge's packets through the IP filters too.
    session.shell("sudo modprobe br_netfilter")
    return inject(session, "--links netns", PACKET_FAULTS, NAMESPACE_OPTIONS[session.engine])


def board(session: Session) -> str:
    engine = COMMANDS[session.engine]
    session.container("tern up one && tern board --port 8080 --all-interfaces", "-d --name board -p 127.0.0.1:8080:8080")
    session.shell(f"""
        trap '{engine} stop board' EXIT
        for _ in $(seq 30); do sleep 10; url=$({engine} logs board | grep -o 'http://127.0.0.1:8080/.*') && break; done
        status() {{ curl -s -o page -w '%{{http_code}}' "$@"; }}
        test "$(status "$url")" = 200
        grep -q board.js page
        test "$(status http://127.0.0.1:8080/)" = 403
        test "$(status -H 'Host: other.example' "$url")" = 403
        {engine} exec board as-owner tern status""")
    return "served only with its token"


def ci(session: Session) -> str:
    *setup, run = re.findall(r"(?m)^ *- run: (.*)", (ROOT / "examples/ci/github-actions.yml").read_text())
    # The machine has no network, and may have an earlier build of this version.
    subprocess.run(["apt-get", "download", "libyaml-0-2"], cwd=session.machine.share, capture_output=True, check=True)
    session.shell("sudo rm -f /etc/apt/sources.list; sudo dpkg -i /share/libyaml*.deb; sudo dpkg --purge tern")
    for step in setup:
        session.shell(f"export TERN_DEB=file:///share/tern.deb; {step}")
    return session.judge("results", session.shell(run, (0, 2)))


CHECKS = {f"{engine}-{check.__name__}": (engine, check)
          for engine in COMMANDS for check in (load, demo, system, doctor, faults, packets, board)} | {"ci": ("", ci)}


def share(dist: pathlib.Path, machine: Machine) -> None:
    for pattern, name in (("tern-lab-*-amd64.oci.tar", "lab.oci.tar"), ("tern_*_amd64.deb", "tern.deb")):
        found = list(dist.glob(pattern))
        require(len(found) == 1, f"{dist} must have one {pattern}")
        shutil.copyfile(found[0], machine.share / name).chmod(0o644)


def mount_programs(machine: Machine) -> str:
    """The options that put the package's programs into an image that is already loaded."""
    subprocess.run(["dpkg-deb", "--extract", "tern.deb", "package"], cwd=machine.share, check=True)
    machine.run("cp /share/package/usr/bin/* /opt")
    programs = (machine.share / "package/usr/bin").iterdir()
    return " ".join(f"-v /opt/{program.name}:/usr/bin/{program.name}:ro" for program in programs)


def trial(machine: Machine, names: list[str], mounts: str) -> bool:
    """All checks run, even after a failure."""
    has_passed = True
    for name in names:
        engine, check = CHECKS[name]
        begun = time.monotonic()
        try:
            result = check(Session(machine, engine, mounts))
        except MachineError as error:
            result = f"FAILED: {error}"
            has_passed = False
        print(f"{name:15}{time.monotonic() - begun:4.0f} s  {result}", flush=True)
    return has_passed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--dist", type=pathlib.Path, help="a folder from scripts/package, which otherwise runs first")
    parser.add_argument("--machine", type=pathlib.Path, help="a folder that keeps the disk and trial.log")
    parser.add_argument("--only", default="", metavar="REGEX", help=f"some of {', '.join(CHECKS)}")
    parser.add_argument("--no-load", action="store_true",
                        help="mount the new programs into the images on the kept disk, which saves minutes")
    arguments = parser.parse_args()
    names = [name for name in CHECKS if re.search(arguments.only, name)]
    if arguments.no_load:
        if not arguments.machine:
            parser.error("--no-load needs --machine, because a new disk has no images")
        names = [name for name in names if not name.endswith("-load")]
    else:
        # Otherwise a check would find no image, or one with older programs.
        loads = {f"{CHECKS[name][0]}-load" for name in names}
        names = [name for name in CHECKS if name in names or name in loads]
    if not names:
        parser.error("--only matches no check")
    with contextlib.ExitStack() as cleanup:
        if arguments.machine and is_running(Machine(arguments.machine)):
            machine = Machine(arguments.machine)
        else:
            machine = cleanup.enter_context(booted(arguments.machine, counts_instructions=True))
        dist = arguments.dist or machine.folder / "dist"
        if not arguments.dist:
            subprocess.run([ROOT / "scripts/package", "--out", dist], check=True)
        share(dist, machine)
        mounts = mount_programs(machine) if arguments.no_load else ""
        return 0 if trial(machine, names, mounts) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (MachineError, OSError, subprocess.CalledProcessError) as failure:
        print(f"lab image: {failure}", file=sys.stderr)
        sys.exit(3)
