package import ClusterModel
import Clusters
import EtcdClient
import FoundationEssentials
import Glibc
import Launchers
package import Planning
import Platform

/// Makes a snapshot from the files of stopped members, which are only read.
///
/// As in an election, the member with the highest last entry has every write that a majority of them has.
/// `ternd` starts on a copy of its files, whichever store wrote them, and commits the whole log.
package struct SnapshotFromFiles {
    private struct LastEntry: Decodable {
        var clusterID: String
        var term: UInt64
        var index: UInt64

        var position: ObservedCluster.LogPosition { .init(term: self.term, index: self.index) }
    }

    private struct Copy {
        var member: ResolvedMember
        var directory: String
        var entry: LastEntry
        var arguments: [String]
    }

    private let cluster: ResolvedCluster
    private let scratch: String

    package init(of cluster: ResolvedCluster, in directory: ClusterDirectory) {
        self.cluster = cluster
        self.scratch = "\(directory.path)/tern-copies-\(UInt64.random(in: .min ... .max))"
    }

    /// Throws unless this machine has the programs for it.
    package static func checkPrograms() throws {
        _ = try (Ternctl.path(), MemberStore.find(kind: .tern, binary: nil))
    }

    /// Reads the survivors' logs, but only if the planner refuses the goal without them.
    package func logs(
        neededFor goal: ClusterGoal,
        in observation: ObservedCluster
    ) async throws -> SurvivorLogs {
        let decision = Planner.next(towards: goal, in: observation, after: [])
        switch (decision.refusal?.reason, goal) {
        case (.newerLog?, _): break
        // The remedy for a lab cluster cannot say @all, and must name the newest member.
        case (.unrecordedQuorum?, .restore(.survivors, _))
        where self.cluster.isInstalled != true && observation.survivors.count > 1:
            break
        default: return SurvivorLogs()
        }
        do {
            return try await self.logs(
                of: observation.survivors.compactMap { self.cluster[$0.name] }
            )
        } catch {
            try Task.checkCancellation()
            throw ControlError(
                "cannot compare the members' logs: \(error); retry when that is repaired, or add --force to"
                    + " give up the writes that only the other members have"
            )
        }
    }

    /// Throws if the lab cannot get at a log, because that is no reason to give it up.
    private func logs(of members: [ResolvedMember]) async throws -> SurvivorLogs {
        var logs = SurvivorLogs()
        _ = try Ternctl.path()
        let leftovers = Leftovers([self.scratch], haveUniqueNames: true)
        defer { leftovers.delete() }
        try self.makeScratch()
        var entries: [String: LastEntry] = [:]
        for member in members {
            let wal = self.cluster.effectiveWALDirectory(of: member)
            guard try await self.cluster.shell(of: member).exists(wal) else {
                logs.emptyMembers.append(member.name)
                continue
            }
            let arguments = try await self.fetch(member, onlyLog: true)
            do {
                entries[member.name] = try await self.lastEntry(arguments)
            } catch {
                logs.damage[member.name] = self.diagnosis(of: member)
            }
            try Task.checkCancellation()
            try Files.remove("\(self.scratch)/\(member.name)")
        }
        // The terms of two clusters cannot be compared.
        guard Set(entries.values.map(\.clusterID)).count == 1 else { return logs }
        logs.lastEntries = entries.mapValues(\.position)
        return logs
    }

    private func makeScratch() throws {
        guard mkdir(self.scratch, 0o700) == 0 else {
            throw PlatformError("making the directory", self.scratch)
        }
    }

    /// Saves the snapshot, and returns the name of the member whose data it has.
    package func save(from members: [ResolvedMember], to path: String) async throws -> String {
        let leftovers = Leftovers([self.scratch], haveUniqueNames: true)
        defer { leftovers.delete() }
        try self.makeScratch()
        var best: Copy?
        for member in members {
            let copy = try await self.copy(member)
            guard let other = best else {
                best = copy
                continue
            }
            // The terms of two clusters cannot be compared.
            guard copy.entry.clusterID == other.entry.clusterID else {
                throw ControlError(
                    "\(member.name) and \(other.member.name) have data of different clusters, as if one had missed a"
                        + " restore; move the older data away, and run the command again"
                )
            }
            let isNewer = other.entry.position < copy.entry.position
            try Files.remove(isNewer ? other.directory : copy.directory)
            if isNewer { best = copy }
        }
        guard let best else {
            throw ControlError("no member of cluster \(self.cluster.name) has data")
        }
        try await self.store(on: best).run { client, _ in
            try await client.saveSnapshot(to: path, within: BackupSchedule.timeout)
        }
        return best.member.name
    }

    private func copy(_ member: ResolvedMember) async throws -> Copy {
        let arguments = try await self.fetch(member, onlyLog: false)
        guard let entry = try? await self.lastEntry(arguments) else {
            throw ControlError(
                "the log of \(member.name) cannot be read (\(self.diagnosis(of: member))). If the quorum cannot"
                    + " return, give another member to tern force-new-cluster NAME -c \(self.cluster.name)"
            )
        }
        return Copy(
            member: member,
            directory: "\(self.scratch)/\(member.name)",
            entry: entry,
            arguments: arguments
        )
    }

    /// Where to learn why a log cannot be read.
    ///
    /// The message about the copy has a temporary path, and advice for members that the lab does not manage.
    private func diagnosis(of member: ResolvedMember) -> String {
        let wal = self.cluster.walDirectory(of: member).map { ["--wal-dir=\($0)"] } ?? []
        let command = ["ternctl", "util", "last-entry", "--data-dir=\(member.dataDirectory)"] + wal
        let place = member.remoteHost.map {
            " on \($0); if that host has no ternctl, run it here on a copy of the files"
        }
        return "to see why, run \(ShellWord.line(command))\(place ?? "")"
    }

    /// Returns the arguments that name the copy.
    ///
    /// With `onlyLog`, the member may be running.
    private func fetch(_ member: ResolvedMember, onlyLog: Bool) async throws -> [String] {
        let shell = self.cluster.shell(of: member)
        let directory = "\(self.scratch)/\(member.name)"
        var arguments = ["--data-dir=\(directory)"]
        try await shell.fetch(
            "\(member.dataDirectory)/member",
            into: "\(directory)/member",
            excluding: onlyLog ? ["./snap/db"] : [],
            mayChange: onlyLog
        )
        if onlyLog, try await shell.exists("\(member.dataDirectory)/member/snap/db") {
            // The database must exist, but is not read.
            _ = try await LocalFiles().run("touch", ["\(directory)/member/snap/db"])
        }
        if let wal = self.cluster.walDirectory(of: member) {
            try await shell.fetch(wal, into: "\(directory)/wal", mayChange: onlyLog)
            arguments.append("--wal-dir=\(directory)/wal")
        }
        return arguments
    }

    private func lastEntry(_ arguments: [String]) async throws -> LastEntry {
        let output = try await LocalFiles().run(Ternctl.path(), ["util", "last-entry"] + arguments)
        return try JSONDecoder().decode(LastEntry.self, from: Data(output.utf8))
    }

    private func store(on copy: Copy) throws -> StandaloneStore {
        let reported = MinorVersion(self.cluster.reportedStore(of: copy.member).version)
        var member = copy.member
        member.isLocal = true
        member.store = try MemberStore.find(kind: .tern, binary: nil)
        member.advertisePeerURL = member.formerPeerURL ?? member.advertisePeerURL
        // The snapshot must not have a higher storage version than the members can read.
        if let reported {
            member.extraFlags.insert(
                ServerFlag(ResolvedMember.compatibilitySetting, "3.\(max(5, reported.minor))"),
                at: 0
            )
        }
        return StandaloneStore(
            member: member,
            cluster: self.cluster,
            arguments: copy.arguments + ["--force-new-cluster"],
            credentials: try ClusterAccess(self.cluster).root
        )
    }
}
