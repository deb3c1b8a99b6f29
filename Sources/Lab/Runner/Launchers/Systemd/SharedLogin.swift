import Glibc
import Platform

/// An ssh connection that the scripts of this process share, because a login costs more than most of them.
///
/// Its master is a child that dies with this process. Its socket keeps no name, so a kill leaves no file either.
/// If the master has gone, or the host allows no further session, ssh logs in again by itself.
final class SharedLogin: Sendable {
    /// Linux's `O_PATH`, with which a socket's file can be opened.
    private static let pathOnly: Int32 = 0o10_000_000
    private static let loginLimit = Duration.seconds(10)

    /// The socket's path, which is valid while this value lives.
    let socketPath: String
    private let socket: Int32
    /// The master ends when this is closed.
    private let input: (read: Int32, write: Int32)

    private init(socket: Int32, of process: String, input: (read: Int32, write: Int32)) {
        self.socketPath = "/proc/\(process)/fd/\(socket)"
        self.socket = socket
        self.input = input
    }

    deinit {
        for descriptor in [self.socket, self.input.read, self.input.write] { close(descriptor) }
    }

    /// Nil if the login fails, as when only a master from the user's own configuration gets in.
    static func open(on shell: HostShell) async -> SharedLogin? {
        let login = Task { await Self.logIn(on: shell) }
        let timeout = Task {
            try await Task.sleep(for: Self.loginLimit)
            login.cancel()
        }
        defer { timeout.cancel() }
        return await login.value
    }

    private static func logIn(on shell: HostShell) async -> SharedLogin? {
        var shell = shell
        let path = "/tmp/tern-ssh-\(UInt64.random(in: .min ... .max))"
        shell.socketPath = path
        defer { unlink(path) }
        let script = "while read -r _; do echo shared; done"
        guard let process = try? Files.destination(ofLink: "/proc/self"),
            var session = try? await ShellSession(running: script, on: shell, isMaster: true)
        else { return nil }
        guard await session.ask("", answerPrefix: "shared") != nil,
            let socket = Self.openOwnFile(path)
        else {
            session.end()
            return nil
        }
        return SharedLogin(socket: socket, of: process, input: session.input)
    }

    /// Another user could have taken the name first.
    private static func openOwnFile(_ path: String) -> Int32? {
        let descriptor = Glibc.open(path, Self.pathOnly | O_NOFOLLOW | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        var status = stat()
        if fstat(descriptor, &status) == 0, status.st_uid == geteuid() { return descriptor }
        close(descriptor)
        return nil
    }
}

/// The shared connection to each host.
///
/// It is opened for a host's second script, so that a lost host or a refused key costs no further attempt.
actor SharedLogins {
    static let ofProcess = SharedLogins()
    /// A supervisor must notice changes of keys and of ssh's configuration.
    private static let lifetime = Duration.seconds(60)

    private var answering: Set<String> = []
    private var logins: [String: Task<SharedLogin?, Never>] = [:]

    func noteAnswer(of host: String) { self.answering.insert(host) }

    func login(for shell: HostShell) async -> SharedLogin? {
        guard let host = shell.host, shell.socketPath == nil, self.answering.contains(host)
        else { return nil }
        if let login = self.logins[host] { return await login.value }
        let login = Task { await SharedLogin.open(on: shell) }
        self.logins[host] = login
        Task {
            try? await Task.sleep(for: Self.lifetime)
            self.answering.remove(host)
            self.logins[host] = nil
        }
        return await login.value
    }
}
