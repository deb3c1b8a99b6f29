/// A binary heap: of its elements the first is at hand, and one comes or goes in logarithmic time.
///
/// The order is that of `Comparable` elements, or is given at each change, the same every time, by an owner
/// whose elements only point to what is compared.
@frozen
public struct Heap<Element> {
    @usableFromInline var elements: [Element] = []

    @inlinable public init() {}

    @inlinable public var count: Int { self.elements.count }
    @inlinable public var first: Element? { self.elements.first }

    @inlinable
    public mutating func push(_ element: Element, by precedes: (Element, Element) -> Bool) {
        var place = self.elements.count
        self.elements.append(element)
        while place > 0, case let parent = (place - 1) / 2, precedes(element, self.elements[parent])
        {
            self.elements[place] = self.elements[parent]
            place = parent
        }
        self.elements[place] = element
    }

    @inlinable @discardableResult
    public mutating func pop(by precedes: (Element, Element) -> Bool) -> Element? {
        guard let last = self.elements.popLast() else { return nil }
        guard let first = self.first else { return last }
        self.replaceFirst(with: last, by: precedes)
        return first
    }

    /// Takes the first element, which must be there, out and another in.
    @inlinable
    public mutating func replaceFirst(
        with element: Element,
        by precedes: (Element, Element) -> Bool
    ) {
        var place = 0
        let count = self.elements.count
        while case var child = 2 * place + 1, child < count {
            if child + 1 < count, precedes(self.elements[child + 1], self.elements[child]) {
                child += 1
            }
            guard precedes(self.elements[child], element) else { break }
            self.elements[place] = self.elements[child]
            place = child
        }
        self.elements[place] = element
    }
}

extension Heap where Element: Comparable {
    @inlinable public mutating func push(_ element: Element) { self.push(element, by: <) }

    @inlinable @discardableResult
    public mutating func pop() -> Element? { self.pop(by: <) }
}

extension Heap: Sendable where Element: Sendable {}
