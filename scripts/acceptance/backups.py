#!/usr/bin/env python3
"""The newest backup of a real systemd timer restores with etcd's own tool, whatever happens to the backups.

Run it under scripts/with-systemd, as scripts/accept backups does. Each scene restores latest.db with
etcdutl, starts etcd on the result, and reads the marker key that was written before the backup.
"""
import argparse
import collections
import contextlib
import json
import os
import pathlib
import re
import shlex
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
from collections.abc import Iterator

from cluster import ROOT, AcceptanceError, Cluster, eventually, refuse

UNITS = pathlib.Path("/run/systemd/system")
SERVICE = "tern-trial.backup.service"
TIMER = "tern-trial.backup.timer"
KEEP = 2
# The calls that separate the steps of a backup, under their names on any architecture.
STEP_CALLS = "/^(flock|fsync|rename.*|symlink.*|unlink.*)$"


def run(*words: object, check: bool = True) -> str:
    result = subprocess.run(list(map(str, words)), capture_output=True, text=True, timeout=300, check=False)
    if check and result.returncode != 0:
        raise AcceptanceError(f"{shlex.join(result.args)} failed: {result.stdout}{result.stderr}")
    return result.stdout.strip()


def require(condition: object, claim: str) -> None:
    if not condition:
        raise AcceptanceError(f"not true: {claim}")


@contextlib.contextmanager
def damaging_proxy(url: str) -> Iterator[str]:
    """The URL of a relay to a member that alters the marker key in the responses."""
    def relay(source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 20):
                target.sendall(data.replace(b"marker", b"marked"))
            target.shutdown(socket.SHUT_RDWR)

    def serve() -> None:
        with contextlib.suppress(OSError):
            while True:
                client = listener.accept()[0]
                member = socket.create_connection(("127.0.0.1", int(url.rsplit(":", 1)[1])))
                for ends in ((client, member), (member, client)):
                    threading.Thread(target=relay, args=ends, daemon=True).start()

    with socket.create_server(("127.0.0.1", 0)) as listener:
        threading.Thread(target=serve, daemon=True).start()
        yield f"http://127.0.0.1:{listener.getsockname()[1]}"
        listener.shutdown(socket.SHUT_RDWR)


class Trial:
    """Three members and their generated timer, with the backups on a small file system."""

    def __init__(self, programs: pathlib.Path, etcd: pathlib.Path, store: str) -> None:
        self.programs = programs
        self.etcd = etcd
        self.marker = 0
        self.restored: dict[bytes, int] = {}
        self.disk = pathlib.Path("/srv/trial/tern-backups")
        self.snapshots = self.disk / "snapshots"
        self.disk.mkdir(parents=True)
        run("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", self.disk)
        binary = etcd / "etcd" if store == "etcd" else programs / "ternd"
        pathlib.Path("/srv/trial.yaml").write_text(json.dumps({
            "apiVersion": "tern/v1", "kind": "Cluster", "name": "trial", "members": 3, "launcher": "systemd",
            "stateDirectory": "/srv/trial", "store": {"kind": store, "binary": str(binary)},
            "backups": {"every": "2s", "keep": KEEP},
        }))
        self.tern("up", "/srv/trial.yaml", "--timeout", "2m")
        unit = (UNITS / SERVICE).read_text().replace("\\\n", " ")
        self.command = shlex.split(re.findall(r"(?m)^ExecStart=(.*)", unit)[0])
        self.endpoints = re.findall(r"--endpoints=(\S+)", unit)[0].split(",")

    def tern(self, *words: str) -> str:
        return run(self.programs / "tern", *words)

    def etcdctl(self, endpoint: str, *words: str, check: bool = True) -> str:
        return run(self.etcd / "etcdctl", "--command-timeout=20s", "--endpoints", endpoint, *words, check=check)

    def write(self) -> None:
        self.marker += 1
        eventually("a write", lambda: self.etcdctl(self.endpoints[-1], "put", "marker", str(self.marker), check=False))

    def files(self) -> list[str]:
        return sorted(path.name for path in self.snapshots.glob("backup-*.db"))

    def restored_marker(self, path: pathlib.Path | None = None) -> int:
        """The marker that etcd serves from a backup, by default from the newest."""
        path = path or self.snapshots / "latest.db"
        content = path.read_bytes()
        if content not in self.restored:
            flags = ["--heartbeat-interval=20", "--election-timeout=200"]
            with tempfile.TemporaryDirectory(dir="/srv") as place, \
                    Cluster(str(self.etcd / "etcd"), place, flags=flags) as cluster:
                member = cluster.members[0]
                run(self.etcd / "etcdutl", "snapshot", "restore", path, "--data-dir", member.data, "--name", member.name,
                    "--initial-cluster", cluster.initial, "--initial-advertise-peer-urls", member.peer)
                cluster.start()
                self.restored[content] = int(self.etcdctl(member.client, "get", "marker", "--print-value-only") or 0)
        return self.restored[content]

    def await_timer(self) -> None:
        """Lets the timer back up a new marker, and leaves it stopped."""
        self.write()
        run("systemctl", "start", TIMER)
        # The first one may have begun before the write.
        for _ in range(2):
            newest = self.files()[-1:]
            eventually("the timer makes a backup", lambda known=newest: self.files()[-1:] != known, 60)
        run("systemctl", "stop", TIMER)
        eventually("the service ends", lambda: run("systemctl", "is-active", SERVICE, check=False) != "activating")
        require(self.restored_marker() == self.marker, "the timer's newest backup has the last write")

    def service(self, command: list[str]) -> str:
        """Runs the generated service once with a command line, and returns systemd's result."""
        drop_in = UNITS / f"{SERVICE}.d"
        drop_in.mkdir()
        line = shlex.join(command).replace("$", "$$")
        (drop_in / "trial.conf").write_text(f"[Service]\nExecStart=\nExecStart={line}\nStandardError=truncate:/srv/errors\n")
        run("systemctl", "daemon-reload")
        run("systemctl", "start", SERVICE, check=False)
        result = run("systemctl", "show", "--value", "--property=Result", SERVICE)
        shutil.rmtree(drop_in)
        run("systemctl", "daemon-reload")
        return result

    def through(self, *endpoints: str) -> list[str]:
        return [re.sub(r"^--endpoints=.*", f"--endpoints={','.join(endpoints)}", word) for word in self.command]

    def expect_failure(self, command: list[str], reason: str) -> None:
        def state() -> object:
            return self.files(), self.restored_marker(), (self.disk / "backup.prom").read_text()

        before = state()
        require(self.service(command) == "exit-code", f"the service fails ({reason})")
        errors = pathlib.Path("/srv/errors").read_text()
        require(reason in errors, f"{errors!r} says {reason!r}")
        require(state() == before, "a failure changes neither the backups nor the metrics")

    def expect_tidy(self) -> None:
        others = sorted(set(os.listdir(self.snapshots)) - set(self.files()))
        require(others == ["latest.db", "series.json", "series.lock"], f"{others} has no leftover")
        require(len(self.files()) == KEEP, f"{self.files()} are {KEEP} files")
        paths = [self.snapshots, *self.snapshots.glob("*.db")]
        require(all(path.stat().st_mode & 0o077 == 0 for path in paths), "only the owner can read the backups")


