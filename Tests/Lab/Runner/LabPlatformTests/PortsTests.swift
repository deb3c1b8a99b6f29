import Glibc
import LabPlatform
import Platform
import TestSupport
import Testing

@Suite struct `Listening ports` {
    @Test func `A port that is listened on leads to the process that does`() async throws {
        let port = try #require(try Ports.free(1).first)
        let listener = try LoopbackListener(port: port)
        #expect(SocketTable.listener(onPort: port)?.pid == getpid())
        #expect(!Ports.isFree(port))
        listener.close()
        // Not at once: a child that another test is forking may hold a copy for a moment.
        #expect(try await eventually { Ports.isFree(port) })
    }

    @Test func `Free ports lie below those of outgoing connections`() throws {
        let ports = try Ports.free(20)
        #expect(Set(ports).count == 20)
        #expect(ports.allSatisfy { $0 < 32_768 && Ports.isFree($0) })
    }
}

struct LoopbackListener {
    private let descriptor: Int32

    init(port: Int) throws {
        self.descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        var yes: Int32 = 1
        setsockopt(self.descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(4))
        guard Self.withAddress(port, { Glibc.bind(self.descriptor, $0, $1) }) == 0,
            listen(self.descriptor, 4) == 0
        else { throw PlatformError("listening on", "\(port)") }
    }

    func close() {
        Glibc.close(self.descriptor)
    }

    private static func withAddress(
        _ port: Int,
        _ body: (UnsafePointer<sockaddr>, socklen_t) -> Int32
    ) -> Int32 {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        return withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                body($0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
    }
}
