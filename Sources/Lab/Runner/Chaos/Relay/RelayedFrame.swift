/// An Ethernet frame with an IPv4 packet, as the relay's socket reads and writes it.
///
///     virtio header (10) | Ethernet (14) | IPv4 (20 to 60) | TCP (20 to 60) or UDP (8) | payload
///
/// A veth computes no checksums. The virtio header says so, and the receiver then verifies none.
package struct RelayedFrame {
    static let virtioBytes = 10
    private static let ipOffset = virtioBytes + 14
    private static let tcp: UInt8 = 6
    private static let udp: UInt8 = 17

    package let bytes: [UInt8]

    package init?(_ bytes: [UInt8]) {
        guard bytes.count >= Self.ipOffset + 20 else { return nil }
        self.bytes = bytes
    }

    /// The source address in the upper half, and the destination in the lower.
    package var addresses: UInt64 {
        self.bytes.withUnsafeBytes {
            $0.loadUnaligned(fromByteOffset: Self.ipOffset + 12, as: UInt64.self).bigEndian
        }
    }

    /// The two ports of a TCP segment; nil for any other packet.
    package var connection: UInt32? {
        let start = Self.ipOffset + 4 * Int(self.bytes[Self.ipOffset] & 0x0f)
        guard self.bytes[Self.ipOffset + 9] == Self.tcp, start + 4 <= self.bytes.count else {
            return nil
        }
        return self.bytes.withUnsafeBytes {
            $0.loadUnaligned(fromByteOffset: start, as: UInt32.self)
        }
    }

    /// The application's bytes, which alone count towards a bandwidth limit, as at a proxy.
    package var payloadBytes: Int {
        let ip = Self.ipOffset
        var start = ip + 4 * Int(self.bytes[ip] & 0x0f)
        let isFirstFragment = self.bytes[ip + 6] & 0x1f == 0 && self.bytes[ip + 7] == 0
        if isFirstFragment, self.bytes[ip + 9] == Self.udp {
            start += 8
        } else if isFirstFragment, self.bytes[ip + 9] == Self.tcp, start + 12 < self.bytes.count {
            start += 4 * Int(self.bytes[start + 12] >> 4)
        }
        return max(0, self.bytes.count - start)
    }
}
