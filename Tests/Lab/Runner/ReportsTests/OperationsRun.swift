import Faults
import Histories
import LabEvents
import Reports
import Verdicts

/// A run of 20 s that adds a learner, upgrades a member, removes another and restores a backup.
///
/// A write is acknowledged every 100 ms, except during the restore. Times are milliseconds.
struct OperationsRun {
    private var history = History()
    private var faults = 0
    private var roster: [RosterEvent.Entry] = []

    static func report(pausesDuringRestore: Bool = false) -> RunReport {
        var run = OperationsRun()
        run.history.header = [.init("clients", "2")]
        run.changeMembers()
        run.restore()
        if pausesDuringRestore {
            run.fault("pause n1", ["n1"], 11_900..<12_300)
            run.process("n1", ["paused": 11_900])
        }
        run.write()
        run.history.events.sort { $0.time < $1.time }
        var details = RunDetails()
        details.lab = "tern 0.1.0"
        return RunReport(RunEvaluation(of: run.history, against: .undeclared), details: details)
    }

    private mutating func changeMembers() {
        for name in ["n1", "n2", "n3"] {
            _ = self.history.member(name)
            self.roster.append(
                .init(member: name, isLearner: false, kind: "etcd", version: "3.5.16")
            )
        }
        self.recordRoster(at: 0)
        self.event("leader", [.init("member", "n1"), .init("term", "4")], at: 0)
        self.fault("add n4 --learner", ["n4"], 1_000..<2_500)
        self.roster.append(.init(member: "n4", isLearner: true, kind: "etcd", version: "3.5.16"))
        self.recordRoster(at: 1_100)
        self.process("n4", ["started": 1_300, "ready": 2_000])
        self.event(CatchUpEvent.eventName, CatchUpEvent(member: "n4").fields, at: 2_150)
        self.fault("promote n4", ["n4"], 5_000..<5_200)
        self.roster[3].isLearner = false
        self.recordRoster(at: 5_100)
        self.fault("upgrade n2 --store tern", ["n2"], 6_000..<7_500)
        self.process("n2", ["stopping": 6_050, "exited": 6_200, "started": 7_000, "ready": 7_300])
        (self.roster[1].kind, self.roster[1].version) = ("tern", "3.6.14")
        self.recordRoster(at: 6_900)
        self.fault("remove n3", ["n3"], 9_000..<9_300)
        self.roster.remove(at: 2)
        self.recordRoster(at: 9_100)
        self.process("n3", ["exited": 9_200])
        self.fault("pause n2", ["n2"], 17_000..<18_000)
        self.process("n2", ["paused": 17_000, "running": 18_000])
    }

    /// The backup has revision 101, and the store has reached 121 when it is restored.
    private mutating func restore() {
        self.fault("backup backup.db", [], 9_920..<9_980)
        self.fault("restore backup.db", ["n1", "n2", "n4"], 12_000..<15_000)
        for name in ["n1", "n2", "n4"] {
            self.process(name, ["exited": 12_200, "started": 13_500, "ready": 14_800])
        }
        let restore = RestoreEvent(revision: 101, bump: 0, compacted: false, backupTime: nil)
        self.event(RestoreEvent.eventName, restore.fields, at: 13_000)
        self.event("leader", [.init("member", "n4"), .init("term", "2")], at: 14_700)
        let key = self.history.symbols.intern("<k>")
        self.watch(0, of: key, from: 0, at: 11_990, createdAt: 121)
        self.history.receive(
            process: 1,
            member: 1,
            watch: 0,
            kind: .broken,
            revision: 0,
            at: 12_200_000_000
        )
        self.watch(1, of: key, from: 122, at: 14_900, createdAt: 101)
        let written = self.history.symbols.intern("a")
        self.watch(2, of: written, from: 0, at: 19_850, createdAt: 150)
        let last = KeyValue(
            key: written,
            value: written,
            createRevision: 2,
            modRevision: 151,
            version: 150
        )
        self.history.receive(
            process: 1,
            member: 1,
            watch: 2,
            revision: 151,
            events: [WatchEvent(isDelete: false, keyValue: last)],
            at: 19_902_000_000
        )
    }

    private mutating func watch(
        _ number: Int32,
        of key: Symbol,
        from start: Int64,
        at time: Int64,
        createdAt revision: Int64
    ) {
        let time = time * 1_000_000
        self.history.open(
            watch: .init(
                process: 1,
                member: 1,
                watch: number,
                time: time,
                key: key,
                startRevision: start
            )
        )
        self.history.receive(
            process: 1,
            member: 1,
            watch: number,
            kind: .created,
            revision: revision,
            at: time + 1
        )
    }

    private mutating func write() {
        let key = self.history.symbols.intern("a")
        let put = Transaction(success: [.put(key: key, value: key, lease: 0, wantsPrevious: false)])
        var revision: Int64 = 1
        for time in stride(from: Int64(0), to: 20_000_000_000, by: 100_000_000) {
            let id = self.history.invoke(
                process: 0,
                member: 0,
                label: 0,
                transaction: put,
                at: time
            )
            guard !(12_000_000_000..<15_000_000_000).contains(time) else {
                let error = self.history.label("connection refused")
                self.history.complete(id, outcome: .fail, error: error, at: time + 1_000_000)
                revision = 101
                continue
            }
            revision += 1
            let answer = TransactionAnswer(revision: revision, term: 0, results: [.init()])
            self.history.complete(id, with: answer, at: time + 2_000_000)
        }
    }

    private mutating func event(_ name: String, _ fields: [LabEvent.Field], at time: Int64) {
        self.history.events.append(LabEvent(time: time * 1_000_000, name: name, fields: fields))
    }

    private mutating func recordRoster(at time: Int64) {
        self.event(RosterEvent.eventName, RosterEvent(entries: self.roster).fields, at: time)
    }

    private mutating func process(_ member: String, _ states: KeyValuePairs<String, Int64>) {
        for (state, time) in states {
            self.event("member", [.init("member", member), .init("state", state)], at: time)
        }
    }

    private mutating func fault(_ words: String, _ resolved: [String], _ time: Range<Int64>) {
        self.faults += 1
        let (start, end) = (time.lowerBound * 1_000_000, time.upperBound * 1_000_000)
        let record = FaultRecord(
            id: self.faults,
            fault: .ring,
            resolved: resolved,
            requestedStart: start,
            requestedEnd: end,
            effectiveStart: words.hasPrefix("pause") ? start : end,
            effectiveEnd: end
        )
        let fields = record.fields(phase: .healed).map {
            LabEvent.Field($0.name, $0.name == "fault" ? words : $0.value)
        }
        self.event("fault", fields, at: time.upperBound)
    }
}
