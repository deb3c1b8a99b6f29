import YAMLFiles
import Platform

/// The values of an experiment file that can be wrong although they fit their shape.
extension YAMLValue {
    var nanoseconds: Int64? { self.duration?.nanoseconds }

    func length(of subject: String, _ problems: inout [YAMLProblem]) -> Int64? {
        if self.duration == .zero {
            problems.append(self.problem("the duration of a \(subject) must be greater than zero"))
        }
        return self.nanoseconds
    }

    func seed(_ problems: inout [YAMLProblem]) -> UInt64? {
        guard let text = self.string ?? self.integer.map({ "\($0)" }) else { return nil }
        if UInt64(text) == nil { problems.append(self.problem("a seed must be less than 2^64")) }
        return UInt64(text)
    }

    func parsed<Value>(
        _ problems: inout [YAMLProblem],
        by parse: (String) throws -> Value
    ) -> Value? {
        do { return try self.string.map(parse) } catch { problems.append(self.problem("\(error)")) }
        return nil
    }

    func choices<Value>(
        nilFor word: String,
        _ problems: inout [YAMLProblem],
        by parse: (String) throws -> Value
    ) -> [Value?] {
        self.items.map { $0.string == word ? nil : $0.parsed(&problems, by: parse) }
    }

    func range(_ problems: inout [YAMLProblem]) -> ClosedRange<Int64>? {
        // What does not fit its key is told already.
        guard let text = self.string else { return nil }
        let parts = text.split(separator: "..")
        let ends = parts.compactMap { Quantity.duration(parsing: String($0))?.nanoseconds }
        guard ends.count == parts.count else {
            problems.append(self.problem("the durations in this range are too long"))
            return nil
        }
        guard let low = ends.first, let high = ends.last, low <= high else {
            problems.append(
                self.problem("the lower bound of a range must not exceed its upper bound")
            )
            return nil
        }
        guard high > 0 else {
            problems.append(
                self.problem("the durations and intervals of a nemesis must be greater than zero")
            )
            return nil
        }
        return low...high
    }
}
