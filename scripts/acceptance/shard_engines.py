"""Slurm and ssh hosts on loopback, for shards.py.

The caller must be in mount, network, UTS and PID namespaces of its own. The daemons end with these.
"""
import os
import pathlib
import socket
import subprocess

from cluster import CACHE, eventually
from kubeadm import run

HOSTS = {f"host{number}": f"127.0.0.{10 + number}" for number in range(1, 5)}
HOME = pathlib.Path("/run/home")
SLURM_CONFIGURATION = """\
ClusterName=tern
SlurmctldHost=localhost
StateSaveLocation=/run/slurm-state
SlurmdSpoolDir=/run/slurm-%n
SlurmdPidFile=/run/slurm-%n.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
MailProg=/bin/true
NodeName=host1 Port=7001 CPUs=4
NodeName=host2 Port=7002 CPUs=4
PartitionName=all Nodes=ALL Default=YES
"""


def replace_file(name: str, text: str) -> None:
    path = pathlib.Path(name)
    path.parent.mkdir(parents=True, exist_ok=True)
    # A link could lead out of the overlay.
    path.unlink(missing_ok=True)
    path.write_text(text)


def install_packages() -> None:
    """Lays the unpacked packages over /usr, and hides the machine's accounts, daemons and cgroups."""
    run("ip", "link", "set", "lo", "up")
    socket.sethostname("localhost")
    for hidden in ("/run", "/sys/fs/cgroup"):
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", hidden)
    for directory in ("/run/etc", "/run/etc-work", "/run/munge", "/run/sshd", HOME / ".ssh"):
        os.makedirs(directory)
    run("mount", "-t", "overlay", "-o", f"lowerdir={CACHE}/shards/usr:{CACHE}/hosts/usr:/usr", "overlay", "/usr")
    run("mount", "-t", "overlay", "-o", "lowerdir=/etc,upperdir=/run/etc,workdir=/run/etc-work", "overlay", "/etc")
    replace_file("/etc/passwd", f"root:*:0:0::{HOME}:/bin/bash\nsshd:*:900:900::/run/sshd:/usr/sbin/nologin\n"
                                "nobody:*:65534:65534::/:/usr/sbin/nologin\n")
    replace_file("/etc/shadow", "")
    replace_file("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n")
    addresses = {"localhost": "127.0.0.1", **HOSTS}
    replace_file("/etc/hosts", "".join(f"{address} {name}\n" for name, address in addresses.items()))
    # Slurm resolves no name on a machine whose only address is 127.0.0.1.
    for address in HOSTS.values():
        run("ip", "address", "add", f"{address}/32", "dev", "lo")
    os.environ["HOME"] = str(HOME)


def start(name: str, *command: str | pathlib.Path) -> subprocess.Popen[bytes]:
    """Starts a program with its output in NAME.log."""
    with open(f"{name}.log", "wb") as log:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def start_slurm() -> None:
    """Starts two nodes, with room for two shards each."""
    replace_file("/etc/slurm/slurm.conf", SLURM_CONFIGURATION)
    # slurmd always loads a cgroup plugin. This one does nothing until another plugin uses it.
    replace_file("/etc/slurm/cgroup.conf", "CgroupPlugin=cgroup/v1\nCgroupAutomount=no\n")
    run("mungekey", "--keyfile=/run/munge/key")
    start("munged", "munged", "--foreground", "--key-file=/run/munge/key", "--seed-file=/run/munge/seed")
    eventually("munged listens", pathlib.Path("/run/munge/munge.socket.2").exists)
    start("slurmctld", "slurmctld", "-D")
    for node in ("host1", "host2"):
        os.mkdir(f"/run/slurm-{node}")
        start(f"slurmd-{node}", "slurmd", "-D", "-N", node)
    eventually("both nodes are idle", lambda: run("sinfo", "--noheader", "--format=%D %t") == "2 idle\n", every=0.5)


def start_ssh_hosts() -> None:
    """Starts an sshd for each host, whose home is the folder of that name in the current directory."""
    for key in ("/run/host-key", HOME / ".ssh/id_ed25519"):
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key)
    replace_file("/etc/ssh/authorized_keys", (HOME / ".ssh/id_ed25519.pub").read_text())
    replace_file("/etc/ssh/ssh_known_hosts", "host* " + pathlib.Path("/run/host-key.pub").read_text())
    replace_file("/etc/ssh/ssh_config", "BatchMode yes\nKexAlgorithms curve25519-sha256\n")
    variables = " ".join(f'"{name}={os.environ[name]}"' for name in ("PATH", "TERN_ETCD"))
    replace_file("/etc/ssh/sshd_config",
                 f"HostKey /run/host-key\nAuthorizedKeysFile /etc/ssh/authorized_keys\nSetEnv {variables}\n")
    # sshd records each login that has a terminal.
    run("mount", "-t", "tmpfs", "tmpfs", "/var/log")
    for name, address in HOSTS.items():
        os.mkdir(name)
        start(f"sshd-{name}", "unshare", "--mount", "sh", "-c",
              f"mount --bind {name} {HOME} && exec /usr/sbin/sshd -D -e -o ListenAddress={address}")
    logs = [pathlib.Path(f"sshd-{name}.log") for name in HOSTS]
    eventually("each sshd listens", lambda: all("Server listening" in log.read_text() for log in logs))
