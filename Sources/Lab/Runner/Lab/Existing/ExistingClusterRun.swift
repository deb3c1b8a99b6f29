import Verdicts
package import Clusters
import EtcdClient
import Faults
import Histories
package import Reports
import Workloads

/// A run against a cluster that the lab did not start.
///
/// It has faults only if its units are known.
package struct ExistingClusterRun: Sendable {
    private let cluster: ExistingCluster
    private let session: RunSession
    private let space: SpaceGuard
    private let faults: InstalledFaults?

    package var directory: RunDirectory { self.session.directory }

    /// Verifies the experiment and the cluster, makes the run's directory and announces the run.
    ///
    /// It changes nothing in the cluster.
    ///
    /// - Parameters:
    ///   - options: The command line.
    ///   - given: The endpoints that the user named; by default, those of `units`.
    ///   - units: The installed cluster to inject faults into.
    ///   - consent: The user's answer about these faults.
    /// - Throws: One sentence if the experiment cannot run there.
    package init(
        _ options: RunPlan.Options,
        _ given: EndpointSettings?,
        units: ResolvedCluster?,
        consent: Consent
    ) async throws {
        var experiment = try options.experiment()
        var notes = try experiment.adaptToExistingCluster(hasUnits: units != nil)
        guard let settings = try given ?? units.map(EndpointSettings.init) else {
            preconditionFailure("a run needs endpoints or units")
        }
        var cluster = try await ExistingCluster(settings)
        self.space = try SpaceGuard(cluster, settings, budget: options.writeBudget)
        cluster.space = self.space
        let reachable = cluster.routes.map(\.name)
        if let unknown = experiment.pinning?.first(where: { !reachable.contains($0) }) {
            throw UnfitExperiment(
                description:
                    "clientPinning names \"\(unknown)\", but the endpoints are \(reachable.joined(separator: ", "))"
            )
        }
        let versions = Set(cluster.entries.compactMap(\.version)).sorted()
        if versions.isEmpty {
            notes.append("no endpoint tells its status, so leaders are not observed")
        }
        let seed = options.seed(for: experiment)
        let script = RunScript(
            experiment,
            members: cluster.names,
            faulted: units?.members.map(\.name),
            seed: seed
        )
        self.faults = try units.map {
            try InstalledFaults(
                script.schedule,
                of: experiment,
                in: $0,
                seenAs: cluster,
                consent: consent
            )
        }
        // Their parsed form has no user or password.
        let endpoints = cluster.entries.map { "\($0.endpoint)" }.joined(separator: ",")
        let isSecure = settings.tls == nil && cluster.entries.allSatisfy(\.endpoint.isSecure)
        let security = (isSecure ? ["TLS"] : []) + settings.security
        let facts = RunSession.Facts(
            seed: seed,
            cluster: units?.name ?? endpoints,
            store: versions.isEmpty ? "" : "etcd API \(versions.joined(separator: ", "))",
            security: security.isEmpty ? "none" : security.joined(separator: ", "),
            command: options.command(
                seed: seed,
                adding: given == nil ? [] : ["--endpoints", endpoints] + settings.arguments
            ),
            prefix: cluster.prefix
        )
        self.cluster = cluster
        self.session = try RunSession(
            experiment,
            script,
            in: RunDirectory.create(told: options.directory, name: experiment.name),
            facts: facts
        )
        self.session.announce(
            on: reachable.joined(separator: ", "),
            seed: seed,
            ["keys under \(cluster.prefix), deleted afterwards"] + self.space.announcement
                + script.schedule.steps.map { "  \($0)" } + notes.map { "note: \($0)" }
        )
    }

    /// Runs it to its verdict, and removes its keys and leases however it ends.
    package func run() async throws -> RunReport {
        try await self.session.record {
            self.session.enter(.setup)
            if let faults = self.faults {
                try await faults.supervising(self.session) { try await self.load($0) }
            } else {
                let observer = EndpointObserver(self.cluster, session: self.session)
                let observing = Task { await observer.run() }
                try await RunSession.doing {
                    try await self.load(nil)
                } cleanUp: { _ in
                    await observer.stop()
                    await observing.value
                }
            }
        }
    }

    private func load(_ nemesis: NemesisDriver?) async throws {
        let load = LoadGenerator(
            self.session.experiment,
            target: self.cluster,
            recorder: self.session.recorder
        )
        try await RunSession.doing {
            let start = self.session.recorder.clock.now
            try await self.space.watching(self.cluster, self.session) {
                try await self.session.work(load, nemesis)
            }
            self.session.enter(.recovery)
            await nemesis?.healAll()
            try await self.readEverything()
            self.session.recordDelays(since: start)
        } cleanUp: { succeeded in
            // The keys can be deleted only with a quorum.
            if !succeeded { await nemesis?.healAll() }
            await load.shutdown()
            await self.cleanUp()
        }
    }

    /// One final read is enough, because the cluster's owner may leave members down.
    private func readEverything() async throws {
        let finale = RunFinale(target: self.cluster, session: self.session)
        defer { Task { await finale.shutdown() } }
        if self.faults != nil, let silent = try await finale.awaitRecovery().first {
            self.session.recorder.doubt(
                "No linearizable read succeeded through \(silent) after all faults were healed."
            )
        }
        try await finale.awaitAnyMember()
        self.session.enter(.final)
        let unread = await finale.finish(needsOnlyOne: self.faults == nil)
        try Task.checkCancellation()
        if unread.count == self.cluster.entries.count {
            self.session.recorder.doubt("No final read succeeded through any endpoint.")
        } else if !unread.isEmpty {
            self.note("no final read succeeded through \(unread.joined(separator: ", "))")
        }
    }

    private func cleanUp() async {
        let leases = self.session.recorder.inspect { history in
            history.leaseCalls.map(\.request).filter { $0.action == .grant }.map(\.id)
        }
        guard let problem = await self.cluster.cleanUp(leases: leases) else { return }
        self.note(
            "the run's keys could not be deleted (\(problem)); delete them with"
                + " ternctl del --prefix \(ShellWord.quoted(self.cluster.prefix))"
        )
    }

    private func note(_ sentence: String) {
        self.session.recorder.note(sentence)
        self.session.printer.say("note: \(sentence)")
    }
}
