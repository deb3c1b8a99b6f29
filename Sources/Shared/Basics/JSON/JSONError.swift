public struct JSONError: Error, Hashable, Sendable, CustomStringConvertible {
    /// What was expected, such as "a string".
    public var expected: String
    /// Where, in bytes from the start of the text.
    public var offset: Int

    public init(expected: String, offset: Int) {
        self.expected = expected
        self.offset = offset
    }

    public var description: String { "expected \(self.expected) at byte \(self.offset)" }
}
