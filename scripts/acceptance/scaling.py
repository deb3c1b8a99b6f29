"""Measures each kind of request at a usual number of keys, operations, watchers, leases or roles, and at ten times that.

The figure is the CPU time of one member per request. A request may cost three times as much, or thirty times
if its own work grows tenfold. The machine should be otherwise idle.
"""
import argparse
import itertools
import queue
import statistics
import tempfile
import time
from collections.abc import Callable
from typing import Any

from cluster import AcceptanceError, Cluster, refuse
from etcd3 import etcdrpc as rpc
from etcd3.etcdrpc import auth_pb2
from storeclient import Client

USUAL = {"keys": 10_000, "operations": 100, "watchers": 1_000, "leases": 2_000, "roles": 100}
FLAGS = ["--unsafe-no-fsync", "--max-txn-ops=2000", "--bcrypt-cost=4"]
# The requests whose work grows with a dimension.
LINEAR = {
    "keys": {"list", "list in pages", "hash"},
    "operations": {"transaction of puts", "transaction of deletions and puts", "transaction of reads"},
    "watchers": {"change a role"},
    "roles": {"change a role"},
}
GROWTH_MAX = 3
PAGE_KEYS = 500


def key(number: int) -> bytes:
    return b"k/%08d" % number


def puts(numbers: range, lease: int = 0) -> list[Any]:
    return [rpc.RequestOp(request_put=rpc.PutRequest(key=key(number), value=b"v" * 100, lease=lease)) for number in numbers]


