"""The pytest fixture `cluster`: a cluster of the test's own, with faults at any line of the test.

Copy this file beside your tests, and add `pytest_plugins = ["tern_fixture"]` to conftest.py.
It needs `tern` in PATH. The cluster has three members of etcd, unless the test has a marker:

    @pytest.mark.cluster("five", store="tern")
    @pytest.mark.cluster("redis/cluster.yaml", disk_faults=True)
"""
from __future__ import annotations

import contextlib
import json
import os
import pathlib
import shlex
import subprocess
import uuid
import warnings
from collections.abc import Iterator

import pytest


class Cluster:
    def __init__(self, state: pathlib.Path) -> None:
        self.name = f"test-{uuid.uuid4().hex[:8]}"
        self.environment = {**os.environ, "XDG_STATE_HOME": str(state), "TERN_CLUSTER": self.name}

    def tern(self, command: str) -> str:
        """Runs a command on this cluster, such as "compact", and returns its output."""
        result = subprocess.run(["tern", *shlex.split(command)], env=self.environment, capture_output=True,
                                text=True, check=False)
        if result.returncode != 0:
            raise RuntimeError(f"tern {command} failed: {result.stdout}{result.stderr}")
        if command.startswith("up "):
            for line in result.stderr.splitlines():
                if line.startswith("note: no etcd was found"):
                    raise RuntimeError('no etcd was found; install it, or choose ternd with store="tern"')
                if line.startswith("note: "):
                    warnings.warn(line, stacklevel=2)
        return result.stdout

    def up(self, file: str | pathlib.Path | None = None, *, store: str | None = None,
           disk_faults: bool = False) -> None:
        """Starts the cluster of a file or a shipped one, which stops at the latest when this process ends.

        Without `store`, the cluster has the store of its file, or else etcd.
        A power loss needs `disk_faults`, which slows writes.
        """
        words = ["up", "--name", self.name, "--owner", str(os.getpid()), str(file) if file else "--nodes=3"]
        if store or not (file and os.path.isfile(file)):
            words.append(f"--store={store or 'etcd'}")
        if disk_faults:
            words.append("--disk-faults")
        self.tern(shlex.join(words))

    def run(self, *command: str) -> str:
        """Runs a program with the cluster's network, addresses and credentials, and returns its output."""
        return self.tern(shlex.join(["exec", "--", *command]))

    @property
    def active_faults(self) -> set[int]:
        return {fault["id"] for fault in json.loads(self.tern("status -o json"))["activeFaults"]}

    @property
    def endpoints(self) -> list[str]:
        """The members' client URLs, or the addresses of a system's members."""
        return [member["clientURL"] for member in json.loads(self.tern("status -o json"))["members"]]

    @contextlib.contextmanager
    def fault(self, fault: str) -> Iterator[None]:
        """Keeps a fault, such as "kill @leader", in force during a block. It has taken effect when the block starts."""
        if fault.split()[0] == "stop":
            raise ValueError('stop is not a fault, and nothing would start the member again; use "kill --signal TERM"')
        outer = self.active_faults
        self.tern(fault)
        own = self.active_faults - outer
        try:
            yield
        finally:
            for number in own & self.active_faults:
                self.tern(f"heal {number}")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "cluster(file=None, store=None, disk_faults=False): the fixture's cluster")


@pytest.fixture
def cluster(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory,
            monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    """A new cluster. ETCDCTL_ENDPOINTS has its client URLs during the test."""
    own = Cluster(tmp_path_factory.mktemp("tern"))
    try:
        if marker := request.node.get_closest_marker("cluster"):
            own.up(*marker.args, **marker.kwargs)
        else:
            own.up()
        monkeypatch.setenv("ETCDCTL_ENDPOINTS", ",".join(url for url in own.endpoints if "://" in url))
        yield own
    finally:
        with contextlib.suppress(RuntimeError):
            own.tern(f"down {own.name} -v")
