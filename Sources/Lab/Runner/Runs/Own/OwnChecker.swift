package import ClusterModel
import Faults
import Foundation
import Glibc
package import Histories
package import LabEvents
import LabPlatform
import Launchers
import Platform
import Workloads

/// Runs the user's checker on the operations of a user-defined workload.
package struct OwnChecker: Sendable {
    private let program: Service
    private let timeout: Duration

    package init(_ program: Service, timeout: Duration) {
        self.program = program
        self.timeout = timeout
    }

    /// The events with its findings; it leaves `operations.jsonl` and `logs/checker.log` in a directory.
    package func events(for history: History, in directory: String) async throws -> [any RunEvent] {
        var (properties, failure) = try await self.check(history, in: directory)
        if failure == nil, properties.contains(where: { $0.finding == .violated }) {
            let blind = try await Self.withScratchDirectory {
                try await self.check(history, hidingOutcomes: true, in: $0)
            }
            // It may write files anywhere, and those must describe the real outcomes.
            _ = try await Self.withScratchDirectory { try await self.check(history, in: $0) }
            let names = blind.properties.filter { $0.finding == .violated }.map(\.name)
            for index in properties.indices where properties[index].finding == .violated {
                properties[index].needsNoAnswer = names.contains(properties[index].name)
            }
        }
        return properties + [CheckerEvent(failure: failure)]
    }

    /// The history with the findings of a shell command in place of the recorded ones.
    ///
    /// The user waits for this checker, and can interrupt it, so it may take a day.
    package static func judging(_ history: History, with command: String) async throws -> History {
        var program = Service()
        program.command = ["/bin/sh", "-c", command]
        let events = try await Self.withScratchDirectory {
            try await Self(program, timeout: .seconds(86_400)).events(for: history, in: $0)
        }
        var history = history
        let time = history.events.last?.time ?? 0
        history.events.removeAll {
            [PropertyEvent.eventName, CheckerEvent.eventName].contains($0.name)
        }
        history.events += events.map { $0.event(at: time) }
        return history
    }

    private static func withScratchDirectory<Value>(
        _ body: (String) async throws -> Value
    ) async throws -> Value {
        var template = Array("\(NSTemporaryDirectory())/tern-checker-XXXXXX".utf8CString)
        guard let path = mkdtemp(&template).map({ String(cString: $0) }) else {
            throw PlatformError("creating", "a directory in \(NSTemporaryDirectory())")
        }
        defer { try? Files.remove(path) }
        return try await body(path)
    }

    private func check(
        _ history: History,
        hidingOutcomes: Bool = false,
        in directory: String
    ) async throws -> (properties: [PropertyEvent], failure: String?) {
        let (inputPath, logPath) = (
            "\(directory)/operations.jsonl", "\(directory)/logs/checker.log"
        )
        var text: [UInt8] = []
        // The final answers cannot show the requests that the lab sent after them.
        let last = history.operations.lastIndex { history.labLabel(of: $0) == History.finalLabel }
        for id in history.operations.indices where id <= last ?? .max {
            guard let line = history.ownOperation(id, hidingOutcome: hidingOutcomes) else {
                continue
            }
            text += "\(line)\n".utf8
        }
        try Files.writeAtomically(text, to: inputPath)
        let input = open(inputPath, O_RDONLY | O_CLOEXEC)
        guard input >= 0 else { throw PlatformError("opening", inputPath) }
        defer { close(input) }
        let process: LineProcess
        do {
            process = try await LineProcess(
                running: self.program,
                standardInput: .descriptor(input),
                logPath: logPath
            )
        } catch { return ([], "cannot be started: \(error)") }
        defer { process.end() }
        // A child that it leaves behind would keep its output open.
        let reaper = Task {
            if await pollUntil(within: self.timeout, { process.exitStatus != nil }) {
                process.end()
            }
        }
        defer { reaper.cancel() }
        let (output, failure) = try await LineProcess.within(self.timeout) {
            await self.findings(of: process, about: history)
        }
        try Task.checkCancellation()
        guard let failure else { return (output.properties, nil) }
        return (output.properties, failure + (await LineProcess.exitReason(inLog: logPath)))
    }

    /// Reads to the end of the process, or until the task is cancelled.
    private func findings(
        of process: LineProcess,
        about history: History
    ) async -> (CheckerOutput, failure: String?) {
        var output = CheckerOutput()
        var line: [UInt8] = []
        do {
            while true {
                line = try await process.readLine(mayLackEnd: true)
                try output.add(line, about: history)
            }
        } catch let problem as CheckerOutput.Problem {
            return (output, "printed a malformed result (\(problem)): \(LineProcess.quote(line))")
        } catch LineProcess.Failure.longLine {
            return (output, "printed a malformed result (\(LineProcess.longLineProblem))")
        } catch {
            await pollUntil(within: self.timeout) { process.exitStatus != nil }
        }
        guard !Task.isCancelled, let status = process.exitStatus else {
            return (output, "did not finish within \(SpanText.whole(self.timeout))")
        }
        return (output, status == .exited(0) ? nil : "ended with \(status) instead of 0")
    }
}
