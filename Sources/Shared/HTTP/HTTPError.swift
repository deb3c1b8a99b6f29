import NIOCore
import NIOPosix

package struct HTTPError: Error, Sendable, CustomStringConvertible {
    /// What was being done, and where: "listening on http://127.0.0.1:2380".
    package let operation: String
    package let reason: String
    /// Whether the other end took the connection and did not answer in time.
    package let isSilence: Bool
    /// Whether a single request found no connection, and so did nothing.
    package var isUnsent = false

    package init(operation: String, reason: String, isSilence: Bool = false) {
        self.operation = operation
        self.reason = reason
        self.isSilence = isSilence
    }

    package init(operation: String, cause: any Error) {
        self.init(operation: operation, reason: FailureText.describe(cause))
    }

    package var description: String { "\(self.operation): \(self.reason)" }
}

package enum FailureText {
    package static func describe(_ error: any Error) -> String {
        switch error {
        case let error as IOError:
            return Self.words[error.errnoCode] ?? "\(error)"
        case let error as NIOConnectionError:
            guard let first = error.connectionErrors.first else {
                return "the name cannot be resolved"
            }
            return Self.describe(first.error)
        case ChannelError.connectTimeout:
            return "timed out"
        case ChannelError.eof, ChannelError.ioOnClosedChannel, ChannelError.alreadyClosed,
            ChannelError.inputClosed, ChannelError.outputClosed:
            return "connection closed"
        case let error as HTTPError:
            return error.reason
        default:
            return "\(error)"
        }
    }

    /// In words that do not depend on the C library's locale.
    private static let words: [CInt: String] = [
        2: "no such file or directory",
        13: "permission denied",
        24: "too many open files",
        32: "broken pipe",
        98: "address already in use",
        99: "cannot assign requested address",
        101: "network is unreachable",
        103: "connection aborted",
        104: "connection reset by peer",
        110: "connection timed out",
        111: "connection refused",
        113: "no route to host",
    ]
}
