import Clusters
package import Experiments
package import ClusterCommands
package import ClusterModel
import EtcdClient
import Faults
import Histories
import LabEvents
package import Reports
import Supervision
import Workloads

/// A run against a cluster that the lab did not start.
///
/// It has faults only if its units are known.
package struct ExistingClusterRun: Sendable {
    private let cluster: ExistingCluster
    private let session: RunSession
    private let units: ResolvedCluster?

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
        let space = try SpaceGuard(cluster, settings, budget: options.writeBudget)
        cluster.space = space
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
        let script =
            try units.map {
                try experiment.script(
                    on: $0,
                    .runOnInstalled,
                    seed: seed,
                    names: cluster.names,
                    skipsUnsupported: options.skipsUnsupported
                )
            } ?? RunScript(experiment, members: cluster.names, seed: seed)
        cluster.options.timeout = experiment.timeout
        if let units {
            try cluster.checkIsDescribed(by: units)
            if !script.schedule.steps.isEmpty {
                try consent.require("Inject the faults of \(experiment.name)", on: units)
            }
        }
        self.units = units
        // Their parsed form has no user or password.
        let endpoints = cluster.entries.map { "\($0.endpoint)" }.joined(separator: ",")
        let isSecure = settings.tls == nil && cluster.entries.allSatisfy(\.endpoint.isSecure)
        let security = (isSecure ? ["TLS"] : []) + settings.security
        var facts = RunSession.Facts(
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
        facts.settings = units?.headerFields ?? []
        facts.extraTime = units?.extraTime ?? .zero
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
            ["keys under \(cluster.prefix), deleted afterwards"] + space.announcement
                + script.schedule.steps.map { "  \($0)" } + notes.map { "note: \($0)" }
        )
    }

    /// Runs it to its verdict, and removes its keys and leases however it ends.
    package func run() async throws -> RunReport {
        try await self.session.record {
            self.session.enter(.setup)
            if let units = self.units {
                let directory = ClusterDirectory(path: self.directory.path)
                try directory.write(units)
                try await LogMatcher.searching(directory, for: self.session) {
                    let supervisor = try await SupervisorProcess.start(
                        in: directory,
                        ownership: .owned
                    )
                    try await RunSupervision.owning(supervisor, of: units, self.session) {
                        try await RunPhases(self.session, on: self.cluster, under: $0).run()
                    }
                }
            } else {
                let observer = EndpointObserver(self.cluster, session: self.session)
                let observing = Task { await observer.run() }
                try await RunSession.doing {
                    try await RunPhases(self.session, on: self.cluster, under: nil).run()
                } cleanUp: { _ in
                    await observer.stop()
                    await observing.value
                }
            }
        }
    }
}
