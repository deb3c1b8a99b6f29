/// The service whose members operations change, in a cluster that is maintained by commands.
public struct PlannedService: Codable, Hashable, Sendable {
    package let name: String
    /// The names of its own operations, sorted.
    package let operations: [String]

    package init(name: String, operations: [String]) {
        self.name = name
        self.operations = operations
    }

    /// Whether a name is that of the service with a number, as those of all its members are.
    package func includes(_ member: String) -> Bool {
        let number = member.dropFirst(self.name.count)
        return member.hasPrefix(self.name) && !number.isEmpty && number.allSatisfy(\.isNumber)
    }

    /// The sample of a kind without the arguments that only etcd takes.
    package func sample(of kind: FaultKind) -> Fault? {
        guard let sample = kind.sample else { return nil }
        guard let operation = sample.operation else {
            return sample.crashPoint == nil ? sample : sample.at(.anySync)
        }
        return switch operation {
        case .add: sample.with(.add(name: nil, isLearner: false))
        case .upgrade: sample.with(.upgrade([.all], store: nil, binary: nil))
        case .downgrade: sample.with(.downgrade(store: nil, binary: nil))
        case .corrupt: sample.with(.corrupt(.any, Corruption()))
        case .named: sample.with(.named(self.operations.first ?? "NAME", [.any]))
        default: sample.aimed(at: [.any])
        }
    }
}

extension ClusterOperation {
    /// The further commands that it needs to start during a fault; nil if it cannot.
    package var commandsDuringFaults: [MaintenanceKey]? {
        switch self {
        case .upgrade, .downgrade, .rollingRestart: []
        // Only the list shows whether a command that failed has taken effect.
        case .add: [.members]
        case .remove, .replace: [.members, .caughtUp]
        default: nil
        }
    }

    /// Its requirements on members without etcd's API.
    var requirementsOnService: [Capability] {
        let change = Capability.changes(mustBeScheduled: true)
        return switch self {
        case .rollingRestart: [change]
        case .moveLeader: [.command(.moveLeader), .store(.leader)]
        case .add(_, isLearner: false): [change, .command(.add)]
        case .remove: [change, .command(.remove)]
        case .replace: [change, .command(.remove), .command(.add)]
        case .upgrade(_, nil, nil), .downgrade(nil, nil): [change, .command(.upgrade)]
        case .corrupt(_, let corruption) where corruption.file == .any: [change, .twoReplicas]
        case .oldDisk, .emptyDisk: [change, .twoReplicas]
        case .named(let name, _): [.namedOperation(name)]
        case .add, .upgrade, .downgrade, .corrupt, .promote, .compact, .defrag, .backup, .restore,
            .rotateCertificates, .forceNewCluster, .updateMember:
            [.etcdAPI]
        }
    }
}
