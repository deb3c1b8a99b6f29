"""What the differential run posts to each store's JSON gateway: every path, with good, wrong and missing input.

etcd 3.6 has another gateway than 3.4, so `ternd` shows itself as 3.5 unless it is given flags. Debian 13
builds its etcd 3.5 with the gateway of 3.6: beside that one it shows itself as 3.6.
"""
import base64
import contextlib
import hashlib
import http.client
import json
import re
import socket

from cluster import ROOT, eventually, url
from comparison import scene

AS_35 = ["--compat-version=3.5"]
# For how many seconds a stream is listened to that has nothing to say.
SILENCE = 0.5
HEADERS = ("Content-Type", "Access-Control-Allow-Origin", "Access-Control-Allow-Methods",
           "Access-Control-Allow-Headers")
# RPCs of scripts/etcd.fields that etcd gives no path, and why.
WITHOUT_PATH = {
    r"Health\..*": "gRPC's own service; etcd's gateway does not offer it",
    r"KV\.RangeStream": "of 3.7, whose gateway does not offer it",
}


def uncovered(posted):
    """What of scripts/etcd.fields no scene has tried: RPCs, and kinds of input at their paths."""
    found, service = [], None
    for line in (ROOT / "scripts/etcd.fields").read_text().splitlines():
        words = line.partition("--")[0].split()
        if not words or words[0].startswith("#"):
            continue
        if not line.startswith(" "):
            service = words[1] if words[0] == "service" else None
        elif service and words[-2] == "at":
            found += [f"{service}.{words[0]} with {kind} input at /v3/{path}"
                      for path in words[-1].split(",") for kind in ("good", "wrong", "missing")
                      if kind not in posted.get(f"/v3/{path}", ())]
        elif service and not any(re.fullmatch(one, f"{service}.{words[0]}") for one in WITHOUT_PATH):
            found.append(f"{service}.{words[0]}, which has no path")
    return found


def b64(text):
    return base64.b64encode(text.encode()).decode()


class Exchange:
    """One request, sent at once; what is read of its response is recorded."""

    def __init__(self, s, path, body="", method="POST", headers=None, seconds=20, member=0, context=None):
        if re.fullmatch("/v3/cluster/member/(add|remove|update|promote)", path):
            # etcd drops a change of members that comes before raft has heard that the last one was applied,
            # and lets its client wait. An entry between the two is applied only after that.
            post(s, "maintenance/alarm", quietly=True, headers=headers, member=member)
        self.s, self.path, self.method = s, path, method
        self.sent = body if isinstance(body, str) else json.dumps(body)
        self.label = f"{method} {path} {self.sent[:200]}" + (f" {headers}" if headers else "")
        endpoint = s.cluster.members[member].endpoint
        self.connection = (
            http.client.HTTPSConnection(endpoint, timeout=seconds, context=context or s.tls.context) if s.tls
            else http.client.HTTPConnection(endpoint, timeout=seconds))
        # As curl sends it. Without it, etcd takes a request for one of the user that its own certificate names.
        accept = {"Accept": "*/*"} if s.tls else {}
        self.connection.request(method, path, self.sent, {**accept, **(headers or {})})
        self.response = None

    def head(self):
        if self.response:
            return []
        self.response = self.connection.getresponse()
        return [f"status {self.response.status}"] + [
            f"{name}: {self.response.getheader(name)}" for name in HEADERS]

    def read(self, lines=None, quietly=False):
        """The whole body, or so many lines of it; returns the last value."""
        try:
            said = self.head()
            texts = ([self.response.readline() for _ in range(lines)] if lines
                     else self.response.read().splitlines())
        except (socket.timeout, http.client.HTTPException) as error:
            said, texts = [f"no response: {type(error).__name__}"], []
        values = [parsed(text) for text in texts]
        if not quietly:
            self.s.note(self.s.masked(self.label), *said, *(json.dumps(one, sort_keys=True) for one in values))
            self.count()
        self.values = values
        return values[-1] if values else {}

    def count(self):
        """Notes which kind of input the path has been compared with: good or wrong is what a store finds so."""
        status = self.response.status if self.response else None
        kind = "missing" if not self.sent else {200: "good", 400: "wrong"}.get(status)
        if kind and self.method == "POST":
            self.s.coverage.posted.setdefault(self.path, set()).add(kind)

    def close(self):
        if self.response:
            self.response.close()
        self.connection.close()


