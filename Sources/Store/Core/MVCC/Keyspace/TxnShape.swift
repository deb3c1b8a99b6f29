import Basics
import EtcdAPI

/// The structure of a read-only transaction's response, without its header and range results.
struct TxnShape: Sendable {
    private enum Response: Sendable {
        /// An index into the ranges of the branches taken, counted across nested transactions.
        case range(Int)
        case txn(TxnShape)
    }

    private let succeeded: Bool
    private var responses: [Response] = []

    /// Follows the branches that `path` names from `step` on, and appends their ranges to `ranges`.
    init(_ request: TxnRequest, _ path: [Bool], _ step: inout Int, _ ranges: inout [RangeRequest]) {
        self.succeeded = path[step]
        step += 1
        for operation in self.succeeded ? request.success : request.failure {
            switch operation.request {
            case .requestRange(let range)?:
                self.responses.append(.range(ranges.count))
                ranges.append(range)
            case .requestTxn(let nested)?:
                self.responses.append(.txn(TxnShape(nested, path, &step, &ranges)))
            default: preconditionFailure("a transaction that only reads has another operation")
            }
        }
    }

    /// Writes the response, calling `range` with each range's position to write its result.
    func write(to writer: inout WireWriter, range: (Int, inout WireWriter) -> Void) {
        writer.bool(2, self.succeeded)
        for response in self.responses {
            writer.nested(3) { writer in
                switch response {
                case .range(let place): writer.nested(1) { range(place, &$0) }
                case .txn(let nested):
                    writer.nested(4) { writer in
                        writer.message(1, ResponseHeader())
                        nested.write(to: &writer, range: range)
                    }
                }
            }
        }
    }

    /// The protobuf framing before each range's response and after the last, given their lengths.
    func frames(_ lengths: [Int], behind start: [UInt8]) -> [[UInt8]] {
        var first = WireWriter()
        first.raw(start.span)
        first.bool(2, self.succeeded)
        var frames = [first.bytes]
        var nestedHeader = WireWriter()
        nestedHeader.message(1, ResponseHeader())
        for response in self.responses {
            let (field, content): (Int, [[UInt8]]) =
                switch response {
                case .range: (1, [[], []])
                case .txn(let nested): (4, nested.frames(lengths, behind: nestedHeader.bytes))
                }
            let length = content.reduce(Self.rangeBytes(of: response, lengths)) { $0 + $1.count }
            let inner = Self.opening(field, length: length)
            frames[frames.count - 1] +=
                Self.opening(3, length: inner.count + length) + inner + content[0]
            frames += content.dropFirst()
        }
        return frames
    }

    private static func rangeBytes(of response: Response, _ lengths: [Int]) -> Int {
        switch response {
        case .range(let place): lengths[place]
        case .txn(let nested): nested.responses.reduce(0) { $0 + Self.rangeBytes(of: $1, lengths) }
        }
    }

    private static func opening(_ field: Int, length: Int) -> [UInt8] {
        var writer = WireWriter()
        writer.tag(field, .lengthDelimited)
        writer.varint(UInt64(length))
        return writer.bytes
    }
}
