import Experiments
import Histories
import LabEvents
import Reports
import Runs
import Verdicts

/// The parts of the board that come from a history: the timeline, the verdict and the state of writes.
///
/// It reads the history's file, so it never takes the recorder's lock. It works only when a browser asks.
actor BoardHistory {
    private static let pace = SideWork(pauseMin: .milliseconds(500))

    nonisolated let session: RunSession
    private var tail: HistoryTail
    private var drawing: Task<String, Never>?
    /// When the next drawing may begin; nil while one is in progress.
    private var nextDrawing: ContinuousClock.Instant?

    init(_ session: RunSession) {
        self.session = session
        self.tail = HistoryTail(path: session.directory.history)
    }

    /// The timeline and the witness as JSON; all browsers share one drawing.
    func picture(isLast: Bool) async -> String {
        if let drawing = self.drawing, !isLast, self.nextDrawing.map({ .now < $0 }) ?? true {
            return await drawing.value
        }
        self.nextDrawing = nil
        let drawing = Task { await self.draw() }
        self.drawing = drawing
        return await drawing.value
    }

    private func draw() async -> String {
        // The file is read afterwards, so that it has the witness.
        let finding = self.session.liveState.snapshot.finding
        await self.readMore()
        let (history, now) = (self.tail.history, self.session.recorder.clock.now)
        let (json, due) = await Self.pace.paced {
            RunReport(growing: history, now: now, finding: finding).boardJSON
        }
        self.nextDrawing = due
        return json
    }

    /// The online check reads the same file, and reports its errors.
    private func readMore() async {
        while (try? self.tail.readPart()) == true { await Task.yield() }
    }

    /// Nil unless a load is running.
    func writes() async -> BoardTile? {
        guard self.session.liveState.snapshot.phase == .load else { return nil }
        await self.readMore()
        return .writes(in: self.tail.history, now: self.session.recorder.clock.now)
    }

    func verdict(isRun: Bool) async -> BoardTile {
        let run = self.session.liveState.snapshot
        await self.readMore()
        let expectations = isRun ? self.session.experiment.effectiveExpectations : nil
        let tile = BoardTile.verdict(of: run, self.tail.history, against: expectations)
        let effective = self.session.experiment.effectiveExpectations
        guard tile.tone == .holds, !effective.linearizable, effective.isolation == nil else {
            return tile
        }
        return BoardTile(nil, tile.title, "stale reads and lost writes are not checked")
    }
}
