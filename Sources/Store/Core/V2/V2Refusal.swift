import Basics

/// Why a request about members, users or roles was refused.
public struct V2Refusal: Error, Equatable, Sendable {
    /// HTTP's.
    public let status: Int
    public let message: String

    public init(_ status: Int, _ message: String) {
        self.status = status
        self.message = message
    }

    public static let unauthorized = V2Refusal(401, "Insufficient credentials")
    static let invalidJSON = V2Refusal(400, "Invalid JSON in request body.")

    static func auth(_ status: Int, _ message: String) -> V2Refusal {
        V2Refusal(status, "auth: " + message)
    }

    public var json: [UInt8] {
        JSONWriter.text { $0.object { $0.member("message", self.message) } }
    }
}
