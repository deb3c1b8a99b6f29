import Experiments
import LabEvents
import Verdicts

/// The search of the members' logs for the texts that a run forbids or requires.
struct LogSearch {
    private struct Log {
        let member: String
        var follower: LogFollower
        /// The texts of which another match would tell something new.
        var wanted: [LogText]
        /// The patterns that some line could not be matched with.
        var skipped: Set<LogText> = []
    }

    private let recorder: RunRecorder
    private let required: [LogText]
    /// One for all members, so that a pattern that is too slow is given up once.
    private var patterns: [LogText: LogPattern] = [:]
    private var logs: [Log]
    private var lineCount = 0
    private var hasLoadBegun = false

    init(
        for expectations: Expectations,
        in logs: [(member: String, path: String)],
        recorder: RunRecorder
    ) {
        var texts: [LogText] = []
        for text in expectations.forbiddenLogs + expectations.requiredLogs
        where !texts.contains(text) {
            texts.append(text)
            if text.isPattern { self.patterns[text] = LogPattern(text.text) }
        }
        self.recorder = recorder
        self.required = expectations.requiredLogs
        self.logs = logs.map {
            Log(member: $0.member, follower: LogFollower(path: $0.path), wanted: texts)
        }
    }

    /// Searches the lines that have arrived since the last call.
    mutating func read(isFinal: Bool = false) {
        self.noticeLoad()
        for index in self.logs.indices {
            var lines = LogLines(self.logs[index].follower.lines(isFinal: isFinal))
            let time = self.recorder.clock.now
            self.lineCount += lines.count
            for text in self.logs[index].wanted {
                let line =
                    text.isPattern
                    ? self.match(text, with: lines.strings, ofLog: index)
                    : lines.excerpt(around: text.text)
                guard let line else { continue }
                self.logs[index].wanted.removeAll { $0 == text }
                let match = LogMatchEvent(of: text, in: line, member: self.logs[index].member)
                self.recorder.record(match, at: time)
            }
        }
    }

    /// Reads the rest, and records the end of the search.
    mutating func finish() {
        self.read(isFinal: true)
        let incomplete = self.logs.filter(\.follower.isIncomplete).map(\.member)
        self.recorder.record(LogSearchEvent(lines: self.lineCount, incomplete: incomplete))
    }

    /// A required text has to be found again once the load has begun.
    private mutating func noticeLoad() {
        guard !self.hasLoadBegun else { return }
        self.hasLoadBegun = self.recorder.inspect { history in
            history.events(of: RunPhase.self).contains { $0.event == .load }
        }
        guard self.hasLoadBegun else { return }
        for index in self.logs.indices {
            for text in self.required where !self.logs[index].wanted.contains(text) {
                self.logs[index].wanted.append(text)
            }
        }
    }

    /// The excerpt of the first line that matches a pattern.
    private mutating func match(_ text: LogText, with lines: [String], ofLog index: Int) -> String?
    {
        guard !lines.isEmpty else { return nil }
        // A part of a line can lack a match of the whole line, or have one that the whole lacks.
        let isSplit = self.logs[index].follower.isSplit
        let whole = Array(lines.dropFirst(isSplit.first ? 1 : 0).dropLast(isSplit.last ? 1 : 0))
        if whole.count < lines.count { self.skip(text, inLog: index, because: .longLine) }
        guard !whole.isEmpty else { return nil }
        switch self.patterns[text]?.search(whole) {
        case .found(let line, let range): return LogLines.excerpt(around: range, in: line)
        case .absent: return nil
        case .tooCostly, nil:
            self.skip(text, inLog: index, because: .cost)
            return nil
        }
    }

    private mutating func skip(_ text: LogText, inLog index: Int, because cause: LogSkipEvent.Cause)
    {
        guard self.logs[index].skipped.insert(text).inserted else { return }
        self.recorder.record(LogSkipEvent(of: text, member: self.logs[index].member, cause: cause))
    }
}
