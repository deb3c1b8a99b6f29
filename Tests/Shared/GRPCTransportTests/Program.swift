import Foundation
import Platform
import TestSupport

/// A program that acts as the peer in a test, and does not outlive the test process.
///
/// Its output goes to a file, which is complete as soon as the program has exited. Do not use a
/// pipe with `readabilityHandler`: on Linux, the handler sometimes misses the end of the pipe.
final class Program: Sendable {
    private let process: ChildProcess
    private let directory: TemporaryDirectory

    init(_ path: String, _ arguments: [String]) async throws {
        self.directory = try TemporaryDirectory()
        let file = URL(fileURLWithPath: "\(self.directory.path)/output")
        try Data().write(to: file)
        let output = try FileHandle(forWritingTo: file)
        defer { try? output.close() }
        var plan = ProcessPlan(path, arguments)
        plan.standardOutput = .descriptor(output.fileDescriptor)
        plan.standardError = plan.standardOutput
        self.process = try await ChildProcess.start(plan)
    }

    deinit { self.kill() }

    /// Everything printed so far.
    var text: String {
        let output = FileManager.default.contents(atPath: "\(self.directory.path)/output")
        return String(decoding: output ?? Data(), as: UTF8.self)
    }

    func kill() { self.process.signal(SIGKILL) }

    /// Waits for a line that starts with `prefix` and returns what follows it.
    func line(_ prefix: String, within limit: Duration = .seconds(60)) async throws -> String {
        var found: String?
        _ = try await eventually(within: limit) {
            let isRunning = self.process.exitStatus == nil
            let text = self.text
            // The last line may be there in part.
            let end = isRunning ? text.lastIndex(of: "\n") ?? text.startIndex : text.endIndex
            found = text[..<end].split(separator: "\n").first { $0.hasPrefix(prefix) }
                .map { String($0.dropFirst(prefix.count)) }
            return found != nil || !isRunning
        }
        guard let found else { throw ProgramError("no line \"\(prefix)…\" in: \(self.text)") }
        return found
    }

    func exitStatus(within limit: Duration = .seconds(60)) async throws -> Int32 {
        _ = try await eventually(within: limit) { self.process.exitStatus != nil }
        switch self.process.exitStatus {
        case .exited(let status): return status
        case .signaled(let number): throw ProgramError("ended by signal \(number): \(self.text)")
        case nil:
            self.kill()
            throw ProgramError("still running after \(limit): \(self.text)")
        }
    }
}

struct ProgramError: Error, CustomStringConvertible {
    var description: String
    init(_ description: String) { self.description = description }
}

enum Peers {
    /// A Python that has grpcio.
    static func python() throws -> String {
        let environment = ProcessInfo.processInfo.environment
        let home = environment["HOME"] ?? "/root"
        let cache = environment["XDG_CACHE_HOME"].flatMap { $0.isEmpty ? nil : $0 }
        let path = "\(cache ?? "\(home)/.cache")/tern/venv/bin/python"
        guard FileManager.default.isExecutableFile(atPath: path) else {
            throw ProgramError("no Python with grpcio at \(path): run scripts/prepare")
        }
        return path
    }

    /// A program of Debian's, such as h2load.
    static func tool(_ name: String) throws -> String {
        let path = "/usr/bin/\(name)"
        guard FileManager.default.isExecutableFile(atPath: path) else {
            throw ProgramError("no \(name) in /usr/bin: run scripts/prepare")
        }
        return path
    }
}
