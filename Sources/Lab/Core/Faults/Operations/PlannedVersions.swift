/// An executable on which a nemesis can restart members.
public struct PlannedRelease: Codable, Hashable, Sendable {
    /// The values of `--store` and `--binary` that select it.
    let store: String?
    let binary: String?
    /// The minor version that it reports by default.
    let minor: Int
    /// Whether it reports the version of the cluster that it joins.
    let emulatesVersions: Bool

    public init(store: String?, binary: String?, minor: Int, emulatesVersions: Bool) {
        self.store = store
        self.binary = binary
        self.minor = minor
        self.emulatesVersions = emulatesVersions
    }
}

extension [PlannedRelease] {
    /// The index of a release to which no upgrades and downgrades lead from the first one.
    public var firstUnreachable: Int? {
        var minors = Set(self.prefix(1).map(\.minor))
        func isReached(_ release: PlannedRelease) -> Bool {
            release.emulatesVersions
                || !minors.isDisjoint(with: [release.minor - 1, release.minor])
                || release.minor + 1 >= PlannedVersions.minors.downgrade
                    && minors.contains(release.minor + 1)
        }
        // Each pass adds the releases that are one more step away.
        for _ in self {
            for release in self.dropFirst() where isReached(release) {
                minors.insert(
                    release.emulatesVersions
                        ? Swift.max(PlannedVersions.minors.emulated, minors.min() ?? 0)
                        : release.minor
                )
            }
        }
        return self.firstIndex { !isReached($0) }
    }
}

/// The releases that members will run, and the changes that etcd's upgrade procedure then allows.
///
/// The cluster version is the lowest version of a member. It rises by itself, and falls only by a downgrade.
struct PlannedVersions: Hashable, Sendable {
    private struct Running: Hashable {
        var release: PlannedRelease
        var minor: Int
    }

    /// The oldest version that can be emulated, and the oldest cluster version with a downgrade.
    fileprivate static let minors = (emulated: 5, downgrade: 6)

    private let releases: [PlannedRelease]
    private var running: [String: Running] = [:]

    /// The members start on the first release; nil if there is none.
    init?(_ releases: [PlannedRelease], members: [String]) {
        guard let first = releases.first else { return nil }
        self.releases = releases
        for name in members { self.running[name] = Running(release: first, minor: first.minor) }
    }

    var clusterMinor: Int { self.running.values.map(\.minor).min() ?? 0 }

    var isMixed: Bool { Set(self.running.values).count > 1 }

    /// The releases that can take the place of each of these members.
    func successors(of members: [String]) -> [PlannedRelease] {
        let leavesEmulation = members.contains {
            self.running[$0]?.release.emulatesVersions == true
        }
        let lowest = max(self.clusterMinor, leavesEmulation ? Self.minors.emulated : 0)
        return self.releases.filter {
            $0.emulatesVersions || $0.minor >= lowest && $0.minor <= self.clusterMinor + 1
        }
    }

    /// Whether one of these members runs another release.
    func differs(_ release: PlannedRelease, from members: [String]) -> Bool {
        members.contains { self.running[$0]?.release != release }
    }

    /// The releases that a downgrade can end on.
    var predecessors: [PlannedRelease] {
        guard !self.isMixed, self.clusterMinor >= Self.minors.downgrade else { return [] }
        return self.releases.filter { release in
            release.emulatesVersions
                ? self.running.values.allSatisfy { $0.release == release }
                : release.minor == self.clusterMinor - 1
        }
    }

    /// A new member gets the release of `first`, the oldest member.
    mutating func apply(_ fault: Fault, first: String?) {
        let release = self.releases.first {
            $0.store == fault.newStore?.kind && $0.binary == fault.newStore?.binary
        }
        switch (fault.operation, release) {
        case (.add(let name?, _), _): self.running[name] = first.flatMap { self.running[$0] }
        case (.remove(.member(let name)), _): self.running[name] = nil
        case (.upgrade, let release?):
            let emulated = max(Self.minors.emulated, self.clusterMinor)
            for name in fault.namedMembers where self.running[name]?.release != release {
                let minor = release.emulatesVersions ? emulated : release.minor
                self.running[name] = Running(release: release, minor: minor)
            }
        case (.downgrade, let release?):
            let older = Running(release: release, minor: self.clusterMinor - 1)
            self.running = self.running.mapValues { _ in older }
        default: break
        }
    }
}
