public import Basics

extension V2Store {
    /// Reads the text of `V2Dump`, or etcd's.
    public init(dump text: [UInt8]) throws(JSONError) {
        var store = V2Store()
        // As deep as Go reads.
        var reader = JSONReader(text, depthMax: 10_000)
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            switch name {
            case "Root": try store.readTree(&reader)
            case "WatcherHub":
                try store.readHistory(&reader, within: ["EventHistory", "Queue", "Events"])
            case "CurrentIndex": store.index = try reader.uint64()
            case "Stats":
                try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
                    store.counts.numbers[name] = try reader.uint64()
                }
            default: try reader.skipFlat()
            }
        }
        try reader.end()
        self = store
    }

    /// A node that is being read.
    private struct Open {
        let path: V2Path
        var node = V2Node(value: [], created: 0, modified: 0)
        var isDirectory = false
    }

    private mutating func readTree(_ reader: inout JSONReader) throws(JSONError) {
        var open = [Open(path: .root)]
        var hasField = try reader.beginObject()
        while let top = open.indices.last {
            let hasChild: Bool
            if hasField {
                hasChild = try Self.readField(of: &open[top], &reader)
            } else {
                try self.add(open.removeLast(), at: reader.position)
                if open.isEmpty { return }
                hasChild = try reader.hasMember()
            }
            guard hasChild, let parent = open.last?.path else {
                hasField = try reader.hasMember()
                continue
            }
            let place = try reader.name()
            let name = V2Text.mended(Array(reader.bytes(at: place)))
            let path = parent.appending(name)
            guard !name.isEmpty, path.name.elementsEqual(name), self[path]?.value == nil else {
                throw JSONError(expected: "the name of another node", offset: reader.position)
            }
            open.append(Open(path: path))
            hasField = try reader.beginObject()
        }
    }

    /// Returns whether it stopped before a first child.
    private static func readField(
        of open: inout Open,
        _ reader: inout JSONReader
    ) throws(JSONError) -> Bool {
        let place = try reader.name()
        switch String(decoding: reader.bytes(at: place), as: UTF8.self) {
        case "CreatedIndex": open.node.created = try reader.uint64()
        case "ModifiedIndex": open.node.modified = try reader.uint64()
        case "ExpireTime": open.node.expiry = try reader.expiry()
        case "Value": open.node.value = V2Text.mended(try reader.stringBytes())
        case "Children":
            if try reader.null() { return false }
            open.isDirectory = true
            return try reader.beginObject()
        default: try reader.skipFlat()
        }
        return false
    }

    private mutating func add(_ read: Open, at offset: Int) throws(JSONError) {
        var node = read.node
        if read.isDirectory { node.value = nil }
        let isFixed = Self.fixed.contains(read.path)
        guard read.isDirectory || !isFixed && self.tree.childCount(of: read.path) == 0 else {
            throw JSONError(expected: "a directory", offset: offset)
        }
        if isFixed { node.expiry = nil }
        self.tree.put(read.path, node)
    }

    private mutating func readHistory(
        _ reader: inout JSONReader,
        within names: ArraySlice<String>
    ) throws(JSONError) {
        guard let wanted = names.first else {
            var events: [V2Event] = []
            try reader.array { (reader: inout JSONReader) throws(JSONError) in
                if try !reader.null() { events.append(try V2Event(from: &reader)) }
            }
            // The ring may begin anywhere.
            for event in events.sorted(by: { $0.index < $1.index }) { self.history.add(event) }
            return
        }
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            guard name == wanted else { return try reader.skipFlat() }
            try self.readHistory(&reader, within: names.dropFirst())
        }
    }
}

extension JSONReader {
    /// Reads a moment; nil for never.
    mutating func expiry() throws(JSONError) -> Int64? {
        let text = try self.stringBytes()
        if text.elementsEqual(V2Time.never.utf8) { return nil }
        guard let moment = V2Time.moment(text) else {
            throw JSONError(expected: "a time", offset: self.position)
        }
        return moment
    }

    /// Passes over a value without recursion, for which a dump may be too deep.
    mutating func skipFlat() throws(JSONError) {
        // Whether each is an object.
        var open: [Bool] = []
        repeat {
            if open.last == true { _ = try self.name() }
            let kind = try self.kind()
            if kind != .object, kind != .array {
                try self.skip()
            } else if try kind == .object ? self.beginObject() : self.beginArray() {
                open.append(kind == .object)
                continue
            }
            while let isObject = open.last, try !(isObject ? self.hasMember() : self.hasElement()) {
                open.removeLast()
            }
        } while !open.isEmpty
    }
}
