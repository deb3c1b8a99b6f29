import Planning

/// What a command would do, as `--dry-run` prints it.
package struct ChangePlan: Encodable, Sendable {
    private enum CodingKeys: CodingKey {
        case cluster, steps
    }

    let cluster: String
    /// One imperative phrase each.
    var steps: [String]
    /// The error with which the command would end after these steps.
    package internal(set) var refusal: (any Error)?

    init(of cluster: String, _ steps: [String]) {
        self.cluster = cluster
        self.steps = steps
    }

    package var text: String {
        guard !self.steps.isEmpty else { return "dry run on cluster \(self.cluster): no step" }
        let lines = self.steps.enumerated().map { "  \($0.offset + 1). \($0.element)" }
        return (["dry run on cluster \(self.cluster):"] + lines).joined(separator: "\n")
    }
}

extension PlannedStep {
    /// `verb` names the kind of restart, such as an upgrade.
    func phrase(restartingAs verb: String = "restart") -> String {
        func list(_ names: [String]) -> String { names.joined(separator: ", ") }
        switch self {
        case .start(let names, _): return "start \(list(names))"
        case .stop(let names): return "stop \(list(names))"
        case .restart(let step):
            let quorum = step.quorum.isEmpty ? "" : ", with a quorum of \(list(step.quorum))"
            let settings = step.revertsOnFailure ? " with its new settings" : ""
            return "\(verb) \(step.member)\(settings)\(quorum)"
        case .changeMembers(.add(let name, let isLearner)):
            return "add \(name) as a \(isLearner ? "learner" : "voter")"
        case .changeMembers(.promote(let name)): return "make \(name) a voter"
        case .changeMembers(.remove(let name)): return "remove \(name) from the cluster"
        case .changeMembers(.replace(let name)):
            return "remove \(name) from the cluster, and add it again without its data"
        case .restore(let source, let dropped):
            let data =
                switch source {
                case .backup: "the backup"
                case .survivors(let names) where names.count == 1:
                    "the data of \(names[0]), which loses the writes that \(names[0]) lacks"
                case .survivors(let names):
                    "the newest data of \(list(names)), which loses the writes that they all lack"
                case .allMembers: "their newest data"
                }
            return (dropped.isEmpty ? "" : "remove \(list(dropped)), ")
                + "stop all members, and start them as a new cluster from \(data)"
        }
    }
}
