import Basics
import StoreBasics

/// What a scalar of a configuration file is by YAML 1.1, which etcd reads its file with.
///
/// There `on` and `no` are truth values, 010 is eight, and a whole number may be written as
/// 8.589934592e+09.
enum PlainScalar: Equatable {
    case nothing
    case boolean(Bool)
    case integer(Int128)
    case number(Double)
    case text(String)

    init(_ scalar: YAMLNode.Scalar) {
        let isText = !scalar.isPlain || scalar.tag == YAMLNode.stringTag
        self = isText ? .text(scalar.text) : Self(plain: scalar.text)
    }

    init(plain text: String) {
        switch text {
        case "", "~", "null", "Null", "NULL": self = .nothing
        case "y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON":
            self = .boolean(true)
        case "n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF":
            self = .boolean(false)
        default: self = Self(numberOrText: text)
        }
    }

    private init(numberOrText text: String) {
        // No number begins with the underscore that may stand between its digits.
        guard let first = text.utf8.first, "+-.0123456789".utf8.contains(first) else {
            self = .text(text)
            return
        }
        let digits = text.replacing("_", with: "")
        let isNumeric = digits.utf8.allSatisfy { "+-.0123456789eE".utf8.contains($0) }
        if let integer = GoValue.integer(digits, as: Int128.self) {
            self = .integer(integer)
        } else if isNumeric, let number = Double(digits), number.isFinite {
            self = .number(number)
        } else {
            self = .text(text)
        }
    }

    var whole: Int128? {
        switch self {
        case .integer(let integer): integer
        case .number(let number): Int128(exactly: number)
        default: nil
        }
    }

    /// Its value as text, such as 8 for 010; nil for nothing.
    var words: String? {
        switch self {
        case .nothing: nil
        case .boolean(let boolean): "\(boolean)"
        case .integer(let integer): "\(integer)"
        case .number(let number):
            // As many digits as a number of 32 bits has, and none behind the point of a whole one.
            Int128(exactly: number).map { "\($0)" } ?? "\(Float(number))"
        case .text(let text): text
        }
    }
}
