import StorePlatform

/// Notifications to the service manager, if there is one.
///
/// Sending never blocks the caller.
enum ServiceStatus {
    private static let queue = ServiceManager.isListening ? WriteQueue() : nil

    /// Whether an earlier notification is still waiting to be sent.
    static var isBacklogged: Bool { (Self.queue?.pendingBytes ?? 0) > 0 }

    static func tell(_ assignments: [String]) {
        Self.queue?.submit(bytes: assignments.reduce(0) { $0 + $1.utf8.count }) {
            _ = try? ServiceManager.notify(assignments)
        }
    }

    static func tellStopping() { Self.tell(["STOPPING=1", "STATUS=shutting down"]) }

    static func flush() { Self.queue?.flush() }
}
