import Basics
import EtcdAPI
import StoreBasics

/// The output of the forms `simple` and `fields`; bytes, since keys and values need not be text.
struct Lines {
    let isHex: Bool
    private(set) var bytes: [UInt8] = []

    init(isHex: Bool) {
        self.isHex = isHex
    }

    mutating func add(_ line: String = "") { self.add(bytes: line.utf8) }

    mutating func add(bytes line: some Sequence<UInt8>) {
        self.bytes += line
        self.bytes.append(0x0A)
    }

    /// A key or a value, which `--hex` spells out.
    mutating func add(stored: [UInt8]) { self.add(bytes: self.spelled(stored)) }

    mutating func add(_ pair: KeyValue?) {
        guard let pair else { return }
        self.add(stored: pair.key)
        self.add(stored: pair.value)
    }

    func spelled(_ stored: [UInt8]) -> [UInt8] {
        self.isHex ? stored.flatMap { ("\\x" + GoValue.hex($0, digits: 2)).utf8 } : stored
    }

    mutating func field(_ name: String, _ value: some CustomStringConvertible) {
        self.add("\"\(name)\" : \(value)")
    }

    mutating func field(_ name: String, quoting bytes: some Sequence<UInt8>) {
        self.field(name, GoValue.quoted(Array(bytes)))
    }

    mutating func field(_ name: String, member id: UInt64) {
        self.field(name, String(id, radix: self.isHex ? 16 : 10))
    }

    mutating func field(_ name: String, lease id: Int64) {
        self.field(name, self.isHex ? Spelling.lease(id) : "\(id)")
    }

    mutating func fields(_ pair: KeyValue?, prefix: String = "") {
        guard let pair else { return }
        self.field(prefix + "Key", quoting: pair.key)
        self.field(prefix + "CreateRevision", pair.createRevision)
        self.field(prefix + "ModRevision", pair.modRevision)
        self.field(prefix + "Version", pair.version)
        self.field(prefix + "Value", quoting: pair.value)
        self.field(prefix + "Lease", lease: pair.lease)
    }

    mutating func fields(_ header: ResponseHeader?) {
        let header = header ?? ResponseHeader()
        self.field("ClusterID", member: header.clusterID)
        self.field("MemberID", member: header.memberID)
        if header.revision > 0 { self.field("Revision", header.revision) }
        self.field("RaftTerm", header.raftTerm)
    }
}
