import Glibc
import Platform

extension Signals {
    /// Ends the process with one sentence and the exit code 3 if it aborts for lack of memory.
    ///
    /// Swift aborts after a failed allocation, whose error is then still in `errno`.
    static func reportFailedAllocations() {
        signal(SIGABRT) { number in
            guard errno == ENOMEM else { Signals.exit(by: number) }
            let sentence: StaticString =
                "tern: out of memory; allow it more, or use a shorter run or a lower rate\n"
            _ = write(STDERR_FILENO, sentence.utf8Start, sentence.utf8CodeUnitCount)
            _exit(3)
        }
    }
}
