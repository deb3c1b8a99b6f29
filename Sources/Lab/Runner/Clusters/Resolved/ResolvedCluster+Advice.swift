import Basics
package import ClusterModel
package import Planning

/// The remedies that several refusals share. None deletes data; see docs/internals/style.md.
extension ResolvedCluster {
    /// The way to another store, as a clause.
    package func upgradeAdvice(to store: StoreChoice) -> String {
        guard self.hasBuiltInStore, store.kind.has(.likeEtcd) else { return "use another name" }
        let option = store.version == nil ? "--store \(store)" : "--binary PATH"
        return "run tern up \(self.name) and then tern upgrade @all \(option) -c \(self.name)"
    }

    /// The way to give the lab a login after somebody has enabled authentication, as a clause.
    package var loginAdvice: String {
        guard self.isInstalled == true else { return "use a new cluster with \"users: auto\"" }
        return
            "write the password of root to \(ClusterSecrets(self).passwordFile), add \"users: auto\" to the"
            + " cluster file, and install it"
    }

    /// The way to end the alarm NOSPACE, as a clause.
    package var quotaAdvice: String { Self.quotaAdvice(for: self.name) }

    package static func quotaAdvice(for name: String) -> String {
        "make room with tern compact and tern defrag @all, or raise quota-backend-bytes, and then run"
            + " tern exec -c \(name) -- ternctl alarm disarm"
    }

    /// The advice for hosts that cannot be reached, as a clause, if the members have not been observed.
    package var sshAdvice: String {
        "retry when ssh works again. If the loss is permanent, tern status \(self.name) names the remedy"
    }

    /// The way to go on without the hosts that cannot be reached, as a clause.
    package func adviceForLostHosts(in observation: ObservedCluster) -> String {
        self.adviceForLostHosts(in: observation, remedy: .forLoss(in: observation))
    }

    package func adviceForLostHosts(in observation: ObservedCluster, remedy: Remedy?) -> String {
        let retry = "retry when ssh works again"
        let answering = observation.membersBeyondControl.joined(separator: ", ")
        let start =
            answering.isEmpty ? retry : "the lab still gets answers from \(answering), so \(retry)"
        guard self.hasBuiltInStore, !self.hasForeignUnits,
            observation.members.contains(where: \.isLost), let remedy
        else { return start }
        return "\(start). If the loss is permanent, \(self.advice(for: remedy))"
    }

    /// A clause with the cause of a refusal and its remedy.
    package func text(of refusal: PlanRefusal) -> String {
        switch refusal.reason {
        case .secondCluster(let name):
            return
                "\(name) answers and ssh does not reach its host, so it could go on as a second cluster; retry when"
                + " ssh works again, or stop it by other means"
        case .unrecordedQuorum:
            return
                "the members that the lab did not add could keep a quorum, and go on as a second cluster; remove"
                + " them as tern status \(self.name) says, or \(self.advice(for: refusal.remedy))"
        case .lostHosts(let names):
            let hosts = Set(names.compactMap { self[$0]?.host }).sorted().joined(separator: ", ")
            let force =
                ", or add --force to remove \(names.joined(separator: ", ")) and restore the other members"
            return "\(hosts) cannot be reached; retry when ssh works again"
                + (refusal.remedy == nil ? "" : force)
        case .newerWrites:
            return "the members may have a quorum, and its latest writes could be lost"
        case .newerLog(let name, let ends, let damage):
            let cause =
                ends.map { "\(name) has newer data, which would be lost: \(Self.lead(of: $0))" }
                ?? "the lab cannot compare the logs, and \(name) may have newer data, which would be lost"
            let advice = self.advice(for: refusal.remedy)
            guard damage.isEmpty else {
                let reasons = damage.map { "the log of \($0.key) cannot be read (\($0.value))" }
                return (reasons.sorted() + [cause, advice]).joined(separator: "; ")
            }
            return "\(cause); \(advice). To give up the data of \(name), add --force"
        case .loss:
            return "a host or a member's data is missing; \(self.advice(for: refusal.remedy))"
        case .unfitRelease(let name): return "the release of \(name) does not fit the cluster"
        case .quorum, .needsConsent, .absentVoter: return "the cluster would lose its quorum"
        }
    }

