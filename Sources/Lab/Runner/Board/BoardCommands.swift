import Clusters
import Launchers
import Basics
import ClusterCommands
import ClusterModel
import Disks
import Faults
import Platform
import Supervision

/// Runs the words of a `tern` command for the board, and returns the text that the command would print.
struct BoardCommands: Sendable {
    let directory: ClusterDirectory
    let consent: Consent
    /// Whether the cluster belongs to a run, whose history must explain every change.
    let isRun: Bool

    private var actions: ClusterActions {
        ClusterActions(on: self.directory, consent: self.consent)
    }

    func run(_ typed: [String]) async throws -> String {
        var words = typed.flatMap { word in
            word.hasPrefix("--")
                ? word.split(separator: "=", maxSplits: 1).map(String.init) : [word]
        }
        if let name = try Self.take(["-c", "--cluster"], from: &words), name != self.directory.name
        {
            throw ControlError("--cluster \(name): the board acts only on its own cluster")
        }
        let targets = Array(words.dropFirst())
        var notes: [String] = []
        let text: String
        switch (words.first, self.isRun) {
        case ("heal", _): text = try Self.text(of: await self.heal(targets))
        case ("start", false), ("stop", false), ("restart", false), ("unpause", false):
            text = try await self.control(words[0], targets) { notes.append($0) }
        default: text = try Self.text(of: await self.inject(words))
        }
        return (notes + [text]).joined(separator: "\n")
    }

    /// Describes each fault kind for the page.
    ///
    /// `obstacle` is the reason why it cannot work on this cluster. `lasts` says that it takes `--for`,
    /// and `restarts` that the member's unit ends it otherwise.
    func kinds(of cluster: ResolvedCluster) -> JSONText {
        .object(
            FaultKind.allCases.map { kind -> (String, JSONText) in
                let example = cluster.capabilities(.byHand).sample(of: kind)
                let obstacle = example.flatMap { self.obstacle(to: $0, in: cluster) }
                let restarts = example?.signal.map {
                    cluster.systemd.restart.applies(to: .signaled($0))
                }
                let fields: [(String, JSONText)] = [
                    ("restarts", .boolean(restarts ?? false)),
                    ("summary", .string(kind.summary)),
                    ("buttons", .array(kind.buttons.map { Self.json(of: $0, example) })),
                    ("obstacle", .string(obstacle ?? "")),
                    (
                        "lasts",
                        .boolean(
                            example?.isInstant == false
                                && (!kind.traits.contains(.handsOver) || self.isRun)
                        )
                    ),
                ]
                return (kind.rawValue, .object(fields))
            }
        )
    }

    private static func json(of button: FaultButton, _ example: Fault?) -> JSONText {
        let group =
            switch (example?.mechanism, button.place) {
            case (.operation, _): "Operations"
            case (_, .cluster), (_, .link): "Faults"
            case (.process, _): "Process"
            case (.link, _): "Network"
            default: "Machine"
            }
        return .object([
            ("place", .string(button.place.rawValue)), ("group", .string(group)),
            ("label", .string(button.label)),
            ("arguments", .string(button.arguments)), ("warning", .string(button.warning)),
            ("conditions", .strings(button.conditions.map(\.rawValue))),
        ])
    }

    private func obstacle(to fault: Fault, in cluster: ResolvedCluster) -> String? {
        cluster.capabilities(self.isRun ? .boardOfRun : .byHand).obstacle(to: fault)
    }

    private func heal(_ arguments: [String]) async throws -> ClusterActions.FaultResult {
        let ids = arguments.compactMap { Int($0) }
        guard ids.count == arguments.count || arguments == ["--all"] else {
            throw ControlError("heal: give fault numbers or --all")
        }
        return try await self.actions.heal(ids, all: arguments == ["--all"])
    }

    private func control(
        _ verb: String,
        _ targets: [String],
        note: @escaping (String) -> Void
    ) async throws -> String {
        guard !targets.isEmpty else { throw ControlError("\(verb): a member is missing") }
        return switch verb {
        case "start": try await self.actions.start(targets, note: note).text
        case "stop": try await self.actions.stop(targets).text
        case "restart": try await self.actions.restart(targets, note: note).text
        default: try Self.text(of: await self.actions.unpause(targets, note: note))
        }
    }

    private func inject(_ typed: [String]) async throws -> ClusterActions.FaultResult {
        var words = typed
        let duration = try Self.take(["--for"], from: &words)
        let seed = try Self.take(["--seed"], from: &words).map { text in
            guard let seed = UInt64(text) else {
                throw ControlError("--seed: \"\(text)\" is not a number")
            }
            return seed
        }
        let fault = try Fault(words: words)
        let request = try FaultRequest(fault, for: duration, seed: seed)
        guard duration == nil || !fault.runsToCompletion else {
            throw ControlError("\(fault) lasts until it is complete; remove --for")
        }
        if let obstacle = try self.directory.cluster().flatMap({ self.obstacle(to: fault, in: $0) })
        {
            throw ControlError("\(fault): \(obstacle)")
        }
        var result = try await self.actions.inject(request, send: request.answer)
        // A run has the clients that the note misses.
        if self.isRun { result.scope = nil }
        return result
    }

    /// Removes an option from the words, and returns its value.
    private static func take(_ names: [String], from words: inout [String]) throws -> String? {
        guard let index = words.firstIndex(where: names.contains) else { return nil }
        guard index + 1 < words.count else { throw ControlError("\(words[index]) needs a value") }
        defer { words.removeSubrange(index...index + 1) }
        return words[index + 1]
    }

    private static func text(of result: ClusterActions.FaultResult) throws -> String {
        if let failure = result.failure { throw failure }
        return result.text + (result.scope.map { "\n\($0)" } ?? "")
    }
}
