"""What scripts/package makes, tried as its users do: in a fresh minimal Debian without Swift. As root.

    package.py [--programs DIRECTORY]

Nothing is installed on this machine. Every command in the new root has namespaces of its own, so that its mounts
and processes end with it, and only apt has a network. Debian comes from $TERN_DEBIAN_MIRROR, if that is set.
"""
import argparse
import concurrent.futures
import json
import os
import pathlib
import platform
import re
import subprocess
import sys
import tempfile
import time

from cluster import ROOT

MIRROR = os.environ.get("TERN_DEBIAN_MIRROR") or "http://deb.debian.org/debian"
BARE = ["env", "-i", "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND=noninteractive", "LC_ALL=C.UTF-8"]
SHELL = ["bash", "-euxo", "pipefail", "-c"]
APT = "apt-get -qq -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io"
BEGUN = time.monotonic()


class Broken(Exception):
    """What does not hold."""


def hold(what, condition=True, seen=""):
    if not condition:
        raise Broken(f"it does not hold that {what}{f': {seen}' if seen else ''}")
    print(f"{time.monotonic() - BEGUN:4.0f} s  {what}", flush=True)


def run(*command, **options):
    done = subprocess.run(list(map(str, command)), stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          timeout=900, **options)
    if done.returncode != 0:
        raise Broken(f"{command[0]} ended with {done.returncode}:\n{done.stdout[-3000:]}\n{done.stderr[-3000:]}")
    return done.stdout


class Debian:
    """A minimal installation of the release that the programs were built on."""

    def __init__(self, path):
        self.path = path
        run("unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "debootstrap",
            "--variant=minbase", platform.freedesktop_os_release()["VERSION_CODENAME"], path, MIRROR)

    def command(self, script):
        return ["unshare", "--mount", "--pid", "--fork", "--kill-child", f"--root={self.path}", "--mount-proc",
                *BARE, *SHELL, script]

    def online(self, script):
        return run(*self.command(script))

    def offline(self, script):
        return run("unshare", "--net", "sh", "-c", 'ip link set lo up && exec "$@"', "-", *self.command(script))

    def as_nobody(self, script):
        """In an empty folder, without privileges."""
        return self.offline(f"""
            export HOME=$(mktemp -d); chown nobody "$HOME"; cd "$HOME"
            setpriv --reuid nobody --regid nogroup --clear-groups {" ".join(SHELL)} '{script}'
            cd /; rm -r "$HOME" """)

    def booted(self, script):
        units = "ln -s /lib/systemd/system/ternd* /run/systemd/system"
        return run(ROOT / "scripts/with-systemd", "--root", self.path, *BARE, *SHELL,
                   f"{units}; systemctl daemon-reload; cd /\n{script}")

    def files(self):
        """Every path that has to do with Tern, by its name."""
        paths = (pathlib.Path(folder, name) for folder, folders, names in os.walk(self.path) for name in folders + names)
        named = (f"/{path.relative_to(self.path)}" for path in paths)
        return {path for path in named if re.search(r"(?<![a-z])tern(d|ctl)?(?![a-z])|etcd[cu]tl\.distrib", path)}


def made(programs, out, umask, zone):
    environment = {**os.environ, "SOURCE_DATE_EPOCH": "1780000000", "TZ": zone}
    run(ROOT / "scripts/package", "--no-lab-image", "--programs", programs, "--out", out, env=environment, umask=umask)
    return {path.name: path for path in out.iterdir()}


def one(files, pattern):
    (path,) = [path for path in files.values() if path.match(pattern)]
    return path


def lint(files):
    said = run("lintian", "--allow-root", "--fail-on", "error,warning", one(files, "tern_*.deb"),
               one(files, "tern-etcdctl_*.deb"))
    hold("lintian has no error and no warning", not said, said)


def successor(package, scratch, path):
    """The package once more, with a later version and other default settings."""
    tree = scratch / "successor"
    run("dpkg-deb", "--raw-extract", package, tree)
    run("sed", "-i", "/^Version:/s/$/+next/", tree / "DEBIAN/control")
    run("sed", "-i", "$a#ETCD_SOMETHING_NEW=", tree / "etc/default/ternd")
    run("dpkg-deb", "-Znone", "--build", tree, path)


