"""Data move between etcd and ternd, both ways, and nothing is lost.

Beside each version of etcd:

snapshots    A snapshot of ternd with many keys, users and leases is restored by etcd's own tool into etcd, which
             adds to it; a snapshot of that is restored by ternctl into ternd. Both times HashKV, users and leases
             are what they were, and the restore of ternctl stays small.
directories  Three members of etcd become three ternd on their own directories, one after the other under load, and
             etcd again. Of each three, one is stopped and two are killed.
"""
import argparse
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import time
import urllib.request

from cluster import ROOT, AcceptanceError, Cluster, eventually, find, refuse
from ledger import Judge, Writer
from storeclient import Client, varint

RESTORE_MEGABYTES_MAX = 80
LEASES = 50
ROOT_USER = "--user=root:secret"


def run(*command):
    """What a command printed; it has to succeed."""
    result = subprocess.run([str(word) for word in command], stdin=subprocess.DEVNULL, capture_output=True,
                            text=True, timeout=240)
    if result.returncode != 0:
        raise AcceptanceError(f"{' '.join(map(str, command))} ended with {result.returncode}: {result.stderr[-600:]}")
    return result.stdout


class Programs:
    """Ours, and those of one version of etcd."""

    def __init__(self, folder, version):
        self.version = version
        self.ternd, self.ternctl = (find(f"{folder}/{name}") for name in ("ternd", "ternctl"))
        self.etcd = find({"3.4": "etcd", "3.5": "etcd-3.5"}[version])
        self.etcdctl = pathlib.Path(self.etcd).with_name("etcdctl")
        self.etcdutl = self.etcdctl if version == "3.4" else self.etcdctl.with_name("etcdutl")

    def ask(self, member, *words):
        return run(self.etcdctl, f"--endpoints={member.endpoint}", "--command-timeout=120s", "--dial-timeout=60s",
                   *words)


def field(number, data):
    return bytes([number << 3 | 2]) + varint(len(data)) + data


