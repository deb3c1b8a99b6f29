import Experiments
import Faults
import Foundation
import Histories
import LabEvents
import Runs
import TestSupport
import Testing
import Workloads

@Suite struct RunPaceTests {
    @Test func `operations begin at fixed times, and missed ones are not made up for`() {
        let pace = LoadPace(start: 100, interval: 50, end: 260)
        #expect(pace.next(from: 0) == 100)
        #expect(pace.next(from: 100) == 100)
        #expect(pace.next(from: 101) == 150)
        #expect(pace.next(from: 240) == 250)
        #expect(pace.next(from: 251) == nil)
    }

    @Test func `clients that take turns keep an even pace, in changing places`() {
        let times = (0..<4).map { client in
            var pace = LoadPace(start: 0, interval: 40, end: 4_000)
            pace.turns = LoadPace.Turns(of: client, among: 4, seed: 7)
            return Array(sequence(first: pace.next(from: 0) ?? -1) { pace.next(from: $0 + 1) })
        }
        #expect(times.joined().sorted() == Array(stride(from: 0, to: 4_000, by: 10)))
        #expect(times.allSatisfy { Set($0.map { $0 % 40 }).count == 4 })
    }

    @Test func `every client has an address of its own`() {
        let addresses = (0..<1_000).map(LoadPace.address(of:))
        #expect(addresses[0] == "127.1.0.1" && addresses[254] == "127.1.0.255")
        #expect(addresses[255] == "127.1.1.0")
        #expect(Set(addresses).count == addresses.count)
    }
}

@Suite struct RunProgressTests {
    private static func progress(_ change: (inout LiveRunState.Snapshot) -> Void) -> RunProgress {
        var liveState = LiveRunState.Snapshot()
        liveState.phase = .load
        change(&liveState)
        var counts = RunRecorder.Counts()
        (counts.ok, counts.fail, counts.info) = (900, 5, 7)
        return RunProgress(
            elapsed: 12_300_000_000,
            duration: 45_000_000_000,
            operationsPerSecond: 299.6,
            counts: counts,
            liveState: liveState
        )
    }

    @Test func `a history that is not being checked is not called free of violations`() {
        var progress = Self.progress { _ in }
        progress.isChecking = false
        #expect(!progress.line().contains("violation"))
    }

    @Test func `a step that outlasts the load is not shown as load`() {
        var progress = Self.progress { _ in }
        progress.hasLoadEnded = true
        #expect(progress.line().hasPrefix("12s finishing |"))
    }

    @Test func `a narrow line keeps an exit, and a wait with its length`() {
        var progress = Self.progress {
            $0.exitedMembers = ["db1"]
            $0.waits = [
                .init(for: "the faults to heal", since: 0), .init(for: "a write", since: 1),
            ]
        }
        #expect(!progress.line().contains("waiting"))
        progress.now = 7_500_000_000
        #expect(progress.line(width: 60).contains("| db1 exited | waiting 7s for a write"))
    }

    @Test func `a length that can grow is marked`() {
        var progress = Self.progress { _ in }
        progress.mayLastLonger = true
        #expect(progress.line().hasPrefix("12s/45s+ load"))
    }

