"""One Prometheus scrapes three etcd and three of a store: the dashboard and the alerts see both alike.

    monitoring.py [STORE]

Both clusters get the same light load, then lose their leader, then their quorum. What a query of
units/monitoring finds for etcd it must find for the store, and what moves for etcd must move for the store.
The alerts must notice the losses in both. The store's metrics must have etcd's types, labels and buckets,
unless their names begin with tern_.
"""
import argparse
import contextlib
import json
import math
import pathlib
import queue
import re
import subprocess
import tempfile
import time
import urllib.parse
import urllib.request

import grpc
from etcd3 import etcdrpc as rpc

from cluster import CACHE, ROOT, AcceptanceError, Cluster, eventually, free_ports, refuse
from storeclient import Client, Unknown

PROGRAMS = CACHE / "prometheus/usr/bin"
ALERTS = ROOT / "units/monitoring/alerts.yaml"
DASHBOARD = ROOT / "units/monitoring/dashboard.json"
LOAD_SECONDS = 12
RATE_SECONDS = 5


def doubling(first: float, count: int) -> set[float]:
    """The bounds of a histogram's exponential buckets."""
    return {first * 2**step for step in range(count)} | {math.inf}


# What etcd 3.4 does not export and later ones do: the type, the labels, the buckets.
NEWER = {
    "etcd_debugging_mvcc_db_compaction_last": ("gauge", set(), set()),
    "etcd_debugging_server_alarms": ("gauge", {"alarm_type", "server_id"}, set()),
    "etcd_disk_defrag_inflight": ("gauge", set(), set()),
    "etcd_network_known_peers": ("gauge", {"Local", "Remote"}, set()),
    "etcd_server_apply_duration_seconds": ("histogram", {"op", "success", "version"}, doubling(0.0001, 20)),
    "etcd_server_feature_enabled": ("gauge", {"name", "stage"}, set()),
    "etcd_server_range_duration_seconds": ("histogram", {"success"}, doubling(0.0001, 20)),
    "etcd_server_request_duration_seconds": ("histogram", {"success", "type"}, doubling(0.001, 14)),
}
# Load moves these only by chance, when a busy machine causes an election; the kills have to move them.
MOVED_BY_KILLS = re.compile(r"^up\b|leader|proposals_failed|sent_failures")


def fetch(url):
    with urllib.request.urlopen(url, timeout=10) as answer:
        return answer.read().decode()


def promtool(*arguments, text=""):
    return subprocess.run(
        [PROGRAMS / "promtool", *arguments],
        input=text, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
    )


class Prometheus:
    """A server with the alerts loaded and a job for each cluster."""

    def __init__(self, directory, clusters):
        address = f"127.0.0.1:{free_ports(1)[0]}"
        self.url = f"http://{address}/api/v1"
        self.log = directory / "prometheus.log"
        configuration = directory / "prometheus.json"
        configuration.write_text(json.dumps({
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(ALERTS)],
            "scrape_configs": [
                {"job_name": job, "static_configs": [{"targets": cluster.endpoints.split(",")}]}
                for job, cluster in clusters.items()
            ],
        }))
        with open(self.log, "wb") as log:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", PROGRAMS / "prometheus", "--config.file", configuration,
                 "--storage.tsdb.path", directory / "series", "--web.listen-address", address],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log,
            )

    def close(self):
        self.process.kill()
        self.process.wait()

    def ask(self, path, **parameters):
        return json.loads(fetch(f"{self.url}/{path}?{urllib.parse.urlencode(parameters)}"))["data"]

    def holds(self, query):
        if self.process.poll() is not None:
            raise AcceptanceError(f"Prometheus ended:\n{self.log.read_text()[-600:]}")
        try:
            return bool(self.ask("query", query=query)["result"])
        except OSError:
            return False

    def rules(self):
        return [rule for group in self.ask("rules")["groups"] for rule in group["rules"]]

    def alerts(self, job):
        """The names of those that are pending or firing."""
        labels = [alert["labels"] for alert in self.ask("alerts")["alerts"]]
        return {one["alertname"] for one in labels if one["job"] == job}

    def history(self, query, job, start, end):
        """The values of each series, second by second."""
        query = query.replace("$job", job).replace("$__rate_interval", f"{RATE_SECONDS}s")
        found = self.ask("query_range", query=query, start=start, end=end, step=1)["result"]
        return [[float(value) for _, value in series["values"]] for series in found]


