"""Users and roles in the differential run: etcdctl's commands for them, and seeded questions of who may what.

The etcds at hand let requests pass that later ones refuse. The scene keeps its own account of the rights, only to
know which questions those are: it marks them for allowed.py, and words them so that passing changes no key.
"""
import json
import pathlib
import random
import shlex
import time

from comparison import FORMATS, scene
from gateway_scenes import AS_35, Exchange, b64, post

CHEAP = ["--bcrypt-cost=4"]
SEED, QUESTIONS = 1, 600
LETTERS = "abcdef"
# A key of each stretch that permissions can tell apart: the letters, and what lies before, between and behind them.
SAMPLES = ["\0", *LETTERS, *(letter + "/" for letter in LETTERS)]
USERS, ROLES = ("ada", "bob", "eve"), ("r1", "r2", "r3", "r4")
LEASES, LOCK_LEASE, SPARE_LEASE, NO_LEASE = (1, 2, 3), 7, 8, 9
STRANGERS = ("nobody", "forger")


def await_commit():
    """Keeps the row of root without its role apart from other users' in etcd 3.5's buffer.

    That finds rows of an earlier batch behind its end; a member then takes root for a plain user and skips an entry.
    """
    time.sleep(0.5)


@scene("users", members=3, flags=CHEAP)
def users(s):
    s.masks.append((r'"raft_term":\d+', '"raft_term":<term>'))
    s.masks.append((r"(?<=^1\.4: )\d+|(?<=\"RaftTerm\" : )\d+", "<term>"))
    second, third = (member.endpoint for member in s.cluster.members[1:])
    root = "--user=root:secret"
    s.ctl("auth enable")
    s.ctl("user add root:secret")
    await_commit()
    s.ctl("user add root:again")
    s.ctl("user add ada --interactive=false", stdin="one\n")
    s.ctl("user add bob --new-user-password=two")
    s.ctl("user add cert --no-password")
    s.ctl("role add config")
    s.ctl("role add config")
    for granted in ("readwrite /config/ --prefix", "read m p", "write x --from-key", "read k", "write k"):
        s.ctl(f"role grant-permission config {granted}")
    s.ctl("role grant-permission missing read k")
    for user, role in (("ada", "config"), ("ada", "config"), ("ada", "missing"), ("missing", "config")):
        s.ctl(f"user grant-role {user} {role}")
    s.ctl("user grant-role root root")
    s.ctl("auth enable")
    for line in ("user list", "role list", "user get ada", "role get config"):
        s.ctl(f"{root} {line}", formats=[form for form in FORMATS if form != "table"])
        s.ctl(f"--user=ada:one {line}", endpoints=second)
        s.ctl(f"--user=bob:two {line}", endpoints=third)
    s.ctl(f"{root} user get ada --detail")
    for login in ("ada:one", "ada:wrong", "bob:two", "missing:one"):
        s.ctl(f"--user={login} put /config/colour blue", endpoints=second)
    s.ctl("get /config/colour")
    watch = s.background("--user=ada:one watch /config/ --prefix --rev=1", endpoints=third).lines(3)
    s.ctl(f"{root} del /config/colour")
    watch.lines(6).end()
    s.ctl(f"{root} user passwd ada --interactive=false", stdin="three\n")
    for login in ("ada:one", "ada:three"):
        s.ctl(f"--user={login} get m p")
    for revoked in ("/config/ --prefix", "x --from-key", "m p", "m p"):
        s.ctl(f"{root} role revoke-permission config {revoked}")
    s.ctl("--user=ada:three get m p")
    for line in ("user revoke-role ada config", "user revoke-role ada config", "user revoke-role root root",
                 "user delete root", "role delete root", "user delete bob", "user delete bob",
                 "role delete config", "role delete config"):
        s.ctl(f"{root} {line}")
    s.ctl("--user=ada:three auth disable")
    s.ctl(f"{root} auth disable")
    s.ctl("put open again")


