import Glibc

package struct InterfaceAddress: Hashable, Sendable {
    package let interface: String
    /// The address, without an interface behind a percent sign.
    package let address: String
    package var isIPv6: Bool { self.address.contains(":") }

    /// All of them, in the kernel's order.
    package static func all() -> [InterfaceAddress] {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else { return [] }
        defer { freeifaddrs(list) }
        var addresses: [InterfaceAddress] = []
        var next = list
        while let entry = next {
            if let address = entry.pointee.ifa_addr, let text = Self.text(of: address) {
                let interface = String(cString: entry.pointee.ifa_name)
                addresses.append(InterfaceAddress(interface: interface, address: text))
            }
            next = entry.pointee.ifa_next
        }
        return addresses
    }

    private static func text(of address: UnsafeMutablePointer<sockaddr>) -> String? {
        let length: socklen_t
        switch Int32(address.pointee.sa_family) {
        case AF_INET: length = socklen_t(MemoryLayout<sockaddr_in>.size)
        case AF_INET6: length = socklen_t(MemoryLayout<sockaddr_in6>.size)
        default: return nil
        }
        var buffer = [CChar](repeating: 0, count: Int(NI_MAXHOST))
        let result = getnameinfo(
            address,
            length,
            &buffer,
            socklen_t(buffer.count),
            nil,
            0,
            NI_NUMERICHOST
        )
        guard result == 0 else { return nil }
        let bytes = buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:))
        return String(decoding: bytes, as: UTF8.self).split(separator: "%").first.map(String.init)
    }
}
