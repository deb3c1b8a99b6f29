import Glibc

/// A blocking WebSocket client that shows the frames, written from RFC 6455.
package final class WebSocketClient {
    /// The head of the handshake's response.
    package private(set) var head = ""
    private let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)

    package init(port: Int, _ path: String, headers: String = "", version: Int = 13) throws {
        var patience = timeval(tv_sec: 60, tv_usec: 0)
        let size = socklen_t(MemoryLayout<timeval>.size)
        setsockopt(self.descriptor, SOL_SOCKET, SO_RCVTIMEO, &patience, size)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let result = withUnsafePointer(to: address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(self.descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard result == 0 else { throw FixtureError("nobody listens on port \(port)") }
        let request =
            "GET \(path) HTTP/1.1\r\nHost: member\r\nConnection: keep-alive, Upgrade\r\n"
            + "Upgrade: WebSocket\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
            + "Sec-WebSocket-Version: \(version)\r\n\(headers)\r\n"
        self.write(Array(request.utf8))
        var bytes: [UInt8] = []
        while bytes.suffix(4) != [13, 10, 13, 10] { bytes += try self.read(1) }
        self.head = String(decoding: bytes, as: UTF8.self)
    }

    deinit { close(self.descriptor) }

    package func write(_ bytes: [UInt8]) {
        _ = Glibc.send(self.descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
    }

    /// Sends one frame of less than 64 KiB; the first byte is FIN and the opcode.
    package func send(_ text: String, first: UInt8 = 0x81) {
        let (count, mask) = (text.utf8.count, [7, 1, 9, 200] as [UInt8])
        let length = count < 126 ? [0x80 | count] : [0x80 | 126, count >> 8, count & 255]
        let payload = text.utf8.enumerated().map { $1 ^ mask[$0 % 4] }
        self.write([first] + length.map { UInt8($0) } + mask + payload)
    }

    /// The next text message, "pong PAYLOAD" or "close CODE".
    package func next() throws -> String {
        var message: [UInt8] = []
        while true {
            let start = try self.read(2)
            var length = Int(start[1])
            if length >= 126 { length = Self.number(try self.read(length == 126 ? 2 : 8)) }
            let payload = try self.read(length)
            switch start[0] {
            case 0x88: return "close \(Self.number(payload))"
            case 0x8A: return "pong \(String(decoding: payload, as: UTF8.self))"
            case message.isEmpty ? 0x01 : 0x00: message += payload
            case message.isEmpty ? 0x81 : 0x80:
                return String(decoding: message + payload, as: UTF8.self)
            default: throw FixtureError("a frame begins with the byte \(start[0])")
            }
        }
    }

    /// Ends the sending side, and discards what arrives until the server closes the connection.
    package func finish() throws {
        shutdown(self.descriptor, Int32(SHUT_WR))
        var chunk = [UInt8](repeating: 0, count: 4096)
        while case let count = recv(self.descriptor, &chunk, chunk.count, 0), count != 0 {
            guard count < 0, errno != EINTR else { continue }
            guard errno == EAGAIN else { return }
            throw FixtureError("the server did not close the connection")
        }
    }

    private static func number(_ bytes: [UInt8]) -> Int { bytes.reduce(0) { $0 << 8 | Int($1) } }

    private func read(_ count: Int) throws -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        var filled = 0
        while filled < count {
            let got = bytes[filled...].withUnsafeMutableBytes {
                recv(self.descriptor, $0.baseAddress, $0.count, 0)
            }
            guard got > 0 || got < 0 && errno == EINTR else {
                throw FixtureError("the connection ended or fell silent")
            }
            filled += max(0, got)
        }
        return bytes
    }
}