def parsed(text):
    try:
        return json.loads(text)
    except ValueError:
        return text.decode(errors="replace")


def post(s, path, body="", quietly=False, **options):
    exchange = Exchange(s, path if path.startswith("/") else f"/v3/{path}", body, **options)
    try:
        return exchange.read(quietly=quietly)
    finally:
        exchange.close()


@contextlib.contextmanager
def masking(s, *masks):
    """Masks that hold for some requests only."""
    s.masks += masks
    yield
    del s.masks[-len(masks):]


def unreadable(s, path, *bodies, **options):
    """Bodies that are no request. Each side says why in its own words, so only that it does is compared."""
    with masking(s, (r'("error"|"message"): "([^"\\]|\\.)+"', r"\1: <why>")):
        for body in bodies or ("notjson", "[]", '{"a":'):
            post(s, path, body, **options)


def await_keys(s, prefix, count):
    question = {"key": b64(prefix + "/"), "range_end": b64(prefix + "0"), "count_only": True}
    eventually(f"{count} keys stand below {prefix}",
               lambda: post(s, "kv/range", question, quietly=True).get("count", "0") == str(count), 20)


@scene("gateway-kv", own_flags=AS_35)
def kv(s):
    foo = b64("foo")
    everything = {"key": b64("\0"), "range_end": b64("\0")}
    for number, name in enumerate(["foo", "bar", "é — ✓", "foo"]):
        post(s, "kv/put", {"key": b64(name), "value": b64("v" * number), "prev_kv": True})
    post(s, "kv/put", {"key": foo, "value": "/+8=", "bogus": [1, {"x": None}], "lease": None})
    post(s, "kv/put", {"key": foo, "value": "Zm9v\nYmFy", "prevKv": True})
    post(s, "kv/put", {"key": foo, "ignore_value": True})
    post(s, "kv/put", {"key": foo, "lease": 7})
    post(s, "kv/put", {"key": b64("big"), "value": b64("x" * 1_400_000)})
    s.note("a long value", len(post(s, "kv/range", {"key": b64("big")}, quietly=True)["kvs"][0]["value"]))
    post(s, "kv/deleterange", {"key": b64("big")})
    post(s, "kv/put", {"key": foo, "value": b64("x" * 1_600_000)})
    post(s, "kv/put", {"key": foo, "value": b64("x" * 2_200_000)})
    unreadable(s, "kv/put", *({"key": foo, "value": value} for value in ("_-8=", "/+8", "***", 1, True, {})))
    for more in ({}, {"limit": 1}, {"limit": "2", "sortOrder": "DESCEND"}, {"sort_order": 2, "sort_target": "MOD"},
                 {"keys_only": True}, {"count_only": True}, {"revision": "2"}, {"revision": 99},
                 {"min_mod_revision": 4, "serializable": True}, {"limit": -1}):
        post(s, "kv/range", {**everything, **more})
    post(s, "kv/range", f'{{"key":"{foo}"}} and more')
    post(s, "/v3beta/kv/range", {"key": foo})
    unreadable(s, "kv/range", *({"key": foo, **wrong} for wrong in (
        {"sort_order": "NOPE"}, {"limit": 1.5}, {"limit": "x"}, {"limit": str(1 << 63)}, {"keys_only": 1})))
    put = {"requestPut": {"key": b64("a"), "value": b64("b")}}
    for compare in ({"target": "VERSION", "version": "9"}, {"target": "CREATE", "result": "GREATER", "createRevision": 0},
                    {"target": "VALUE", "result": "NOT_EQUAL", "value": ""}, {"target": 2, "mod_revision": 0}):
        post(s, "kv/txn", {"compare": [{"key": foo, **compare}], "success": [{"request_range": {"key": foo}}],
                           "failure": [{"request_txn": {"success": [put]}}, {"request_delete_range": {"key": b64("z")}}]})
    post(s, "kv/txn", {"success": [put, put]})
    post(s, "kv/txn", {"success": [{}]})
    unreadable(s, "kv/txn", {"success": {}}, {"compare": [1]})
    post(s, "kv/deleterange", {"key": b64("bar"), "prev_kv": True})
    for revision in ("4", 4, 999):
        post(s, "kv/compaction", {"revision": revision, "physical": True})
    post(s, "kv/range", {"key": foo, "revision": 2})
    for path in ("range", "put", "deleterange", "txn", "compaction"):
        post(s, f"kv/{path}")
        unreadable(s, f"kv/{path}")


