import Disks
import Basics
import LabEvents
import Workloads
import Experiments
import Histories
import Launchers
import Platform
import Verdicts

/// Performs the requests of one connection with processes of the system's client, one for each open request.
///
/// A process that hangs, exits or gives a malformed answer is killed, and the next request starts another.
actor SystemClient: ValueClient {
    /// Its variables follow the roster.
    private let plan: @Sendable () -> ProcessPlan
    /// The name of the member with this name or address.
    private let findMember: @Sendable (String) -> String?
    private let log: MemberLog
    private let outsideSyncs: OutsideSyncs?
    private let errors: ErrorLabels
    private let session: RunSession
    private var timeout: Duration
    private let processCount: Int
    private var isShutDown = false
    private var hasDoubted = false
    private var idle: [ClientProcess] = []
    /// The last failure to start or malformed answer, for which the system is not to blame.
    private(set) var defect: String?

    init(
        _ plan: @escaping @Sendable () -> ProcessPlan,
        findMember: @escaping @Sendable (String) -> String?,
        log: MemberLog,
        outsideSyncs: OutsideSyncs?,
        errors: ErrorLabels,
        session: RunSession,
        timeout: Duration,
        processCount: Int
    ) {
        self.processCount = processCount
        self.plan = plan
        self.findMember = findMember
        self.log = log
        self.outsideSyncs = outsideSyncs
        self.errors = errors
        self.session = session
        self.timeout = timeout
    }

    /// Starts its processes and lets each connect, so that the time for that does not count as an outage.
    func open() async {
        await withDiscardingTaskGroup { group in
            for _ in 0..<self.processCount {
                group.addTask { await self.startProcess() }
            }
        }
    }

    private func startProcess() async {
        // The client of a user-defined workload knows no request that the lab could make up.
        if self.session.generator == nil {
            try? await self.probe { model, symbols in model.read(symbols.intern("canary")) }
        } else if let process = try? await self.take(for: nil) {
            self.keep(process)
        }
    }

    func shutdown() {
        self.isShutDown = true
        for process in self.idle { process.end() }
        self.idle = []
    }

    /// Performs a request that the history does not record.
    func probe(
        _ request: @Sendable (any DataModel, inout SymbolTable) -> WorkloadOperation.Request
    ) async throws(LoadConnection.Failure) {
        var symbols = SymbolTable()
        let request = request(self.session.experiment.model, &symbols)
        guard let message = ValueMessage(request, symbols: symbols) else {
            preconditionFailure("a client program cannot perform \(request)")
        }
        _ = try await self.perform(message, as: nil)
    }

    func perform(
        _ message: ValueMessage,
        as id: OperationID?
    ) async throws(LoadConnection.Failure) -> ValueReply {
        let message = message.prefixingKeys(with: self.session.keyPrefix)
        let request = ClientRequest(message)
        let process = try await self.take(for: id)
        guard await process.accepts(request) else {
            self.keep(process)
            self.noteDefect(
                "does not list \"\(request.name)\", which this workload needs, under \"operations\" in its answer to \"open\""
            )
            throw .init(outcome: .fail, label: History.notSent + "undeclared operation")
        }
        let start = ContinuousClock.now
        defer { self.extendTimeout(after: message, took: ContinuousClock.now - start) }
        let answer: ClientAnswer
        do throws(ClientProcess.Mishap) {
            answer = try await process.perform(request, timeout: self.timeout)
            if let id { self.recordSource(of: answer, to: id, declared: await process.fields) }
            if answer.outcome == .ok {
                let reply = try answer.reply(to: message)
                self.keep(process)
                return reply
            }
        } catch {
            process.end()
            throw .init(outcome: .info, label: self.label(of: error, in: request.name))
        }
        // It may have failed because it lacks the address of a new member.
        let isCurrent = process.environment == self.plan().environment
        if isCurrent { self.keep(process) } else { process.end() }
        let label = self.errors.label(of: answer.error, keys: message.steps.map(\.key))
        if message.isTransaction || message.ownRequest != nil, answer.isConflict {
            throw .init(
                outcome: .fail,
                label: History.aborted + (label.isEmpty ? "" : ": \(label)")
            )
        }
        throw .init(
            outcome: answer.outcome == .fail ? .fail : .info,
            label: label.isEmpty ? answer.outcome.rawValue : label
        )
    }

    /// A final read returns all the data of a run, so one that has used up its time gets twice as much.
    private func extendTimeout(after message: ValueMessage, took time: Duration) {
        guard time > self.timeout * 0.9, self.timeout < .seconds(30), self.session.generator == nil,
            !message.steps.contains(where: \.verb.isWrite),
            self.session.liveState.snapshot.phase == .final
        else { return }
        self.timeout *= 2
    }

    private func recordSource(of answer: ClientAnswer, to id: OperationID, declared: [String]) {
        let name = declared.contains("member") ? answer.text(of: "member") : nil
        var note = declared.contains("note") ? answer.text(of: "note") : nil
        let member = name.flatMap(self.findMember)
        if let name, member == nil {
            note = ["unknown member \(name)", note].compactMap(\.self).joined(separator: "; ")
        }
        guard member != nil || note != nil else { return }
        self.session.recorder.record(AnswerSource(of: id, member: member, note: note))
    }

    private func keep(_ process: ClientProcess) {
        if self.isShutDown { process.end() } else { self.idle.append(process) }
    }

    /// An idle process, or a new one that has answered `open`.
    private func take(
        for operation: OperationID?
    ) async throws(LoadConnection.Failure) -> ClientProcess {
        while let process = self.idle.popLast() {
            if process.isRunning { return process }
            process.end()
        }
        let problem: String
        var started: ClientProcess?
        do {
            let process = try await ClientProcess(
                self.plan(),
                log: self.log,
                outsideSyncs: self.outsideSyncs
            )
            started = process
            try await process.open(settings: self.session.experiment.settings)
            if let operation {
                self.session.recorder.record(ClientStartEvent(operation: operation))
            }
            return process
        } catch let mishap as ClientProcess.Mishap {
            _ = self.label(of: mishap, in: "open")
            problem = mishap.text(during: "open")
        } catch {
            problem = "cannot be started: \(error)"
        }
        started?.end()
        try? await Task.sleep(for: .milliseconds(200))
        self.defect = "the client \(problem)"
        throw .init(outcome: .fail, label: History.notSent + "the client \(problem)")
    }

    private func label(of mishap: ClientProcess.Mishap, in operation: String) -> String {
        switch mishap {
        case .timeout: return "timeout"
        case .exit: return "the client exited"
        case .malformed:
            self.noteDefect(mishap.text(during: operation))
            return "malformed answer"
        }
    }

    /// A defect during the load makes the run Inconclusive.
    private func noteDefect(_ words: String) {
        if !self.hasDoubted, self.session.liveState.snapshot.loadStart != nil {
            self.hasDoubted = true
            self.session.recorder.doubt(.environment, "The client \(words)")
        }
        self.defect = "the client \(words)"
    }
}
