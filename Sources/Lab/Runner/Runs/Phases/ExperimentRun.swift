import Assessments
import Clusters
import Histories
import LabEvents
import Launchers
package import Experiments
import Glibc
import Basics
import ClusterCommands
import ClusterModel
import Faults
import Platform
package import Reports
import Supervision
import WorkloadMessages
import Workloads

/// A run on a cluster that the lab starts.
package struct ExperimentRun: Sendable {
    package let plan: RunPlan
    package let session: RunSession

    private var printer: ProgressPrinter { self.session.printer }

    /// Prepares a run: its directory says what will happen, but nothing is started.
    package init(_ plan: RunPlan) throws {
        self.plan = plan
        let otherKeys = plan.experiment.otherKeys(
            data: plan.cluster.data,
            kubernetes: plan.cluster.kubernetes
        )
        var facts = RunSession.Facts(
            of: plan.cluster,
            seed: plan.seed,
            command: plan.command,
            prefix: Self.keyPrefix(of: plan, hasOtherKeys: otherKeys != nil)
        )
        facts.settings += plan.settings + plan.assessmentFields + .present(["otherKeys": otherKeys])
        facts.ownsCluster = true
        self.session = try RunSession(
            plan.experiment,
            plan.script,
            in: plan.directory,
            facts: facts
        )
    }

    /// Runs it to its verdict; cancelling the task ends everything and throws.
    package func run() async throws -> RunReport {
        let cluster = self.plan.cluster
        let program =
            self.plan.experiment.programs.map {
                "program \($0.text) as \($0.names.joined(separator: ", ")), with its output in logs/"
            }
        let services = cluster.serviceGroups.map { "\($0.count) × \($0.service.name)" }
        let own = cluster.storeMembers.map(cluster.reportedStore(of:))
        let members = services + (own.isEmpty ? [] : ["\(own.count) × \(ClusterText.stores(own))"])
        self.session.announce(
            on: "\(cluster.name) (\(members.joined(separator: ", ")))",
            seed: self.plan.seed,
            program + self.plan.schedule.steps.map { "  \($0)" }
                + self.plan.warnings.map { "note: \($0)" }
        )
        if let conditions = cluster.conditionsText { self.printer.say("conditions: \(conditions)") }
        for note in self.plan.experiment.notes { self.session.note(note) }
        if cluster.needsHostNames, !HostNames.areAvailable { self.session.note(HostNames.absence) }
        let privateData = self.privateData()
        defer { self.delete(privateData) }
        let report = try await self.session.record {
            try await RunSession.doing(self.runOnNewCluster) { _ in
                await self.session.generator?.end()
            }
            try await self.runChecker()
        }
        do {
            try self.plan.writeAdvisedFile(with: report.overview.review?.edits ?? [])
        } catch {
            self.printer.say("warning: advised.yaml could not be written: \(error)")
        }
        try self.tidyData(
            keeps: report.status != .holds && !cluster.hasPrivateData || self.plan.options.keepsData
        )
        return report
    }

    /// Records the findings of a user-defined workload's checker, so that no reader of the run needs the program.
    private func runChecker() async throws {
        guard let own = self.plan.experiment.own else { return }
        let recorder = self.session.recorder
        // Its time is no part of the run.
        let end = recorder.clock.now
        self.printer.say("running the checker")
        let checker = OwnChecker(try own.checker(), timeout: own.checkTimeout)
        let events = try await checker.events(
            for: recorder.inspect(\.self),
            in: self.plan.directory.path
        )
        for event in events { recorder.record(event, at: end) }
    }

    /// Nil if the workload has the store to itself.
    private static func keyPrefix(of plan: RunPlan, hasOtherKeys: Bool) -> String? {
        guard
            hasOtherKeys || !plan.experiment.programs.isEmpty
                || plan.cluster.lacks.contains(.emptyStart)
        else { return nil }
        let id = String(UInt32.random(in: 0 ... .max), radix: 16)
        // The keys of a client program have only letters and digits.
        guard plan.experiment.hasEtcdAPI else { return "tern\(id)x" }
        // A snapshot, or the database behind a profile, may still have the keys of an earlier run.
        let isFresh = !plan.cluster.storeKind.has(.userProgram) && !hasOtherKeys
        return isFresh ? "/tern-workload/" : "/tern-workload/\(id)/"
    }

    /// The schedule's backups, by whether they are in the run's directory.
    private var backups: (inside: Set<String>, outside: Set<String>) {
        let all = self.plan.schedule.roster(from: []).backups.subtracting([Fault.latestBackup])
        let inside = all.filter { !$0.hasPrefix("/") && !$0.split(separator: "/").contains("..") }
        return (inside, all.subtracting(inside))
    }

    /// The copies of the user's snapshot that the run will make; nil if it has none to delete.
    private func privateData() -> Leftovers? {
        guard self.plan.cluster.hasPrivateData, !self.plan.options.keepsData else { return nil }
        let directory = ClusterDirectory(path: self.plan.directory.path)
        return Leftovers(
            [directory.dataPath, directory.secretsPath] + self.plan.cluster.localBackupStorage
                + self.backups.inside.map(self.plan.directory.file),
            haveUniqueNames: false
        )
    }

    /// Deletes every copy of the user's snapshot, however the run has ended.
    private func delete(_ privateData: Leftovers?) {
        guard self.plan.cluster.hasPrivateData else { return }
        let directory = ClusterDirectory(path: self.plan.directory.path)
        guard let privateData else {
            return self.printer.say("note: \(directory.path) contains copies of the snapshot")
        }
        for file in self.backups.outside.sorted() {
            self.printer.say("note: the backup \(file) is outside the run, and is kept")
        }
        if chmod(directory.logsPath, 0o700) == 0 {
            self.printer.say(
                "note: logs/ may quote keys of the snapshot; exclude it when you share the run"
            )
        }
        for failure in privateData.delete() {
            self.printer.say("warning: a copy of the snapshot remains: \(failure)")
        }
    }

    private func tidyData(keeps: Bool) throws {
        let directory = ClusterDirectory(path: self.plan.directory.path)
        if keeps, self.plan.cluster.filtersPackets {
            self.printer.say(
                "note: the data on other hosts is never kept; the members' logs are in logs/"
            )
        }
        if !keeps, let use = try DirectoryUse.first(among: [directory.dataPath]) {
            self.printer.say("note: the data of this run is kept: \(use)")
        } else if !keeps {
            try [directory.dataPath, directory.secretsPath].forEach(Files.remove)
            try self.plan.cluster.localBackupStorage.forEach(Files.remove)
        } else if Files.exists(directory.secretsPath) {
            let backups = self.plan.cluster.localBackupStorage.isEmpty ? "" : ", tern-backups/"
            self.printer.say(
                "note: tern-secrets/\(backups) and data/ of this run contain its keys and passwords;"
                    + " exclude them when you share the run"
            )
        }
    }

    private func runOnNewCluster() async throws {
        self.session.enter(.setup)
        let directory = ClusterDirectory(path: self.plan.directory.path)
        try directory.prepare(self.plan.cluster, source: self.plan.experiment.clusterFile)
        let inspection = try await self.plan.cluster.seed(
            willRestore: self.plan.schedule.steps.contains { $0.fault.restoredFile != nil }
        ) { self.printer.say($0) }
        if let inspection { self.session.recorder.record(inspection) }
        try await LogMatcher.searching(directory, for: self.session) {
            try await self.runUnderSupervisor(in: directory)
        }
    }

    private func runUnderSupervisor(in directory: ClusterDirectory) async throws {
        let supervisor = try await SupervisorProcess.start(
            in: directory,
            ownership: .owned,
            reservation: self.plan.reservation,
            executable: self.plan.options.executable
        )
        // Only so that tern ps can list it; a run does not fail because it cannot be shown.
        let catalog = ClusterCatalog()
        try? catalog.announce(run: directory)
        defer { catalog.withdraw(run: directory) }
        try await RunSupervision.owning(supervisor, of: self.plan.cluster, self.session) {
            try await RunPhases(self.session, on: $0.loadTarget(), under: $0).run()
        }
    }
}
