import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// A step whose failed requests may be too few, because the load ended too early.
struct ShortenedStep {
    let record: FaultRecord
    /// The part of it that had no load, in nanoseconds.
    let lostTime: Int64

    var clause: String {
        let time = SpanText.rounded(self.lostTime)
        return self.record.isOperation
            ? "The operation \(self.record.title) ran for \(time) after the end of the load"
            : "The end of the load shortened the late fault \(self.record.title) by \(time)"
    }

    static func all(in analysis: RunAnalysis) -> [ShortenedStep] {
        let faults = FaultDelayEvent.shortenedFaults(in: analysis.history, faults: analysis.faults)
        return faults.map { Self(record: $0.fault, lostTime: $0.lostTime) }
            + Self.operations(in: analysis)
    }

    private static func operations(in analysis: RunAnalysis) -> [ShortenedStep] {
        guard analysis.failedRequests.total.requests > 0,
            let loadEnd = analysis.history.events(of: LoadEndEvent.self).last?.time
        else { return [] }
        // The repairs of the recovery phase never have a load.
        let recovery = analysis.timeline.start(of: .recovery) ?? .max
        return analysis.faults.compactMap { record in
            guard record.isOperation, record.requestedStart < recovery, let end = record.end
            else { return nil }
            let lostTime = end - max(loadEnd, record.requestedStart)
            return lostTime > LabDelay.lengthMax ? Self(record: record, lostTime: lostTime) : nil
        }
    }
}
