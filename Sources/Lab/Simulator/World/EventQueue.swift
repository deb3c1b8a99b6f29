import HeapModule

/// What is to happen, by time; what is due at the same time happens in the order it was planned in.
///
/// A heap of plain values: an event costs no allocation.
struct EventQueue<Event> {
    private struct Item: Comparable {
        var time: Int64
        var number: UInt64
        var event: Event

        static func == (left: Item, right: Item) -> Bool { left.number == right.number }

        @inline(__always)
        static func < (left: Item, right: Item) -> Bool {
            left.time != right.time ? left.time < right.time : left.number < right.number
        }
    }

    private var heap = Heap<Item>()
    private var count: UInt64 = 0

    var planned: Int { self.heap.count }

    var nextTime: Int64? { self.heap.min?.time }

    mutating func push(_ event: Event, at time: Int64) {
        self.count += 1
        self.heap.insert(Item(time: time, number: self.count, event: event))
    }

    /// Takes out the next event, nil when nothing is left to happen.
    mutating func pop() -> (time: Int64, event: Event)? {
        self.heap.popMin().map { ($0.time, $0.event) }
    }
}
