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