@scene("certificates", members=3, flags=CHEAP, own_flags=AS_35, tls_only=True)
def certificates(s):
    """A certificate's common name as a user, and who is let in at all."""
    s.masks.append((r'"raft_term": "\d+"', '"raft_term": <term>'))
    holders = {"root": "root", "ada": "ada", "stranger": "stranger", "nameless": None}
    s.variables.update({name: shlex.join(s.tls.client_flags(user)) for name, user in holders.items()})
    trusting = shlex.quote(f"--cacert={s.tls.authority[0]}")
    s.variables["unchecked"] = shlex.join(["--insecure-skip-tls-verify", *s.tls.client_flags()[1:]])
    s.ctl("${unchecked} put /config/colour red")
    # What the refused end hears depends on whether it writes before the refusal arrives.
    for what, shown in (("no certificate", []), ("a peer's", [f"--cert={s.tls.peer[0]}", f"--key={s.tls.peer[1]}"])):
        result = s.quietly(f"{trusting} {shlex.join(shown)} put refused value --command-timeout=1s")
        s.note(f"a client with {what}", f"exit {result.returncode}")
    s.ctl("get refused")
    s.ctl("user add root:secret")
    await_commit()
    for line in ("user add ada --no-password", "role add config", "user grant-role ada config",
                 "role grant-permission config readwrite /config/ --prefix", "user grant-role root root", "auth enable"):
        s.ctl(line)
    for member in s.cluster.members:
        # After this the member has applied all, and knows that users are on.
        s.quietly("${root} get other", endpoints=member.endpoint)
        for name in holders:
            for line in ("put /config/colour blue", "get /config/colour", "put other value", "get other",
                         "user get ada", "user list"):
                s.ctl(f"${{{name}}} {line}", endpoints=member.endpoint)
    # A token counts before a certificate.
    s.ctl("${ada} --user=root:secret get other")
    s.ctl("${root} --user=root:wrong get other")
    s.background("${ada} watch /config/ --prefix --rev=1").lines(21).end()
    token = post(s, "auth/authenticate", {"name": "root", "password": "secret"}, quietly=True).get("token", "none")
    s.masks.append((r"'Authorization': '[^']*'", "'Authorization': <token>"))
    for name in ("nameless", "root"):
        for headers in ({}, {"Authorization": token}):
            exchange = Exchange(s, "/v3/kv/range", span("other"), headers=headers,
                                context=s.tls.client_context(holders[name]))
            exchange.label += f" with the certificate of {name}"
            exchange.read()
            exchange.close()
    s.ctl("${root} user revoke-role ada config")
    s.ctl("${ada} get /config/colour")
    s.ctl("${ada} auth disable")
    s.ctl("${root} auth disable")
    s.ctl("${stranger} get other")


def span(key, end=""):
    return {"key": b64(key), **({"range_end": b64(end)} if end else {})}


def inside(sample, key, end):
    return sample == key if not end else key <= sample and (end == "\0" or sample < end)


