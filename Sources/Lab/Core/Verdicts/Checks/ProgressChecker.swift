import Faults
import Histories
import LabEvents
import TerminalText
import Timelines

/// Whether writes commit, watches deliver, leases expire and each kind of request works after the last heal.
///
/// etcd promises none of these within a given time, so missing progress is never a violation.
struct ProgressChecker: Checker {
    private static let earlyEnd = "The run ended before it could prove progress."

    let name = CheckName.progress

    func check(_ analysis: RunAnalysis) -> ExpectationResult {
        let history = analysis.history
        guard let progress = FinalProgress(of: history) else { return .undecided(Self.earlyEnd) }
        // The lab cannot read the data of a user-defined workload, whose final requests follow these writes.
        let readsBack = !history.hasOwnWorkload
        let requests = RequestRecovery(of: history)
        let failedKind = requests.failure(in: history).map { ExpectationResult.undecided($0) }
        guard readsBack || LoadTally(of: history).puts.sent > 0 else {
            return failedKind ?? .notApplicable("the workload has no write")
        }
        let plan = progress.plan
        let error = progress.writeError.map { ": \($0)" } ?? ""
        var missing: [String] = []
        let stuck = plan.members.filter { !progress.writers.contains($0) }
        let failedRead = history.operations.last.flatMap { last in
            readsBack && history.labels[Int(last.label)] == History.finalLabel
                && last.outcome != .ok
                ? last : nil
        }
        if let failedRead {
            let reason = history.labels[Int(failedRead.error)].escapingControls
            missing.append("no write was tried, because the final reads failed with \"\(reason)\"")
        } else if progress.writers.isEmpty || !plan.needsOnlyOne && !stuck.isEmpty {
            missing.append("no write committed through \(stuck.joined(separator: ", "))\(error)")
        } else if readsBack, progress.survivors == nil {
            let readError = progress.readError.map { ": \($0)" } ?? ""
            missing.append("the last writes could not be read back\(readError)")
        }
        missing += self.missingEvents(progress, in: history)
        let alive = progress.leases.intersection(progress.survivors ?? [])
        if !alive.isEmpty {
            missing.append("\(Figures.quantity(alive.count, "abandoned lease")) did not expire")
        }
        guard missing.isEmpty else {
            // A lab that was killed has recorded no interruption.
            let hasNoAnswer =
                progress.writers.isEmpty && progress.writeError ?? progress.readError == nil
                && failedRead == nil
            if analysis.wasInterrupted || hasNoAnswer { return .undecided(Self.earlyEnd) }
            return .undecided("At the end of the run, \(missing.joined(separator: "; ")).")
        }
        // A client that follows the leader also commits the writes for a member that is down.
        let end = analysis.timeline.start(of: .final) ?? .min
        let down = analysis.timeline.voters(at: end).filter {
            plan.members.contains($0) && analysis.timeline.staysDown($0, from: end)
                && !analysis.faults.haveDamaged($0, at: end)
        }
        guard down.isEmpty else {
            return .undecided("Writes committed, but \(down.joined(separator: ", ")) stayed down.")
        }
        let evidence = self.evidence(of: progress, in: analysis, error: error)
        return failedKind ?? .met(evidence + [requests.omission].compactMap(\.self))
    }

    /// The watches that are behind, and the members without one, in words.
    private func missingEvents(_ progress: FinalProgress, in history: History) -> [String] {
        var missing: [String] = []
        let silent = progress.watches.filter(\.isBehind)
        if !silent.isEmpty {
            let members = Set(
                silent.compactMap {
                    history.members.dropFirst(max(0, Int($0.opening.member))).first
                }
            ).sorted()
            missing.append(
                "\(Evidence(silent.count, "open watch", plural: "open watches").text) through"
                    + " \(members.joined(separator: ", ")) did not deliver the last write"
            )
        }
        let watched = progress.watches.filter { $0.due != nil || $0.isBehind }.map {
            Int($0.opening.member)
        }
        let unwatched = progress.writers.filter {
            !watched.contains(history.members.firstIndex(of: $0) ?? -1)
        }
        if !history.watches.isEmpty, !progress.plan.needsOnlyOne, !unwatched.isEmpty {
            missing.append("no watch stayed open through \(unwatched.joined(separator: ", "))")
        }
        return missing
    }

    private func evidence(
        of progress: FinalProgress,
        in analysis: RunAnalysis,
        error: String
    ) -> [Evidence] {
        let history = analysis.history
        let apiservers = progress.writers.filter(analysis.setup.apiservers.contains)
        let server = apiservers.isEmpty ? "voter" : "apiserver"
        let writers = apiservers.isEmpty ? progress.writers : apiservers
        let route = history.hasEtcdAPI ? "endpoint" : "client"
        var evidence = [Evidence(writers.count, progress.plan.needsOnlyOne ? route : server)]
        if let members = history.events(of: FinalCatchUpEvent.self).last?.event.members,
            !members.isEmpty
        {
            evidence.append(
                Evidence(members.count, "member caught up", plural: "members caught up")
            )
        }
        if !history.watches.isEmpty {
            evidence.append(
                Evidence(
                    progress.watches.count { $0.due != nil },
                    "watch",
                    plural: "watches",
                    ifNone: "At the end of the run, no watch stayed open."
                )
            )
        }
        if !history.leaseCalls.isEmpty {
            evidence.append(
                Evidence(
                    progress.leases.count,
                    "expired lease",
                    ifNone: "At the end of the run, no key could be attached to a lease\(error)."
                )
            )
        }
        return evidence
    }
}
