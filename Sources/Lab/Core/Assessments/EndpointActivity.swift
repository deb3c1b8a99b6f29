package import ClusterModel
import Faults
import Histories
import LabEvents
package import Timelines

/// The decisions of a control plane's endpoint during a run, and their cost.
package struct EndpointActivity: Sendable {
    package let settings: ControlPlaneEndpoint
    package let removals: [EndpointRemoval]
    /// The failures over the whole load; nil if the workload did not use the API.
    package let failedRequests: RequestCount?

    init?(of analysis: RunAnalysis) {
        guard let settings = analysis.setup.endpoint else { return nil }
        self.settings = settings
        self.removals = EndpointRemoval.all(in: analysis.history)
        self.failedRequests = analysis.setup.isBalanced ? analysis.failedRequests.application : nil
    }

    /// Its first removal of each apiserver during a fault, as in "took api1 out after 9.10 s".
    package func reaction(in window: Range<Int64>) -> String {
        var seen: Set<String> = []
        var parts: [String] = []
        for removal in self.removals where removal.overlaps(window) {
            guard seen.insert(removal.apiserver).inserted else { continue }
            let name = removal.apiserver.escapingControls
            if let start = removal.start, window.contains(start) {
                parts.append(
                    "took \(name) out after \(SpanText.rounded(start - window.lowerBound))"
                )
            } else {
                parts.append("had already taken \(name) out")
            }
        }
        return parts.isEmpty ? "took no apiserver out" : parts.joined(separator: " and ")
    }
}
