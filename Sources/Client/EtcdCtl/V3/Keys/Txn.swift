import Basics
import EtcdAPI
import EtcdClient
import StoreBasics

extension Command {
    static let txn = Command(
        name: "txn",
        summary: "Run requests from standard input as one transaction",
        details: """
            The input has three parts, each ended by an empty line: comparisons such as \
            mod("key") > "0", the requests (get, put, del) to run if all succeed, and the \
            requests to run otherwise. A comparison tests value, version, create, mod or \
            lease with =, !=, < or >.
            """,
        example: #"txn <<< $'version("k") = "0"\n\nput k first\n\nget k\n'"#,
        options: [.interactive]
    ) { invocation in
        try invocation.expect(0...0, "txn command does not accept argument")
        let (client, printer) = try await invocation.connect()
        // Reading stops where the request could not be sent any more.
        let bytesMax = client.options.maxSendBytes ?? 2 << 20
        var bytes = 0
        func part<Value: WireMessage>(
            _ prompt: String,
            _ read: ([UInt8]) throws -> Value
        ) throws -> [Value] {
            if invocation.isOn(.interactive) { Console.print(prompt) }
            var values: [Value] = []
            while let line = try Console.readLine() {
                if line.allSatisfy(TypedLine.isBlank) { return values }
                let value = try read(line)
                bytes += value.encode().count
                guard bytes <= bytesMax else {
                    throw Failure(
                        "the transaction is larger than \(bytesMax) bytes; --max-request-bytes raises that limit"
                    )
                }
                values.append(value)
            }
            // What was cut short must not be done by half.
            throw Failure("EOF: each of the three parts ends with an empty line", .invalidInput)
        }
        func step(_ line: [UInt8]) throws -> RequestOp {
            try Txn.step(line, in: invocation.program)
        }
        let request = TxnRequest(
            compare: try part("compares:", Txn.condition),
            success: try part("success requests (get, put, del):", step),
            failure: try part("failure requests (get, put, del):", step)
        )
        try printer.show(Txn.answer(await client.txn(request)))
    }
}

private enum Txn {
    /// Reads `target("key") relation "value"`.
    static func condition(_ line: [UInt8]) throws(Failure) -> Compare {
        func malformed(_ why: String) -> Failure {
            Failure("malformed comparison: \(line.text.trimmed) (\(why))", .invalidInput)
        }
        var rest = line[...]
        func take(upTo marks: String) -> String {
            let word = rest.prefix { !marks.utf8.contains($0) }
            rest = rest.dropFirst(word.count)
            return Array(word).text.trimmed
        }
        let target = take(upTo: "(")
        rest = rest.dropFirst().drop(while: TypedLine.isBlank)
        let key = GoValue.unquoted(from: &rest)
        let relation = take(upTo: "\"`")
        guard let key, relation.first == ")", let value = GoValue.unquoted(from: &rest) else {
            throw malformed(#"expected a comparison like mod("key") > "0""#)
        }
        let relations: [String: Compare.CompareResult] = [
            "=": .equal, "!=": .notEqual, "<": .less, ">": .greater,
        ]
        guard let result = relations[String(relation.dropFirst()).trimmed] else {
            throw malformed("the operator must be =, !=, < or >")
        }
        func number(radix: Int = 10) throws(Failure) -> Int64 {
            try Spelling.number(value.text, radix: radix) { _ in
                Failure("invalid txn compare request: \(line.text.trimmed)", .invalidInput)
            }
        }
        var compare = Compare(result: result, key: key)
        (compare.target, compare.targetUnion) =
            switch target {
            case "ver", "version": (.version, .version(try number()))
            case "c", "create": (.create, .createRevision(try number()))
            case "m", "mod": (.mod, .modRevision(try number()))
            case "val", "value": (.value, .value(value))
            case "lease": (.lease, .lease(try number(radix: 16)))
            default: throw malformed("unknown target \(target)")
            }
        return compare
    }

    static func step(_ line: [UInt8], in program: Program) throws(Failure) -> RequestOp {
        func invalid(_ why: some CustomStringConvertible) -> Failure {
            Failure("invalid txn request: \(line.text.trimmed) (\(why))", .invalidInput)
        }
        let invocation: Invocation
        do {
            invocation = try TypedLine.read(line, as: [.get, .put, .del], in: program)
        } catch {
            throw invalid(
                error.unknown == .command
                    ? "expected get, put or del" : "\(error)"
            )
        }
        guard !invocation.operands.isEmpty else { throw invalid("the key is missing") }
        switch invocation.name {
        case Command.get.name: return RequestOp(request: .requestRange(try Get.request(invocation)))
        case Command.put.name:
            return RequestOp(request: .requestPut(try Put.request(invocation) { [] }))
        default: return RequestOp(request: .requestDeleteRange(try Delete.request(invocation)))
        }
    }

    static func answer(_ response: TxnResponse) -> Answer {
        let parts = response.responses.compactMap(\.response).map { part in
            switch part {
            case .responseRange(let range): Get.answer(range)
            case .responsePut(let put): Put.answer(put)
            case .responseDeleteRange(let deletion): Delete.answer(deletion)
            case .responseTxn(let inner): self.answer(inner)
            }
        }
        return Answer(response, .txnResponse) { lines in
            lines.add(response.succeeded ? "SUCCESS" : "FAILURE")
            for part in parts {
                lines.add()
                part.simple(&lines)
            }
        } fields: { lines in
            lines.fields(response.header)
            lines.field("Succeeded", response.succeeded)
            for part in parts { part.fields?(&lines) }
        }
    }
}

extension Option {
    static let interactive = Option("interactive", .boolean, "Use interactive mode.", others: ["i"])
}
