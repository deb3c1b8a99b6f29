import Faults
import Histories
import Testing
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

    private func judge(_ text: String) throws -> Judgement {
        let history = try HistoryReader.read(Array(text.utf8))
        return Judgement(
            of: history,
            held: Expectations.recorded(in: history)?.expectations ?? .unspoken
        )
    }

    @Test(arguments: [
        ("delay n1 1ms", "", "Inconclusive: The fault delay n1 1ms --at @wal was not seen"),
        (
            "pause n1", #","probe":"during passed process n1""#,
            "The fault took effect and was healed. The run missed 1 crash point."
        ),
    ])
    func `a delay that misses its point has not taken effect`(
        fault: String,
        probe: String,
        words: String
    ) throws {
        let event = """
            {"type":"event","time":9,"event":"fault","id":1,"fault":"\(fault) --at @wal","phase":"healed","resolved":"n1",\
            "requested":1,"effective":2,"requestedEnd":3,"effectiveEnd":4,"outcome":"effective",\
            "probe":"during passed point n1: not probed: @wal was not reached","mark":"missedPoint"\(probe)}

            """
        let sentence = try self.judge(Self.sample + event).sentence
        #expect(sentence.contains(words), "\(sentence)")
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
            [prevented], RunStatus.inconclusive, "The fault isolate n1 was not seen to take effect",
            1
        ),
        ([formerlyPrevented, prevented], .inconclusive, "None of the 2 faults was seen", 2),
        ([seen, prevented], .holds, "Only 1 of 2 faults was seen to take effect", 1),
        (["\(seen),\(prevented)", seen], .holds, "Both faults took effect", 0),
    ])
    func `a fault whose probes were all prevented has not taken effect`(
        _ probes: [String],
        _ status: RunStatus,
        _ words: String,
        _ named: Int
    ) throws {
        let verdict = try self.judge(Self.sample + Self.faults(probes))
        #expect(verdict.status == status && verdict.sentence.contains(words), "\(verdict.sentence)")
        #expect(verdict.remarks.count { $0.contains("n3 is down") } == named)
    }

    @Test func `a fault that missed its condition has not taken effect`() throws {
        let note =
            #"{"type":"event","time":9,"event":"note","text":"It was late.","lateFault":"2"}"#
        let verdict = try self.judge(
            Self.sample + Self.faults([Self.seen, Self.seen]) + note + "\n"
        )
        #expect(verdict.course.faults.map(\.tookEffect) == [true, false])
        #expect(
            verdict.sentence.hasSuffix(
                "1 of 2 faults was seen to take effect as planned. The run missed 1 condition."
            )
        )
        #expect(verdict.remarks == ["It was late."])
    }

    @Test func `a delay that Go cannot preempt is named`() throws {
        let verdict = try self.judge(
            Self.sample + Self.faults([Self.seen + #","mark":"notPreemptible""#])
        )
        #expect(verdict.remarks.contains { $0.contains("may have stalled the whole member") })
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
        #expect(verdict.doubts.contains("No final read succeeded through \(names)."))
    }

    @Test func `each met expectation has counts, and one that does not apply is not met`() throws {
        let verdict = try self.judge(Self.sample)
        #expect(verdict.sentence.hasPrefix("Holds: 5 of 5 expectations met"))
        #expect(verdict.results[1].evidence == "1 watch, 2 events")
        #expect(verdict.results[3].line == "  --   users: not applicable, no user")
        #expect(verdict.results.last?.evidence == "1 voter, 1 watch, 1 expired lease")
    }

    @Test(arguments: [
        (#""event":"progress""#, #""event":"note""#, "ended before it could prove progress"),
        (#""members":"n1""#, #""members":"n1,n2""#, "no write committed through n2"),
        (lastEvent, #""revision":2,"progress":true"#, "1 open watch through n1 did not deliver"),
        (lastEvent, #""broken":true"#, "no watch stayed open"),
        (
            lastRead, #""revision":3,"term":2,"results":[{"kvs":[\#(leased),\#(last)],"count":2}]"#,
            "1 abandoned lease did not expire"
        ),
    ])
    func `missing progress is inconclusive and named`(
        _ old: String,
        _ new: String,
        _ reason: String
    ) throws {
        let verdict = try self.judge(Self.sample.replacing(old, with: new))
        #expect(verdict.status == .inconclusive)
        #expect(verdict.sentence.contains(reason), "\(verdict.sentence)")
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
            try self.judge(Self.sample + event + "\n").outcome.findings.map(\.kind) == [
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
        #expect(verdict.sentence == "Inconclusive: Every put was refused: database space exceeded.")
        let causes = ["NOSPACE", "n1 reported an expired certificate", "n2 installed 9 snapshots"]
        #expect(verdict.remarks.map { remark in causes.first { remark.contains($0) } } == causes)
    }

    @Test(arguments: [(5, ["raised"]), (15, []), (21, ["raised"]), (25, ["returned"])])
    func `an incident's own errors are no cause`(_ time: Int, _ causes: [String]) throws {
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
        let named = verdict.remarks.filter { $0.contains(/[Cc]ause:/) }
        #expect(
            named.map { remark in ["raised", "returned"].first { remark.contains($0) } } == causes
        )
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
        let (history, isOlder) = (verdict.course.history, version == 4)
        #expect(verdict.remarks.contains { $0.hasPrefix("n1 died of SIGSEGV") } == isOlder)
        #expect(
            history.events(of: NoteEvent.self).compactMap(\.event.skipped)
                == (isOlder ? ["at 1s kill n1", "at 2s kill n2"] : [])
        )
        #expect(history.faults.haveDamaged("n1", at: 9) == isOlder)
        #expect(history.faults.map(\.missedItsPoint) == [false, isOlder])
    }
}