def timer(trial: Trial) -> None:
    require(run("systemctl", "is-active", TIMER, check=False) == "active", "tern up starts the timer")
    trial.await_timer()
    trial.expect_tidy()


def kills(trial: Trial) -> None:
    """Kills the backup before each of its calls that lock, sync, rename, link or delete."""
    strace = ["/usr/bin/strace", "--follow-forks", "--quiet=all", f"--trace={STEP_CALLS}"]
    require(trial.service([*strace, *trial.command]) == "success", "a traced backup succeeds")
    calls = collections.Counter(re.findall(r"(?m)^(?:\[pid +\d+\] )?(\w+)\(", pathlib.Path("/srv/errors").read_text()))
    outcomes: collections.Counter[str] = collections.Counter()
    for call, count in calls.items():
        for number in range(1, count + 1):
            before = trial.restored_marker()
            trial.write()
            result = trial.service([*strace, f"--inject={call}:signal=KILL:when={number}", *trial.command])
            # strace counts per thread. One thread does all steps from the verification to the deletions.
            if result == "success" and number > 1:
                break
            require(result == "signal", f"the backup is killed at {call} {number}")
            after = trial.restored_marker()
            require(after in (before, trial.marker), f"the newest backup restores after a kill at {call} {number}")
            require(len(trial.files()) >= KEEP, "a kill costs no backup")
            outcomes["old" if after == before else "new"] += 1
            run("systemctl", "start", SERVICE)
            trial.expect_tidy()
    require(len(outcomes) == 2, "kills came both before and after the new backup was in place")
    print(f"  {outcomes['old']} kills left the earlier backup as the newest, and {outcomes['new']} the new one")
    trial.await_timer()


