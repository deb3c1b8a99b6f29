import Launchers
import Faults
import Chaos
import ClusterModel
import Clusters
import LabPlatform
import Platform

extension Supervisor {
    private var services: ProcessLauncher { self.roster.launchers.services }

    /// Starts each dependency when the one before it is ready.
    func startDependencies(of cluster: ResolvedCluster) async throws {
        for service in cluster.dependencies ?? [] {
            var environment = Environment.all()
            environment["TERN_DATA_DIR"] = cluster.dataDirectory(of: service)
            try Files.makeDirectories(cluster.dataDirectory(of: service))
            try await self.services.install(service, environment: environment)
            try await self.start([service], on: self.services)
        }
    }

    /// Starts the Kubernetes components, which wait for the members by themselves.
    func startComponents(of cluster: ResolvedCluster) async throws {
        let renderer = UnitRenderer(cluster, source: ResolvedCluster.recordName)
        for service in cluster.components {
            try await self.services.install(service, unit: renderer.service(forComponent: service))
        }
        for name in cluster.apiserverNames { try await self.services.start(name) }
        if let links = try await APIServerLinks(cluster) {
            await self.faults.add(links)
            Task { await links.followListeners() }
            // HAProxy then begins with every apiserver in use.
            self.start(ControlPlaneEndpoint.name, after: cluster.apiserverNames)
        }
        for (manager, apiserver) in zip(cluster.kubernetes?.managers ?? [], cluster.apiserverNames)
        {
            // A controller-manager exits unless its apiserver is healthy within ten seconds.
            self.start(manager, after: [apiserver])
        }
    }

    private func start(_ component: String, after apiservers: [String]) {
        Task {
            for name in apiservers {
                try? await self.services.wait(for: name, toBe: [.running], within: .seconds(180))
            }
            try? await self.services.start(component)
        }
    }

    /// Starts the instances of one program, and returns when they are ready.
    func launch(
        _ instances: [Service],
        environment: [String: String],
        canBeCutOff: Bool,
        hasElection: Bool
    ) async throws {
        let usesProxies = await self.roster.cluster.proxiesInstances
        let network = canBeCutOff && !usesProxies ? await self.roster.network : nil
        for instance in instances {
            var environment = environment
            environment["TERN_INSTANCE"] = instance.name
            let proxies =
                (canBeCutOff || hasElection) && usesProxies
                ? try await InstanceLinks(self.roster.clients.access, readsResponses: hasElection)
                : nil
            if let proxies {
                environment[LabState.variable(for: "endpoints")] = await proxies.endpoints()
            }
            try await self.services.install(
                instance,
                environment: environment,
                forwardsLines: true,
                namespace: network?.connect(instance: instance.name)
            )
            await self.faults.add(instance: instance, proxies: proxies)
        }
        try await self.start(instances, on: self.services)
    }

    func start(_ services: [Service], on launcher: ProcessLauncher) async throws {
        for service in services { try await launcher.start(service.name) }
        for service in services where service.readiness.hasConditions {
            try? await launcher.wait(
                for: service.name,
                toBe: [.running, .stopped, .failed],
                within: service.readiness.timeout
            )
            guard await !launcher.wasReady(service.name) else { continue }
            let exit = try await launcher.snapshot(of: service.name).lastExit
            let hint = service.readiness.output == nil ? "" : ", or has not flushed its output"
            let problem =
                exit.map { "terminated with \($0) before it was ready" }
                ?? "was not ready within \(SpanText.whole(service.readiness.timeout))\(hint)"
            let log = try await launcher.logPath(of: service.name)
            let words = try await self.roster.cluster.quotable(ExitReason.spoken(logAt: log))
            let quote = words.isEmpty ? "" : ": \(words)"
            throw ControlError("\(service.name) \(problem)\(quote); its log is \(log)")
        }
    }
}
