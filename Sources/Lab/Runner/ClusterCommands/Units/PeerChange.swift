import Basics
import ClusterModel
import Clusters
import Faults
import LabPlatform
import Launchers
import Planning
import Supervision

/// Gives an installed cluster the new peer URLs of its file.
///
/// A store keeps those in its data.
///
/// With a quorum, it takes them one member at a time. Otherwise the members cannot find each other to
/// agree on anything, and the cluster is rebuilt.
struct PeerChange: Sendable {
    let directory: ClusterDirectory
    let progress: @Sendable (String) -> Void

    /// The cluster to install, after the user's consent if it needs a rebuild.
    func planned(
        from old: ResolvedCluster,
        to new: ResolvedCluster,
        consent: Consent
    ) async throws -> ResolvedCluster {
        let moved = new.members.filter { $0.formerPeerURL != nil }
        guard !moved.isEmpty else { return new }
        var cluster = new
        let hosts = try await HostComparison.all(of: new)
        try self.directory.noteService(on: hosts)
        guard self.directory.hasServed else {
            try await self.discardFirstAttempt(on: hosts)
            for member in moved { cluster.change(member.name) { $0.formerPeerURL = nil } }
            return cluster
        }
        let empty = hosts.flatMap(\.emptyMembers)
        let isAgreed = new.rebuildsWithout.map { Set(empty).isSubset(of: $0) } ?? false
        guard !isAgreed, let rebuild = try await self.rebuild(from: old, to: new, on: hosts) else {
            return new
        }
        try consent.require("Stop \(rebuild)", on: new)
        cluster.rebuildsWithout = empty
        return cluster
    }

    /// The rest of a sentence that begins with "stop"; nil if the change needs no rebuild.
    func rebuild(
        from old: ResolvedCluster,
        to new: ResolvedCluster,
        on hosts: [HostComparison]
    ) async throws -> String? {
        let empty = hosts.flatMap(\.emptyMembers)
        guard new.members.contains(where: { $0.formerPeerURL != nil }),
            empty.count < new.members.count
        else { return nil }
        if new.rebuildsWithout == nil,
            case .restart = try await self.goal(from: old, to: new, on: hosts)
        {
            return nil
        }
        try await Rebuild.check(new)
        let loss =
            new.hasRoom(toLose: empty)
            ? "keeping every acknowledged write"
            : "losing any writes that only \(empty.joined(separator: ", ")) had"
        return
            "all members and rebuild the cluster from their data for the new peer URLs, under a new cluster ID, \(loss)"
    }

    /// - Throws: `ControlError` if the choice depends on members that run, but do not answer the lab.
    private func goal(
        from old: ResolvedCluster,
        to new: ResolvedCluster,
        on hosts: [HostComparison]
    ) async throws -> ClusterGoal {
        let empty = hosts.flatMap(\.emptyMembers)
        let moved = new.members.filter { $0.formerPeerURL != nil && !empty.contains($0.name) }
        let changesScheme = moved.contains {
            $0.formerPeerURL?.scheme != $0.advertisePeerURL.scheme
        }
        let serving = changesScheme ? [] : try await DirectMembers(of: old).serving()
        // A member whose address has changed is not expected to answer at the old one.
        let staying = hosts.flatMap(\.runningMembers).filter {
            old[$0]?.advertiseClientURL.host == new[$0]?.advertiseClientURL.host
        }
        var observation = old.healthyObservation
        observation.change(old.members.map(\.name)) { member in
            member.process = staying.contains(member.name) ? .running : .unknown
            member.service = serving.contains(member.name) ? .follower : .unknown
        }
        let names = moved.map(\.name)
        if let goal = ClusterGoal.movingPeers(names, changesScheme: changesScheme, in: observation)
        {
            return goal
        }
        throw ControlError(
            "cannot see whether the cluster has a quorum: \(staying.joined(separator: ", ")) run, but serve the lab no read;"
                + " check that with tern doctor \(old.name), or stop them with tern down \(old.name) to rebuild the cluster"
        )
    }

    /// No member has served, so their files hold nothing but the wrong URLs.
    private func discardFirstAttempt(on hosts: [HostComparison]) async throws {
        if let host = hosts.first(where: { $0.failure != nil && !$0.installer.isFormer }) {
            throw ControlError(host.unitWarnings.joined())
        }
        for installer in hosts.map(\.installer) where !installer.isFormer {
            try await installer.stopUnits()
            for member in installer.members {
                let wal = installer.cluster.effectiveWALDirectory(of: member)
                guard try await installer.shell.exists(wal) else { continue }
                for path in installer.cluster.storage(of: member) {
                    let swap = try await DataSwap(of: path, on: installer.shell, keepsData: true)
                    guard let aside = try await swap.moveAside() else { continue }
                    self.progress(
                        "kept the files of the first attempt in \(aside) on \(installer.shell.name)"
                    )
                }
            }
        }
    }

    /// Carries out what the record has of the change; returns whether there was anything.
    func complete(with control: ProcessControl, startsStopped: Bool) async throws -> Bool {
        let (units, cluster) = (control.units, control.units.cluster)
        let usable = cluster.members.filter { !units.unusableMembers.contains($0.name) }
        guard usable.contains(where: { $0.formerPeerURL != nil }) else { return false }
        guard let agreed = cluster.rebuildsWithout else {
            let stopped = startsStopped ? [] : units.hosts.flatMap(\.stoppedMembers)
            try await self.move(usable.filter { !stopped.contains($0.name) }, with: control)
            return true
        }
        if let name = units.unusableMembers.first(where: { !agreed.contains($0) }) {
            throw ControlError(
                "the rebuild needs the data of \(name), whose disk or host is missing; bring that back, or agree to"
                    + " go on without it with tern units install \(cluster.name)"
            )
        }
        guard units.lostMembers.isEmpty else {
            throw ControlError(units.loss(in: try await self.directory.client.status()) ?? "")
        }
        let record = try await Rebuild(directory: self.directory, progress: self.progress).run(
            from: .allMembers,
            isForced: false,
            with: control
        )
        self.progress(FaultText.injected(record, for: nil, consequence: nil, isVerbose: false))
        return true
    }

    private func move(_ members: [ResolvedMember], with control: ProcessControl) async throws {
        let (client, name) = (self.directory.client, control.units.cluster.name)
        let down = try await client.status().processes.filter { !$0.state.hasProcess }.map(\.member)
        let unmoved = members.filter { $0.formerPeerURL == nil }.map(\.name).filter(down.contains)
        if !unmoved.isEmpty {
            // Without a quorum they would never serve, so the wait is for a leader.
            try await control.reconcile(.start(unmoved)) { _ in
                try await client.send(.start(members: unmoved))
            }
        }
        guard
            try await pollUntil(within: .seconds(15), { try await !client.status().leader.isEmpty })
        else {
            throw ControlError(
                try await client.status().cannotSee
                    ?? "the cluster has no quorum for the new peer URLs; rebuild it with tern units install \(name)"
            )
        }
        let moved = members.filter { $0.formerPeerURL != nil }
        try await control.reach(.restart(moved.map(\.name), .ifUnavoidable)) { step in
            let name = step.member
            let url = control.units.cluster[name].map { "\($0.advertisePeerURL)" } ?? ""
            self.progress("moving \(name) to \(url)")
            // A leader hands over while the others can still reach it.
            try await client.send(.stop(members: [name]))
            try await client.perform(Fault(.updateMember, .updateMember(.member(name))))
            try await control.restartAndWait(step)
        }
    }
}
