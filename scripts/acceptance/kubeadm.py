"""A store in the place of kubeadm's etcd pod, beneath a real kube-apiserver.

    kubeadm.py BINARY

kubeadm writes the manifests of both pods, and their command lines are run word for word: once with kubeadm's
certificates, once with those of `tern pki`. Each round has namespaces of its own, with no network but loopback
and with an /etc/kubernetes and a /var/lib/etcd that are not the machine's.

kubeadm and kube-apiserver, of 1.34, are taken from the directory $TERN_KUBERNETES, else from PATH, else
installed into the cache by micromamba.
"""
import argparse
import base64
import ctypes
import http.client
import json
import multiprocessing
import os
import pathlib
import re
import shutil
import ssl
import subprocess
import tempfile

from cluster import CACHE, AcceptanceError, Member, die_with_parent, eventually, find, refuse

# kubeadm takes no loopback address for a node's; this one is set aside for documentation.
NODE, ADDRESS = "node1", "192.0.2.10"
CONFIGURATION = pathlib.Path("/etc/kubernetes")
PKI = CONFIGURATION / "pki"
MAPS = "/api/v1/namespaces/trial/configmaps"
CLONE_NEWNS, CLONE_NEWUSER, CLONE_NEWNET = 0x20000, 0x10000000, 0x40000000


class Broken(Exception):
    """What does not hold."""


def hold(what, condition, seen=""):
    if not condition:
        raise Broken(f"it does not hold that {what}{f': {seen}' if seen else ''}")
    print(f"  {what}", flush=True)


def await_that(what, condition):
    try:
        eventually(what, condition, 180, every=0.2)
    except AcceptanceError as error:
        raise Broken(str(error)) from None
    print(f"  {what}", flush=True)


def run(*command):
    try:
        done = subprocess.run(list(map(str, command)), stdin=subprocess.DEVNULL, capture_output=True, text=True)
    except OSError as error:
        raise AcceptanceError(f"{command[0]} cannot be run: {error.strerror}") from None
    if done.returncode != 0:
        raise AcceptanceError(f"{' '.join(map(str, command))} failed: {done.stderr.strip()[-600:]}")
    return done.stdout


def kubernetes():
    """The paths of kubeadm and of kube-apiserver."""
    def look(path):
        found = [shutil.which(name, path=path) for name in ("kubeadm", "kube-apiserver")]
        return [os.path.abspath(one) for one in found] if all(found) else None

    named, cached = os.environ.get("TERN_KUBERNETES"), CACHE / "kubernetes"
    found = look(named) if named else look(None) or look(cached / "bin")
    if not found and not named and shutil.which("micromamba"):
        run(pathlib.Path(__file__).parents[1] / "fetch-kubernetes", cached)
        found = look(cached / "bin")
    if not found:
        raise AcceptanceError(
            f"$TERN_KUBERNETES names {named}, which has not both kubeadm and kube-apiserver" if named else
            "kubeadm and kube-apiserver were not found; put them or micromamba on PATH, or name their directory"
            " in $TERN_KUBERNETES")
    return found


def isolate(scratch):
    """Moves this process into namespaces of its own; `scratch` is to be removed by one that stays outside."""
    user, group = os.getuid(), os.getgid()
    unshare = ctypes.CDLL(None, use_errno=True).unshare
    if unshare(CLONE_NEWNS | CLONE_NEWNET | (CLONE_NEWUSER if user else 0)) != 0:
        raise AcceptanceError(f"this machine gives no namespaces: {os.strerror(ctypes.get_errno())}")
    if user:
        for name, text in (("setgroups", "deny"), ("uid_map", f"0 {user} 1"), ("gid_map", f"0 {group} 1")):
            pathlib.Path("/proc/self", name).write_text(text)
    run("mount", "--make-rprivate", "/")
    run("ip", "link", "set", "lo", "up")
    run("ip", "address", "add", f"{ADDRESS}/32", "dev", "lo")
    # The machine may lack the two directories, and is not to get them: their parents are replaced by links to
    # all else that is in them.
    for own in (CONFIGURATION, pathlib.Path("/var/lib/etcd")):
        aside, instead = scratch / f"beside-{own.name}", scratch / f"above-{own.name}"
        aside.mkdir()
        (instead / own.name).mkdir(mode=0o700, parents=True)
        for entry in own.parent.iterdir():
            if entry != own:
                (instead / entry.name).symlink_to(aside / entry.name)
        run("mount", "--rbind", own.parent, aside)
        run("mount", "--bind", instead, own.parent)


