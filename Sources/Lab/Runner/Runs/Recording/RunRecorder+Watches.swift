import EtcdAPI
import Histories
import WorkloadMessages
import Workloads

extension RunRecorder {
    /// Records a message of a watch that arrived at `time`, and tells the workload.
    func watched(_ response: WatchResponse, _ order: WatchOrder, at time: Int64) {
        self.record(order) { $0.receive(response, order, at: time) }
    }

    /// Records that a watch was lost, or could not be opened, and tells the workload.
    func watchBroke(_ error: String, _ order: WatchOrder, at time: Int64) {
        self.record(order) { history in
            history.lose(order, because: error, at: time)
            return .broken
        }
    }
}
