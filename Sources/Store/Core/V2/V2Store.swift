/// The store of the v2 API: a tree of files and directories, an index that counts its changes, and the last of them.
///
/// ```
/// /0   members and version; their changes count like any other, so clients' indexes begin above 1
/// /1   the keys of clients
/// /2   users and roles
/// ```
///
/// It has no clock. Commands say when their nodes expire, and `expire` says what time it is.
public struct V2Store: Sendable {
    var tree = V2Tree()
    var history = V2History()
    var counts = V2Counts()
    public internal(set) var index: UInt64 = 0

    /// Directories that are always there, and that nobody changes.
    static let fixed: [V2Path] = [.root, .cluster, .keys]
    /// etcd takes an expiry before 2000 for none, where it makes a node.
    private static let expiryMin = 946_684_800 * V2Time.second

    public init() {
        for path in Self.fixed { self.tree.put(path, V2Node(created: 0, modified: 0)) }
    }

    /// What it takes in a snapshot's text, about, without its history.
    public var bytes: Int { self.tree.bytes }

    /// When the next node expires; nil while none has a TTL.
    public var nextExpiry: Int64? { self.tree.nextExpiry?.moment }

    /// Whether nothing shows that a client has ever changed it.
    ///
    /// Entries are applied by it, so it follows from what a snapshot holds and from nothing else.
    public var isUntouched: Bool {
        self.tree.childCount(of: .keys) == 0 && self.tree[.accounts] == nil
            && self.history.events.allSatisfy { $0.node.path.isWithin(.cluster) }
    }

    /// Whether it holds what etcd 3.6 refuses to start with: keys, users or roles.
    public var hasContent: Bool {
        [V2Path.keys, V2Accounts.users, V2Accounts.roles].contains {
            self.tree.childCount(of: $0) > 0
        }
    }

    public subscript(path: V2Path) -> V2Node? { self.tree[path] }

    /// Ascending, the hidden ones included.
    public func children(of path: V2Path) -> [V2Path] { self.tree.children(of: path) }

    /// Whether a command would give a directory another TTL, which etcd 3.5 fails to do.
    public func updatesDirectory(_ command: V2Command) -> Bool {
        command.action == .update && command.value.isEmpty && !Self.fixed.contains(command.path)
            && self.tree[command.path]?.isDirectory == true
    }

    // Changes.

    /// Carries a command out.
    ///
    /// - Throws: What its client is told; nothing but the counts has changed then.
    public mutating func apply(_ command: V2Command) throws(V2Error) -> V2Change {
        let action = command.action
        do throws(V2Error) {
            let change =
                switch action {
                case .create, .set: try self.create(command)
                case .update, .compareAndSwap: try self.update(command)
                case .delete, .compareAndDelete, .expire: try self.delete(command)
                }
            self.note(change.event)
            return change
        } catch {
            self.counts.add(action, succeeded: false)
            throw error
        }
    }

    /// Removes the nodes whose time has come, the earliest first.
    public mutating func expire(at time: Int64) -> [V2Change] {
        var changes: [V2Change] = []
        while let (moment, path) = self.tree.nextExpiry, moment <= time, let node = self.tree[path]
        {
            let change = self.remove(path, node, .expire, at: time)
            self.note(change.event)
            changes.append(change)
        }
        return changes
    }

    /// Counts on from another index; the history, whose indexes would not fit, is forgotten.
    public mutating func renumber(to index: UInt64) {
        guard index != self.index else { return }
        self.index = index
        self.forgetHistory()
    }

    public mutating func forgetHistory() { self.history = V2History() }

    /// Puts files in the place of all that is below `V2Path.cluster`, which is no event.
    public mutating func replaceCluster(with files: [(path: V2Path, value: [UInt8])]) {
        for child in self.children(of: .cluster) { _ = self.tree.remove(child) }
        for (path, value) in files {
            try? self.makeDirectories(above: path, at: self.index)
            self.tree.put(path, V2Node(value: value, created: self.index, modified: self.index))
        }
    }

    private var nextIndex: UInt64 { self.index &+ 1 }

    private mutating func note(_ event: V2Event) {
        self.index = event.index
        self.history.add(event)
        self.counts.add(event.action, succeeded: true)
    }

