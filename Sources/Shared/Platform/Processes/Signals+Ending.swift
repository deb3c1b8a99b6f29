import Glibc

/// The kernel drops a signal that process 1 of a PID namespace has no handler for, so a program that may
/// be a container's entry point cannot rely on a signal's default action.
extension Signals {
    package static var isProcessOne: Bool { getpid() == 1 }

    /// Has SIGTERM and SIGINT end process 1 as they end any other, until `handle` takes them over.
    package static func exitAtTerminationAsProcessOne() {
        guard self.isProcessOne else { return }
        for number in [SIGTERM, SIGINT] { signal(number) { _exit(128 + $0) } }
    }

    /// Ends this process by the signal; process 1 exits with the status that a shell reports for it.
    package static func exit(by number: Int32) -> Never {
        self.restoreDefault(number)
        self.unblock([number])
        raise(number)
        _exit(128 + number)
    }
}
