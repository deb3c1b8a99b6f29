"""A gRPC connection that never waits for a response, so that one thread can drive hundreds, each at its own pace."""
import collections
import dataclasses
import os
import socket
import struct

from http2_frames import (ACKNOWLEDGE, DATA, DEFAULT_WINDOW, END_STREAM, HEADERS, INITIAL_WINDOW_SIZE, LARGEST_WINDOW,
                          RST_STREAM, SETTINGS, WINDOW_UPDATE, Connection, Response, frame, headers_frame)

FRAME_HEAD = struct.Struct(">IBI")
FRAME_BYTES_MAX = 16_384
OPEN_WINDOW = LARGEST_WINDOW // 2
# One read takes no more, so that a fast connection does not hold up the others.
READ_BYTES_MAX = 8 << 20
RECEIVE_BUFFER_BYTES = 128 << 10


@dataclasses.dataclass
class Call(Response):
    stream: int = 0
    is_unary: bool = True
    unsent: bytes = b""
    # The bytes that the member has granted, less those that were sent.
    credit: int = 0
    granted: int = 0
    partial: bytearray = dataclasses.field(default_factory=bytearray)
    messages: collections.deque[bytes] = dataclasses.field(default_factory=collections.deque)

    def take(self, data: memoryview) -> None:
        self.received += len(data)
        self.partial += data
        while len(self.partial) >= (end := 5 + int.from_bytes(self.partial[1:5], "big")):
            self.messages.append(bytes(memoryview(self.partial)[5:end]))
            del self.partial[:end]


class PacedConnection(Connection):
    """Each `read` takes at most `pace` bytes: of each stream if it goes `by_window`, and otherwise of the socket."""

    def __init__(self, address: tuple[str, int], pace: int | None = None, by_window: bool = False) -> None:
        super().__init__(address, DEFAULT_WINDOW if by_window else OPEN_WINDOW)
        if pace and not by_window:
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
        self.pace, self.by_window = pace, by_window
        self.calls: dict[int, Call] = {}
        self.next_stream = 1
        self.unparsed = b""
        self.send_window = self.stream_send_window = DEFAULT_WINDOW

    def speed_up(self) -> None:
        self.pace, self.by_window = None, False
        self.set_window(OPEN_WINDOW)

    def begin(self, path: str, request: bytes, is_unary: bool = True) -> Call:
        call = self.calls[self.next_stream] = Call(stream=self.next_stream, is_unary=is_unary)
        self.next_stream += 2
        self.send(call, request, headers_frame(call.stream, path))
        return call

    def send(self, call: Call, request: bytes, headers: bytes = b"") -> None:
        call.unsent += len(request).to_bytes(5, "big") + request
        self.socket.sendall(headers + self.request_frames(call))

    def request_frames(self, call: Call) -> bytes:
        """As much of the call's requests as the member's windows allow."""
        count = max(0, min(len(call.unsent), self.send_window, self.stream_send_window + call.credit))
        data, call.unsent = call.unsent[:count], call.unsent[count:]
        self.send_window -= count
        call.credit -= count
        last_flags = END_STREAM if call.is_unary and not call.unsent else 0
        return b"".join(frame(DATA, last_flags if at + FRAME_BYTES_MAX >= count else 0, call.stream,
                              data[at:at + FRAME_BYTES_MAX]) for at in range(0, count, FRAME_BYTES_MAX))

    def read(self) -> None:
        left = self.pace if self.pace and not self.by_window else READ_BYTES_MAX
        while left > 0:
            wanted = min(left, RECEIVE_BUFFER_BYTES)
            try:
                # Unlike the socket's own methods, this does not wait for its timeout.
                data = os.read(self.socket.fileno(), wanted)
            except BlockingIOError:
                break
            if not data:
                raise ConnectionError("the member closed a connection")
            self.parse(self.unparsed + data)
            left = left - wanted if len(data) == wanted else 0
        for call in self.calls.values():
            if call.unsent:
                self.socket.sendall(self.request_frames(call))
            if self.by_window and (count := min(call.received - call.granted, self.pace or DEFAULT_WINDOW)):
                call.granted += count
                self.grant(call.stream, count)

    def parse(self, data: bytes) -> None:
        at, view = 0, memoryview(data)
        while at + FRAME_HEAD.size <= len(data):
            length_and_kind, flags, stream = FRAME_HEAD.unpack_from(data, at)
            if (end := at + FRAME_HEAD.size + (length_and_kind >> 8)) > len(data):
                break
            self.receive(length_and_kind & 0xFF, flags, stream, view[at + FRAME_HEAD.size:end])
            at = end
        self.unparsed = data[at:]

    def receive(self, kind: int, flags: int, stream: int, payload: memoryview) -> None:
        if call := self.calls.get(stream):
            if kind == DATA:
                call.take(payload)
            elif kind == WINDOW_UPDATE:
                call.credit += int.from_bytes(payload, "big")
            elif kind == RST_STREAM:
                self.calls.pop(stream).reset = int.from_bytes(payload, "big")
            elif kind == HEADERS and flags & END_STREAM:
                self.calls.pop(stream).has_trailers = True
        elif kind == WINDOW_UPDATE and stream == 0:
            self.send_window += int.from_bytes(payload, "big")
        elif kind == SETTINGS and not flags & ACKNOWLEDGE:
            settings = dict(struct.iter_unpack(">HI", payload))
            self.stream_send_window = settings.get(INITIAL_WINDOW_SIZE, self.stream_send_window)
            self.socket.sendall(frame(SETTINGS, ACKNOWLEDGE, 0))
