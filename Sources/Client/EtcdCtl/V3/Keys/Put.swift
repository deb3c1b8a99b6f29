import EtcdAPI
import EtcdClient

extension Command {
    static let put = Command(
        name: "put",
        operands: "KEY [VALUE]",
        summary: "Write a key",
        details: """
            Without VALUE, the value is read from standard input. Put -- before an argument \
            that starts with a dash.
            """,
        example: "put greeting hello",
        options: [Put.lease, .previous, Put.keepsValue, Put.keepsLease]
    ) { invocation in
        let request = try Put.request(invocation, input: Console.readAll)
        let (client, printer) = try await invocation.connect()
        try printer.show(Put.answer(await client.put(request)))
    }
}

enum Put {
    static let lease = Option(
        "lease",
        .text("ID"),
        "ID of the lease to attach the key to.",
        standard: "0"
    )
    static let keepsValue = Option("ignore-value", .boolean, "Keep the key's current value.")
    static let keepsLease = Option("ignore-lease", .boolean, "Keep the key's current lease.")

    /// `input` is asked for a value that is no operand.
    static func request(
        _ invocation: Invocation,
        input: () throws(Failure) -> [UInt8]
    ) throws(Failure) -> PutRequest {
        let complaint = "put command needs 1 argument and input from stdin or 2 arguments"
        // etcdctl drops what follows the value, and so stores half of a sentence that lacks its quotes.
        try invocation.expect(1...(invocation.program == .etcdctl ? .max : 2), complaint)
        var request = PutRequest(key: invocation.operands[0], prevKV: invocation.isOn(.previous))
        request.ignoreValue = invocation.isOn(self.keepsValue)
        request.ignoreLease = invocation.isOn(self.keepsLease)
        if request.ignoreValue {
            try invocation.expect(
                1...1,
                "put command needs only 1 argument when 'ignore-value' is set"
            )
        } else if invocation.operands.count > 1 {
            request.value = invocation.operands[1]
        } else {
            request.value = try input()
            guard !request.value.isEmpty else { throw .usage(complaint) }
        }
        request.lease = try Spelling.id(invocation.text(self.lease), of: "lease ID")
        return request
    }

    static func answer(_ response: PutResponse) -> Answer {
        Answer(response, .putResponse) {
            $0.add("OK")
            $0.add(response.prevKV)
        } fields: {
            $0.fields(response.header)
            $0.fields(response.prevKV, prefix: "Prev")
        }
    }
}

extension Option {
    static let previous = Option("prev-kv", .boolean, "Also print the previous key-value pair.")
}
