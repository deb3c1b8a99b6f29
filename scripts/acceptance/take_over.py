#!/usr/bin/env python3
"""Takes over a cluster of etcd that was set up by hand, and hands it back, both under load. It needs root.

The three members have mutual TLS and the layout that kubespray gives them. The truth comes from systemd, /proc,
etcdctl and a client of etcd's JSON gateway, and never from the lab.
"""
import argparse
import base64
import dataclasses
import http.client
import itertools
import json
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable

from operator_journal import Job, requested_jobs
from operator_replay import replay
from operator_site import LOCAL, STATE, UNITS, Failure, eventually, require, run, shell
from operator_watch import fewest_listening

SCRIPT = pathlib.Path(__file__).resolve()
NAME = "kube"
OLD_UNIT = "etcd.service"
STEPS = pathlib.Path(f"{STATE}/tern/clusters/{NAME}/steps.jsonl")
CERTIFICATES = "/etc/ssl/etcd/ssl"
CLIENT = {"cacert": "/srv/ca.pem", "cert": "/srv/admin.pem", "key": "/srv/admin-key.pem"}
CLIENT_PORT = 2379
ELECTION_TIMEOUT_MS = 1500
# A follower waits for up to two election timeouts before it campaigns.
LONGEST_ELECTION = 2 * ELECTION_TIMEOUT_MS / 1000
FIRST_KEY = "written-before-the-take-over"

# The account is not root, which the lab's units have by default, so that a lost User= shows.
UNIT_TEXT = """\
[Unit]
Description=etcd, set up by hand
After=network.target

[Service]
Type=notify
NotifyAccess=all
User=etcd
EnvironmentFile=/etc/etcd.env
ExecStart=/usr/local/bin/etcd
Restart=always
RestartSec=10s
LimitNOFILE=40000

[Install]
WantedBy=multi-user.target
"""


@dataclasses.dataclass(frozen=True)
class Member:
    name: str
    host: str
    address: str

    @property
    def client_url(self) -> str:
        return f"https://{self.address}:{CLIENT_PORT}"

    @property
    def peer_url(self) -> str:
        return f"https://{self.address}:2380"

    @property
    def new_unit(self) -> str:
        return f"tern-{NAME}-{self.name}.service"


MEMBERS = [Member(f"etcd{number}", f"host{number}", f"10.77.0.{number}") for number in (1, 2, 3)]


# Setting the cluster up by hand.

def make_certificate(name: str, *options: str) -> None:
    shell(LOCAL, f"""openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=etcd-{name} \
        -keyout {name}-key.pem -out {name}.pem {" ".join(options)}""")


def issue_certificate(name: str, alternative_names: str) -> None:
    make_certificate(name, "-CA ca.pem -CAkey ca-key.pem",
                     "-addext basicConstraints=CA:FALSE",
                     "-addext keyUsage=digitalSignature,keyEncipherment",
                     "-addext extendedKeyUsage=serverAuth,clientAuth",
                     f"-addext subjectAltName={alternative_names}")


def environment_text(member: Member) -> str:
    files = {
        "TRUSTED_CA_FILE": f"{CERTIFICATES}/ca.pem",
        "CERT_FILE": f"{CERTIFICATES}/member-{member.host}.pem",
        "KEY_FILE": f"{CERTIFICATES}/member-{member.host}-key.pem",
        "CLIENT_CERT_AUTH": "true",
    }
    settings = {
        "NAME": member.name,
        "DATA_DIR": "/var/lib/etcd",
        "LISTEN_CLIENT_URLS": f"{member.client_url},https://127.0.0.1:{CLIENT_PORT}",
        "ADVERTISE_CLIENT_URLS": member.client_url,
        "LISTEN_PEER_URLS": member.peer_url,
        "INITIAL_ADVERTISE_PEER_URLS": member.peer_url,
        "INITIAL_CLUSTER": ",".join(f"{peer.name}={peer.peer_url}" for peer in MEMBERS),
        "INITIAL_CLUSTER_STATE": "new",
        "INITIAL_CLUSTER_TOKEN": "by_hand",
        "ELECTION_TIMEOUT": ELECTION_TIMEOUT_MS,
        "HEARTBEAT_INTERVAL": ELECTION_TIMEOUT_MS // 10,
        "AUTO_COMPACTION_RETENTION": 8,
        "SNAPSHOT_COUNT": 10000,
        "METRICS": "basic",
        "PROXY": "off",
        **files,
        **{f"PEER_{name}": value for name, value in files.items()},
    }
    lines = [f"ETCD_{name}={value}" for name, value in settings.items()]
    lines += ["", "# For etcdctl on this host", f"ETCDCTL_ENDPOINTS=https://127.0.0.1:{CLIENT_PORT}"]
    return "\n".join(lines) + "\n"


