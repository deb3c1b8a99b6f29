import FoundationEssentials
import LabPlatform
package import NIOCore
import Platform

/// JSON objects, one a line.
package enum ControlLine {
    package static func encode(_ value: some Encodable) throws -> ByteBuffer {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        var buffer = ByteBuffer(bytes: try encoder.encode(value))
        buffer.writeInteger(UInt8(ascii: "\n"))
        return buffer
    }

    static func decode<Value: Decodable>(_ type: Value.Type, _ line: ByteBuffer) throws -> Value {
        try JSONDecoder().decode(type, from: Data(line.readableBytesView))
    }
}

/// The lines that arrive on a connection, piece by piece.
struct ControlLines {
    /// Longer requests are nobody's: the connection is closed.
    ///
    /// An answer has no limit, because it may tell of every fault of a long run.
    static let requestBytesMax = 8 << 20

    private let bytesMax: Int
    private var arrived = ByteBuffer()
    /// How much of what has arrived is known to end no line.
    private var searched = 0

    init(bytesMax: Int = .max) {
        self.bytesMax = bytesMax
    }

    mutating func take(_ bytes: ByteBuffer) {
        self.arrived.discardReadBytes()
        self.arrived.writeImmutableBuffer(bytes)
    }

    /// The next whole line; nil while there is none.
    mutating func next() throws(ControlError) -> ByteBuffer? {
        let rest = self.arrived.readableBytesView.dropFirst(self.searched)
        guard let end = rest.firstIndex(of: UInt8(ascii: "\n")) else {
            self.searched = self.arrived.readableBytes
            guard self.searched <= self.bytesMax else {
                throw ControlError("a line of \(self.searched) bytes is too long")
            }
            return nil
        }
        self.searched = 0
        let line = self.arrived.readSlice(length: end - self.arrived.readerIndex)
        self.arrived.moveReaderIndex(forwardBy: 1)
        return line
    }
}

/// A control socket's path, in a form short enough for a socket's address.
///
/// SwiftNIO takes a socket's path of up to 103 bytes, and a state directory may lie deeper than that. The kernel
/// resolves /proc/self/fd/N, so an open directory shortens every path in it.
final class ControlPath: Sendable {
    private static let bytesMax = 103

    /// What to bind or to connect to, valid while this value lives.
    let address: String
    private let directory: Int32

    init(_ path: String) throws {
        guard path.utf8.count > Self.bytesMax else {
            self.address = path
            self.directory = -1
            return
        }
        self.directory = try Files.openDirectory(Files.parent(of: path))
        let name = path.split(separator: "/").last ?? ""
        self.address = "/proc/self/fd/\(self.directory)/\(name)"
    }

    deinit {
        if self.directory >= 0 { Files.close(self.directory) }
    }
}
