"""An installed cluster as systemd, /proc and etcdctl see it. Nothing here asks the lab."""
import base64
import dataclasses
import json
import re
import socket
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

LOCAL = "this machine"
STATE = "/srv/state"
UNITS = "/etc/systemd/system"


class Failure(Exception):
    """The lab broke a rule."""


def require(condition: object, message: str) -> None:
    if not condition:
        raise Failure(message)


def eventually(check: Callable[[], object], seconds: float = 45) -> None:
    """Repeats a check until it raises no Failure."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            check()
            return
        except Failure:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.5)


def run(*command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=400, check=False)


def shell(host: str, script: str) -> str:
    result = run("bash", "-c", script) if host == LOCAL else run("ssh", host, script)
    require(result.returncode == 0, f"{script} on {host}: {result.stderr}")
    return result.stdout


@dataclasses.dataclass
class Member:
    name: str
    host: str
    url: str
    data: str
    pid: int = 0
    command: str = ""

    @property
    def unit(self) -> str:
        return f"tern-c-{self.name}.service"

    def listens(self) -> bool:
        address, port = self.url.removeprefix("http://").split(":")
        with socket.socket() as probe:
            probe.settimeout(1)
            return probe.connect_ex((address, int(port))) == 0


@dataclasses.dataclass
class Host:
    is_timer_active: bool
    is_enabled: bool
    unit_files: list[str]


class Site:
    def __init__(self, hosts: list[str]) -> None:
        self.hosts = hosts
        self.lost: set[str] = set()
        self.members: dict[str, Member] = {}
        home = f"{STATE}/tern/clusters/c" if hosts == [LOCAL] else "/var/lib/tern-lab/c"
        self.snapshots = f"{home}/tern-backups/snapshots"

    @property
    def reachable_hosts(self) -> list[str]:
        return [host for host in self.hosts if host not in self.lost]

    @property
    def reachable(self) -> list[Member]:
        return [member for member in self.members.values() if member.host not in self.lost]

    @property
    def running(self) -> list[Member]:
        return [member for member in self.reachable if member.pid]

    @property
    def has_quorum(self) -> bool:
        return len(self.running) * 2 > len(self.members)

    def discover(self, name: str) -> bool:
        """Finds a new member by its unit."""
        for host in self.reachable_hosts:
            unit = shell(host, f"systemctl cat tern-c-{name}.service 2>/dev/null || true")
            if flags := dict(re.findall(r"--([a-z-]+)=(\S+)", unit)):
                self.members[name] = Member(name, host, flags["advertise-client-urls"], flags["data-dir"])
                return True
        return False

    def look(self) -> dict[str, Host]:
        """Updates the members' processes, and returns the state of each reachable host."""
        with ThreadPoolExecutor() as pool:
            return dict(zip(self.reachable_hosts, pool.map(self.look_at, self.reachable_hosts), strict=True))

    def look_at(self, host: str) -> Host:
        members = [member for member in self.members.values() if member.host == host]
        timer, enabled, files, *processes = shell(host, f"""
            echo $(systemctl is-active tern-c.backup.timer)
            echo $(systemctl is-enabled tern-c.target)
            echo $(ls {UNITS} | grep ^tern-c-)
            for unit in {" ".join(member.unit for member in members)}; do
                pid=$(systemctl show --value -p MainPID $unit)
                echo $pid $(xargs -0 </proc/$pid/cmdline)
            done""").splitlines()
        for member, line in zip(members, processes, strict=True):
            pid, _, member.command = line.partition(" ")
            member.pid = int(pid)
        return Host(timer == "active", enabled == "enabled", files.split())

    def etcdctl(self, member: Member, *arguments: str) -> str:
        result = run("etcdctl", "--endpoints", member.url, "--command-timeout=5s", *arguments)
        require(result.returncode == 0, f"etcdctl {arguments[0]} at {member.name}: {result.stderr[-200:]}")
        return result.stdout

    def keys(self, member: Member) -> set[str]:
        answer = json.loads(self.etcdctl(member, "get", "--prefix", "written-", "-w", "json"))
        return {base64.b64decode(item["key"]).decode() for item in answer.get("kvs", [])}

    def listed_members(self, member: Member) -> set[str]:
        answer = json.loads(self.etcdctl(member, "member", "list", "-w", "json"))
        return {item.get("name", "") for item in answer["members"]}

    def leads(self, member: Member) -> bool:
        status = json.loads(self.etcdctl(member, "endpoint", "status", "-w", "json"))[0]["Status"]
        return bool(status.get("leader") == status["header"]["member_id"])
