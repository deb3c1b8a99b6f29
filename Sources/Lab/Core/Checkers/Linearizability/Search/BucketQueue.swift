/// A priority queue for small priorities from 0, which returns the newest element of the highest one.
struct BucketQueue<Element> {
    private(set) var count = 0
    private var buckets: [[Element]] = []
    private var highest = 0

    mutating func push(_ element: Element, priority: Int) {
        while self.buckets.count <= priority { self.buckets.append([]) }
        self.buckets[priority].append(element)
        self.highest = max(self.highest, priority)
        self.count += 1
    }

    mutating func pop() -> Element? {
        guard self.count > 0 else { return nil }
        while self.buckets[self.highest].isEmpty { self.highest -= 1 }
        self.count -= 1
        return self.buckets[self.highest].removeLast()
    }
}