def initialise(kubeadm, scratch):
    """Has kubeadm make the certificates that are missing, an administrator, and the two manifests."""
    file = scratch / "kubeadm.yaml"
    head = {"apiVersion": "kubeadm.k8s.io/v1beta4"}
    # With a version, kubeadm asks nobody for the newest; with a socket, it looks for no container runtime.
    file.write_text("\n---\n".join(map(json.dumps, [
        {**head, "kind": "InitConfiguration", "localAPIEndpoint": {"advertiseAddress": ADDRESS},
         "nodeRegistration": {"name": NODE, "criSocket": f"unix://{scratch}/none"}},
        {**head, "kind": "ClusterConfiguration", "kubernetesVersion": run(kubeadm, "version", "-o", "short").strip()},
    ])))
    for phase in ("certs all", "kubeconfig super-admin", "etcd local", "control-plane apiserver"):
        run(kubeadm, "init", "phase", *phase.split(), "--config", file)


def ask(connection, method, path, body=None):
    """The status and the text of the answer; 0 and the reason when there is none."""
    try:
        connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    except (OSError, http.client.HTTPException) as error:
        return 0, str(error)
    finally:
        connection.close()


class Pod(Member):
    """The container of a static pod, as a process of `binary`."""

    def __init__(self, name, binary, scratch):
        super().__init__(name, scratch, 0, 0)
        self.manifest = (CONFIGURATION / f"manifests/{name}.yaml").read_text()
        command = re.search(r"- command:\n((?: +- .*\n)+)", self.manifest).group(1)
        self.words = [binary, *re.findall(r"- (.*)", command)[1:]]

    def probes(self):
        """The status that the kubelet would get of each probe, by its name."""
        found = {}
        for name, fields in re.findall(r"(\w+)Probe:\n(?:.*\n)*? +httpGet:\n((?: {8}.*\n)+)", self.manifest):
            probe = dict(re.findall(r"(\w+): (.*)", fields))
            port = probe["port"]
            if not port.isdigit():
                port = re.search(rf"containerPort: (\d+)\n +name: {port}", self.manifest).group(1)
            found[name] = ask(http.client.HTTPConnection(probe["host"], port, timeout=15), "GET", probe["path"])[0]
        return found

    def launch(self):
        self.start(self.words)

    def alive(self):
        if not self.running:
            raise Broken(f"{self.name} ended with {self.process.returncode}")
        return True


class API:
    """kube-apiserver, as kubeadm's administrator sees it."""

    def __init__(self, scratch):
        text = (CONFIGURATION / "super-admin.conf").read_text()
        pair = scratch / "administrator.pem"
        pair.write_bytes(b"".join(base64.b64decode(re.search(rf"client-{kind}-data: (\S+)", text).group(1))
                                  for kind in ("certificate", "key")))
        self.context = ssl.create_default_context(cafile=PKI / "ca.crt")
        self.context.load_cert_chain(pair)

    def connect(self):
        return http.client.HTTPSConnection(ADDRESS, 6443, timeout=90, context=self.context)

    def ask(self, method, path, body=None):
        return ask(self.connect(), method, path, body)

    def do(self, method, path, body=None):
        status, text = self.ask(method, path, body)
        if status not in (200, 201):
            raise Broken(f"{method} {path} was answered with {status}: {text[:400]}")
        return json.loads(text)

    def watch(self, version):
        """The kinds and names of changes to the config maps after a version, as they come."""
        connection = self.connect()
        connection.request("GET", f"{MAPS}?watch=1&resourceVersion={version}&timeoutSeconds=60")
        return ((event["type"], event["object"]["metadata"].get("name"))
                for event in map(json.loads, connection.getresponse()))


def version(thing):
    return thing["metadata"]["resourceVersion"]


def change_objects(api, prefix):
    """Makes seven config maps, changes one and deletes another, under a watch."""
    before = api.do("GET", MAPS)
    watch = api.watch(version(before))
    names = [f"{prefix}-{number}" for number in range(7)]
    made = [api.do("POST", MAPS, {"metadata": {"name": name}, "data": {"text": name * 10_000}}) for name in names]
    hold("an object is created once", api.ask("POST", MAPS, {"metadata": {"name": names[0]}})[0] == 409)

    page = api.do("GET", f"{MAPS}?limit=3")
    listed = page["items"]
    changed = api.do("PUT", f"{MAPS}/{names[5]}", {**made[5], "data": {"text": "new"}})
    stale = api.ask("PUT", f"{MAPS}/{names[5]}", {**made[5], "data": {"text": "lost"}})
    hold("an update from an old version is a conflict",
         stale[0] == 409 and api.do("GET", f"{MAPS}/{names[5]}") == changed, stale)
    api.do("DELETE", f"{MAPS}/{names[6]}")
    hold("a deleted object is gone", api.ask("GET", f"{MAPS}/{names[6]}")[0] == 404)
    while page["metadata"].get("continue"):
        page = api.do("GET", f"{MAPS}?limit=3&continue={page['metadata']['continue']}")
        listed += page["items"]
    hold("a list's pages are of the version of the first",
         sorted(map(version, listed)) == sorted(map(version, before["items"] + made)))

    expected = [*(("ADDED", name) for name in names), ("MODIFIED", names[5]), ("DELETED", names[6])]
    heard = [event for _, event in zip(expected, watch)]
    hold("a watch tells every change in order", heard == expected, heard)


