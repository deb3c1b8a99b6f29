"""A worker that writes to a ledger while it holds redis-py's lock. It needs Debian's python3-redis."""
import os
import time

from redis.exceptions import RedisError
from redis.sentinel import Sentinel

LEASE_SECONDS = 2
LEDGER = os.open(os.environ["TERN_SHARED_DIR"] + "/ledger", os.O_WRONLY | os.O_CREAT | os.O_APPEND)


def record(event: str) -> None:
    """Appends to the ledger, whose length tells the lab the true order of all workers' entries."""
    os.write(LEDGER, f"{os.environ['TERN_INSTANCE']} {event}\n".encode())
    print("tern:", event, "ledger", os.lseek(LEDGER, 0, os.SEEK_CUR), flush=True)


def work(sentinels: Sentinel) -> None:
    """Asks for the current primary, and works for as long as it can renew the lock there."""
    lock = sentinels.master_for("main").lock("ledger", timeout=LEASE_SECONDS)
    if not lock.acquire(blocking=False):
        return
    record("claim")
    try:
        while lock.reacquire():
            record("act")
            time.sleep(0.1)
    finally:
        print("tern: release ledger", flush=True)


addresses = os.environ["TERN_ADDRESSES_SENTINEL"].split(",")
cluster = Sentinel([(address, 26379) for address in addresses], socket_timeout=0.5)
print("started", flush=True)
while True:
    try:
        work(cluster)
    except RedisError as error:
        print(error, flush=True)
    time.sleep(0.2)
