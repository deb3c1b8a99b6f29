import Checkers
import Faults
import Histories
import Platform
import Reports
import Results
import ResultText
import Runs
import Simulator
import Testing
import TestSupport
import Verdicts
import Workloads

/// The checks that run beside the load, on histories of simulated clusters.
@Suite struct RunSweeperTests {
    private static func simulate(
        _ kind: WorkloadOptions.Kind,
        _ options: SwarmOptions
    ) -> SimulationResult {
        var options = options
        options.workload.kind = kind
        options.workload.ttl = 1
        options.faultPhase = 4_000_000_000
        options.operations = 200
        options.rate = 50
        return Simulation.run(options)
    }

    private static func file(of history: History) -> [UInt8] {
        var writer = HistoryWriter()
        writer.write(history)
        return writer.buffer
    }

    /// A watch delivers an event twice, which no read or write shows.
    private static func repeatEvent(in history: inout History) throws {
        let batch = try #require(
            history.watchBatches.first { $0.events.count == 1 && !$0.isFragment }
        )
        history.receive(
            process: batch.process,
            member: batch.member,
            watch: batch.watch,
            revision: batch.revision,
            events: Array(history.watchEvents[batch.events]),
            at: batch.time
        )
    }

    /// Every lease was granted for an hour, so each expiry is early.
    private static func prolongLeases(in history: inout History) {
        for index in history.leaseCalls.indices
        where history.leaseCalls[index].request.action == .grant {
            history.leaseCalls[index].answer?.ttl = 3_600
        }
    }

    @Test(.timeLimit(.minutes(1)), arguments: [WorkloadOptions.Kind.watch, .lease])
    func `a watch or lease violation is found while the file grows`(
        kind: WorkloadOptions.Kind
    ) async throws {
        var history = Self.simulate(kind, SwarmOptions(calm: 1)).history
        if kind == .watch {
            try Self.repeatEvent(in: &history)
        } else {
            Self.prolongLeases(in: &history)
        }
        let temporary = try TemporaryDirectory()
        let path = "\(temporary.path)/history.jsonl"
        try Files.writeAtomically(Self.file(of: history), to: path)
        var sweeper = RunSweeper(path: path, against: .undeclared)
        let finding = try await sweeper.run()
        #expect(finding?.name == (kind == .watch ? "watch-unique" : "lease-early-expiry"))
        withExtendedLifetime(temporary) {}
    }

    /// The restore's event reaches the file only after the restored cluster's first response.
    ///
    /// The sweeper must pass over that response, and stop at the stale read that follows.
    @Test(.timeLimit(.minutes(1)))
    func `a response that overtakes the restore event is no violation`() async throws {
        func operation(_ id: Int, _ step: String, revision: Int) -> String {
            """
            {"type":"invoke","id":\(id),"process":0,"time":\(id + 1)10,"ops":[{\(step),"key":"a"}]}
            {"type":"ok","id":\(id),"time":\(id + 1)20,"revision":\(revision),"results":[{}]}

            """
        }
        let (put, read) = (#""op":"put","value":"1""#, #""op":"range""#)
        let start =
            #"{"type":"header","version":3}"# + "\n" + operation(0, put, revision: 2)
            + operation(1, read, revision: 1)
        let rest =
            #"{"type":"event","time":150,"event":"restore","revision":"1"}"# + "\n"
            + operation(2, put, revision: 2) + operation(3, read, revision: 1)
        let temporary = try TemporaryDirectory()
        let path = "\(temporary.path)/history.jsonl"
        try Files.writeAtomically(Array(start.utf8), to: path)
        let restore = try Fault(parsing: "restore backup.db")
        var sweeper = RunSweeper(path: path, against: .undeclared) { history in
            if Files.size(path) == start.utf8.count,
                let descriptor = try? Files.openForAppending(path)
            {
                defer { Files.close(descriptor) }
                try? Files.write(Array(rest.utf8), to: descriptor, path: path)
            }
            return history.hasEvents(of: [restore]) ? history : nil
        }
        #expect(try await sweeper.run()?.witness == [2, 3])
        withExtendedLifetime(temporary) {}
    }

    @Test(arguments: [WorkloadOptions.Kind.watch, .lease, .users])
    func `no prefix of a correct history is violated`(kind: WorkloadOptions.Kind) throws {
        let result = Self.simulate(kind, SwarmOptions(drawnFrom: 3))
        try #require(result.violation == nil)
        let file = Self.file(of: result.history)
        var check = OnlineCheck(against: result.expectations)
        var reader = HistoryReader()
        let step = file.count / 25
        for start in stride(from: 0, to: file.count, by: step) {
            try reader.feed(Array(file[start..<min(start + step, file.count)]))
            #expect(check.checkOrder(reader.history) == nil)
            #expect(check.judge(reader.history).violations.first == nil)
        }
    }

    @Test func `the text lists every kind of violation`() throws {
        var history = Self.simulate(.lease, SwarmOptions(calm: 1)).history
        try Self.repeatEvent(in: &history)
        Self.prolongLeases(in: &history)
        let evaluation = RunEvaluation(of: history, against: .undeclared)
        let text = evaluation.result.lines.joined(separator: "\n")
        #expect(evaluation.outcome.violations.count >= 2)
        for finding in evaluation.outcome.violations {
            #expect(text.contains(finding.name) && text.contains(finding.detail), "\(text)")
        }
    }
}
