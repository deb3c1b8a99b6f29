"""gRPC proxies that make a sound store look broken, each in one way."""
import concurrent.futures
import contextlib
import functools
import itertools
import threading
import time
from collections.abc import Iterator
from typing import Any

import grpc
from etcd3 import etcdrpc as rpc


class Proxy(grpc.GenericRpcHandler):
    """Forwards every call unchanged. Subclasses override `request` or `response`."""

    def __init__(self, upstream: str) -> None:
        self.channel = grpc.insecure_channel(upstream, [("grpc.enable_http_proxy", 0)])
        self.puts = 0

    def request(self, method: str, body: bytes, context: Any) -> bytes:
        return body

    def response(self, method: str, body: bytes, context: Any) -> bytes | None:
        """The message for the client; None drops it."""
        return body

    @contextlib.contextmanager
    def serving(self) -> Iterator[str]:
        server = grpc.server(concurrent.futures.ThreadPoolExecutor(200), [self])
        port = server.add_insecure_port("127.0.0.1:0")
        server.start()
        try:
            yield f"http://127.0.0.1:{port}"
        finally:
            server.stop(0).wait()
            self.channel.close()

    def service(self, details: Any) -> Any:
        if details.method.endswith(("/Watch", "/LeaseKeepAlive")):
            return grpc.stream_stream_rpc_method_handler(functools.partial(self.stream, details.method))
        return grpc.unary_unary_rpc_method_handler(functools.partial(self.unary, details.method))

    def unary(self, path: str, body: bytes, context: Any) -> bytes | None:
        method = path.rpartition("/")[2]
        self.puts += method == "Put"
        body = self.request(method, body, context)
        try:
            return self.response(method, self.channel.unary_unary(path)(body, timeout=30), context)
        except grpc.RpcError as error:
            return context.abort(error.code(), error.details())

    def stream(self, path: str, requests: Iterator[bytes], context: Any) -> Iterator[bytes]:
        def until_cancelled() -> Iterator[bytes]:
            with contextlib.suppress(grpc.RpcError):
                yield from requests

        call = self.channel.stream_stream(path)(until_cancelled())
        context.add_callback(call.cancel)
        try:
            for body in call:
                if (message := self.response(path.rpartition("/")[2], body, context)) is not None:
                    yield message
        except grpc.RpcError as error:
            context.abort(error.code(), error.details())


class Refusing(Proxy):
    """Refuses one method as a full store does, after a number of puts."""

    def __init__(self, upstream: str, method: str, after: int = -1) -> None:
        super().__init__(upstream)
        self.method, self.after = method, after

    def request(self, method: str, body: bytes, context: Any) -> bytes:
        if method == self.method and self.puts > self.after:
            context.abort(grpc.StatusCode.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded")
        return body


def has_put(transaction: Any) -> bool:
    return any(response.HasField("response_put") for response in transaction.responses)


class Hanging(Proxy):
    """Holds every response once, from the tenth put on, and notes when writes reach their clients."""

    def __init__(self, upstream: str, seconds: float) -> None:
        super().__init__(upstream)
        self.seconds = seconds
        self.has_hung = False
        self.gate = threading.Lock()
        # The times of the responses, each with the seconds that its client would still wait.
        self.acknowledged: list[tuple[float, float]] = []

    def response(self, method: str, body: bytes, context: Any) -> bytes:
        with self.gate:
            if self.puts >= 10 and not self.has_hung:
                self.has_hung = True
                time.sleep(self.seconds)
            # The canary writes with transactions, which end an outage too.
            is_write = method == "Put" or (method == "Txn" and has_put(rpc.TxnResponse.FromString(body)))
            if is_write and context.is_active():
                self.acknowledged.append((time.monotonic(), context.time_remaining()))
        return body

    def longest_gap(self, margin: float) -> float:
        """The longest time without a response that had `margin` seconds left to reach its client."""
        times = [sent for sent, remaining in self.acknowledged if remaining >= margin]
        return max(b - a for a, b in itertools.pairwise(times))


class SilentWatches(Proxy):
    """Confirms new watches, but delivers nothing after a number of puts."""

    def __init__(self, upstream: str, after: int = -1) -> None:
        super().__init__(upstream)
        self.after = after

    def response(self, method: str, body: bytes, context: Any) -> bytes | None:
        is_silent = method == "Watch" and self.puts > self.after
        return None if is_silent and not rpc.WatchResponse.FromString(body).created else body


class LastingLeases(Proxy):
    """Keeps every lease alive."""

    def __init__(self, upstream: str) -> None:
        super().__init__(upstream)
        self.leases: list[int] = []
        self.renewed = 0.0

    def response(self, method: str, body: bytes, context: Any) -> bytes:
        if method == "LeaseGrant":
            self.leases.append(rpc.LeaseGrantResponse.FromString(body).ID)
        # The lab asks for the status until its run ends.
        if method == "Status" and time.monotonic() > self.renewed + 0.3:
            self.renewed = time.monotonic()
            renewals = [rpc.LeaseKeepAliveRequest(ID=lease) for lease in self.leases]
            list(rpc.LeaseStub(self.channel).LeaseKeepAlive(iter(renewals), timeout=30))
        return body


class LosingPuts(Proxy):
    """Acknowledges puts that it has sent to another key, from the tenth on."""

    def request(self, method: str, body: bytes, context: Any) -> bytes:
        return rpc.PutRequest(key=b"lost").SerializeToString() if method == "Put" and self.puts >= 10 else body
