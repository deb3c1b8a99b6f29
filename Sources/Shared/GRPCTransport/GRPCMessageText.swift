/// The percent encoding of `grpc-message` (gRPC over HTTP/2, "Responses").
///
/// Bytes outside the space to tilde range, and the percent sign, are written as `%XX` over UTF-8.
enum GRPCMessageText {
    /// How long the header field's value may be.
    ///
    /// Clients made of gRPC's C core take 8 KiB of header fields altogether, and give a call up whose
    /// status does not fit.
    static let bytesMax = 4096

    /// The value for a text; what does not fit is left out.
    static func encode(_ text: String) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(min(text.utf8.count, Self.bytesMax))
        for scalar in text.unicodeScalars {
            let before = bytes.count
            for byte in UTF8.encode(scalar) ?? UTF8.encodedReplacementCharacter {
                Self.append(byte, to: &bytes)
            }
            if bytes.count > Self.bytesMax - 3 {
                bytes.removeLast(bytes.count - before)
                return bytes + Array("...".utf8)
            }
        }
        return bytes
    }

    private static func append(_ byte: UInt8, to bytes: inout [UInt8]) {
        if byte >= 0x20, byte <= 0x7E, byte != UInt8(ascii: "%") {
            bytes.append(byte)
        } else {
            bytes.append(UInt8(ascii: "%"))
            bytes.append(Self.digits[Int(byte >> 4)])
            bytes.append(Self.digits[Int(byte & 15)])
        }
    }

    private static let digits = Array("0123456789ABCDEF".utf8)

    /// The text; an escape that is not one stays as it came, since losing words helps nobody.
    static func decode(_ bytes: UnsafeBufferPointer<UInt8>) -> String {
        var text: [UInt8] = []
        text.reserveCapacity(bytes.count)
        var index = 0
        while index < bytes.count {
            if bytes[index] == UInt8(ascii: "%"), index + 2 < bytes.count,
                let high = Self.digit(bytes[index + 1]), let low = Self.digit(bytes[index + 2])
            {
                text.append(high << 4 | low)
                index += 3
            } else {
                text.append(bytes[index])
                index += 1
            }
        }
        return String(decoding: text, as: UTF8.self)
    }

    private static func digit(_ character: UInt8) -> UInt8? {
        switch character {
        case UInt8(ascii: "0")...UInt8(ascii: "9"): character - 48
        case UInt8(ascii: "A")...UInt8(ascii: "F"): character - 55
        case UInt8(ascii: "a")...UInt8(ascii: "f"): character - 87
        default: nil
        }
    }
}
