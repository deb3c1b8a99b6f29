package import Faults
package import Histories

/// The end of a member's process that the lab did not ask for.
package struct MemberCrash: Sendable {
    /// How long after a disk fault's heal a member may still exit because of it, in nanoseconds.
    private static let diskGrace: Int64 = 2_000_000_000
    /// The signals that a process raises at itself: SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE and SIGSEGV.
    private static let ownSignals = [4, 5, 6, 7, 8, 11].map { "signal \($0)" }
    /// Errors for which the machine is responsible, and not the store.
    private static let machineErrors = [
        "address already in use", "no space left on device", "too many open files",
        "out of memory", "cannot allocate memory", "resource temporarily unavailable", "newosproc",
        "disk quota exceeded",
    ]
    /// The beginnings of a fatal error in the logs of Go, etcd and Swift.
    private static let fatalMarks = [
        "panic: ", "fatal error: ", "fatal: ", "\"level\":\"fatal\"", "\"level\":\"panic\"",
        " c | ",
    ]
    private static let linesMax = 8

    private let member: String
    /// The life of the process.
    private let life: ClosedRange<Int64>
    private let exit: String
    private let lines: [String]

    /// Nil for a clean exit, and for a signal that another process may have sent.
    ///
    /// - Parameters:
    ///   - member: The member's name.
    ///   - life: The start and the exit of the process, on the clock of the fault records.
    ///   - exit: The launcher's description, such as `exit status 1` or `signal 11`.
    ///   - log: The end of the process's output.
    package init?(member: String, life: ClosedRange<Int64>, exit: String, log: [String]) {
        let hasFailed = exit.hasPrefix("exit status ") && exit != "exit status 0"
        guard hasFailed || Self.ownSignals.contains(exit) else { return nil }
        let fatal = log.firstIndex { line in
            Self.fatalMarks.contains { line.lowercased().contains($0) }
        }
        self.member = member
        self.life = life
        self.exit = exit
        self.lines = (fatal.map { log[$0...].prefix(Self.linesMax) } ?? log.suffix(Self.linesMax))
            .map { String($0.prefix(400)) }
    }

    /// The event that records the crash: a violation, or a doubt if the machine is responsible.
    ///
    /// Nil if a fault explains it: a failing disk, a damaged file, or an operation that removes or starts
    /// the member.
    package func event(under faults: [FaultRecord], origin: Int64) -> LabEvent? {
        guard !faults.contains(where: self.isExplained),
            !faults.haveDamaged(self.member, at: self.time)
        else { return nil }
        let text = self.lines.joined(separator: "\n")
        if let error = Self.machineErrors.first(where: { text.lowercased().contains($0) }) {
            return CheckOutcome.doubt(
                "\(self.member) exited with \"\(error)\".",
                at: self.time - origin
            )
        }
        let last = faults.filter { $0.resolved.contains(self.member) && $0.start <= self.time }.max
        { $0.start < $1.start }
        let cause =
            last?.fault.kind == .powerLoss
            ? " after a power loss, which a store must survive" : ", and no fault explains it"
        let finding = Finding(
            kind: "member-crash",
            sentence: "\(self.member) crashed with \(self.exit)\(cause).",
            detail: text.isEmpty
                ? "" : (["Its log says:"] + self.lines).joined(separator: "\n    "),
            witness: []
        )
        return CheckOutcome.event(of: finding, at: self.time - origin)
    }

    private var time: Int64 { self.life.upperBound }

    private func isExplained(by fault: FaultRecord) -> Bool {
        guard fault.resolved.contains(self.member), fault.requestedStart <= self.time else {
            return false
        }
        let end = fault.end ?? self.time
        if fault.isOperation {
            return [.add, .remove, .replace, .upgrade, .restore].contains(fault.fault.kind)
                && self.time <= end
        }
        switch fault.fault.disk?.effect {
        // A process that was started after the heal has seen no error.
        case .full, .failedSync:
            return self.life.lowerBound < fault.requestedEnd ?? .max
                && self.time <= end + Self.diskGrace
        // The lab failed to revert the unsynced changes, and may have corrupted the files.
        case .powerLoss: return fault.isStuck
        case .slow, nil: return false
        }
    }
}
