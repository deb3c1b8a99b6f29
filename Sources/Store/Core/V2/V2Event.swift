import Basics

/// One change of the store; each has an index of its own.
public struct V2Event: Equatable, Sendable {
    enum Action: String, Sendable {
        case create, set, update, compareAndSwap, delete, compareAndDelete, expire

        var removes: Bool { self == .delete || self == .compareAndDelete || self == .expire }
    }

    var action: Action
    var node: V2NodeView
    var previous: V2NodeView?
    /// Whether it only gave a node more time, which no watcher hears of.
    var isRefresh = false

    public var index: UInt64 { self.node.modified }

    /// Its approximate size in a snapshot's text.
    var bytes: Int {
        V2Node.bytes(self.node.path, self.node.value)
            + (self.previous.map { V2Node.bytes($0.path, $0.value) } ?? 0)
    }

    /// As clients get it.
    public func line(at now: Int64) -> [UInt8] {
        var writer = JSONWriter()
        self.write(to: &writer, at: now)
        writer.endLine()
        return writer.bytes
    }

    /// For a snapshot where `now` is nil.
    func write(to writer: inout JSONWriter, at now: Int64?) {
        writer.object {
            $0.member("action", self.action.rawValue)
            for case (let name, let view?) in [("node", self.node), ("prevNode", self.previous)] {
                $0.name(name)
                view.open(to: &$0, at: now)
                view.close(to: &$0)
            }
            guard self.isRefresh, now == nil else { return }
            $0.name("refresh")
            $0.bool(true)
        }
    }
}

extension V2Event {
    init(from reader: inout JSONReader) throws(JSONError) {
        var event = V2Event(action: .set, node: V2NodeView())
        try reader.object { (reader: inout JSONReader, name) throws(JSONError) in
            switch name {
            case "action":
                guard let action = Action(rawValue: try reader.string()) else {
                    throw JSONError(expected: "an event's action", offset: reader.position)
                }
                event.action = action
            case "node": event.node = try V2NodeView(from: &reader)
            case "prevNode": event.previous = try V2NodeView(from: &reader)
            case "refresh": event.isRefresh = try reader.bool()
            default: try reader.skipFlat()
            }
        }
        self = event
    }
}

/// An event as it happens.
public struct V2Change: Sendable {
    public let event: V2Event
    /// The nodes that went, those within a directory included.
    var removed: [V2Path] = []

    /// Whether it is about users or roles.
    public var concernsAccounts: Bool { self.event.node.path.isWithin(.accounts) }
}
