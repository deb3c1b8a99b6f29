package import Clusters
package import ClusterModel
import Glibc
import Platform

/// Runs shell scripts with the privileges of a host's systemd manager: here, or as root through ssh.
package struct HostShell: Sendable {
    /// The time limit of a script that copies or deletes data, or waits for members to stop.
    static let longLimit = Duration.seconds(900)

    /// The ssh destination; nil for this machine.
    package let host: String?
    /// Whether the manager is the user's own.
    package let isUser: Bool
    /// The socket through which sessions share one ssh connection.
    var socketPath: String?
    /// The directory to which that path is relative, because it is limited to 107 bytes.
    var socketDirectory: String?
    /// The network namespace of this machine in which scripts run; nil for that of this process.
    var namespace: NetworkNamespace?

    package init(host: String?, isUser: Bool, namespace: NetworkNamespace? = nil) {
        self.namespace = namespace
        self.host = host
        self.isUser = isUser
    }

    /// The host's name in messages.
    package var name: String { self.host ?? "this machine" }

    /// The directory for files that last until the next boot.
    var runtimeDirectory: String {
        self.isUser ? Environment.get("XDG_RUNTIME_DIR") ?? "/run/user/\(getuid())" : "/run"
    }

    /// The directory for files that stay, for which units have the specifier `%E`.
    var configurationDirectory: String {
        guard self.isUser else { return "/etc" }
        return Environment.get("XDG_CONFIG_HOME") ?? "\(Environment.get("HOME") ?? "")/.config"
    }

    /// The directory of units that last until the next boot, or of those that stay.
    func unitDirectory(isPersistent: Bool) -> String {
        let parent = isPersistent ? self.configurationDirectory : self.runtimeDirectory
        return "\(parent)/systemd/\(self.isUser ? "user" : "system")"
    }

    /// The beginning of every script.
    ///
    /// `$manager` is the option of `systemctl` that selects the manager.
    var preamble: String {
        "export LC_ALL=C PATH=\"$PATH:/usr/local/sbin:/usr/sbin:/sbin\"; "
            + "manager=\(self.isUser ? "--user" : "--system")\n"
    }

    /// The process that runs a script.
    ///
    /// With `isMaster`, later sessions share its ssh connection. With `isMarked`, the output of a remote
    /// script follows `LoginShell.marker`.
    func plan(_ script: String, isMaster: Bool = false, isMarked: Bool = true) -> ProcessPlan {
        let script = self.preamble + script
        guard let host = self.host else {
            let plan = ProcessPlan("/bin/sh", ["-c", script])
            return self.namespace?.placing(plan) ?? plan
        }
        // Nothing may prompt, and a host that is silent for eight seconds counts as lost.
        var options = [
            "BatchMode=yes", "ConnectTimeout=10", "ServerAliveInterval=2", "ServerAliveCountMax=3",
            "ClearAllForwardings=yes", "RemoteCommand=none", "LogLevel=ERROR", "ControlPersist=no",
            "ControlMaster=\(isMaster ? "yes" : "no")",
        ]
        if let path = self.socketPath { options.append("ControlPath=\(path)") }
        let command = LoginShell.command(
            running: script,
            firstLine: isMarked ? LoginShell.marker : ""
        )
        return ProcessPlan(
            "ssh",
            ["-Txa"] + options.flatMap { ["-o", $0] } + ["--", host, command],
            environment: SSHLogin.environment,
            workingDirectory: self.socketDirectory
        )
    }

    /// Runs a script to its end and returns its output.
    ///
    /// - Parameters:
    ///   - script: POSIX shell text; it stops at the first command that fails.
    ///   - input: A file of this machine to use as standard input.
    ///   - goal: The activity for an error message, such as `installing units`.
    ///   - limit: The time after which the script is abandoned.
    /// - Returns: The standard output.
    /// - Throws: `ClustersError` with the host's name and the script's last message.
    @discardableResult
    package func run(
        _ script: String,
        input: String? = nil,
        for goal: String,
        within limit: Duration = .seconds(30)
    ) async throws -> String {
        var shell = self
        let login = await SharedLogins.ofProcess.login(for: self)
        defer { withExtendedLifetime(login) {} }
        if let login { shell.socketPath = login.socketPath }
        var plan = shell.plan("set -e\n" + script)
        let file = input.map { open($0, O_RDONLY | O_CLOEXEC) }
        if let file, let input {
            guard file >= 0 else { throw PlatformError("opening", input) }
            plan.standardInput = .descriptor(file)
        }
        defer { if let file { close(file) } }
        let operation = "\(goal) on \(self.name)"
        let output = try await CapturedCommand.output(of: plan, for: operation, within: limit)
        guard let host = self.host else { return output }
        guard let own = LoginShell.scriptOutput(in: output) else {
            throw ClustersError(operation, "the login shell did not run the command")
        }
        await SharedLogins.ofProcess.noteAnswer(of: host)
        return own
    }
}

