import Histories
import Synchronization
import Verdicts

/// Records the events of a program's instances, and tracks their claims.
final class ProgramJournal: Sendable {
    private static let linesMax = 200_000

    private struct State {
        var lines = 0
        /// The latest claim of each instance, unless it was released; the newest is last.
        var claims: [ProgramEvent] = []
    }

    let session: RunSession
    private let state = Mutex(State())

    init(_ session: RunSession) {
        self.session = session
    }

    /// The instance with the newest claim.
    var holder: String? { self.state.withLock { $0.claims.last?.instance } }

    func record(line: String, of instance: String) {
        guard
            let event = ProgramEvent(line: line, of: instance, at: self.session.recorder.clock.now)
        else { return }
        let count = self.state.withLock { state in
            state.lines += 1
            return state.lines
        }
        if count <= Self.linesMax { self.record(event) }
        if count == Self.linesMax + 1 {
            self.session.recorder.doubt(
                "The program printed more than \(Figures.count(Self.linesMax)) lines for the lab, and the rest were not checked."
            )
        }
    }

    func record(
        _ kind: ProgramEvent.Kind,
        of instance: String,
        text: String = "",
        number: Int64? = nil
    ) {
        self.record(
            ProgramEvent(
                kind,
                of: instance,
                at: self.session.recorder.clock.now,
                text: text,
                number: number
            )
        )
    }

    private func record(_ event: ProgramEvent) {
        self.state.withLock { state in
            state.claims.removeAll {
                $0.instance == event.instance
                    && (event.endsProcess || event.kind == .claim
                        || event.kind == .release && $0.text == event.text)
            }
            if event.kind == .claim { state.claims.append(event) }
        }
        self.session.recorder.record(event, at: event.time)
        if event.violates(exitStatus: self.session.experiment.expectations.exitStatus ?? 0) {
            let sentence = "\(event.instance) failed."
            self.session.board.violated(
                Finding(kind: "exitStatus", sentence: sentence, witness: [])
            )
        }
    }
}
