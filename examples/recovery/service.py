"""A service that watches its configuration in etcd, and registers itself with a lease.

    tern run app-recovery --ready watching -- python3 examples/recovery/service.py [BUG]

Without an argument it is correct. BUG turns on one common mistake:

    now         A broken watch is resumed from now, and misses the changes in between.
    compaction  A watch that falls behind a compaction is tried again from the same revision.
    lease       The lease is never granted again after it has expired.
"""
import base64
import http.client
import itertools
import json
import os
import sys
import threading
import time
from collections.abc import Iterator
from typing import Any

BUG = sys.argv[1] if len(sys.argv) > 1 else None
CONFIGURATION, REGISTRATION = "config/mode", f"services/{os.environ['TERN_INSTANCE']}"
ENDPOINTS = itertools.cycle(os.environ["ETCDCTL_ENDPOINTS"].split(","))
ERRORS = (OSError, ValueError, KeyError, http.client.HTTPException)


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def say(line: str) -> None:
    # One write keeps the lines of two threads apart.
    os.write(1, f"{line}\n".encode())


def responses(path: str, **request: Any) -> Iterator[Any]:
    """The responses of etcd's JSON gateway. A connection that is silent for two seconds is given up."""
    connection = http.client.HTTPConnection(next(ENDPOINTS).removeprefix("http://"), timeout=2)
    try:
        connection.request("POST", f"/v3/{path}", json.dumps(request))
        for line in connection.getresponse():
            response = json.loads(line)
            if "error" in response or "code" in response:
                raise ValueError(response)
            yield response.get("result", response)
    finally:
        connection.close()


def call(path: str, **request: Any) -> Any:
    for response in responses(path, **request):
        return response
    raise ValueError("no response")


def use(entry: dict[str, str]) -> None:
    say(f"tern: value {CONFIGURATION} {base64.b64decode(entry.get('value', '')).decode()}")


def watch() -> None:
    revision = None
    while True:
        try:
            if revision is None:
                current = call("kv/range", key=encode(CONFIGURATION))
                use(current.get("kvs", [{}])[0])
                revision = int(current["header"]["revision"])
            start = {"key": encode(CONFIGURATION), "start_revision": 0 if revision < 0 else revision + 1}
            if BUG == "now":
                revision = -1
            for response in responses("watch", create_request=start):
                if response.get("created"):
                    say("watching")
                for event in response.get("events", []):
                    use(event["kv"])
                    revision = -1 if BUG == "now" else int(event["kv"]["mod_revision"])
                if response.get("canceled"):
                    revision = revision if BUG == "compaction" else None
                    break
        except ERRORS:
            pass
        time.sleep(0.2)


def register() -> None:
    say(f"tern: registered {REGISTRATION}")
    lease = None
    while True:
        try:
            if lease is None:
                granted = call("lease/grant", TTL=5)["ID"]
                call("kv/put", key=encode(REGISTRATION), value=encode("here"), lease=granted)
                lease = granted
            elif int(call("lease/keepalive", ID=lease).get("TTL", 0)) <= 0 and BUG != "lease":
                lease = None
        except ERRORS:
            pass
        time.sleep(0.5)


threading.Thread(target=register, daemon=True).start()
watch()
