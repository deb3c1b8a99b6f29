import Basics
import YAMLChecks
import Yams

/// A file as far as it can be read, and what is wrong in it.
///
/// People want to mend a file once, not once for each kind of mistake. So an entry that cannot be
/// read is set aside, what the rest says is still judged, and nothing is said of an entry twice.
package struct YAMLDraft {
    /// What could be read; nothing stands where something is wrong.
    package private(set) var value: YAMLValue
    package private(set) var problems: [YAMLProblem]
    /// The lines of the entries that were set aside.
    private var setAside: [ClosedRange<Int>] = []

    /// Where the parser stumbles more often than this, it stumbles over what was set aside.
    private static let entriesMax = 4

    /// Reads a text; throws when no part of it can be read.
    init(reading text: String, file: String) throws(YAMLError) {
        func problem(_ typo: YAMLTypos.Typo) -> YAMLProblem {
            let place = SourcePosition(file: file, line: typo.line, column: typo.column)
            return YAMLProblem(place, typo.sentence)
        }
        let typos = YAMLTypos(in: text)
        var problems = typos.typos.map(problem)
        var source = typos.mended
        var root = try YAMLStumble.parse(source, file: file)
        if case .failure = root, let tabs = typos.tabs {
            problems.append(problem(tabs))
            source = source.replacing("\t", with: " ")
            root = try YAMLStumble.parse(source, file: file)
        }
        let written = typos.mended.split(separator: "\n", omittingEmptySubsequences: false)
        var stumbles: [YAMLProblem] = []
        while case .failure(let stumble) = root {
            let lines = stumble.setAside(from: &source)
            // Where a space for each tab does not do, the tabs are enough to say.
            let isTold =
                typos.tabs != nil && lines?.contains { written[$0 - 1].contains("\t") } ?? true
            if !isTold { stumbles.append(stumble.problem) }
            guard self.setAside.count < Self.entriesMax, let lines else {
                throw YAMLError(problems + stumbles.prefix(1))
            }
            self.setAside.append(lines)
            root = try YAMLStumble.parse(source, file: file)
        }
        problems += stumbles
        var reader = NodeReader(file: file)
        let start = SourcePosition(file: file, line: 1, column: 1)
        guard case .success(let node) = root else { preconditionFailure("the file was read") }
        self.value = reader.value(of: node, near: start)
        guard reader.problems.isEmpty else { throw YAMLError(problems + reader.problems) }
        self.problems = problems
    }

    /// Keeps what fits a shape, and notes what does not.
    mutating func fit(_ shape: YAMLShape) {
        self.problems += shape.problems(in: self.value).filter { problem in
            !self.setAside.contains { $0.contains(problem.position.line) }
        }
        self.value = shape.fitting(self.value)
    }
}

/// Where and why the parser could not go on.
private struct YAMLStumble: Error {
    let problem: YAMLProblem
    /// Whether a key is there twice, so that one of the two can go without being missed.
    let isDouble: Bool

    /// Throws for a text beyond the limits, of which no part is read.
    static func parse(_ text: String, file: String) throws(YAMLError) -> Result<Node, YAMLStumble> {
        do throws(YAMLLimits.Violation) {
            try YAMLLimits.check(text)
        } catch {
            let place = SourcePosition(file: file, line: error.line, column: error.column)
            throw YAMLError([YAMLProblem(place, error.sentence)])
        }
        let start = SourcePosition(file: file, line: 1, column: 1)
        do {
            if let root = try Parser(yaml: text).singleRoot() { return .success(root) }
            return .failure(YAMLStumble(YAMLProblem(start, "the file is empty")))
        } catch let error as YamlError {
            return .failure(YAMLStumble(error, file: file))
        } catch {
            return .failure(YAMLStumble(YAMLProblem(start, "\(error)")))
        }
    }

    private init(_ problem: YAMLProblem, isDouble: Bool = false) {
        self.problem = problem
        self.isDouble = isDouble
    }

    private init(_ error: YamlError, file: String) {
        func at(_ mark: Mark) -> SourcePosition {
            SourcePosition(file: file, line: max(1, mark.line), column: max(1, mark.column))
        }
        let start = SourcePosition(file: file, line: 1, column: 1)
        switch error {
        case .scanner(let context, let problem, let mark, _),
            .parser(let context, let problem, let mark, _),
            .composer(let context, let problem, let mark, _):
            let setting = context.map { " \($0.text)" } ?? ""
            let hint =
                problem.contains("cannot start any token")
                ? "; quote a value that begins with @" : ""
            self.init(YAMLProblem(at(mark), "this is not valid YAML: \(problem)\(setting)\(hint)"))
        case .duplicatedKeysInMapping(let keys, let context):
            let listed = keys.map { "\"\($0)\"" }.joined(separator: ", ")
            let message = "key \(listed) is given twice in one mapping"
            self.init(YAMLProblem(at(context.mark), message), isDouble: true)
        case .reader(let problem, _, _, _):
            self.init(YAMLProblem(start, "this is not valid YAML: \(problem)"))
        default:
            self.init(YAMLProblem(start, "this is not valid YAML: \(error)"))
        }
    }

    /// Empties the outermost entry in which the parser stumbled, and returns its lines; nil when
    /// nothing else is there.
    func setAside(from source: inout String) -> ClosedRange<Int>? {
        var lines = source.split(separator: "\n", omittingEmptySubsequences: false)
        let line = self.problem.position.line
        guard lines.indices.contains(line - 1),
            let start = lines[..<line].lastIndex(where: Self.beginsEntry)
        else { return nil }
        let end = lines[line...].firstIndex(where: Self.beginsEntry) ?? lines.endIndex
        guard lines.indices.contains(where: { !(start..<end).contains($0) && !lines[$0].isEmpty })
        else { return nil }
        let key = lines[start].prefix { $0.isLetter || $0.isNumber || $0 == "-" || $0 == "_" }
        let isMissed = !(self.isDouble && start == line - 1) && !key.isEmpty
        for index in start..<end { lines[index] = "" }
        if isMissed { lines[start] = "\(key):" }
        source = lines.joined(separator: "\n")
        return start + 1...end
    }

    /// Whether a line begins an entry of the outermost mapping.
    ///
    /// The entry's list may stand as far left as its key, and so may closing brackets.
    private static func beginsEntry(_ line: Substring) -> Bool {
        line.first.map { !" \t#-]}".contains($0) } ?? false
    }
}

extension YAMLShape {
    /// The value with nothing in the place of every part that does not fit.
    func fitting(_ value: YAMLValue) -> YAMLValue {
        var fitting = value
        switch self {
        case .list(let shape, let count) where value.isList:
            fitting.content = .list(value.items.prefix(count.upperBound).map(shape.fitting))
        case .table(_, let shape) where value.isMapping:
            fitting.content = .mapping(value.entries.map { Self.fitting($0, shape) })
        case .object(let object) where value.isMapping:
            fitting.content = .mapping(
                value.entries.compactMap { entry in
                    object.fields.first { $0.key == entry.key }.map {
                        Self.fitting(entry, $0.shape)
                    }
                }
            )
        case .either(let shapes):
            if let shape = shapes.first(where: { $0.admitsKind(of: value) }) {
                return shape.fitting(value)
            }
            fitting.content = .null
        default:
            if !self.problems(in: value).isEmpty { fitting.content = .null }
        }
        return fitting
    }

    private static func fitting(_ entry: YAMLEntry, _ shape: YAMLShape) -> YAMLEntry {
        var fitting = entry
        fitting.value = shape.fitting(entry.value)
        return fitting
    }
}
