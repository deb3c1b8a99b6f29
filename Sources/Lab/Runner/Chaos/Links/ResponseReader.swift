import Basics
import EtcdAPI

/// Finds granted leases and written revisions in the bytes that a member sends on one connection.
///
/// It reads gRPC and the JSON gateway. It finds nothing in TLS.
package struct ResponseReader {
    package enum Finding: Hashable, Sendable {
        case lease(Int64)
        /// A transaction has put a key at this revision.
        case revision(Int64)
    }

    private enum Framing { case http2, http1, unreadable }

    /// No longer response matters to an election.
    private static let messageBytesMax = 65_536
    private static let frameHeadBytes = 9
    private static let messageHeadBytes = 5

    private var framing: Framing?
    /// The incomplete frame or line.
    private var pending: [UInt8] = []
    /// The incomplete message of each stream, or the number of bytes that are left of one that is too long.
    private var messages: [Int: (bytes: [UInt8], skipped: Int)] = [:]

    package init() {}

    package mutating func take(_ bytes: some Collection<UInt8>) -> [Finding] {
        guard let first = bytes.first else { return [] }
        // An HTTP/2 server begins with a short frame, whose length starts with 0.
        let framing =
            self.framing
            ?? (first == 0 ? .http2 : first == UInt8(ascii: "H") ? .http1 : .unreadable)
        self.framing = framing
        guard framing != .unreadable else { return [] }
        self.pending += bytes
        return framing == .http2 ? self.readFrames() : self.readLines()
    }

    /// The gateway writes each message on one line, which the end of a body need not terminate.
    private mutating func readLines() -> [Finding] {
        let lines = self.pending.split(
            separator: UInt8(ascii: "\n"),
            omittingEmptySubsequences: false
        )
        var findings: [Finding] = []
        self.pending = []
        for (index, line) in lines.enumerated() {
            let text = Array(line)
            let isMessage = text.first == UInt8(ascii: "{") && text.count <= Self.messageBytesMax
            if isMessage, let txn = try? MessageSchema.txnResponse.encode(json: text, .from36) {
                let lease = try? MessageSchema.leaseTimeToLiveResponse.encode(json: text, .from36)
                findings += [Self.revision(in: txn), lease.flatMap(Self.lease)].compactMap(\.self)
            } else if isMessage, index == lines.count - 1 {
                self.pending = text
            }
        }
        return findings
    }

    /// See RFC 9113, sections 4.1 and 6.1.
    private mutating func readFrames() -> [Finding] {
        var findings: [Finding] = []
        var rest = self.pending[...]
        while rest.count >= Self.frameHeadBytes {
            let head = Array(rest.prefix(Self.frameHeadBytes))
            let (length, type, flags) = (Self.number(head[0..<3]), head[3], head[4])
            guard rest.count >= Self.frameHeadBytes + length else { break }
            var payload = rest.dropFirst(Self.frameHeadBytes).prefix(length)
            rest = rest.dropFirst(Self.frameHeadBytes + length)
            let stream = Self.number(head[5...])
            guard type == 0 else {
                // Trailers or a reset may cut a message off.
                if type == 1 || type == 3 { self.messages[stream] = nil }
                continue
            }
            if flags & 0x8 != 0, let padding = payload.popFirst() {
                payload = payload.dropLast(Int(padding))
            }
            findings += self.readMessages(payload, of: stream)
        }
        self.pending = Array(rest)
        return findings
    }

    private mutating func readMessages(_ data: ArraySlice<UInt8>, of stream: Int) -> [Finding] {
        let (earlier, toSkip) = self.messages[stream] ?? ([], 0)
        var rest = (earlier + data.dropFirst(toSkip))[...]
        var skipped = max(0, toSkip - data.count)
        var findings: [Finding] = []
        while rest.count >= Self.messageHeadBytes {
            let length = Self.number(rest.dropFirst().prefix(4))
            let body = rest.dropFirst(Self.messageHeadBytes)
            if length > Self.messageBytesMax {
                skipped = max(0, length - body.count)
            } else if body.count >= length {
                let message = Array(body.prefix(length))
                findings += [Self.revision(in: message), Self.lease(in: message)].compactMap(\.self)
            } else {
                break
            }
            rest = body.dropFirst(length)
        }
        self.messages[stream] = rest.isEmpty && skipped == 0 ? nil : (Array(rest), skipped)
        return findings
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> Int {
        bytes.reduce(0) { $0 << 8 | Int($1) }
    }

    private static func revision(in message: [UInt8]) -> Finding? {
        guard let txn = try? TxnResponse(decoding: message), Self.hasPut(txn) else { return nil }
        return txn.header.map { .revision($0.revision) }
    }

    private static func hasPut(_ txn: TxnResponse) -> Bool {
        txn.responses.contains {
            switch $0.response {
            case .responsePut: true
            case .responseTxn(let nested): Self.hasPut(nested)
            default: false
            }
        }
    }

    /// A grant and a renewal have the fields of a lease's description, without its granted TTL.
    ///
    /// The creation of a watch looks like a lease of 1 s.
    private static func lease(in message: [UInt8]) -> Finding? {
        guard let lease = try? LeaseTimeToLiveResponse(decoding: message), lease.id != 0,
            lease.ttl > 1, lease.grantedTTL == 0
        else { return nil }
        return .lease(lease.id)
    }
}
