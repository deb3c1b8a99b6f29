import Platform
import Basics
import EtcdAPI
import Foundation
import WorkloadMessages

/// A request of the client protocol, which `docs/reference/client-protocol.md` defines.
struct ClientRequest: Sendable {
    enum Verb: String { case open, read, write, cas, add, list }

    static let version = 1

    let verb: Verb
    private var key: [UInt8] = []
    private var fields: [(String, JSONText)]

    static let open = ClientRequest(verb: .open, fields: [("version", .integer(Self.version))])

    func line(id: Int, timeout: Duration) -> [UInt8] {
        let head: [(String, JSONText)] = [
            ("id", .integer(id)), ("op", .string(self.verb.rawValue)),
        ]
        let seconds = JSONText.number(Double(timeout.nanoseconds) / 1e9)
        return Array(
            (JSONText.object(head + self.fields + [("timeout", seconds)]).compact() + "\n").utf8
        )
    }

    /// The store's response that an answer with the outcome ok stands for; nil if it lacks its result.
    func response(to answer: ClientAnswer) -> LoadResponse? {
        let header = ResponseHeader()
        func read(_ values: [String]) -> LoadResponse {
            var response = RangeResponse()
            response.header = header
            response.kvs = values.map { KeyValue(key: self.key, value: Array($0.utf8)) }
            response.count = Int64(values.count)
            return .range(response)
        }
        switch self.verb {
        case .read: return answer.hasValue ? read(answer.value.map { [$0] } ?? []) : nil
        case .list: return answer.values.map(read)
        case .open, .write, .add: return .put(PutResponse(header: header))
        case .cas:
            let put = ResponseOp(response: .responsePut(PutResponse()))
            return answer.matched.map {
                .txn(TxnResponse(header: header, succeeded: $0, responses: $0 ? [put] : []))
            }
        }
    }
}

extension ClientRequest {
    /// Nil for a request that the workloads of a system do not make.
    init?(_ request: LoadRequest, hasSets: Bool) {
        func field(_ name: String, _ bytes: [UInt8]) -> (String, JSONText) {
            (name, .string(String(decoding: bytes, as: UTF8.self)))
        }
        switch request {
        case .range(let range):
            self.init(
                verb: hasSets ? .list : .read,
                key: range.key,
                fields: [field("key", range.key)]
            )
        case .put(let put):
            self.init(
                verb: hasSets ? .add : .write,
                fields: [field("key", put.key), field("value", put.value)]
            )
        case .txn(let transaction):
            guard case .value(let expected)? = transaction.compare.first?.targetUnion,
                case .requestPut(let put)? = transaction.success.first?.request
            else { return nil }
            self.init(
                verb: .cas,
                fields: [
                    field("key", put.key), field("expected", expected), field("value", put.value),
                ]
            )
        case .deleteRange, .compact: return nil
        }
    }
}

/// A line of a client's output.
struct ClientAnswer: Decodable, Sendable {
    enum Outcome: String, Decodable { case ok, fail, unknown }

    private enum CodingKeys: CodingKey { case id, outcome, error, value, values, matched }

    let id: Int
    let outcome: Outcome
    let error: String?
    /// Whether it has the key `value`, which is null for a register without one.
    let hasValue: Bool
    let value: String?
    let values: [String]?
    let matched: Bool?

    init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        self.id = try fields.decode(Int.self, forKey: .id)
        self.outcome = try fields.decode(Outcome.self, forKey: .outcome)
        self.error = try fields.decodeIfPresent(String.self, forKey: .error)
        self.hasValue = fields.contains(.value)
        self.value = try fields.decodeIfPresent(String.self, forKey: .value)
        self.values = try fields.decodeIfPresent([String].self, forKey: .values)
        self.matched = try fields.decodeIfPresent(Bool.self, forKey: .matched)
    }

    init?(line: [UInt8]) {
        let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]
        guard
            let answer = try? JSONDecoder().decode(
                Self.self,
                from: Data(line.trimmingPrefix(byteOrderMark))
            )
        else { return nil }
        self = answer
    }
}
