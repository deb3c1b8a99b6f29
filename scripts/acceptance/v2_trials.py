#!/usr/bin/env python3
"""The v2 API through hard times.

    v2_trials.py kills [STORE]    kill -9 of a follower, the leader or all under writes; at last one goes on alone
    v2_trials.py mixed [STORE]    beside etcd 3.4 and 3.5, by log and by snapshot; beside an earlier ternd

Exit status: 0 holds, 1 does not, 3 the tool itself failed.
"""
import argparse
import http.client
import itertools
import pathlib
import random
import re
import subprocess
import tempfile
import threading
import time

from cluster import AcceptanceError, Cluster, eventually, find, refuse
from v2client import Request

FLAGS = ["--enable-v2", "--heartbeat-interval=50", "--election-timeout=500", "--snapshot-count=200"]
SHORT_LOG = ["--snapshot-catchup-entries=20"]
BROKEN = (OSError, http.client.HTTPException)


def demand(holds, what):
    if not holds:
        refuse(f"violated: {what}", 1)


def ask(member, method, key, **form):
    """The status and the body."""
    request = Request(member, method, f"/v2/keys/{key}", form or None)
    return request.status, request.json()


def done(member, method, key, **form):
    """The body of a request that is repeated while the cluster has no leader."""
    def attempt():
        status, body = ask(member, method, key, **form)
        demand(status < 300 or status == 500, f"{method} {key} at {member.name}: {body}")
        return status < 300 and body

    return eventually(f"{method} {key} at {member.name}", attempt)


def leader(cluster):
    return eventually("a leader", lambda: next((
        member for member in cluster.members if member.running
        and Request(member, "GET", "/v2/stats/self").json()["state"] == "StateLeader"), None))


def alike(members, key):
    """What all members say to a GET, seconds that are left apart."""
    said = []
    for member in members:
        done(member, "GET", "?quorum=true")
        request = Request(member, "GET", f"/v2/keys/{key}")
        said.append((request.status, request.response.headers["X-Etcd-Index"], re.sub(r',"ttl":-?\d+', "", request.text())))
    demand(len(set(said)) == 1, f"members differ about {key}: {[(*one[:2], one[2][-300:]) for one in said]}")
    return said[0][2]


def agree(members):
    """A TTL that expires, watches by index and a compare-and-swap come out the same on all members."""
    made = done(members[0], "PUT", "brief", value="x", ttl=1)["node"]["modifiedIndex"]
    expiry = f"brief?wait=true&waitIndex={made + 1}"
    demand(ask(members[-1], "GET", expiry)[1]["action"] == "expire", "a key does not expire")
    alike(members, expiry)
    demand('"errorCode":100' in alike(members, "brief"), "an expired key is there")
    for back in (1, 20, 990, 1_500):
        alike(members, f"?wait=true&recursive=true&waitIndex={max(1, made - back)}")
    index = done(members[0], "PUT", "swapped", value="0")["node"]["modifiedIndex"]
    statuses = [ask(member, "PUT", "swapped", value=member.name, prevIndex=index)[0] for member in members]
    demand(statuses == [200] + [412] * (len(members) - 1), f"compare-and-swap at each member in turn: {statuses}")
    return alike(members, "?recursive=true&sorted=true")


