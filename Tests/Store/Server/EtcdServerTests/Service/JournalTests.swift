import EtcdServer
import Glibc
import Platform
import TestSupport
import Testing

/// Each test runs in a process of its own, where an empty /run hides the machine's journal.
@Suite(.enabled(if: geteuid() == 0, "needs root"))
struct JournalTests {
    fileprivate static func logger() throws -> Logger {
        let start = try Startup.read(arguments: ["--log-outputs=systemd/journal"], environment: [:])
        return try Logger(try #require(start).configuration.logging)
    }

    @Test func `a journal that does not read blocks no caller, and is told what it missed`() async {
        await #expect(processExitsWith: .success) {
            alarm(60)
            try SmallDisk.mount(at: "/run", bytes: 1 << 20)
            try Files.makeDirectories("/run/systemd/journal")
            let journal = try bindDatagramSocket(at: "/run/systemd/journal/socket")
            let logger = try JournalTests.logger()
            // More than the backlog and the socket's queue hold together.
            let total = 2_000
            let padding = String(repeating: "x", count: 1_500)
            for number in 0..<total { logger.info("line \(number) \(padding)") }

            var buffer = [UInt8](repeating: 0, count: 100)
            var (received, dropped) = (0, 0)
            while received + dropped < total {
                let count = recv(journal, &buffer, 100, 0)
                let entry = String(decoding: buffer.prefix(max(count, 0)), as: UTF8.self)
                if let notice = entry.firstMatch(of: /^MESSAGE=dropped log lines .* count=(\d+)/) {
                    dropped += try #require(Int(notice.1))
                } else {
                    try #require(entry.hasPrefix("MESSAGE=line "))
                    received += 1
                }
            }
            #expect(received > 0 && dropped > 0 && received + dropped == total)
        }
    }

    @Test func `without a journal, lines go to standard error`() async {
        let result = await #expect(
            processExitsWith: .success,
            observing: [\.standardErrorContent]
        ) {
            try SmallDisk.mount(at: "/run", bytes: 1 << 20)
            try JournalTests.logger().fatal("last line")
        }
        let errors = String(decoding: result?.standardErrorContent ?? [], as: UTF8.self)
        #expect(errors.contains(#""msg":"last line""#))
    }
}
