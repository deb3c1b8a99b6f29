import Basics
import Clusters
import Disks
import Faults
import Platform

/// Runs the words of a `tern` command for the board, and returns the text that the command would print.
struct BoardCommands: Sendable {
    let directory: ClusterDirectory
    let consent: Consent
    /// Whether the cluster belongs to a run, whose history must explain every change.
    let isRun: Bool

    private var client: ControlClient { self.directory.client }

    func run(_ words: [String]) async throws -> String {
        let arguments = Array(words.dropFirst())
        switch words.first {
        case "heal": return try await self.heal(arguments)
        case "start" where !self.isRun, "stop" where !self.isRun, "restart" where !self.isRun:
            return try await self.control(words[0], arguments)
        default: return try await self.inject(words)
        }
    }

    /// Describes each fault kind for the page.
    ///
    /// `obstacle` is the reason why it cannot work on this cluster. `lasts` says that it takes `--for`,
    /// and `restarts` that the member's unit ends it otherwise.
    func kinds(of cluster: ResolvedCluster) -> JSONText {
        .object(
            FaultKind.allCases.map { kind -> (String, JSONText) in
                let words = kind.example.split(separator: " ").prefix { $0 != "--for" }
                let example = try? Fault(words: words.map(String.init))
                let obstacle = example.flatMap { self.obstacle(to: $0, in: cluster) }
                let restarts = example?.signal.map {
                    cluster.systemd.restart.applies(to: .signaled($0))
                }
                let fields: [(String, JSONText)] = [
                    ("restarts", .boolean(restarts ?? false)),
                    ("summary", .string(kind.summary)), ("obstacle", .string(obstacle ?? "")),
                    (
                        "lasts",
                        .boolean(example?.isInstant == false && (kind != .stop || self.isRun))
                    ),
                ]
                return (kind.rawValue, .object(fields))
            }
        )
    }

    private func obstacle(to fault: Fault, in cluster: ResolvedCluster) -> String? {
        if self.isRun, fault.runsToCompletion, ![.moveLeader, .defrag].contains(fault.kind) {
            return "a run can check this only as a part of its schedule"
        }
        if let obstacle = cluster.obstacle(to: fault) { return obstacle }
        if fault.kind == .corrupt { return cluster.obstacleToCorruption }
        if fault.link != nil, cluster.links == .direct, !cluster.filtersPackets {
            return "link faults need \"links: proxy\" or \"links: netns\" in the cluster file"
        }
        guard let effect = fault.disk?.effect, cluster.diskInterception != .writes,
            effect.needsWrites || cluster.diskInterception == nil
        else { return nil }
        return self.isRun
            ? "the run's schedule has no such disk fault" : "it needs tern up --disk-faults"
    }

    private func heal(_ arguments: [String]) async throws -> String {
        let id = arguments.first.flatMap { Int($0) }
        guard arguments.count == 1, id != nil || arguments == ["--all"] else {
            throw ControlError("heal: give one fault number or --all", exitCode: 64)
        }
        guard case .faults(let records) = try await self.client.send(.heal(id: id)) else {
            throw ControlError("the supervisor did not return the healed faults")
        }
        if let failure = FaultFailure(records) { throw failure }
        return FaultText.healed(records)
    }

    private func control(_ verb: String, _ targets: [String]) async throws -> String {
        guard !targets.isEmpty else {
            throw ControlError("\(verb): a member is missing", exitCode: 64)
        }
        let names: [String]
        var notes: [String] = []
        if verb == "start" {
            names = try await self.client.status().members(meantBy: targets, whoAre: .down)
            notes = try await StartedMembers(names, of: self.client).start()
        } else {
            try self.consent.requireToStop(in: self.directory)
            names = try await self.client.members(meantBy: targets)
            if verb == "stop" {
                try await self.client.send(.stop(members: names))
            } else {
                notes = try await StartedMembers(names, of: self.client).restart()
            }
        }
        let table = ClusterText.members(try await self.client.status(), names)
        return (notes + [table]).joined(separator: "\n")
    }

    private func inject(_ words: [String]) async throws -> String {
        var words = words.flatMap {
            $0.hasPrefix("--for=") ? ["--for", String($0.dropFirst(6))] : [$0]
        }
        var duration: Int64?
        if let index = words.firstIndex(of: "--for"), index + 1 < words.count {
            duration = try SpanText.parse(words[index + 1])
            words.removeSubrange(index...index + 1)
        }
        // The supervisor has another working directory.
        let fault = try Fault(words: words).mappingPaths(Files.absolute)
        guard duration != 0 else {
            throw ControlError("--for: the duration must be greater than zero", exitCode: 64)
        }
        guard duration == nil || !fault.runsToCompletion else {
            throw ControlError("\(fault) lasts until it is complete; remove --for", exitCode: 64)
        }
        if let obstacle = try self.directory.cluster().flatMap({ self.obstacle(to: fault, in: $0) })
        {
            throw ControlError("\(fault): \(obstacle)", exitCode: 64)
        }
        try self.consent.require(for: fault, in: self.directory)
        let request = ControlRequest.inject(
            fault: fault,
            forMilliseconds: duration.map { Int(max(1, $0 / 1_000_000)) },
            seed: .random(in: 0...9_999)
        )
        guard case .fault(let record) = try await self.client.send(request) else {
            throw ControlError("the supervisor did not return the fault")
        }
        if let failure = FaultFailure([record]) { throw failure }
        return FaultText.done(record, for: duration, cluster: self.directory.name)
    }
}
