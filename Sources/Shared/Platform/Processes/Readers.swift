import Glibc

/// Those who read what this process prints.
package enum Readers {
    /// Ends this process without a word, as SIGPIPE ends a program that prints for nobody.
    package static func endUnread() -> Never { _exit(128 + SIGPIPE) }

    /// Ends this process when the reader of its output or error output has gone, also while it prints
    /// nothing: for work that is done for its output alone.
    package static func endWhenGone() {
        for descriptor in [STDOUT_FILENO, STDERR_FILENO] where self.isWriteOnlyPipe(descriptor) {
            let copy = fcntl(descriptor, F_DUPFD_CLOEXEC, 0)
            guard copy >= 0 else { continue }
            // The writing end of a pipe never becomes readable: all it can tell is that nobody reads.
            Poller.shared.watch(copy) { _ in self.endUnread() }
        }
    }

    private static func isWriteOnlyPipe(_ descriptor: Int32) -> Bool {
        var status = stat()
        return fstat(descriptor, &status) == 0 && status.st_mode & S_IFMT == S_IFIFO
            && fcntl(descriptor, F_GETFL) & O_ACCMODE == O_WRONLY
    }
}
