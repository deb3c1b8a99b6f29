import LabEvents
import Launchers
import Basics
package import ClusterModel
import Clusters
import EtcdAPI
import Faults
import Platform
package import Supervision
import TerminalText

package enum ClusterText {
    /// What `tern up` prints.
    package static func up(_ result: ClusterUp.Result) -> String {
        let status = result.status
        let time = SpanText.rounded(Int64(result.milliseconds * 1e6))
        let state = result.wasUp ? "is already up" : "is up after \(time)"
        let table = MemberColumn.table(
            [.member, .role, .pid, .clientURL, .address],
            status.members,
            of: status
        )
        let security = self.security(status).map { "\nsecurity: \($0)" } ?? ""
        let store = self.stores(status.members.map(status.store(of:)))
        return self.warnings(status) + """
            cluster \(status.name) \(state): \(self.leadership(status))
            \(self.count(status.members.count)) of \(store)

            \(table)
            \(security)\(self.network(status).map { "\n\($0)" } ?? "")
            use it:   \(ClientSettings(of: status).greeting)
            \(StatusLayout(of: status).clientExample)\
            next:     tern status \(status.name)   or   tern down \(status.name)
            """
    }

    /// The distinct stores among these, such as `etcd 3.5.16 and ternd (as etcd 3.6.14)`.
    package static func stores(_ stores: [MemberStore]) -> String {
        let names = stores.map(\.recordedName).reduce(into: [String]()) {
            if !$0.contains($1) { $0.append($1) }
        }
        return StoreName.text(names.joined(separator: ", "))
    }

    private static func warnings(_ status: ClusterStatus) -> String {
        status.warnings.map { "warning: \($0)\n" }.joined()
    }

    private static func security(_ status: ClusterStatus) -> String? {
        status.security == ResolvedCluster.noSecurity ? nil : status.security
    }

    private static func network(_ status: ClusterStatus) -> String? {
        status.links == .netns
            ? "links:    netns; clients reach the members through tern exec" : nil
    }

    static func count(_ members: Int) -> String { "\(members) member\(members == 1 ? "" : "s")" }

    private static func leadership(_ status: ClusterStatus) -> String {
        if self.lockout(status) != nil { return "leader unknown" }
        guard status.reportsLeader else { return "leader not reported" }
        guard !status.leader.isEmpty else {
            let hasLostHost = status.processes.contains { $0.hostProblem != nil }
            return hasLostHost || status.cannotSee != nil ? "leader unknown" : "no leader"
        }
        return "\(status.leader) leads" + (status.reportedTerm.map { " in term \($0)" } ?? "")
    }

    /// What `tern down` prints.
    package static func down(
        _ results: [ClusterDown.Result],
        skipping installed: [String] = []
    ) -> String {
        let done = results.filter { !$0.removed.isEmpty || !$0.kept.isEmpty }
        guard !done.isEmpty || !installed.isEmpty else { return "no cluster is running" }
        let skipped = installed.map {
            "skipped the installed cluster \($0); stop it with tern down \($0)"
        }
        let blocks = done.map { result in
            let unfinished = result.unfinishedOperation.map {
                ["warning: tern up \(result.name) will resume the unfinished operation: \($0)"]
            }
            let deletion = "   or   tern down \(result.name) -v to delete the data"
            let next = "next:     tern up \(result.name)\(result.isDisposable ? deletion : "")"
            let hint = result.kept.isEmpty || !result.hasData ? [] : [next]
            let heading = result.removed.isEmpty ? "is already down" : "is down"
            let lines = self.lines(of: result) + (unfinished ?? []) + hint
            return (["cluster \(result.name) \(heading)"] + lines).joined(separator: "\n")
        }
        return (blocks + skipped).joined(separator: "\n")
    }

    /// The output of `tern units uninstall`.
    package static func uninstalled(_ result: ClusterDown.Result) -> String {
        (["cluster \(result.name) is uninstalled"] + self.lines(of: result)).joined(separator: "\n")
    }

    private static func lines(of result: ClusterDown.Result) -> [String] {
        result.actions.map { "  \($0)" } + result.kept.map { "  kept    \($0)" }
    }

    /// What `tern ps` prints.
    package static func list(_ listings: [ClusterListing]) -> String {
        guard !listings.isEmpty else { return "no clusters; start one with tern up" }
        return listings.map { listing in
            let state = listing.state == .silent ? "not responding" : listing.state.rawValue
            let supervisor = listing.record.map { ", supervisor pid \($0.supervisor.pid)" } ?? ""
            let columns: [MemberColumn] = [.member, .state, .pid, .restarts, .clientURL, .address]
            let table =
                listing.status.map {
                    TextTable.lines(MemberColumn.rows(columns, $0.members, of: $0))
                } ?? []
            return (["cluster \(listing.name): \(state)\(supervisor)", listing.directory] + table)
                .joined(separator: "\n  ")
        }.joined(separator: "\n\n")
    }

    /// What `tern status` prints; when verbose, also what is behind the links, and what of the units is
    /// not in force.
    package static func status(_ status: ClusterStatus, isVerbose: Bool = false) -> String {
        let faults = status.activeFaults.map { fault in
            fault.fault.operation == nil
                ? "fault \(fault.id): \(fault.title)\(fault.requestedEnd == nil ? "" : ", healing")"
                : "in progress: \(fault.fault)" + (status.progress.map { "\n  \($0)" } ?? "")
        }
        let isSeen = self.lockout(status) == nil && status.cannotSee == nil
        let revision = isSeen ? "\(status.revision)" : "unknown"
        let heading =
            self.warnings(status)
            + "cluster \(status.name): \(self.leadership(status)), "
            + (status.hasRevisions ? "revision \(revision), " : "")
            + self.faultCount(status.activeFaults)
        let ignored =
            isVerbose ? UnsupportedDirectives.sentence(status.unsupportedDirectives) : nil
        let messages = status.members.compactMap { member in
            member.process.statusText.map {
                "\(member.process.member) status: \($0.escapedLogLine)"
            }
        }
        // The addresses alone let nobody in.
        let entrance = self.security(status).map {
            "security: \($0)\n\(isVerbose ? "use it:   \(ClientSettings(of: status).greeting)" : "clients:  tern exec -c \(status.name) -- COMMAND")"
        }
        let alarms = status.alarms
        let places = MemberColumn.table(
            [.member, .peerURL, .dataDirectory],
            status.members,
            of: status
        )
        let sections: [[String?]] = [
            [
                heading, self.lostQuorum(status),
                alarms.isEmpty ? nil : "alarm: \(alarms.joined(separator: ", "))",
                alarms.contains("NOSPACE") && status.activeFaults.isEmpty
                    ? "writes fail until you \(ResolvedCluster.quotaAdvice(for: status.name))"
                    : nil,
            ],
            [self.memberTable(status.members, of: status)] + faults + [self.lockout(status)],
            [self.serviceTable(status.services ?? [])],
            [self.addressTable(status, isVerbose: isVerbose)],
            [status.conditions.map { TextWrap.wrapped("conditions: \($0)") }],
            isVerbose ? [places] : [],
            isVerbose ? messages : [],
            [ignored.map { TextWrap.wrapped($0) }],
            [self.network(status), entrance],
        ]
        return sections.map { $0.compactMap(\.self).joined(separator: "\n") }
            .filter { !$0.isEmpty }.joined(separator: "\n\n")
    }

    private static func lostQuorum(_ status: ClusterStatus) -> String? {
        guard status.hasQuorums else { return nil }
        var cluster = status.reachability
        cluster.members.removeAll { status[$0]?.isRemoved == true }
        // Whether a member on a lost host runs is unknown.
        cluster.down.subtract(status.processes.filter { $0.hostProblem != nil }.map(\.member))
        // Nor is it known whether a member that was added by hand runs, unless it has never started.
        let unknown = (status.unknownMembers ?? []).filter { !$0.isLearner }
        let running = cluster.awake.count + unknown.count { !$0.name.isEmpty }
        let voters = cluster.members.count + unknown.count
        if running * 2 <= voters {
            return
                "no quorum: it needs \(voters / 2 + 1) of \(voters) voting members, and \(running) \(running == 1 ? "is" : "are") running"
        }
        return cluster.possibleLeaders.isEmpty
            ? "no quorum: the active faults separate every member from a majority" : nil
    }

    /// The error with which a member refuses the lab's credentials, or their absence.
    static func refusal(by member: MemberStatus) -> EtcdError? {
        [EtcdError.authFailed, .userEmpty, .permissionDenied].first {
            $0.message == member.observation?.problem
        }
    }

    /// The cause and the remedy if members refuse the lab, although they may serve other clients.
    private static func lockout(_ status: ClusterStatus) -> String? {
        guard let refusal = status.members.compactMap(self.refusal).first else { return nil }
        guard refusal == .authFailed else {
            let advice = (try? ClusterDirectory(path: status.directory).cluster())?.loginAdvice
            return "authentication is enabled, and the lab has no login that may read the status;"
                + " run ternctl --user root auth disable\(advice.map { ", or \($0)" } ?? "")"
        }
        let isInstalled = ClusterDirectory(path: status.directory).isInstalled
        return "the root password has changed since the cluster started; write the new one to"
            + " \(status.directory)/\(ClusterSecrets.name)/root.password, then run "
            + (isInstalled ? "tern up \(status.name)" : "tern down and tern up")
    }

    /// How many faults are in force, and how many were ended and wait for their members to answer.
    private static func faultCount(_ records: [FaultRecord]) -> String {
        let faults = records.filter { $0.fault.operation == nil }
        let healing = faults.count { $0.requestedEnd != nil }
        let count = faults.count - healing
        let active = "\(count == 0 ? "no" : "\(count)") active fault\(count == 1 ? "" : "s")"
        return active + (healing == 0 ? "" : ", \(healing) healing")
    }

    /// What `tern start` and its relatives print.
    package static func members(_ status: ClusterStatus, _ names: [String]) -> String {
        let members = status.members.filter { names.contains($0.process.member) }
        let services = self.serviceTable(
            (status.services ?? []).filter { names.contains($0.member) }
        )
        let tables = [
            members.isEmpty && services != nil ? nil : self.memberTable(members, of: status),
            services,
        ]
        return self.warnings(status) + tables.compactMap(\.self).joined(separator: "\n\n")
    }

    private static func serviceTable(_ services: [MemberSnapshot]) -> String? {
        let rows = services.map {
            [$0.member, $0.state.rawValue, $0.pid.map { "\($0)" } ?? "-", "\($0.restarts)"]
        }
        return rows.isEmpty ? nil : TextTable.render(["SERVICE", "STATE", "PID", "RESTARTS"], rows)
    }

    /// Each member's state and progress, followed by the last exit of each member that is down.
    ///
    /// The addresses have their own table, so that both fit 80 columns.
    private static func memberTable(_ members: [MemberStatus], of status: ClusterStatus) -> String {
        let columns: [MemberColumn] = [
            .member, .state, .role, .store, .service, .term, .revision, .lag, .pid,
        ]
        let table = MemberColumn.table(columns, members, of: status)
        let exits = members.map(\.process).filter { !$0.state.hasProcess }.compactMap { process in
            process.lastExit.map { "\(process.member) last exit: \($0)" }
        }
        return ([table] + exits).joined(separator: "\n")
    }

    /// The URLs that clients connect to; when verbose, also the URLs behind the proxies, which link
    /// faults do not affect.
    private static func addressTable(_ status: ClusterStatus, isVerbose: Bool) -> String {
        let details: [MemberColumn] = isVerbose ? [.listenURL, .restarts] : []
        let columns = [.member, .clientURL, .address] + details + [.databaseSize, .zone]
        return MemberColumn.table(columns, status.members, of: status)
    }
}
