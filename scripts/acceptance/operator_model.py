"""An operator who runs commands, follows the advice of every refusal, and knows what must be true afterwards."""
import json
import pathlib
import re
import shlex

from operator_site import LOCAL, Failure, Site, eventually, require, run, shell

ADVISED_COMMAND = re.compile(
    r"tern (up c|units install \S+?(?=[,;]|$)|(?:remove|replace|restart) n\d+|restore FILE|upgrade @all --store \w+)")
CONFIRMED = {"add", "promote", "remove", "replace", "restore", "upgrade", "backup"}
PROGRAMS = {"etcd": "etcd", "tern": "ternd"}


class Operator:
    def __init__(self, site: Site, store: str) -> None:
        self.site = site
        # The store that must run, and the contents of the cluster file.
        self.store = store
        self.file_store = store
        self.file_members: dict[str, dict[str, str]] = {}
        self.snapshot_count = 5000
        self.keep = 2
        self.acknowledged: set[str] = set()
        self.wiped: set[str] = set()
        self.writes = 0
        self.refusals = 0

    def describe(self, name: str, host: str) -> None:
        place = {} if host == LOCAL else {"host": host, "address": f"10.77.0.{host.removeprefix('host')}"}
        self.file_members[name] = {"name": name, **place}

    def write_file(self) -> None:
        pathlib.Path("c.yaml").write_text(json.dumps({
            "apiVersion": "tern/v1", "kind": "Cluster", "name": "c",
            "store": {"kind": self.file_store, "flags": {"snapshot-count": self.snapshot_count}},
            "systemd": {"restartDelay": "1s", "startLimitBurst": 0},
            "backups": {"every": "8s", "keep": self.keep},
            "members": list(self.file_members.values()),
        }))

    def tern(self, command: str, waiting: tuple[str, ...] = ()) -> None:
        """Runs a command until it succeeds. `waiting` are the refused commands whose advice it is."""
        followed: list[str] = []
        while not self.is_obsolete(command):
            words = shlex.split(command)
            result = run("tern", *words, *(["--yes"] if words[0] in CONFIRMED else []))
            print(f"{'  ' * (len(waiting) + 1)}tern {command}: {result.returncode}", flush=True)
            if result.returncode == 0:
                self.note_success(words)
                return
            message = " ".join(result.stderr.rpartition("tern: ")[2].split())
            print(f"      {message}", flush=True)
            self.refusals += 1
            require(result.returncode in (3, 64), f"tern {command} failed: {result.stdout}")
            require(not re.search(r"down \S+ -v", message), "the advice deletes the data")
            advised = [advice for advice in ADVISED_COMMAND.findall(message)
                       if advice not in (*waiting, *followed, command)]
            if advised:
                followed.append(advised[0])
                if advised[0] == "restore FILE":
                    self.fetch_backup(message)
                self.tern(advised[0], (*waiting, command))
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
        return verb in ("remove", "replace") and (name not in self.site.members or not others)

    def note_success(self, words: list[str]) -> None:
        site = self.site
        if words[0] == "add":
            require(site.discover(words[1]), f"{words[1]} has no unit")
        elif words[0] in ("remove", "replace"):
            self.wiped.discard(words[1])
            if words[0] == "remove":
                del site.members[words[1]]
        elif words[0] == "upgrade":
            self.store = words[3]
        elif words[0] == "restore":
            require(len(site.reachable) == len(site.members) or "--force" in words, "a restore dropped a host unasked")
            site.members = {member.name: member for member in site.reachable}
            self.wiped.clear()
            content = pathlib.Path(words[1]).read_bytes()
            self.acknowledged = {key.decode() for key in re.findall(rb"written-\d{3}", content)}

    def fetch_backup(self, advice: str) -> None:
        """Writes FILE, from a survivor if one serves, and otherwise from the timer."""
        self.site.look()
        for member in self.site.running:
            if run("ternctl", "--endpoints", member.url, "--command-timeout=5s", "snapshot", "save", "FILE").returncode == 0:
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
        return key

    def has_settings(self, command: str) -> bool:
        return f"--snapshot-count={self.snapshot_count}" in command.split()

    def check_data(self) -> None:
        """Without a quorum nothing can be read, and a later step checks the same keys."""
        site = self.site
        site.look()
        for member in site.running:
            require(member.name not in self.wiped, f"{member.name} was started without its data")
            program = member.command.partition(" ")[0]
            require(program.endswith("/" + PROGRAMS[self.store]), f"{member.name} runs {program}")
            if site.has_quorum:
                keys = site.keys(member)
                require(keys == self.acknowledged, f"{member.name} differs in {keys ^ self.acknowledged}")
                require(site.listed_members(member) == set(site.members), f"{member.name} lists other members")

    def check_status(self) -> None:
        site = self.site
        result = run("tern", "status", "c", "-o", "json")
        require(result.returncode == 0, f"tern status: {result.stderr}")
        status = json.loads(result.stdout)
        hosts = site.look()
        warnings = [*status.get("unitWarnings", []), *status.get("conflicts", []), status.get("backupWarning", "")]

        def warns_if(is_true: bool, pattern: str) -> None:
            is_said = any(re.search(pattern, warning) for warning in warnings)
            require(is_said == is_true, f"'{pattern}' is {is_true}, but the status says {warnings}")

        shown = {member["process"]["member"]: member["process"] for member in status["members"]}
        require(set(shown) == set(site.members), f"the status lists {sorted(shown)}")
        for member in site.members.values():
            warns_if(member.host in site.lost, f"{member.host} cannot be reached")
        for member in site.reachable:
            host = hosts[member.host]
            place = "" if member.host == LOCAL else f" on {member.host}"
            has_file = member.unit in host.unit_files
            require(shown[member.name].get("unitPID", 0) == member.pid, f"the status has {shown[member.name]}")
            warns_if(not host.is_timer_active, f"timer{place} is stopped")
            warns_if(not host.is_enabled, f"on {member.host} do not start at boot")
            warns_if(not has_file, f"{member.unit} .* is missing")
            warns_if(member.name in self.wiped, rf"data of [n\d, ]*\b{member.name}\b")
            if has_file:
                warns_if(bool(member.pid) and not self.has_settings(member.command), f"{member.name} .* old settings")
        if status["leader"] in site.members:
            require(site.members[status["leader"]].host not in site.lost, "the status names a lost leader")
        if site.has_quorum:
            leader = site.members.get(status["leader"])
            require(leader and site.leads(leader), f"the status names the leader '{status['leader']}'")

    def check_converged(self) -> None:
        """What must hold as soon as tern up or tern units install has succeeded."""
        site = self.site
        for name, host in site.look().items():
            units = sorted(member.unit for member in site.members.values() if member.host == name)
            require(sorted(host.unit_files) == units, f"{name} has the units {host.unit_files}")
            require(host.is_timer_active == bool(units), f"the timer on {name} is wrong for the members {units}")
            if units:
                require(host.is_enabled, f"{name} does not start at boot")
                shell(name, f"systemctl show -p ExecStart tern-c.backup.service | grep -q -e '--keep={self.keep} '")
        for member in site.members.values():
            require(member.pid, f"{member.name} is down")
            # One or two members cannot restart without losing the quorum.
            require(len(site.members) < 3 or self.has_settings(member.command), f"{member.name} has old settings")

    def check_backups(self, key: str) -> None:
        for host in sorted({member.host for member in self.site.members.values()}):
            shell(host, f"grep -q {key} {self.site.snapshots}/latest.db")
