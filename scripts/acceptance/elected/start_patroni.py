"""Writes the configuration of one Patroni below the given directory, and then becomes that Patroni."""
import glob
import json
import os
import pathlib
import pwd
import socket
import sys


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"127.0.0.1:{listener.getsockname()[1]}"


if os.geteuid() == 0:  # PostgreSQL refuses to run as root.
    user = pwd.getpwnam("nobody")
    os.chown(sys.argv[1], user.pw_uid, user.pw_gid)
    os.setgroups([])
    os.setgid(user.pw_gid)
    os.setuid(user.pw_uid)

# The leader's key holds this name, which does not tell the lab the instance.
name = os.environ["TERN_INSTANCE"].replace("app", "postgres")
directory = pathlib.Path(sys.argv[1], name)
directory.mkdir(exist_ok=True)
os.chdir(directory)
api, address = free_address(), free_address()
pathlib.Path("patroni.yaml").write_text(json.dumps({
    "scope": "example", "name": name, "watchdog": {"mode": "off"}, "log": {"format": "%(created).3f %(message)s"},
    "restapi": {"listen": api, "connect_address": api},
    # Without use_proxies, Patroni discovers the members and bypasses the instance's endpoints.
    "etcd3": {"hosts": os.environ["ETCDCTL_ENDPOINTS"].replace("http://", ""), "use_proxies": True},
    "bootstrap": {
        "dcs": {"ttl": 20, "loop_wait": 2, "retry_timeout": 5, "postgresql": {"use_pg_rewind": True}},
        "initdb": ["no-locale", "data-checksums"],
    },
    "postgresql": {
        "listen": address, "connect_address": address, "bin_dir": max(glob.glob("/usr/lib/postgresql/*/bin")),
        "data_dir": f"{directory}/data", "pgpass": f"{directory}/pgpass",
        "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
        "parameters": {"unix_socket_directories": str(directory)}, "basebackup": {"checkpoint": "fast"},
    },
}))
os.execve(sys.executable, [sys.executable, "-m", "patroni", "patroni.yaml"], {**os.environ, "HOME": str(directory)})
