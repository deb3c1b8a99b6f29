"""Tries one shape on one store, in every role. Python's `ssl`, with its checks turned off, is the other end."""
import contextlib
import ctypes
import json
import os
import pathlib
import socket
import ssl
import subprocess
import threading
import urllib.request
from collections.abc import Iterator

from certificate_forge import Certificate, bundle, name
from certificate_shape import Shape
from cluster import AcceptanceError, eventually

PATIENCE = 60
SSL_CTRL_SET_GROUPS_LIST = 92
ROLES = {
    "own": "the member starts with the certificate and key, and serves with them",
    "server": "its client port accepts a client with the certificate",
    "peer-in": "its peer port accepts a peer with the certificate",
    "peer-out": "it sends a request to a peer with the certificate",
    "client": "the command line loads the files, and sends a request to a server with the certificate",
    "etcdctl": "etcdctl gets an answer from the member, both with the certificate",
    "pair": "the store's own command line does",
}


def call_openssl(function: str, context: ssl.SSLContext, *arguments: object) -> None:
    """Configures a context in a way that `ssl` does not offer."""
    library = ctypes.CDLL("libssl.so.3")
    # In CPython, OpenSSL's context is the first field of the object.
    result = library[function](ctypes.c_void_p.from_address(id(context) + object.__basicsize__), *arguments)
    library.ERR_clear_error()
    if result != 1:
        raise AcceptanceError(f"{function} failed")