extension HostShell {
    package func isReachable() async -> Bool {
        (try? await self.run("true", for: "connecting")) != nil
    }

    /// Copies a directory of the host into a new one of this machine.
    ///
    /// With `mayChange`, it is no error if a file changes meanwhile, for which `tar` exits with 1.
    package func fetch(
        _ directory: String,
        into copy: String,
        excluding patterns: [String] = [],
        mayChange: Bool = false
    ) async throws {
        try Files.makeDirectories(copy)
        let options = patterns.map { "--exclude=\($0)" } + ["-C", directory, "."]
        let tar = ShellWord.line(["tar", "-cf", "-"] + options)
        let packing = self.plan(mayChange ? "\(tar) || [ $? = 1 ]" : tar)
        let skipGreeting = "while read -r line && [[ $line != *\(LoginShell.marker) ]]; do :; done;"
        let unpacking =
            #"\#(self.host == nil ? "" : skipGreeting) tar -xf - --no-same-owner -C "$0""#
        let plan = ProcessPlan(
            "bash",
            ["-o", "pipefail", "-c", #""$@" | { \#(unpacking); }"#, copy, packing.executable]
                + packing.arguments,
            environment: packing.environment,
            workingDirectory: packing.workingDirectory
        )
        _ = try await CapturedCommand.output(
            of: plan,
            for: "copying \(directory) from \(self.name)"
        )
    }
}

extension HostShell: HostFiles {
    package func exists(_ path: String) async throws -> Bool {
        let script = "if [ -e \(ShellWord.quoted(path)) ]; then echo yes; fi"
        return try await self.run(script, for: "looking for \(path)").hasSuffix("yes\n")
    }

    package func remove(_ path: String) async throws {
        try await self.run(
            ShellWord.line(["rm", "-rf", "--", path]),
            for: "deleting \(path)",
            within: Self.longLimit
        )
    }

    package func move(_ path: String, to destination: String) async throws {
        let script =
            ShellWord.line(["mv", "-T", "--", path, destination]) + "\n"
            + ShellWord.line(["sync", Files.parent(of: destination)])
        try await self.run(script, for: "renaming \(path)", within: Self.longLimit)
    }

    package func run(_ program: String, _ arguments: [String]) async throws -> String {
        try await self.run(
            ShellWord.line([program] + arguments),
            for: "running \(program)",
            within: Self.longLimit
        )
    }

    package func receive(_ directory: String, at path: String, owner: String?) async throws {
        let target = ShellWord.quoted(path)
        let own = owner.map { "chown -R \(ShellWord.quoted($0)) \(target)" } ?? ""
        guard self.host != nil else {
            try await self.run(own, for: "changing the owner of \(path)", within: Self.longLimit)
            return
        }
        let archive = "\(directory).tar"
        defer { try? Files.remove(archive) }
        _ = try await LocalFiles().run("tar", ["-cf", archive, "-C", directory, "."])
        let unpack =
            "mkdir -p \(target)\ntar -xf - --no-same-owner -C \(target)\n\(own)\nsync -f \(target)"
        try await self.run(unpack, input: archive, for: "writing \(path)", within: Self.longLimit)
    }
}

extension ResolvedCluster {
    package func shell(of member: ResolvedMember) -> HostShell {
        HostShell(host: member.remoteHost, isUser: self.launcher == .systemdUser)
    }

    /// The members grouped by host, in the order of the file, each group with its shell.
    ///
    /// - Throws: `ClustersError` for an example address, so that its host is never dialled.
    package func hosts() throws(ClustersError) -> [(shell: HostShell, members: [ResolvedMember])] {
        try self.checkIsNoExample()
        var hosts: [(shell: HostShell, members: [ResolvedMember])] = []
        for member in self.members {
            if let index = hosts.firstIndex(where: { $0.shell.host == member.remoteHost }) {
                hosts[index].members.append(member)
            } else {
                hosts.append((self.shell(of: member), [member]))
            }
        }
        return hosts
    }
}