    /// Logs of different terms may have diverged, so their indexes give no count.
    private static func lead(of ends: Range<ObservedCluster.LogPosition>) -> String {
        let (own, newer) = (ends.lowerBound, ends.upperBound)
        guard own.term == newer.term else {
            return
                "its log ends at entry \(newer.index) of term \(newer.term), and the chosen one at entry"
                + " \(own.index) of term \(own.term)"
        }
        let count = newer.index - own.index
        return "its log has \(count) more \(count == 1 ? "entry" : "entries")"
    }

    /// The commands of a remedy, as a clause.
    package func advice(for remedy: Remedy?) -> String {
        guard let remedy else { return "retry when ssh works again" }
        let commands = remedy.goals.map(self.advice(toReach:)).joined(separator: " and then ")
        switch remedy.preparation {
        case nil: return commands
        case .removeUnrecordedVoters:
            return
                "first remove the members that the lab did not add, as tern status \(self.name) says"
        case .stopUnrecordedVoters:
            return
                "stop the members that the lab did not add, after saving a snapshot of one as a backup if it"
                + " serves. Then \(commands)"
        }
    }

    /// The command for a goal, as a clause.
    package func advice(toReach goal: ClusterGoal) -> String {
        func run(_ words: [String], isForced: Bool = false) -> String {
            "run tern \(words.joined(separator: " "))\(isForced ? " --force" : "") -c \(self.name)"
        }
        switch goal {
        case .startAll: return "start the missing members with tern up \(self.name)"
        case .start(let names):
            return "start \(names.joined(separator: ", ")) with tern up \(self.name)"
        case .stop(let names, _): return run(["stop"] + names)
        case .stopAll: return "run tern down \(self.name)"
        case .restart(let names, let downtime):
            return run(["restart"] + names, isForced: downtime == .forced)
        case .restartUnchecked(let names): return run(["restart"] + names)
        case .changeMembers(let change, let isForced):
            let words =
                switch change {
                case .add(let name, let isLearner):
                    ["add", name] + (isLearner ? ["--learner"] : [])
                case .promote(let name): ["promote", name]
                case .remove(let name): ["remove", name]
                case .replace(let name): ["replace", name]
                }
            return run(words, isForced: isForced)
        case .restore(.backup, let isForced):
            let ofTimer = self.backups == nil ? "" : ", such as \(self.latestBackupPath)"
            let place = self.backups == nil || self.backsUpLocally ? "" : " from a host"
            return run(["restore", "FILE"], isForced: isForced)
                + " with a backup\(ofTimer)\(place), which loses the writes that FILE lacks"
        case .restore(.allMembers, _): return "rebuild it with tern units install \(self.name)"
        case .restore(.survivors(let names), let isForced):
            let restore = self.advice(toReach: .restore(.backup, isForced: isForced))
            guard self.canForceNewCluster else {
                return "\(restore). You lose less if FILE comes from"
                    + " tern exec -c \(self.name) --member \(names[0]) -- ternctl snapshot save FILE"
            }
            guard names.count > 1, self.isInstalled == true else {
                return run(["force-new-cluster", names[0]], isForced: isForced)
                    + ", which loses only the writes that \(names[0]) lacks. If the files of \(names[0]) are"
                    + " damaged, \(restore)"
            }
            return run(["force-new-cluster", "@all"], isForced: isForced)
                + ", which loses only the writes that no remaining member has. If some files are damaged,"
                + " name an intact member instead of @all and force it, or \(restore)"
        }
    }

    /// The lab fetches a survivor's files from another host only for an installed cluster.
    private var canForceNewCluster: Bool {
        guard self.hasBuiltInStore, !self.hasForeignUnits else { return false }
        return self.isInstalled == true || !self.usesSystemd
    }
}
