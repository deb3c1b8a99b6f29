"""An operator who runs commands, follows the advice of every refusal, and knows what must be true afterwards."""
import json
import pathlib
import re
import shlex
import subprocess
import time

from operator_file import ClusterFile
from operator_replay import StepCheck
from operator_site import LOCAL, Failure, Member, Site, eventually, require, run, shell

REMOVE_UNKNOWN_MEMBER = "exec -c c -- ternctl member remove"
ADVISED_COMMAND = re.compile(rf"""tern[ ](
    up[ ]c
    | down[ ]c(?=[ ]and[ ]add)
    | units[ ]install[ ]\S+[ ]--(?:new-ca|clients-trust-new-ca)
    | units[ ]install[ ]\S+?(?=[,;]|$)
    | (?:remove|replace|restart)[ ]n\d+
    | force-new-cluster[ ](?:n\d+|@all)(?:[ ]--force)?
    | restore[ ]FILE
    | upgrade[ ]@all[ ]--store[ ]\w+
    | {re.escape(REMOVE_UNKNOWN_MEMBER)}[ ][0-9a-f]+
)""", re.VERBOSE)
CONFIRMED = {"add", "promote", "remove", "replace", "restore", "force-new-cluster", "upgrade", "backup", "rotate-cert"}
CA_FLAGS = ("--new-ca", "--clients-trust-new-ca")
STATUS_ADVICE = "tern status c names the remedy"
BUSY = "is changing cluster c"
# How long another operator's lock may be in the way, also if that operator is dead.
LOCK_SECONDS = 180


def refusal(result: subprocess.CompletedProcess[str]) -> str:
    return " ".join(result.stderr.rpartition("tern: ")[2].split())


def remedy_in_status() -> str:
    """The warnings about lost hosts, or else all. For a cluster that is down, the refusal of the status."""
    result = run("tern", "status", "c", "-o", "json")
    if result.returncode != 0:
        return refusal(result)
    warnings = json.loads(result.stdout).get("unitWarnings", [])
    return " ".join([warning for warning in warnings if warning.startswith("cannot reach")] or warnings)


