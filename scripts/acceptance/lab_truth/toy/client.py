"""The toy's client. It logs each request with its answer, and repeats only a request that was redirected."""
import json
import os
import socket
import sys

from .shared import ADDRESS, HABITS, PORT, encode, note, true_time

# An answer that takes longer from the member to the lab was held up by the machine.
DELIVERY_MAX = 0.02


class Client:
    def __init__(self) -> None:
        self.connections: dict[str, socket.socket] = {}
        self.answered = 0.0

    def exchange(self, address: str, request: dict, deadline: float) -> dict:
        connection = self.connections.pop(address, None)
        outcome = "fail"
        try:
            if connection is None:
                connection = socket.socket()
                connection.settimeout(max(0.001, deadline - true_time()))
                connection.connect((address, PORT))
            outcome = "unknown"
            connection.sendall(encode({**request, "deadline": deadline}))
            line = b""
            while not line.endswith(b"\n"):
                connection.settimeout(max(0.001, deadline - true_time()))
                received = connection.recv(65536)
                if not received:
                    raise ConnectionError("connection closed")
                line += received
        except OSError as error:
            if connection:
                connection.close()
            text = HABITS["timeoutText"] if isinstance(error, TimeoutError) else str(error)
            return {"outcome": outcome, "error": text}
        self.connections[address] = connection
        return json.loads(line)

    def perform(self, request: dict) -> dict:
        begun = true_time()
        deadline = begun + request["timeout"]
        self.answered = begun
        if request["op"] == "open":
            return {"outcome": "ok", "operations": ["role", "txn"], "fields": ["member"] if HABITS["namesServer"] else []}
        answer = self.exchange(ADDRESS, request, deadline)
        if "to" in answer and HABITS["client"] != "keeps-to-member":
            answer = self.exchange(answer["to"], request, deadline)
        self.answered = true_time()
        if request["op"] != "role":
            note("request", process=os.getpid(), begun=begun, request=request, answer=answer)
        # The checker of a user-defined workload gets only this field.
        return {"value": answer.get("values"), **answer}


def main() -> None:
    client = Client()
    for line in sys.stdin:
        request = json.loads(line)
        sys.stdout.buffer.write(encode({**client.perform(request), "id": request["id"]}))
        sys.stdout.buffer.flush()
        if true_time() - client.answered > DELIVERY_MAX:
            note("clientStall", begun=client.answered)


if __name__ == "__main__":
    main()
