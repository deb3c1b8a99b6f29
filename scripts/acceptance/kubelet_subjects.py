"""One pod under a real kubelet, and its copy in the lab, behind the same interface."""
import dataclasses
import datetime
import enum
import json
import pathlib
import re
import shlex
import signal
from typing import Any

import kubeadm
from kubelet_node import CTR
from virtual_machine import Machine


class Ending(enum.Enum):
    CRASH = "crash by SIGKILL"
    TERMINATED = "exit within a probe's grace period"
    KILLED = "SIGKILL after a probe's grace period"
    UNPLANNED = "unplanned exit"


@dataclasses.dataclass
class Life:
    """One process of the store. Times are in seconds, and only their differences have a meaning."""
    pid: int
    start: float
    is_ready: bool = False
    probe_kill: float | None = None
    end: float | None = None
    got_sigkill: bool = False
    # The lab's are measured. The kubelet's are from its log, because emulation delays its actions.
    grace: float = 0
    backoff: float = 0

    @property
    def ending(self) -> Ending:
        if self.probe_kill is None:
            return Ending.CRASH if self.got_sigkill else Ending.UNPLANNED
        return Ending.KILLED if self.got_sigkill else Ending.TERMINATED


def complete_lines(path: pathlib.Path) -> list[str]:
    return path.read_text(errors="replace").split("\n")[:-1]


class Pod:
    def __init__(self, machine: Machine, manifest: pathlib.Path) -> None:
        self.machine = machine
        self.manifest = manifest

    def start(self) -> None:
        # The kubelet ignores hidden files, so it never reads half a manifest.
        name = self.manifest.name
        self.machine.run(f"cd /etc/kubernetes/manifests && cp /share/{name} .{name} && mv .{name} {name}")

    def stop(self) -> None:
        self.machine.run(f"rm -f /etc/kubernetes/manifests/{self.manifest.name}")

    def send(self, number: signal.Signals) -> None:
        self.machine.run(f"kill -{number.value} {self.lives()[-1].pid}")

    def etcdctl(self, *words: str) -> str:
        """Runs the image's own client in the container."""
        pki = kubeadm.PKI / "etcd"
        return self.machine.run(
            f"{CTR} tasks exec --exec-id {words[0]} {list(self.containers())[-1]} etcdctl --dial-timeout=60s"
            f" --command-timeout=60s --endpoints=https://127.0.0.1:2379 --cacert={pki}/ca.crt"
            f" --cert={pki}/healthcheck-client.crt --key={pki}/healthcheck-client.key {shlex.join(words)}").stdout

    def log(self) -> list[dict[str, Any]]:
        pod = f'"pod":{{"name":"{self.manifest.stem}-{kubeadm.NODE}"'
        return [json.loads(line) for line in complete_lines(self.machine.share / "kubelet.log") if pod in line]

    def containers(self) -> dict[str, Life]:
        """The pod's containers by their IDs, without the sandbox, which starts first."""
        own = {entry["event"]["Data"] for entry in self.log() if entry["msg"] == "SyncLoop (PLEG): event for pod"}
        found = {}
        for line in complete_lines(self.machine.share / "events.log"):
            match = re.fullmatch(r"(\S+ \S+) \+0000 UTC k8s.io /tasks/(start|exit) (.*)", line)
            if not match:
                continue
            time = datetime.datetime.fromisoformat(f"{match[1]}Z").timestamp()
            event = json.loads(match[3])
            if match[2] == "start" and event["container_id"] in own:
                found[event["container_id"]] = Life(event["pid"], time)
            elif life := found.get(event.get("id")):
                life.end = time
                life.got_sigkill = event.get("exit_status") == 128 + signal.SIGKILL
        return dict(list(found.items())[1:])

    def lives(self) -> list[Life]:
        lives = list(self.containers().values())
        for entry in self.log():
            time = entry["ts"] / 1000
            life = next((life for life in reversed(lives) if life.start <= time), None)
            if life is None:
                continue
            if entry.get("probe") == "startup" and entry.get("status") == "started":
                life.is_ready = True
            elif entry["msg"] == "Killing container with a grace period":
                life.probe_kill = time
                life.grace = entry["gracePeriod"]
            elif match := re.search(r"back-off (?:(\d+)m)?(\d+)s restarting", entry.get("err", "")):
                life.backoff = 60 * int(match[1] or 0) + int(match[2])
        return lives


class Copy:
    """The cluster that `tern import` makes of the manifest. `state` is $XDG_STATE_HOME."""

    def __init__(self, tern: str, manifest: pathlib.Path, state: pathlib.Path) -> None:
        self.tern = tern
        self.manifest = manifest
        self.name = manifest.stem
        self.state = state

    def start(self) -> None:
        file = self.state / f"{self.name}.yaml"
        imported = kubeadm.run(self.tern, "import", self.manifest, "--nodes", 1, "--name", self.name)
        file.write_text(imported + "systemd: {restart: always}\n")
        kubeadm.run(self.tern, "up", file, "--store", "tern")

    def stop(self) -> None:
        kubeadm.run(self.tern, "down", "--cluster", self.name)

    def send(self, number: signal.Signals) -> None:
        kubeadm.run(self.tern, {signal.SIGKILL: "kill", signal.SIGSTOP: "pause"}[number], "n1", "--cluster", self.name)

    def lives(self) -> list[Life]:
        lives: list[Life] = []
        for line in complete_lines(next(self.state.glob(f"**/{self.name}/**/supervisor.log"))):
            match = re.match(r"(\d+):(\d+):([\d.]+) n1 (\w+) pid (\d+)(.*)", line)
            if not match:
                continue
            time = 3600 * int(match[1]) + 60 * int(match[2]) + float(match[3])
            if lives and time < lives[0].start:
                time += 24 * 3600
            if match[4] == "started":
                if lives and lives[-1].end is not None:
                    lives[-1].backoff = time - lives[-1].end
                lives.append(Life(int(match[5]), time))
            elif match[4] == "ready":
                lives[-1].is_ready = True
            elif match[4] == "killed" and "TERM" in match[6]:
                lives[-1].probe_kill = time
            elif match[4] == "exited":
                lives[-1].end = time
                lives[-1].got_sigkill = match[6] == f": signal {signal.SIGKILL.value}"
                lives[-1].grace = time - (lives[-1].probe_kill or time)
        return lives