@scene("gateway-http", flags=["--cors=http://a.example:80", "--host-whitelist=127.0.0.1,b.example"],
       own_flags=AS_35)
def plain(s):
    question = {"key": b64("foo")}
    for headers in ({}, {"Origin": "http://a.example:80"}, {"Origin": "http://other.example"},
                    {"Host": "b.example:1"}, {"Grpc-Metadata-hasleader": "true"}, {"Grpc-Timeout": "10S"}):
        post(s, "kv/range", question, headers=headers)
        post(s, "kv/range", method="OPTIONS", headers=headers)
    post(s, "kv/range", question, headers={"Grpc-Timeout": "soon"})
    post(s, "kv/range", method="GET")
    post(s, "kv/nothing")
    post(s, "/nothing", method="GET")
    for method in ("POST", "OPTIONS"):
        refused = Exchange(s, "/v3/kv/range", question, method, {"Host": "evil.example"})
        s.note(refused.label, *refused.head())
        refused.close()
    upgrade = Exchange(s, "/v3/watch", method="GET", headers={
        "Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
        "Sec-WebSocket-Key": b64("sixteen bytes ok")})
    upgrade.read()
    upgrade.close()
    post(s, "kv/range", question, headers={"Connection": "Upgrade", "Upgrade": "h2c"})


@scene("gateway-watch", own_flags=AS_35)
def watch(s):
    foo = b64("foo")
    live = Exchange(s, "/v3/watch", {"create_request": {"key": foo, "prev_kv": True}})
    live.read(1)
    for path, body in (("kv/put", {"value": foo}), ("kv/put", {"value": b64("x" * 100_000)}), ("kv/put", {}),
                       ("kv/deleterange", {})):
        post(s, path, {"key": foo, **body})
        live.read(1)
    live.close()
    post(s, "kv/compaction", {"revision": 3})
    seven = json.dumps({"create_request": {"key": foo, "watch_id": "7"}})
    for body, lines in (({"createRequest": {"key": foo, "start_revision": 3, "filters": ["NOPUT"]}}, 2),
                        ({"create_request": {"key": foo, "start_revision": "2"}}, 2),
                        ({"create_request": {"key": foo, "range_end": b64("a")}}, 1),
                        (f'{seven}\n{seven} {{"cancel_request":{{"watch_id":7}}}}', 3)):
        exchange = Exchange(s, "/v3/watch", body)
        exchange.read(lines)
        exchange.close()
    post(s, "watch", seconds=SILENCE)
    for body in ("notjson", {"create_request": {"start_revision": "x"}}):
        # Whoever refuses it is waited for; a store that does not say anything, only for a while.
        unreadable(s, "watch", body, seconds=20 if s.side.binary.endswith("ternd") else SILENCE)


