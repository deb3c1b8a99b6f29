/// The actor of all that works with sockets that do not block.
///
/// It has one thread, which waits for every socket and every moment at once when the actor has
/// nothing else to do. Whoever is isolated to it needs no lock, and what arrives costs one system
/// call for all sockets that are ready, besides those that move the bytes.
@globalActor
package actor SocketActor {
    package static let shared = SocketActor()
    static let thread = SocketThread()

    package nonisolated var unownedExecutor: UnownedSerialExecutor {
        Self.thread.asUnownedSerialExecutor()
    }

    /// Runs `body` on the actor's thread, where that is the thread that calls: what is ready is told
    /// between two jobs, without the detour that a job of its own would be.
    static func assumeIsolated(_ body: @SocketActor () -> Void) {
        self.thread.checkIsolated()
        // As MainActor.assumeIsolated does it; the language has no way for other global actors.
        withoutActuallyEscaping(body) { body in
            unsafeBitCast(body, to: (() -> Void).self)()
        }
    }
}