def set_up_member(member: Member, etcd_folder: str) -> None:
    host = member.host
    issue_certificate(f"member-{host}", f"DNS:localhost,DNS:{host},IP:127.0.0.1,IP:{member.address}")
    pathlib.Path("etcd.env").write_text(environment_text(member))
    pathlib.Path(OLD_UNIT).write_text(UNIT_TEXT)
    shell(LOCAL, f"tar -c ca.pem member-{host}*.pem etcd.env {OLD_UNIT} | ssh {host} tar -x -C /tmp")
    shell(host, f"""set -e
        install -D -t /usr/local/bin '{etcd_folder}/etcd' '{etcd_folder}/etcdctl'
        install -d -m 700 -o etcd -g etcd /var/lib/etcd {CERTIFICATES}
        install -m 600 -o etcd -g etcd -t {CERTIFICATES} /tmp/*.pem
        install -m 640 -t /etc /tmp/etcd.env
        install -m 644 -t {UNITS} /tmp/{OLD_UNIT}
        systemctl daemon-reload
        systemctl enable {OLD_UNIT}
        systemctl start --no-block {OLD_UNIT}""")


def set_up_cluster(etcd_folder: str) -> None:
    make_certificate("ca", "-addext keyUsage=keyCertSign")
    issue_certificate("admin", "DNS:controller")
    for member in MEMBERS:
        set_up_member(member, etcd_folder)
    await_members()
    etcdctl(MEMBERS[0], "put", FIRST_KEY, "value")
    pathlib.Path("cluster.yaml").write_text(json.dumps({
        "apiVersion": "tern/v1", "kind": "Cluster", "name": NAME,
        "scheme": "https",
        "client": CLIENT,
        "members": [{**dataclasses.asdict(member), "unit": OLD_UNIT} for member in MEMBERS],
    }))


# Looking at the cluster.

def etcdctl(member: Member, *arguments: str) -> str:
    files = [f"--{flag}={path}" for flag, path in CLIENT.items()]
    result = run("etcdctl", f"--endpoints={member.client_url}", *files, *arguments)
    require(result.returncode == 0, f"etcdctl {arguments[0]} at {member.name}: {result.stderr[-300:]}")
    return result.stdout


def await_members() -> None:
    def read_from_each() -> None:
        for member in MEMBERS:
            etcdctl(member, "--command-timeout=1s", "get", FIRST_KEY)

    eventually(read_from_each, seconds=30)


def member_status(member: Member) -> dict:
    return json.loads(etcdctl(member, "endpoint", "status", "-w", "json"))[0]["Status"]


def raft_term() -> int:
    return max(member_status(member)["raftTerm"] for member in MEMBERS)


def process_id(member: Member) -> int:
    processes = shell(member.host, "pgrep -x 'etcd|ternd' || true").split()
    require(len(processes) == 1, f"{member.host} runs {len(processes)} members")
    return int(processes[0])


def process_ids() -> list[int]:
    return [process_id(member) for member in MEMBERS]