def fill(programs, member, keys):
    """Keys with a history and a compaction, some of them leased, and users who have to log in."""
    client = Client(member.endpoint)
    for lease in range(1, LEASES + 1):
        client.grant(lease, 3_000 + lease)
    # As bytes: Python's message classes would take longer than the stores.
    txn = client.channel.unary_unary("/etcdserverpb.KV/Txn")
    for first in range(0, keys, 2_000):
        puts = (field(1, b"k/%08d" % number) + field(2, b"%064d" % number)
                + (b"\x18" + varint(1 + number // 1_000 % LEASES) if number % 1_000 == 0 else b"")
                for number in range(first, min(keys, first + 2_000)))
        client.call(txn, b"".join(field(2, field(2, put)) for put in puts), 120)
    for number in range(40):
        revision = client.put(b"history/%d" % (number % 7), b"%d" % number).header.revision
    client.delete(b"history/3")
    client.compact(revision - 10, timeout=120)
    client.close()
    for words in ("user add root:secret", "role add root", "user grant-role root root", "role add readers",
                  "role grant-permission readers read k/ --prefix", "user add anna:hers",
                  "user grant-role anna readers", "auth enable"):
        programs.ask(member, *words.split())


def state(programs, member):
    """What a snapshot has to carry over."""
    def ask(*words):
        return json.loads(programs.ask(member, ROOT_USER, "-w", "json", *words))

    hashed = ask("endpoint", "hashkv")[0]["HashKV"]
    leases = sorted(programs.ask(member, ROOT_USER, "lease", "list").splitlines()[1:])
    lived = [ask("lease", "timetolive", "--keys", lease) for lease in (leases[0], leases[-1])]
    return {
        "HashKV": (hashed["hash"], hashed["header"]["revision"], hashed["compact_revision"]),
        "keys": ask("get", "k/", "--prefix", "--limit=1")["count"],
        "users": ask("user", "list")["users"],
        "rights": ask("role", "get", "readers")["perm"],
        "what a user reads": programs.ask(member, "--user=anna:hers", "get", "k/00000001"),
        "leases": leases,
        "leased keys": [(lease["granted-ttl"], sorted(lease["keys"] or [])) for lease in lived],
    }


def differences(what, before, after):
    return [f"{what}: {name} {before[name]} became {after[name]}" for name in before if before[name] != after[name]]


def restoring(tool, backup, cluster):
    member = cluster.members[0]
    return [tool, "snapshot", "restore", backup, f"--name={member.name}", f"--data-dir={member.data}",
            f"--initial-cluster={cluster.initial}", f"--initial-advertise-peer-urls={member.peer}"]


def peak_megabytes(command):
    """Runs a command and returns the most memory that it had, as far as a look every 5 ms shows."""
    peak = 0
    with subprocess.Popen([str(word) for word in command], stderr=subprocess.PIPE, text=True) as process:
        # Not by its resource usage, which counts what this process had when it forked.
        while process.poll() is None:
            for line in pathlib.Path(f"/proc/{process.pid}/status").read_text().splitlines():
                if line.startswith("VmHWM:"):
                    peak = int(line.split()[1]) / 1024
            time.sleep(0.005)
        if process.returncode != 0:
            raise AcceptanceError(f"{command[0]} ended with {process.returncode}: {process.stderr.read()}")
    return peak


def save_ours(programs, directory, keys):
    """A snapshot of ternd, and what is in it."""
    backup = directory / "of-ternd.db"
    with Cluster(programs.ternd, directory / "first", flags=["--max-txn-ops=2000"]) as cluster:
        member = cluster.start().members[0]
        fill(programs, member, keys)
        run(programs.ternctl, f"--endpoints={member.endpoint}", ROOT_USER, "snapshot", "save", backup)
        return backup, state(programs, member)


def snapshots(programs, directory, ours, saved):
    theirs = directory / "of-etcd.db"
    with Cluster(programs.etcd, directory / "etcd") as cluster:
        run(*restoring(programs.etcdutl, ours, cluster))
        member = cluster.start().members[0]
        problems = differences("in etcd", saved, state(programs, member))
        for words in ("put k/more 1", "del k/00000002", "user add ben:his", "lease grant 4000"):
            programs.ask(member, ROOT_USER, *words.split())
        saved = state(programs, member)
        programs.ask(member, ROOT_USER, "snapshot", "save", theirs)
    for backup in (ours, theirs):
        said = [run(tool, "snapshot", "status", backup, "-w", "json") for tool in (programs.etcdutl, programs.ternctl)]
        # etcdutl counts live keys only from 3.6 on.
        if any(json.loads(said[0])[name] != json.loads(said[1])[name] for name in ("hash", "revision", "totalSize")):
            problems.append(f"the status of {backup.name} is {said[0]} by etcd's tool and {said[1]} by ternctl")
    if json.loads(run(programs.ternctl, "util", "hashkv", theirs, "-w", "json"))["hash"] != saved["HashKV"][0]:
        problems.append("util hashkv of etcd's snapshot is not that member's HashKV")
    with Cluster(programs.ternd, directory / "ternd") as cluster:
        began = time.monotonic()
        peak = peak_megabytes(restoring(programs.ternctl, theirs, cluster))
        restored = time.monotonic()
        member = cluster.start().members[0]
        serving = time.monotonic()
        problems += differences("in ternd", saved, state(programs, member))
    if peak > RESTORE_MEGABYTES_MAX:
        problems.append(f"the restore took {peak:.0f} MB of memory")
    return problems, (f"{saved['keys']:,} keys both ways, HashKV, users and leases equal; ternctl restored "
                      f"{os.path.getsize(theirs) / 1e6:.0f} MB in {restored - began:.1f} s with {peak:.0f} MB of "
                      f"memory, and ternd served {serving - restored:.1f} s later")


def await_writes(writers, count=300):
    """Waits until every writer has had so many more writes acknowledged."""
    for writer, before in [(writer, len(writer.acknowledged)) for writer in writers]:
        eventually(f"writes through {writer.endpoint} go on", lambda: len(writer.acknowledged) >= before + count, 120)


def await_version(cluster, version):
    def shown(member):
        with urllib.request.urlopen(f"{member.client}/version", timeout=10) as answer:
            return json.load(answer)["etcdcluster"]

    for member in cluster.members:
        eventually(f"{member.name} behaves as {version}", lambda: shown(member) == f"{version}.0", 60)


def directories(programs, directory):
    def roll(binary, flags=(), between=lambda number, member: None):
        cluster.binary = binary
        for number, member in enumerate(cluster.members):
            member.kill() if number else member.stop()
            between(number, member)
            cluster.start_member(member, flags=flags)
            cluster.wait()
            await_writes(writers, 100)

    def migrate(member, *words):
        run(programs.ternctl, "util", "migrate", f"--data-dir={member.data}", *words)

    # Snapshots are made often, so that there are snapshot files, a database and a log with more in it.
    with Cluster(programs.etcd, directory, 3, ["--snapshot-count=400"]) as cluster:
        writers = Writer.start_on(cluster.start(), 3)
        try:
            await_writes(writers)
            # A downgrade goes one version back, so that from 3.6 there is none to 3.4.
            is_old = programs.version == "3.4"
            roll(programs.ternd, ["--compat-version=3.5"] if is_old else [],
                 lambda number, member: number == 1 and migrate(member, "--to=ternd"))
            await_version(cluster, "3.5" if is_old else "3.6")
            hashes = [Judge(cluster, writers).hashes()]
            run(programs.ternctl, f"--endpoints={cluster.endpoints}", "downgrade", "enable", programs.version)
            if is_old:
                # Members that show 3.5 wait for the older program, as etcd's do.
                roll(programs.ternd)
            await_version(cluster, programs.version)
            await_writes(writers, 100)
            roll(programs.etcd, between=lambda _, member: migrate(
                member, "--to=etcd", f"--target-version={programs.version}"))
        finally:
            Writer.finish(writers)
        judge = Judge(cluster, writers)
        problems, rows, _ = judge.check()
        hashes.append(judge.hashes())
    problems += [f"the members' hashes differ: {found}" for found in hashes if len(set(found.values())) != 1]
    return problems, f"three members to ternd and back: {rows:,} puts, none lost, none repeated, HashKV equal"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--keys", type=int, default=1_000_000)
    parser.add_argument("--programs", default=ROOT / ".build/release", help="the folder of ternd and ternctl")
    parser.add_argument("--etcd", nargs="+", choices=["3.4", "3.5"], default=["3.4", "3.5"])
    options = parser.parse_args()
    if options.keys < 3:
        parser.error("--keys takes at least 3")
    failed = False
    try:
        with tempfile.TemporaryDirectory(prefix="moving-") as name:
            directory = pathlib.Path(name)
            versions = [Programs(options.programs, version) for version in options.etcd]
            ours, saved = save_ours(versions[0], directory, options.keys)
            for programs in versions:
                place = directory / programs.version
                for trial in (lambda: snapshots(programs, place, ours, saved),
                              lambda: directories(programs, place / "three")):
                    began = time.monotonic()
                    problems, summary = trial()
                    failed = failed or bool(problems)
                    for line in problems[:20] or [f"{summary} ({time.monotonic() - began:.0f} s)"]:
                        print(f"moving: etcd {programs.version}: {line}", flush=True)
    except AcceptanceError as error:
        refuse(str(error))
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
