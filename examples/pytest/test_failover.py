"""A test that runs during the faults.

    tern run demo --store etcd --ready "set up" --wait 1m -- pytest -s examples/pytest/test_failover.py
"""
import os
import time

from gateway import Unavailable, call, encode


def retry(path, **request):
    for _ in range(50):
        try:
            return call(path, **request)
        except Unavailable:
            time.sleep(0.2)
    raise AssertionError("the cluster did not come back")


def test_every_saved_order_can_be_read():
    retry("kv/put", key=encode("shop/open"), value=encode("yes"))
    print("set up", flush=True)
    end = time.monotonic() + int(os.environ["TERN_DURATION"])
    count = 0
    while time.monotonic() < end:
        retry("kv/put", key=encode(f"orders/{count}"), value=encode("paid"))
        count += 1
        time.sleep(0.05)
    saved = retry("kv/range", key=encode("orders/"), range_end=encode("orders0"), count_only=True)
    assert int(saved["count"]) == count