@scene("gateway-lease", own_flags=AS_35)
def lease(s):
    s.masks.append((r'"TTL": "(59\d|600)"', '"TTL": <about 600>'))
    for body in ({"TTL": 600, "ID": 77}, {"TTL": "5", "ID": "77"}, {"TTL": "9000000001"}, {"TTL": 600, "ID": 78}):
        post(s, "lease/grant", body)
    post(s, "kv/put", {"key": b64("k"), "lease": "77"})
    for root in ("lease", "kv/lease"):
        post(s, "lease/grant", {"TTL": 600, "ID": 79})
        post(s, f"{root}/revoke", {"ID": "79"})
        post(s, f"{root}/timetolive", {"ID": 77, "keys": True})
        post(s, f"{root}/timetolive", {"ID": 5})
        post(s, f"{root}/revoke", {"ID": 78})
        post(s, f"{root}/leases", {})
        for path in ("revoke", "timetolive", "leases"):
            post(s, f"{root}/{path}")
            unreadable(s, f"{root}/{path}")
    post(s, "lease/keepalive", '{"ID":77}{"ID":"5"}\n{"ID":77}')
    post(s, "lease/keepalive", {})
    post(s, "lease/keepalive")
    unreadable(s, "lease/keepalive", "notjson", {"ID": "x"})
    unreadable(s, "lease/grant")
    with masking(s, (r'"ID": "\d+"', '"ID": <drawn>')):
        post(s, "lease/grant")


@scene("gateway-locks", own_flags=AS_35)
def locks(s):
    for number in (1, 2, 26):
        post(s, "lease/grant", {"TTL": 600, "ID": number})
    name = b64("l")
    held = post(s, "lock/lock", {"name": name, "lease": 1})
    post(s, "lock/lock", {"name": name, "lease": 1})
    leaver = Exchange(s, "/v3/lock/lock", {"name": name, "lease": 2})
    await_keys(s, "l", 2)
    waiter = Exchange(s, "/v3/lock/lock", {"name": name, "lease": 26})
    await_keys(s, "l", 3)
    leaver.close()
    await_keys(s, "l", 2)
    post(s, "lock/unlock", {"key": held["key"]})
    waiter.read()
    post(s, "lock/lock", {"name": name, "lease": 99})
    expired = Exchange(s, "/v3/lock/lock", {"name": name, "lease": 2})
    await_keys(s, "l", 2)
    post(s, "lease/revoke", {"ID": 2})
    post(s, "lease/revoke", {"ID": 26})
    expired.read()
    post(s, "lock/unlock")

    name = b64("e")
    post(s, "lease/grant", {"TTL": 600, "ID": 2})
    post(s, "election/leader", {"name": name})
    leader = post(s, "election/campaign", {"name": name, "lease": 1, "value": b64("one")})["leader"]
    observer = Exchange(s, "/v3/election/observe", {"name": name})
    observer.read(1)
    post(s, "election/proclaim", {"leader": leader, "value": b64("more")})
    observer.read(1)
    post(s, "election/campaign", {"name": name, "lease": 1, "value": b64("again")})
    observer.read(1)
    rival = Exchange(s, "/v3/election/campaign", {"name": name, "lease": 2, "value": b64("two")})
    await_keys(s, "e", 2)
    post(s, "election/leader", {"name": name})
    post(s, "election/resign", {"leader": leader})
    rival.read()
    observer.read(1)
    observer.close()
    post(s, "election/proclaim", {"leader": leader, "value": b64("late")})
    post(s, "election/resign", {"leader": leader})
    for path in ("proclaim", "resign", "leader"):
        post(s, f"election/{path}")
    for path in ("lock/lock", "lock/unlock", "election/campaign", "election/proclaim", "election/leader",
                 "election/resign", "election/observe"):
        unreadable(s, path)
    post(s, "election/observe", seconds=SILENCE)
    # Without a name and a lease: the key is a slash and a lease that the store has drawn.
    with masking(s, (r'"key": "L[^"]+"', '"key": <drawn>'), (r'"lease": "\d+"', '"lease": <drawn>')):
        post(s, "lock/unlock", {"key": post(s, "lock/lock")["key"]})
        post(s, "election/campaign")
    own = post(s, "lock/lock", {"name": b64("own")}, quietly=True)
    lease_id = int(base64.b64decode(own["key"]).split(b"/")[1], 16)
    s.note("a lock without a lease", post(s, "lease/timetolive", {"ID": lease_id}, quietly=True)["grantedTTL"])