    @Test func `the line says how far, how fast, how it ended, who leads and what is broken`() {
        let record = FaultRecord(
            id: 1,
            fault: .isolate(.leader),
            resolved: ["n1>n2", "n2>n1", "n1>n3", "n3>n1"],
            requestedStart: 1,
            effectiveStart: 2
        )
        let progress = Self.progress {
            $0.leader = "n2"
            $0.term = 3
            $0.faults = [record]
        }
        #expect(
            progress.line()
                == "12s/45s load | leader n2 term 3 | isolate @leader → n1 | 300 op/s | "
                + "ok 900 fail 5 unknown 7 | no violation"
        )
        // Whoever leads and what is broken are seen on a narrow terminal, too.
        #expect(
            progress.line(width: 60) == "12s/45s load | leader n2 | isolate @leader → n1 | ok 900…"
        )
    }

    @Test func `a fault shows from its request on, and only once`() {
        var progress = Self.progress { $0.injections = [0: .isolate(.leader)] }
        #expect(progress.line().contains("| injecting isolate @leader |"))
        progress.liveState.faults = [
            FaultRecord(id: 1, fault: .isolate(.leader), requestedStart: 1, effectiveStart: 2)
        ]
        #expect(progress.line().contains("| no leader | isolate @leader |"))
    }

    @Test func `a recovery has no planned length, and unknown terms and leaders are omitted`() {
        var progress = Self.progress {
            $0.phase = .recovery
            $0.leader = "db1"
            $0.term = 2
        }
        progress.hasTerms = false
        #expect(progress.line().hasPrefix("12s recovery | leader db1 | no fault"))
        progress.hasLeaders = false
        #expect(progress.line().hasPrefix("12s recovery | no fault"))
    }

    @Test func `what is found shows, healed faults do not, and a narrow terminal cuts`() {
        var healed = FaultRecord(id: 1, fault: .ring, requestedStart: 1, effectiveStart: 2)
        healed.effectiveEnd = 3
        let progress = Self.progress {
            $0.faults = [healed]
            $0.finding = Violation(name: "stale-read", sentence: "A stale read.", witness: [])
        }
        #expect(progress.line().contains("| no leader | no fault |"))
        #expect(progress.line(width: 32) == "12s/45s load | VIOLATION FOUND…")
    }
}

@Suite struct RunDirectoryTests {
    @Test func `a told directory must be new or empty`() throws {
        let temporary = try TemporaryDirectory()
        let told = "\(temporary.path)/mine"
        let directory = try RunDirectory.create(told: told, name: "x")
        #expect(directory.path == told && directory.id == "mine")
        _ = try RunDirectory.create(told: told, name: "x")
        try Data().write(to: URL(fileURLWithPath: directory.history))
        #expect(throws: RunDirectory.Failure.self) {
            try RunDirectory.create(told: told, name: "x")
        }
    }

    @Test func `runs are listed with their verdicts, unfinished ones too`() throws {
        let temporary = try TemporaryDirectory()
        #expect(try RunList.runs(under: "\(temporary.path)/none").isEmpty)
        for id in ["20260102-1", "20260101-1"] {
            _ = try RunDirectory.create(told: "\(temporary.path)/\(id)", name: "x")
        }
        let verdict =
            #"{"verdict":"holds","sentence":"Holds: all.","reproduce":"tern run x","more":1}"#
        let file = RunDirectory(existing: "\(temporary.path)/20260101-1").verdict
        try Data(verdict.utf8).write(to: URL(fileURLWithPath: file))
        let runs = try RunList.runs(under: temporary.path)
        #expect(runs.map(\.id) == ["20260101-1", "20260102-1"])
        #expect(runs.map(\.verdict) == ["holds", "unfinished"])
        #expect(runs[0].sentence == "Holds: all.")
        #expect(
            RunListText.table(runs, width: nil) == """
                RUN         VERDICT     SUMMARY
                20260101-1  Holds       all
                20260102-1  Unfinished
                """
        )
    }

    @Test func `a long verdict wraps only on a terminal`() {
        let run = RunSummary(
            id: "20260101-000000-quick",
            verdict: "violated",
            sentence: "Violated: " + Array(repeating: "words", count: 100).joined(separator: " "),
            reproduce: "",
            directory: ""
        )
        let lines = RunListText.table([run], width: 80).split(separator: "\n")
        #expect(lines.allSatisfy { $0.count <= 80 })
        #expect(lines.joined().ranges(of: "words").count == 100)
        #expect(RunListText.table([run], width: nil).split(separator: "\n").count == 2)
    }

    @Test func `a file where the runs should be is told`() throws {
        let temporary = try TemporaryDirectory()
        let file = "\(temporary.path)/.tern"
        try Data().write(to: URL(fileURLWithPath: file))
        #expect {
            try RunList.runs(under: "\(file)/runs")
        } throws: { error in
            "\(error)".hasPrefix(
                "\(file) is a file, but runs are stored in a directory at that path"
            )
        }
    }
}
