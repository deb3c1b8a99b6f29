/// What an operation on one key of a store without revisions did, with its answer.
public enum ValueAction: Hashable, Sendable {
    /// A read and the value it returned; nil for an absent key.
    case read(Symbol?)
    /// A write, whatever was there.
    case write(Symbol)
    case append(Symbol)
    /// Writes `new` if the key held `expected` (nil: was absent), and what the store said of it.
    case compareAndSet(expected: Symbol?, new: Symbol, answer: CompareAnswer)

    public enum CompareAnswer: Hashable, Sendable {
        case matched
        case mismatched
        /// No answer: either may have happened.
        case unknown
    }
}

/// One operation of a history without revisions.
public struct ValueOperation: Sendable {
    /// Its number in the source: the line, or the position, of its invocation.
    public var source: Int
    public var process: Int64
    public var key: Symbol
    public var action: ValueAction
    /// When it was called; only the order of times means anything.
    public var call: Int64
    /// When it returned; `Int64.max` when its outcome is unknown.
    public var ret: Int64

    public init(
        source: Int,
        process: Int64,
        key: Symbol,
        action: ValueAction,
        call: Int64,
        ret: Int64
    ) {
        self.source = source
        self.process = process
        self.key = key
        self.action = action
        self.call = call
        self.ret = ret
    }
}

/// A history whose answers carry values but no revisions: Jepsen's, Porcupine's, or one of our own
/// with its revisions set aside.
///
/// Operations that surely did nothing are left out, and so are reads that were never answered:
/// neither can influence what others saw.
public struct ValueHistory: Sendable {
    /// The keys and values.
    public var symbols = SymbolTable()
    /// The operations, in order of call.
    public var operations: [ValueOperation] = []
    /// What every key holds at the start; nil when keys start absent.
    public var initial: Symbol?
    /// Whether `initial` is only a guess, because the source does not record it.
    package var isInitialAssumed = false
    /// The noun for the numbers by which the source names its records.
    package var positionNoun = "line"
    /// The value that stands for nil, in a history that writes nil.
    var nilSymbol: Symbol?

    public init() {}

    /// States the initial value of every key, in which `nil` stands for an absent key.
    package mutating func start(from text: String) {
        self.initial = text == "nil" ? self.nilSymbol : self.symbols.intern(text.escapingControls)
        self.isInitialAssumed = false
    }
}

public struct ImportError: Error, Hashable, Sendable, CustomStringConvertible {
    /// The line, from 1.
    public let line: Int
    public let problem: String
    /// Whether the file is in the expected format, and only its content cannot be checked.
    package private(set) var isAboutContent = false

    public init(line: Int, problem: String) {
        self.line = line
        self.problem = problem
    }

    static func content(line: Int, problem: String) -> ImportError {
        var error = ImportError(line: line, problem: problem)
        error.isAboutContent = true
        return error
    }

    public var description: String { "line \(self.line): \(self.problem)" }
}
