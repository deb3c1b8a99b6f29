import Basics
import EtcdAPI
import EtcdClient
import StoreBasics

extension Command {
    static let del = Command(
        name: "del",
        operands: "KEY [RANGE_END]",
        summary: "Delete a key, or a range of keys",
        example: "del --prefix config/",
        options: [KeySpan.prefix, KeySpan.fromKey, Delete.range, .previous]
    ) { invocation in
        let request = try Delete.request(invocation)
        // Two keys are easily taken for a list.
        if invocation.operands.count == 2, !invocation.isOn(Delete.range) {
            Console.note(
                "Warning: Keys between \(GoValue.quoted(request.key)) and"
                    + " \(GoValue.quoted(request.rangeEnd)) will be deleted in 2 seconds unless this is"
                    + " interrupted; with --range there is no wait."
            )
            try await Task.sleep(for: .seconds(2))
        }
        let (printer, connection) = (try Printer(invocation), try Connection(invocation))
        let response = try await connection.client().deleteRange(request)
        try printer.show(Delete.answer(response))
        if response.deleted == 0, request.rangeEnd.isEmpty {
            let notice = "API v2 has a key of that name; use rm to remove it"
            await V2Glance(invocation, connection).value(of: request.key, notice: notice)
        }
    }
}

enum Delete {
    static let range = Option("range", .boolean, "Delete up to RANGE_END without the delay.")

    static func request(_ invocation: Invocation) throws(Failure) -> DeleteRangeRequest {
        try invocation.expect(
            1...2,
            "del command needs one argument as key and an optional argument as range_end"
        )
        let keys = try KeySpan(invocation.operands, invocation)
        return DeleteRangeRequest(
            key: keys.key,
            rangeEnd: keys.end,
            prevKV: invocation.isOn(.previous)
        )
    }

    static func answer(_ response: DeleteRangeResponse) -> Answer {
        Answer(response, .deleteRangeResponse) {
            $0.add("\(response.deleted)")
            for pair in response.prevKVs { $0.add(pair) }
        } fields: {
            $0.fields(response.header)
            $0.field("Deleted", response.deleted)
            for pair in response.prevKVs { $0.fields(pair, prefix: "Prev") }
        }
    }
}
