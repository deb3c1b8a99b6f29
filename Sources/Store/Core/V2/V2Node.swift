import Basics

/// A file or a directory.
public struct V2Node: Equatable, Sendable {
    /// Nil in a directory.
    public var value: [UInt8]?
    public var created: UInt64
    public var modified: UInt64
    /// When it is to be removed, in nanoseconds since 1970.
    public var expiry: Int64?

    var isDirectory: Bool { self.value == nil }

    /// A node's approximate size in a snapshot's text.
    static func bytes(_ path: V2Path, _ value: [UInt8]?) -> Int {
        160 + 2 * V2Text.quotedCount(path.bytes) + V2Text.quotedCount(value ?? [])
    }
}

/// A node as an answer tells of it.
struct V2NodeView: Equatable, Sendable {
    var path = V2Path.root
    /// Nil also in a file that is gone.
    var value: [UInt8]?
    var isDirectory = false
    var expiry: Int64?
    /// The seconds that were left at its event; nil where the entry does not say when that was.
    var ttl: Int64?
    var modified: UInt64 = 0
    var created: UInt64 = 0

    /// Writes what stands before a directory's `nodes`; the path whole for a snapshot, where `now` is nil.
    func open(to writer: inout JSONWriter, at now: Int64?) {
        writer.open("{")
        if case let key = now == nil ? self.path.bytes : V2Path.shown(self.path.bytes), !key.isEmpty
        {
            writer.name(plain: "key")
            writer.string(utf8: key)
        }
        if let value = self.value {
            writer.name(plain: "value")
            writer.string(utf8: value)
        }
        if self.isDirectory {
            writer.name(plain: "dir")
            writer.bool(true)
        }
        guard let expiry = self.expiry else { return }
        writer.member("expiration", V2Time.text(expiry))
        if let ttl = self.ttl ?? now.map({ V2Time.ttl(until: expiry, at: $0) }), ttl != 0 {
            writer.name(plain: "ttl")
            writer.int64(ttl)
        }
    }

    func close(to writer: inout JSONWriter) {
        for (name, index) in [("modifiedIndex", self.modified), ("createdIndex", self.created)]
        where index != 0 {
            writer.name(name)
            writer.uint64(index)
        }
        writer.close("}")
    }
}

extension V2NodeView {
    /// A node as it is at `time`, which is 0 when it is not known.
    init(_ path: V2Path, _ node: V2Node, at time: Int64 = 0) {
        self.init(
            path: path,
            value: node.value,
            isDirectory: node.isDirectory,
            expiry: node.expiry,
            ttl: time == 0 ? nil : node.expiry.map { V2Time.ttl(until: $0, at: time) },
            modified: node.modified,
            created: node.created
        )
    }

    init(from reader: inout JSONReader) throws(JSONError) {
        var view = V2NodeView()
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            switch name {
            case "key": view.path = V2Path(try reader.string())
            case "value": view.value = V2Text.mended(try reader.stringBytes())
            case "dir": view.isDirectory = try reader.bool()
            case "expiration": view.expiry = try reader.expiry()
            case "ttl": view.ttl = try reader.int64()
            case "modifiedIndex": view.modified = try reader.uint64()
            case "createdIndex": view.created = try reader.uint64()
            default: try reader.skipFlat()
            }
        }
        self = view
    }
}