class Load:
    """Clients that append to a queue, count by compare-and-swap, and leave keys to expire."""

    def __init__(self, cluster):
        self.cluster, self.ends = cluster, threading.Event()
        self.appended, self.sent, self.counted, self.unknown = {}, set(), [], []
        self.names = itertools.count()
        done(cluster.members[0], "PUT", "counter", value=0)
        self.threads = [threading.Thread(target=self.run, args=(one,), daemon=True)
                        for one in (self.append, self.append, self.count, self.count, self.leave)]
        for thread in self.threads:
            thread.start()

    def run(self, step):
        while not self.ends.wait(0.005):
            try:
                step(random.choice(self.cluster.members))
            except BROKEN:
                pass

    def append(self, member):
        value = str(next(self.names))
        self.sent.add(value)
        status, body = ask(member, "POST", "queue", value=value)
        if status == 201:
            self.appended[value] = body["node"]["key"]

    def count(self, member):
        node = ask(member, "GET", "counter")[1]["node"]
        number = int(node["value"]) + 1
        self.unknown.append(number)
        status, _ = ask(member, "PUT", "counter", value=number, prevIndex=node["modifiedIndex"])
        if status in (200, 412):
            self.unknown.remove(number)
        if status == 200:
            self.counted.append(number)

    def leave(self, member):
        ask(member, "PUT", f"passing/{next(self.names)}", ttl=1)
        time.sleep(0.05)

    def judge(self):
        self.ends.set()
        for thread in self.threads:
            thread.join()
        self.cluster.wait()
        member = self.cluster.members[0]
        eventually("all TTLs end", lambda: "nodes" not in done(member, "GET", "passing?quorum=true")["node"])
        nodes = done(member, "GET", "queue?quorum=true")["node"]["nodes"]
        found = {node["value"]: node["key"] for node in nodes}
        demand(len(found) == len(nodes), "a write was repeated")
        demand(self.appended.items() <= found.items(), "an acknowledged write was lost, or has another key")
        demand(found.keys() <= self.sent, "a value was never written")
        last = int(done(member, "GET", "counter?quorum=true")["node"]["value"])
        demand(len(set(self.counted)) == len(self.counted), "two swaps of one value succeeded")
        demand(set(self.counted) <= set(range(1, last + 1)) <= {*self.counted, *self.unknown},
               f"the counter is {last} after {len(self.counted)} swaps")
        return f"{len(self.appended)} appends and {len(self.counted)} swaps acknowledged"


def installed(member):
    return len(re.findall("installed snapshot|applied snapshot|finished applying incoming snapshot",
                          member.log.read_text(errors="replace")))


def kills(options, work):
    draw = random.Random(options.seed)
    with Cluster(options.store, work, 3, FLAGS + SHORT_LOG) as cluster:
        cluster.start()
        load = Load(cluster)
        for cycle in range(options.cycles):
            time.sleep(draw.uniform(0.1, 1))
            first = leader(cluster)
            victims = [[first], [draw.choice([one for one in cluster.members if one is not first])], cluster.members][cycle % 3]
            for member in victims:
                member.kill()
            time.sleep(draw.uniform(0, 2))
            for member in victims:
                cluster.start_member(member)
            cluster.wait()
        said = load.judge()
        listing = agree(cluster.members)
        snapshots = sum(map(installed, cluster.members))
        cluster.kill()
        last = cluster.members[0]
        cluster.start_member(last, flags=["--force-new-cluster"])
        eventually("the last member serves", last.healthy)
        demand(alike([last], "?recursive=true&sorted=true") == listing, "--force-new-cluster changed the keys")
        agree([last])
        print(f"v2-kills: {options.cycles} cycles, {said}, {snapshots} snapshots received; holds")


def start(cluster, member, binary):
    cluster.binary = find(binary)
    is_etcd = "tern" not in cluster.binary.rpartition("/")[2]
    cluster.start_member(member, flags=[] if is_etcd else cluster.own_flags)


