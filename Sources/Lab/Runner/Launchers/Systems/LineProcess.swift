import Basics
package import Disks
import Glibc
import Histories
package import Platform

/// A program of the user with which the lab exchanges lines.
package actor LineProcess {
    package enum Failure: Error {
        case timeout
        /// It has closed its input or its output.
        case exit
        /// The start of a line that is too long.
        case longLine([UInt8])
    }

    package static let longLineProblem = "a line may have at most 16 MiB"
    private static let lineBytesMax = 16 << 20

    private let child: ChildProcess
    private let input: Int32
    private let output: Int32
    /// Nil if the output is read only on demand.
    private let chunks: AsyncStream<[UInt8]>?
    private var buffer: [UInt8] = []

    /// Starts it with its error output in a log.
    ///
    /// Unless it `readsAhead`, a program that prints faster than the lab asks waits for its pipe. It reads
    /// what `write` sends, unless `standardInput` is something else.
    package init(
        _ plan: ProcessPlan,
        log: MemberLog,
        readsAhead: Bool = false,
        standardInput: ProcessPlan.Stream? = nil,
        outsideSyncs: OutsideSyncs? = nil
    ) async throws {
        let (input, output, errors) = (try Pipe.open(), try Pipe.open(), try log.openInput())
        defer { for end in [input.read, output.write, errors] { Files.close(end) } }
        var plan = plan
        plan.standardInput = standardInput ?? .descriptor(input.read)
        plan.standardOutput = .descriptor(output.write)
        plan.standardError = .descriptor(errors)
        _ = fcntl(input.write, F_SETFL, O_NONBLOCK)
        do { self.child = try await OutsideSyncs.start(plan, watchedBy: outsideSyncs) } catch {
            for end in [input.write, output.read] { Files.close(end) }
            throw error
        }
        self.chunks = readsAhead ? CapturedCommand.chunks(from: output.read) : nil
        self.input = input.write
        self.output = output.read
    }

    deinit {
        Files.close(self.input)
        // The stream closes its descriptor itself.
        if self.chunks == nil { Files.close(self.output) }
        if self.exitStatus == nil { self.end() }
    }

    /// Nil while it runs.
    package nonisolated var exitStatus: ProcessExit? { self.child.exitStatus }

    /// Kills it with its children.
    package nonisolated func end() { self.child.signalGroup(SIGKILL) }

    /// Runs an exchange, and cancels it when the time is over.
    ///
    /// - Throws: `Failure.timeout` in that case, and after a cancellation.
    package static func within<Value: Sendable>(
        _ limit: Duration,
        _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let exchange = Task { try await body() }
        let timer = Task {
            try await Task.sleep(for: limit)
            exchange.cancel()
        }
        defer { timer.cancel() }
        do {
            return try await withTaskCancellationHandler {
                try await exchange.value
            } onCancel: {
                exchange.cancel()
            }
        } catch is CancellationError {
            throw Failure.timeout
        }
    }

    /// The start of a line for a message, or why it is no text.
    package static func quote(_ line: [UInt8]) -> String {
        do { _ = try TextDecoder.line(line[...]) } catch { return error.description }
        let start = String(decoding: line.prefix(200), as: UTF8.self).escapingControls
        return line.count > 200 ? "\(start)…" : start
    }

    package func write(line: String) async throws {
        var rest = (Array(line.utf8) + [10])[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(self.input, $0.baseAddress, $0.count) }
            guard count > 0 || errno == EAGAIN || errno == EINTR else { throw Failure.exit }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else {
                try await Task.sleep(for: .milliseconds(1))
            }
        }
    }

    /// The next line that is not blank.
    ///
    /// With `mayLackEnd`, the last line of the output counts without its line end.
    package func readLine(mayLackEnd: Bool = false) async throws -> [UInt8] {
        var searched = 0
        while true {
            try Task.checkCancellation()
            if let end = self.buffer[searched...].firstIndex(of: 10) {
                // The caller refuses a line that is no text, and `quote` gives the cause.
                let line =
                    (try? TextDecoder.line(self.buffer[..<end])) ?? Array(self.buffer[..<end])
                self.buffer.removeFirst(end + 1)
                searched = 0
                if line.contains(where: { $0 > 32 }) { return line }
                continue
            }
            guard self.buffer.count < Self.lineBytesMax else { throw Failure.longLine(self.buffer) }
            let chunk = await self.readChunk()
            try Task.checkCancellation()
            guard !chunk.isEmpty || mayLackEnd && !self.buffer.isEmpty else { throw Failure.exit }
            searched = self.buffer.count
            self.buffer += chunk.isEmpty ? [10] : chunk
        }
    }

    /// Empty at the end of the output.
    private func readChunk() async -> [UInt8] {
        if let chunks = self.chunks { return await chunks.first { _ in true } ?? [] }
        let (chunks, continuation) = AsyncStream.makeStream(of: [UInt8].self)
        let copy = fcntl(self.output, F_DUPFD_CLOEXEC, 0)
        guard copy >= 0 else { return [] }
        Poller.shared.watch(copy) { descriptor in
            continuation.yield(Files.readSome(descriptor))
            return .close
        }
        return await chunks.first { _ in true } ?? []
    }
}
