"""A gRPC client on bare HTTP/2 frames, for checks that decide when a response is read."""
import dataclasses
import socket
from typing import NamedTuple

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
DATA, HEADERS, RST_STREAM, SETTINGS, WINDOW_UPDATE = 0, 1, 3, 4, 8
END_STREAM = ACKNOWLEDGE = 1
END_HEADERS = 4
INITIAL_WINDOW_SIZE = 4
REFUSED_STREAM = 7
DEFAULT_WINDOW, LARGEST_WINDOW = 65_535, 2**31 - 1


class Frame(NamedTuple):
    kind: int
    flags: int
    stream: int
    payload: bytes


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return len(payload).to_bytes(3, "big") + bytes([kind, flags]) + stream.to_bytes(4, "big") + payload


def headers_frame(stream: int, path: str, scheme: str = "http") -> bytes:
    headers = {":method": "POST", ":scheme": scheme, ":path": path, ":authority": "127.0.0.1",
               "content-type": "application/grpc", "te": "trailers"}
    block = "".join(f"\0{len(name):c}{name}{len(value):c}{value}" for name, value in headers.items()).encode()
    return frame(HEADERS, END_HEADERS, stream, block)


def call_frames(stream: int, path: str, request: bytes, scheme: str = "http", ends: bool = True) -> bytes:
    """The start of a call, with a request that fits in one frame."""
    return (headers_frame(stream, path, scheme)
            + frame(DATA, END_STREAM if ends else 0, stream, len(request).to_bytes(5, "big") + request))


@dataclasses.dataclass
class Response:
    """What has arrived on one stream."""

    received: int = 0
    has_trailers: bool = False
    reset: int | None = None

    @property
    def has_ended(self) -> bool:
        return self.has_trailers or self.reset is not None


class Connection:
    """Reads only when it is told to. With a small `window` the streams stall, and otherwise the socket does."""

    def __init__(self, address: tuple[str, int], window: int = LARGEST_WINDOW) -> None:
        self.socket = socket.create_connection(address, 120)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.incoming = self.socket.makefile("rb")
        self.responses: dict[int, Response] = {}
        self.socket.sendall(PREFACE)
        self.set_window(window)
        self.grant(0, LARGEST_WINDOW - DEFAULT_WINDOW)

    def close(self) -> None:
        self.incoming.close()
        self.socket.close()

    def set_window(self, size: int) -> None:
        """Sets the window of all streams."""
        self.socket.sendall(frame(SETTINGS, 0, 0, INITIAL_WINDOW_SIZE.to_bytes(2, "big") + size.to_bytes(4, "big")))

    def grant(self, stream: int, count: int) -> None:
        self.socket.sendall(frame(WINDOW_UPDATE, 0, stream, count.to_bytes(4, "big")))

    def call(self, path: str, request: bytes, times: int = 1, ends: bool = True) -> None:
        first = 2 * len(self.responses) + 1
        streams = range(first, first + 2 * times, 2)
        self.responses.update((stream, Response()) for stream in streams)
        self.socket.sendall(b"".join(call_frames(stream, path, request, ends=ends) for stream in streams))

    def read_frame(self) -> Frame:
        if len(head := self.incoming.read(9)) < 9:
            raise ConnectionError("the member closed the connection")
        payload = self.incoming.read(int.from_bytes(head[:3], "big"))
        arrived = Frame(head[3], head[4], int.from_bytes(head[5:], "big"), payload)
        if arrived.kind == DATA:
            self.responses[arrived.stream].received += len(payload)
        elif arrived.kind == HEADERS and arrived.flags & END_STREAM:
            self.responses[arrived.stream].has_trailers = True
        elif arrived.kind == RST_STREAM:
            self.responses[arrived.stream].reset = int.from_bytes(payload, "big")
        return arrived

    def read_more(self, count: int) -> None:
        """Widens the first call's window by so many bytes, and reads as many unless the call ends."""
        response = self.responses[1]
        wanted = response.received + count
        self.grant(1, count)
        while response.received < wanted and not response.has_ended:
            self.read_frame()

    def read_all(self) -> list[Response]:
        """Opens the windows, and reads until every call has ended."""
        self.set_window(LARGEST_WINDOW // 2)
        for response in self.responses.values():
            while not response.has_ended:
                self.read_frame()
        return list(self.responses.values())
