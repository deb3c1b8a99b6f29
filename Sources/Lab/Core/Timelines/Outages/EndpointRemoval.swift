import ClusterModel
package import Histories
import LabEvents

/// A period in which the endpoint sent no new connection to an apiserver.
package struct EndpointRemoval: Sendable, Hashable {
    package let apiserver: String
    /// Nil if it began before the history.
    package private(set) var start: Int64?
    /// Nil if it lasted to the end of the history.
    package private(set) var end: Int64?
    /// Whether it ended with a passed health check, rather than a restart of HAProxy.
    private(set) var hasPassedCheck = false
    package private(set) var reason: String?
    /// The connections that were open at its start.
    package private(set) var connections: Int64?

    /// The removals in a history, in the order of their first events.
    package static func all(in history: History) -> [Self] {
        // A new HAProxy uses every apiserver, and does not log that.
        let restarts = history.events(of: ComponentEvent.self)
            .filter { $0.event == ComponentEvent(.restarted, of: ControlPlaneEndpoint.name) }
            .map(\.time)
        var all: [Self] = []
        for (time, event) in history.events(of: EndpointEvent.self) {
            let open = all.lastIndex { $0.apiserver == event.apiserver && $0.lasts(beyond: time) }
            switch (event.state, open) {
            case (.down, nil):
                all.append(
                    Self(
                        apiserver: event.apiserver,
                        start: time,
                        end: restarts.first { $0 > time },
                        reason: event.reason,
                        connections: event.connections
                    )
                )
            case (.down, _?): continue
            case (.up, let index?):
                all[index].end = time
                all[index].hasPassedCheck = true
            case (.up, nil):
                guard !all.contains(where: { $0.apiserver == event.apiserver }) else { continue }
                all.append(Self(apiserver: event.apiserver, end: time, hasPassedCheck: true))
            }
        }
        return all
    }

    package func overlaps(_ time: Range<Int64>) -> Bool {
        let start = self.start ?? .min
        return start < time.upperBound && self.lasts(beyond: time.lowerBound)
    }

    private func lasts(beyond time: Int64) -> Bool { self.end.map { $0 > time } ?? true }
}
