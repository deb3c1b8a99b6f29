import Faults

/// The network between zones, which is a standing condition and no fault.
package struct Zones: Codable, Hashable, Sendable {
    package struct Path: Codable, Hashable, Sendable {
        /// Two zones; empty for the default.
        package var between: [String] = []
        package var roundTrip: Duration?
        /// The bandwidth of each link between two members, in each direction.
        package var bytesPerSecond: Int?

        package init() {}
    }

    /// The zones that members without their own are assigned to, in turn.
    package var names: [String] = []
    package var standard = Path()
    package var pairs: [Path] = []

    package init() {}

    package var paths: [Path] { [self.standard] + self.pairs }
}

/// The contents of a new cluster.
package enum InitialData: Codable, Hashable, Sendable {
    case snapshot(path: String, bytes: Int)
    case generated(bytes: Int)
}

extension ResolvedCluster {
    /// The zone of each member that has one.
    package var memberZones: [String: String] {
        self.members.reduce(into: [:]) { $0[$1.name] = $1.zone }
    }

    /// The zones, in the order of the members.
    package var zoneNames: [String] {
        self.members.compactMap(\.zone).reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }

    /// Nil if the members share a zone, or nothing limits their links.
    package func path(from one: ResolvedMember, to other: ResolvedMember) -> Zones.Path? {
        guard let zones = self.zones, let near = one.zone, let far = other.zone, near != far else {
            return nil
        }
        var path = zones.pairs.first { Set($0.between) == [near, far] } ?? zones.standard
        path.between = [near, far]
        path.roundTrip = path.roundTrip ?? zones.standard.roundTrip
        path.bytesPerSecond = path.bytesPerSecond ?? zones.standard.bytesPerSecond
        return path.roundTrip == nil && path.bytesPerSecond == nil ? nil : path
    }

    /// One pair of members for each pair of zones that has conditions.
    package var zonePairs: [(one: String, other: String, path: Zones.Path)] {
        let firsts = self.zoneNames.compactMap { zone in self.members.first { $0.zone == zone } }
        return firsts.enumerated().flatMap { index, one in
            firsts.dropFirst(index + 1).compactMap { other in
                self.path(from: one, to: other).map { (one.name, other.name, $0) }
            }
        }
    }

    package var longestRoundTrip: Duration {
        self.zonePairs.compactMap(\.path.roundTrip).max() ?? .zero
    }
}
