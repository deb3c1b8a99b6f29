"""The commands and accidents from which a sequence is drawn."""
import json
import os
import pathlib
import random
import signal
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from operator_model import Operator
from operator_site import LOCAL, STATE, UNITS, Member, eventually, require, run, shell


class Steps:
    def __init__(self, operator: Operator, generator: random.Random) -> None:
        self.operator = operator
        self.site = operator.site
        self.random = generator
        self.last_number = 3

    def draw(self) -> Callable[[], None]:
        site, operator = self.site, self.operator
        size = len(site.members)
        is_whole = len(site.running) == size
        steps = [self.up, self.down, self.change_flag, self.change_flag, self.change_backups, self.list_members,
                 self.reinstall, self.restore, self.stop_target, self.stop_timer, self.disable, self.delete_unit,
                 self.kill_supervisor]
        if size < 5:
            steps += [self.add, self.add_from_file]
        if size > 1:
            steps += [self.remove, self.replace]
        if operator.store == "etcd":
            steps += [self.upgrade, self.change_store]
        if site.running:
            steps += [self.stop_member, self.crash_member]
        if is_whole:
            steps += [self.break_backups]
        if is_whole and size > 2:
            steps += [self.interrupt_replacement, self.interrupt_change]
        if not operator.wiped:
            steps += [self.reboot]
        steps += [self.wipe]
        if len({member.host for member in site.reachable}) > 1:
            steps += [self.lose_hosts] * 3
        if site.lost:
            steps += [self.return_host] * 4
        return self.random.choice(steps)

    def any_member(self) -> Member:
        return self.random.choice(self.site.reachable)

    def new_name(self) -> str:
        self.last_number += 1
        return f"n{self.last_number}"

    def converge(self, command: str) -> None:
        """On a whole cluster, the command must keep the quorum and restart only what has changed."""
        members = list(self.site.members.values())
        is_whole = len(self.site.running) == len(members) and self.operator.store == self.operator.file_store
        current = {member.name: member.pid for member in members if self.operator.has_settings(member.command)}
        fewest = len(members)
        with ThreadPoolExecutor() as pool:
            result = pool.submit(self.operator.tern, command)
            while is_whole and not result.done():
                # One look alone could see two restarts that follow each other.
                fewest = min(fewest, max(sum(member.listens() for member in members) for _ in range(2)))
                time.sleep(0.05)
            result.result()
        self.operator.check_converged()
        if is_whole:
            require(fewest >= len(members) - 1 and fewest * 2 > len(members), f"only {fewest} members were up")
            require(all(self.site.members[name].pid == pid for name, pid in current.items()), "a needless restart")

    def apply_file(self) -> None:
        # A file without any of the cluster's members describes another cluster.
        if not set(self.operator.file_members) & {member.name for member in self.site.reachable}:
            self.describe_members()
        self.operator.write_file()
        self.converge(self.random.choice(["units install c.yaml", "up c.yaml"]))

    def describe_members(self) -> None:
        for member in self.site.members.values():
            self.operator.describe(member.name, member.host)

    # The operator's commands.

    def up(self) -> None:
        self.converge(self.random.choice(["up c", f"up c --store {self.operator.store}"]))

    def down(self) -> None:
        self.operator.tern("down c")
        hosts = self.site.look()
        require(not self.site.running, "a member runs after tern down")
        require(not any(host.is_timer_active for host in hosts.values()), "a timer runs after tern down")

    def change_flag(self) -> None:
        self.operator.snapshot_count += 1
        self.apply_file()

    def change_backups(self) -> None:
        self.operator.keep += 1
        self.apply_file()

    def change_store(self) -> None:
        self.operator.file_store = "tern"
        self.apply_file()

    def list_members(self) -> None:
        """Brings the file up to date. It keeps a lost host, so that the lab cleans it up on its return."""
        entries = self.operator.file_members
        self.operator.file_members = {name: entry for name, entry in entries.items() if entry.get("host") in self.site.lost}
        self.describe_members()
        self.operator.file_store = self.operator.store
        self.apply_file()

    def reinstall(self) -> None:
        self.operator.tern("units uninstall c")
        require(run("tern", "down", "c", "-v").returncode == 64, "tern down -v did not ask")
        self.site.look()
        self.converge("units install c")

    def add(self) -> None:
        self.operator.tern(f"add {self.new_name()}")

    def add_from_file(self) -> None:
        name = self.new_name()
        hosts = [member.host for member in self.site.members.values()]
        host = min(self.site.reachable_hosts, key=hosts.count)
        self.operator.describe(name, host)
        self.apply_file()
        self.operator.tern(f"add {name}")
        require(self.site.members[name].host == host, f"{name} is not on {host}")

    def remove(self) -> None:
        member = self.random.choice(list(self.site.members.values()))
        self.operator.tern(f"remove {member.name}")
        host = self.site.look().get(member.host)
        if host and not host.unit_files:
            require(not host.is_timer_active, f"{member.host} still takes backups")

    def replace(self) -> None:
        self.operator.tern(f"replace {self.random.choice(list(self.site.members))}")

    def upgrade(self) -> None:
        # The target @all means the running members.
        self.up()
        self.operator.tern("upgrade @all --store tern")

    def restore(self) -> None:
        self.operator.tern("backup saved.db")
        saved = set(self.operator.acknowledged)
        self.site.look()
        self.operator.write()
        self.operator.tern("restore saved.db")
        require(self.operator.acknowledged == saved, "the backup lacks acknowledged keys")

    # Accidents.

    def stop_target(self) -> None:
        shell(self.any_member().host, "systemctl stop 'tern-c[-.]*service' tern-c.backup.timer tern-c.target")

    def stop_timer(self) -> None:
        shell(self.any_member().host, "systemctl stop tern-c.backup.timer")

    def disable(self) -> None:
        shell(self.any_member().host, "systemctl disable tern-c.target")

    def delete_unit(self) -> None:
        member = self.any_member()
        shell(member.host, f"systemctl stop {member.unit}; rm -f {UNITS}/{member.unit}; systemctl daemon-reload")

    def stop_member(self) -> None:
        member = self.random.choice(self.site.running)
        shell(member.host, f"systemctl stop {member.unit}")

    def crash_member(self) -> None:
        member = self.random.choice(self.site.running)
        shell(member.host, f"kill -9 {member.pid}")
        eventually(lambda: shell(member.host, f"systemctl show --value -p MainPID {member.unit} | grep -vxE '0|{member.pid}'"))

    def wipe(self) -> None:
        member = self.any_member()
        shell(member.host, f"systemctl stop {member.unit}; rm -rf {member.data}/member")
        self.operator.wiped.add(member.name)

    def reboot(self) -> None:
        host = self.any_member().host
        if host == LOCAL:
            self.kill_supervisor()
        shell(host, """systemctl kill -s KILL 'tern-c-*'; systemctl stop 'tern-*'; rm -rf /run/tern-*
            if systemctl is-enabled tern-c.target; then systemctl start --no-block tern-c.target; sleep 2; fi""")

    def kill_supervisor(self) -> None:
        record = pathlib.Path(f"{STATE}/tern/clusters/c/supervisor.json")
        os.kill(json.loads(record.read_text())["supervisor"]["pid"], signal.SIGKILL)

    def interrupt(self, *command: str) -> None:
        with subprocess.Popen(["tern", *command], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            time.sleep(self.random.uniform(0.3, 4))
            process.kill()
        self.operator.tern("status c")
        self.kill_supervisor()

    def interrupt_replacement(self) -> None:
        self.interrupt("replace", self.any_member().name, "--yes")
        self.operator.tern("up c")
        self.operator.check_converged()

    def interrupt_change(self) -> None:
        self.operator.snapshot_count += 1
        self.describe_members()
        self.operator.write_file()
        self.interrupt("units", "install", "c.yaml")
        self.operator.tern("units install c.yaml")
        self.operator.check_converged()

    def break_backups(self) -> None:
        """The disk of the backups turns read-only for a while, and a new supervisor must know."""
        self.up()
        host, path = self.any_member().host, self.site.snapshots
        eventually(lambda: shell(host, f"mount --bind -o ro {path} {path}"))
        eventually(lambda: shell(host, "systemctl is-failed tern-c.backup.service"))
        self.kill_supervisor()
        eventually(lambda: require("backup" in run("tern", "status", "c").stdout, "the status hides failing backups"))
        shell(host, f"umount --lazy {path}")

    def lose_hosts(self) -> None:
        hosts = sorted({member.host for member in self.site.reachable})
        for host in self.random.sample(hosts, self.random.randrange(1, len(hosts))):
            shell(LOCAL, f"ip link set {host} down; ip neighbour flush dev br0")
            self.site.lost.add(host)

    def return_host(self) -> None:
        host = self.random.choice(sorted(self.site.lost))
        shell(LOCAL, f"ip link set {host} up")
        self.site.lost.remove(host)
        eventually(lambda: shell(host, "true"))
