public struct WireError: Error, Hashable, Sendable, CustomStringConvertible {
    public enum Reason: Hashable, Sendable {
        case truncated
        /// A varint goes on past ten bytes, or its tenth byte carries bits that 64 do not hold.
        case overlongVarint
        /// A tag has field number 0, more than 29 bits, or a wire type that does not exist.
        case invalidTag
        /// A group, which no message of etcd's uses.
        case group
        /// A field came with a wire type that its declared type does not have.
        case wireType
        case invalidUTF8
        /// Messages are nested more than `WireCursor.depthMax` deep.
        case nestedTooDeep
    }

    public var reason: Reason
    /// Where, counted in bytes from the start of the outermost message.
    public var offset: Int

    public init(_ reason: Reason, offset: Int) {
        self.reason = reason
        self.offset = offset
    }

    public var description: String {
        "not a protocol-buffer message: \(self.reason) at byte \(self.offset)"
    }
}