class Inquiry:
    """Asks a cluster's gateways, as one caller or another, and changes rights between."""

    def __init__(self, s):
        self.s, self.random = s, random.Random(SEED)
        self.tokens = {"forger": "abcdefghijklmnop.1"}
        self.grants = {role: {} for role in ROLES}
        self.roles = {user: set() for user in USERS}
        self.who, self.member = "root", 0

    # Asking.

    def send(self, who, path, body, lines=None):
        headers = {"Authorization": self.tokens[who]} if who in self.tokens else {}
        exchange = Exchange(self.s, f"/v3/{path}", body, headers=headers, member=self.member)
        try:
            value = exchange.read(lines, quietly=True)
            return exchange.response.status if exchange.response else None, value
        finally:
            exchange.close()

    def ask(self, path, body, hole=None, who=None, lines=None, brief=False):
        """Records an answer; `hole` names why an older etcd gives it, `brief` leaves out all of it but a refusal."""
        who = who or self.who
        status, value = self.send(who, path, body, lines)
        answer = value.get("result", value) if isinstance(value, dict) else {"text": value}
        refused = status != 200 or "error" in answer or answer.get("canceled")
        shown = {} if brief and not refused else dict(answer)
        if "header" in shown:
            shown["header"] = shown["header"].get("revision")
        for name in ("TTL", "token"):
            if name in shown:
                shown[name] = f"<{name}>"
        if "keys" in shown:
            shown["keys"].sort()
        said = [f"status {status}", json.dumps(shown, sort_keys=True)]
        # Equal answers are no comfort where etcd's is the wrong one.
        if hole and not refused and pathlib.Path(self.s.side.binary).name == "ternd":
            said.append("ternd has this hole too")
        label = f"{who} at m{self.member + 1}: {path} {json.dumps(body)}"
        self.s.note(label + (f" [{hole}]" if hole else ""), *said)
        return answer

    def turn_to(self, member):
        """Goes on at a member once that has applied all, so that its serializable answers can be compared."""
        self.member = member
        self.send("root", "kv/range", span("a"))

    def log_in(self, user, password):
        answer = self.ask("auth/authenticate", {"name": user, "password": password}, who="nobody")
        self.tokens[user] = answer.get("token", "none")

    # Rights.

    def may(self, kind, key, end=""):
        granted = [where for role in self.roles.get(self.who, ())
                   for where, kinds in self.grants[role].items() if kind in kinds]
        return self.who == "root" or all(
            any(inside(sample, *where) for where in granted) for sample in SAMPLES if inside(sample, key, end))

    def may_lease(self, kind, *leases):
        answers = [self.send("root", "lease/timetolive", {"ID": lease, "keys": True})[1] for lease in leases]
        attached = {key for answer in answers for key in answer.get("keys", ())}
        return all(self.may(kind, letter) for letter in LETTERS if b64(letter) in attached)

    def unguarded(self, allowed=True):
        return None if allowed and self.who not in STRANGERS else "unguarded"

    def keys(self):
        first, last = sorted(self.random.sample(LETTERS, 2))
        return self.random.choice([(first, ""), (last, ""), (first, last), (first, last), (last, "\0"), ("\0", last)])

    def change_rights(self):
        user, role = self.random.choice(USERS), self.random.choice(ROLES)
        grants, dice = self.grants[role], self.random.random()
        if dice < 0.35:
            if role in self.roles[user]:
                self.ask("auth/user/revoke", {"name": user, "role": role}, who="root")
            else:
                self.ask("auth/user/grant", {"user": user, "role": role}, who="root")
            self.roles[user] ^= {role}
            return
        where = self.keys()
        if where in grants or len(grants) > 2:
            where = where if where in grants else self.random.choice(sorted(grants))
            self.ask("auth/role/revoke", {"role": role, **span(*where)}, who="root")
            del grants[where]
            return
        grants[where] = self.random.choice(["READ", "WRITE", "READWRITE", "READWRITE"])
        self.ask("auth/role/grant", {"name": role, "perm": {"permType": grants[where], **span(*where)}}, who="root")

    # Questions.

    def operation(self, kind):
        """A request, whether its keys are the caller's, and whether what a put's options need is."""
        key, end = self.keys()
        previous = self.random.random() < 0.4
        if kind == "range":
            return {**span(key, end), "serializable": previous}, self.may("READ", key, end), True
        if kind == "delete_range":
            allowed = self.may("WRITE", key, end) and (not previous or self.may("READ", key, end))
            return {**span(key, end), "prev_kv": previous}, allowed, True
        key, lease = self.random.choice(LETTERS), self.random.choice((0, 0, *LEASES))
        options = (not previous or self.may("READ", key)) and (not lease or self.may_lease("WRITE", lease))
        put = {**span(key), "value": b64(self.who), "lease": lease, "prev_kv": previous}
        return put, self.may("WRITE", key), options

    def plain(self):
        kind = self.random.choice(["range", "range", "put", "put", "put", "delete_range"])
        self.ask(f"kv/{kind.replace('_', '')}", self.operation(kind)[0])

    def branching(self):
        """A transaction of one operation and perhaps a comparison, and what `operation` says of them."""
        kind = self.random.choice(["range", "put", "put", "delete_range"])
        request, allowed, options = self.operation(kind)
        txn = {self.random.choice(["success", "success", "failure"]): [{f"request_{kind}": request}]}
        if self.random.random() < 0.5:
            where = self.keys()
            txn["compare"] = [{**span(*where), "target": "VERSION", "result": "LESS", "version": 3}]
            allowed = allowed and self.may("READ", *where)
        return txn, allowed, options

    def transaction(self):
        # Most draws fail at their keys, before a put's options are looked at.
        for _ in range(self.random.choice((1, 8))):
            txn, allowed, options = self.branching()
            if allowed and not options:
                break
        if allowed and not options:
            self.ask("kv/txn", {"failure": txn.get("success") or txn["failure"]}, "options of a put")
        else:
            self.ask("kv/txn", txn)

    def nested(self):
        txn, allowed, options = self.branching()
        hole = None if allowed and options or self.who == "forger" else "nested"
        for _ in range(self.random.randint(1, 2)):
            txn = {"failure" if hole else "success": [{"request_txn": txn}]}
        self.ask("kv/txn", txn, hole)

    def lease(self):
        lease, dice = self.random.choice(LEASES), self.random.randrange(7)
        self.send("root", "kv/put", {**span(self.random.choice(LETTERS)), "lease": lease})
        if dice == 0:
            self.ask("lease/grant", {"ID": SPARE_LEASE, "TTL": 600}, self.unguarded())
            self.send("root", "lease/revoke", {"ID": SPARE_LEASE})
        elif dice == 1 and self.who in STRANGERS:
            self.ask("lease/revoke", {"ID": NO_LEASE}, "unguarded" if self.who == "nobody" else None)
        elif dice == 1:
            self.ask("lease/revoke", {"ID": lease})
            self.send("root", "lease/grant", {"ID": lease, "TTL": 600})
        elif dice == 2:
            self.ask("lease/keepalive", {"ID": lease}, self.unguarded(self.may_lease("WRITE", lease)),
                     lines=1, brief=True)
        elif dice == 3:
            self.ask("lease/leases", {}, self.unguarded(self.may_lease("READ", *LEASES)), brief=True)
        elif dice == 4:
            self.ask("lease/timetolive", {"ID": lease}, self.unguarded())
        else:
            hole = self.unguarded() or (None if self.may_lease("READ", lease) else "keys of a lease")
            self.ask("lease/timetolive", {"ID": lease, "keys": True}, hole)

    def watch(self):
        key, end = self.keys()
        hole = end == "\0" and self.may("READ", key) and not self.may("READ", key, end)
        self.ask("watch", {"create_request": span(key, end)}, "open end" if hole else None, lines=1)

    def lock(self):
        name = self.random.choice(LETTERS)
        held = span(f"{name}/{LOCK_LEASE:x}")
        path = self.random.choice(["lock/lock", "election/campaign"])
        self.ask(path, {"name": b64(name), "lease": LOCK_LEASE})
        self.who = self.random.choice([self.who, *USERS])
        self.ask("election/leader", {"name": b64(name)})
        self.ask("lock/unlock", held)
        self.send("root", "kv/deleterange", held)

    def maintenance(self):
        for_root = self.unguarded(self.who == "root")
        # A forged token is noticed wherever an entry is made.
        logged = self.who != "forger"
        path, body, hole = self.random.choice([
            ("maintenance/status", {}, "status" if self.who in STRANGERS else None),
            ("maintenance/hash", {}, None),
            ("maintenance/defragment", {}, None),
            ("maintenance/alarm", {"action": "GET"}, logged and self.unguarded()),
            ("maintenance/alarm", {"action": "DEACTIVATE", "alarm": "NOSPACE"}, logged and for_root),
            ("kv/compaction", {"revision": 1 << 40}, logged and for_root),
            ("cluster/member/list", {}, self.unguarded()),
            ("cluster/member/remove", {"ID": 1}, None),
            ("cluster/member/promote", {"ID": 1}, None) if self.who != "root" else ("auth/user/list", {}, None),
            ("cluster/member/update", {"ID": 1, "peerURLs": [self.s.cluster.members[0].peer]}, None),
        ])
        self.ask(path, body, hole, brief=True)

    def accounts(self):
        user, role = self.random.choice(USERS), self.random.choice(ROLES)
        self.ask(*self.random.choice([
            ("auth/user/get", {"name": user}), ("auth/role/get", {"role": role}),
            ("auth/user/list", {}), ("auth/role/list", {}), ("auth/role/add", {"name": role}),
            ("auth/user/add", {"name": user, "password": "other"}), ("auth/user/delete", {"name": "root"}),
            ("auth/user/grant", {"user": "root", "role": "root"}), ("auth/enable", {}),
        ]))


