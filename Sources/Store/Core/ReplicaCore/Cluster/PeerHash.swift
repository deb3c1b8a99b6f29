public import Basics
public import EtcdAPI

/// What members ask and answer each other at `GET /members/hashkv`, as Go writes it.
public enum PeerHash {
    /// The revision that is to be hashed; 0 for the current one.
    ///
    /// - Throws: `JSONError` when the text is no such question.
    public static func revision(decodingJSON text: [UInt8]) throws(JSONError) -> Int64 {
        var reader = JSONReader(text)
        let revision = try Self.revision(in: &reader)
        try reader.end()
        return revision
    }

    /// Reads an object, and returns its member `revision`.
    private static func revision(in reader: inout JSONReader) throws(JSONError) -> Int64 {
        var revision: UInt64 = 0
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            if name == "revision" { revision = try reader.uint64() } else { try reader.skip() }
        }
        return Int64(clamping: revision)
    }

    public static func encodeJSON(revision: Int64) -> [UInt8] {
        var writer = JSONWriter()
        writer.object { $0.number("revision", revision) }
        return writer.bytes
    }

    /// The hash, the revision compacted at and the current revision that an answer tells.
    public static func answer(decodingJSON text: [UInt8]) throws(JSONError) -> HashKVResponse {
        var reader = JSONReader(text)
        var answer = HashKVResponse()
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            switch name {
            case "header": answer.header = ResponseHeader(revision: try Self.revision(in: &reader))
            case "hash": answer.hash = UInt32(truncatingIfNeeded: try reader.uint64())
            case "compact_revision": answer.compactRevision = Int64(try reader.number()) ?? 0
            default: try reader.skip()
            }
        }
        try reader.end()
        return answer
    }

    /// The answer; of its header peers are told the revision alone.
    public static func encodeJSON(_ answer: HashKVResponse) -> [UInt8] {
        var writer = JSONWriter()
        writer.object {
            $0.name("header")
            $0.object { $0.number("revision", answer.header?.revision ?? 0) }
            $0.number("hash", Int64(answer.hash))
            $0.number("compact_revision", answer.compactRevision)
            $0.number("hash_revision", answer.hashRevision)
        }
        return writer.bytes
    }
}

extension JSONWriter {
    /// Writes a member that Go leaves out when it is 0.
    fileprivate mutating func number(_ name: String, _ value: Int64) {
        guard value != 0 else { return }
        self.name(name)
        self.int64(value)
    }
}
