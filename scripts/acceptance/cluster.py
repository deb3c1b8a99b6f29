"""Clusters of a store's real processes on loopback, for the acceptance tools.

Every process started here dies with the tool, also when the tool is killed, and is stopped by its own
process id. Ports are free ones; directories belong to the caller.
"""
import ctypes
import json
import os
import pathlib
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import time
import urllib.error
import urllib.request

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache") / "tern"
ROOT = pathlib.Path(__file__).resolve().parents[2]
PR_SET_PDEATHSIG = 1
LIBC = ctypes.CDLL(None)


class AcceptanceError(Exception):
    """What the tool could not do, in a sentence; the store is not to blame."""


class CheckFailed(Exception):
    """What the store did wrong, in a sentence."""


def find(name):
    """The path of a program: a path as it is, else by the rules of the tests' fixtures.

    `etcd-3.5` is the etcd of Debian 13, which is fetched when it is missing.
    """
    if "/" in name:
        return os.path.abspath(name)
    if name == "etcd-3.5":
        binary = CACHE / "etcd-3.5/usr/bin/etcd"
        if not binary.with_name("etcdctl").exists() and subprocess.run([ROOT / "scripts/prepare", name]).returncode != 0:
            raise AcceptanceError("scripts/prepare etcd-3.5 could not fetch the etcd of Debian 13")
        return str(binary)
    variable = {"etcd": "TERN_ETCD", "etcdctl": "TERN_ETCDCTL", "ternd": "TERN_TERND", "ternctl": "TERN_TERNCTL"}.get(name)
    candidates = [
        os.environ.get(variable or ""),
        str(ROOT / ".build/release" / name) if name.startswith("tern") else None,
        shutil.which(name),
        str(CACHE / "etcd/usr/bin" / name),
    ]
    for candidate in candidates:
        if candidate and os.access(candidate, os.X_OK):
            return candidate
    raise AcceptanceError(f"{name} was not found; run scripts/prepare and scripts/build, or set ${variable}")


def die_with_parent():
    """Runs in the child: the kernel kills it when the tool ends, however the tool ends."""
    LIBC.prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def free_ports(count):
    """Ports nobody listens on now; held together while choosing, so that they differ."""
    sockets = [socket.socket() for _ in range(count)]
    try:
        for one in sockets:
            one.bind(("127.0.0.1", 0))
        return [one.getsockname()[1] for one in sockets]
    finally:
        for one in sockets:
            one.close()


def eventually(what, condition, seconds=30, every=0.05):
    """Waits until the condition holds; names what did not come to pass."""
    deadline = time.monotonic() + seconds
    while True:
        value = condition()
        if value:
            return value
        if time.monotonic() > deadline:
            raise AcceptanceError(f"{what}: not within {seconds} s")
        time.sleep(every)


