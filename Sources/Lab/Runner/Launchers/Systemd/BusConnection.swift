import CBus
import Glibc
import Platform
import Synchronization

/// A direct sd-bus connection to a systemd manager.
///
/// Replies and signals arrive in one ordered stream.
final class BusConnection: Sendable {
    private struct Handle: @unchecked Sendable {
        var bus: OpaquePointer?
    }

    /// Ends when the connection is closed.
    let messages: AsyncStream<BusMessage>
    private let continuation: AsyncStream<BusMessage>.Continuation
    private let handle: Mutex<Handle>

    /// Connects to the manager's own socket, as `systemctl` does, so no bus daemon is needed.
    convenience init(path: String) throws(PlatformError) {
        let escaped = path.utf8.map { "%" + String(0x100 + Int($0), radix: 16).dropFirst() }
        try self.init(name: path) { sd_bus_set_address($0, "unix:path=" + escaped.joined()) }
    }

    /// Takes over a socket that leads to `systemd-stdio-bridge`.
    convenience init(socket: Int32, name: String) throws(PlatformError) {
        try self.init(name: name) { sd_bus_set_fd($0, socket, socket) }
    }

    private init(name: String, attach: (OpaquePointer?) -> Int32) throws(PlatformError) {
        var bus: OpaquePointer?
        var code = sd_bus_new(&bus)
        if code >= 0 { code = attach(bus) }
        if code >= 0 { code = sd_bus_negotiate_fds(bus, 0) }
        if code >= 0 { code = sd_bus_start(bus) }
        guard code >= 0 else {
            sd_bus_close_unref(bus)
            throw PlatformError("connecting to", name, code: -code)
        }
        let descriptor = fcntl(sd_bus_get_fd(bus), F_DUPFD_CLOEXEC, 3)
        (self.messages, self.continuation) = AsyncStream.makeStream()
        self.handle = Mutex(Handle(bus: bus))
        Poller.shared.watch(descriptor) { [self] _ in self.receive() }
    }

    /// Sends a method call and returns its number; nil when the connection is closed.
    func send(
        _ method: String,
        of interface: String,
        at path: String,
        _ arguments: [BusValue]
    ) -> UInt64? {
        self.handle.withLock { handle in
            var message: OpaquePointer?
            let service = "org.freedesktop.systemd1"
            guard let bus = handle.bus,
                sd_bus_message_new_method_call(bus, &message, service, path, interface, method) >= 0
            else { return nil }
            defer { sd_bus_message_unref(message) }
            for argument in arguments {
                if let text = argument.text {
                    sd_bus_message_append_basic(message, CChar(UInt8(ascii: "s")), text)
                } else {
                    var number = Int32(truncatingIfNeeded: argument.number ?? 0)
                    sd_bus_message_append_basic(message, CChar(UInt8(ascii: "i")), &number)
                }
            }
            var cookie: UInt64 = 0
            return sd_bus_send(bus, message, &cookie) >= 0 ? cookie : nil
        }
    }

    /// Closes the connection; the poller then sees its end.
    func close() {
        self.handle.withLock { handle in
            if let bus = handle.bus { shutdown(sd_bus_get_fd(bus), Int32(SHUT_RDWR)) }
        }
    }

    private func receive() -> Poller.Next {
        self.handle.withLock { handle in
            var code: Int32
            repeat {
                var message: OpaquePointer?
                code = sd_bus_process(handle.bus, &message)
                if let message { self.continuation.yield(BusMessage(message)) }
                sd_bus_message_unref(message)
            } while code > 0
            guard code < 0 else { return .again }
            handle.bus = sd_bus_close_unref(handle.bus)
            self.continuation.finish()
            return .close
        }
    }

    /// The object path of a unit.
    static func path(of unit: String) -> String {
        var path: UnsafeMutablePointer<CChar>?
        sd_bus_path_encode("/org/freedesktop/systemd1/unit", unit, &path)
        defer { free(path) }
        return path.map { String(cString: $0) } ?? "/"
    }
}
