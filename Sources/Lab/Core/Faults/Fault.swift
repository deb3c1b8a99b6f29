/// Something to do to a running cluster, in the lab's vocabulary.
///
/// One vocabulary serves the command line, experiment files, records and the simulation. Each kind has
/// a file in `Kinds` with its words and what they mean; whoever carries faults out knows only meanings.
public struct Fault: Hashable, Sendable {
    /// What is done to whom, by the class of thing that is broken: a closed list, each class of which
    /// is carried out and probed in one place.
    public enum Meaning: Hashable, Sendable {
        case processes(ProcessEffect, [Target])
        case links(LinkEffect, Topology)
    }

    public let kind: FaultKind
    public var meaning: Meaning

    /// The fault that a kind's file makes of its arguments.
    init(_ kind: FaultKind, _ meaning: Meaning) {
        self.kind = kind
        self.meaning = meaning
    }
}

extension Fault {
    /// The targets it names, in the order it names them.
    public var targets: [Target] {
        switch self.meaning {
        case .processes(_, let targets): targets
        case .links(_, let topology): topology.targets
        }
    }

    /// The members it names; what stands at the end of a link and is called like a client may be one.
    public var namedMembers: [String] {
        let hasEnds = if case .links(_, .between) = self.meaning { true } else { false }
        return self.targets.compactMap { target in
            guard case .member(let name) = target else { return nil }
            return hasEnds && LinkEnd(client: name) != nil ? nil : name
        }
    }

    /// Whether somebody has to be asked who leads before it means anything.
    public var needsLeader: Bool { self.targets.needLeader }

    public var isInstant: Bool {
        switch self.meaning {
        case .processes(let effect, _): effect == .restart
        case .links(let effect, _): effect == .reset
        }
    }

    /// Whether a member that it hit has no process until the fault is over.
    public var keepsDown: Bool {
        switch self.meaning {
        case .processes(.signal, _), .processes(.stop, _): true
        case .processes, .links: false
        }
    }
}

public enum ProcessEffect: Hashable, Sendable {
    /// It gets a signal that ends it, and stays down until the fault is healed.
    case signal(Int32)
    /// It is ended in an orderly way, and stays down until the fault is healed.
    case stop
    case freeze
    case restart
}

/// What becomes of the bytes on a link.
public enum LinkEffect: Hashable, Sendable {
    /// They wait where they are, and pass when the fault is healed.
    case hold
    /// They are lost, and nobody is told.
    case swallow
    /// Each is so many nanoseconds late, more or less by a jitter.
    case delay(latency: Int64, jitter: Int64)
    case limit(bytesPerSecond: Int)
    /// They are lost with their connection, once.
    case reset

    public var blocks: Bool { self == .hold || self == .swallow }
}