@scene("gateway-cluster", own_flags=AS_35)
def cluster(s):
    s.masks.append((r'"(dbSize|dbSizeInUse|raftIndex|raftAppliedIndex|version)": "[\d.]+"', r'"\1": <own>'))
    post(s, "kv/put", {"key": b64("k")})
    own = post(s, "maintenance/status")["leader"]
    post(s, "maintenance/status", {})
    for body in ("", {"revision": 2}, {"revision": 9}):
        post(s, "maintenance/hashkv", body)
    for body in ("", {}):
        with masking(s, (r'"hash": \d+', '"hash": <of its own file>')):
            post(s, "maintenance/hash", body)
        post(s, "maintenance/defragment", body)
    post(s, "maintenance/alarm")
    for action in ("ACTIVATE", "GET", "DEACTIVATE"):
        post(s, "maintenance/alarm", {"action": action, "memberID": own, "alarm": "NOSPACE"})
    post(s, "maintenance/transfer-leadership", {"targetID": own})
    post(s, "maintenance/transfer-leadership")
    for body in ("", {}):
        snapshot = Exchange(s, "/v3/maintenance/snapshot", body)
        head = snapshot.head()
        snapshot.read(quietly=True)
        file = b"".join(base64.b64decode(line["result"].get("blob", "")) for line in snapshot.values)
        s.note(snapshot.label, *head, f"it ends with its digest: {hashlib.sha256(file[:-32]).digest() == file[-32:]}")
        snapshot.count()
        post(s, "cluster/member/list", body)
    peer = url(s.ports[-1], s.tls)
    addition = Exchange(s, "/v3/cluster/member/add", {"peerURLs": [peer], "isLearner": True})
    head = addition.head()
    added = addition.read(quietly=True)
    s.masks.append((re.escape(added["member"]["ID"]), "<added>"))
    # Members are listed by their ids, and a new one's follows from the time.
    added["members"].sort(key=lambda member: "name" in member)
    s.note(addition.label, *head, json.dumps(added, sort_keys=True))
    addition.count()
    post(s, "cluster/member/promote", {"ID": added["member"]["ID"]})
    post(s, "cluster/member/remove", {"ID": added["member"]["ID"]})
    post(s, "cluster/member/update", {"ID": own, "peerURLs": [s.cluster.members[0].peer]})
    for path in ("add", "remove", "promote"):
        post(s, f"cluster/member/{path}")
    post(s, "cluster/member/update", {"ID": 1, "peerURLs": ["http://127.0.0.1:8"]})
    for path in ("add", "remove", "update", "list", "promote"):
        unreadable(s, f"cluster/member/{path}")
    for path in ("alarm", "status", "defragment", "hash", "hashkv", "snapshot", "transfer-leadership"):
        unreadable(s, f"maintenance/{path}")
    unreadable(s, "cluster/member/remove", {"ID": -1})
    unreadable(s, "cluster/member/add", {"peerURLs": "http://127.0.0.1:8"})
    post(s, "cluster/member/update")


@scene("gateway-learner", own_flags=AS_35)
def learner(s):
    port, peer_port = s.ports[-2:]
    added = post(s, "cluster/member/add", {"peerURLs": [url(peer_port, s.tls)], "isLearner": True},
                 quietly=True)["member"]
    s.masks.append((re.escape(added["ID"]), "<added>"))
    joined = s.join("m2", port, peer_port)
    eventually("m2 serves", lambda: s.quietly("get k --consistency=s", endpoints=joined.endpoint).returncode == 0)

    def promoted():
        exchange = Exchange(s, "/v3/cluster/member/promote", {"ID": added["ID"]})
        head = exchange.head()
        answer = exchange.read(quietly=True)
        if "members" in answer:
            answer["members"].sort(key=lambda member: member["name"])
            s.note(s.masked(exchange.label), *head, json.dumps(answer, sort_keys=True))
            exchange.count()
        exchange.close()
        return "members" in answer

    eventually("m2 is promoted", promoted)
    post(s, "cluster/member/promote", {"ID": post(s, "maintenance/status", quietly=True)["leader"]})


