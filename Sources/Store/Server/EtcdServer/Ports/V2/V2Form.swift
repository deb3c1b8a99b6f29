import Basics
import StoreBasics
import V2

/// The fields of a form and of a query, as Go reads them.
struct V2Form {
    /// Of each name the first value.
    private var fields: [[UInt8]: [UInt8]] = [:]

    /// A form is read on the member's loop, before anybody has logged in.
    private static let fieldsMax = 1_000

    init(_ texts: [[UInt8]]) throws(V2Error) {
        let pairs = texts.flatMap {
            $0.split(separator: UInt8(ascii: "&"), maxSplits: Self.fieldsMax)
        }
        guard pairs.count <= Self.fieldsMax else {
            throw V2Error(.invalidForm, "a request has at most \(Self.fieldsMax) fields")
        }
        for pair in pairs {
            guard !pair.contains(UInt8(ascii: ";")) else {
                throw V2Error(.invalidForm, "invalid semicolon separator in query")
            }
            let written = pair.prefix { $0 != UInt8(ascii: "=") }
            let name = try Self.unescape(written, plus: " ")
            let value = try Self.unescape(pair.dropFirst(written.count + 1), plus: " ")
            if self.fields[name] == nil { self.fields[name] = value }
        }
    }

    subscript(name: String) -> [UInt8]? { self.fields[Array(name.utf8)].map(V2Text.mended) }

    /// Nil when it is not there.
    func boolean(_ name: String, isQuoted: Bool = true) throws(V2Error) -> Bool? {
        guard let text = self[name] else { return nil }
        guard let value = GoValue.boolean(String(decoding: text, as: UTF8.self)) else {
            throw V2Error(.invalidField, "invalid value for \(isQuoted ? "\"\(name)\"" : name)")
        }
        return value
    }

    /// 0 when it is not there.
    func number(_ name: String, or code: V2Error.Code) throws(V2Error) -> UInt64 {
        guard let text = self[name] else { return 0 }
        guard text.allSatisfy({ 0x30...0x39 ~= $0 }),
            let value = UInt64(String(decoding: text, as: UTF8.self))
        else { throw V2Error(code, "invalid value for \"\(name)\"") }
        return value
    }

    /// Reads `%XX`, and `+` as `plus`.
    static func unescape(
        _ text: some Sequence<UInt8>,
        plus: Unicode.Scalar
    ) throws(V2Error) -> [UInt8] {
        var (bytes, rest) = ([UInt8](), Array(text)[...])
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%") else {
                bytes.append(byte == UInt8(ascii: "+") ? UInt8(ascii: plus) : byte)
                continue
            }
            let digits = rest.prefix(2).compactMap { Character(Unicode.Scalar($0)).hexDigitValue }
            guard digits.count == 2 else {
                let escape = GoValue.quoted("%" + String(decoding: rest.prefix(2), as: UTF8.self))
                throw V2Error(.invalidForm, "invalid URL escape \(escape)")
            }
            bytes.append(UInt8(16 * digits[0] + digits[1]))
            rest.removeFirst(2)
        }
        return bytes
    }

    static func escape(path: [UInt8]) -> String {
        path.map { byte in
            let letter = Character(Unicode.Scalar(byte))
            let isPlain = letter.isLetter || letter.isNumber || "-_.~$&+,/:;=@".contains(letter)
            let digits = String(byte, radix: 16, uppercase: true)
            return byte < 0x80 && isPlain ? String(letter) : (byte < 16 ? "%0" : "%") + digits
        }.joined()
    }
}
