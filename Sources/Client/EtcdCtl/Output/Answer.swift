import Basics
import EtcdAPI

/// What a command has to say, in each form of `--write-out` that it has.
struct Answer {
    var simple: (inout Lines) -> Void
    var fields: ((inout Lines) -> Void)?
    var json: ((inout Document) -> Void)?
    var protobuf: (() -> [UInt8])?
    var table: Table?
}

extension Answer {
    /// The answer that a response is: its JSON and its protocol buffer follow from the schema.
    init(
        _ response: some WireMessage,
        _ schema: MessageSchema,
        simple: @escaping (inout Lines) -> Void,
        fields: ((inout Lines) -> Void)? = nil
    ) {
        self.init(
            simple: simple,
            fields: fields,
            json: { $0.message(response, schema) },
            protobuf: { response.encode() }
        )
    }

    /// The same for a response that is one sentence, and in fields its header if that is given.
    init(
        _ response: some WireMessage,
        _ schema: MessageSchema,
        saying sentence: String,
        header: ResponseHeader? = nil
    ) {
        self.init(response, schema) { $0.add(sentence) }
        self.fields = header.map { header in { $0.fields(header) } }
    }
}

/// Prints answers as a command line asks.
struct Printer: Sendable {
    enum Form: String, CaseIterable {
        case simple, json, fields, protobuf, table
        case textJSON = "text-json"
    }

    let form: Form
    let isHex: Bool

    init(_ invocation: Invocation) throws(Failure) {
        let (word, all) = (invocation.text(.writeOut), Option.writeOut.choices)
        guard let form = Form(rawValue: word) else {
            let known = all.joined(separator: ", ")
            throw Failure("unsupported output format: \(word) is not one of \(known)", .badFeature)
        }
        (self.form, self.isHex) = (form, invocation.isOn(.hex))
    }

    func show(_ answer: Answer) throws(Failure) {
        let bytes: [UInt8]? =
            switch self.form {
            case .simple: self.lines(answer.simple)
            case .fields: answer.fields.map(self.lines)
            case .json: answer.json.map { Document.line(.structs, $0) }
            case .textJSON: answer.json.map { Document.line(.text, $0) }
            case .protobuf: answer.protobuf?()
            case .table: answer.table.map { self.lines($0.draw) }
            }
        guard let bytes else {
            throw Failure("\(self.form.rawValue) not supported as output format", .badFeature)
        }
        Console.write(bytes)
    }

    private func lines(_ body: (inout Lines) -> Void) -> [UInt8] {
        var lines = Lines(isHex: self.isHex)
        body(&lines)
        return lines.bytes
    }
}

extension Option {
    static let writeOut = Option(
        "write-out",
        .text("FORM"),
        "Output format.",
        standard: "simple",
        others: ["w"],
        choices: Printer.Form.allCases.map(\.rawValue)
    )
    static let hex = Option("hex", .boolean, "Print keys, values and IDs in hexadecimal.")
}
