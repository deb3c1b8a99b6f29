import Glibc

/// An IP address.
///
/// An IPv4 address equals its IPv4-mapped IPv6 form.
struct IPAddress: Equatable, CustomStringConvertible {
    /// Four or sixteen.
    let bytes: [UInt8]

    init(_ bytes: DER.Bytes) {
        let isMapped = bytes.starts(with: [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xFF, 0xFF])
        self.bytes = Array(bytes.dropFirst(isMapped ? 12 : 0))
    }

    /// Ignores the zone of an IPv6 address.
    init?(text: String) {
        var bytes = [UInt8](repeating: 0, count: 16)
        if inet_pton(AF_INET, text, &bytes) == 1 {
            self.init(bytes[..<4])
        } else if inet_pton(AF_INET6, String(text.prefix { $0 != "%" }), &bytes) == 1 {
            self.init(bytes[...])
        } else {
            return nil
        }
    }

    var description: String {
        guard self.bytes.count == 4 || self.bytes.count == 16 else { return "?" }
        var text = [CChar](repeating: 0, count: 64)
        inet_ntop(self.bytes.count == 4 ? AF_INET : AF_INET6, self.bytes, &text, 64)
        return String(terminated: text)
    }
}

extension String {
    init(terminated text: [CChar]) {
        self.init(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    }
}
