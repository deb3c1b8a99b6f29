"""etcdctl 3.5 beside ternctl, for `scripts/differential --clients`: what is compared, and what may differ.

The standard output and the exit status are compared whole. Of the error output only its class is: the
store's refusal in its own words, a timeout, or that there is an error at all.
"""
import os
import pathlib
import re

from cluster import find
from comparison import Allowance, Record, Verdict

WITHOUT_CLIENT = ("gateway-", "v2-")

ALLOWED = [
]


def classes(text):
    """The lines of a result, with those of its error output reduced to their classes."""
    errors = [line for line in text if line.startswith("stderr: ") and not line.startswith('stderr: {"level"')]
    found = set()
    for line in errors:
        if refusal := re.search(r"etcdserver: [^()]*[^() ]", line):
            found.add(refusal.group())
        elif re.search("context deadline exceeded|<timed out>", line):
            found.add("timeout")
        elif re.match(r"stderr: (Error|Failed|Invalid|panic|watch was canceled|\S+ is unhealthy)", line):
            found.add("error")
    return [line for line in text if not line.startswith("stderr: ")] + [f"stderr: {one}" for one in sorted(found)]


class ClientVerdict(Verdict):
    def compare(self, scene, left, right):
        super().compare(scene, *([Record(one.label, classes(one.text)) for one in side] for side in (left, right)))


def arrange(left, right, work):
    """Gives each side its client; ternctl goes by the name under which it adds nothing to etcdctl's output."""
    left.client = str(pathlib.Path(find("etcd-3.5")).with_name("etcdctl"))
    right.client = str(work / "etcdctl")
    work.mkdir(parents=True, exist_ok=True)
    pathlib.Path(right.client).unlink(missing_ok=True)
    os.symlink(find("ternctl"), right.client)
    return ClientVerdict(ALLOWED)
