import Basics

/// Why a request about keys was refused.
public struct V2Error: Error, Equatable, Sendable {
    public enum Code: Int, Sendable {
        case keyNotFound = 100
        case compareFailed = 101
        case notFile = 102
        case notDirectory = 104
        case exists = 105
        case readOnly = 107
        case notEmpty = 108
        case unauthorized = 110
        case prevValueRequired = 201
        case ttlNotNumber = 202
        case indexNotNumber = 203
        case invalidField = 209
        case invalidForm = 210
        case refreshValue = 211
        case refreshWithoutTTL = 212
        case raft = 300
        case historyCleared = 401
    }

    public let code: Code
    public let cause: String
    /// The store's index; 0 where the store was not asked.
    public let index: UInt64
    /// HTTP's.
    public let status: Int

    public init(_ code: Code, _ cause: String, index: UInt64 = 0, status: Int? = nil) {
        self.code = code
        self.cause = cause
        self.index = index
        self.status = status ?? code.words.status
    }

    /// A refusal that etcd has no code for.
    ///
    /// Its client hides what a status from 500 on says, and asks the next member.
    public static func refusal(_ sentence: String) -> V2Error {
        V2Error(.raft, sentence, status: 409)
    }

    var json: [UInt8] {
        var writer = JSONWriter()
        writer.object {
            $0.name("errorCode")
            $0.int64(Int64(self.code.rawValue))
            $0.member("message", self.code.words.message)
            if case let cause = V2Path.shown(Array(self.cause.utf8)), !cause.isEmpty {
                $0.name("cause")
                $0.string(utf8: cause)
            }
            $0.name("index")
            $0.uint64(self.index)
        }
        writer.endLine()
        return writer.bytes
    }
}

extension V2Error.Code {
    fileprivate var words: (status: Int, message: String) {
        switch self {
        case .keyNotFound: (404, "Key not found")
        case .compareFailed: (412, "Compare failed")
        case .notFile: (403, "Not a file")
        case .notDirectory: (400, "Not a directory")
        case .exists: (412, "Key already exists")
        case .readOnly: (400, "Root is read only")
        case .notEmpty: (403, "Directory not empty")
        case .unauthorized: (401, "The request requires user authentication")
        case .prevValueRequired: (400, "PrevValue is Required in POST form")
        case .ttlNotNumber: (400, "The given TTL in POST form is not a number")
        case .indexNotNumber: (400, "The given index in POST form is not a number")
        case .invalidField: (400, "Invalid field")
        case .invalidForm: (400, "Invalid POST form")
        case .refreshValue: (400, "Value provided on refresh")
        case .refreshWithoutTTL: (400, "A TTL must be provided on refresh")
        case .raft: (500, "Raft Internal Error")
        case .historyCleared: (400, "The event in requested index is outdated and cleared")
        }
    }
}