@scene("gateway-rights", members=3, flags=CHEAP, own_flags=AS_35)
def rights(s):
    q = Inquiry(s)
    for user in ("root", *USERS):
        q.ask("auth/user/add", {"name": user, "password": user})
        if user == "root":
            await_commit()
    for role in ("root", *ROLES):
        q.ask("auth/role/add", {"name": role})
    q.ask("auth/user/grant", {"user": "root", "role": "root"})
    for lease in (*LEASES, LOCK_LEASE):
        q.ask("lease/grant", {"ID": lease, "TTL": 600})
    for _ in range(20):
        q.change_rights()
    q.ask("auth/enable", {})
    for number, user in enumerate(("root", *USERS)):
        q.turn_to(number % 3)
        q.log_in(user, user)
    kinds = [q.plain] * 4 + [q.transaction, q.nested, q.lease, q.maintenance] * 2 + [q.watch, q.watch, q.lock, q.accounts]
    for number in range(QUESTIONS):
        if number % 6 == 0:
            q.change_rights()
        q.turn_to(number % 3)
        q.who = q.random.choice([*USERS * 3, "root", "root", *STRANGERS])
        q.random.choice(kinds)()
    q.turn_to(0)
    q.ask("auth/user/changepw", {"name": "ada", "password": "new"}, who="root")
    q.ask("auth/user/delete", {"name": "bob"}, who="root")
    for member in range(3):
        q.turn_to(member)
        for user in USERS:
            q.ask("auth/user/get", {"name": user}, who=user)
    for who in ("eve", "nobody", "forger", "root"):
        q.ask("auth/disable", {}, who=who)
    for member in range(3):
        q.member = member
        q.ask("kv/range", span("\0", "\0"), who="nobody")