class Store:
    """A member with authentication, filled to the given sizes. Requests come from a user with all roles."""

    def __init__(self, cluster: Cluster, sizes: dict[str, int]) -> None:
        self.sizes = sizes
        self.pid = cluster.members[0].pid
        self.client = Client(cluster.members[0].endpoint)
        self.auth = rpc.AuthStub(self.client.channel)
        self.numbers = itertools.count(1_000_000)
        for lease in range(1, sizes["leases"] + 1):
            self.client.grant(lease, 3_600)
        for first in range(0, sizes["keys"], 1_000):
            self.client.txn(rpc.TxnRequest(success=puts(range(first, first + 1_000), lease=1)))
        self.add_accounts()
        self.root, self.user = self.log_in("root"), self.log_in("user")
        self.watch_requests: queue.SimpleQueue[Any] = queue.SimpleQueue()
        self.watch = rpc.WatchStub(self.client.channel).Watch(iter(self.watch_requests.get, None), metadata=self.user)
        for number in range(sizes["watchers"]):
            self.create_watch(number)

    def add_accounts(self) -> None:
        for name in ("root", "user"):
            self.auth.UserAdd(rpc.AuthUserAddRequest(name=name, password=name))
        self.auth.UserGrantRole(rpc.AuthUserGrantRoleRequest(user="root", role="root"))
        for number in range(self.sizes["roles"]):
            role = f"r{number}"
            self.auth.RoleAdd(rpc.AuthRoleAddRequest(name=role))
            self.permit(role, *((b"x%da" % number, b"x%db" % number) if number else (b"k", b"x")), ())
            self.auth.UserGrantRole(rpc.AuthUserGrantRoleRequest(user="user", role=role))
        self.auth.AuthEnable(rpc.AuthEnableRequest())

    def permit(self, role: str, first: bytes, end: bytes, metadata: Any) -> None:
        permission = auth_pb2.Permission(permType=auth_pb2.Permission.READWRITE, key=first, range_end=end)
        self.auth.RoleGrantPermission(rpc.AuthRoleGrantPermissionRequest(name=role, perm=permission), metadata=metadata)

    def log_in(self, name: str) -> list[tuple[str, str]]:
        return [("token", self.auth.Authenticate(rpc.AuthenticateRequest(name=name, password=name)).token)]

    def create_watch(self, number: int) -> int:
        request = rpc.WatchCreateRequest(key=b"w%08da" % number, range_end=b"w%08dq" % number)
        self.watch_requests.put(rpc.WatchRequest(create_request=request))
        response = next(self.watch)
        if response.canceled:
            raise AcceptanceError(f"a watch was refused: {response.cancel_reason}")
        return int(response.watch_id)

    def create_and_cancel_watch(self) -> None:
        request = rpc.WatchCancelRequest(watch_id=self.create_watch(next(self.numbers)))
        self.watch_requests.put(rpc.WatchRequest(cancel_request=request))
        next(self.watch)

    def put(self, name: bytes, lease: int = 0) -> None:
        self.client.kv.Put(rpc.PutRequest(key=name, value=b"v", lease=lease), metadata=self.user)

    def read(self, **fields: Any) -> Any:
        return self.client.kv.Range(rpc.RangeRequest(**fields), metadata=self.user)

    def transact(self, operations: list[Any]) -> None:
        self.client.kv.Txn(rpc.TxnRequest(success=operations), metadata=self.user)

    def put_and_delete(self) -> None:
        self.put(b"m")
        self.client.kv.DeleteRange(rpc.DeleteRangeRequest(key=b"m", range_end=b"n"), metadata=self.user)

    def event(self) -> None:
        self.put(b"w00000000b")
        next(self.watch)

    def list_in_pages(self) -> None:
        page = self.read(key=b"k/", range_end=b"k0", limit=PAGE_KEYS)
        revision = page.header.revision
        self.put(b"m")
        while page.more:
            page = self.read(key=page.kvs[-1].key + b"\0", range_end=b"k0", limit=PAGE_KEYS, revision=revision)

    def use_lease(self) -> None:
        lease, leases = next(self.numbers), self.client.leases
        leases.LeaseGrant(rpc.LeaseGrantRequest(ID=lease, TTL=60), metadata=self.user)
        self.put(b"m", lease)
        next(leases.LeaseKeepAlive(iter([rpc.LeaseKeepAliveRequest(ID=lease)]), metadata=self.user))
        leases.LeaseTimeToLive(rpc.LeaseTimeToLiveRequest(ID=lease, keys=True), metadata=self.user)
        leases.LeaseRevoke(rpc.LeaseRevokeRequest(ID=lease), metadata=self.user)

    def requests(self) -> dict[str, tuple[int, Callable[[], object]]]:
        """Each request with its number of repetitions."""
        count = self.sizes["operations"]
        writes = puts(range(count))
        reads = [rpc.RequestOp(request_range=rpc.RangeRequest(key=key(number))) for number in range(count)]
        deletions = [rpc.RequestOp(request_delete_range=rpc.DeleteRangeRequest(key=b"n%d" % number))
                     for number in range(count)]
        return {
            "put": (50, lambda: self.put(key(7))),
            "put with the lease of all keys": (50, lambda: self.put(key(8), lease=1)),
            "get": (50, lambda: self.read(key=key(7))),
            "put and delete": (50, self.put_and_delete),
            "count": (50, lambda: self.read(key=b"k/", range_end=b"k0", count_only=True)),
            "list": (1, lambda: self.read(key=b"k/", range_end=b"k0")),
            "list in pages": (1, self.list_in_pages),
            "hash": (1, lambda: self.client.maintenance.Hash(rpc.HashRequest(), metadata=self.root)),
            "transaction of reads": (5, lambda: self.transact(reads)),
            "transaction of puts": (5, lambda: self.transact(writes)),
            "transaction of deletions and puts": (5, lambda: self.transact(deletions + writes)),
            "event": (50, self.event),
            "create and cancel a watch": (50, self.create_and_cancel_watch),
            "grant, use and revoke a lease": (20, self.use_lease),
            "log in": (5, lambda: self.log_in("user")),
            "change a role": (5, lambda: self.permit("r1", b"y", b"z", self.root)),
        }

    def nanoseconds(self) -> int:
        """The process's CPU clock, numbered as by clock_getcpuclockid; it includes threads that have ended."""
        return time.clock_gettime_ns(~self.pid << 3 | 2)

    def microseconds(self, repetitions: int, request: Callable[[], object]) -> float:
        """The median of five samples, since a backend commit may fall into one."""
        samples = []
        for _ in range(5):
            before = self.nanoseconds()
            for _ in range(repetitions):
                request()
            samples.append((self.nanoseconds() - before) / repetitions / 1_000)
        return statistics.median(samples)


def measure(program: str, sizes: dict[str, int]) -> dict[str, float]:
    with tempfile.TemporaryDirectory(prefix="scaling-") as directory, Cluster(program, directory, flags=FLAGS) as cluster:
        store = Store(cluster.start(), sizes)
        costs = {name: store.microseconds(*request) for name, request in store.requests().items()}
        store.watch_requests.put(None)
        store.client.close()
        return costs


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("store", nargs="?", default="ternd")
    options = parser.parse_args()
    try:
        usual = measure(options.store, USUAL)
        larger = {name: measure(options.store, {**USUAL, name: 10 * size}) for name, size in USUAL.items()}
    except AcceptanceError as error:
        refuse(str(error))
    print(f"{'request':34}{'usual, µs':>10}" + "".join(f"{'10 x ' + name:>17}" for name in USUAL))
    excessive = []
    for request, cost in usual.items():
        growths = {name: costs[request] / cost for name, costs in larger.items()}
        print(f"{request:34}{cost:10,.0f}" + "".join(f"{growth:15.1f} x" for growth in growths.values()))
        excessive += [f"{request} with more {name}" for name, growth in growths.items()
                      if growth > GROWTH_MAX * (10 if request in LINEAR.get(name, ()) else 1)]
    if excessive:
        refuse(f"the cost grows faster than the work: {'; '.join(excessive)}", 1)


if __name__ == "__main__":
    main()