def etcdctl(*words):
    return run(find("etcdctl"), "--endpoints=https://127.0.0.1:2379", "--command-timeout=60s",
               f"--cacert={PKI}/etcd/ca.crt", f"--cert={PKI}/etcd/healthcheck-client.crt",
               f"--key={PKI}/etcd/healthcheck-client.key", *words)


def serve(store, server, api):
    def is_probed():
        return store.alive() and store.probes() == {"liveness": 200, "readiness": 200, "startup": 200}

    def is_ready():
        return server.alive() and store.alive() and api.ask("GET", "/readyz")[0] == 200

    store.launch()
    await_that("the pod's three probes pass", is_probed)
    server.launch()
    await_that("kube-apiserver is ready", is_ready)
    api.do("POST", "/api/v1/namespaces", {"metadata": {"name": "trial"}})
    change_objects(api, "early")
    api.do("POST", "/api/v1/namespaces/trial/events",
           {"metadata": {"name": "brief"}, "involvedObject": {"namespace": "trial"}})
    event = json.loads(etcdctl("get", "/registry/events/trial/brief", "-w", "json"))
    hold("the health check's certificate reads an event, which has a lease", event["kvs"][0].get("lease"))
    # It needs a store that tells a watch its progress on request; else kube-apiserver falls back in silence.
    reads = re.findall(r'^apiserver_watch_cache_consistent_read_total\{(.*"configmaps".*)\}',
                       api.ask("GET", "/metrics")[1], re.MULTILINE)
    hold("consistent lists come from the watch cache",
         any('fallback="false"' in labels and 'success="true"' in labels for labels in reads), reads)

    kept = api.do("GET", MAPS)["items"]
    store.kill()
    await_that("kube-apiserver misses the store that was killed", lambda: api.ask("GET", "/readyz/etcd")[0] == 500)
    store.launch()
    await_that("the probes pass after a restart", is_probed)
    await_that("kube-apiserver is ready again", lambda: is_ready() and api.ask("GET", MAPS)[0] == 200)
    hold("every object is as it was",
         [api.do("GET", f"{MAPS}/{one['metadata']['name']}")["metadata"] for one in kept]
         == [one["metadata"] for one in kept] and api.do("GET", MAPS)["items"] == kept)
    change_objects(api, "late")
    complaints = [line for line in store.log.read_text().splitlines()
                  if re.search(r'"level":"(error|panic|fatal)"|no effect|rejected connection', line)]
    hold("the store's log has no error, no refusal and no flag without effect", not complaints, complaints)


def trial(binary, programs, tern, scratch):
    """One round, in a process of its own; with `tern`, that makes the store's certificates."""
    pods = []
    try:
        isolate(scratch)
        die_with_parent()
        if tern:
            run(tern, "pki", "init", "--dir", PKI, "--name", NODE, "--host", ADDRESS)
        ours = {file: file.read_bytes() for file in PKI.rglob("*.*")}
        initialise(programs[0], scratch)
        if tern:
            hold("kubeadm keeps them", ours and all(file.read_bytes() == bytes for file, bytes in ours.items()))
        pods = [Pod("etcd", binary, scratch), Pod("kube-apiserver", programs[1], scratch)]
        print(f"  {' '.join(pods[0].words)}", flush=True)
        serve(*pods, API(scratch))
    except Broken as error:
        refuse(str(error) + "".join(f"\nthe end of {pod.name}'s log:\n{pod.tail()}" for pod in pods if pod.process), 1)
    except AcceptanceError as error:
        refuse(str(error))
    finally:
        for pod in pods:
            pod.kill()


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("binary")
    options = parser.parse_args()
    try:
        binary, tern, programs = find(options.binary), find("tern"), kubernetes()
        print(run(programs[1], "--version").strip())
    except AcceptanceError as error:
        refuse(str(error))
    for title, maker in (("kubeadm's certificates", None), ("the certificates of tern pki", tern)):
        print(f"with {title}:", flush=True)
        with tempfile.TemporaryDirectory(prefix="kubeadm-") as scratch:
            process = multiprocessing.get_context("fork").Process(
                target=trial, args=(binary, programs, maker, pathlib.Path(scratch)))
            process.start()
            process.join()
        if process.exitcode != 0:
            raise SystemExit(process.exitcode if process.exitcode > 0 else 3)
    print("kubeadm: all holds")


if __name__ == "__main__":
    main()
