"""Tern's client for server.c, with a connection for each request."""
import json
import os
import socket
import sys
from typing import Any


def perform(request: dict[str, Any]) -> dict[str, Any]:
    operation = request["op"]
    if operation == "open":
        return {}
    words = [operation, *(request.get(name) or "-" for name in ("key", "value", "expected"))]
    with socket.create_connection((os.environ["TERN_ADDRESS"], 7000), request["timeout"]) as connection:
        connection.sendall(f"{' '.join(words)}\n".encode())
        answer = connection.recv(128).decode()
    if not answer:
        raise ConnectionResetError("no answer")
    if operation == "read":
        return {"value": None if answer == "-" else answer}
    return {"matched": answer == "yes"} if operation == "cas" else {}


for line in sys.stdin:
    request = json.loads(line)
    try:
        result = {"outcome": "ok", **perform(request)}
    except ConnectionRefusedError as error:
        result = {"outcome": "fail", "error": str(error)}
    except OSError as error:
        result = {"outcome": "unknown", "error": str(error)}
    print(json.dumps({"id": request["id"], **result}), flush=True)
