"""Runs one Patroni with its PostgreSQL under tern run, and reports each write that PostgreSQL accepts."""
import glob
import json
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

BINARIES = max(glob.glob("/usr/lib/postgresql/*/bin"))
# The timeline orders the primaries. All instances share one clock, which orders their writes.
WRITE = """create table if not exists ledger (at bigint);
insert into ledger values (extract(epoch from clock_timestamp()) * 1e6)
returning left(pg_walfile_name(pg_current_wal_lsn()), 8), at"""


def free_address() -> str:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"127.0.0.1:{listener.getsockname()[1]}"


def configuration(directory: str, address: str) -> str:
    api = free_address()
    return json.dumps({
        "scope": "example", "name": os.environ["TERN_INSTANCE"], "watchdog": {"mode": "off"},
        "restapi": {"listen": api, "connect_address": api},
        # Without use_proxies, Patroni discovers the members and bypasses the instance's endpoints.
        "etcd3": {"hosts": os.environ["ETCDCTL_ENDPOINTS"].replace("http://", ""), "use_proxies": True},
        "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 2, "retry_timeout": 5}, "initdb": ["no-locale"]},
        "postgresql": {
            "listen": address, "connect_address": address, "bin_dir": BINARIES,
            "data_dir": f"{directory}/data", "pgpass": f"{directory}/pgpass",
            "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
            "parameters": {"unix_socket_directories": directory}, "basebackup": {"checkpoint": "fast"},
        },
    })


def main() -> int:
    # The lab signals the whole group, so this process only has to outlive Patroni.
    signal.signal(signal.SIGTERM, lambda *_: None)
    user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root.
    address, claimed = free_address(), None
    with tempfile.TemporaryDirectory() as directory:
        pathlib.Path(directory, "patroni.yaml").write_text(configuration(directory, address))
        if user:
            shutil.chown(directory, user)
        patroni = subprocess.Popen([sys.executable, "-m", "patroni", "patroni.yaml"], cwd=directory, user=user,
                                   env={"PATH": os.defpath, "HOME": directory})
        while patroni.poll() is None:
            write = subprocess.run([f"{BINARIES}/psql", "-XqAtc", WRITE, f"postgresql://postgres@{address}"],
                                   capture_output=True, text=True, check=False)
            timeline, _, moment = write.stdout.strip().partition("|")
            if write.returncode == 0:
                if timeline != claimed:
                    print("tern: claim primary", int(timeline, 16), flush=True)
                print("tern: act primary", moment, flush=True)
            elif claimed:
                print("tern: release primary", flush=True)
            claimed = timeline if write.returncode == 0 else None
            time.sleep(0.5)
        return patroni.returncode


if __name__ == "__main__":
    sys.exit(main())
