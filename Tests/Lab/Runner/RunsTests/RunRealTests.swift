import Experiments
import Checkers
import Faults
import Foundation
import Histories
import LabEvents
import Platform
import Reports
import Runs
import Supervision
import TestSupport
import Testing

/// Whole runs on real etcd processes, each in a directory of its own.
///
/// One after the other: several clusters on two processors would make each other's elections late.
@Suite(.serialized) struct RunRealTests {
    private static func supervisor(of shell: Shell) throws -> SupervisorRecord {
        let json = try Files.read(shell.latest.file("supervisor.json"))
        return try JSONDecoder().decode(SupervisorRecord.self, from: Data(json))
    }

    @Test(.timeLimit(.minutes(5)))
    func `etcd survives the quick experiment, and a tampered history of it is caught`()
        async throws
    {
        let place = try Shell()
        let result = try await place.tern(["run", "quick", "--seed", "7", "--duration", "16s"])
        #expect(result.status == 0, "\(result.output)\(result.errors)")
        #expect(result.verdict.hasPrefix("Holds: "))
        #expect(result.output.contains("rerun   tern run quick --seed 7"))
        for name in [
            "experiment.resolved.yaml", "cluster.resolved.json", "verdict.json", "summary.md",
            "junit.xml", "report.html", "logs/n1.log",
        ] {
            #expect(Files.exists(place.latest.file(name)), "\(name)")
        }
        let page = try Files.readText(place.latest.report)
        let again = try await place.tern(["report", "latest", "--out", "-"])
        #expect(again.output == page)
        #expect(again.status == 0)
        #expect(page.contains("--initial-cluster-state") && page.contains("verdict.json"))
        let checked = try await place.tern(["check", place.latest.path])
        #expect(checked.status == 0, "\(checked.output)\(checked.errors)")
        #expect(result.verdict.hasPrefix("\(checked.verdict) The store was "))
        let history = try place.history()
        let events = Set(history.events.map(\.name))
        #expect(events.isSuperset(of: ["phase", "leader", "member", "fault", "agreement"]))
        #expect(history.faults.count == 2)
        #expect(history.operations.count > 100)
        try Self.expectTamperingIsCaught(history)
        let listed = try await place.tern(["ls"])
        #expect(listed.output.contains("quick  Holds  "))
        try await Self.expectChangesAreJudged(place, history)
    }

    /// One member's hash is another one in the file: then the run was violated, whoever asks.
    private static func expectChangesAreJudged(_ place: Shell, _ history: History) async throws {
        let agreement = try #require(MemberAgreement(in: history))
        let hash = try #require(agreement.entries.first).hash
        let other = hash.hasPrefix("0") ? "1" + hash.dropFirst() : "0" + hash.dropFirst()
        let text = try Files.readText(place.latest.history)
        let range = try #require(text.firstRange(of: hash))
        let changed = text.replacingCharacters(in: range, with: other)
        try Files.writeAtomically(Array(changed.utf8), to: place.latest.history)
        let checked = try await place.tern(["check", place.latest.path])
        #expect(checked.status == 1)
        #expect(checked.verdict.hasPrefix("Violated: The members hold different data"))
        let told = try await place.tern(["report", "latest"])
        #expect(told.verdict == checked.verdict)
        #expect(told.status == 1)
    }

