"""An installed cluster as systemd, /proc and etcdctl see it. Nothing here asks the lab."""
import base64
import dataclasses
import json
import pathlib
import re
import socket
import ssl
import subprocess
import time
import urllib.parse
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

LOCAL = "this machine"
STATE = "/srv/state"
UNITS = "/etc/systemd/system"
# Each flag of etcdctl for TLS, and the member's flag that names the file for it.
CLIENT_FILES = {"cacert": "trusted-ca-file", "cert": "cert-file", "key": "key-file"}
# One connection to each host. These options are not in ssh's configuration, where the lab would get them too.
SSH = ("ssh", "-o", "ControlMaster=auto", "-o", "ControlPersist=yes", "-o", "ControlPath=/run/operator-ssh-%n")

Endpoint = tuple[str, int]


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
    result = run("bash", "-c", script) if host == LOCAL else run(*SSH, host, script)
    require(result.returncode == 0, f"{script} on {host}: {result.stderr}")
    return result.stdout


def flags_in(text: str) -> dict[str, str]:
    return dict(re.findall(r"--([a-z-]+)=(\S+)", text))


def first_endpoint(urls: str) -> Endpoint:
    url = urllib.parse.urlsplit(urls.partition(",")[0])
    return url.hostname or "", url.port or 0


@dataclasses.dataclass
class Member:
    name: str
    host: str
    # Those of its latest process, or of its unit before one was seen.
    flags: dict[str, str]
    pid: int = 0
    command: str = ""

    @property
    def unit(self) -> str:
        return f"tern-c-{self.name}.service"

    @property
    def data(self) -> str:
        return self.flags["data-dir"]

    @property
    def url(self) -> str:
        return self.flags["advertise-client-urls"].partition(",")[0]

    @property
    def has_tls(self) -> bool:
        return self.url.startswith("https:")

    @property
    def endpoint(self) -> Endpoint:
        return first_endpoint(self.url)

    @property
    def ports(self) -> dict[str, int]:
        return {"client": self.endpoint[1], "peer": first_endpoint(self.flags["initial-advertise-peer-urls"])[1]}

    def client_file(self, flag: str) -> pathlib.Path:
        """Where the copy of one of its TLS files is."""
        return pathlib.Path(f"/srv/{self.name}.{flag}")

    @property
    def client_flags(self) -> list[str]:
        files = [f"--{flag}={self.client_file(flag)}" for flag in CLIENT_FILES] if self.has_tls else []
        return [f"--endpoints={self.url}", "--command-timeout=5s", *files]

    def copy_client_files(self) -> None:
        """Takes the member's own certificate as a client's. The copy of a deleted file stays."""
        paths = " ".join(self.flags[flag] for flag in CLIENT_FILES.values())
        contents = shell(self.host, f"for path in {paths}; do base64 -w0 $path; echo; done").splitlines()
        for flag, content in zip(CLIENT_FILES, contents, strict=True):
            if content:
                self.client_file(flag).write_bytes(base64.b64decode(content))

    def served_certificate(self) -> bytes | None:
        try:
            context = ssl.create_default_context(cafile=self.client_file("cacert"))
            context.load_cert_chain(self.client_file("cert"), self.client_file("key"))
            with socket.create_connection(self.endpoint, timeout=5) as connection:
                with context.wrap_socket(connection, server_hostname=self.endpoint[0]) as secured:
                    return secured.getpeercert(binary_form=True)
        except OSError as error:
            raise Failure(f"no handshake with {self.name}: {error}") from error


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

    @property
    def is_whole(self) -> bool:
        return len(self.running) == len(self.members)

    def discover(self, name: str) -> bool:
        """Finds a new member by its unit."""
        for host in self.reachable_hosts:
            unit = shell(host, f"systemctl cat tern-c-{name}.service 2>/dev/null || true")
            if flags := flags_in(unit):
                self.members[name] = Member(name, host, flags)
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
            echo $(ls {UNITS} | grep '^tern-c-.*service$')
            for unit in {" ".join(member.unit for member in members)}; do
                pid=$(systemctl show --value -p MainPID $unit)
                echo $pid $(xargs -0 </proc/$pid/cmdline)
            done""").splitlines()
        for member, line in zip(members, processes, strict=True):
            pid, _, member.command = line.partition(" ")
            member.pid = int(pid)
            # Until systemd has executed the store, the process has another command line.
            if "--data-dir=" in member.command:
                member.flags = flags_in(member.command)
                if member.has_tls:
                    member.copy_client_files()
        return Host(timer == "active", enabled == "enabled", files.split())

    def etcdctl(self, member: Member, *arguments: str) -> str:
        result = run("etcdctl", *member.client_flags, *arguments)
        require(result.returncode == 0, f"etcdctl {arguments[0]} at {member.name}: {result.stderr[-200:]}")
        return result.stdout

    def keys(self, member: Member) -> set[str]:
        answer = json.loads(self.etcdctl(member, "get", "--prefix", "written-", "-w", "json"))
        return {base64.b64decode(item["key"]).decode() for item in answer.get("kvs", [])}

    def peer_urls(self, member: Member) -> dict[str, str]:
        """The first peer URL of each member that the store lists."""
        answer = json.loads(self.etcdctl(member, "member", "list", "-w", "json"))
        return {item.get("name", ""): item["peerURLs"][0] for item in answer["members"]}

    def cluster_id(self) -> int:
        answer = json.loads(self.etcdctl(self.running[0], "member", "list", "-w", "json"))
        return int(answer["header"]["cluster_id"])

    def leads(self, member: Member) -> bool:
        status = json.loads(self.etcdctl(member, "endpoint", "status", "-w", "json"))[0]["Status"]
        return bool(status.get("leader") == status["header"]["member_id"])
