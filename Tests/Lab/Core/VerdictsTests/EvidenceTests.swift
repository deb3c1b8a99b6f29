import Checkers
import Faults
import Histories
import LabEvents
import Testing
import Timelines
import Verdicts

@Suite struct EvidenceTests {
    /// A stored sample of version 5: a leased put under a watch, the final read, and the proof of progress.
    private static let sample = """
        {"type":"header","version":5,"expected":"linearizable watch lease users lostAcks=0 progress operations=1"}
        {"type":"watching","process":0,"member":"n1","watch":0,"time":1,"key":"a","end":"c","noDelete":true}
        {"type":"watch","process":0,"member":"n1","watch":0,"time":2,"revision":1,"created":true}
        {"type":"invoke","id":0,"process":0,"time":3,"member":"n1","f":"grant","lease":{"op":"grant","id":7,"ttl":2}}
        {"type":"ok","id":0,"time":4,"revision":1,"term":2,"lease":{"id":7,"ttl":2}}
        {"type":"invoke","id":1,"process":0,"time":5,"member":"n1","f":"put","ops":[{"op":"put","key":"a","value":"1","lease":7}]}
        {"type":"ok","id":1,"time":6,"revision":2,"term":2,"results":[{}]}
        {"type":"watch","process":0,"member":"n1","watch":0,"time":7,"revision":2,"events":[\(leased)]}
        {"type":"invoke","id":2,"process":1000000000,"time":8,"member":"n1","f":"final","ops":[{"op":"range","key":"a","end":"z"}]}
        {"type":"ok","id":2,"time":9,"revision":2,"term":2,"results":[{"kvs":[\(leased)],"count":1}]}
        {"type":"event","time":10,"event":"progress","members":"n1","watches":"0/0"}
        {"type":"invoke","id":3,"process":1000000001,"time":11,"member":"n1","f":"last-write","ops":[{"op":"put","key":"b","value":"2"}]}
        {"type":"ok","id":3,"time":12,"revision":3,"term":2,"results":[{}]}
        {"type":"watch","process":0,"member":"n1","watch":0,"time":13,\(lastEvent)}
        {"type":"invoke","id":4,"process":1000000002,"time":9000000000,"member":"n1","f":"last-read","ops":[{"op":"range","key":"a","end":"z"}]}
        {"type":"ok","id":4,"time":9000000001,\(lastRead)}

        """
    private static let leased = #"{"key":"a","value":"1","create":2,"mod":2,"version":1,"lease":7}"#
    private static let last = #"{"key":"b","value":"2","create":3,"mod":3,"version":1}"#
    private static let lastEvent = #""revision":3,"events":[\#(last)]"#
    private static let lastRead = #""revision":4,"term":2,"results":[{"kvs":[\#(last)],"count":1}]"#

    private func judge(_ text: String) throws -> RunEvaluation {
        let history = try HistoryReader.read(Array(text.utf8))
        return RunEvaluation(
            of: history,
            against: Expectations.recorded(in: history)?.expectations ?? .undeclared
        )
    }

    @Test(arguments: [
        ("delay n1 1ms", "", RunStatus.inconclusive),
        (
            "pause n1", #","probe":"during passed process n1""#,
            .holds
        ),
    ])
    func `a delay that misses its point has not taken effect`(
        fault: String,
        probe: String,
        status: RunStatus
    ) throws {
        let event = """
            {"type":"event","time":9,"event":"fault","id":1,"fault":"\(fault) --at @wal","phase":"healed","resolved":"n1",\
            "requested":1,"effective":2,"requestedEnd":3,"effectiveEnd":4,"outcome":"effective",\
            "probe":"during passed point n1: not probed: @wal was not reached","mark":"missedPoint"\(probe)}

            """
        let verdict = try self.judge(Self.sample + event)
        #expect(verdict.status == status)
        expectWording([verdict.sentence], fault)
    }

    private static let seen = #""probe":"during passed link n1>n2: no answer""#
    private static let prevented =
        #""probe":"during passed link n1>n3: n3 is down","mark":"prevented""#
    private static let formerlyPrevented =
        #""probe":"during passed link n1>n3: not probed: n3 is down""#

