import BackupRules

extension BackupRun {
    func warn(_ warning: BackupWarning) { Console.note("Warning: \(self.sentence(for: warning))") }

    /// An error of the rotation, with its remedy.
    func failure(for error: any Error) -> Failure {
        if let refusal = error as? BackupRefusal { return Failure(self.sentence(for: refusal)) }
        guard self.isDiskFull(error) else { return Failure(error) }
        return Failure(
            """
            \(error); to make room for one more snapshot, move files away, or delete the oldest \
            backups: set --keep below their present number, without --keep-daily
            """
        )
    }

    /// Prints what the run has done; `series` is nil if it has failed.
    func report(_ series: BackupSeries?) {
        if let series, let new = series.entries.last {
            Console.print(
                "Saved \(self.directory.path(of: new.name)) at revision \(series.revision)"
            )
        }
        for path in self.deletedPaths { Console.print("Deleted \(path)") }
        for entry in series?.protectedEntries ?? [] {
            let path = self.directory.path(of: entry.name)
            Console.print(
                "Kept \(path), because the store lost at least \(entry.lostKeys) of its keys"
            )
        }
        if let entry = series?.entriesKeptForV2.last {
            let path = self.directory.path(of: entry.name)
            Console.print("Kept \(path) and any older backup with v2 data, which the new one lacks")
        }
    }

    private func sentence(for warning: BackupWarning) -> String {
        switch warning {
        case .endpointFailed(let endpoint, let reason): return "\(endpoint): \(reason)"
        case .otherCluster(let summary):
            return "ignoring \(summary), which is separate from the cluster that is backed up"
        case .unconfirmedCluster(let summary):
            return """
                half of the endpoints did not answer, so check that this is the right cluster \
                (\(summary))
                """
        case .nothingToCompare:
            return "no earlier backup is left under its name, so this run cannot notice a loss"
        case .keysLost(let name, let lost, let total, let isProtected):
            let loss =
                "the store has lost \(lost) of the \(total) keys in \(self.directory.path(of: name))"
            guard isProtected else { return loss }
            return """
                \(loss), so that backup is kept; rename it to end the alert, and name short-lived \
                keys with --churn-prefix
                """
        case .protectionEnded(let name):
            return """
                only the \(BackupSeries.protectedMax) largest losses are protected; to keep \
                \(self.directory.path(of: name)), rename it before the next backup
                """
        }
    }

    private func sentence(for refusal: BackupRefusal) -> String {
        switch refusal {
        case .noSource(let problem, let survivor):
            let failure = "no member sent a valid, up-to-date snapshot; \(problem)"
            guard let survivor else { return failure }
            return """
                \(failure); `ternctl snapshot save FILE --endpoints \(survivor)` \
                still saves that member's data, which may lack the last writes
                """
        case .disagreement(let summary):
            return """
                the endpoints disagree on the cluster, or too few answer, so nothing was saved or \
                deleted (\(summary)); repair the members, or list only those with the right data \
                in --endpoints
                """
        case .otherHistory(let reason, let summary):
            return """
                \(reason), so nothing was saved or deleted (\(summary)); if that is your whole \
                cluster and it has the right data, delete \(self.directory.seriesPath) to start a \
                new series beside the old backups
                """
        }
    }
}