def effective_settings(arguments: list[str], environment: list[str]) -> dict[str, str]:
    """The settings by the names of their flags, whether a flag or a variable gives them."""
    settings = {}
    for variable in environment:
        name, _, value = variable.partition("=")
        if name.startswith("ETCD_"):
            settings[name.removeprefix("ETCD_").lower().replace("_", "-")] = value
    flag = ""
    for argument in arguments:
        if argument.startswith("-"):
            flag, has_value, value = argument.lstrip("-").partition("=")
            settings[flag] = value if has_value else "true"
        else:
            settings[flag] = argument
    # A member with data ignores it, and "existing" is the safer value.
    settings.pop("initial-cluster-state", None)
    return {name: ",".join(sorted(value.split(","))) for name, value in settings.items()}


def identity(member: Member) -> dict[str, str]:
    """What neither the take-over nor the way back may change."""
    process = f"/proc/{process_id(member)}"
    header = member_status(member)["header"]
    arguments = shell(member.host, f"cat {process}/cmdline").split("\0")[1:-1]
    environment = shell(member.host, f"cat {process}/environ").split("\0")
    executable, account = shell(member.host, f"readlink {process}/exe; stat -c %U:%G {process}").splitlines()
    return {
        "cluster ID": f"{header['cluster_id']:x}",
        "member ID": f"{header['member_id']:x}",
        "member list": etcdctl(member, "member", "list"),
        "executable": executable,
        "account": account,
        **effective_settings(arguments, environment),
    }


def host_files() -> list[str]:
    """The names and digests of all that a take-over could write, apart from the data."""
    places = f"{UNITS} /etc/etcd.env /etc/ssl/etcd /etc/tern /var/lib/tern-lab"
    script = f"find {places} -printf '%p %u %m %l\\n' -type f -exec sha256sum {{}} ';' | sort"
    return [shell(member.host, script) for member in MEMBERS]


def boot_all_hosts() -> None:
    for member in MEMBERS:
        shell(member.host, f"""kill -KILL {process_id(member)}
            systemctl stop {OLD_UNIT} 'tern-*' multi-user.target
            rm -rf /run/tern-*
            systemctl daemon-reload""")
    for member in MEMBERS:
        shell(member.host, "systemctl start --no-block multi-user.target")
    await_members()


# The load.

class Load:
    """Writes one key after another, and moves to the next member when a write fails."""

    def __init__(self, prefix: str) -> None:
        self.prefix = prefix
        self.acknowledged: set[str] = set()
        # The start, each acknowledgement, and the end.
        self.times: list[float] = []
        self.is_stopped = threading.Event()
        self.thread = threading.Thread(target=self.write_until_stopped)

    def __enter__(self) -> "Load":
        self.times.append(time.monotonic())
        self.thread.start()
        time.sleep(0.5)
        return self

    def __exit__(self, *_: object) -> None:
        time.sleep(0.5)
        self.is_stopped.set()
        self.thread.join()
        self.times.append(time.monotonic())

    @property
    def longest_gap(self) -> float:
        return max(later - earlier for earlier, later in itertools.pairwise(self.times))

    def write_until_stopped(self) -> None:
        context = ssl.create_default_context(cafile=CLIENT["cacert"])
        context.load_cert_chain(CLIENT["cert"], CLIENT["key"])
        connections = itertools.cycle([
            http.client.HTTPSConnection(member.address, CLIENT_PORT, timeout=0.5, context=context)
            for member in MEMBERS])
        connection = next(connections)
        for number in itertools.count():
            if self.is_stopped.wait(0.01):
                return
            key = f"{self.prefix}{number}"
            if self.put(connection, key):
                self.acknowledged.add(key)
                self.times.append(time.monotonic())
            else:
                connection.close()
                connection = next(connections)

    @staticmethod
    def put(connection: http.client.HTTPSConnection, key: str) -> bool:
        encoded = base64.b64encode(key.encode()).decode()
        try:
            connection.request("POST", "/v3/kv/put", json.dumps({"key": encoded, "value": encoded}))
            response = connection.getresponse()
            return b'"revision"' in response.read() and response.status == 200
        except (OSError, http.client.HTTPException):
            return False


# The checks.