def queries(prometheus):
    """The dashboard's expressions and the alerts' selectors, with $job for the cluster."""
    panels = json.loads(DASHBOARD.read_text())["panels"]
    found = {target["expr"] for panel in panels for target in panel["targets"]}
    for rule in prometheus.rules():
        if rule["type"] != "alerting":
            continue
        for selector in re.findall(r"\w+\{[^}]*\}", rule["query"]):
            found.add(re.sub(r'job=~"[^"]*"', 'job="$job"', selector))
    return sorted(found)


def moves(query, history):
    """A rate moves when it is above zero, anything else when it changes."""
    if "rate(" in query:
        return any(value > 0 for values in history for value in values)
    return any(len(set(values)) > 1 for values in history)


def load(clusters, clients):
    """The same calls to both clusters, at most twenty rounds a second."""
    streams = []
    with contextlib.ExitStack() as stack:
        for cluster in clusters.values():
            member = cluster.members[0]
            clients[member].grant(1, 600)
            channel = stack.enter_context(grpc.insecure_channel(member.endpoint))
            watch = rpc.WatchRequest(create_request=rpc.WatchCreateRequest(key=b"key0"))
            for method, request in [
                (rpc.WatchStub(channel).Watch, watch),
                (rpc.LeaseStub(channel).LeaseKeepAlive, rpc.LeaseKeepAliveRequest(ID=1)),
            ]:
                requests = queue.SimpleQueue()
                requests.put(request)
                stack.callback(requests.put, None)
                streams.append(method(iter(requests.get, None), timeout=60))
                next(streams[-1])
        deadline = time.monotonic() + LOAD_SECONDS
        number = 0
        while time.monotonic() < deadline:
            for cluster in clusters.values():
                client = clients[cluster.members[number % 3]]
                client.put(b"key%d" % (number % 10), bytes(16384), lease=1)
                client.range(b"key0")
                # The lease exists: FailedPrecondition, which the dashboard counts as a failure.
                with contextlib.suppress(Unknown):
                    client.grant(1, 600)
            number += 1
            time.sleep(0.05)


def leader(cluster, clients):
    """The member that says it leads; None while there is none."""
    for member in cluster.members:
        try:
            status = clients[member.name].status(timeout=2)
        except Unknown:
            continue
        if status.leader == status.header.member_id:
            return member
    return None


def kill_leader(cluster, clients):
    living = argparse.Namespace(members=[member for member in cluster.members if member.running])
    named = {member.name: clients[member] for member in living.members}
    eventually("a member leads", lambda: leader(living, named)).kill()


def unnoticed(prometheus, jobs, names):
    """Waits for the alerts; a sentence for each that did not come."""
    def missing():
        return [f"{name} did not become pending for {job}"
                for job in jobs for name in sorted(names - prometheus.alerts(job))]

    with contextlib.suppress(AcceptanceError):
        eventually("alerts", lambda: not missing(), 12, 0.25)
    return missing()


def shapes(texts):
    """Each family's type, label names and buckets; None for the last two while it has no sample."""
    found = {}
    for line in "\n".join(texts).splitlines():
        if line.startswith("# TYPE "):
            _, _, family, kind = line.split()
            found.setdefault(family, (kind, None, None))
        elif line and not line.startswith("#"):
            labels = dict(re.findall(r'(\w+)="([^"]*)"', line))
            bound = {float(labels.pop("le"))} if "le" in labels else set()
            _, names, buckets = found[family]
            found[family] = (kind, (names or set()) | set(labels), (buckets or set()) | bound)
    return found


def compare_exports(texts):
    etcd, store = {**NEWER, **shapes(texts["etcd"])}, shapes(texts["tern"])
    for family, shape in store.items():
        if family.startswith("tern_"):
            continue
        if family not in etcd:
            yield f"{family} is not one of etcd's"
            continue
        for what, ours, theirs in zip(["type", "labels", "buckets"], shape, etcd[family]):
            if ours is not None and ours != theirs:
                yield f"{family} has the {what} {ours}, and etcd's {theirs}"
    said = {
        job: {line for text in some for line in promtool("check", "metrics", text=text).stdout.splitlines()}
        for job, some in texts.items()
    }
    for line in sorted(said["tern"] - said["etcd"]):
        yield f"promtool says of the store alone: {line}"
    print(f"{len(store)} families compared with etcd's")


