"""A put and its event are not held up by ten large ranges on the same connection, as in etcd's TestWatchDelayForEvent.

The machine must be otherwise idle.
"""
import argparse
import concurrent.futures
import queue
import tempfile
import time
from typing import Any

from cluster import AcceptanceError, Cluster, refuse
from etcd3 import etcdrpc as rpc
from storeclient import Client

READERS = 10
SECONDS = 5
DELAY_MAX = 0.150


def read_everything(client: Client, end: float) -> int:
    """Returns the bytes read. They are not decoded, so that Python adds no delay of its own."""
    call = client.channel.unary_unary("/etcdserverpb.KV/Range")
    request, total = rpc.RangeRequest(key=b"\0", range_end=b"\0").SerializeToString(), 0
    while time.monotonic() < end:
        total += len(call(request, timeout=30))
    return total


def delays(client: Client, end: float) -> list[float]:
    requests: queue.SimpleQueue[Any] = queue.SimpleQueue()
    requests.put(rpc.WatchRequest(create_request=rpc.WatchCreateRequest(key=b"watched")))
    responses = rpc.WatchStub(client.channel).Watch(iter(requests.get, None), timeout=60)
    next(responses)
    found = []
    while (began := time.monotonic()) < end:
        client.put(b"watched", b"v")
        next(responses)
        found.append(time.monotonic() - began)
        time.sleep(0.1)
    requests.put(None)
    return found


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("store", nargs="?", default="ternd")
    try:
        with tempfile.TemporaryDirectory(prefix="watch-delay-") as directory, \
                Cluster(parser.parse_args().store, directory) as cluster, \
                concurrent.futures.ThreadPoolExecutor(READERS) as pool:
            client = Client(cluster.start().members[0].endpoint)
            for number in range(100):
                client.put(b"%d" % number, b"v" * 50_000)
            end = time.monotonic() + SECONDS
            readers = [pool.submit(read_everything, client, end) for _ in range(READERS)]
            longest = max(delays(client, end))
            rate = sum(reader.result() for reader in readers) / SECONDS / 1e6
            client.close()
    except AcceptanceError as error:
        refuse(str(error))
    print(f"the longest time from a put to its event was {longest * 1000:.0f} ms, beside ranges of {rate:.0f} MB/s")
    if longest > DELAY_MAX:
        refuse(f"the limit is {DELAY_MAX * 1000:.0f} ms", 1)


if __name__ == "__main__":
    main()
