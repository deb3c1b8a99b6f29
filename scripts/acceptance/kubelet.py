"""Runs the store's image as kubeadm's etcd pod under a real kubelet, and compares its restarts with the lab's.

Each scenario runs at once on a pod in a virtual machine and on the lab's copy of that pod. Both must agree on
the cause of each exit, the time of a probe's kill, the grace period and the back-off. Takes about 20 minutes.
"""
import argparse
import concurrent.futures
import dataclasses
import itertools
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
from kubelet_subjects import Copy, Life, Pod

Subject = Pod | Copy
MISSING = "/livez/missing"
# The kubelet's timer has any phase within a period, and emulation delays its first check and its kill.
KILL_TOLERANCE_SECONDS = 20
WAIT_TOLERANCE_SECONDS = 0.9


def await_life(subject: Subject, number: int, ready: bool = False) -> None:
    def has_begun() -> bool:
        lives = subject.lives()
        return len(lives) >= number and (lives[number - 1].is_ready or not ready)

    eventually(f"start {number} of the {type(subject).__name__.lower()} {subject.manifest.stem}", has_begun, 400, 1)


def crash_and_hang(subject: Subject) -> int:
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
    return 5


def never_start(subject: Subject) -> int:
    """The startup probe kills every process, until the back-off exceeds a process's life."""
    await_life(subject, 6)
    return 5


def crash_while_failing(subject: Subject) -> int:
    """A crash after most of the failures that the liveness probe allows, and then a hang."""
    await_life(subject, 1)
    time.sleep(45)
    subject.send(signal.SIGKILL)
    await_life(subject, 3)
    time.sleep(20)
    subject.send(signal.SIGSTOP)
    await_life(subject, 4)
    return 3


def recover_between_crashes(subject: Subject) -> int:
    """Two crashes, ten quiet minutes, and two more crashes."""
    for number in range(1, 5):
        await_life(subject, number)
        time.sleep(605 if number == 3 else 0)
        subject.send(signal.SIGKILL)
    await_life(subject, 5)
    return 4


def http_probe(path: str, **timing: int) -> dict[str, Any]:
    return {"httpGet": {"host": "127.0.0.1", "port": 2381, "path": path}, **timing}


@dataclasses.dataclass
class Scenario:
    name: str
    # Returns the number of restarts that it has waited for.
    drive: Callable[[Subject], int]
    # These replace kubeadm's probes. With None, its manifest is used unchanged.
    probes: dict[str, Any] | None


SCENARIOS = [
    Scenario("reset", recover_between_crashes, {
        "livenessProbe": http_probe("/livez", periodSeconds=60, timeoutSeconds=15, failureThreshold=8)}),
    Scenario("etcd", crash_and_hang, None),
    Scenario("startup", never_start, {
        "startupProbe": http_probe(MISSING, initialDelaySeconds=17, periodSeconds=2, failureThreshold=3)}),
    Scenario("liveness", crash_while_failing, {
        "livenessProbe": http_probe(MISSING, periodSeconds=5, failureThreshold=15, terminationGracePeriodSeconds=1)}),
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
        restarts = scenario.drive(subject)
        return subject.lives()[:restarts + 1]
    finally:
        subject.stop()


def describe(life: Life) -> str:
    cause = "crash"
    if life.probe_kill is not None:
        cause = f"SIGTERM at {life.probe_kill - life.start:.0f} s"
        if life.got_sigkill:
            cause += f", SIGKILL {life.grace:.0f} s later"
    return f"{cause}, back-off {life.backoff:.0f} s"


def differences(real: Life, wait: float, lab: Life) -> list[str]:
    """`wait` is the time from the real exit to the next start."""
    found = []
    if (real.probe_kill is None) != (lab.probe_kill is None):
        found.append("cause")
    if real.probe_kill is not None and lab.probe_kill is not None:
        if abs((real.probe_kill - real.start) - (lab.probe_kill - lab.start)) > KILL_TOLERANCE_SECONDS:
            found.append("time of the kill")
        if real.got_sigkill != lab.got_sigkill:
            found.append("signal")
        elif real.got_sigkill and abs(real.grace - lab.grace) > WAIT_TOLERANCE_SECONDS:
            found.append("grace period")
    if abs(real.backoff - lab.backoff) > WAIT_TOLERANCE_SECONDS or wait < lab.backoff - WAIT_TOLERANCE_SECONDS:
        found.append("back-off")
    return found


def compare(name: str, real: list[Life], lab: list[Life]) -> int:
    """Prints both sides, and returns the number of differences."""
    print(f"{name}:")
    count = 0
    for index, (life, following) in enumerate(itertools.pairwise(real)):
        assert life.end is not None
        wait = following.start - life.end
        print(f"  {index + 1} kubelet: {describe(life)} (took {wait:.0f} s)")
        print(f"    lab:     {describe(lab[index])}", flush=True)
        for difference in differences(life, wait, lab[index]):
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
            runs.append((scenario.name, pool.submit(observe, scenario, Pod(machine, manifest)),
                         pool.submit(observe, scenario, Copy(tern, manifest, pathlib.Path(state)))))
            # Pods that start together delay each other under emulation.
            time.sleep(90)
        return sum(compare(name, real.result(), lab.result()) for name, real, lab in runs)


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
    except (AcceptanceError, virtual_machine.MachineError, OSError) as error:
        refuse(str(error))


if __name__ == "__main__":
    main()
