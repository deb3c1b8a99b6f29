"""A scheduler on python-etcd3. It follows two settings, and writes to a ledger while it leads.

It is correct unless --mistake turns one on. Every instance puts the same value into the election's key.
"""
import argparse
import itertools
import logging
import os
import threading
import time
from collections.abc import Iterator

import etcd3
import grpc

KEY, LEDGER, SETTINGS = "/scheduler/leader", "/scheduler/ledger", ["/settings/mode", "/settings/limit"]
ERRORS = (etcd3.Etcd3Exception, grpc.RpcError)
# A silent connection is given up after 8 s, and a broken one is tried again within a second.
CHANNEL = [("grpc.keepalive_time_ms", 6000), ("grpc.keepalive_timeout_ms", 2000), ("grpc.http2.ping_timeout_ms", 2000),
           ("grpc.http2.max_pings_without_data", 0), ("grpc.max_reconnect_backoff_ms", 1000)]

parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("--lease", type=int, required=True, help="in seconds")
parser.add_argument("--mistake", choices=["no-lease", "no-campaign", "no-standby", "no-resume", "no-fencing"])
parser.add_argument("--lines", action="store_true", help="print lines for the lab")
OPTIONS = parser.parse_args()


def report(*words: object) -> None:
    if OPTIONS.lines:
        print("tern:", *words, flush=True)


def clients() -> Iterator[etcd3.Etcd3Client]:
    addresses = [each.removeprefix("http://").split(":") for each in os.environ["ETCDCTL_ENDPOINTS"].split(",")]
    return itertools.cycle(etcd3.client(host, port, timeout=1, grpc_options=CHANNEL) for host, port in addresses)


def put_if(etcd: etcd3.Etcd3Client, conditions: list[object], key: str, lease: int | None = None) -> int | None:
    """Returns the revision of the write, or None if a condition is false."""
    succeeded, responses = etcd.transaction(conditions, [etcd.transactions.put(key, "taken", lease)], [])
    return responses[0].response_put.header.revision if succeeded else None


def campaign(members: Iterator[etcd3.Etcd3Client]) -> tuple[int, int]:
    """Returns the lease and the fencing token when this instance is elected."""
    session = None
    while True:
        etcd = next(members)
        try:
            if OPTIONS.mistake == "no-standby":  # It waits with one lease, and never notices that it has expired.
                session = session or etcd.lease(OPTIONS.lease).id
                list(etcd.refresh_lease(session))
            if etcd.get(KEY)[0] is None:
                lease = session or etcd.lease(OPTIONS.lease).id
                attached = None if OPTIONS.mistake == "no-lease" else lease
                if token := put_if(etcd, [etcd.transactions.create(KEY) == 0], KEY, attached):
                    return lease, token
        except ERRORS as error:
            logging.warning("the campaign failed: %s", type(error).__name__)
        time.sleep(0.3)


def lead(members: Iterator[etcd3.Etcd3Client], lease: int, token: int) -> None:
    """Returns when the session is lost."""
    etcd = next(members)
    while True:
        try:
            if list(etcd.refresh_lease(lease))[0].TTL <= 0:
                return
            time.sleep(0.4)  # The work whose result goes into the ledger.
            fence = [] if OPTIONS.mistake == "no-fencing" else [etcd.transactions.create(KEY) == token]
            revision = put_if(etcd, fence, LEDGER)
            if revision is None:
                return
            report("act", LEDGER, revision)
        except ERRORS as error:
            logging.warning("the leader's request failed: %s", type(error).__name__)
            etcd = next(members)
            time.sleep(0.1)


def schedule() -> None:
    members = clients()
    while True:
        lease, token = campaign(members)
        report("claim", LEDGER, token)
        lead(members, lease, token)
        report("release", LEDGER)
        if OPTIONS.mistake == "no-campaign":
            return


def follow(setting: str) -> None:
    for etcd in clients():
        events = None
        try:
            current = etcd.get_response(setting)
            report("value", setting, *(entry.value.decode() for entry in current.kvs))
            events, _ = etcd.watch(setting, start_revision=current.header.revision + 1)
            for event in events:
                report("value", setting, event.value.decode())
        except ERRORS as error:
            logging.warning("the watch of %s failed: %s", setting, type(error).__name__)
        if events and OPTIONS.mistake == "no-resume":
            return
        time.sleep(0.2)


logging.basicConfig(level=logging.INFO, format="%(asctime)s %(levelname)s %(message)s")
threading.Thread(target=schedule, daemon=True).start()
for name in SETTINGS:
    threading.Thread(target=follow, args=[name], daemon=True).start()
while True:
    logging.info("%d threads are running", threading.active_count())
    time.sleep(0.02)
