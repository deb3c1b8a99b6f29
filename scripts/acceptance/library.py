"""Builds the program of docs/clients/swift.md outside the checkout, from a git URL of its last commit, and runs it.

Beside it a program for the first published EtcdClient is built and run, which has to keep working.
"""

import pathlib
import re
import subprocess
import sys
import tempfile

from cluster import ROOT, Member, eventually, find, free_ports

FORMER = """
import EtcdAPI
import EtcdClient
import NIOPosix

let client = EtcdClient(
    endpoints: [try Endpoint(parsing: CommandLine.arguments[1])],
    group: MultiThreadedEventLoopGroup.singleton,
    options: .application(RetryPolicy(seed: 1))
)
let key = Array("former".utf8)
let watch = try await client.watch(WatchCreateRequest(key: key))
let lease = try await client.leaseGrant(LeaseGrantRequest(ttl: 60))
_ = try await client.put(.init(key: key, value: [7], lease: lease.id))
print(try await client.range(RangeRequest(key: key)).kvs.map(\\.value))
print(try await watch.next()?.events.count ?? 0)
do { _ = try await client.put(PutRequest()) } catch { print(error.outcome) }
await client.shutdown()
"""


def write_package(work, blocks, secure):
    """Lays out the page's package; its further examples have to compile."""
    manifest, main, *examples = blocks
    manifest = manifest.replace("URL/tern", f"file://{work}/tern")
    target = re.search(r" *\.executableTarget.*\n", manifest).group()
    manifest = manifest.replace(target, target.rstrip() + ",\n" + target.replace("hello", "former"))
    files = {
        "Package.swift": manifest,
        "Sources/hello/main.swift": main.replace(":2379", f":{secure}"),
        "Sources/hello/Examples.swift": "\n".join(["import EtcdClient", *examples]),
        "Sources/former/main.swift": FORMER,
    }
    for name, text in files.items():
        path = work / "hello" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def main():
    page = (ROOT / "docs/clients/swift.md").read_text()
    secure, plain, peer = free_ports(3)
    with tempfile.TemporaryDirectory() as name:
        work = pathlib.Path(name)
        for command in (["init", "-q", "--bare", "tern"], ["-C", "tern", "fetch", "-q", ROOT, "HEAD:main"]):
            subprocess.run(["git", *command], cwd=work, check=True)
        write_package(work, re.findall(r"```swift\n(.*?)```", page, re.S), secure)
        subprocess.run(["swift", "build", "-q"], cwd=work / "hello", check=True)
        subprocess.run([find("tern"), "pki", "init"], cwd=work, check=True, stdout=subprocess.DEVNULL)
        pki = work / "pki/etcd"
        store = Member("n1", work, plain, peer)
        flags = ["--listen-client-urls", f"{store.client},https://127.0.0.1:{secure}"]
        flags += ["--cert-file", pki / "server.crt", "--key-file", pki / "server.key"]
        store.start(store.command(find("ternd"), f"n1={store.peer}", "library", flags))
        try:
            eventually("the store serves", store.healthy)
            for program, arguments, expected in (
                ("hello", [], re.search(r"```text\n(.*?)```", page, re.S).group(1)),
                ("former", [f"127.0.0.1:{plain}"], "[[7]]\n1\ndefinite\n"),
            ):
                command = [work / "hello/.build/debug" / program, *arguments]
                printed = subprocess.check_output(command, cwd=pki, text=True, timeout=120)
                if printed != expected:
                    sys.exit(f"library: {program} printed {printed!r}, not {expected!r}")
                print(f"library: {program} is built from a git URL, and prints what it should")
        finally:
            store.stop()


if __name__ == "__main__":
    main()
