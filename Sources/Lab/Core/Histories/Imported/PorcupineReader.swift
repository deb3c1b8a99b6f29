/// Reads the key-value histories that Porcupine's tests use, one event a line in EDN.
///
///     {:process 9, :type :invoke, :f :append, :key "0", :value "x 9 0 y"}
///
/// Functions are `get`, `put` and `append`; keys start as the empty string. The order of the lines
/// is the only clock.
package enum PorcupineReader {
    /// Reads a whole history; throws the first line that makes no sense.
    package static func read(_ text: [UInt8]) throws(ImportError) -> History {
        var history = History(importing: "register")
        history.imported?.positionNoun = "line"
        history.start(from: "")
        var open: [Int64: Int] = [:]
        var number = 0
        for line in text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
            number += 1
            guard !line.isEmpty else { continue }
            let fields = try EDNFields(String(decoding: line, as: UTF8.self), line: number)
            let process = try fields.integer(":process")
            switch try fields.text(":type") {
            case ":invoke":
                let step = try Self.step(fields, line: number, symbols: &history.symbols)
                open[process] = history.invoke(step, process: process, at: Int64(number))
            case ":ok":
                guard let position = open.removeValue(forKey: process) else {
                    throw ImportError(line: number, problem: "process \(process) has no open call")
                }
                var answer = ValueAnswer()
                if history.onlyStep(of: position).verb == .read {
                    answer = ValueAnswer(read: history.symbols.intern(try fields.text(":value")))
                }
                history.complete(position, with: answer, at: Int64(number))
            case let type:
                throw ImportError(line: number, problem: "unknown type \(type)")
            }
        }
        return history
    }

    private static func step(
        _ fields: EDNFields,
        line: Int,
        symbols: inout SymbolTable
    ) throws(ImportError) -> ValueStep {
        let key = symbols.intern(try fields.text(":key"))
        let verb: Verb
        switch try fields.text(":f") {
        case ":get": return ValueStep(.read, key: key)
        case ":put": verb = .write
        case ":append": verb = .appendText
        case let function:
            throw ImportError(line: line, problem: "unknown function \(function)")
        }
        return ValueStep(verb, key: key, value: symbols.intern(try fields.text(":value")))
    }
}

/// The fields of one flat EDN map: keywords and numbers as written, strings without their quotes.
private struct EDNFields {
    private var fields: [(name: String, value: String)] = []
    private let line: Int

    init(_ text: String, line: Int) throws(ImportError) {
        self.line = line
        var tokens: [String] = []
        var rest = text.drop { $0 != "{" }.dropFirst()
        while let first = rest.first, first != "}" {
            if first == " " || first == "," {
                rest = rest.dropFirst()
            } else if first == "\"" {
                let body = rest.dropFirst().prefix { $0 != "\"" }
                tokens.append(String(body))
                rest = rest.dropFirst(body.count + 2)
            } else {
                let word = rest.prefix { $0 != " " && $0 != "," && $0 != "}" }
                tokens.append(String(word))
                rest = rest.dropFirst(word.count)
            }
        }
        guard rest.first == "}", tokens.count.isMultiple(of: 2) else {
            throw ImportError(line: line, problem: "not an EDN map")
        }
        for pair in stride(from: 0, to: tokens.count, by: 2) {
            self.fields.append((tokens[pair], tokens[pair + 1]))
        }
    }

    func text(_ name: String) throws(ImportError) -> String {
        guard let field = self.fields.first(where: { $0.name == name }) else {
            throw ImportError(line: self.line, problem: "\(name) is missing")
        }
        return field.value
    }

    func integer(_ name: String) throws(ImportError) -> Int64 {
        guard let number = Int64(try self.text(name)) else {
            throw ImportError(line: self.line, problem: "\(name) is not a number")
        }
        return number
    }
}