    /// Gives one acknowledged read of a key a value nobody ever wrote.
    private static func expectTamperingIsCaught(_ history: History) throws {
        #expect(RevisionSweep.check(history).verdict == .valid)
        let index = try #require(
            history.operations.indices.last { id in
                let operation = history.operations[id]
                let text = history.labels[Int(operation.label)]
                return operation.outcome == .ok && text == "read"
                    && !history.results[operation.results.lowerBound].keyValues.isEmpty
            }
        )
        var tampered = history
        let result = tampered.results[tampered.operations[index].results.lowerBound]
        let never = tampered.symbols.intern("never written")
        tampered.keyValues[result.keyValues.lowerBound].value = never
        guard case .invalid(let violation) = RevisionSweep.check(tampered).verdict else {
            Issue.record("a value that was never written passed")
            return
        }
        #expect(violation.witness.contains(index))
    }

    @Test(.timeLimit(.minutes(2)))
    func `serializable reads are caught being stale beside a partition`() async throws {
        // Long enough for another leader: when the member cut off led, nothing is written elsewhere
        // until the others have elected one, and until then no read of it is stale.
        let place = try Shell(
            experiment: """
                workload: {keys: 4, reads: serializable}
                clientPinning: [n1, n2]
                duration: 60s
                schedule:
                - {at: 0s, fault: "split n1/n2,n3", for: 8s}
                - {at: 50s, fault: "kill n3", for: 1s}
                """
        )
        let result = try await place.tern(["run", "try.yaml"])
        #expect(result.status == 1, "\(result.output)\(result.errors)")
        // Mostly it is n1, cut off; n2 may be a moment behind just as the partition begins.
        let verdict = result.verdict
        #expect(verdict.hasPrefix("Violated: n"))
        #expect(verdict.contains(" answered a serializable read with data older than "))
        for command in ["check", "report"] {
            let again = try await place.tern([command, place.latest.path])
            #expect(again.status == 1)
            #expect(result.verdict.hasPrefix("\(again.verdict) The store was "))
        }
        let history = try place.history()
        // Found while it ran: the load ended long before its time, and the run as it always does.
        let notes = history.events.filter { $0.name == "note" }.compactMap { $0["text"] }
        #expect(
            notes.contains { $0.hasPrefix("the load stops because of a violation: ") },
            "\(notes)"
        )
        let final = history.events.first { $0["name"] == "final" }
        #expect(final.map { $0.time < 30_000_000_000 } == true)
        #expect(history.faults.map(\.outcome) == [.effective])
        #expect(history.events.contains { $0.name == "agreement" })
        guard case .invalid(let violation) = RevisionSweep.check(history).verdict else {
            Issue.record("the recorded history passes")
            return
        }
        // Two operations: what had returned, and the read that does not know it.
        let witness = violation.witness.map { history.operations[$0] }
        #expect(witness.count == 2)
        #expect(witness[1].isSerializable)
        #expect(witness[0].ret < witness[1].call)
        #expect(witness[0].revision > witness[1].revision)
    }

    @Test(.timeLimit(.minutes(2)))
    func `a fault that does not bite makes the run inconclusive`() async throws {
        let place = try Shell(
            experiment: "duration: 3s\nschedule: [{at: 500ms, fault: kill @leader, for: 1s}]\n"
        )
        let result = try await place.tern(
            ["run", "try.yaml", "-o", "json"],
            with: ["TERN_SABOTAGE": "kill"]
        )
        #expect(result.status == 2, "\(result.output)\(result.errors)")
        #expect(result.output.contains(#""verdict": "inconclusive""#))
        #expect(result.output.contains("did not take effect"))
    }

    @Test(.timeLimit(.minutes(2)))
    func `what leaves nobody to lead is told before, and what that made impossible after`()
        async throws
    {
        let place = try Shell(
            experiment: """
                duration: 5s
                schedule:
                - {at: 1s, fault: "kill n1 --signal TERM"}
                - {at: 3s, fault: "kill @leader"}
                - {at: 3s, fault: "pause @leader", for: 1s, optional: true}
                """
        )
        // An orderly end is no failure, after which the unit would start it again.
        let cluster = """
            apiVersion: tern/v1
            kind: Cluster
            name: three
            members: 1
            systemd: {restart: on-failure}
            """
        try place.write(cluster, to: "three.yaml")
        let result = try await place.tern(["run", "try.yaml"])
        #expect(result.status == 2, "\(result.output)\(result.errors)")
        let warning = "note: from 1s to the end there is no quorum: only 0 of 1 members are running"
        #expect(result.errors.contains(warning), "\(result.errors)")
        #expect(
            result.errors.contains("\nThe fault \"kill @leader\" at 3s could not be injected: "),
            "\(result.errors)"
        )
        #expect(!result.errors.contains("The fault \"pause @leader\""), "\(result.errors)")
        let notes = try place.history().events.compactMap { $0["text"] }
        let left = notes.contains { $0.hasPrefix("at 3s: pause @leader for 1s: skipped") }
        #expect(left, "\(notes)")
    }

    /// The supervisor stands still for a while, and with it all that members and clients say.
    @Test(.timeLimit(.minutes(5)))
    func `a run in which the lab stood still is inconclusive and says so`() async throws {
        let place = try Shell(experiment: "duration: 6s\n")
        let child = try await place.start("run", "try.yaml")
        let isWorking = try await eventually {
            (try? place.history())?.operations.count ?? 0 > 20
        }
        #expect(isWorking)
        let supervisor = try Self.supervisor(of: place).supervisor.pid
        kill(supervisor, SIGSTOP)
        try await Task.sleep(for: .seconds(1))
        kill(supervisor, SIGCONT)
        #expect(await child.wait() == .exited(2))
        let verdict = try Files.readText(place.latest.file("verdict.json"))
        let sentence = #""sentence": "Inconclusive: The test harness delayed "#
        #expect(verdict.contains(sentence), "\(verdict)")
        // Whoever watches the members stood still with it.
        let delays = try place.history().events.filter { $0.name == "delay" }
        #expect(delays.contains { $0["place"]?.hasPrefix("observer of n") == true }, "\(delays)")
        let checked = try await place.tern(["check", place.latest.path])
        #expect(checked.status == 2 && checked.output.contains("The test harness delayed"))
    }

    @Test(.timeLimit(.minutes(2)))
    func `a run is judged although Ctrl-C also ends its reader`() async throws {
        let place = try Shell(experiment: "duration: 60s\n")
        let script = """
            set -m
            (trap : INT; "$0" run try.yaml; echo $? >status) | cat &
            until grep -qs '"name":"load"' .tern/runs/latest/history.jsonl; do sleep 0.1; done
            kill -INT %1
            until [ -s status ]; do sleep 0.1; done
            """
        _ = try await BuiltTool.run(
            "/bin/bash",
            ["-c", script, BuiltTool.path("tern")],
            environment: place.environment,
            directory: place.scratch.path
        )
        #expect(try Files.readText(place.path("status")) == "130\n")
        #expect(Files.isFile(place.latest.file("verdict.json")))
    }

    @Test(.timeLimit(.minutes(2)), arguments: [false, true])
    func `an interrupted run is judged, unless it is interrupted again`(isTwice: Bool) async throws
    {
        let place = try Shell(experiment: "duration: 60s\n")
        let child = try await place.start("run", "try.yaml")
        #expect(try await eventually { (try? place.history())?.operations.count ?? 0 > 20 })
        let record = try Self.supervisor(of: place)
        // The cleanup waits for the supervisor.
        kill(record.supervisor.pid, SIGSTOP)
        for _ in 0..<(isTwice ? 2 : 1) {
            _ = child.signal(SIGINT)
            try await Task.sleep(for: .seconds(1))
        }
        kill(record.supervisor.pid, SIGCONT)
        #expect(await child.wait() == .exited(130))
        #expect(!record.supervisor.isAlive && !record.members.values.contains { $0.isAlive })
        let verdict = try? Files.readText(place.latest.file("verdict.json"))
        #expect(verdict?.contains(#""sentence": "Inconclusive: "#) == (isTwice ? nil : true))
    }

    @Test(.timeLimit(.minutes(2)), arguments: [SIGKILL, SIGINT])
    func `a run that is killed or interrupted leaves no process behind`(signal: Int32) async throws
    {
        let place = try Shell(experiment: "duration: 60s\n")
        let child = try await place.start("run", "try.yaml")
        let isWorking = try await eventually {
            (try? place.history())?.operations.count ?? 0 > 20
        }
        #expect(isWorking)
        let record = try Self.supervisor(of: place)
        var processes = [record.supervisor] + record.members.values
        if let guardian = record.guardian { processes.append(guardian) }
        #expect(processes.count == 5 && processes.allSatisfy { $0.isAlive })
        _ = child.signal(signal)
        let exit = await child.wait()
        if signal == SIGINT { #expect(exit == .exited(130)) }
        let isGone = try await eventually { !processes.contains { $0.isAlive } }
        #expect(isGone)
        // What was recorded until then is a history, with its last operations open.
        let history = try place.history()
        #expect(history.operations.count > 20)
        #expect(RevisionSweep.check(history).verdict == .valid)
    }
}
