"""The pytest fixture `cluster`: an etcd cluster of the test's own, with faults at any line of the test.

Copy this file beside your tests, and add `pytest_plugins = ["tern_fixture"]` to conftest.py.
It needs `tern` in PATH.
"""
import contextlib
import json
import os
import pathlib
import shlex
import subprocess
import uuid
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
        return result.stdout

    @property
    def endpoints(self) -> list[str]:
        return [member["clientURL"] for member in json.loads(self.tern("status -o json"))["members"]]

    @contextlib.contextmanager
    def fault(self, fault: str) -> Iterator[None]:
        """Keeps a fault, such as "kill @leader", in force during a block. It has taken effect when the block starts."""
        if fault.split()[0] == "stop":
            raise ValueError('stop is not a fault, and nothing would start the member again; use "kill --signal TERM"')
        self.tern(fault)
        try:
            yield
        finally:
            self.tern("heal")


@pytest.fixture
def cluster(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> Iterator[Cluster]:
    """Three new members. ETCDCTL_ENDPOINTS has their addresses during the test."""
    own = Cluster(tmp_path_factory.mktemp("tern"))
    try:
        own.tern(f"up --nodes 3 --name {own.name}")
        monkeypatch.setenv("ETCDCTL_ENDPOINTS", ",".join(own.endpoints))
        yield own
    finally:
        with contextlib.suppress(RuntimeError):
            own.tern(f"down {own.name} -v")
