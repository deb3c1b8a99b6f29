import Foundation
package import Histories
import LabEvents
import LogFiles

/// The logs in the directory of a run, on the run's clock.
package struct RunLogs {
    /// The most bytes of a line that a report quotes.
    private static let textBytesMax = 400

    /// The members and other processes that have a log, sorted by name.
    package var members: [String]
    let history: History
    private let directory: String
    /// The start of the run in nanoseconds since 1970.
    private let epoch: Int64?

    package init(of files: RunFiles, history: History) {
        self.history = history
        self.directory = "\(files.path)/logs"
        let names = (try? FileManager.default.contentsOfDirectory(atPath: self.directory)) ?? []
        self.members = names.filter { $0.hasSuffix(".log") }.map { String($0.dropLast(4)) }
            .filter { history.members.contains($0) || names.contains("\($0).log.times") }.sorted()
        let seconds = history[.epoch].flatMap { Double($0) }
        self.epoch = seconds.flatMap { (0..<6e9).contains($0) ? Int64($0 * 1e9) : nil }
    }

    /// The `count` entries around a time, or the last ones.
    ///
    /// A log without times adds its last `count` lines, so that no member hides another.
    package func merged(around time: Int64?, count: Int, operations: [OperationID]) -> MergedLog {
        var all =
            MergedLog.events(of: self.history) + MergedLog.entries(of: operations, in: self.history)
        for member in self.members {
            let log = self.log(of: member)
            let lines = time.flatMap { self.lines(of: log, around: $0, count: count) }
            all += (lines ?? log.lastLines(count)).map { self.entry($0, of: member) }
        }
        let timed = MergedLog(all.filter { $0.time != nil }).entries
        let middle = timed.firstIndex { ($0.time ?? .min) >= (time ?? .max) } ?? timed.count
        let start = max(0, min(middle - count / 2, timed.count - count))
        return MergedLog(
            all.filter { $0.time == nil } + timed[start...].prefix(count),
            notes: self.notes(from: time ?? .max)
        )
    }

    /// The last `count` lines of each member, as far as their times are known.
    package func timedLines(last count: Int) -> [(time: Int64, text: String)] {
        self.members.filter(self.history.members.contains).flatMap { member in
            self.log(of: member).lastLines(count).compactMap { line in
                self.time(of: line.arrival).map { (time: $0, text: line.text) }
            }
        }
    }

    func log(of member: String) -> StoredLog { StoredLog(path: "\(self.directory)/\(member).log") }

    /// Nil if the times of the log are unknown.
    func lines(of log: StoredLog, around time: Int64, count: Int) -> [StoredLog.Line]? {
        guard let epoch = self.epoch, !log.lacksTimes else { return nil }
        return log.lines(around: epoch + min(time, History.times.upperBound), count: count)
    }

    func entry(_ line: StoredLog.Line, of member: String) -> MergedLog.Entry {
        MergedLog.Entry(time: self.time(of: line.arrival), member: member, text: line.text)
    }

    /// Lines for a report: each once and in order, with long ones cut and gaps marked.
    func entries(_ lines: [StoredLog.Line], of member: String) -> [MergedLog.Entry] {
        let lines = lines.sorted { $0.range.lowerBound < $1.range.lowerBound }
        var entries: [MergedLog.Entry] = []
        var end = 0
        for line in lines where line.range.lowerBound >= end {
            var entry = self.entry(line, of: member)
            entry.followsGap = !entries.isEmpty && line.range.lowerBound > end
            if line.text.utf8.count > Self.textBytesMax {
                let start = line.text.utf8.prefix(Self.textBytesMax)
                entry.text = String(decoding: start, as: UTF8.self) + "…"
            }
            entries.append(entry)
            end = line.range.upperBound
        }
        return entries
    }

    /// What a report says in place of any line; nil unless the run was on a user's snapshot.
    var withheld: MergedLog? {
        guard self.history[.privateData] != nil else { return nil }
        return MergedLog(notes: ["The logs are left out, because they may quote the snapshot."])
    }

    func time(of arrival: Int64?) -> Int64? {
        guard let arrival, let epoch = self.epoch, History.times.contains(arrival - epoch)
        else { return nil }
        return arrival - epoch
    }

    /// Says which logs have no times, and which no longer reach back to a time.
    func notes(from time: Int64) -> [String] {
        var notes: [String] = []
        let untimed = self.members.filter { self.epoch == nil || self.log(of: $0).lacksTimes }
        if !untimed.isEmpty {
            notes.append(
                "The arrival times of the lines of \(untimed.joined(separator: ", ")) are unknown, so they are not merged."
            )
        }
        for member in self.members {
            guard let start = self.time(of: self.log(of: member).startAfterRotation), start > time
            else { continue }
            notes.append(
                "The log of \(member) was rotated, and has no lines before \(self.history.clock.moment(start))."
            )
        }
        return notes
    }
}
