extension Fault {
    /// A process fault as a pattern.
    public enum Meaning {
        case processes(ProcessEffect, [Target])
    }

    public var meaning: Meaning? { self.process.map { .processes($0.effect, $0.targets) } }
}