    /// A healed fault for each list of probes, numbered from 1.
    private static func faults(_ probes: [String]) -> String {
        probes.enumerated().map { index, probes in
            """
            {"type":"event","time":9,"event":"fault","id":\(index + 1),"fault":"isolate n1","resolved":"n1",\
            "requested":1,"effective":2,"requestedEnd":3,"effectiveEnd":4,"outcome":"effective",\(probes)}

            """
        }.joined()
    }

    @Test(arguments: [
        (
            [prevented], RunStatus.inconclusive, 0
        ),
        ([formerlyPrevented, prevented], .inconclusive, 0),
        ([seen, prevented], .holds, 1),
        (["\(seen),\(prevented)", seen], .holds, 2),
    ])
    func `a fault whose probes were all prevented has not taken effect`(
        _ probes: [String],
        _ status: RunStatus,
        _ effective: Int
    ) throws {
        let verdict = try self.judge(Self.sample + Self.faults(probes))
        #expect(
            verdict.status == status
                && verdict.analysis.faults.count(where: \.tookEffect) == effective
        )
        expectWording([verdict.sentence] + verdict.remarks, "\(effective) of \(probes.count)")
    }

    @Test func `a fault that missed its condition has not taken effect`() throws {
        let note =
            #"{"type":"event","time":9,"event":"note","text":"It was late.","lateFault":"2"}"#
        let verdict = try self.judge(
            Self.sample + Self.faults([Self.seen, Self.seen]) + note + "\n"
        )
        #expect(verdict.analysis.faults.map(\.tookEffect) == [true, false])
        expectWording([verdict.sentence])
        #expect(verdict.remarks == ["It was late."])
    }

    @Test func `an operation that had nothing to do is named and not counted`() throws {
        let skipped = #""probe":"during passed n1: was the leader already","mark":"skipped""#
        func judgeMoves(_ probes: String...) throws -> RunEvaluation {
            try self.judge(
                Self.sample + Self.faults(probes).replacing("isolate", with: "move-leader")
            )
        }
        let remark = "The step move-leader n1 had no effect: n1 was the leader already."
        #expect(try judgeMoves(skipped).sentence == "Inconclusive: \(remark)")
        let verdict = try judgeMoves(#""probe":"during passed n1: leads""#, skipped)
        #expect(verdict.status == .holds && verdict.remarks == [remark])
        #expect(verdict.sentence.hasSuffix("Only 1 of 2 cluster operations had an effect."))
    }

    @Test func `a delay that Go cannot preempt is named`() throws {
        let verdict = try self.judge(
            Self.sample + Self.faults([Self.seen + #","mark":"notPreemptible""#])
        )
        expectWording(verdict.remarks)
    }

    @Test(arguments: [
        (#""f":"final""#, #""f":"get""#, "n1"),
        (#""member":"n1","f":"final""#, #""member":"n2","f":"final""#, "n1"),
        (#""members":"n1""#, #""members":"n1,n2,n3""#, "n2, n3"),
        (
            #"{"type":"event","time":10,"#,
            #"{"type":"event","time":10,"event":"phase","name":"final"}\#n{"type":"event","time":10,"#,
            "n1"
        ),
    ])
    func `each voter must serve a final read`(_ old: String, _ new: String, _ names: String) throws
    {
        let verdict = try self.judge(Self.sample.replacing(old, with: new))
        #expect(verdict.status == .inconclusive)
        #expect(
            verdict.undecided.first { $0.reason == .noFinalRead }?.sentence.contains(names) == true
        )
    }

    @Test func `each met expectation has counts, and one that does not apply is not met`() throws {
        let verdict = try self.judge(Self.sample)
        #expect(
            verdict.status == .holds
                && verdict.results.filter { !$0.isApplicable }.map(\.name) == [.users]
        )

        expectWording([verdict.sentence] + verdict.results.map { $0.line() })
    }

    @Test(arguments: [
        (#""event":"progress""#, #""event":"note""#, "no proof"),
        (#""members":"n1""#, #""members":"n1,n2""#, "no write"),
        (lastEvent, #""revision":2,"progress":true"#, "silent watch"),
        (lastEvent, #""broken":true"#, "broken watch"),
        (
            lastRead, #""revision":3,"term":2,"results":[{"kvs":[\#(leased),\#(last)],"count":2}]"#,
            "immortal lease"
        ),
    ])
    func `missing progress is inconclusive and named`(
        _ old: String,
        _ new: String,
        _ variant: String
    ) throws {
        let verdict = try self.judge(Self.sample.replacing(old, with: new))
        #expect(verdict.status == .inconclusive)
        #expect(verdict.results.filter { $0.status != .holds }.map(\.name) == [.progress])
        expectWording([verdict.sentence], variant)
    }

    @Test func `writes that an interruption prevented are not called failed`() throws {
        let lines = Self.sample.split(separator: "\n").prefix { !$0.contains("last-write") }
        let verdict = try self.judge(lines.joined(separator: "\n") + "\n")
        let progress = try #require(verdict.results.first { $0.name == .progress })
        #expect(progress.sentence == "The run ended before it could prove progress.")
    }

    @Test func `writes prove no recovery of a member that stayed down`() throws {
        let events = """
            {"type":"event","time":7,"event":"member","member":"n1","state":"exited"}
            {"type":"event","time":8,"event":"phase","name":"final"}

            """
        let results = try self.judge(Self.sample + events).results
        #expect(results.first { $0.name == .progress }?.status == .inconclusive)
    }

    /// The sample, with more events.
    private func judge(adding events: [LabEvent]) throws -> RunEvaluation {
        var history = try HistoryReader.read(Array(Self.sample.utf8))
        history.events += events
        let limits = try #require(Expectations.recorded(in: history)).expectations
        return RunEvaluation(of: history, against: limits)
    }

    @Test(arguments: [Undecided.Reason.noRecovery, .faultNotHealed])
    func `writes prove no recovery that the lab waited for in vain`(reason: Undecided.Reason) throws
    {
        let verdict = try self.judge(adding: [Undecided(reason, "n1 is stuck.").event(at: 7)])
        #expect(verdict.results.first { $0.name == .progress }?.status == .inconclusive)
        #expect(verdict.undecided.map(\.reason) == [reason])
    }

    @Test func `a check is not met beside a violation of its guarantee`() throws {
        let violation = Violation(.watchDiffers, sentence: "An event was wrong.")
        let verdict = try self.judge(adding: [violation.event(at: 7)])
        #expect(try !#require(verdict.results.first { $0.name == .watch }).isApplicable)
    }

    @Test(arguments: [(Int64(5), true), (7, false)])
    func `a start after the start limit is a recovery only if a step planned it`(
        heal: Int64,
        isPlanned: Bool
    ) throws {
        let kill = FaultRecord(
            id: 1,
            fault: try Fault(parsing: "kill n1"),
            resolved: ["n1"],
            requestedStart: 3,
            requestedEnd: heal
        )
        var failure = MemberStateEvent(.failed, of: "n1")
        failure.detail = "start limit reached: 2 starts within 60 seconds"
        failure.isAtStartLimit = true
        let verdict = try self.judge(
            adding: [failure.event(at: 4), RunPhase.recovery.event(at: 6)] + kill.events
        )
        let progress = try #require(verdict.results.first { $0.name == .progress })
        #expect(progress.status == (isPlanned ? .holds : .inconclusive))
        #expect(verdict.undecided.contains { $0.reason == .noRecovery } != isPlanned)
        #expect((verdict.remarks + [verdict.sentence]).contains { $0.contains("start limit") })
    }

    @Test func `one serving endpoint suffices`() throws {
        let text = Self.sample.replacing(
            #""members":"n1""#,
            with: #""members":"n1,n2","any":"yes""#
        )
        #expect(try self.judge(text).status == .holds)
    }

    @Test func `hashes that differed before an operation are a violation`() throws {
        let event =
            #"{"type":"event","time":7,"event":"earlyAgreement","revision":"2","n1":"aa","n2":"ab","n3":"ac above 1"}"#
        #expect(
            try self.judge(Self.sample + event + "\n").outcome.violations.map(\.name) == [
                "members-differ"
            ]
        )
    }

    @Test func `refused puts are no evidence, and the causes are named`() throws {
        let verdict = try self.judge(
            """
            {"type":"header","version":5}
            {"type":"invoke","id":0,"process":0,"time":1,"f":"put","ops":[{"op":"put","key":"a","value":"1"}]}
            {"type":"fail","id":0,"time":2,"error":"etcdserver: mvcc: database space exceeded"}
            {"type":"invoke","id":1,"process":0,"time":3,"f":"get","ops":[{"op":"range","key":"a"}]}
            {"type":"ok","id":1,"time":4,"revision":1,"term":2,"results":[{}]}
            {"type":"event","time":5,"event":"symptom","member":"n1","kind":"expiredCertificate","count":"3"}
            {"type":"event","time":5,"event":"symptom","member":"n1","kind":"installedSnapshot","count":"1"}
            {"type":"event","time":5,"event":"symptom","member":"n2","kind":"installedSnapshot","count":"9"}

            """
        )
        #expect(verdict.status == .inconclusive)
        expectWording([verdict.sentence] + verdict.remarks)
    }

    @Test(arguments: [5, 15, 21, 25])
    func `an incident's own errors are no cause`(_ time: Int) throws {
        let verdict = try self.judge(
            """
            {"type":"header","version":5}
            {"type":"event","time":2,"event":"symptom","member":"n1","kind":"expiredCertificate","count":"3"}
            {"type":"event","time":3,"event":"fault","id":"1","fault":"expire-cert n1","resolved":"n1","requested":"1"}
            {"type":"invoke","id":0,"process":0,"time":\(time),"f":"put","ops":[{"op":"put","key":"a","value":"1"}]}
            {"type":"fail","id":0,"time":\(time + 1),"error":"etcdserver: mvcc: database space exceeded"}
            {"type":"event","time":27,"event":"fault","id":"2","fault":"full-quota","resolved":"n1","requested":"10",\
            "effective":"12","requestedEnd":"18","effectiveEnd":"20"}
            {"type":"event","time":28,"event":"fault","id":"3","fault":"replace n1","resolved":"n1","requested":"23"}

            """
        )
        #expect(verdict.status == .inconclusive)
        expectWording(verdict.remarks, "\(time)")
    }

    @Test(arguments: [4, 5])
    func `only older histories have facts in their sentences`(_ version: Int) throws {
        let text = """
            {"type":"header","version":\(version)}
            {"type":"event","time":1,"event":"member","member":"n1","state":"exited","detail":"signal 11"}
            {"type":"event","time":2,"event":"note","text":"at 1s kill n1: skipped because the load ended first"}
            {"type":"event","time":3,"event":"note","text":"at 2s kill n2: left out, because nobody led"}
            {"type":"event","time":4,"event":"fault","id":"1","fault":"corrupt n1 db","resolved":"n1","requested":"1",\
            "requestedEnd":"2","probe":"after passed n1: started on the damaged file and caught up"}
            {"type":"event","time":5,"event":"fault","id":"2","fault":"kill n2","resolved":"n2","requested":"3",\
            "probe":"during passed point n2: not probed: it was not reached"}

            """
        let verdict = try self.judge(text)
        let (history, isOlder) = (verdict.analysis.history, version == 4)
        #expect(
            history.events(of: MemberStateEvent.self).first?.event.signal == (isOlder ? 11 : nil)
        )
        #expect(
            history.events(of: NoteEvent.self).compactMap(\.event.skipped)
                == (isOlder ? ["at 1s kill n1", "at 2s kill n2"] : [])
        )
        #expect(history.faults.haveDamaged("n1", at: 9) == isOlder)
        #expect(history.faults.map(\.missedItsPoint) == [false, isOlder])
    }
}
