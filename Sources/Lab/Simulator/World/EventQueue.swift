import Basics

/// What is to happen, by time; what is due at the same time happens in the order it was planned in.
///
/// A binary heap of plain values: an event costs no allocation.
struct EventQueue {
    private struct Item {
        var time: Int64
        var number: UInt64
        var event: Event

        @inline(__always)
        func precedes(_ other: Item) -> Bool {
            self.time != other.time ? self.time < other.time : self.number < other.number
        }
    }

    private var heap = Heap<Item>()
    private var count: UInt64 = 0

    var planned: Int { self.heap.count }

    var nextTime: Int64? { self.heap.first?.time }

    mutating func push(_ event: Event, at time: Int64) {
        self.count += 1
        self.heap.push(Item(time: time, number: self.count, event: event)) { $0.precedes($1) }
    }

    /// Takes out the next event, nil when nothing is left to happen.
    mutating func pop() -> (time: Int64, event: Event)? {
        self.heap.pop { $0.precedes($1) }.map { ($0.time, $0.event) }
    }
}
