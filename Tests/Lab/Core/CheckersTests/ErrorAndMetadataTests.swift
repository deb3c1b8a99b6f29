import Checkers
import Histories
import Testing

/// Sequential requests to a store in which `a` was written at revisions 2 and 3.
private struct Script {
    private var lines: [String]
    private var id = 0

    init(header: String = "") {
        self.lines = [#"{"type":"header","version":4\#(header)}"#]
        for revision in 2...3 { self.put(revision) }
    }

    private mutating func add(_ type: String, _ fields: String) {
        self.lines.append(#"{"type":"\#(type)","time":\#(self.lines.count * 10),\#(fields)}"#)
    }

    mutating func call(_ request: String, on member: String = "n1", _ response: String) {
        self.add("invoke", #""id":\#(self.id),"process":0,"member":"\#(member)",\#(request)"#)
        self.add(response.hasPrefix(#""error""#) ? "fail" : "ok", #""id":\#(self.id),\#(response)"#)
        self.id += 1
    }

    mutating func put(_ revision: Int, on member: String = "n1") {
        self.call(
            #""ops":[{"op":"put","key":"a","value":"v\#(revision)"}]"#,
            on: member,
            #""revision":\#(revision),"results":[{}]"#
        )
    }

    mutating func read(at revision: Int, isSerializable: Bool = false, _ response: String) {
        self.call(
            #""serializable":\#(isSerializable),"ops":[{"op":"range","key":"b","revision":\#(revision)}]"#,
            response
        )
    }

    mutating func lease(_ action: String, on member: String = "n1", _ answer: String) {
        self.call(
            #""lease":{"op":"\#(action)","id":1}"#,
            on: member,
            answer.hasPrefix("{") ? #""revision":3,"lease":\#(answer)"# : answer
        )
    }

    mutating func watch(from start: Int, on member: String = "n1") {
        self.add(
            "watching",
            #""process":1,"watch":0,"member":"\#(member)","key":"a","start":\#(start)"#
        )
    }

    mutating func message(_ revision: Int, _ fields: String) {
        self.add("watch", #""process":1,"watch":0,"revision":\#(revision),\#(fields)"#)
    }

    mutating func event(_ revision: Int) {
        self.message(
            revision,
            #""events":[{"key":"a","value":"v\#(revision)","create":2,"mod":\#(revision),"version":\#(revision - 1)}]"#
        )
    }

    mutating func fault(_ command: String) {
        self.add("event", #""event":"fault","fault":"\#(command)""#)
    }

    func violations() throws -> [Violation.Kind] {
        let history = try HistoryReader.read(
            Array((self.lines.joined(separator: "\n") + "\n").utf8)
        )
        let all = CheckerResults(of: history)
        if case .invalid(let violation) = all.sweep.verdict { return [violation.kind] }
        return all.reports.flatMap(\.outcome.violations).map(\.kind)
    }
}

@Suite struct ErrorAndMetadataTests {
    private static let compacted = #""error":"mvcc: required revision has been compacted""#
    private static let future = #""error":"mvcc: required revision is a future revision""#

    @Test(arguments: [
        ("", false), (#","autoCompaction":"no""#, false), (#","autoCompaction":"yes""#, true),
        (#","flag.auto-compaction-retention":"0s""#, false),
        (#","flag.n2:auto-compaction-retention":"10m""#, true), (#","foreignWrites":"yes""#, true),
    ])
    func `only the header excuses a compaction without a request`(
        header: String,
        isExcused: Bool
    ) throws {
        var script = Script(header: header)
        script.watch(from: 2)
        script.message(0, #""cancelled":true,"compact":3"#)
        #expect(try script.violations() == (isExcused ? [] : [.watchResumable]))
        script.read(at: 2, Self.compacted)
        #expect(try script.violations() == (isExcused ? [] : [.wrongError]))
    }

    @Test(arguments: [true, false])
    func `an older run or an operator may have compacted, but only for good`(isOlder: Bool) throws {
        var script = Script(header: isOlder ? #","run":"old""# : "")
        if !isOlder { script.fault("compact") }
        script.read(at: 2, Self.compacted)
        #expect(try script.violations() == [])
        script.read(at: 2, #""revision":3,"results":[{}]"#)
        #expect(try script.violations() == [.wrongAnswer])
    }

    @Test(arguments: 0...2)
    func `a compaction keeps its own revision`(revision: Int) throws {
        var script = Script()
        script.call(#""compact":2"#, #""revision":3"#)
        script.call(#""compact":2"#, Self.compacted)
        script.read(at: revision, Self.compacted)
        #expect(try script.violations() == (revision == 1 ? [] : [.wrongError]))
    }

    @Test(arguments: [3, 4], [true, false])
    func `a returned revision is in the future only for a serializable read`(
        revision: Int,
        isSerializable: Bool
    ) throws {
        var script = Script()
        script.read(at: revision, isSerializable: isSerializable, Self.future)
        #expect(try script.violations() == (revision == 4 || isSerializable ? [] : [.wrongError]))
    }

    @Test(arguments: 2...4)
    func `progress is neither behind its events nor ahead of the store`(revision: Int) throws {
        var script = Script()
        script.watch(from: 3)
        script.message(1, #""created":true"#)
        script.event(3)
        script.message(revision, #""progress":true"#)
        #expect(try script.violations() == (revision == 3 ? [] : [.watchRevision]))
    }

    @Test(arguments: [3, 4], ["n1", "n2"])
    func `a watch from now may begin with a write that its member had not applied`(
        first: Int,
        member: String
    ) throws {
        var script = Script()
        script.watch(from: 0, on: member)
        script.put(4)
        script.message(4, #""created":true"#)
        for revision in first...4 { script.event(revision) }
        #expect(try script.violations() == (first == 3 && member == "n1" ? [.watchResumable] : []))
    }

    @Test(arguments: [true, false], [true, false])
    func `a TTL query may be stale until all members have caught up`(
        isRevoked: Bool,
        isCaughtUp: Bool
    ) throws {
        var script = Script()
        script.lease("grant", #"{"id":1,"ttl":9}"#)
        if isRevoked { script.lease("revoke", #"{"id":1}"#) }
        script.put(4)
        if isCaughtUp { script.put(5, on: "n2") }
        script.lease("timeToLive", on: "n2", isRevoked ? #"{"ttl":8,"granted":9}"# : #"{"ttl":-1}"#)
        let kind: Violation.Kind = isRevoked ? .leaseDiffers : .leaseEarly
        #expect(try script.violations() == (isCaughtUp ? [kind] : []))
    }

    @Test func `a revocation finds a lease within its TTL`() throws {
        var script = Script()
        script.lease("grant", #"{"id":1,"ttl":9}"#)
        script.lease("revoke", #""error":"etcdserver: requested lease not found""#)
        #expect(try script.violations() == [.leaseEarly])
    }
}
