import ClusterModel
package import Histories

/// A member's process ended with an error status or a signal, or its log ends with a panic.
///
/// The event holds only facts. `CrashReview` decides whether a declaration excuses it.
package struct MemberCrash: RunEvent, Hashable {
    /// A signal other than SIGKILL from the lab, from systemd or from a container probe.
    package struct SentSignal: Sendable, Hashable {
        /// How long a process may take to end after a signal, in nanoseconds.
        private static let grace: Int64 = 30_000_000_000
        /// SIGPIPE, SIGCHLD to SIGURG, and SIGWINCH.
        private static let harmless: Set<Int32> = [13, 17, 18, 19, 20, 21, 22, 23, 28]

        package var signal: Int32
        package var time: Int64

        package init(signal: Int32, time: Int64) {
            self.signal = signal
            self.time = time
        }

        /// Whether a process that ends at that time may be obeying it.
        package func asksToStop(at time: Int64) -> Bool {
            self.time >= time - Self.grace && !Self.harmless.contains(self.signal)
        }
    }

    package static let eventName = "crash"

    package let member: String
    /// Nil if the process is older than the run.
    package var startedAt: Int64?
    package var wasReady = true
    /// This and `signal` are nil if the run did not see the exit.
    package var exitStatus: Int32?
    package var signal: Int32?
    package var sent: SentSignal?
    /// Whether its log ends with a `CrashReport`.
    package var isPanic = false
    /// Whether it was ended on request after a trace, which it may have logged and survived.
    package var endsWithTrace = false
    /// The first line of the panic or fatal error.
    package var firstLine: String?
    /// The start of the panic, or else the first error and the last lines.
    package var log: [String] = []
    /// A cause in the machine that its last words name, such as a lack of memory.
    package var machineError: String?

    package init(member: String) { self.member = member }

    package init?(_ event: LabEvent) {
        guard let member = event["member"] else { return nil }
        self.member = member
        self.startedAt = event.number("started")
        self.wasReady = !event.flag("starting")
        self.exitStatus = event.number("status")
        self.signal = event.number("signal")
        if let signal: Int32 = event.number("sentSignal"), let time: Int64 = event.number("sentAt")
        {
            self.sent = SentSignal(signal: signal, time: time)
        }
        self.isPanic = event.flag("panic")
        self.endsWithTrace = event.flag("trace")
        self.firstLine = event["firstLine"]?.escapedLogLine
        self.log = (event["log"] ?? "").split { $0 == "\n" || $0 == "\r\n" }.map(\.escapedLogLine)
        self.machineError = event["machineError"]
    }

    package var fields: [LabEvent.Field] {
        .present([
            "member": self.member, "started": self.startedAt, "starting": !self.wasReady,
            "status": self.exitStatus, "signal": self.signal, "sentSignal": self.sent?.signal,
            "sentAt": self.sent?.time, "panic": self.isPanic, "firstLine": self.firstLine,
            "trace": self.endsWithTrace, "machineError": self.machineError,
            "log": self.log.joined(separator: "\n"),
        ])
    }

    /// The signal that ended it, which a start script reports as the status 128 + N.
    package var endingSignal: Int32? {
        if let signal = self.signal { return signal }
        return self.exitStatus.flatMap {
            ExitDeclaration.signalStatuses.contains($0) ? $0 - 128 : nil
        }
    }

    /// The status of a crash, with 128 + N for a signal.
    ///
    /// It is nil for the status 0, for SIGKILL, for the signal that was sent, and for an unseen exit.
    package var failedStatus: Int32? {
        guard let signal = self.endingSignal else {
            return self.exitStatus == 0 ? nil : self.exitStatus
        }
        return signal == 9 || signal == self.sent?.signal ? nil : 128 &+ signal
    }
}

extension History {
    /// The crash events, without those that only note a trace.
    package var crashes: [(time: Int64, event: MemberCrash)] {
        self.events(of: MemberCrash.self).filter { !$0.event.endsWithTrace }
    }
}
