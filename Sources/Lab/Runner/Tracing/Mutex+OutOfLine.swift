import Synchronization

// This file has to be in every target that takes a `Mutex`; the others have a symbolic link to it.
// scripts/check-locks checks that, and the release binaries.
extension Mutex where Value: ~Copyable {
    /// Shadows the standard library's `withLock`, so that locking is never inlined into an async function.
    ///
    /// On Linux a `Mutex` holds its owner's thread id, which it reads from a thread-local variable. The
    /// optimiser of Swift 6.3 can move the computation of that variable's address above a suspension point.
    /// A task that resumes on another thread then locks with the id of the previous thread, and traps when
    /// it unlocks with its own. A synchronous function stays on one thread.
    @inline(never)
    borrowing func withLock<Result: ~Copyable, Failure: Error>(
        _ body: (inout sending Value) throws(Failure) -> sending Result
    ) throws(Failure) -> sending Result {
        try self.Synchronization::withLock(body)
    }
}