def compare_queries(prometheus, began, loaded, ended):
    asked, moved = queries(prometheus), 0
    for query in asked:
        end = ended if MOVED_BY_KILLS.search(query) else loaded
        etcd, store = (prometheus.history(query, job, began, end) for job in ["etcd", "tern"])
        moved += moves(query, etcd)
        if not etcd:
            yield f"no series even for etcd: {query}"
        elif not store:
            yield f"series for etcd, none for the store: {query}"
        elif moves(query, etcd) and not moves(query, store):
            yield f"moves for etcd, not for the store: {query}"
    print(f"{len(asked)} queries compared, of which {moved} moved for etcd")


def trial(prometheus, clusters, clients):
    """Yields a sentence for each thing that is wrong."""
    def scraped():
        """A time after a fresh scrape of all; a whole second, so that a history's last step falls on it."""
        moment = time.time()
        eventually("a scrape", lambda: prometheus.holds(f"min(timestamp(up)) > {moment}"), every=0.25)
        second = math.ceil(time.time())
        eventually("the next second", lambda: time.time() >= second)
        return second

    def exports():
        for job, cluster in clusters.items():
            texts[job] += [fetch(f"{member.client}/metrics") for member in cluster.members if member.running]

    texts = {job: [] for job in clusters}
    eventually("six members are scraped", lambda: prometheus.holds("sum(up) == 6"), every=0.25)
    began = scraped()
    for job in clusters:
        for name in sorted(prometheus.alerts(job) & {"TernMemberDown", "TernQuorumLost", "TernNoLeader"}):
            yield f"{name} is pending for {job} while all is well"
    load(clusters, clients)
    loaded = scraped()
    exports()

    for cluster in clusters.values():
        kill_leader(cluster, clients)
    yield from unnoticed(prometheus, clusters, {"TernMemberDown"})
    for cluster in clusters.values():
        kill_leader(cluster, clients)
    for cluster in clusters.values():
        # A proposal that cannot succeed, given time to be given up by the member itself.
        with contextlib.suppress(Unknown):
            clients[next(one for one in cluster.members if one.running)].put(b"lost", b"", timeout=8)
    yield from unnoticed(prometheus, clusters, {"TernNoLeader", "TernQuorumLost"})
    ended = scraped()
    exports()

    for rule in prometheus.rules():
        if rule["health"] != "ok":
            yield f"{rule['name']} cannot be evaluated: {rule.get('lastError')}"
    yield from compare_queries(prometheus, began, loaded, ended)
    yield from compare_exports(texts)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("store", nargs="?", default="ternd")
    options = parser.parse_args()
    if subprocess.run([ROOT / "scripts/prepare", "monitoring"]).returncode != 0:
        refuse("Prometheus could not be unpacked")
    checked = promtool("check", "rules", ALERTS)
    if checked.returncode != 0:
        refuse(f"promtool refuses the alerts:\n{checked.stdout}", 1)
    tested = promtool("test", "rules", ROOT / "scripts/acceptance/backup-alerts.yaml")
    if tested.returncode != 0:
        refuse(f"the alerts on backups are wrong:\n{tested.stdout}", 1)
    try:
        with contextlib.ExitStack() as stack:
            directory = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="monitoring-")))
            clusters = {}
            for job, binary in [("etcd", "etcd"), ("tern", options.store)]:
                cluster = Cluster(binary, directory / job, size=3, flags=["--metrics=extensive"], token=job)
                clusters[job] = stack.enter_context(cluster).start()
            clients = {one: Client(one.endpoint) for cluster in clusters.values() for one in cluster.members}
            prometheus = stack.enter_context(contextlib.closing(Prometheus(directory, clusters)))
            wrong = list(trial(prometheus, clusters, clients))
    except (AcceptanceError, Unknown, grpc.RpcError, OSError) as error:
        refuse(str(error))
    if wrong:
        refuse("\n  ".join(["the store is not seen as etcd is:", *wrong]), 1)
    print("the dashboard and the alerts see the store as they see etcd")


if __name__ == "__main__":
    main()
