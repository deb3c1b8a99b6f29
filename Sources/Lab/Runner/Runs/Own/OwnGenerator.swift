import Experiments
import Histories
import Launchers
import Platform
import Workloads

/// The source of a user-defined workload's requests: its first ones, and the user's generator.
///
/// If the generator fails, the load ends, and the run is Inconclusive unless it has a violation.
package actor OwnGenerator {
    /// The longest wait for the first request, for which the generator may have to compile, and for any other.
    private static let startLimit = Duration.seconds(30)
    private static let limit = Duration.seconds(5)
    /// A history searches its labels for each operation.
    private static let namesMax = 100

    nonisolated let workload: OwnWorkload
    nonisolated let seed: UInt64
    private let logPath: String
    private let recorder: RunRecorder
    private let liveState: LiveRunState
    private var process: LineProcess?
    /// The latest exchange; each waits for the one before it.
    private var turn: Task<OwnRequest?, Never>?
    private var lastOperations: [Int: OperationID] = [:]
    private var names: Set<String> = []
    private var isEnded = false
    /// The first requests that have not succeeded yet.
    private(set) var pendingFirst: ArraySlice<OwnRequest>
    /// The rest of a sentence that begins with "the generator".
    private(set) var failure: String?

    init(
        _ workload: OwnWorkload,
        seed: UInt64,
        in directory: RunDirectory,
        recorder: RunRecorder,
        liveState: LiveRunState
    ) {
        self.workload = workload
        // Every language has integers of 31 bits.
        self.seed = seed >> 33
        self.logPath = directory.file("logs/generator.log")
        self.recorder = recorder
        self.liveState = liveState
        self.pendingFirst = workload.first[...]
    }

    func completeFirst() { self.pendingFirst = self.pendingFirst.dropFirst() }

    /// The next request of a client, numbered from 1; nil if the generator has failed.
    func next(for client: Int) async -> OwnRequest? {
        let turn = Task { [previous = self.turn] in
            _ = await previous?.value
            return await self.exchange(for: client)
        }
        self.turn = turn
        return await withTaskCancellationHandler {
            await turn.value
        } onCancel: {
            Task { await self.end() }
        }
    }

    /// Notes the operation that the generator sees when it is next asked for this client.
    func note(_ operation: OperationID?, of client: Int) { self.lastOperations[client] = operation }

    func end() {
        self.isEnded = true
        self.process?.end()
    }

    private func exchange(for client: Int) async -> OwnRequest? {
        guard !self.isEnded else { return nil }
        let limit = self.process == nil ? Self.startLimit : Self.limit
        let question = self.workload.showsAnswers ? self.question(for: client) : nil
        var line: [UInt8] = []
        do {
            let process = try await self.runningProcess()
            line = try await LineProcess.within(limit) {
                if let question { try await process.write(line: question) }
                return try await process.readLine()
            }
            let request = try OwnRequest(parsing: line)
            self.names.insert(request.name)
            guard self.names.count > Self.namesMax else { return request }
            self.fail("printed more than \(Self.namesMax) different values of \"op\"")
        } catch {
            self.fail(await self.words(for: error, line: line, limit: limit))
        }
        return nil
    }

    private func question(for client: Int) -> String {
        let last = self.lastOperations[client].flatMap { id in
            self.recorder.inspect { $0.ownOperation(id) }
        }
        return "{\"client\":\(client),\"last\":\(last ?? "null")}"
    }

    private func runningProcess() async throws -> LineProcess {
        if let process = self.process { return process }
        let process = try await LineProcess(
            running: self.workload.generator(),
            variables: ["TERN_SEED": "\(self.seed)", "PYTHONUNBUFFERED": "1"],
            standardInput: self.workload.showsAnswers ? nil : .null,
            logPath: self.logPath
        )
        self.process = process
        return process
    }

    private func words(for error: any Error, line: [UInt8], limit: Duration) async -> String {
        switch error {
        case LineProcess.Failure.timeout:
            return "printed no request for \(limit.components.seconds) s"
        case LineProcess.Failure.exit:
            let words = await LineProcess.exitReason(inLog: self.logPath)
            let status = self.process?.exitStatus.map { " with \($0)" } ?? ""
            return "ended\(status) before the run did\(words)"
        case LineProcess.Failure.longLine:
            return "printed a malformed request (\(LineProcess.longLineProblem))"
        case let problem as OwnRequest.Problem:
            return "printed a malformed request (\(problem)): \(LineProcess.quote(line))"
        default: return "cannot be started: \(error)"
        }
    }

    private func fail(_ words: String) {
        // The lab itself may have ended it.
        guard !self.isEnded else { return }
        self.failure = words
        self.end()
        self.recorder.doubt(.generator, "The generator \(words).")
        self.liveState.stopLoad()
    }
}

extension WorkloadOperation {
    /// The label is the request's name, unless the lab sends it.
    init(_ request: OwnRequest, label: String? = nil, symbols: inout SymbolTable) {
        self.init(label ?? request.name, .values([request.step(symbols: &symbols)]))
    }
}
