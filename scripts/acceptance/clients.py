"""etcdctl 3.5 beside ternctl, for `scripts/differential --clients`: what is compared, and what may differ.

The standard output and the exit status are compared whole. Of the error output only its class is: the
store's refusal in its own words, a timeout, or that there is an error at all.
"""
import os
import pathlib
import re

from cluster import find
from comparison import FORMATS, Allowance, Record, Verdict, scene

# How the names of scenes begin that use no client, and of those that only this comparison needs.
WITHOUT_CLIENT = ("gateway-", "v2-")
ONLY_CLIENTS = ("client-",)

ALLOWED = [
    Allowance("3.6", "the version is 3.6's", r"etcdctl (version|-v|--version)$", r"version: 3\.\d.*"),
    Allowance("3.6", "--hex spells ids in fields", r"--hex -w fields", r'^"(ClusterID|MemberID|Lease|ID)" : \w+$'),
    *(Allowance("3.6", "hashkv says up to which revision it hashed", r"endpoint hashkv", *rewrite) for rewrite in (
        (r"^(\S+, \d+), \d+$|^(\| \S+ \| \d+ \|) \d+ \|$", r"\1\2"),
        (r',"hash_revision":\d+|^"HashRevision".*| HASH REVISION \|$|^\+[-+]+$', ""),
    )),
    *(Allowance("3.6", "the status has storage version, use, quota and downgrade", r"endpoint status", *rewrite) for rewrite in (
        (r"^(\S+, \S+, [\d.]+), [\d.]*, (<size>), <size>, \d+%, [^,]+, (.*), , false$", r"\1, \2, \3"),
        (r"^(\| \S+ \| \S+ \| [\d.]+ \|) (?:[\d.]+ )?\| (<size> \|) <size> \| \d+% \| [^|]+\| (.*) \| false \|$", r"\1 \2 \3"),
        (r" (STORAGE VERSION|IN USE|PERCENTAGE NOT IN USE|QUOTA|DOWNGRADE [A-Z ]+) \||^\+[-+]+$", ""),
        (r'^"(StorageVersion|DBSizeInUse|DBSizeQuota|Downgrade\w+)".*', ""),
        (r',"(storageVersion":"[\d.]+"?|dbSizeQuota":\d+|downgradeInfo":(\{\})?)|^\{$', ""),
    )),
    Allowance("3.6", "fields leave out a revision of 0", r"-w fields", r'^"Revision" : 0$', ""),
    Allowance("3.6", "clientURLS is spelled clientURLs", r"member list --hex", r"clientURLS", "clientURLs"),
    Allowance("3.6", "a saved snapshot's version is told", r"snapshot save", r"^Server version [\d.]+$", ""),
    *(Allowance("3.6", "a snapshot's status counts live keys and has a version", r"snapshot status", *rewrite) for rewrite in (
        (r"^(\w+, \d+), \d+, .*", r"\1"),
        (r"^(\| \w+ \| \d+ \|) \d+ \|( [^|]+\|).*", r"\1\2"),
        (r'"totalKey":\d+|,"version":"[\d.]*"|^"(Keys|Version)" :.*| VERSION \|$|^\+[-+]+$', ""),
    )),
    # The trial "moving" compares the sizes that both tools give for one file.
    Allowance("etcd", "each side has its own snapshot, whose size depends on the timing of commits", r"snapshot status",
              r'("totalSize":|"Size" : )\d+|\d+ kB', r"\1<size>"),
    Allowance("3.6", "a learner is said to be one", r"member add", r" as learner", ""),
    Allowance("3.6", "defrag says how long it took", r"etcdctl defrag", r"\]?(\. took [0-9.]+[µm]?s)?$", ""),
    Allowance("3.6", "the bar of progress is on the error output", r"check datascale", r"^\s*0 / \d+ .*", ""),
    Allowance("ternctl", "it works, or says why not, where etcdctl panics: a condition on a lease, no alarm in fields",
              r"etcdctl (txn|alarm disarm -w fields)$", r"^(?!etcdctl).*", "", only_beside="^exit 2$", only_for="^exit [03]$"),
    Allowance("ternctl", "a wrong flag gets one sentence, and no page of usage on the output", r"",
              r"^(?!exit|stderr|etcdctl).*", "", only_beside=r"^(USAGE:|Incorrect Usage)"),
]


