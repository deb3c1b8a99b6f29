import Glibc
import Platform

/// The board's listening socket.
///
/// With `links: netns`, `tern` executes itself again in the members' network, which no browser reaches.
/// The socket is therefore opened first, and inherited.
package struct BoardSocket: Sendable {
    private static let variable = "TERN_BOARD_SOCKET"

    let descriptor: Int32
    let port: Int

    /// Listens, and then calls `enterNetwork`, which may not return.
    package init(on place: BoardAddress, enterNetwork: () throws -> Void) throws {
        let descriptor =
            try Environment.get(Self.variable).flatMap { Int32($0) } ?? Self.open(place)
        setenv(Self.variable, "\(descriptor)", 1)
        try enterNetwork()
        unsetenv(Self.variable)
        var address = sockaddr_in()
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let result = withUnsafeMutablePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                getsockname(descriptor, $0, &length)
            }
        }
        guard result == 0, fcntl(descriptor, F_SETFD, FD_CLOEXEC) == 0 else {
            throw PlatformError("using", "the board's socket")
        }
        self.descriptor = descriptor
        self.port = Int(UInt16(bigEndian: address.sin_port))
    }

    private static func open(_ place: BoardAddress) throws -> Int32 {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        guard descriptor >= 0 else { throw PlatformError("opening", "the board's socket") }
        var isOn: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = place.port.bigEndian
        address.sin_addr.s_addr = inet_addr(place.host)
        let result = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard result == 0, listen(descriptor, 64) == 0 else {
            throw PlatformError("listening on", "\(place.host):\(place.port)")
        }
        return descriptor
    }
}
