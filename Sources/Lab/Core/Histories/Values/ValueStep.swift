/// One step of an operation of a data model without revisions.
public struct ValueStep: Hashable, Sendable {
    public var verb: Verb
    public var key: Symbol
    /// The value or element of a write; nil for a write that empties a register.
    public var value: Symbol?
    /// The value without which a compare-and-set does not write.
    public var expected: Symbol?

    public init(_ verb: Verb, key: Symbol, value: Symbol? = nil, expected: Symbol? = nil) {
        self.verb = verb
        self.key = key
        self.value = value
        self.expected = expected
    }

    /// The request in words, such as `add "3.1" to "s0"`.
    package func words(_ text: (Symbol) -> String) -> String {
        self.verb.requestWords(self, text)
    }

    package func valueText(_ text: (Symbol) -> String) -> String {
        self.value.map(text) ?? "nothing"
    }

    /// The result of a read in words; nil for a write.
    package func words(for values: ArraySlice<Symbol>, _ text: (Symbol) -> String) -> String? {
        self.verb.resultWords?(values, text)
    }

    /// A list in brackets; of a long one only the end, and the surroundings of the `marked` elements.
    package static func words(
        forList elements: ArraySlice<Symbol>,
        showing marked: [Symbol] = [],
        _ text: (Symbol) -> String
    ) -> String {
        guard !elements.isEmpty else { return "empty" }
        // A second occurrence proves a duplicate.
        let places = marked.flatMap { mark in
            elements.indices.filter { elements[$0] == mark }.prefix(2)
        }
        let shown = Set(places.flatMap { ($0 - 1)...($0 + 1) }).union(elements.indices.suffix(8))
        var parts: [String] = []
        var next = elements.startIndex
        for place in shown.sorted() where elements.indices.contains(place) {
            if place > next { parts.append("…") }
            parts.append(text(elements[place]))
            next = place + 1
        }
        return "[\(parts.joined(separator: ", "))]"
    }
}

/// The response to a list of `ValueStep`s.
public struct ValueAnswer: Hashable, Sendable {
    /// False if a compare-and-set found another value.
    public var matched: Bool
    /// For each step, the values that it returned.
    public var values: [[Symbol]]
    /// The Raft term of the response; 0 if it has none.
    public var term: Int64 = 0

    public init(matched: Bool = true, values: [[Symbol]] = []) {
        self.matched = matched
        self.values = values
    }
}
