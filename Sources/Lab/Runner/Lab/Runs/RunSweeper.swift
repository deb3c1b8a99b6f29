import Foundation
import Histories
package import Verdicts

/// Checks a history file while it grows, so that a run ends at its first violation.
///
/// Reading the file keeps the checks off the recorder's path, and they judge what was written.
package struct RunSweeper {
    private static let pauseMin = Duration.milliseconds(250)
    /// How much longer than a check the pause after it is: a small share of one processor is enough.
    private static let restShare = 15
    /// How many bytes of the file are read at once.
    private static let partMax = 1 << 20

    private let file: FileHandle?
    private var reader = HistoryReader()
    private var check: OnlineCheck

    package init(path: String, held expectations: Expectations) {
        self.file = FileHandle(forReadingAtPath: path)
        self.check = OnlineCheck(held: expectations)
    }

    /// Checks until there is a violation; nil when the task is cancelled first.
    ///
    /// - Throws: What keeps the file from being read.
    package mutating func run() async throws -> Finding? {
        var orderDue = ContinuousClock.now + Self.pauseMin
        var guaranteesDue = orderDue
        while (try? await Task.sleep(until: orderDue)) != nil {
            var begin = ContinuousClock.now
            try self.readMore()
            if let finding = self.check.checkOrder(self.reader.history) { return finding }
            orderDue = Self.due(afterCheckFrom: begin)
            begin = .now
            guard begin >= guaranteesDue else { continue }
            if let finding = self.check.checkGuarantees(self.reader.history) { return finding }
            guaranteesDue = Self.due(afterCheckFrom: begin)
        }
        return nil
    }

    private static func due(
        afterCheckFrom begin: ContinuousClock.Instant
    ) -> ContinuousClock.Instant {
        .now + max(Self.pauseMin, (.now - begin) * Self.restShare)
    }

    private mutating func readMore() throws {
        while let part = try self.file?.read(upToCount: Self.partMax), !part.isEmpty {
            try self.reader.feed([UInt8](part))
        }
    }
}
