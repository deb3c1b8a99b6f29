package import Glibc

/// One end of a TCP connection, or where one is accepted: an address and a port.
package struct IPSocketAddress: Hashable, Sendable, CustomStringConvertible {
    /// Its address in network order: 4 bytes, or 16.
    package var host: [UInt8]
    package var port: Int

    package init(host: [UInt8], port: Int) {
        precondition(host.count == 4 || host.count == 16, "an address of \(host.count) bytes")
        self.host = host
        self.port = port
    }

    /// What a name or a numeric address stands for; nil when it is unknown.
    ///
    /// Of several the first of IPv4, where servers listen that are given a name such as localhost.
    package init?(resolving name: String, port: Int) {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(name, nil, &hints, &list) == 0, let list else { return nil }
        defer { freeaddrinfo(list) }
        var found: IPSocketAddress?
        var next: UnsafeMutablePointer<addrinfo>? = list
        while let entry = next, found?.isIPv4 != true {
            if let address = entry.pointee.ai_addr, let end = IPSocketAddress(address) {
                found = end.isIPv4 ? end : found ?? end
            }
            next = entry.pointee.ai_next
        }
        guard let found else { return nil }
        self = found
        self.port = port
    }

    private init?(_ address: UnsafePointer<sockaddr>) {
        let bytes = UnsafeRawPointer(address)
        // The port stands at the same place in both forms; the host comes after it, in IPv6 behind
        // four bytes of flow label.
        let port = Int(bytes.load(fromByteOffset: 2, as: UInt16.self).bigEndian)
        switch Int32(address.pointee.sa_family) {
        case AF_INET:
            self.init(host: Array(UnsafeRawBufferPointer(start: bytes + 4, count: 4)), port: port)
        case AF_INET6:
            self.init(host: Array(UnsafeRawBufferPointer(start: bytes + 8, count: 16)), port: port)
        default: return nil
        }
    }

    /// The end that a call such as getsockname fills in; nil when the call fails.
    package init?(_ fill: (UnsafeMutablePointer<sockaddr>, inout socklen_t) -> Int32) {
        var storage = sockaddr_storage()
        let end = withUnsafeMutablePointer(to: &storage) { storage in
            storage.withMemoryRebound(to: sockaddr.self, capacity: 1) { address in
                var size = socklen_t(MemoryLayout<sockaddr_storage>.size)
                return fill(address, &size) == 0 ? IPSocketAddress(address) : nil
            }
        }
        guard let end else { return nil }
        self = end
    }

    package func withAddress<Value>(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Value) -> Value
    {
        var storage = sockaddr_storage()
        storage.ss_family = sa_family_t(self.family)
        withUnsafeMutableBytes(of: &storage) { bytes in
            bytes.storeBytes(of: UInt16(self.port).bigEndian, toByteOffset: 2, as: UInt16.self)
            let place = UnsafeMutableRawBufferPointer(rebasing: bytes[(self.isIPv4 ? 4 : 8)...])
            place.copyBytes(from: self.host)
        }
        let size = self.isIPv4 ? MemoryLayout<sockaddr_in>.size : MemoryLayout<sockaddr_in6>.size
        return withUnsafePointer(to: &storage) { storage in
            storage.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, socklen_t(size)) }
        }
    }

    package var isIPv4: Bool { self.host.count == 4 }

    package var family: Int32 { self.isIPv4 ? AF_INET : AF_INET6 }

    /// `127.0.0.1:2380`, or `[::1]:2380`.
    package var description: String {
        let host = self.hostText
        return self.isIPv4 ? "\(host):\(self.port)" : "[\(host)]:\(self.port)"
    }

    /// `127.0.0.1`, or `::1`.
    package var hostText: String {
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        inet_ntop(self.family, self.host, &text, socklen_t(text.count))
        return String(
            decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) },
            as: UTF8.self
        )
    }
}
