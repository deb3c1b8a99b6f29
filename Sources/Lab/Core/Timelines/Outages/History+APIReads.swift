package import Histories
package import LabEvents
import Workloads

extension History {
    /// Whether the requests went to the Kubernetes API.
    package var usesKubernetesAPI: Bool {
        self[.workload].flatMap(WorkloadOptions.Kind.init)?.needsAPIServers ?? false
    }

    /// Whether an apiserver may answer a request from an old cache, delay it or refuse it.
    package func isReadAtResourceVersion(_ operation: Operation) -> Bool {
        operation.isSerializable && self.usesKubernetesAPI
    }

    /// The paged lists and the reads at a `resourceVersion` whose responses are checked.
    package var apiReads: [APIReadEvent] {
        let restore = self.events(of: RestoreEvent.self).first?.time ?? .max
        return self.events(of: APIReadEvent.self).map(\.event).filter { read in
            guard self.operations.indices.contains(read.operation) else { return false }
            let operation = self.operations[read.operation]
            return operation.outcome == .ok
                && (!operation.isSerializable || operation.ret <= restore)
        }
    }
}