def fill(member, count):
    def some():
        for number in range(count // 8):
            done(member, "PUT", f"many/{number % 20}", value=f"<{number}é")

    threads = [threading.Thread(target=some) for _ in range(8)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


def beside(options, work, etcd):
    """Two of one program and one of the other, which falls behind; both ways round."""
    for most, one in ((options.store, etcd), (etcd, options.store)):
        with Cluster(most, tempfile.mkdtemp(dir=work), 3, FLAGS) as cluster:
            cluster.own_flags = [*SHORT_LOG, "--compat-version=3.5"]
            first, _, last = members = cluster.members
            for member, binary in zip(members, (most, most, one)):
                start(cluster, member, binary)
            cluster.wait()
            time.sleep(5)  # Until the cluster's version is set.
            for member in members:
                done(member, "PUT", f"{member.name}/_d", dir="true", ttl=1_000)
                done(member, "POST", "queue", value=member.name)
            ask(last, "PUT", "m1/_d", dir="true", prevExist="true", ttl=2_000)
            ask(first, "PUT", "m2/_d", dir="true", prevExist="true", ttl=2_000)
            agree(members)
            last.kill()
            # etcd keeps 5,000 entries for those who are behind.
            fill(first, 5_600 if most == etcd else 1_200)
            done(first, "PUT", "late", value="x", ttl=8)
            start(cluster, last, one)
            cluster.wait()
            demand(installed(last) > 0, f"{one} got no snapshot")
            eventually("a TTL in a snapshot ends", lambda: ask(last, "GET", "late")[0] == 404)
            agree(members[::-1])
            last.kill()
            start(cluster, last, one)
            cluster.wait()
            agree(members)
            print(f"v2-mixed: {one} follows {most} by log, by snapshot and after a kill; holds", flush=True)


def upgrade(options, work):
    """The earlier build's snapshots have a made-up index, and one member never makes any."""
    with Cluster(options.earlier, tempfile.mkdtemp(dir=work), 3, FLAGS[1:3]) as cluster:
        for member, count in zip(cluster.members, (3, 10_000, 4)):
            cluster.start_member(member, flags=[f"--snapshot-count={count}"])
        cluster.wait()
        time.sleep(2)
        # Each change of its name counts in the true index alone.
        for name in ("other", "m1", "other", "m1"):
            cluster.members[0].stop()
            cluster.start_member(cluster.members[0], flags=[
                "--snapshot-count=1", f"--name={name}", f"--initial-cluster={name}={cluster.members[0].peer}"])
            cluster.wait()
            time.sleep(0.5)
        cluster.binary = find(options.store)
        for member in cluster.members:
            member.stop()
            cluster.start_member(member)
            cluster.wait()
            if member is not cluster.members[-1]:
                status, body = ask(member, "PUT", "k", value="v")
                demand(status == 409 and "without the v2 API" in body["cause"], f"beside the earlier build: {body}")
        time.sleep(1)
        before = [ask(member, "GET", "none")[1]["index"] for member in cluster.members]
        done(cluster.members[1], "POST", "queue", value="first")
        alike(cluster.members, "?recursive=true")
        print(f"v2-mixed: refused beside the earlier build; then members with indexes {before} count alike; holds")


def move(options, work):
    """One directory goes from etcd 3.4 to ternd, on to etcd 3.5, and back."""
    with Cluster("etcd", tempfile.mkdtemp(dir=work), 1, FLAGS) as cluster:
        cluster.own_flags, (member,), listing = ["--compat-version=3.5"], cluster.members, None
        for binary in ("etcd", options.store, "etcd-3.5", options.store):
            if binary == "etcd-3.5":
                ternctl = pathlib.Path(find(options.store)).with_name("ternctl")
                subprocess.run([ternctl, "util", "migrate", f"--data-dir={member.data}", "--to=etcd"], check=True)
            start(cluster, member, binary)
            cluster.wait()
            demand(listing in (None, alike([member], "?recursive=true&sorted=true")), f"{binary} has other keys")
            fill(member, 320)
            done(member, "POST", "queue", value=binary, ttl=1_000)
            ask(member, "PUT", "queue", dir="true", prevExist="true", ttl=1_000)
            listing = agree([member])
            member.stop()
        print("v2-mixed: keys move with their directory from etcd to ternd and back; holds", flush=True)


def mixed(options, work):
    move(options, work)
    if options.earlier:
        upgrade(options, work)
    for etcd in ("etcd", "etcd-3.5"):
        beside(options, work, etcd)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("trial", choices=("kills", "mixed"))
    parser.add_argument("store", nargs="?", default="ternd")
    parser.add_argument("--cycles", type=int, default=30)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--earlier", help="a ternd without the v2 API")
    parser.add_argument("--keep", metavar="DIRECTORY", help="keep logs and data there")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="v2-") as work:
        try:
            {"kills": kills, "mixed": mixed}[options.trial](options, options.keep or work)
        except AcceptanceError as error:
            refuse(str(error))


main()
