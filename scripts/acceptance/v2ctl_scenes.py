"""The commands of etcdctl for API v2: against two stores, or with `--clients` beside ternctl's."""
import shlex

from cluster import url
from comparison import scene

FLAGS = ["--enable-v2"]
V2 = {"ETCDCTL_API": "2"}


class Old:
    """A stage's commands with the variable, the endpoint and the certificates as API v2 wants them."""

    def __init__(self, s):
        self.s = s
        self.endpoint = url(s.ports[0], s.tls)
        names = {"--cacert": "--ca-file", "--cert": "--cert-file", "--key": "--key-file"}
        parts = [flag.partition("=") for flag in (s.tls.client_flags() if s.tls else [])]
        self.flags = "".join(shlex.quote(f"{names[name]}={path}") + " " for name, _, path in parts)
        s.masks.append((r'"expiration":"[^"]*"', '"expiration":<time>'))
        s.masks.append((r'("ttl":|TTL: )(9\d\d|1000)\b', r"\1<time>"))

    def __call__(self, line, forms=("",), **options):
        for form in forms:
            self.s.ctl(f"{self.flags}{f'-o {form} ' if form else ''}{line}", env=V2, endpoints=self.endpoint, **options)

    def background(self, line):
        return self.s.background(self.flags + line, env=V2, endpoints=self.endpoint).settle()


FORMS = ("simple", "extended", "json")


@scene("v2ctl-keys", flags=FLAGS)
def keys(s):
    old = Old(s)
    old("--version")
    for line in ("set /foo bar", "get /foo", "get foo --quorum --sort", "update /foo other", "get /missing",
                 "set /brief v --ttl 1000", "get /brief", "mk --in-order /queue job", "ls --sort /queue", "ls /foo",
                 "setdir /made --ttl 1000", "get /made", "mk /foo again"):
        old(line, FORMS)
    for number, form in enumerate(FORMS):
        for line in ("mk /k{} v", "rm /k{}", "mkdir /d{}", "rmdir /d{}", "set /t{}/a/b v", "rm -r /t{}",
                     "mkdir /e{} --ttl 1000", "rm --dir /e{}"):
            old(line.format(number), [form])
    for line in (
        "set /foo b3 --swap-with-value wrong", "set /foo b3 --swap-with-value other", "set /foo b4 --swap-with-index 1",
        "set /none v --swap-with-value x", "update /none v", "updatedir /none", "updatedir /foo --ttl 1000", "mkdir /queue",
        "set /queue v", "set /foo/below v", "rm /queue", "rmdir /queue", "rmdir /none", "rm /none", "rm /",
        "rm /foo --with-value wrong", "rm /foo --with-index 1", "set /foo b5", "rm /foo --with-value b5",
        "set /_hidden v", "get /_hidden", "set '/a b/c?d#e%f+g&h' 'v &=+%'", "get '/a b/c?d#e%f+g&h'",
        "set /é/✓ 'é — ✓ <>'", "-o json get /é/✓", "set /x/../y v", "get //y/", "set /empty ''", "get /empty",
        "set -- /dash -v", """set key2 '{Name:Ali:location:Riyadh}'""", "ls --sort", "ls --sort -p", "ls --sort -r -p /",
        "ls --sort --recursive --quorum /é", "-o json ls --sort -r", "-o extended ls", "ls /none",
        "get", "set", "set /only", "mk", "mkdir", "rm", "rmdir", "update", "updatedir", "setdir", "watch", "exec-watch /k",
    ):
        old(line)
    old("set /piped", stdin="several\nlines\n")
    old("get /piped", FORMS)
    old("--no-sync --timeout 3s --total-timeout 9s get /y")
    # The last write: it fails on etcd 3.5, so every later index would differ.
    old("updatedir /made --ttl 1000", FORMS)
    s.ctl("--endpoints=http://127.0.0.1:1 --ca-file= ls" if s.tls else "--endpoints=http://127.0.0.1:1 ls", env=V2)


@scene("v2ctl-watch", flags=FLAGS)
def watch(s):
    old = Old(s)
    old("set /w first")
    once = [old.background(f"-o {form} watch /w") for form in FORMS]
    always = old.background("watch --forever /w")
    below = old.background("watch -f -r /tree")
    (s.directory / "tell").write_text("echo $ETCD_WATCH_ACTION $ETCD_WATCH_MODIFIED_INDEX $ETCD_WATCH_KEY $ETCD_WATCH_VALUE")
    # Debian's etcdctl loses a `--`, and so takes the last word for the key in any case.
    executed = old.background("exec-watch sh tell /w")
    old("set /w second")
    executed.lines(1)
    for line in ("rm /w", "set /tree/a 1", "mkdir /tree/d", "update /tree/a 2", "rm /tree/a"):
        old(line)
    for one in once:
        one.end(number=None)
    always.lines(2).end()
    below.lines(6).end()
    executed.lines(2).end()
    old("watch /w --after-index 3", FORMS)
    old("watch -r --after-index=6 /", FORMS)


@scene("v2ctl-members", flags=FLAGS)
def members(s):
    old = Old(s)
    for line in ("cluster-health", "member list", "member list extra", "member add", "member remove", "member update",
                 "member remove 1234", "member remove m1", "member update 1234 http://127.0.0.1:1",
                 f"member add twin {s.cluster.members[0].peer}"):
        old(line)
    old("member add m2 http://127.0.0.1:1", capture=("m2", r"with ID ([0-9a-f]+)"), sort=True)
    old("member list", sort=True)


@scene("v2ctl-users", flags=[*FLAGS, "--bcrypt-cost=4"])
def users(s):
    old = Old(s)
    for line in (
        "user list", "role list", "auth enable", "auth disable", "role add r1", "role add r1", "role get r1", "role get none",
        "role grant r1 --path '/foo/*' --readwrite", "role grant r1 --path /bar --read", "role grant r1 --path /bar --read",
        "role get r1", "role revoke r1 --path '/foo/*' --write", "role get r1", "role grant r1 --read",
        "role grant r1 --path bar --read", "role grant r1 --path /bar", "role grant none --path /bar --read", "role list",
        "user add u1:pw", "user get u1", "user grant u1 --roles r1", "user get u1", "user revoke u1 --roles r1",
        "user grant u1 --roles r1", "user grant u1", "user get none", "user get", "role get", "user add root:secret",
        "user list", "auth enable", "-u root:secret user get root", "-u root:secret role get guest",
        "-u root:secret role revoke guest --path '/*' --rw", "-u root:secret set /foo/a b", "get /foo/a", "-u u1:pw get /foo/a",
        "-u u1:pw set /foo/a c", "-u u1:wrong get /foo/a", "user list", "-u u1:pw role remove r1",
        "-u root:secret user remove u1", "-u root:secret user remove u1", "-u root:secret role remove r1",
        "-u root:secret user remove root", "-u root:secret auth disable", "get /foo/a",
    ):
        old(line)
