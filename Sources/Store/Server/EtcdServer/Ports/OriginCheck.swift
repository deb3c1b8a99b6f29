import NIOCore
import Synchronization

/// Applies `--cors` to requests on all threads, and logs a refusal at most every 10 s.
final class OriginCheck: Sendable {
    private static let logPause: TimeAmount = .seconds(10)
    /// The client chooses the text, so the log takes only its start.
    private static let loggedBytesMax = 256

    private let origins: AllowedOrigins
    private let logger: Logger
    private let unlogged = Mutex((count: 0, nextLogAt: NIODeadline.distantPast))

    init(_ origins: AllowedOrigins, _ logger: Logger) {
        self.origins = origins
        self.logger = logger
    }

    /// Why a request with this `Origin` header is refused; nil if it is not.
    func refusal(of origin: String?, from peer: String) -> String? {
        guard let origin, let refusal = self.origins.refusal(of: origin) else { return nil }
        if let count = self.countRefusal() {
            let start = String(decoding: origin.utf8.prefix(Self.loggedBytesMax), as: UTF8.self)
            self.logger.warn(
                "refused a request whose origin is not allowed by --cors",
                .text("origin", start),
                .text("remote-addr", peer),
                .number("requests since the last line", count)
            )
        }
        return refusal
    }

    /// Returns the number of refusals since the last line if another line is due.
    private func countRefusal() -> Int? {
        self.unlogged.withLock { unlogged -> Int? in
            let (count, now) = (unlogged.count + 1, NIODeadline.now())
            guard now >= unlogged.nextLogAt else {
                unlogged.count = count
                return nil
            }
            unlogged = (0, now + Self.logPause)
            return count
        }
    }
}