@scene("client-later")
def later(s):
    """What etcdctl 3.5 has and 3.4, which drives the other scenes, has not."""
    for key in ("a", "b", "c"):
        s.quietly(f"put {key} 1")
    s.ctl("get --prefix '' --count-only", formats=FORMATS)
    s.ctl("get a --count-only --keys-only -w fields")
    s.ctl("auth status", formats=FORMATS)
    s.ctl("auth status extra")
    s.ctl("put escapes", stdin='\x00\x07\t"\\\x7f\u00a0\u2028<&>\U0001f600')
    s.ctl("get escapes", formats=FORMATS)
    s.ctl("txn", stdin='value("a") != "\\x00\\u00e9\\101"\n\nput "two words" "a\\tb\\xff"\nget "two words"\n\n\n',
          formats=FORMATS)
    for cut in ("", 'mod("a") > "0"\n', 'mod("a") > "0"\n\nput a 2\n\n'):
        s.ctl("txn", stdin=cut)
    for line in ("mem li", "-wjson get a", "get a -w=fields", "get --prefix=false a", "get a --limit=0x1 --from-key",
                 "get a --cert=", "get a --cacert=missing.crt --command-timeout=300ms", "put a -5", "get a --rev"):
        s.ctl(line)
    s.ctl("get a", env={"ETCDCTL_WRITE_OUT": "json"})
    s.ctl("get a", env={"ETCDCTL_COMMAND_TIMEOUT": "soon"})
    s.background("watch a --rev=1 --progress-notify").lines(3).end()
    s.masks.append((r"used : -?[0-9.]+ MB", "used : <size>"))
    s.ctl("check datascale --load=none")
    s.ctl("check perf --load=none")
    s.ctl("check perf --prefix=a")
    s.ctl("check datascale --auto-compact --auto-defrag", timeout=120)
    s.ctl("get --prefix '' --keys-only")


def classes(text):
    """The lines of a result, with those of its error output reduced to their classes."""
    errors = [line for line in text if line.startswith("stderr: ") and not line.startswith('stderr: {"level"')]
    found = set()
    for line in errors:
        if refusal := re.search(r"etcdserver: [^();]*[^(); ]", line):
            found.add(refusal.group())
        elif refusal := re.search(r"Error:  [12]\d\d: .*", line):
            found.add(refusal.group())
        elif re.search("context deadline exceeded|<timed out>", line):
            found.add("timeout")
        elif re.match(r"stderr: (Error|Failed|Invalid|panic|watch was canceled|\S+ is unhealthy)", line):
            found.add("error")
    return [line for line in text if not line.startswith("stderr: ")] + [f"stderr: {one}" for one in sorted(found)]


class ClientVerdict(Verdict):
    def compare(self, name, left, right):
        super().compare(name, *([Record(one.label, classes(one.text)) for one in side] for side in (left, right)))


def arrange(left, right, work, name, etcdctl=None):
    """Gives each side its client for a scene; ternctl goes by the name under which it adds nothing.

    For API v2 it is held to etcdctl 3.4: 3.5 changed exit statuses that tutorials and scripts were written for.
    """
    is_old = name.startswith("v2ctl-")
    etcdctl = "etcdctl" if is_old else etcdctl
    left.client = find(etcdctl) if etcdctl else str(pathlib.Path(find("etcd-3.5")).with_name("etcdctl"))
    right.client = str(work / "etcdctl")
    work.mkdir(parents=True, exist_ok=True)
    pathlib.Path(right.client).unlink(missing_ok=True)
    os.symlink(find("ternctl"), right.client)
