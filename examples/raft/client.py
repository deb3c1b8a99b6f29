"""Tern's client for the Raft example. It asks its own member, and follows one redirect to the leader."""
import json
import os
import socket
import sys
from typing import Any

PORT = 7000


def ask(address: str, request: dict[str, Any]) -> dict[str, Any]:
    """Sends a request once, because a repeated write could take effect twice."""
    # A late answer to another client can arrive at a reused port, so the ID is unique among all clients.
    unique_id = os.urandom(8).hex()
    try:
        with socket.socket(type=socket.SOCK_DGRAM) as endpoint:
            endpoint.settimeout(request["timeout"])
            endpoint.connect((address, PORT))
            endpoint.send(json.dumps({**request, "id": unique_id}).encode())
            while True:
                answer = json.loads(endpoint.recv(65536))
                if answer.pop("id") == unique_id:
                    return answer
    except ConnectionRefusedError as error:
        return {"outcome": "fail", "error": str(error)}
    except OSError as error:
        return {"outcome": "unknown", "error": str(error)}


def perform(request: dict[str, Any]) -> dict[str, Any]:
    if request["op"] == "open":
        return {"outcome": "ok", "operations": ["role"], "fields": ["member", "note"]}
    answer = ask(os.environ["TERN_ADDRESS"], request)
    if answer.get("redirect"):
        answer = ask(answer["redirect"], request)
    answer.pop("redirect", None)
    return answer


def main() -> None:
    for line in sys.stdin:
        request = json.loads(line)
        print(json.dumps({"id": request["id"], **perform(request)}), flush=True)


if __name__ == "__main__":
    main()