    private mutating func create(_ command: V2Command) throws(V2Error) -> V2Change {
        var path = command.path
        if command.method == .post { path = path.appending(V2Time.digits(self.nextIndex, 20)) }
        let isRefresh = command.isRefresh && command.action == .set
        let value = isRefresh ? try self.node(path).value ?? [] : command.value
        try self.checkWritable(path)
        let old = self.tree[path]
        if let old {
            guard command.action == .set else { throw self.error(.exists, path) }
            guard !old.isDirectory else { throw self.error(.notFile, path) }
        }
        try self.makeDirectories(above: path, at: self.nextIndex)
        let node = V2Node(
            value: command.isDirectory ? nil : value,
            created: self.nextIndex,
            modified: self.nextIndex,
            expiry: command.expiry.flatMap { $0 < Self.expiryMin ? nil : $0 }
        )
        self.tree.put(path, node)
        return V2Change(
            event: V2Event(
                action: command.action,
                node: V2NodeView(path, node, at: command.time),
                previous: old.map { V2NodeView(path, $0, at: command.time) },
                isRefresh: isRefresh
            )
        )
    }

    private mutating func update(_ command: V2Command) throws(V2Error) -> V2Change {
        let path = command.path
        try self.checkWritable(path)
        let old = try self.node(path)
        if old.isDirectory, !command.value.isEmpty { throw self.error(.notFile, path) }
        try self.compare(old, command)
        var node = old
        node.expiry = command.expiry
        if !old.isDirectory {
            node.modified = self.nextIndex
            if !command.isRefresh { node.value = command.value }
        }
        self.tree.put(path, node)
        // A directory keeps its index, whatever its event says.
        node.modified = self.nextIndex
        return V2Change(
            event: V2Event(
                action: command.action,
                node: V2NodeView(path, node, at: command.time),
                previous: V2NodeView(path, old, at: command.time),
                isRefresh: command.isRefresh
            )
        )
    }

    private mutating func delete(_ command: V2Command) throws(V2Error) -> V2Change {
        let path = command.path
        if !command.compares { try self.checkWritable(path) }
        let node = try self.node(path)
        try self.compare(node, command)
        if node.isDirectory, !command.isRecursive {
            guard command.isDirectory else { throw self.error(.notFile, path) }
            guard self.tree.childCount(of: path) == 0 else { throw self.error(.notEmpty, path) }
        }
        return self.remove(path, node, command.action, at: command.time)
    }

    private mutating func remove(
        _ path: V2Path,
        _ node: V2Node,
        _ action: V2Event.Action,
        at time: Int64
    ) -> V2Change {
        let gone = V2NodeView(
            path: path,
            isDirectory: node.isDirectory,
            modified: self.nextIndex,
            created: node.created
        )
        return V2Change(
            event: V2Event(action: action, node: gone, previous: V2NodeView(path, node, at: time)),
            removed: self.tree.remove(path)
        )
    }

    private func compare(_ node: V2Node, _ command: V2Command) throws(V2Error) {
        guard command.compares else { return }
        guard let value = node.value else { throw self.error(.notFile, command.path) }
        var causes: [String] = []
        if !command.prevValue.isEmpty, command.prevValue != value {
            let texts = [command.prevValue, value].map { String(decoding: $0, as: UTF8.self) }
            causes.append("[\(texts[0]) != \(texts[1])]")
        }
        if command.prevIndex != 0, command.prevIndex != node.modified {
            causes.append("[\(command.prevIndex) != \(node.modified)]")
        }
        guard !causes.isEmpty else { return }
        throw V2Error(.compareFailed, causes.joined(separator: " "), index: self.index)
    }

    private func checkWritable(_ path: V2Path) throws(V2Error) {
        if Self.fixed.contains(path) { throw self.error(.readOnly, .root) }
    }

    private mutating func makeDirectories(above path: V2Path, at index: UInt64) throws(V2Error) {
        guard let parent = path.parent, self.tree[parent]?.isDirectory != true else { return }
        _ = try self.firstMissing(to: path)
        for directory in parent.descent where self.tree[directory] == nil {
            self.tree.put(directory, V2Node(created: index, modified: index))
        }
    }

    // Finding.

    func node(_ path: V2Path) throws(V2Error) -> V2Node {
        if let node = self.tree[path] { return node }
        throw self.error(.keyNotFound, try self.firstMissing(to: path))
    }

    /// Where the tree ends on the way to a path that it does not have.
    ///
    /// It looks from above: from below, a path that anybody may ask for would cost the square of its length.
    ///
    /// - Throws: When a file is in the way.
    private func firstMissing(to path: V2Path) throws(V2Error) -> V2Path {
        for place in path.descent {
            guard let node = self.tree[place] else { return place }
            guard node.isDirectory else { throw self.error(.notDirectory, place) }
        }
        return path
    }

    private func error(_ code: V2Error.Code, _ path: V2Path) -> V2Error {
        V2Error(code, path.description, index: self.index)
    }
}
