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
        let retry = "retry when ssh works again"
        let answering = observation.membersBeyondControl.joined(separator: ", ")
        let start =
            answering.isEmpty ? retry : "the lab still gets answers from \(answering), so \(retry)"
        guard self.hasBuiltInStore, !self.hasForeignUnits,
            observation.members.contains(where: \.isLost),
            let remedy = Remedy.forLoss(in: observation)
        else { return start }
        return "\(start). If the loss is permanent, \(self.advice(for: remedy, in: observation))"
    }

    /// A clause with the cause of a refusal, as far as the observation has it.
    package func text(of refusal: PlanRefusal, in observation: ObservedCluster) -> String {
        switch refusal {
        case .secondCluster(let name):
            return
                "\(name) answers and ssh does not reach its host, so it could go on as a second cluster; retry when"
                + " ssh works again, or stop it by other means"
        case .unrecordedQuorum:
            return
                "the members that the lab did not add could keep a quorum, and go on as a second cluster; remove"
                + " them as tern status \(self.name) says, or stop them and give --force to tern restore or"
                + " tern force-new-cluster"
        case .lostHosts(let names):
            let hosts = Set(names.compactMap { self[$0]?.host }).sorted().joined(separator: ", ")
            let force =
                ", or add --force to remove \(names.joined(separator: ", ")) and restore the other members"
            return "\(hosts) cannot be reached; retry when ssh works again"
                + (names.count < self.members.count ? force : "")
        case .newerWrites:
            return "the members may have a quorum, and its latest writes could be lost"
        case .loss:
            return
                "a host or a member's data is missing; \(self.advice(for: .forLoss(in: observation), in: observation))"
        case .unfitRelease(let name): return "the release of \(name) does not fit the cluster"
        case .quorum, .needsConsent, .absentVoter: return "the cluster would lose its quorum"
        }
    }

    /// The commands of a remedy, as a clause, with the start or the `--force` that they need in this state.
    package func advice(for remedy: Remedy?, in observation: ObservedCluster) -> String {
        let advice = self.advice(
            for: remedy,
            isForced: observation.members.contains(where: \.isLost)
        )
        let stopped = remedy?.membersToStart(in: observation) ?? []
        guard !stopped.isEmpty else { return advice }
        return
            "start \(stopped.joined(separator: ", ")) with tern up \(self.name) and then \(advice)"
    }

    /// The commands of a remedy, as a clause.
    package func advice(for remedy: Remedy?, isForced: Bool = false) -> String {
        var restore: String { self.advice(for: .restoreBackup, isForced: isForced) }
        switch remedy {
        case nil: return "retry when ssh works again"
        case .remove(let names): return "run \(self.removal(of: names))"
        case .replace(let name, let others):
            let removal = others.isEmpty ? "" : "\(self.removal(of: others)), and then "
            return "run \(removal)tern replace \(name) -c \(self.name)"
        case .forceNewCluster(let survivors, let dropsLostHosts) where self.canForceNewCluster:
            let options = "\(dropsLostHosts || isForced ? " --force" : "") -c \(self.name)"
            guard survivors.count > 1, self.isInstalled == true else {
                return
                    "run tern force-new-cluster \(survivors[0])\(options), which loses only the writes that"
                    + " \(survivors[0]) lacks. If its files are damaged, \(restore)"
            }
            return
                "run tern force-new-cluster @all\(options), which loses only the writes that no remaining member"
                + " has. If some files are damaged, name an intact member instead of @all, or \(restore)"
        case .forceNewCluster(let survivors, _):
            return "\(restore). You lose less if FILE comes from"
                + " tern exec -c \(self.name) --member \(survivors[0]) -- ternctl snapshot save FILE"
        case .removeUnrecordedVoters:
            return
                "first remove the members that the lab did not add, as tern status \(self.name) says"
        case .stopUnrecordedVoters(let next):
            return
                "stop the members that the lab did not add, after saving a snapshot of one as a backup if it"
                + " serves. Then \(self.advice(for: next, isForced: true))"
        case .restoreBackup:
            let ofTimer = self.backups == nil ? "" : ", such as \(self.latestBackupPath)"
            let place = self.backups == nil || self.backsUpLocally ? "" : " from a host"
            let force = isForced ? " --force" : ""
            return
                "run tern restore FILE\(force) -c \(self.name) with a backup\(ofTimer)\(place), which loses"
                + " the writes that FILE lacks"
        }
    }

    /// The lab fetches a survivor's files from another host only for an installed cluster.
    private var canForceNewCluster: Bool {
        guard self.hasBuiltInStore, !self.hasForeignUnits else { return false }
        return self.isInstalled == true || !self.usesSystemd
    }

    private func removal(of names: [String]) -> String {
        names.map { "tern remove \($0) -c \(self.name)" }.joined(separator: " and ")
    }
}
