import Histories
import LabEvents
package import Timelines

extension RunAnalysis {
    /// Whether the run was stopped before its end; the history of an interrupt has only this doubt to show it.
    package var wasInterrupted: Bool {
        self.isUnfinished
            || self.history.events(of: Undecided.self).contains { $0.event == .unfinished }
    }
}
