import EtcdClient
import Histories
package import Reports
import Workloads

/// A run against a cluster that the lab does not run: load and checks, without faults.
package struct ExistingClusterRun: Sendable {
    private let cluster: ExistingCluster
    private let session: RunSession

    package var directory: RunDirectory { self.session.directory }

    /// Verifies the experiment and the cluster, makes the run's directory and announces the run.
    ///
    /// It changes nothing in the cluster.
    package init(_ options: RunPlan.Options, _ settings: EndpointSettings) async throws {
        var experiment = try options.experiment()
        var notes = try experiment.adaptToExistingCluster()
        let cluster = try await ExistingCluster(settings)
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
        // Their parsed form has no user or password.
        let endpoints = cluster.entries.map { "\($0.endpoint)" }.joined(separator: ",")
        let isSecure = settings.tls == nil && cluster.entries.allSatisfy(\.endpoint.isSecure)
        let security = (isSecure ? ["TLS"] : []) + settings.security
        let facts = RunSession.Facts(
            seed: seed,
            cluster: endpoints,
            store: versions.isEmpty ? "" : "etcd API \(versions.joined(separator: ", "))",
            security: security.isEmpty ? "none" : security.joined(separator: ", "),
            command: options.command(
                seed: seed,
                adding: ["--endpoints", endpoints] + settings.arguments
            ),
            prefix: cluster.prefix
        )
        self.cluster = cluster
        self.session = try RunSession(
            experiment,
            RunScript(experiment, members: cluster.names, seed: seed),
            in: RunDirectory.create(told: options.directory, name: experiment.name),
            facts: facts
        )
        self.session.announce(
            on: reachable.joined(separator: ", "),
            seed: seed,
            ["keys under \(cluster.prefix), deleted afterwards"] + notes.map { "note: \($0)" }
        )
    }

    /// Runs it to its verdict, and removes its keys and leases however it ends.
    package func run() async throws -> RunReport {
        try await self.session.record {
            self.session.enter("setup")
            let observer = EndpointObserver(self.cluster, session: self.session)
            let observing = Task { await observer.run() }
            let load = LoadGenerator(
                self.session.experiment,
                target: self.cluster,
                recorder: self.session.recorder
            )
            try await RunSession.doing {
                let start = self.session.recorder.clock.now
                try await self.session.work(load)
                try await self.readEverything()
                self.session.recordDelays(since: start)
            } cleanUp: { _ in
                await observer.stop()
                await observing.value
                await load.shutdown()
                await self.cleanUp()
            }
        }
    }

    /// One final read is enough, because the cluster's owner may leave members down.
    private func readEverything() async throws {
        let finale = RunFinale(target: self.cluster, recorder: self.session.recorder)
        defer { Task { await finale.shutdown() } }
        self.session.enter("recovery")
        try await finale.awaitAnyMember()
        self.session.enter("final")
        let unread = await finale.readEverything(attempts: 2)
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
        self.session.recorder.event("note", [.init("text", sentence)])
        self.session.printer.say("note: \(sentence)")
    }
}
