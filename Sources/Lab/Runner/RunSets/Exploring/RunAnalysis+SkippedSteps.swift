import Faults
import Histories
import LabEvents
import Timelines

extension RunAnalysis {
    /// One reason for each optional step that was skipped.
    var skipReasons: [SkipReason] {
        self.history.events(of: NoteEvent.self).compactMap(\.event.skipReason)
            + self.faults.filter(\.wasLeftOut).map {
                $0.fault.has(.maintenance) ? SkipReason.failedUnderFault : .noActivity
            }
    }
}
