import Basics

extension V2Store {
    /// Answers a GET; a directory's nodes are always in order.
    ///
    /// - Returns: Nil when the answer would have more than about `bytesMax` bytes.
    public func get(
        _ path: V2Path,
        isRecursive: Bool,
        at now: Int64,
        bytesMax: Int = .max
    ) -> V2Answer? {
        do { _ = try self.node(path) } catch { return V2Answer(error) }
        var writer = JSONWriter()
        writer.open("{")
        writer.member("action", "get")
        writer.name("node")
        var open: [(view: V2NodeView, rest: ArraySlice<V2Path>)] = []
        var next: V2Path? = path
        while next != nil || !open.isEmpty {
            if let place = next, let node = self.tree[place] {
                let lists = isRecursive || open.isEmpty
                // Sorting them would take long already.
                let least = lists ? 64 * self.tree.childCount(of: place) : 0
                guard writer.bytes.count + least <= bytesMax else { return nil }
                let shown = lists ? self.children(of: place).filter { !$0.isHidden } : []
                let view = V2NodeView(place, node)
                view.open(to: &writer, at: now)
                if shown.isEmpty {
                    view.close(to: &writer)
                } else {
                    writer.name("nodes")
                    writer.open("[")
                    open.append((view, shown[...]))
                }
            } else {
                writer.close("]")
                open.removeLast().view.close(to: &writer)
            }
            next = open.isEmpty ? nil : open[open.count - 1].rest.popFirst()
        }
        writer.close("}")
        writer.endLine()
        return V2Answer(status: 200, index: self.index, body: writer.bytes)
    }

    /// What a watch has missed.
    ///
    /// - Throws: When the history does not reach back to its beginning.
    public func events(for watch: V2Watch) throws(V2Error) -> [V2Event] {
        guard watch.since != 0, let start = self.history.events.first?.index else { return [] }
        guard watch.since >= start else {
            throw V2Error(
                .historyCleared,
                "the requested history has been cleared [\(start)/\(watch.since)]",
                index: self.index
            )
        }
        return self.history.events.dropFirst(Int(clamping: watch.since - start)).filter(watch.finds)
    }

    /// The body of `/v2/stats/store`, with what a member counts for itself.
    public func statistics(gets: (succeeded: UInt64, failed: UInt64), watchers: Int) -> [UInt8] {
        var counts = self.counts
        counts.numbers["getsSuccess"] = gets.succeeded
        counts.numbers["getsFail"] = gets.failed
        counts.numbers["watchers"] = UInt64(watchers)
        var writer = JSONWriter()
        counts.write(to: &writer)
        return writer.bytes
    }
}
