package import Faults

extension ResolvedCluster {
    /// The reason why its kind of links cannot have a fault; nil if they can, or if it is no link fault.
    package func obstacle(toLinkFault fault: Fault) -> String? {
        guard self.filtersPackets, let effect = fault.link?.effect else { return nil }
        if fault.endsAtSnapshot {
            return "--until snapshot needs links: proxy, with all members on this machine"
        }
        return effect.blocks || effect == .reset
            ? nil : "links between hosts can be cut or reset, but not delayed or throttled"
    }
}
