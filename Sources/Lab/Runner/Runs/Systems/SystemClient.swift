import Basics
import Workloads
import Experiments
import Checkers
import Clusters
import EtcdAPI
import Histories
import Launchers
import Platform
import Verdicts
import WorkloadMessages

/// Performs the requests of one connection with processes of the system's client, one for each open request.
///
/// A process that hangs, exits or gives a malformed answer is killed, and the next request starts another.
actor SystemClient: LoadGateway {
    private static let startLimit = Duration.seconds(20)
    private static let grace = Duration.milliseconds(250)

    private let plan: ProcessPlan
    private let log: MemberLog
    private let session: RunSession
    private let timeout: Duration
    private let processCount: Int
    private var isShutDown = false
    private var hasDoubted = false
    private var idle: [ClientProcess] = []
    /// The last failure to start or malformed answer, for which the system is not to blame.
    private(set) var defect: String?

    init(
        _ plan: ProcessPlan,
        log: MemberLog,
        session: RunSession,
        timeout: Duration,
        processCount: Int
    ) {
        self.processCount = processCount
        self.plan = plan
        self.log = log
        self.session = session
        self.timeout = timeout
    }

    /// Starts its processes and lets each connect, so that the time for that does not count as an outage.
    func open() async {
        await withDiscardingTaskGroup { group in
            for _ in 0..<self.processCount {
                group.addTask {
                    _ = try? await self.perform(.range(RangeRequest(key: Array("canary".utf8))))
                }
            }
        }
    }

    func shutdown() {
        self.isShutDown = true
        for process in self.idle { process.end() }
        self.idle = []
    }

    func perform(_ request: LoadRequest) async throws(LoadConnection.Failure) -> LoadResponse {
        guard
            let request = ClientRequest(
                request,
                hasSets: self.session.experiment.workload.kind == .set
            )
        else {
            throw .init(outcome: .fail, label: History.notSent + "a system has no such request")
        }
        let process = try await self.take()
        let answer: ClientAnswer
        do throws(ClientProcess.Mishap) {
            let reply = try await process.perform(request, timeout: self.timeout, grace: Self.grace)
            answer = reply.answer
            if answer.outcome == .ok {
                guard let response = request.response(to: answer) else {
                    throw .malformed(reply.line)
                }
                self.keep(process)
                return response
            }
        } catch {
            process.end()
            throw .init(outcome: .info, label: self.label(of: error, in: request))
        }
        self.keep(process)
        throw .init(
            outcome: answer.outcome == .fail ? .fail : .info,
            label: Self.label(ofError: answer.error ?? "", or: answer.outcome)
        )
    }

    func watch(_ request: WatchCreateRequest) throws(LoadConnection.Failure) -> LoadConnection.Watch
    {
        throw .init(outcome: .fail, label: History.notSent + "a system has no watches")
    }

    private func keep(_ process: ClientProcess) {
        if self.isShutDown { process.end() } else { self.idle.append(process) }
    }

    /// An idle process, or a new one that has answered `open`.
    private func take() async throws(LoadConnection.Failure) -> ClientProcess {
        while let process = self.idle.popLast() {
            if process.isRunning { return process }
            process.end()
        }
        let problem: String
        var started: ClientProcess?
        do {
            let process = try await ClientProcess(self.plan, log: self.log)
            started = process
            _ = try await process.perform(.open, timeout: Self.startLimit, grace: .zero)
            return process
        } catch let mishap as ClientProcess.Mishap {
            _ = self.label(of: mishap, in: .open)
            problem =
                switch mishap {
                case .timeout:
                    "did not answer \"open\" within \(Self.startLimit.components.seconds) s; it must flush each line"
                case .exit: "exited before it answered \"open\""
                case .malformed(let line): "answered \"open\" with \(Self.quote(line))"
                }
        } catch {
            problem = "cannot be started: \(error)"
        }
        started?.end()
        try? await Task.sleep(for: .milliseconds(200))
        self.defect = "the client \(problem)"
        throw .init(outcome: .fail, label: History.notSent + "the client \(problem)")
    }

    private func label(of mishap: ClientProcess.Mishap, in request: ClientRequest) -> String {
        switch mishap {
        case .timeout: return "timeout"
        case .exit: return "the client exited"
        case .malformed(let line):
            let words = "gave a malformed answer to \"\(request.verb)\": \(Self.quote(line))"
            if !self.hasDoubted, self.session.board.snapshot.loadStart != nil {
                self.hasDoubted = true
                self.session.recorder.doubt(.environment, "The client \(words)")
            }
            self.defect = "the client \(words)"
            return "malformed answer"
        }
    }

    private static func quote(_ line: [UInt8]) -> String {
        UnitText.comment(String(decoding: line.prefix(200), as: UTF8.self))
            + (line.count > 200 ? "…" : "")
    }

    /// The first line of an error without its numbers, because a history keeps each text once.
    private static func label(ofError text: String, or outcome: ClientAnswer.Outcome) -> String {
        let line = UnitText.comment(String(text.prefix(160).prefix { !$0.isNewline })).replacing(
            /\d+/,
            with: "N"
        )
        return line.isEmpty ? outcome.rawValue : line
    }
}
