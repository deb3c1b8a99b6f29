"""What the differential run asks of the v2 API: status, headers and bodies, the store's indexes included.

Masked are times, raft's indexes, and the order of a directory that was not asked for in order.
"""
import json
import random
import re
import time

from cluster import eventually
from comparison import scene
from v2client import Request, connect

V2 = ["--enable-v2"]
HEADERS = ("Content-Type", "X-Etcd-Cluster-Id", "X-Etcd-Index", "Allow", "Location")


def ordered(value):
    """Go lists a directory in any order, and members by their random ids."""
    if isinstance(value, list):
        return sorted(map(ordered, value), key=lambda one: str(one.get("key", one.get("peerURLs", "")))
                      if isinstance(one, dict) else "")
    if isinstance(value, dict):
        # A TTL that is given as 1000 is seen as 1000 or a little less.
        return {name: -(-one // 100) if name == "ttl" else ordered(one) for name, one in value.items()}
    return value


def shown(text, path):
    text = re.sub(r'"expiration":"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d*[1-9])?Z"', '"expiration":"<time>"', text)
    text = text.replace("\\ufffd", "\ufffd")
    if not text.startswith("{") or not re.search(r'"nodes"|"ttl"|"members"', text):
        return repr(text)
    if "sorted=true" in path and '"ttl"' not in text:
        return repr(text)
    return json.dumps(ordered(json.loads(text))) + repr(text[-1])


def head(request):
    headers = request.response.headers
    return [f"status {request.status}", *(f"{name}: {headers[name]}" for name in HEADERS if name in headers),
            *(f"{name}: <number>" for name in ("X-Raft-Index", "X-Raft-Term") if headers.get(name, "").isdigit())]


def ask(s, line, form=None, member=0, hide=(), **options):
    """Records the answer to "METHOD PATH", in which a path that begins with no slash is a key."""
    method, path = line.split(" ", 1)
    request = Request(s.cluster.members[member], method, path if path[0] == "/" else f"/v2/keys/{path}", form, **options)
    lines = head(request)
    text = request.text()
    lines.append(shown(text, path))
    for pattern in hide:
        lines = [re.sub(pattern, "<hidden>", one) for one in lines]
    s.note(s.masked(f"{line} {form or ''} {options or ''}"[:200]), *lines)
    return json.loads(text) if text.startswith("{") else text


def each(s, script, **options):
    """One request a line; a third word is its form."""
    for line in script.strip().splitlines():
        method, path, *form = line.split()
        ask(s, f"{method} {path}", *form, **options)


def settle(s):
    """Until the cluster's version is set, which counts in the store's index."""
    for member in s.cluster.members:
        eventually("the cluster has a version", lambda: re.search(
            r'"etcdcluster":"3\.[1-9]', Request(member, "GET", "/version").text()))


class Watches:
    def __init__(self, s, *paths):
        self.s = s
        self.open = [(path, Request(s.cluster.members[0], "GET", f"/v2/keys/{path}")) for path in paths]

    def end(self):
        for path, request in self.open:
            self.s.note(f"watch {path}", *head(request), *(shown(line, "") for line in request.lines(0.15)))


@scene("v2-keys", flags=V2)
def keys(s):
    settle(s)
    each(s, """
        GET /v2/keys
        GET /v2/keys/
        GET a
        PUT a value=1
        PUT a value=2
        GET a
        HEAD a
        HEAD none
        GET a/
        GET a?quorum=true
        GET a?quorum=true&wait=true
        GET none?quorum=true
        GET a/b
        GET a/b/c
        PUT a/b value=1
        PUT a/b/c?prevExist=false value=1
        PUT empty
        GET empty
        PUT query?value=q
        PUT both?value=q value=body
        PUT twice value=1&value=2
        PUT spaced%20key value=a+b%20c%2B
        PUT plus+key value=%3C%26%3E%22%5C%0A%09%01%E2%80%A8
        PUT %C3%A9 value=%C3%A9
        PUT e%CC%81 value=other
        GET %C3%A9
        PUT bytes value=a%FF%E2%80b
        PUT a%2Fb value=1
        PUT x%2Fy value=1
        GET x/y
        PUT 1 value=1
        GET 1/2
        PUT a?prevValue=1 value=3
        PUT a?prevValue=2 value=3
        PUT a?prevIndex=1 value=4
        PUT a?prevIndex=1&prevValue=9 value=4
        PUT a?prevValue=/1x value=4
        PUT a?prevExist=true value=5
        PUT a?prevExist=true&prevValue=5 value=6
        PUT a?prevExist=false value=7
        PUT a?prevExist=false&prevValue=6 value=7
        PUT b?prevExist=true value=7
        PUT b?prevValue=1 value=7
        PUT b?prevExist=false value=7
        PUT b?noValueOnSuccess=true value=8
        PUT c?noValueOnSuccess=true value=8
        PUT c?noValueOnSuccess=true&prevValue=0 value=8
        PUT c?noValueOnSuccess=true&prevValue=8 value=9
        POST q?noValueOnSuccess=true value=8
        GET c?noValueOnSuccess=true
        DELETE c?noValueOnSuccess=true
        DELETE c
        DELETE b?prevValue=1
        DELETE b?prevIndex=1
        DELETE b?prevValue=8
        DELETE a?dir=true
        DELETE empty?recursive=true
        DELETE query prevValue=wrong
        GET ?recursive=true&sorted=true
    """)
    index = ask(s, "PUT i", "value=1")["node"]["modifiedIndex"]
    ask(s, f"PUT i?prevIndex={index}", "value=2")
    ask(s, f"DELETE i?prevIndex={index}")
    ask(s, f"DELETE i?prevIndex={index + 1}&prevValue=2")
    ask(s, "PUT typed", body="value=1")
    ask(s, "PUT typed", "value=1", headers={"Content-Type": "application/x-www-form-urlencoded; charset=utf-8"})
    ask(s, "PUT long", {"value": "x" * 300_000, "noValueOnSuccess": "true"})
    ask(s, "GET ?sorted=true&recursive=true", hide=["x{1000,}"])


@scene("v2-directories", flags=V2)
def directories(s):
    settle(s)
    each(s, """
        PUT d dir=true
        PUT d dir=true
        PUT d dir=true&prevExist=false
        PUT d value=1
        PUT d?prevExist=true value=1
        PUT d?prevValue=1 value=1
        PUT d/f value=1
        PUT d/f dir=true
        PUT d/g dir=true&value=ignored
        PUT d/e/f/g value=deep
        PUT d/_hidden value=h
        PUT d/_h/seen value=h
        PUT only/_hidden value=h
        GET d
        GET d?recursive=true
        GET d?recursive=1&sorted=true
        GET d/_hidden
        GET d/_h
        GET only
        GET d/e/none/x
        POST q value=1
        POST q value=2
        POST q dir=true
        POST q?prevExist=true&prevValue=x value=3
        POST d/e/f/g value=3
        POST /v2/keys value=top
        GET q?sorted=true
        DELETE d
        DELETE d?dir=true
        DELETE d?prevValue=1&recursive=true
        DELETE only?dir=true
        DELETE d/g?dir=true
        DELETE d?recursive=true
        GET d/e
        PUT /v2/keys value=1
        PUT /v2/keys/ dir=true
        PUT /v2/keys/?prevExist=true value=1
        PUT /v2/keys/?prevExist=false value=1
        PUT /v2/keys/?prevValue=1 value=1
        DELETE /v2/keys/
        DELETE /v2/keys/?recursive=true
        DELETE /v2/keys/?prevValue=1
        GET ?recursive=true
    """)


@scene("v2-mistakes", flags=V2)
def mistakes(s):
    settle(s)
    for name in "recursive sorted wait dir quorum stream noValueOnSuccess prevExist refresh prevIndex waitIndex".split():
        for wrong in ("yes", "", "-1"):
            ask(s, f"PUT k?{name}={wrong}", "value=1")
    each(s, """
        PUT k ttl=x
        PUT k ttl=-1
        PUT k ttl=%2B1
        PUT k ttl=1.5
        PUT k ttl=18446744073709551616
        PUT k?wait=true value=1
        HEAD k?wait=true
        PUT k?prevValue= value=1
        GET k?prevValue
        PUT k refresh=true
        PUT k refresh=true&ttl=
        PUT k refresh=true&ttl=1000&value=1
        PUT k?recursive=x&prevIndex=x&ttl=x
        PUT k value=%zz
        PUT k value=%4
        GET k?a=%
        PUT k value=a;b
        PUT k?unknown=1&&=2 value=1
        PATCH k value=1
        OPTIONS k
        GET /v2
        GET /v2/
        GET /v2/keysx
        GET /v2/other
        GET /v2/stats
        GET /v2/stats/other
        GET /v2/auth
        GET /v2/machines/
        PUT /v2/keys//k value=1
        PUT /v2/keys/a/./k%20l?x=1 value=1
        PUT /v2/keys/../0/version value=1
        PUT /v2/keys/%2e%2e/2/enabled value=true
        DELETE /v2/keys/a/..
        GET ?recursive=true
    """)


@scene("v2-ttl", flags=V2)
def ttl(s):
    settle(s)
    each(s, """
        PUT t value=1&ttl=1000
        GET t
        PUT t value=2
        PUT t value=3&ttl=
        PUT t?prevExist=true value=4&ttl=2000
        PUT t?prevValue=4 value=5&ttl=3000
        PUT t refresh=true&ttl=4000
        PUT t refresh=true&ttl=5000&prevExist=true
        PUT t refresh=true&ttl=6000&prevValue=5
        PUT t refresh=true&ttl=6000&prevExist=false
        PUT t refresh=false&value=6&ttl=1000
        PUT t?prevExist=true value=7&ttl=
        PUT none refresh=true&ttl=1000
        PUT none refresh=true&ttl=1000&prevExist=true
        PUT new refresh=true&ttl=1000&prevExist=false
        POST q value=1&ttl=1000
        PUT d dir=true&ttl=1000
        PUT d refresh=true&ttl=1000
        DELETE new
        GET ?recursive=true
        PUT short dir=true&ttl=2
        PUT short/k value=1&ttl=1000
        PUT kept value=1&ttl=2
        PUT kept refresh=true&ttl=1000
        PUT brief value=1&ttl=1
    """)
    watches = Watches(s, "brief?wait=true", "short/k?wait=true", "kept?wait=true", "?wait=true&recursive=true&stream=true")
    time.sleep(3)
    watches.end()
    each(s, """
        GET brief
        GET short/k
        GET kept
        PUT zero value=1&ttl=0
    """)
    time.sleep(1.2)
    ask(s, "GET zero")
    # The last, since etcd 3.5 fails at it and counts otherwise from there on.
    each(s, """
        PUT d dir=true&prevExist=true&ttl=2000
        PUT d dir=true&prevExist=true&refresh=true&ttl=3000
        PUT d dir=true&prevExist=true
    """)


@scene("v2-watch", flags=V2)
def watch(s):
    settle(s)
    first = ask(s, "PUT w/a", "value=0")["node"]["modifiedIndex"]
    ask(s, "PUT w/d/x", "value=0")
    places = ["w", "w/a", "w/d", "w/d/x", "w/d/none", "w/_h", "wx", ""]
    watches = Watches(s, *(f"{place}?wait=true{more}" for place in places for more in (
        "", "&recursive=true", "&stream=true", "&stream=true&recursive=true", f"&recursive=true&waitIndex={first + 6}")))
    each(s, """
        PUT w/_h/k value=1
        PUT w/a refresh=true&ttl=1000
        PUT w/a value=1
        PUT w/a?prevValue=1 value=2
        PUT w/a?prevValue=1 value=2
        POST w/d value=1
        PUT w/d/x?prevExist=true value=1
        DELETE w/a?prevValue=2
        DELETE w/d?recursive=true
        DELETE w?recursive=true
    """)
    watches.end()
    Watches(s, *(f"{place}?wait=true&waitIndex={index}{more}" for place in places for more in ("", "&recursive=true")
                 for index in (1, first + 2, first + 8))).end()
    connection = connect(s.cluster.members[0])
    for number in range(1_000):
        connection.request("PUT", f"/v2/keys/many?value={number}")
        connection.getresponse().read()
    connection.close()
    for index in (1, first + 10, first + 11, first + 500):
        ask(s, f"GET many?wait=true&waitIndex={index}")


@scene("v2-seeded", flags=V2)
def seeded(s):
    """Requests drawn from a few names, so that they meet."""
    settle(s)
    draw = random.Random(2)
    for _ in range(400):
        method = draw.choice(["GET", "PUT", "PUT", "PUT", "POST", "DELETE"])
        key = "/".join(draw.choice(["a", "b", "_c"]) for _ in range(draw.randint(1, 3)))
        fields = {"value": draw.choice("xy"), **{name: value for name, value in (
            ("dir", "true"), ("recursive", "true"), ("prevExist", draw.choice(["true", "false"])),
            ("prevValue", draw.choice("xy")), ("prevIndex", draw.randint(1, 99)), ("ttl", 1000),
        ) if draw.random() < 0.18}}
        ask(s, f"{method} {key}?" + "&".join(f"{name}={value}" for name, value in fields.items()))


@scene("v2-members", members=3, flags=V2)
def members(s):
    settle(s)
    each(s, """
        GET /v2/members
        GET /v2/members/
        GET /v2/members/other
        HEAD /v2/members
        GET /v2/machines
        POST /v2/machines
        DELETE /v2/members
        DELETE /v2/members/xyz
        PUT /v2/members
        POST /v2/members peerURLs=x
    """)
    ask(s, "GET /v2/members/leader", hide=[r'(?<="id":")\w+', r"m\d", r":\d{4,5}"])
    ask(s, "POST /v2/members", body={"peerURLs": []})
    # Go's words for what it cannot read are its own.
    for body in ("{", {"peerURLs": "x"}, {"peerURLs": ["ftp://a:1"]}):
        ask(s, "POST /v2/members", body=body, hide=['(?<="message":).*'])
    # Members are changed only when all have been connected for five seconds.
    time.sleep(5.5)
    taken, new, other = s.cluster.members[1].peer, *(f"http://127.0.0.1:{port}" for port in s.ports[-2:])

    def change(line, body=None):
        # etcd drops a change that follows another before raft has heard that this was applied.
        s.quietly("alarm list")
        return ask(s, line, body=body, hide=[r'(?<="id":")\w+'])

    change("POST /v2/members", {"peerURLs": [taken]})
    added = change("POST /v2/members", {"peerURLs": [new]})["id"]
    s.masks.append((added, "<added>"))
    ask(s, "GET /v2/members")
    change(f"PUT /v2/members/{added}", {"peerURLs": [other]})
    change(f"PUT /v2/members/{added}", {"peerURLs": [taken]})
    change("PUT /v2/members/1234", {"peerURLs": [new]})
    ask(s, "GET /v2/members")
    change("DELETE /v2/members/1234")
    change(f"DELETE /v2/members/{added}")
    change(f"DELETE /v2/members/{added}")
    # Whether the version was 3.0 for a while is a matter of timing, and counts.
    for member in range(3):
        ask(s, "PUT k", f"value={member}", member=member, hide=[r'(?<=Index":)\d+', r"(?<=Index: )\d+"])


@scene("v2-stats", flags=V2)
def stats(s):
    settle(s)
    each(s, """
        PUT a value=1
        PUT a?prevValue=1 value=2
        PUT a?prevValue=1 value=2
        PUT a?prevExist=true value=3
        PUT b?prevExist=true value=3
        PUT a?prevExist=false value=3
        POST q value=1
        DELETE a?prevValue=3
        DELETE a
        GET /v2/stats/leader
        PUT /v2/stats/self
    """)
    watches = Watches(s, "a?wait=true")
    # etcd counts its own reads too.
    ask(s, "GET /v2/stats/store", hide=[r'"gets\w+":\d+'])
    watches.end()
    ask(s, "GET /v2/stats/self", hide=[r'(?<=Time":")[-\d]+T[^"]+', r'(?<=uptime":")[\d.]+m?s'])


@scene("v2-auth", flags=V2)
def auth(s):
    settle(s)
    root = {"user": "root:r"}

    def put(kind, name, by=None, **body):
        ask(s, f"PUT /v2/auth/{kind}s/{name}", body={kind: name, **body}, **by or {})

    def kv(read=None, write=None):
        return {"kv": {"read": read, "write": write}}

    each(s, """
        GET /v2/auth/enable
        PUT /v2/auth/enable
        DELETE /v2/auth/enable
        POST /v2/auth/enable
        GET /v2/auth/users
        GET /v2/auth/users/
        GET /v2/auth/roles
        PUT /v2/auth/users
        POST /v2/auth/users/u
        GET /v2/auth/users/u
        GET /v2/auth/users/u/v
        GET /v2/auth/roles/r
        GET /v2/auth/roles/root
        DELETE /v2/auth/users/u
        DELETE /v2/auth/roles/r
        DELETE /v2/auth/roles/root
        PUT /v2/auth/users/u x
        PUT /v2/auth/roles/r x
    """)
    ask(s, "PUT /v2/auth/users/u", body={"user": "v", "password": "p"})
    ask(s, "PUT /v2/auth/roles/r", body={"role": "s"})
    put("user", "u")
    put("user", "u", grant=["r"])
    put("user", "u", password="p")
    put("user", "u", password="q")
    put("user", "u")
    put("user", "u", password="p", roles=["r"])
    put("user", "u", roles=["r"], grant=["s"])
    put("user", "u", grant=["r", "gone"])
    put("user", "u", grant=["r"])
    put("user", "u", revoke=["s"])
    put("user", "v", password="p", roles=["root"])
    put("user", "root", password="r")
    put("role", "root")
    put("role", "r", grant=kv(["/a"]))
    put("role", "r", permissions=kv(["/r/*", "/one"]))
    put("role", "r")
    put("role", "r", grant=kv(write=["/r/w*"]))
    put("role", "r", grant=kv(["/one"]))
    put("role", "r", revoke=kv(["/none"]))
    put("role", "r", permissions=kv(["/x"]), grant=kv(["/y"]))
    each(s, """
        GET /v2/auth/users/u
        GET /v2/auth/users
        PUT /v2/auth/enable
        GET /v2/auth/enable
        GET /v2/auth/users
        GET /v2/members
        DELETE /v2/members/1234
        DELETE /v2/auth/enable
        PUT one value=guest
    """)
    put("user", "u", root, revoke=["gone"])
    put("role", "guest", root, revoke=kv(write=["/*"]))
    for user in (None, "u:q", "u:p", "nobody:p", "v:p"):
        each(s, """
            GET one
            GET one?recursive=true
            PUT one value=1
            PUT r/w value=1
            PUT r/x value=1
            GET r/?recursive=true
            GET r
            GET /v2/auth/roles/r
        """, user=user)
    each(s, """
        PUT /v2/auth/enable
        GET /v2/auth/users/u
        GET /v2/auth/roles
        DELETE /v2/auth/users/root
        DELETE /v2/auth/users/v
        DELETE /v2/auth/roles/r
        DELETE /v2/auth/enable
        GET /v2/auth/users
        PUT one value=2
    """, **root)
