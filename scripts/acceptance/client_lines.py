"""Generated command lines and endpoints, for `scripts/differential --clients`."""
import itertools
import pathlib
import shutil
import subprocess
from collections.abc import Iterator

from cluster import Member, eventually
from comparison import Stage, scene


def spellings(flag: str) -> list[str]:
    """The ways to write `--name`, `--name VALUE` or `-n VALUE`."""
    name, _, value = flag.partition(" ")
    if not value:
        return [name, f"{name}=true"]
    return [flag, f"{name}={value}", *([name + value] if len(name) == 2 else [])]


def permutations(line: str, *flags: str) -> Iterator[str]:
    """The line with the flags in every order and spelling, before, between and after its words."""
    words = line.split()
    for order in itertools.permutations(flags):
        for spelled in itertools.product(*map(spellings, order)):
            for places in itertools.combinations_with_replacement(range(len(words) + 1), len(flags)):
                result = list(words)
                for place, flag in reversed(list(zip(places, spelled, strict=True))):
                    result.insert(place, flag)
                yield " ".join(result)


@scene("client-permutations")
def flag_positions(s: Stage) -> None:
    """Both take the same lines and refuse the same: a flag without a value can take a command's name for one."""
    for key in ("k1", "k2", "get"):
        s.quietly(f"put {key} v")
    s.quietly("role add r")
    s.quietly("user add u:p")
    s.quietly("user grant-role u r")
    for line, *flags in (
        ("get k", "--prefix", "--keys-only"),
        ("get get", "--limit 1", "-w fields"),
        ("get k", "--from-key", "--command-timeout 9s"),
        ("put k3 v", "--prev-kv", "--hex"),
        ("del none", "--prefix"),
        ("endpoint health", "--cluster"),
        ("user get u", "--detail"),
        ("u ge u", "-w simple"),
        ("role grant-permission r read k", "--prefix"),
        ("mem li", "-w simple", "--hex"),
    ):
        for permuted in permutations(line, *flags):
            s.ctl(permuted)
    for line in ("'' get --prefix", "- get", "--prefix k get", "--prefix put get", "--limit 1 put k v", "--limit get"):
        s.ctl(line)


@scene("client-etcdutl")
def etcdutl(s: Stage) -> None:
    """What a restore made is compared, since each prints a log of its own."""
    s.quietly("snapshot save s.db")
    client = pathlib.Path(s.side.client)
    tool = client.with_name("etcdutl")
    if not tool.exists():
        tool.symlink_to(client)
    lines = [*permutations("snapshot restore s.db", "--data-dir out"),
             *permutations("snapshot restore s.db --data-dir=out", "--skip-hash-check"),
             "--name a --data-dir out --initial-cluster a=http://localhost:2380 sn r s.db"]
    for line in lines:
        status = subprocess.run([tool, *line.split()], cwd=s.directory, capture_output=True, timeout=60, check=False).returncode
        s.note(f"etcdutl {line}", f"exit {status}", (s.directory / "out/member/snap/db").exists())
        shutil.rmtree(s.directory / "out", ignore_errors=True)


@scene("client-endpoints")
def endpoints(s: Stage) -> None:
    """Every spelling reaches the member, by TCP and by a Unix socket."""
    s.quietly("put k v")
    one = s.variables["one"]
    port = one.partition(":")[2]
    scheme = "https" if s.tls else "http"
    hosts = [one, f"127.0.0.1:0{port}", *([] if s.tls else [f"localhost:{port}", f":{port}"])]
    urls = [f"{name}://{user}{host}{rest}" for name, user, host, rest in itertools.product(
        (scheme, scheme.upper()), ("", "me:secret@"), hosts, ("", "/", "/v3/path", "?a=b", "#top"))]
    for spelled in (*hosts, *urls, f"{one},", f" {one} , {one}", f'"{one}","{one}"', f"{scheme}://{one},{one}"):
        s.ctl(f"get k --endpoints='{spelled}'")
    # A socket's name is the host that its certificate has to name.
    name, scheme = "127.0.0.1:1", "unixs" if s.tls else "unix"
    member = Member("socket", s.directory, 0, s.ports[-1], s.tls)
    member.client = f"{scheme}://{name}"
    member.start(member.command(s.side.binary, f"socket={member.peer}", "socket", []), ["env", "-C", str(s.directory)])
    try:
        eventually("the socket answers", lambda: s.quietly("put k v", endpoints=member.client).returncode == 0)
        for written, slashes, place in itertools.product(sorted({"unix", scheme}), ("", "//"), ("", "./", f"{s.directory}/")):
            s.ctl(f"get k --endpoints={written}:{slashes}{place}{name}")
    finally:
        member.kill()


@scene("client-passwords")
def empty_passwords(s: Stage) -> None:
    """An empty password is taken from the input, and with one etcdctl does not log in."""
    for number, typed in enumerate(("", "\n", " \n")):
        s.ctl(f"user add u{number} --interactive=false", stdin=typed)
        s.ctl(f"user passwd u{number} --interactive=false", stdin=typed)
    s.quietly("user add root:secret")
    s.quietly("user grant-role root root")
    s.ctl("put k v --user root:")
    s.quietly("auth enable")
    s.ctl("put k v --user root:")