class Certificates:
    """Mutual TLS on loopback: an authority for clients, one for peers, and what they issue, made by `openssl`.

    With two authorities, a store that shows or trusts at one port what is meant for the other is noticed.
    """

    def __init__(self, directory, server_rsa_bits=None):
        self.directory = pathlib.Path(directory)
        self.directory.mkdir(parents=True, exist_ok=True)
        self.issued = {}
        authority = ["basicConstraints=critical,CA:TRUE", "keyUsage=critical,keyCertSign"]
        self.authority = self.make("ca", "/CN=ca", authority)
        self.peer_authority = self.make("peer-ca", "/CN=peer-ca", authority)
        # A server's is a client's too: etcd's gateway dials its own port with it.
        member = ["extendedKeyUsage=serverAuth,clientAuth", "subjectAltName=IP:127.0.0.1"]
        self.server = self.make("server", "/CN=server", member, self.authority, server_rsa_bits)
        self.peer = self.make("peer", "/CN=peer", member, self.peer_authority)
        # Without a common name: once users are on, etcd's gateway refuses a certificate that has one.
        self.context = self.client_context(None)

    def make(self, name, subject, extensions, issuer=None, rsa_bits=None):
        """The paths of a new certificate and of its key."""
        certificate, key = (str(self.directory / f"{name}.{ending}") for ending in ("crt", "key"))
        algorithm = [f"rsa:{rsa_bits}"] if rsa_bits else ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
        command = [
            find("openssl"), "req", "-config", os.devnull, "-x509", "-days", "30", "-subj", subject, "-noenc",
            "-newkey", *algorithm, "-out", certificate, "-keyout", key,
            *(["-CA", issuer[0], "-CAkey", issuer[1]] if issuer else []),
            *(f"-addext={extension}" for extension in extensions),
        ]
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True)
        if result.returncode != 0:
            raise AcceptanceError(f"openssl could not make {certificate}: {result.stderr.strip()}")
        return certificate, key

    def client(self, user):
        """A client's certificate and key, with the user as its common name, or with none."""
        if user not in self.issued:
            self.issued[user] = self.make(
                f"client-{user}" if user else "client", f"/CN={user}" if user else "/O=clients",
                ["extendedKeyUsage=clientAuth"], self.authority)
        return self.issued[user]

    def client_context(self, user):
        """For Python's HTTP clients."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.load_verify_locations(self.authority[0])
        context.load_cert_chain(*self.client(user))
        context.set_alpn_protocols(["http/1.1"])
        return context

    def client_flags(self, user="client", prefix=""):
        """For etcdctl."""
        certificate, key = self.client(user)
        return [f"--{prefix}cacert={self.authority[0]}", f"--{prefix}cert={certificate}", f"--{prefix}key={key}"]

    def member_flags(self):
        return [
            flag
            for prefix, (certificate, key), (authority, _) in (
                ("", self.server, self.authority), ("peer-", self.peer, self.peer_authority))
            for flag in (f"--{prefix}cert-file={certificate}", f"--{prefix}key-file={key}",
                         f"--{prefix}trusted-ca-file={authority}", f"--{prefix}client-cert-auth")
        ]


def url(port, tls=None):
    return f"{'https' if tls else 'http'}://127.0.0.1:{port}"


class Member:
    """One member: its URLs, its directory, and its process while it runs."""

    def __init__(self, name, directory, client_port, peer_port, tls=None):
        self.name = name
        self.tls = tls
        self.directory = pathlib.Path(directory)
        self.address = ("127.0.0.1", client_port)
        self.endpoint = f"127.0.0.1:{client_port}"
        self.client = url(client_port, tls)
        self.peer = url(peer_port, tls)
        self.data = self.directory / f"{name}.data"
        self.log = self.directory / f"{name}.log"
        self.process = None

    def command(self, binary, initial_cluster, token, flags, state="new"):
        return [
            binary, "--name", self.name, "--data-dir", str(self.data),
            "--listen-client-urls", self.client, "--advertise-client-urls", self.client,
            "--listen-peer-urls", self.peer, "--initial-advertise-peer-urls", self.peer,
            "--initial-cluster", initial_cluster, "--initial-cluster-token", token,
            "--initial-cluster-state", state, *(self.tls.member_flags() if self.tls else []), *flags,
        ]

    def start(self, command, wrapper=()):
        self.directory.mkdir(parents=True, exist_ok=True)
        # Not by preexec_fn: gRPC's threads do not survive Python code between fork and exec.
        bound = ["setpriv", "--pdeathsig", "KILL"]
        # What runs in a wrapper goes on without it unless it is bound to it.
        command = [*bound, *wrapper, *bound, *command] if wrapper else [*bound, *command]
        with open(self.log, "ab") as log:
            self.process = subprocess.Popen(
                command,
                stdin=subprocess.DEVNULL, stdout=log, stderr=log,
            )
        return self.process

    @property
    def pid(self):
        return self.process.pid if self.process else None

    @property
    def running(self):
        return self.process is not None and self.process.poll() is None

    def healthy(self):
        """Whether a linearizable read succeeds here, asked over HTTP as a load balancer asks."""
        if not self.running:
            raise AcceptanceError(f"{self.name} ended with {self.process.returncode}; the end of its "
                                  f"log:\n{self.tail()}")
        context = self.tls.context if self.tls else None
        try:
            with urllib.request.urlopen(f"{self.client}/health", timeout=2, context=context) as answer:
                return b"true" in answer.read()
        except (OSError, urllib.error.URLError):
            return False

    def call(self, path, **request):
        """The response to a request through the JSON gateway."""
        context = self.tls.context if self.tls else None
        body = json.dumps(request).encode()
        with urllib.request.urlopen(f"{self.client}/v3/{path}", body, timeout=300, context=context) as response:
            return json.load(response)

    def tail(self, lines=8):
        return "\n".join(self.log.read_text(errors="replace").splitlines()[-lines:])

    def signal(self, number):
        if self.running:
            self.process.send_signal(number)

    def kill(self):
        self.signal(signal.SIGKILL)
        if self.process:
            self.process.wait()

    def stop(self, seconds=20):
        """An orderly stop; a member that does not end in time is killed."""
        self.signal(signal.SIGTERM)
        if self.process:
            try:
                self.process.wait(seconds)
            except subprocess.TimeoutExpired:
                self.kill()


class Cluster:
    """Members that start as one new cluster; with `Certificates` as `tls`, they demand one of clients and peers.

    With `processors`, a list of their numbers, the members run on those alone.
    """

    def __init__(self, binary, directory, size=1, flags=(), token="acceptance", ports=None, tls=None, processors=()):
        self.binary = find(binary)
        self.flags = list(flags)
        self.token = token
        self.tls = tls
        self.pinning = ["taskset", "-c", ",".join(map(str, processors))] if processors else []
        self.ports = ports or free_ports(2 * size)
        self.members = [
            Member(f"m{number + 1}", directory, self.ports[2 * number], self.ports[2 * number + 1], tls)
            for number in range(size)
        ]
        self.initial = ",".join(f"{member.name}={member.peer}" for member in self.members)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()

    @property
    def endpoints(self):
        return ",".join(member.endpoint for member in self.members)

    def start(self, wrapper=()):
        for member in self.members:
            self.start_member(member, wrapper=wrapper)
        self.wait()
        return self

    def start_member(self, member, state="new", initial=None, wrapper=(), flags=()):
        command = member.command(
            self.binary, initial or self.initial, self.token, [*self.flags, *flags], state
        )
        return member.start([*self.pinning, *command], wrapper)

    def wait(self, seconds=60):
        """Until every running member answers a linearizable read."""
        for member in self.members:
            eventually(f"{member.name} answers a linearizable read", member.healthy, seconds)

    def leader(self):
        """Waits for a member that says that it leads."""
        def leads(member):
            status = member.call("maintenance/status")
            return status.get("leader") == status["header"]["member_id"]
        return eventually("a member leads", lambda: next(filter(leads, self.members), None))

    def term(self):
        return max(int(member.call("maintenance/status")["raftTerm"]) for member in self.members)

    def kill(self):
        for member in self.members:
            member.signal(signal.SIGKILL)
        for member in self.members:
            if member.process:
                member.process.wait()


def refuse(message, status=3):
    """Ends the tool with one sentence."""
    print(f"{pathlib.Path(sys.argv[0]).name}: {message}", file=sys.stderr)
    sys.exit(status)
