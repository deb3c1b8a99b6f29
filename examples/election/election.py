"""Leader election with a lease. The leader writes to a ledger, which is the protected resource."""
import os
import time
from collections.abc import Callable

from gateway import Unavailable, call, encode

NAME = encode(os.environ["TERN_INSTANCE"])
LEADER = encode("example/leader")
ENTRY = {"key": encode("example/ledger"), "value": NAME}

# Takes the fencing token, and returns the revision of the write, or None if it was rejected.
Write = Callable[[str], str | None]


def put_if(token: str, put: dict[str, str]) -> str | None:
    """Writes only if the leader key was created at the revision `token`; "0" means that it is absent."""
    condition = {"key": LEADER, "target": "CREATE", "create_revision": token}
    response = call("kv/txn", compare=[condition], success=[{"request_put": put}])
    return response["header"]["revision"] if response.get("succeeded") else None


def lead(lease: str, token: str, write: Write) -> None:
    print("tern: claim ledger", token, flush=True)
    try:
        while True:
            for _ in range(3):
                time.sleep(0.2)  # The work of preparing an entry.
                revision = write(token)
                if revision is None:
                    print("tern: note the ledger rejected a stale write", flush=True)
                    return
                print("tern: act ledger", revision, flush=True)
            if int(call("lease/keepalive", ID=lease).get("TTL", 0)) <= 0:
                return
    finally:
        print("tern: release ledger", flush=True)


def serve(write: Write) -> None:
    while True:
        try:
            if not call("kv/range", key=LEADER).get("kvs"):
                lease = call("lease/grant", TTL=2)["ID"]
                if token := put_if("0", {"key": LEADER, "value": NAME, "lease": lease}):
                    lead(lease, token, write)
        except Unavailable as error:
            print("unavailable:", error, flush=True)
        time.sleep(0.2)