def full_disk(trial: Trial) -> None:
    """There is no room at all, room for a part of the snapshot, and room for the snapshot but not its record."""
    # The snapshots of etcd's members differ in size.
    command = trial.through(trial.endpoints[0])
    require(trial.service(command) == "success", "a backup succeeds while there is room")
    filler = trial.disk / "filler"
    for room in (0, 8192, (trial.snapshots / "latest.db").stat().st_size):
        filler.write_bytes(bytes((shutil.disk_usage(trial.disk).free - room) // 4096 * 4096))
        trial.expect_failure(command, "No space left on device")
        filler.unlink()
    trial.await_timer()
    trial.expect_tidy()


def damage(trial: Trial) -> None:
    """A snapshot is damaged on its way, and a backup on the disk."""
    trial.write()
    with damaging_proxy(trial.endpoints[0]) as proxy:
        trial.expect_failure(trial.through(proxy), "SHA-256")
    intact, damaged = (trial.snapshots / name for name in trial.files())
    damaged.write_bytes(damaged.read_bytes().replace(b"marker", b"marked"))
    run("systemctl", "start", SERVICE)
    require(intact.exists(), "a damaged backup does not displace an intact one")
    require(trial.restored_marker() == trial.marker, "the next backup restores")
    damaged.with_suffix(".db.damaged").unlink()


def two_at_once(trial: Trial) -> None:
    """The service starts while a slow backup by hand is half done."""
    trial.write()
    before = trial.files()
    slowly = ["strace", "--follow-forks", "--output=/dev/null", "--trace=fsync", "--inject=fsync:delay_enter=1s"]
    with subprocess.Popen([*slowly, *trial.command], stdout=subprocess.DEVNULL) as other:
        eventually("the first backup begins", lambda: list(trial.snapshots.glob("*.part")))
        require(trial.service(trial.command) == "success", "the second backup succeeds")
    require(other.returncode == 0, "the first backup succeeds")
    require("Waiting for another backup" in pathlib.Path("/srv/errors").read_text(), "the two overlapped")
    require(set(before).isdisjoint(trial.files()), "each made a file")
    for name in trial.files():
        require(trial.restored_marker(trial.snapshots / name) == trial.marker, f"{name} restores")
    trial.expect_tidy()


def isolation(trial: Trial) -> None:
    """The first endpoint is an isolated former leader, which still answers clients."""
    trial.tern("move-leader", "n1")
    trial.tern("isolate", "n1")
    trial.await_timer()
    stale = trial.etcdctl(trial.endpoints[0], "get", "marker", "--consistency=s", "--print-value-only")
    require(int(stale) < trial.marker, "the isolated member is behind")
    trial.expect_failure(trial.through(trial.endpoints[0]), "no member sent a valid, up-to-date snapshot")
    trial.tern("heal")


def restore(trial: Trial) -> None:
    """After tern restore, the timer goes on beside the earlier backups."""
    before = trial.files()
    expected = trial.restored_marker()
    trial.write()
    trial.tern("restore", "@latest")
    served = trial.etcdctl(trial.endpoints[0], "get", "marker", "--print-value-only")
    require(int(served) == expected, "the cluster serves the newest backup")
    trial.await_timer()
    require(set(before) < set(trial.files()), "the backups from before the restore stay")


def packaged_units(trial: Trial) -> None:
    shutil.copy(trial.programs / "ternctl", "/srv/ternctl")
    packaged = ROOT / "packaging/systemd"
    run("systemd-sysusers", packaged / "sysusers.conf")
    service = (packaged / "ternd-backup.service.template").read_text().format(program="/srv/ternctl")
    (UNITS / "ternd-backup.service").write_text(service)
    (UNITS / "ternd-backup.timer").write_text((packaged / "ternd-backup.timer").read_text() + "[Timer]\nOnActiveSec=1\n")
    pathlib.Path("/etc/default/ternd-backup").write_text(f"ETCDCTL_ENDPOINTS={','.join(trial.endpoints)}\n")
    trial.write()
    run("systemctl", "start", "ternd-backup.timer")
    home = pathlib.Path("/var/lib/tern-backup")
    eventually("the packaged timer makes a backup", (home / "backup.prom").exists)
    require(trial.restored_marker(home / "snapshots/latest.db") == trial.marker, "its backup restores")
    nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
    require("tern_backup_timestamp_seconds" in run(*nobody, "cat", home / "backup.prom"), "others can read its metrics")
    run(*nobody, "test", "!", "-r", home / "snapshots/latest.db")


def removal(trial: Trial) -> None:
    run("systemctl", "start", TIMER)
    trial.tern("down", "trial")
    require(run("systemctl", "is-active", TIMER, check=False) != "active", "tern down stops the timer")
    require(not list(UNITS.glob("tern-trial*")), "tern down removes the units")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("store", choices=["etcd", "tern"])
    parser.add_argument("programs", type=pathlib.Path, help="the directory of tern, ternd and ternctl")
    parser.add_argument("etcd", type=pathlib.Path, help="the directory of etcd, etcdctl and etcdutl")
    options = parser.parse_args()
    if b"container=tern" not in pathlib.Path("/proc/1/environ").read_bytes().split(b"\0"):
        refuse("this changes units and mounts, so run it under scripts/with-systemd", 64)
    os.environ["XDG_STATE_HOME"] = "/srv/state"
    try:
        trial = Trial(options.programs.resolve(), options.etcd.resolve(), options.store)
        for scene in (timer, full_disk, damage, two_at_once, isolation, kills, restore, packaged_units, removal):
            scene(trial)
            print(f"{options.store}: {scene.__name__.replace('_', ' ')}: passed", flush=True)
    except AcceptanceError as error:
        print(run("journalctl", "--lines=20", "--unit=*backup*", check=False), file=sys.stderr)
        refuse(str(error), 1)


if __name__ == "__main__":
    main()
