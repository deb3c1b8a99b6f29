import Basics
import EtcdAPI
import EtcdAPISupport
import Testing

@Suite struct JSONCodingTests {
    private static func read<Message: WireMessage>(
        _ text: String,
        _ dialect: JSONDialect = .from36
    ) throws -> Message {
        let route = try #require(GatewayRoute.all.first { $0.request.name == "\(Message.self)" })
        return try Message(decoding: try route.request.encode(json: Array(text.utf8), dialect))
    }

    @Test(arguments: [JSONDialect.before36, .from36])
    func `every message comes back from its JSON`(_ dialect: JSONDialect) throws {
        #expect(gatewayMessages.count == 2 * GatewayRoute.all.count)
        var random = SeededRandom(seed: 12)
        for (schema, type) in gatewayMessages {
            for _ in 0..<10 {
                let (wire, text) = try type.randomJSON(schema, using: &random)
                let back = try type.canonical(try schema.encode(json: text, dialect))
                #expect(back == wire, "\(schema.name): \(String(decoding: text, as: UTF8.self))")
            }
        }
    }

    @Test(arguments: [
        (#"{"key":"_-8"}"#, RangeRequest(key: [0xFF, 0xEF])),
        (#"{"limit":1e2,"revision":"3.0"}"#, RangeRequest(limit: 100, revision: 3)),
        (#"{"sortOrder":"NOPE"}"#, RangeRequest()),
    ])
    func `3.6 reads what 3.5 refuses`(_ text: String, _ request: RangeRequest) throws {
        #expect(try Self.read(text) == request)
        #expect(throws: JSONError.self) { try Self.read(text, .before36) as RangeRequest }
    }

    @Test(arguments: [
        (#"{"success":[],"success":[]}"#, #"expected only one "success" at byte 24"#),
        (
            #"{"compare":[{"version":1,"value":""}]}"#,
            #"expected no alternative to "value" at byte 33"#
        ),
        (#"{"compare":[{"key":"***"}]}"#, #"expected base64 for "key" at byte 19"#),
        (
            #"{"compare":[{"lease":1e18}]}"#,
            #"expected a whole number of 64 bits for "lease" at byte 21"#
        ),
    ])
    func `a mistake is told with its field and its place`(_ text: String, _ sentence: String) {
        let error = #expect(throws: JSONError.self) { try Self.read(text) as TxnRequest }
        #expect(error?.description == sentence)
    }

    @Test func `nesting without end is refused`() {
        let text = String(repeating: #"{"success":[{"request_txn":"#, count: 100_000)
        let error = #expect(throws: JSONError.self) { try Self.read(text) as TxnRequest }
        #expect(error?.expected == "no deeper nesting")
    }
}
