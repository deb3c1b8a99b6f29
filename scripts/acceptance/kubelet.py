"""Runs the store's image as kubeadm's etcd pod under a real kubelet, and compares its restarts with the lab's.

Each scenario runs at once on a pod in a virtual machine and on the lab's copy of that pod. Both must agree on
the cause of each exit, the time of a probe's kill, the grace period and the back-off. Takes about 20 minutes.
"""
import argparse
import concurrent.futures
import dataclasses
import json
import os
import pathlib
import shutil
import signal
import tempfile
import time
from collections.abc import Callable
from typing import Any

import kubeadm
import kubelet_node
import virtual_machine
from cluster import AcceptanceError, eventually, find, refuse
from kubelet_subjects import Copy, Ending, Life, Pod

Subject = Pod | Copy
ERRORS = (AcceptanceError, virtual_machine.MachineError, OSError)
MISSING = "/livez/missing"
# Under emulation, a store may need this long to exit after SIGTERM.
EXIT_SECONDS_MAX = 10
WAIT_TOLERANCE_SECONDS = 0.9


def await_life(subject: Subject, number: int, ready: bool = False) -> None:
    def has_begun() -> bool:
        lives = subject.lives()
        return len(lives) >= number and (lives[number - 1].is_ready or not ready)

    eventually(f"start {number} of the {type(subject).__name__.lower()} {subject.manifest.stem}", has_begun, 400, 1)


def crash_and_hang(subject: Subject) -> None:
    """Four crashes, and then a hang that only the liveness probe and SIGKILL can end."""
    await_life(subject, 1, ready=True)
    if isinstance(subject, Pod):
        subject.etcdctl("put", "key", "kept")
    for number in range(1, 5):
        await_life(subject, number)
        subject.send(signal.SIGKILL)
    await_life(subject, 5, ready=True)
    # By then both have passed the startup probe.
    time.sleep(5 if isinstance(subject, Pod) else 20)
    subject.send(signal.SIGSTOP)
    await_life(subject, 6, ready=True)
    if isinstance(subject, Pod):
        kubeadm.hold("the pod keeps a key through five restarts", subject.etcdctl("get", "key") == "key\nkept\n")


def never_start(subject: Subject) -> None:
    """The startup probe kills every process, until the back-off exceeds a process's life."""
    await_life(subject, 6)


def crash_while_failing(subject: Subject) -> None:
    """A crash after most of the failures that the liveness probe allows, and then a hang."""
    await_life(subject, 1)
    time.sleep(45)
    subject.send(signal.SIGKILL)
    await_life(subject, 3)
    time.sleep(20)
    subject.send(signal.SIGSTOP)
    await_life(subject, 4)


def recover_between_crashes(subject: Subject) -> None:
    """Two crashes, ten quiet minutes, and two more crashes."""
    for number in range(1, 5):
        await_life(subject, number)
        time.sleep(605 if number == 3 else 0)
        subject.send(signal.SIGKILL)
    await_life(subject, 5)


def http_probe(path: str, **timing: int) -> dict[str, Any]:
    return {"httpGet": {"host": "127.0.0.1", "port": 2381, "path": path}, **timing}


@dataclasses.dataclass
class Scenario:
    name: str
    drive: Callable[[Subject], None]
    # These replace kubeadm's probes. With None, its manifest is used unchanged.
    probes: dict[str, Any] | None
    # Each exit and its back-off in seconds. Without them, both sides could agree and miss the rule under test.
    exits: list[tuple[Ending, int]]
    # The kubelet's timer has any phase within a period, and emulation delays its first check and its kill.
    kill_tolerance_seconds: int = 20


SCENARIOS = [
    Scenario("reset", recover_between_crashes,
             {"livenessProbe": http_probe("/livez", periodSeconds=60, timeoutSeconds=15, failureThreshold=8)},
             [(Ending.CRASH, backoff) for backoff in (0, 10, 0, 10)]),
    Scenario("etcd", crash_and_hang, None,
             [*((Ending.CRASH, backoff) for backoff in (0, 10, 20, 40)), (Ending.KILLED, 0)]),
    # With a tolerance above the initial delay, a lab that ignores the delay would kill in time.
    Scenario("startup", never_start,
             {"startupProbe": http_probe(MISSING, initialDelaySeconds=17, periodSeconds=2, failureThreshold=3)},
             [(Ending.TERMINATED, backoff) for backoff in (0, 0, 0, 0, 40)], kill_tolerance_seconds=10),
    Scenario("liveness", crash_while_failing,
             {"livenessProbe": http_probe(MISSING, periodSeconds=5, failureThreshold=15,
                                          terminationGracePeriodSeconds=1)},
             [(Ending.CRASH, 0), (Ending.TERMINATED, 0), (Ending.KILLED, 0)]),
]