class Operator:
    def __init__(self, site: Site, file: ClusterFile) -> None:
        self.site = site
        self.file = file
        # The store that must run, whichever the file names.
        self.store = file.store
        self.acknowledged: set[str] = set()
        # The keys that were written while a member was down, and that it was not seen to have since.
        self.missed: dict[str, set[str]] = {}
        self.wiped: set[str] = set()
        # The host of each drop-in that overrides ExecStart, by its path.
        self.drop_ins: dict[str, str] = {}
        self.ca_changes = 0
        self.running_after_ca_change: set[tuple[str, int]] = set()
        self.writes = 0
        self.refusals = 0
        self.step_check = StepCheck(site)
        self.commands = 0

    def attempt(self, command: str, state: str | None = None, depth: int = 0) -> subprocess.CompletedProcess[str]:
        """Runs a command once, with the current state directory or the given one. It may be refused."""
        words = shlex.split(command)
        environment = ["env", f"XDG_STATE_HOME={state}"] if state else []
        result = run(*environment, "tern", *words, *(["--yes"] if words[0] in CONFIRMED else []))
        print(f"{'  ' * (depth + 1)}tern {command}: {result.returncode}", flush=True)
        if result.returncode == 0:
            self.note_success(words)
            return result
        message = refusal(result)
        print(f"      {message}", flush=True)
        self.refusals += 1
        require(result.returncode in (3, 64), f"tern {command} failed: {result.stdout}")
        require(not re.search(r"down \S+ -v", message), "the advice deletes the data")
        if BUSY in message:
            require(result.returncode == 3 and "retry when" in message, "the refusal does not advise a retry")
        return result

    def checked_attempt(self, command: str, depth: int) -> subprocess.CompletedProcess[str]:
        """Also compares the command with the planner's steps. Every third change has a dry run first."""
        words = shlex.split(command)
        self.step_check.begin()
        self.commands += 1
        if self.commands % 3 == 0 and words[0] not in ("status", "exec"):
            plan = run("tern", *words, "--dry-run")
            require(plan.returncode in (0, 3, 64) and "--dry-run" not in plan.stderr, f"dry run: {plan.stderr}")
            self.step_check.check_nothing_happened()
        result = self.attempt(command, depth=depth)
        # The steps during a status are those of an interrupted command, which the supervisor continues.
        if result.returncode == 0 and words[0] != "status":
            self.step_check.check_success()
            if words[0] == "up" or words[:2] == ["units", "install"]:
                self.step_check.unfinished.clear()
        else:
            self.step_check.check_unfinished()
        return result

    def tern(self, command: str, waiting: tuple[str, ...] = ()) -> None:
        """Runs a command until it succeeds. `waiting` are the refused commands whose advice it is."""
        followed: list[str] = []
        deadline = time.monotonic() + LOCK_SECONDS
        while not self.is_obsolete(command):
            result = self.checked_attempt(command, depth=len(waiting))
            if result.returncode == 0:
                return
            words = shlex.split(command)
            message = refusal(result)
            if STATUS_ADVICE in message:
                message += f" {remedy_in_status()}"
            advised = [advice for advice in ADVISED_COMMAND.findall(message)
                       if advice not in (*waiting, *followed, command)]
            # While an unknown member is the cause, no other advice can help.
            advised.sort(key=lambda advice: not advice.startswith(REMOVE_UNKNOWN_MEMBER))
            drop_ins = [path for path in self.drop_ins if path in message]
            ca_flags = [flag for flag in CA_FLAGS if flag in message and flag not in words]
            if BUSY in message:
                require(time.monotonic() < deadline, "the other operator's lock does not end")
                time.sleep(3)
            elif drop_ins and "remove" in message:
                shell(self.drop_ins.pop(drop_ins[0]), f"rm {drop_ins[0]}; systemctl daemon-reload")
            elif "give --yes" in message and "--yes" not in words and words[0] not in CONFIRMED:
                command += " --yes"
            elif advised:
                followed.append(advised[0])
                if advised[0] == "restore FILE":
                    self.fetch_backup(message)
                self.tern(advised[0], (*waiting, command))
            elif ca_flags and "c.yaml" in words:
                command += f" {ca_flags[0]}"
            elif "--learner" in message:
                self.tern(f"{command} --learner", waiting)
                command = f"promote {words[1]}"
            elif "--force" in message and "--force" not in words:
                command += " --force"
            elif waiting and any(advice in waiting for advice in ADVISED_COMMAND.findall(message)):
                # It has done its part. The refused command must now work, because no advice is followed twice.
                return
            else:
                raise Failure("a dead end: the refusal has no advice that works")

    def is_obsolete(self, command: str) -> bool:
        """Whether advice has removed the command's member, or all the others."""
        verb, name, *_ = command.split()
        others = set(self.site.members) - {name}
        if verb == "restart":
            return name not in self.site.members
        return verb in ("remove", "replace") and (name not in self.site.members or not others)

    def note_success(self, words: list[str]) -> None:
        site = self.site
        if any(flag in words for flag in CA_FLAGS):
            self.ca_changes += 1
            site.look()
            if len(site.members) < 3:
                self.running_after_ca_change |= {(member.name, member.pid) for member in site.running}
        elif words[0] == "add":
            require(site.discover(words[1]), f"{words[1]} has no unit")
        elif words[0] in ("remove", "replace"):
            self.wiped.discard(words[1])
            if words[0] == "remove":
                del site.members[words[1]]
        elif words[0] == "upgrade":
            self.store = words[3]
        elif words[0] in ("restore", "force-new-cluster"):
            require(len(site.reachable) == len(site.members) or "--force" in words, "a restore dropped a host unasked")
            site.members = {member.name: member for member in site.reachable}
            if words[0] == "restore":
                content = pathlib.Path(words[1]).read_bytes()
                self.acknowledged = {key.decode() for key in re.findall(rb"written-\d{3}", content)}
            else:
                survivors = set(site.members) - self.wiped if words[1] == "@all" else {words[1]}
                self.acknowledged -= set.intersection(*(self.missed.get(name, set()) for name in survivors))
            self.wiped.clear()
            self.missed.clear()

    def fetch_backup(self, advice: str) -> None:
        """Writes FILE, from a survivor if one serves, and otherwise from the timer."""
        self.site.look()
        for member in self.site.running:
            if run("ternctl", *member.client_flags, "snapshot", "save", "FILE").returncode == 0:
                return
        latest = f"{self.site.snapshots}/latest.db"
        require(latest in advice, "the advice does not name the timer's backup")
        for host in self.site.reachable_hosts:
            copy = ("cp", latest) if host == LOCAL else ("scp", f"{host}:{latest}")
            if run(*copy, "FILE").returncode == 0:
                return
        raise Failure("no backup is left")

    def write(self) -> str:
        self.writes += 1
        key = f"written-{self.writes:03}"
        eventually(lambda: self.site.etcdctl(self.site.running[0], "put", key, "value"))
        self.acknowledged.add(key)
        for name in set(self.site.members) - {member.name for member in self.site.running}:
            self.missed.setdefault(name, set()).add(key)
        return key

    def has_settings(self, member: Member) -> bool:
        """Whether the member's process has the flags and ports of the file."""
        entry = self.file.entries.get(member.name)
        has_ports = not entry or not entry.ports or entry.ports == member.ports
        return has_ports and f"--snapshot-count={self.file.snapshot_count}" in member.command.split()

    def may_trust_old_ca(self, member: Member) -> bool:
        """Whether the process may have old settings that its command line does not show."""
        return (member.name, member.pid) in self.running_after_ca_change
