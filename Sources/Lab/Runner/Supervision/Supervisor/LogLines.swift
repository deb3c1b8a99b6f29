import Foundation
import Histories
package import LabEvents

/// The lines of a member's log, from which a crash gets its report and its quotation.
package struct LogLines {
    private static let quotedMax = 8
    /// The number of last lines in which the first error is sought.
    private static let searchedMax = 1_000

    /// Without the empty ones.
    var lines: [String]

    /// Describes a crash by the output of its process.
    package func describe(_ crash: inout MemberCrash) {
        // A process can panic at its start, before the run follows its exits.
        let isExitUnseen = crash.exitStatus == nil && crash.signal == nil
        let status = isExitUnseen ? CrashReport.goStatus : crash.exitStatus
        let report = CrashReport(endOf: self.lines, status: status)
        // A process that did not fail may have logged a trace and gone on.
        let counts = crash.failedStatus != nil || report?.isAlwaysFatal ?? false
        crash.endsWithTrace = report != nil && !counts
        self.describe(&crash, by: counts ? report : nil)
    }

    /// Describes a crash by the output of several processes, and drops the report that it takes for it.
    package mutating func describeNext(_ crash: inout MemberCrash, isLast: Bool) {
        // Go exits with 2, and Swift by a signal.
        let mayHaveReport = crash.endingSignal != nil || crash.exitStatus ?? 2 == 2
        if mayHaveReport, let range = CrashReport.first(in: self.lines[...]) {
            LogLines(lines: Array(self.lines[range])).describe(&crash)
            self.lines.removeFirst(range.upperBound + 1)
        } else if isLast {
            self.describe(&crash)
            self.lines = []
        } else {
            self.describe(&crash, by: nil)
        }
    }

    private func describe(_ crash: inout MemberCrash, by report: CrashReport?) {
        if let caught = report?.signal, crash.exitStatus == CrashReport.goStatus {
            crash.signal = caught
        }
        // Go's report of a signal is no panic if the exit or the sender accounts for it.
        let isSignal = report?.signal.map { crash.endingSignal != nil || $0 == crash.sent?.signal }
        crash.isPanic = report != nil && !(isSignal ?? false)
        let recent = self.lines.suffix(Self.searchedMax)
        func first(with words: String...) -> Int? {
            recent.firstIndex { line in words.contains(where: line.lowercased().contains) }
        }
        let fatal = report?.cause ?? first(with: "fatal", " c | ", "crashed by signal")
        let error = fatal ?? first(with: "error")
        let end = self.lines.suffix(Self.quotedMax)
        if let error, error < end.startIndex {
            // The end of a runtime's trace says less than its first frames.
            let next = self.lines[error...].prefix(report == nil ? 1 : Self.quotedMax)
            let last = report == nil ? end : []
            crash.log =
                next + (report == nil && next.endIndex < last.startIndex ? ["…"] : []) + last
        } else {
            crash.log = Array(report?.isAlwaysFatal ?? false ? end[(error ?? 0)...] : end)
        }
        crash.firstLine = fatal.map { self.lines[$0] }
        crash.machineError = MachineError.named(
            in: self.lines,
            report: report,
            wasReady: crash.wasReady
        )
    }
}
