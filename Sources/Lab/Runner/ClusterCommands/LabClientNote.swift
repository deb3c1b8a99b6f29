import Clusters
import Launchers
import ClusterModel
package import Faults
import Supervision

extension ClusterDirectory {
    /// Says whom a link fault affects that names single lab clients, such as c1; nil for any other fault.
    ///
    /// Those clients exist only in a run, so by hand such a fault leaves ordinary clients alone.
    package func labClientNote(on fault: Fault) throws -> String? {
        guard case .between(let one, let other, let oneWay) = fault.link?.topology,
            !fault.targets.contains(.clients), let cluster = try self.cluster()
        else { return nil }
        func number(_ target: Target) -> Int? {
            guard case .member(let name) = target, cluster[name] == nil else { return nil }
            return Int(name.dropFirst())
        }
        func widened(_ end: [Target]) -> [Target] {
            let members = end.filter { number($0) == nil }
            return members.count == end.count ? end : members + [.clients]
        }
        let clients = fault.targets.compactMap(number)
        guard !clients.isEmpty else { return nil }
        let wider = fault.with(topology: .between(widened(one), widened(other), oneWay: oneWay))
        let addresses = clients.map { "\(NamespaceAddress.client($0)) (c\($0))" }
        return "note: this fault affects only the lab's clients that connect from"
            + " \(addresses.joined(separator: ", ")), not ternctl, etcdctl or other clients. To affect"
            + " all clients, use @clients: tern \(wider)"
    }
}
