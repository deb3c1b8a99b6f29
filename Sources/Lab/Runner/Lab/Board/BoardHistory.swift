import Basics
import Dispatch
import Histories
import Reports
import Verdicts

/// The parts of the board that come from a history: the timeline, the verdict and the state of writes.
///
/// It reads the history's file, so it never takes the recorder's lock. It works only when a browser asks.
actor BoardHistory {
    private static let pauseMin = Duration.milliseconds(500)
    /// How much longer than a drawing the pause after it is.
    private static let restShare = 10
    /// The time without an acknowledged write that counts as an outage, as on the timeline.
    private static let outageMin: Int64 = 500_000_000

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
        let finding = self.session.board.snapshot.finding
        await self.readMore()
        let (history, now) = (self.tail.history, self.session.recorder.clock.now)
        let begin = ContinuousClock.now
        // A long history would hold one of the few threads that the workload's tasks run on.
        let json: String = await withCheckedContinuation { continuation in
            DispatchQueue.global().async {
                continuation.resume(
                    returning: RunReport(growing: history, now: now, finding: finding).boardJSON
                )
            }
        }
        self.nextDrawing = .now + max(Self.pauseMin, (.now - begin) * Self.restShare)
        return json
    }

    /// The online check reads the same file, and reports its errors.
    private func readMore() async {
        while (try? self.tail.readPart()) == true { await Task.yield() }
    }

    /// Whether the workload's writes are acknowledged; nil if it has sent none lately.
    func writes() async -> BoardTile? {
        guard self.session.board.snapshot.phase == "load" else { return nil }
        await self.readMore()
        let (history, now) = (self.tail.history, self.session.recorder.clock.now)
        var acknowledged: Int64?
        var unanswered: [Int64] = []
        for operation in history.operations.reversed().prefix(20_000) {
            // Older requests had timed out by then.
            if let acknowledged, operation.call < acknowledged - 2_000_000_000 { break }
            guard history.operationClass(operation) == .write else { continue }
            if operation.outcome == .ok {
                acknowledged = max(acknowledged ?? 0, operation.ret)
            } else {
                unanswered.append(operation.call)
            }
        }
        if let first = unanswered.last(where: { $0 > acknowledged ?? .min }),
            now - first >= Self.outageMin
        {
            let length = acknowledged.map { " for \(Figures.duration(now - $0))" } ?? ""
            return BoardTile(.violated, "Writes fail", "none acknowledged\(length)")
        }
        guard let acknowledged, now - acknowledged < 5_000_000_000 else { return nil }
        return BoardTile(.holds, "Writes work", "acknowledged to the workload")
    }

    /// The verdict of the online check, which finds violations but never proves their absence.
    func verdict() async -> BoardTile {
        let run = self.session.board.snapshot
        if run.violation != nil { return BoardTile(.violated, "Violated", "see the witness below") }
        if let problem = run.checkProblem {
            return BoardTile(.inconclusive, "Not checked", problem)
        }
        await self.readMore()
        let history = self.tail.history
        if let doubt = history.events.first(where: { $0.name == "doubt" })?["text"] {
            return BoardTile(.inconclusive, "Inconclusive so far", doubt)
        }
        guard !history.operations.isEmpty else {
            return BoardTile(nil, "Nothing checked", "no workload has run yet")
        }
        let acknowledged = history.operations.count { $0.outcome == .ok }
        guard acknowledged > 0 else {
            return BoardTile(nil, "Nothing checked", "no operation was acknowledged yet")
        }
        let count = Figures.quantity(acknowledged, "operation")
        return BoardTile(.holds, "No violation so far", count)
    }
}