def tern(*arguments: str, status: int = 0) -> subprocess.CompletedProcess[str]:
    result = run("tern", *arguments)
    print(f"tern {' '.join(arguments)}: {result.returncode}", flush=True)
    require(result.returncode == status, f"the status is not {status}:\n{result.stdout}{result.stderr}")
    return result


def check_units(unit_of: Callable[[Member], str]) -> None:
    """Each host must run one member, in that unit, and the other unit must not be trying to start."""
    for member in MEMBERS:
        cgroup = shell(member.host, f"grep ^0:: /proc/{process_id(member)}/cgroup").strip()
        require(cgroup.endswith(f"/{unit_of(member)}"), f"{member.name} runs in {cgroup}")
        (other,) = {OLD_UNIT, member.new_unit} - {unit_of(member)}
        state = shell(member.host, f"systemctl show --value -p ActiveState {other}").strip()
        require(state in ("inactive", "failed"), f"{other} on {member.host} is {state}")


def check_moves(log: pathlib.Path, since: float) -> None:
    """systemd must have stopped and started each member once, in the order of the planner's steps."""
    moved = [step.members[0] for step in replay(log) if step.verb == "restart"]
    require(sorted(moved) == [member.name for member in MEMBERS], f"the planner moves {moved}")
    units = {member.host: {OLD_UNIT: member.name, member.new_unit: member.name} for member in MEMBERS}
    jobs = requested_jobs(units, since)
    planned = [Job(verb, name) for name in moved for verb in ("stop", "start")]
    require(jobs == planned, f"the planner moves {moved}, but systemd's jobs are {jobs}")


def check_backup(output: str) -> None:
    paths = [path for path in re.findall(r"[\w./:+@-]+\.db\b", output) if os.path.isfile(path)]
    require(paths, f"the output names no backup on this machine:\n{output}")
    # etcd 3.4 has no etcdutl. A restore verifies the file's hash.
    tool = shutil.which("etcdutl") or "etcdctl"
    result = run(tool, "snapshot", "restore", paths[0], "--data-dir=restored")
    require(result.returncode == 0, f"{paths[0]} cannot be restored: {result.stderr}")
    require(FIRST_KEY.encode() in pathlib.Path(paths[0]).read_bytes(), f"{paths[0]} lacks the cluster's keys")


def check_old_unit_stays_down() -> None:
    """A second process would end at once, on the ports that are in use, so systemd's record of starts counts."""
    before = process_ids()
    for member in MEMBERS:
        last_start = f"systemctl show --value -p ExecMainStartTimestampMonotonic {OLD_UNIT}"
        earlier, later = shell(member.host, f"""{last_start}
            timeout 5 systemctl start {OLD_UNIT} >/dev/null
            {last_start}""").split()
        require(later in (earlier, "0"), f"{OLD_UNIT} started a process on {member.host}")
    require(process_ids() == before, f"starting {OLD_UNIT} restarted a member")


def check_printed_file() -> None:
    before = process_ids()
    pathlib.Path("printed.yaml").write_text(tern("config", NAME).stdout)
    tern("units", "install", "printed.yaml")
    require(process_ids() == before, "the file that tern config prints restarted a member")


