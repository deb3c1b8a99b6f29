import Basics

public struct HistoryError: Error, Hashable, CustomStringConvertible {
    /// The line, from 1.
    public var line: Int
    /// What is wrong with it, as the rest of a sentence.
    public var what: String

    public init(line: Int, what: String) {
        self.line = line
        self.what = what
    }

    public var description: String { "line \(self.line) of the history \(self.what)" }
}

extension HistoryError: ExitCoded {
    package var exitCode: Int32 { 64 }
}
