import CSystemd
import Glibc
package import Platform

/// The interface to the service manager that started this process.
package enum ServiceManager {
    /// Whether a manager listens for notifications.
    package static var isListening: Bool { getenv("NOTIFY_SOCKET") != nil }

    /// Sends assignments such as "READY=1" (sd_notify(3)); false when nobody asked for them.
    ///
    /// Blocks while the manager's socket is full.
    @discardableResult
    package static func notify(_ assignments: [String]) throws(PlatformError) -> Bool {
        let result = sd_notify(0, assignments.joined(separator: "\n"))
        guard result >= 0 else {
            throw PlatformError("notifying", "the service manager", code: -result)
        }
        return result > 0
    }

    /// The watchdog's period (sd_watchdog_enabled(3)); nil if it is off or for another process.
    package static var watchdogMicroseconds: UInt64? {
        var period: UInt64 = 0
        return sd_watchdog_enabled(0, &period) > 0 ? period : nil
    }

    /// Whether a descriptor is the journal stream that `JOURNAL_STREAM` names (systemd.exec(5)).
    ///
    /// The variable alone proves nothing: it is inherited when the output is redirected.
    package static func isJournal(_ descriptor: Int32) -> Bool {
        var file = stat()
        guard let stream = getenv("JOURNAL_STREAM"), fstat(descriptor, &file) == 0 else {
            return false
        }
        return String(cString: stream) == "\(file.st_dev):\(file.st_ino)"
    }
}
