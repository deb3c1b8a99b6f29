import Clusters
import CNamespaces
import Glibc
import Platform

/// A network namespace that this process holds open.
///
/// It has no name and no mount, so the kernel deletes it with its last process, socket and descriptor.
package final class NetworkNamespace: Sendable {
    private let descriptor: Int32
    /// Nil if its processes have the machine's host name.
    private let host: HostNamespace?

    /// The namespace of the calling thread.
    init(host: HostNamespace? = nil) throws {
        let path = "/proc/thread-self/ns/net"
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw PlatformError("opening", path) }
        self.descriptor = descriptor
        self.host = host
    }

    deinit { close(self.descriptor) }

    static func create(host: HostNamespace? = nil) throws -> NetworkNamespace {
        try self.visit(by: tern_network_unshare, "creating") { try NetworkNamespace(host: host) }
    }

    /// Runs `body` with the calling thread in this namespace.
    ///
    /// The sockets that it opens stay there.
    package func enter<Value>(_ body: () throws -> Value) throws -> Value {
        try Self.visit(by: { tern_network_enter(self.descriptor) }, "entering", body)
    }

    private static func visit<Value>(
        by move: () -> Int32,
        _ operation: String,
        _ body: () throws -> Value
    ) throws -> Value {
        let home = try NetworkNamespace()
        let code = move()
        guard code == 0 else { throw PlatformError(operation, "a network namespace", code: code) }
        defer {
            let code = withExtendedLifetime(home) { tern_network_enter(home.descriptor) }
            precondition(code == 0, "a thread cannot return to its network namespace: \(code)")
        }
        return try body()
    }

    /// Sets an interface's `route_localnet` by netlink, because a container's `/proc/sys` is read-only.
    func routeLoopbackAddresses(through interface: String) throws {
        let code = try self.enter { tern_route_localnet(interface) }
        guard code == 0 else {
            throw PlatformError("setting route_localnet on", interface, code: code)
        }
    }

    /// The file through which other processes enter it.
    var path: String { "/proc/\(getpid())/fd/\(self.descriptor)" }

    package var shell: HostShell { HostShell(host: nil, isUser: false, namespace: self) }

    /// The same process in this namespace.
    ///
    /// `nsenter` executes the program without a fork.
    func placing(_ plan: ProcessPlan) -> ProcessPlan {
        var plan = plan
        let host = self.host.map { ["--uts=\($0.path)"] } ?? []
        plan.arguments = ["--net=\(self.path)"] + host + ["--", plan.executable] + plan.arguments
        plan.executable = NetworkTools.program("nsenter")
        return plan
    }

    /// Waits until `nsenter` has executed the program of a plan, or has ended.
    static func awaitProgram(of child: ChildProcess) async {
        for _ in 0..<5_000 {
            // The command line is empty in the middle of an exec.
            guard child.exitStatus == nil,
                let command = try? Files.readText("/proc/\(child.pid)/cmdline"),
                command.isEmpty || command.contains("\0--net=/proc/")
            else { return }
            try? await Task.sleep(for: .milliseconds(1))
        }
    }
}
