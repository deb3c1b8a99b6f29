import Basics
import ClusterModel
import Glibc
import Platform

/// What tells this machine from others, for deciding which members run here.
package struct Machine: Sendable, Hashable {
    package var hostName: String
    /// The addresses of its interfaces.
    package var addresses: [String]

    package init(hostName: String, addresses: [String]) {
        self.hostName = hostName
        self.addresses = addresses
    }

    package static func current() -> Machine {
        Machine(
            hostName: Self.currentHostName(),
            addresses: InterfaceAddress.all().map(\.address)
        )
    }

    /// Whether `host` is this machine.
    ///
    /// Names are not looked up: that would contact somebody.
    package func isReached(by host: String) -> Bool {
        MemberURL.isLoopback(host) || host == self.hostName || self.addresses.contains(host)
    }

    /// How many open files a process started from here may be allowed at most.
    package static func openFilesMax() -> Int {
        var limit = rlimit()
        guard getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 else {
            return 1024
        }
        return Int(clamping: limit.rlim_max)
    }

    private static func currentHostName() -> String {
        var buffer = [CChar](repeating: 0, count: 256)
        guard gethostname(&buffer, buffer.count - 1) == 0 else { return "localhost" }
        return String(
            decoding: buffer.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)),
            as: UTF8.self
        )
    }
}
