"""The cluster and the experiment for each cell of the toy's table."""
import pathlib
import sys
from typing import Any

FOLDER = pathlib.Path(__file__).resolve().parent
Document = dict[str, Any]

# In the order of the table's columns.
WORKLOADS: dict[str, Document] = {
    "register": {"kind": "register", "keys": 2},
    "register-no-cas": {"kind": "register", "keys": 2, "weights": {"cas": 0}},
    "set": {"kind": "set", "keys": 2},
    "set-stale-reads": {"kind": "set", "keys": 2},
}

FAULTS: dict[str, Document] = {
    "": {"duration": "2s"},
    "kill": {"duration": "3s", "schedule": [{"at": "1s", "fault": "kill db1", "for": "500ms"}]},
    "isolate": {"duration": "4s", "schedule": [{"at": "500ms", "fault": "isolate db1", "for": "2500ms"}]},
    # It lasts until the load ends, so that no later write hides the loss of a register's value.
    "power-loss": {"duration": "2s", "canary": False, "schedule": [{"at": "1500ms", "fault": "power-loss @all"}]},
}


def cluster(switch: str) -> Document:
    python = [sys.executable, "-BS"]
    service: Document = {
        "name": "db",
        "command": [*python, "server.py", f"--switch={switch}"],
        "ready": {"output": "listening"},
        "role": ["cat", "{dataDirectory}/role"],
        "directory": str(FOLDER),
    }
    if switch == "self-fencing":
        service["restart"] = "on-failure"
        service["exits"] = [{"status": 1, "when": "cutOff"}]
    system = {"name": "toy", "directory": str(FOLDER), "client": [*python, "client.py"], "services": [service]}
    return {"apiVersion": "tern/v1", "kind": "Cluster", "name": "toy", "system": system}


def experiment(switch: str, fault: str, workload: str) -> Document:
    document: Document = {
        "apiVersion": "tern/v1",
        "kind": "Experiment",
        "cluster": "./cluster.yaml",
        "seed": 1,
        "rate": 40,
        "clients": 3,
        "clientTimeout": "3s" if fault == "power-loss" else "1s",
        "workload": WORKLOADS[workload],
        "expectations": {"linearizable": workload != "set-stale-reads"},
        **FAULTS[fault],
    }
    if switch in ("no-leader", "slow"):
        document["duration"] = "4s"
        document["expectations"]["newLeaderWithin"] = "1s"
    return document