@scene("gateway-downgrade", own_flags=AS_35)
def downgrade(s):
    def version():
        return post(s, "/version", method="GET", quietly=True)["etcdcluster"]

    eventually("the cluster has a version", lambda: version() != "not_decided")
    minor = int(version().split(".")[1])
    # Each store goes down from the version that it has.
    names = {minor: "<own>", minor - 1: "<one below>", minor - 2: "<two below>"}
    s.masks += [(rf'"3\.{number}(\.0)?"', name) for number, name in names.items()]
    for target in (f"3.{minor - 1}", f"3.{minor - 1}.0", f"3.{minor - 2}", f"3.{minor}", "soon"):
        post(s, "maintenance/downgrade", {"action": "VALIDATE", "version": target})
    post(s, "maintenance/downgrade")
    unreadable(s, "maintenance/downgrade")
    below = f"3.{minor - 1}"
    post(s, "maintenance/downgrade", {"action": "ENABLE", "version": f"3.{minor - 2}"})
    post(s, "maintenance/downgrade", {"action": "ENABLE"})
    post(s, "maintenance/downgrade", {"action": "CANCEL"})
    post(s, "maintenance/downgrade", {"action": 7})
    post(s, "maintenance/downgrade", {"action": "ENABLE", "version": below})
    post(s, "maintenance/downgrade", {"action": "ENABLE", "version": below})
    post(s, "maintenance/downgrade", {"action": "CANCEL"})


@scene("gateway-auth", flags=["--bcrypt-cost=4"], own_flags=AS_35)
def auth(s):
    s.masks.append((r"'Authorization': '[^']*'", "'Authorization': <token>"))
    s.masks.append((r'"token": "[^"]*"', '"token": <token>'))
    key = b64("k")
    good = {
        "user/add": {"name": "ada", "password": "one", "options": {"no_password": False}},
        "user/changepw": {"name": "ada", "password": "two"},
        "role/add": {"name": "reader"},
        "role/grant": {"name": "reader", "perm": {"permType": "READ", "key": key}},
        "user/grant": {"user": "ada", "role": "reader"},
        "user/get": {"name": "ada"},
        "role/get": {"role": "reader"},
        "user/list": {},
        "role/list": {},
        "role/revoke": {"role": "reader", "key": key},
        "user/revoke": {"name": "ada", "role": "reader"},
        "role/delete": {"role": "reader"},
        "user/delete": {"name": "ada"},
    }
    for body in ("", {}):
        post(s, "auth/status", body)
    unreadable(s, "auth/status")
    for path, body in good.items():
        post(s, f"auth/{path}", body)
    post(s, "auth/authenticate", {"name": "ada", "password": "two"})
    for path in (*good, "authenticate", "enable", "disable"):
        unreadable(s, f"auth/{path}")
        post(s, f"auth/{path}")
    for path, wrong in (("user/add", {"options": 1}), ("user/get", {"name": 1}), ("role/revoke", {"key": "***"}),
                        ("role/grant", {"perm": []}), ("authenticate", {"password": {}})):
        unreadable(s, f"auth/{path}", wrong)
    root = {"name": "root", "password": "secret"}
    post(s, "auth/user/add", root)
    post(s, "auth/role/add", {"name": "root"})
    post(s, "auth/user/grant", {"user": "root", "role": "root"})
    post(s, "auth/enable", {})
    token = post(s, "auth/authenticate", root).get("token", "none")
    post(s, "auth/disable", {}, headers={"Authorization": token})
    post(s, "kv/put", {"key": key})
