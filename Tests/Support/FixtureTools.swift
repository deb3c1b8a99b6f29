import Foundation
import LabPlatform
import Platform

package enum ToolLookup {
    package static func etcd() throws -> String {
        try Self.find("etcd", override: "TERN_ETCD")
    }

    /// The etcdctl that belongs to `etcd()`.
    package static func etcdctl() throws -> String {
        let beside = URL(fileURLWithPath: try Self.etcd()).deletingLastPathComponent()
            .appendingPathComponent("etcdctl").path
        if FileManager.default.isExecutableFile(atPath: beside) { return beside }
        return try Self.find("etcdctl", override: "TERN_ETCDCTL")
    }

    /// `override` in the environment, then PATH, then what `scripts/prepare` unpacked.
    package static func find(_ name: String, override: String) throws -> String {
        let environment = ProcessInfo.processInfo.environment
        if let explicit = environment[override], !explicit.isEmpty { return explicit }
        let home = environment["HOME"] ?? "/root"
        let cache = environment["XDG_CACHE_HOME"].flatMap { $0.isEmpty ? nil : $0 }
        let path = (environment["PATH"] ?? "").split(separator: ":").map(String.init)
        let places =
            path
            + ["etcd/usr/bin", "kubernetes/bin"].map { "\(cache ?? "\(home)/.cache")/tern/\($0)" }
        for place in places where FileManager.default.isExecutableFile(atPath: "\(place)/\(name)") {
            return "\(place)/\(name)"
        }
        throw FixtureError("\(name) not found: run scripts/prepare")
    }
}

/// Free ports on loopback, also for tests whose target imports no `Platform`.
package enum FreePorts {
    package static func pick(_ count: Int) throws -> [Int] { try Ports.free(count) }
}

/// Asks etcd's `/health` whether the member has a leader and answers.
enum HealthProbe {
    /// Blocks a thread of its own for at most five seconds of silence.
    static func isHealthy(port: Int) async -> Bool {
        await withCheckedContinuation { continuation in
            Thread.detachNewThread { continuation.resume(returning: Self.ask(port: port)) }
        }
    }

    private static func ask(port: Int) -> Bool {
        let request = Array("GET /health HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n".utf8)
        let answer = PlainExchange.ask(port: port, request, silenceMax: .seconds(5)) ?? []
        return String(decoding: answer, as: UTF8.self).contains(#""health":"true""#)
    }
}

/// Bytes to a port on loopback, and what comes back.
package enum PlainExchange {
    /// Sends bytes on a connection of their own and reads until the other side ends it.
    ///
    /// - Parameters:
    ///   - port: The port on 127.0.0.1.
    ///   - bytes: What to send.
    ///   - endsSending: Whether to say that nothing more will come.
    ///   - silenceMax: For how long nothing may come until the other side is given up.
    ///   - isWhole: Whether what has come is all, though the connection stands.
    /// - Returns: What came; nil when nobody listens.
    package static func ask(
        port: Int,
        _ bytes: [UInt8],
        endsSending: Bool = false,
        silenceMax: Duration = .seconds(60),
        isWhole: ([UInt8]) -> Bool = { _ in false }
    ) -> [UInt8]? {
        Self.exchange(AF_INET, loopback(port: port), bytes, endsSending, silenceMax, isWhole)
    }

    /// The same with a Unix socket, whose path has to be short.
    package static func ask(
        path: String,
        _ bytes: [UInt8],
        silenceMax: Duration = .seconds(60)
    ) -> [UInt8]? {
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8.prefix(107)) }
        return Self.exchange(AF_UNIX, address, bytes, true, silenceMax) { _ in false }
    }

    private static func exchange<Address>(
        _ family: Int32,
        _ address: Address,
        _ bytes: [UInt8],
        _ endsSending: Bool,
        _ silenceMax: Duration,
        _ isWhole: ([UInt8]) -> Bool
    ) -> [UInt8]? {
        let descriptor = socket(family, Int32(SOCK_STREAM.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        let (seconds, attoseconds) = silenceMax.components
        var patience = timeval(
            tv_sec: Int(seconds),
            tv_usec: Int(attoseconds / 1_000_000_000_000)
        )
        let size = socklen_t(MemoryLayout<timeval>.size)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &patience, size)
        setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &patience, size)
        let length = socklen_t(MemoryLayout<Address>.size)
        let connected = withUnsafePointer(to: address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, length) == 0
            }
        }
        guard connected else { return nil }
        var sent = 0
        while sent < bytes.count {
            let count = send(
                descriptor,
                Array(bytes[sent...]),
                bytes.count - sent,
                Int32(MSG_NOSIGNAL)
            )
            // The other side may have heard enough.
            guard count > 0 else { break }
            sent += count
        }
        if endsSending { shutdown(descriptor, Int32(SHUT_WR)) }
        return Self.answer(descriptor, isWhole)
    }

    private static func answer(_ descriptor: Int32, _ isWhole: ([UInt8]) -> Bool) -> [UInt8] {
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 4096)
        while bytes.count < 1 << 20, !isWhole(bytes) {
            let count = recv(descriptor, &chunk, chunk.count, 0)
            guard count > 0 else { break }
            bytes += chunk[0..<count]
        }
        return bytes
    }
}

private func loopback(port: Int) -> sockaddr_in {
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = UInt16(port).bigEndian
    address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    return address
}
