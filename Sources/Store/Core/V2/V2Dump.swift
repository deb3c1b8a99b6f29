import Basics

/// A store on its way to be the text that etcd keeps in a snapshot; it is made piece by piece, of a copy.
///
/// ```
/// {"Root":{"Path":"/","CreatedIndex":0,"ModifiedIndex":0,"ExpireTime":"0001-01-01T00:00:00Z","Value":"",
///          "Children":{"0":{…},"1":{…}}},          null in a file
///  "WatcherHub":{"EventHistory":{
///     "Queue":{"Events":[…],"Size":n,"Front":0,"Back":n,"Capacity":1000},      a ring, null where it is empty
///     "StartIndex":i,"LastIndex":j}},
///  "CurrentIndex":j,"Stats":{…},"CurrentVersion":2}
/// ```
public struct V2Dump: Sendable {
    private let store: V2Store
    private var writer = JSONWriter()
    /// What is still to be written of each directory that is open.
    private var open: [ArraySlice<V2Path>] = []
    private var events: ArraySlice<V2Event>

    public init(_ store: V2Store) {
        self.store = store
        self.events = store.history.events
        self.writer.open("{")
        self.writer.name("Root")
        self.begin(.root)
    }

    /// Writes about so many bytes more; returns the text when it is complete, and is used up then.
    public mutating func step(bytes: Int) -> [UInt8]? {
        let start = self.writer.bytes.count
        while self.writer.bytes.count - start < bytes {
            if !self.open.isEmpty {
                self.writeNode()
            } else if let event = self.events.popFirst() {
                event.write(to: &self.writer, at: nil)
            } else {
                self.finish()
                return self.writer.bytes
            }
        }
        return nil
    }

    /// Like `step`, but hands the text over as it is written, and keeps none of it.
    public mutating func takePiece(bytes: Int) -> (text: [UInt8], isLast: Bool) {
        let isLast = self.step(bytes: bytes) != nil
        defer { self.writer.bytes = [] }
        return (self.writer.bytes, isLast)
    }

    private mutating func writeNode() {
        if let path = self.open[self.open.count - 1].popFirst() {
            self.writer.name(String(decoding: path.name, as: UTF8.self))
            return self.begin(path)
        }
        self.open.removeLast()
        self.writer.close("}")
        self.writer.close("}")
        guard self.open.isEmpty else { return }
        for name in ["WatcherHub", "EventHistory", "Queue"] {
            self.writer.name(name)
            self.writer.open("{")
        }
        self.writer.name("Events")
        self.writer.open("[")
    }

    private mutating func begin(_ path: V2Path) {
        guard let node = self.store[path] else { preconditionFailure("\(path) is listed and gone") }
        self.writer.open("{")
        self.writer.name(plain: "Path")
        self.writer.string(utf8: path.bytes)
        self.number("CreatedIndex", node.created)
        self.number("ModifiedIndex", node.modified)
        self.writer.member("ExpireTime", node.expiry.map(V2Time.text) ?? V2Time.never)
        self.writer.name(plain: "Value")
        self.writer.string(utf8: node.value ?? [])
        self.writer.name(plain: "Children")
        if node.isDirectory {
            self.writer.open("{")
            self.open.append(self.store.children(of: path)[...])
        } else {
            self.writer.null()
            self.writer.close("}")
        }
    }

    private mutating func finish() {
        let events = self.store.history.events
        // etcd writes into the places that it finds.
        for _ in events.count..<V2History.capacity { self.writer.null() }
        self.writer.close("]")
        self.number("Size", UInt64(events.count))
        self.number("Front", 0)
        self.number("Back", UInt64(events.count % V2History.capacity))
        self.number("Capacity", UInt64(V2History.capacity))
        self.writer.close("}")
        self.number("StartIndex", events.first?.index ?? 0)
        self.number("LastIndex", events.last?.index ?? 0)
        self.writer.close("}")
        self.writer.close("}")
        self.number("CurrentIndex", self.store.index)
        self.writer.name("Stats")
        self.store.counts.write(to: &self.writer)
        self.number("CurrentVersion", 2)
        self.writer.close("}")
    }

    private mutating func number(_ name: StaticString, _ value: UInt64) {
        self.writer.name(plain: name)
        self.writer.uint64(value)
    }
}

extension V2Store {
    /// The text of `V2Dump`, at once.
    public func dump() -> [UInt8] {
        var dump = V2Dump(self)
        return dump.step(bytes: .max) ?? []
    }
}
