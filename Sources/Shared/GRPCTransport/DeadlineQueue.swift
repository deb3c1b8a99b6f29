import HeapModule
import NIOCore

/// When which streams expire: a heap with one timer for a whole connection.
///
/// A timer per call would cost more than the call. Entries of calls that ended stay until they
/// come to the top; the slot's generation tells them apart.
struct DeadlineQueue {
    private struct Entry: Comparable {
        var deadline: NIODeadline
        var key: StreamKey

        static func < (left: Entry, right: Entry) -> Bool { left.deadline < right.deadline }
    }

    private var heap = Heap<Entry>()

    var next: NIODeadline? { self.heap.min?.deadline }

    mutating func insert(_ deadline: NIODeadline, _ key: StreamKey) {
        self.heap.insert(Entry(deadline: deadline, key: key))
    }

    mutating func popExpired(at now: NIODeadline) -> StreamKey? {
        guard let next, next <= now else { return nil }
        return self.heap.removeMin().key
    }

    /// Removes entries at the front that `isLive` no longer wants, so that the timer can sleep.
    mutating func dropDead(_ isLive: (StreamKey) -> Bool) {
        while let first = self.heap.min, !isLive(first.key) { self.heap.removeMin() }
    }
}

/// Names one use of a stream slot; a key outlives its stream without meaning another.
struct StreamKey: Hashable, Sendable {
    var slot: UInt32
    var generation: UInt32
}
