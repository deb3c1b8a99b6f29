"""Holds python-etcd3's own lock whenever it can, and logs the time at which it got it."""
import itertools
import logging
import os
import time

import etcd3
import grpc

logging.basicConfig(level=logging.INFO, format="%(created).3f %(message)s")
addresses = [each.removeprefix("http://").split(":") for each in os.environ["ETCDCTL_ENDPOINTS"].split(",")]
for etcd in itertools.cycle(etcd3.client(host, port, timeout=1) for host, port in addresses):
    lock = etcd.lock("job", ttl=5)
    try:
        if lock.acquire(timeout=2):
            logging.info("acquired the lock")
            while lock.refresh()[0].TTL > 0:
                time.sleep(1)
    # The library's wait raises AttributeError when its watch breaks.
    except (etcd3.Etcd3Exception, grpc.RpcError, AttributeError) as error:
        logging.warning("a request failed: %s", type(error).__name__)
        time.sleep(0.2)
