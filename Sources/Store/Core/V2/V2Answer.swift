/// What a client is told about keys.
public struct V2Answer: Equatable, Sendable {
    /// HTTP's.
    public let status: Int
    /// The store's index.
    public let index: UInt64
    /// A line of JSON.
    public let body: [UInt8]

    public var isSuccess: Bool { self.status < 300 }
    /// Whether the store was not even asked; see `V2Error.refusal`.
    public var isRefusal: Bool { self.status == 409 }

    init(status: Int, index: UInt64, body: [UInt8]) {
        self.status = status
        self.index = index
        self.body = body
    }

    public init(_ error: V2Error) {
        self.init(status: error.status, index: error.index, body: error.json)
    }

    /// The answer to the change that made an event; one that `isTerse` tells of no node that was written.
    public init(_ event: V2Event, isTerse: Bool, at now: Int64) {
        let isNew = event.action == .create || event.action == .set && event.previous == nil
        var body = Array("{\"action\":\"\(event.action.rawValue)\"}\n".utf8)
        if !isTerse || event.action.removes { body = event.line(at: now) }
        self.init(status: isNew ? 201 : 200, index: event.index, body: body)
    }

    /// How it travels among a member's other answers: status and index in eight bytes each, and the body.
    public var bytes: [UInt8] {
        let numbers = [UInt64(self.status), self.index]
        return numbers.flatMap { number in
            (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * $0)) }
        } + self.body
    }

    public init(bytes: [UInt8]) {
        func number(_ place: Int) -> UInt64 {
            bytes.dropFirst(place).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
        }
        self.init(status: Int(number(0)), index: number(8), body: Array(bytes.dropFirst(16)))
    }
}