def write_manifest(scenario: Scenario, original: dict[str, Any], share: pathlib.Path) -> pathlib.Path:
    path = share / f"{scenario.name}.yaml"
    if scenario.probes is None:
        return shutil.copyfile(share / "kubernetes/manifests/etcd.yaml", path)
    container = {key: value for key, value in original["spec"]["containers"][0].items() if not key.endswith("Probe")}
    text = json.dumps({**original, "metadata": {"name": scenario.name},
                       "spec": {**original["spec"], "containers": [container | scenario.probes]}})
    for port in (2379, 2380, 2381):
        text = text.replace(str(port), str(port + 100 * (SCENARIOS.index(scenario) + 1)))
    path.write_text(text.replace("/var/lib/etcd", f"/var/lib/etcd-{scenario.name}"))
    return path


def observe(scenario: Scenario, subject: Subject) -> list[Life]:
    subject.start()
    try:
        scenario.drive(subject)
        return subject.lives()
    finally:
        subject.stop()


def describe(life: Life) -> str:
    cause = life.ending.value
    if life.probe_kill is not None:
        cause = f"SIGTERM at {life.probe_kill - life.start:.0f} s"
        if life.got_sigkill:
            cause += f", SIGKILL {life.grace:.0f} s later"
    return f"{cause}, back-off {life.backoff:.0f} s"


def differences(scenario: Scenario, index: int, real: Life, wait: float, lab: Life) -> list[str]:
    """`wait` is the time from the real exit to the next start."""
    ending, backoff = scenario.exits[index]
    real_endings = {ending}
    if ending is Ending.TERMINATED and real.grace < EXIT_SECONDS_MAX:
        real_endings.add(Ending.KILLED)
    found = []
    if real.ending not in real_endings or lab.ending is not ending:
        found.append(f"cause (expected: {ending.value})")
    if real.probe_kill is not None and lab.probe_kill is not None:
        if abs((real.probe_kill - real.start) - (lab.probe_kill - lab.start)) > scenario.kill_tolerance_seconds:
            found.append("time of the kill")
        if ending is Ending.KILLED and abs(real.grace - lab.grace) > WAIT_TOLERANCE_SECONDS:
            found.append("grace period")
    has_waited = wait >= backoff - WAIT_TOLERANCE_SECONDS
    if real.backoff != backoff or not has_waited or abs(lab.backoff - backoff) > WAIT_TOLERANCE_SECONDS:
        found.append(f"back-off (expected: {backoff} s)")
    return found


def compare(scenario: Scenario, real: list[Life], lab: list[Life]) -> int:
    """Prints both sides, and returns the number of differences."""
    print(f"{scenario.name}:")
    count = 0
    for index in range(len(scenario.exits)):
        life = real[index]
        if life.end is None:
            raise AcceptanceError(f"containerd did not report exit {index + 1}")
        wait = real[index + 1].start - life.end
        print(f"  {index + 1} kubelet: {describe(life)} (took {wait:.0f} s)")
        print(f"    lab:     {describe(lab[index])}", flush=True)
        for difference in differences(scenario, index, life, wait, lab[index]):
            print(f"    DIFFERENT {difference}")
            count += 1
    return count


def trial(machine: virtual_machine.Machine, pod: dict[str, Any], tern: str, scenarios: list[Scenario]) -> int:
    with (tempfile.TemporaryDirectory() as state,
          concurrent.futures.ThreadPoolExecutor(2 * len(scenarios)) as pool):
        os.environ["XDG_STATE_HOME"] = state
        runs = []
        for scenario in scenarios:
            manifest = write_manifest(scenario, pod, machine.share)
            runs.append((scenario, pool.submit(observe, scenario, Pod(machine, manifest)),
                         pool.submit(observe, scenario, Copy(tern, manifest, pathlib.Path(state)))))
            # Pods that start together delay each other under emulation.
            time.sleep(90)
        count = 0
        unfinished = []
        for scenario, real, lab in runs:
            try:
                count += compare(scenario, real.result(), lab.result())
            except ERRORS as error:
                print(f"{scenario.name} did not finish: {error}", flush=True)
                unfinished.append(scenario.name)
    if unfinished and count == 0:
        raise AcceptanceError(f"these scenarios did not finish: {', '.join(unfinished)}")
    return count


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tern")
    parser.add_argument("image", type=pathlib.Path, help="the store's image, from scripts/package")
    parser.add_argument("--only", choices=[scenario.name for scenario in SCENARIOS])
    options = parser.parse_args()
    scenarios = [scenario for scenario in SCENARIOS if options.only in (None, scenario.name)]
    try:
        programs = pathlib.Path(kubeadm.kubernetes()[0]).parent
        print(kubeadm.run(programs / "kubelet", "--version").strip(), flush=True)
        with virtual_machine.booted() as machine:
            pod = kubelet_node.install(machine, programs, options.image)
            kubelet_node.start(machine)
            count = trial(machine, pod, find(options.tern), scenarios)
        kubeadm.hold("the lab restarts members as the kubelet does", count == 0, f"{count} differences")
    except kubeadm.Broken as error:
        refuse(str(error), 1)
    except ERRORS as error:
        refuse(str(error))


if __name__ == "__main__":
    main()
