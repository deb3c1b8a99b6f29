import Basics
import Clusters
import EtcdAPI
import Faults
import Platform
import TerminalText

package enum ClusterText {
    /// What `tern up` prints.
    package static func up(_ result: ClusterUp.Result) -> String {
        let status = result.status
        let seconds = (result.milliseconds / 10).rounded() / 100
        let state = result.wasUp ? "was up already" : "is up after \(seconds) s"
        let version = status.version.map { " \($0)" } ?? ""
        let rows = status.members.map { member in
            [
                member.process.member, member.clientURL,
                member.process.pid.map { "\($0)" } ?? "-", member.isLeader ? "leader" : "",
            ]
        }
        let security = self.security(status).map { " (\($0))" } ?? ""
        return self.warnings(status) + """
            cluster \(status.name) \(state): \(self.count(status.members.count)) of \
            \(status.storeKind.rawValue)\(version)\(security), \(self.leadership(status))

            \(TextTable.lay(["MEMBER", "CLIENTS CONNECT TO", "PID", ""], rows))

            use it:   \(ClientSettings(of: status).greeting)
            next:     tern status \(status.name)   or   tern down \(status.name)
            """
    }

    /// The lines that precede everything else when there are two clusters or two leaders.
    private static func warnings(_ status: ClusterStatus) -> String {
        (status.conflicts ?? []).map { "warning: \($0)\n" }.joined()
    }

    private static func security(_ status: ClusterStatus) -> String? {
        status.security == ResolvedCluster.noSecurity ? nil : status.security
    }

    static func count(_ members: Int) -> String { "\(members) member\(members == 1 ? "" : "s")" }

    private static func leadership(_ status: ClusterStatus) -> String {
        status.leader.isEmpty
            ? "no leader" : "\(status.leader) leads in term \(status.term)"
    }

    /// What `tern down` prints.
    package static func down(_ results: [ClusterDown.Result]) -> String {
        let done = results.filter { !$0.removed.isEmpty || !$0.kept.isEmpty }
        guard !done.isEmpty else { return "nothing is up" }
        return done.map { result in
            let removed = result.removed.map { "  removed \($0)" }
            let kept = result.kept.map { "  kept    \($0)" }
            let hint =
                result.kept.isEmpty
                ? []
                : [
                    "next:     tern up \(result.name)   or   tern down \(result.name) -v to delete them"
                ]
            let heading = result.removed.isEmpty ? "was down already" : "is down"
            return (["cluster \(result.name) \(heading)"] + removed + kept + hint)
                .joined(separator: "\n")
        }.joined(separator: "\n")
    }

    /// What `tern ps` prints.
    package static func list(_ listings: [ClusterListing]) -> String {
        guard !listings.isEmpty else { return "no clusters; start one with tern up" }
        var rows: [[String]] = []
        for listing in listings {
            let supervisor = listing.record.map { "\($0.supervisor.pid)" } ?? "-"
            rows.append([
                listing.name, "supervisor", supervisor, listing.state.rawValue, "",
                listing.directory,
            ])
            for member in listing.status?.members ?? [] {
                let process = member.process
                rows.append([
                    listing.name, process.member, process.pid.map { "\($0)" } ?? "-",
                    process.state.rawValue, "\(process.restarts)", member.clientURL,
                ])
            }
        }
        return TextTable.lay(["CLUSTER", "PROCESS", "PID", "STATE", "RESTARTS", "WHERE"], rows)
    }

    /// What `tern status` prints; when verbose, also what is behind the links, and what of the units is
    /// not in force.
    package static func status(_ status: ClusterStatus, isVerbose: Bool = false) -> String {
        let faults = status.activeFaults.map { fault in
            "fault \(fault.id): \(fault.fault) on \(fault.resolved.joined(separator: ", "))"
                + (fault.requestedEnd == nil ? "" : ", healing")
        }
        let heading =
            self.warnings(status)
            + "cluster \(status.name): \(self.leadership(status)), revision \(status.revision), "
            + self.faultCount(status.activeFaults)
        let ignored =
            isVerbose ? UnsupportedDirectives.sentence(status.unsupportedDirectives) : nil
        let lines = [heading, "", self.memberTable(status.members, isVerbose: isVerbose)] + faults
        // The addresses alone let nobody in.
        let entrance = self.security(status).map {
            "\nsecurity: \($0)\nuse it:   \(ClientSettings(of: status).greeting)"
        }
        return (lines + [self.lockout(status), ignored, entrance].compactMap(\.self)).joined(
            separator: "\n"
        )
    }

    /// Why members that may well serve are unreachable for the lab, if that is its password.
    private static func lockout(_ status: ClusterStatus) -> String? {
        let refusal = EtcdError.authFailed.message
        guard status.members.contains(where: { $0.observation?.problem == refusal }) else {
            return nil
        }
        return "root's password is not the one that the lab started with: write it into"
            + " \(status.directory)/\(ClusterSecrets.name)/root.password, then tern down and tern up"
    }

    /// How many faults are in force, and how many were ended and wait for their members to answer.
    private static func faultCount(_ faults: [FaultRecord]) -> String {
        let healing = faults.count { $0.requestedEnd != nil }
        let count = faults.count - healing
        let inForce = count == 0 ? "no faults" : "\(count) fault\(count == 1 ? "" : "s")"
        return "\(inForce) in force" + (healing == 0 ? "" : ", \(healing) healing")
    }

    /// What `tern start` and its relatives print.
    package static func members(_ status: ClusterStatus, _ names: [String]) -> String {
        self.warnings(status)
            + self.memberTable(status.members.filter { names.contains($0.process.member) })
    }

    /// The members with the address that clients connect to; when verbose, also with the one behind
    /// the links, where no fault is felt, and what the processes say of themselves.
    private static func memberTable(_ members: [MemberStatus], isVerbose: Bool = false) -> String {
        var columns = [
            "MEMBER", "STATE", "PID", "ROLE", "TERM", "REVISION", "LAG", "CLIENTS CONNECT TO",
        ]
        if isVerbose { columns += ["LISTENS AT", "RESTARTS", "SAYS"] }
        let hasEnded = members.contains {
            !$0.process.state.hasProcess && $0.process.lastExit != nil
        }
        if hasEnded { columns.append("ENDED WITH") }
        let rows = members.map { member in
            let says = member.process.statusText ?? ""
            let end = member.process.state.hasProcess ? "" : member.process.lastExit ?? ""
            return self.cells(member)
                + (isVerbose
                    ? [member.listenClientURL, "\(member.process.restarts)", says] : [])
                + (hasEnded ? [end] : [])
        }
        return TextTable.lay(columns, rows)
    }

    private static func role(_ member: MemberStatus) -> String {
        guard member.process.state.hasProcess else { return "-" }
        if member.isLeader { return "leader" }
        guard let answer = member.observation, answer.isReachable else { return "unreachable" }
        if member.isForeign == true { return "other cluster" }
        return answer.claimsToLead ? "second leader" : "follower"
    }

    private static func cells(_ member: MemberStatus) -> [String] {
        let process = member.process
        let answer = member.observation.flatMap {
            $0.isReachable && process.state.hasProcess ? $0 : nil
        }
        return [
            process.member, process.state.rawValue, process.pid.map { "\($0)" } ?? "-",
            self.role(member),
            answer.map { "\($0.term)" } ?? "-", answer.map { "\($0.revision)" } ?? "-",
            member.lag.map { "\($0)" } ?? "-", member.clientURL,
        ]
    }
}
