import CTracing
package import Foundation
import LabPlatform
package import Platform

/// A child of the lab, as `/proc` exposes its threads and memory.
package struct TracedProcess: Sendable {
    package let pid: Int32

    package init(_ process: ProcessIdentity) {
        self.pid = process.pid
    }

    /// The process of one of its threads; `pid` is then that thread's.
    package init(thread: Int32) {
        self.pid = thread
    }

    /// The reason why this machine allows neither breakpoints nor clock faults; nil if there is none.
    package static var obstacle: String? {
        #if arch(x86_64)
        self.isPermitted
            ? nil
            : "kernel.yama.ptrace_scope forbids tracing the members; set it to 1 with sysctl, \(Confinement.asRoot)"
        #else
        "clock faults and crash points in functions need x86-64"
        #endif
    }

    /// The reason why a trial breakpoint failed; nil if it was set.
    package static let breakpointObstacle: String? = {
        if let obstacle = Self.obstacle { return obstacle }
        let code = tern_trace_check()
        // A failed fork says nothing about ptrace.
        guard ![0, EAGAIN, ENOMEM].contains(code) else { return nil }
        return
            "ptrace cannot set a breakpoint (\(String(cString: strerror(code)))); allow it in the container's or service's seccomp profile"
    }()

    /// Whether Yama lets this process trace its children.
    package static var isPermitted: Bool {
        let scope = (try? Files.readText("/proc/sys/kernel/yama/ptrace_scope"))?.first
        return scope != "3" && (scope != "2" || Confinement.has(.sysPtrace))
    }

    func path(_ name: String) -> String { "/proc/\(self.pid)/\(name)" }

    var threads: [Int32] { ((try? Files.list(self.path("task"))) ?? []).compactMap { Int32($0) } }

    /// Sends SIGSTOP to each thread.
    ///
    /// The kernel may assign a signal for the whole process to a thread whose call a fault holds.
    package func stopThreads() {
        for thread in self.threads { tern_stop_thread(self.pid, thread) }
    }

    /// Whether a thread of the stopped process will resume within these addresses, or still runs.
    func hasThread(in code: Range<Int>) -> Bool {
        self.threads.contains { thread in
            // The last word is the program counter, or "running".
            let text = try? Files.readText(self.path("task/\(thread)/syscall"))
            guard let word = text?.split(whereSeparator: \.isWhitespace).last else { return false }
            return Int(word.dropFirst(2), radix: 16).map(code.contains) ?? true
        }
    }

    /// Whether a Go function begins with a stack check against the goroutine in r14.
    ///
    /// Small leaf functions have none, and Go 1.16 keeps the goroutine elsewhere.
    package func isPreemptible(at address: Int) -> Bool {
        guard let code = try? [UInt8](self.read(address..<address + 16)) else { return false }
        let compareR12: [UInt8] = [0x4D, 0x3B, 0x66, 0x10]
        return switch Array(code.prefix(4)) {
        // cmp rsp, [r14+16]
        case [0x49, 0x3B, 0x66, 0x10]: true
        // lea r12, [rsp-frame] with an offset of one byte or of four; cmp r12, [r14+16]
        case [0x4C, 0x8D, 0x64, 0x24]: code[5...].starts(with: compareR12)
        case [0x4C, 0x8D, 0xA4, 0x24]: code[8...].starts(with: compareR12)
        // mov r12, rsp; sub r12, frame: the check of a frame that may wrap around
        case [0x49, 0x89, 0xE4, 0x49]: code[4...].starts(with: [0x81, 0xEC])
        default: false
        }
    }

    /// The first mapping with this name, such as `[vdso]`.
    func mapping(named name: String) throws -> Range<Int> {
        let lines = try Files.readText(self.path("maps")).split(separator: "\n")
        let ends = lines.first { $0.hasSuffix(name) }?.prefix { $0 != " " }.split(separator: "-")
        guard let ends = ends?.compactMap({ Int($0, radix: 16) }), ends.count == 2 else {
            throw PlatformError("reading", self.path("maps"), reason: "\(name) is not mapped")
        }
        return ends[0]..<ends[1]
    }

    /// A field of the file `status`, such as `Tgid`; nil if the thread has ended.
    package func status(_ field: String) -> Substring? {
        let lines = (try? Files.readText(self.path("status")))?.split(separator: "\n")
        return lines?.first { $0.hasPrefix("\(field):") }?.split(separator: "\t").last
    }

    /// The ID of its process, also if `pid` is that of another thread; nil if the thread has ended.
    package var processID: Int32? { self.status("Tgid").flatMap { Int32($0) } }

    /// Whether its program was built with Go.
    package var isGo: Bool {
        let file = URL(filePath: self.path("exe"))
        guard let data = try? Data(contentsOf: file, options: .alwaysMapped) else { return false }
        return (try? ELFImage(data: data).sections(endingIn: ".go.buildinfo"))?.isEmpty == false
    }

    /// Whether its program or one of its libraries contains this text; it reads those files.
    package func hasCode(containing text: String) -> Bool {
        let lines = ((try? Files.readText(self.path("maps"))) ?? "").split(separator: "\n")
        return lines.contains { line in
            guard line.contains(" r-xp "), let start = line.firstIndex(of: "/") else {
                return false
            }
            let file = URL(filePath: self.path("root") + String(line[start...]))
            let data = try? Data(contentsOf: file, options: .alwaysMapped)
            return data?.range(of: Data(text.utf8)) != nil
        }
    }

    /// Reads its memory, or another of its files in `/proc`.
    package func read(_ range: Range<Int>, of file: String = "mem") throws -> Data {
        var bytes = [UInt8](repeating: 0, count: range.count)
        try self.withFile(file, "reading", O_RDONLY) {
            pread($0, &bytes, range.count, range.lowerBound) == range.count
        }
        return Data(bytes)
    }

    /// Writes also to read-only pages, which then become private to the process.
    package func write(_ bytes: Data, at address: Int) throws {
        try self.withFile("mem", "writing", O_RDWR) {
            pwrite($0, [UInt8](bytes), bytes.count, address) == bytes.count
        }
    }

    private func withFile(
        _ name: String,
        _ operation: String,
        _ mode: Int32,
        _ body: (Int32) -> Bool
    ) throws {
        let path = self.path(name)
        let descriptor = open(path, mode | O_CLOEXEC)
        defer { if descriptor >= 0 { close(descriptor) } }
        guard descriptor >= 0, body(descriptor) else { throw PlatformError(operation, path) }
    }
}