def try_archive(debian, archive):
    debian.offline(f"""
        mkdir /opt/archive; tar -xf /srv/{archive.name} -C /opt/archive --strip-components=1
        ln -s /opt/archive/bin/tern /usr/local/bin/linked
        test -x /usr/share/doc/tern/examples/redis/server.sh
        diff -r /opt/archive/share/tern/clusters /usr/share/tern/clusters
        diff -r /opt/archive/share/doc/tern/licences /usr/share/doc/tern/licences
        cp /opt/archive/share/tern/clusters/{{one,archived}}.yaml""")
    said = debian.as_nobody("/usr/local/bin/linked up archived; cat /proc/*/cmdline; /usr/local/bin/linked down -v")
    hold("the archive's tern, called by a link, finds its own clusters and ternd", "/opt/archive/bin/ternd" in said, said)
    debian.offline("rm -r /opt/archive /usr/local/bin/linked")


def try_lab(debian):
    said = debian.as_nobody("exec 2>&1; tern ls; tern run demo; tern up five; tern down -v; tern doctor")
    hold("tern run demo holds, on ternd, and tern up five serves",
         "\nHolds: " in said and "5 members of tern" in said and "scripts/" not in said, said)


def try_services(debian):
    said = debian.offline(
        "systemd-analyze verify --man=no ternd.service ternd@n1.service ternd-backup.service ternd-backup.timer 2>&1")
    hold("systemd-analyze verify accepts the units", not said, said)
    debian.offline("systemctl enable ternd ternd@n1 ternd-backup.timer")
    debian.booted("""
        members="ternd@n1 ternd@n2 ternd@n3"
        pids() { systemctl show --value -p MainPID ternd $members; }
        echo ETCD_NAME=mine >>/etc/default/ternd
        cp /usr/share/tern/default/ternd-n? /etc/default
        timeout 60 systemctl start ternd $members
        test "$(stat -c %U /proc/"$(systemctl show --value -p MainPID ternd)")" = tern
        ternctl member list | grep mine
        ternctl put greeting hello
        ternctl --endpoints 127.0.0.1:12379 put greeting three
        timeout 60 systemctl start ternd-backup.service
        ternctl snapshot status /var/lib/tern-backup/snapshots/latest.db
        before=$(pids)
        dpkg --force-confold --force-unsafe-io -i /srv/next.deb | tee /run/said
        test "$(pids)" = "$before"
        grep -x ETCD_NAME=mine /etc/default/ternd
        timeout 120 bash -c "$(grep 'for unit in' /run/said)"
        test -z "$(comm -12 <(sort <<<"$before" | grep .) <(pids | sort))"
        test "$(ternctl get greeting --print-value-only)" = hello
        test "$(ternctl --endpoints 127.0.0.1:32379 get greeting --print-value-only)" = three
        dpkg --remove tern
        test -z "$(pids | grep '[1-9]')" """)
    hold("the services run, an upgrade keeps settings and processes, its advice restarts them, removal stops them")


def try_names(debian, package):
    debian.online(f"""
        is_ours() {{ test "$(readlink -f /usr/bin/$1)" = /usr/bin/ternctl && $1 version; }}
        {APT} install /srv/{package.name}; is_ours etcdctl; is_ours etcdutl
        {APT} install etcd-client; is_ours etcdctl; etcdctl.distrib version
        {APT} purge tern-etcdctl; test ! -L /usr/bin/etcdctl; etcdctl version
        {APT} install /srv/{package.name}; is_ours etcdctl
        {APT} purge tern-etcdctl; test -z "$(dpkg --verify etcd-client)" """)
    hold("tern-etcdctl and Debian's etcd-client are installed in either order, and the names are given back")


def try_removal(debian):
    debian.offline("dpkg --purge tern; rm /srv/* /etc/default/ternd-n?")
    left = debian.files()
    # The lab's locks on ports are in /tmp.
    others = sorted(path for path in left if not path.startswith(("/var/lib/tern", "/tmp/")))
    hold("purging leaves the data and nothing else", not others and "/var/lib/tern/n1/member" in left, others)
    hold("purging leaves the backups", any(path.startswith("/var/lib/tern-backup/snapshots/backup-") for path in left))