class Trial:
    def __init__(self) -> None:
        self.identities = {member: identity(member) for member in MEMBERS}
        self.acknowledged: set[str] = set()

    def check_unchanged(self) -> None:
        for member, before in self.identities.items():
            after = identity(member)
            changes = {name: (before.get(name), after.get(name)) for name in sorted({*before, *after})
                       if before.get(name) != after.get(name)}
            require(not changes, f"{member.name} has changed: {changes}")
            answer = json.loads(etcdctl(member, "get", "--prefix", "load/", "-w", "json"))
            keys = {base64.b64decode(item["key"]).decode() for item in answer.get("kvs", [])
                    if item["value"] == item["key"]}
            lost = self.acknowledged - keys
            require(not lost, f"{member.name} lacks {len(lost)} acknowledged writes, such as {sorted(lost)[:3]}")

    def under_load(self, label: str, *arguments: str, status: int = 0) -> str:
        """Runs a command of the lab, checks what the client saw, and returns the command's output."""
        term = raft_term()
        results = []
        with Load(f"load/{label}/") as load:
            fewest = fewest_listening([{(member.address, CLIENT_PORT)} for member in MEMBERS],
                                      lambda: results.append(tern(*arguments, status=status)))
        self.acknowledged |= load.acknowledged
        elections = raft_term() - term
        print(f"  {len(load.acknowledged)} writes, at most {load.longest_gap:.2f} s without one "
              f"(limit {LONGEST_ELECTION:.0f} s), and the term rose by {elections}", flush=True)
        require(load.acknowledged, "no write was acknowledged")
        require(load.longest_gap <= LONGEST_ELECTION, "the outage exceeded one election")
        require(elections <= 1, "there was more than one election")
        require(fewest >= len(MEMBERS) - 1, f"only {fewest} members were up")
        self.check_unchanged()
        return results[0].stdout + results[0].stderr

    def preview(self) -> None:
        processes, files = process_ids(), host_files()
        output = self.under_load("preview", "units", "install", "cluster.yaml", "--take-over", status=64)
        has_both_sides = all(re.search(rf"^\s*{sign}\s*[A-Za-z]+=", output, re.MULTILINE) for sign in ("-", r"\+"))
        require(has_both_sides, f"the output has no diff of the units:\n{output}")
        plan = tern("units", "install", "cluster.yaml", "--take-over", "--dry-run").stdout
        require(plan.count(f" from {OLD_UNIT} to ") == len(MEMBERS), f"the dry run lacks a move:\n{plan}")
        require(process_ids() == processes, "a member was restarted without --yes")
        require(host_files() == files, "a host's files were changed without --yes")

    def take_over(self) -> None:
        begun = time.time()
        output = self.under_load("take-over", "units", "install", "cluster.yaml", "--take-over", "--yes")
        check_units(lambda member: member.new_unit)
        check_moves(STEPS, begun)
        check_backup(output)
        check_old_unit_stays_down()
        boot_all_hosts()
        check_units(lambda member: member.new_unit)
        self.check_unchanged()
        check_printed_file()

    def hand_back(self) -> None:
        # The command deletes the state directory.
        STEPS.write_text("")
        kept = pathlib.Path("kept-steps.jsonl")
        kept.hardlink_to(STEPS)
        begun = time.time()
        self.under_load("hand-back", "units", "uninstall", NAME, "--hand-back")
        check_moves(kept, begun)
        check_units(lambda _: OLD_UNIT)
        boot_all_hosts()
        check_units(lambda _: OLD_UNIT)
        self.check_unchanged()


def run_trial(options: argparse.Namespace) -> None:
    """Runs inside the private machines."""
    os.environ.update(PATH=f"{options.programs}:{options.etcd}:{os.environ['PATH']}", XDG_STATE_HOME=STATE,
                      TERN_ETCD=f"{options.etcd}/etcd", ETCDCTL_API="3")
    os.chdir("/srv")
    set_up_cluster(options.etcd)
    trial = Trial()
    trial.preview()
    trial.take_over()
    trial.hand_back()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=os.path.realpath, help="the folder of tern, ternd, ternctl and tern-replan")
    parser.add_argument("etcd", type=os.path.realpath, help="the folder of etcd and etcdctl")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if not options.inside:
        # Its status is 77 where this machine allows no hosts.
        machines = [f"{SCRIPT.parent.parent}/with-hosts", "--keep", options.programs, "--keep", options.etcd]
        command = ["/usr/bin/python3", "-B", str(SCRIPT), options.programs, options.etcd, "--inside"]
        return subprocess.run([*machines, *command], check=False).returncode
    if not pathlib.Path("/run/with-hosts").is_dir():
        parser.error("--inside would change the units of real hosts")
    try:
        run_trial(options)
    except Failure as failure:
        print(f"FAILED: {failure}")
        return 1
    print("the cluster was taken over and handed back")
    return 0


if __name__ == "__main__":
    sys.exit(main())
