import Experiments
import ClusterCommands
import Faults
import Foundation
import Histories
import Platform
import Runs
import TestSupport
import Testing
import Timelines

/// The lab's election times on real etcd processes, beside etcd's own log.
@Suite struct RunElectionTests {
    private static let millisecond: Int64 = 1_000_000

    private static let cluster = """
        apiVersion: tern/v1
        kind: Cluster
        name: slow
        members: 3
        store:
          kind: etcd
          flags: {election-timeout: 2000, initial-election-tick-advance: false, logger: zap}
        """

    /// The killed leader is back long before the election, and the frozen one at about its time.
    private static let experiment = """
        rate: 50
        duration: 20s
        schedule:
        - {at: 1s, fault: kill @leader, for: 300ms}
        - {at: 8s, fault: pause @leader, for: 2.6s}
        - {at: 14s, fault: isolate @leader, for: 5s}
        expectations: {newLeaderWithin: 1s}
        """

    private struct LogLine: Decodable {
        var ts: String
        var msg: String
    }

    /// When a member's log says that it became leader at a term, on the run's clock.
    private static func election(
        of member: String,
        term: Int64,
        in run: RunDirectory,
        _ history: History
    ) throws -> Int64 {
        let line = try #require(
            try Files.readText(run.file("logs/\(member).log")).split(separator: "\n")
                .compactMap { try? JSONDecoder().decode(LogLine.self, from: Data($0.utf8)) }
                .first { $0.msg.hasSuffix("became leader at term \(term)") }
        )
        let date = try Date.ISO8601FormatStyle(includingFractionalSeconds: true).parse(line.ts)
        let origin = try #require(
            history.header.first { $0.name == "epoch" }.flatMap { Double($0.value) }
        )
        return Int64((date.timeIntervalSince1970 - origin) * 1e9)
    }

    /// Inconclusive is right only if the lab itself was late for long enough to explain the excess.
    private static func isViolated(_ status: Int32, _ history: History) -> Bool {
        status == 1
            || status == 2 && RunAnalysis(of: history).delay?.length ?? 0 >= 200 * Self.millisecond
    }

    @Test(.timeLimit(.minutes(3)))
    func `election times agree with etcd's log`() async throws {
        let shell = try Shell(experiment: Self.experiment, cluster: "slow.yaml", hasCanary: true)
        try shell.write(Self.cluster, to: "slow.yaml")
        let result = try await shell.tern("run", "try.yaml")
        let output: Comment = "\(result.output)\(result.errors)"
        #expect(try Self.isViolated(result.status, shell.history()) && shell.hasRecovered(), output)
        let (run, history) = (shell.latest, try shell.history())
        let analysis = RunAnalysis(of: history)
        let slack = 500 * Self.millisecond + (analysis.delay?.length ?? 0)
        var elections = 0
        for outage in analysis.outages {
            guard case .changed(let member, let term) = outage.leadership,
                let vacancy = outage.vacancy?.time
            else { continue }
            elections += 1
            let logged = try Self.election(of: member, term: term, in: run, history)
            print(
                "term \(term) was seen \((vacancy.upperBound - logged) / 1_000) µs after its log line"
            )
            #expect((-5 * Self.millisecond...slack).contains(vacancy.upperBound - logged), output)
            // No follower campaigns within an election timeout of the last heartbeat.
            #expect(vacancy.count > 1_000 * Self.millisecond, output)
        }
        #expect(elections >= 1, output)
        withExtendedLifetime(shell) {}
    }

    /// No election can come within 5 s, and the load ends 500 ms after the freeze.
    @Test(.timeLimit(.minutes(3)))
    func `the canary goes on until an outage exceeds its limit`() async throws {
        let experiment = """
            rate: 20
            duration: 1s
            flags: {election-timeout: 5000}
            schedule:
            - {at: 500ms, fault: pause @leader}
            expectations: {writeOutage: 1500ms, newLeaderWithin: 1500ms}
            """
        let shell = try Shell(experiment: experiment, hasCanary: true)
        let result = try await shell.tern("run", "try.yaml", "--store", "tern")
        let output: Comment = "\(result.output)\(result.errors)"
        #expect(try Self.isViolated(result.status, shell.history()) && shell.hasRecovered(), output)
        let analysis = RunAnalysis(of: try shell.history())
        #expect(
            analysis.vacancies.contains { $0.counted.length > 1_500 * Self.millisecond },
            output
        )
        #expect(
            analysis.writes.outages.contains { $0.counted.length > 1_500 * Self.millisecond },
            output
        )
        withExtendedLifetime(shell) {}
    }
}
