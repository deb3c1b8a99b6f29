import Basics
package import Faults
import Platform

/// The program that a member runs.
package struct MemberStore: Codable, Hashable, Sendable {
    package var kind: StoreKind
    /// An absolute path on the member's host.
    package var binary: String
    /// The etcd version that the program reports; nil when it is not known.
    package var version: String?

    package init(kind: StoreKind, binary: String, version: String?) {
        self.kind = kind
        self.binary = binary
        self.version = version
    }

    /// Its kind and version as records give them, such as `etcd 3.4.23` or `tern 3.6.14`.
    package var recordedName: String {
        [self.kind.rawValue, self.version].compactMap(\.self).joined(separator: " ")
    }
}

/// The state of a cluster operation that is needed to complete it after a crash.
package struct PendingOperation: Codable, Hashable, Sendable {
    package var fault: Fault
    /// The members that are not finished yet, in order.
    package var members: [String]
    /// The ID of a replaced member before its replacement, or of the cluster before a restore.
    package var formerID: UInt64?
    /// The store revision of the backup that is restored.
    package var backupRevision: Int64?
    /// The cluster version before an upgrade.
    package var clusterVersion: String?
    /// The store that members are upgraded to.
    package var store: MemberStore?

    package init(_ fault: Fault, members: [String]) {
        self.fault = fault
        self.members = members
    }

    /// The members that only the operation may start, because their data may be incomplete.
    package var reservedMembers: [String] {
        switch self.fault.operation {
        case .add, .replace, .restore, .corrupt: self.members
        case .upgrade: Array(self.members.prefix(1))
        default: []
        }
    }
}

extension ResolvedCluster {
    package var voters: [ResolvedMember] { self.members.filter { $0.isLearner != true } }

    /// The same cluster without a member that is still being added.
    package var established: ResolvedCluster {
        guard let pending = self.pendingOperation, pending.fault.kind == .add else { return self }
        var cluster = self
        cluster.members.removeAll { pending.members.contains($0.name) }
        return cluster
    }

    package func store(of member: ResolvedMember) -> MemberStore {
        member.store
            ?? MemberStore(kind: self.storeKind, binary: self.binary, version: self.version)
    }

    /// The distinct stores of the members, in their order.
    package var stores: [MemberStore] {
        self.members.map(self.store(of:)).reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
    }

    /// The cluster as its file describes it, before any operation.
    package var original: ResolvedCluster {
        var cluster = self
        cluster.members = self.originalMembers ?? self.members
        cluster.originalMembers = nil
        cluster.pendingOperation = nil
        return cluster
    }

    /// Whether operations have made it differ from its file, or one is unfinished.
    package var isChanged: Bool { self != self.original }

    /// Changes the members, and remembers the original ones.
    package mutating func changeMembers(_ change: (inout [ResolvedMember]) -> Void) {
        let original = self.original.members
        change(&self.members)
        self.originalMembers = self.members == original ? nil : original
    }

    package mutating func change(_ name: String, _ change: (inout ResolvedMember) -> Void) {
        self.changeMembers { members in
            for index in members.indices where members[index].name == name {
                change(&members[index])
            }
        }
    }

    /// Flags that give a path or a port, which two members cannot share.
    private static let unsharedFlags = [
        "wal-dir", "listen-metrics-urls", "listen-client-http-urls", "log-outputs",
    ]

    /// The member that a new one resembles, and whose host it shares.
    ///
    /// With several hosts, this is the first one of the host with the fewest members.
    package var model: ResolvedMember {
        guard self.members.contains(where: { !$0.isLocal }) else { return self.members[0] }
        func load(_ member: ResolvedMember) -> Int { self.members.count { $0.host == member.host } }
        return (self.members + self.original.members).min { load($0) < load($1) } ?? self.members[0]
    }

    /// A new member like `model`: on the first four of the reserved ports, or without a reservation on
    /// the next ports that the members of its host leave free.
    package func newMember(
        _ name: String,
        isLearner: Bool,
        ports: PortReservation?
    ) -> ResolvedMember {
        var member = self.model
        let used = (self.members + self.original.members).filter { $0.host == member.host }
            .flatMap { [$0.listenClientURL.port, $0.listenPeerURL.port] }
        let first = ports?.ports.lowerBound ?? (used.max() ?? 0) + 1
        let offset = self.links == .proxy ? 2 : 0
        func moved(_ url: MemberURL, to port: Int) -> MemberURL {
            MemberURL(url.scheme, url.host, port)
        }
        member.name = name
        member.dataDirectory = self.dataDirectory(ofNew: name, isLocal: member.isLocal)
        member.advertiseClientURL = moved(member.advertiseClientURL, to: first)
        member.advertisePeerURL = moved(member.advertisePeerURL, to: first + 1)
        member.listenClientURL = moved(member.listenClientURL, to: first + offset)
        member.listenPeerURL = moved(member.listenPeerURL, to: first + offset + 1)
        member.extraFlags.removeAll { Self.unsharedFlags.contains($0.name) }
        let variables = Self.unsharedFlags.map(ResolvedMember.variable(for:))
        member.environment.removeAll { variables.contains($0.name) }
        member.joins = true
        member.isLearner = isLearner ? true : nil
        return member
    }

    /// A member's separate WAL directory; nil when its WAL is in its data directory.
    package func walDirectory(of member: ResolvedMember) -> String? {
        let start = StoragePlan.directory(of: member, in: self)
        return member.setting("wal-dir").map { StoreBinary.absolute($0, in: start) }
    }

    /// A member's data directory and separate WAL directory.
    package func storage(of member: ResolvedMember) -> [String] {
        [member.dataDirectory, self.walDirectory(of: member)].compactMap(\.self)
    }

    /// The data and WAL directories of the members of this machine.
    package var localStorage: [String] { self.localMembers.flatMap(self.storage(of:)) }

    /// The place where a restore prepares a directory before it replaces the one at `path`.
    package static func staged(_ path: String) -> String { "\(path)+tern-staged" }
}