def try_image(archive, scratch):
    config = json.loads(run("skopeo", "inspect", "--config", f"oci-archive:{archive}"))["config"]
    run("skopeo", "inspect", "--config", f"docker-archive:{archive}")
    layers, bundle = scratch / "layers", scratch / "bundle"
    run("skopeo", "--insecure-policy", "copy", f"oci-archive:{archive}", f"dir:{layers}")
    (bundle / "rootfs").mkdir(parents=True)
    (bundle / "data").mkdir(mode=0o700)
    for layer in json.loads((layers / "manifest.json").read_text())["layers"]:
        run("tar", "-xf", layers / layer["digest"].split(":")[1], "-C", bundle / "rootfs")
    # As kubeadm's pod: the command by its bare name, the host's network, the data mounted.
    (bundle / "config.json").write_text(json.dumps({
        "ociVersion": "1.0.0",
        "root": {"path": "rootfs", "readonly": True},
        "process": {"args": ["etcd", "--data-dir=/var/lib/etcd"], "env": config["Env"], "cwd": config["WorkingDir"],
                    "user": {"uid": 0, "gid": 0}},
        "mounts": [{"destination": "/proc", "type": "proc", "source": "proc"},
                   {"destination": "/dev", "type": "tmpfs", "source": "tmpfs"},
                   {"destination": "/var/lib/etcd", "source": "data", "options": ["bind"]}],
        "linux": {"namespaces": [{"type": "pid"}, {"type": "mount"}]},
    }))
    said = run(ROOT / "scripts/with-systemd", *SHELL, f"""
        cd {bundle}; crun() {{ command crun --cgroup-manager=disabled "$@"; }}
        crun run --detach etcd </dev/null >log 2>&1 || {{ cat log; exit 1; }}
        for _ in $(seq 30); do crun exec etcd etcdctl put greeting hello && break; sleep 1; done
        crun exec etcd etcdctl get greeting
        crun exec etcd etcdutl version
        crun exec etcd {config["Cmd"][0]} --version
        crun delete --force etcd""")
    hold("skopeo reads the image, and under crun its etcd is ternd and answers its etcdctl",
         "greeting\nhello\n" in said and "Git SHA: tern" in said and (bundle / "data/member").is_dir(), said)
    index = json.loads(run("tar", "-xOf", archive, "--wildcards", "*index.json"))
    tag = index["manifests"][0]["annotations"]["org.opencontainers.image.ref.name"]
    hold("the image's tag is the etcd version that it shows", f"etcd Version: {tag}\n" in said, tag)


def trial(programs, scratch, pool):
    fresh = pool.submit(Debian, scratch / "root")
    files, again = made(programs, scratch / "first", 0o022, "UTC"), made(programs, scratch / "second", 0o077, "Asia/Tokyo")
    other = [name for name in files if files[name].read_bytes() != again[name].read_bytes()]
    hold(f"all {len(files)} files have the same bytes twice", not other, other)
    linted = pool.submit(lint, files)
    try_image(one(files, "*.oci.tar"), scratch)
    debian, package = fresh.result(), one(files, "tern_*.deb")
    run("cp", *files.values(), debian.path / "srv")
    successor(package, scratch, debian.path / "srv/next.deb")
    debian.online(f"cd /srv; test -z \"$(find / -xdev -name 'libswift*')\"; {APT} install ./{package.name}")
    hold("apt installs the package in a minimal Debian without Swift, with a place to move data to",
         (debian.path / "var/lib/tern").is_dir())
    try_archive(debian, one(files, "*.tar.gz"))
    try_names(debian, one(files, "tern-etcdctl_*.deb"))
    # The demo has limits of time, and is to have the machine for itself.
    linted.result()
    try_lab(debian)
    debian.online(f"{APT} install systemd")
    try_services(debian)
    try_removal(debian)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--programs", default=ROOT / ".build/release", help="another directory of the programs")
    arguments = parser.parse_args()
    if os.getuid() != 0:
        print("package: only root can make and enter another root", file=sys.stderr)
        return 3
    # Not in $TMPDIR, which may be without devices, or hidden by with-systemd.
    with tempfile.TemporaryDirectory(dir="/var/tmp") as scratch, concurrent.futures.ThreadPoolExecutor() as pool:
        try:
            trial(arguments.programs, pathlib.Path(scratch), pool)
        except (Broken, subprocess.TimeoutExpired) as error:
            print(f"package: {error}", file=sys.stderr)
            return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