class Trial:
    def __init__(self, shape: Shape, files: dict[str, bytes], directory: pathlib.Path, port: int) -> None:
        """`files` are those that the store gets. It may use `port` and the next two."""
        self.shape, self.files, self.directory = shape, files, directory
        self.client_port, self.plain_port, self.peer_port = port, port + 1, port + 2
        spare = Shape(shape.rng).plain_files()
        written = {**files, "spare-cert": spare["cert"], "spare-key": spare["key"]}
        stand_in = Certificate(name(b"stand-in"), shape.leaf.key, shape.serial())
        written |= {"stand-in": bundle([stand_in, *shape.sent]), "plain-key": shape.plain_files()["key"]}
        self.environment = {"PATH": os.environ["PATH"], "SSL_CERT_FILE": "absent", "SSL_CERT_DIR": "absent"}
        if shape.system:
            variable, self.environment[variable], path = shape.system
            written[path] = files["ca"]
        for path, text in written.items():
            (directory / path).parent.mkdir(parents=True, exist_ok=True)
            (directory / path).write_bytes(text)

    def run(self, store: str, command_line: str, etcdctl: str) -> dict[str, bool]:
        results = dict.fromkeys(["own", "server", "peer-in", "peer-out"], False)
        for pair in ("", "spare-"):
            with self.member(store, pair) as is_running:
                if not is_running:
                    continue
                if not pair:
                    results["own"] = self.request(self.client_port, handshake_only=True)
                    if self.shape.end_to_end:
                        results["etcdctl"] = self.answers(etcdctl)
                        results["pair"] = self.answers(command_line)
                    if not results["own"]:
                        continue
                results["server"] = self.request(self.client_port)
                results["peer-in"] = self.request(self.peer_port)
                with self.listener() as (listener, url):
                    self.add_member(url)
                    results["peer-out"] = self.gets_request(listener, None)
                break
        with self.listener() as (listener, url), self.process(self.client_command(command_line, url)) as client:
            results["client"] = self.gets_request(listener, client)
        return results

    @contextlib.contextmanager
    def process(self, command: list[str]) -> Iterator["subprocess.Popen[bytes]"]:
        """Runs a program in the directory. A flag that names one of the shape's pipes gets a pipe of its own."""
        descriptors = []
        for index, word in enumerate(command):
            flag, _, kind = word.partition("=")
            if kind in self.shape.pipes:
                reader, writer = os.pipe()
                os.write(writer, self.files[kind])
                os.close(writer)
                descriptors.append(reader)
                command[index] = f"{flag}=/dev/fd/{reader}"
        with open(self.directory / "log", "ab") as log:
            child = subprocess.Popen(command, cwd=self.directory, env=self.environment, stdin=subprocess.DEVNULL,
                                     stdout=log, stderr=log, pass_fds=descriptors)
        try:
            yield child
        finally:
            status = child.poll()
            child.kill()
            child.wait()
            for descriptor in descriptors:
                os.close(descriptor)
        if status is not None and status < 0:
            raise AcceptanceError(f"{command[0]} died of signal {-status}")

    @contextlib.contextmanager
    def member(self, store: str, pair: str) -> Iterator[bool]:
        peer, plain = f"https://127.0.0.1:{self.peer_port}", f"http://127.0.0.1:{self.plain_port}"
        command = [
            store, f"--data-dir={pair}data", "--enable-v2", "--heartbeat-interval=10", "--election-timeout=100",
            f"--listen-client-urls=https://127.0.0.1:{self.client_port},{plain}", f"--advertise-client-urls={plain}",
            f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}"]
        for prefix, side in (("", "client"), ("peer-", "peer")):
            command += [f"--{prefix}cert-file={pair}cert", f"--{prefix}key-file={pair}key"]
            # ternd trusts the system's CAs only for the servers that it dials.
            command += [] if self.shape.system else [f"--{prefix}trusted-ca-file=ca", f"--{prefix}client-cert-auth"]
            command += [f"--{side}-crl-file=crl"] if "crl" in self.files else []
        with self.process(command + self.shape.flags) as child:
            eventually("a start or an exit", lambda: child.poll() is not None or self.is_serving(), PATIENCE, 0.01)
            yield child.poll() is None

    def is_serving(self) -> bool:
        try:
            with urllib.request.urlopen(f"http://127.0.0.1:{self.plain_port}/version", timeout=PATIENCE):
                return True
        except OSError:
            return False

    def add_member(self, url: str) -> None:
        request = urllib.request.Request(f"http://127.0.0.1:{self.plain_port}/v2/members",
                                         json.dumps({"peerURLs": [url]}).encode(), {"Content-Type": "application/json"})
        urllib.request.urlopen(request, timeout=PATIENCE).close()

    def client_command(self, program: str, url: str, seconds: int = PATIENCE) -> list[str]:
        return [program, f"--endpoints={url}", f"--dial-timeout={seconds}s", f"--command-timeout={seconds}s", "--cert=cert",
                "--key=key", *([] if self.shape.system else ["--cacert=ca"]), "get", "key"]

    def answers(self, program: str) -> bool:
        with self.process(self.client_command(program, f"https://127.0.0.1:{self.client_port}", 15)) as client:
            return client.wait() == 0

    def context(self, is_server: bool) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER if is_server else ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.set_ciphers(f"{self.shape.ciphers}:@SECLEVEL=0")
        context.set_alpn_protocols(["h2", "http/1.1"] if is_server else self.shape.protocols)
        if self.shape.tls12:
            context.maximum_version = ssl.TLSVersion.TLSv1_2
        if self.shape.curve:
            call_openssl("SSL_CTX_ctrl", context, SSL_CTRL_SET_GROUPS_LIST, ctypes.c_long(0), self.shape.curve.encode())
        if is_server or self.shape.sends_certificate:
            context.load_cert_chain(self.directory / "stand-in", self.directory / "plain-key")
            # `load_cert_chain` would refuse a leaf with invalid extensions.
            call_openssl("SSL_CTX_use_certificate_ASN1", context, len(self.shape.leaf.der), self.shape.leaf.der)
        return context

    def request(self, port: int, handshake_only: bool = False) -> bool:
        """In TLS 1.3 the client's handshake ends before the server has checked the client."""
        context = self.context(is_server=False)
        with socket.create_connection(("127.0.0.1", port), PATIENCE, (self.shape.source, 0)) as plain:
            try:
                with context.wrap_socket(plain) as connection:
                    if handshake_only:
                        return True
                    connection.sendall(b"GET /version HTTP/1.1\r\nHost: member\r\n\r\n")
                    return connection.recv(100).startswith(b"HTTP/1.1 200")
            except (ssl.SSLError, ConnectionError):
                return False

    @contextlib.contextmanager
    def listener(self) -> Iterator[tuple[socket.socket, str]]:
        with socket.create_server(("::", 0), family=socket.AF_INET6, dualstack_ipv6=True) as listener:
            listener.settimeout(0.02)
            yield listener, f"https://{self.shape.host}:{listener.getsockname()[1]}"

    def gets_request(self, listener: socket.socket, client: "subprocess.Popen[bytes] | None") -> bool:
        """Whether a connection brings data. Only an alert counts as a refusal: a member may give up on a slow peer."""
        context = self.context(is_server=True)
        outcome: list[bool] = []

        def is_decided() -> bool:
            try:
                plain = listener.accept()[0]
            except TimeoutError:
                return client is not None and client.poll() is not None
            plain.settimeout(PATIENCE)
            try:
                with plain, context.wrap_socket(plain, server_side=True) as connection:
                    outcome.extend([True] if connection.recv(1) else [])
            except (ssl.SSLEOFError, ssl.SSLZeroReturnError, ssl.SSLSyscallError, ConnectionError):
                pass
            except ssl.SSLError:
                outcome.append(False)
            return bool(outcome)

        eventually("a connection from the store", is_decided, PATIENCE, 0)
        return outcome == [True]


def serve_dns(addresses: dict[str, str], pointers: dict[str, list[str]]) -> None:
    """Answers A and PTR questions on 127.0.0.1 until the process ends."""
    server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 53))

    def answer(query: bytes) -> bytes:
        labels, at = [], 12
        while query[at]:
            labels.append(query[at + 1:at + 1 + query[at]].decode().lower())
            at += 1 + query[at]
        domain, kind = ".".join(labels), query[at + 1:at + 3]
        records = [socket.inet_aton(addresses[domain])] if kind == b"\0\1" and domain in addresses else []
        for target in pointers.get(domain, []) if kind == b"\0\x0c" else []:
            records.append(b"".join(bytes([len(label)]) + label.encode() for label in [*target.split("."), ""]))
        code = 0x80 if domain in addresses or domain in pointers else 0x83
        head = query[:2] + bytes([0x85, code, 0, 1, 0, len(records), 0, 0, 0, 0]) + query[12:at + 5]
        return head + b"".join(b"\xc0\x0c" + kind + bytes([0, 1, 0, 0, 0, 0, 0, len(data)]) + data for data in records)

    def serve() -> None:
        while True:
            query, sender = server.recvfrom(1500)
            server.sendto(answer(query), sender)

    threading.Thread(target=serve, daemon=True).start()
