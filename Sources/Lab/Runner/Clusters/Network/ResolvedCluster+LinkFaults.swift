package import Faults

extension ResolvedCluster {
    package static let lossNeedsNamespaces =
        "packet loss needs \"links: netns\" in the cluster file, as in the shipped cluster netns"

    /// The reason why its kind of links cannot have a fault; nil if they can, or if it is no link fault.
    package func obstacle(toLinkFault fault: Fault) -> String? {
        switch fault.link?.effect {
        case .lose: return self.links == .netns ? nil : Self.lossNeedsNamespaces
        case .delay, .limit:
            if self.links == .netns {
                return
                    "network namespaces cannot delay or throttle links; use a cluster with \"links: proxy\""
            }
            return self.filtersPackets
                ? "links between hosts can be cut or reset, but not delayed or throttled" : nil
        case .hold, .swallow, .reset, nil:
            return fault.endsAtSnapshot && self.filtersPackets
                ? "--until snapshot needs links: proxy, with all members on this machine" : nil
        }
    }

    /// Its kind of links in a history's header: the link mode, or `hosts`.
    package var recordedLinks: String { self.filtersPackets ? "hosts" : self.links.rawValue }
}
