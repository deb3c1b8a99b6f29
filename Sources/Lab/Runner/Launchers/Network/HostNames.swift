import CNamespaces
import ClusterModel
import Clusters
import Glibc
import Platform

/// Resolves the names of a system's members, for them and for their clients.
///
/// The hub has a mount namespace of its own, in which a longer copy covers `/etc/hosts`.
package struct HostNames: Sendable {
    package static let absence =
        "the members have no host names, because this machine forbids mount namespaces or new host names, or lacks /etc/hosts"

    /// Holds the identity of a mount namespace that the lab has created; no other is ever changed.
    private static let variable = "TERN_HUB_MOUNTS"
    private static let path = "/etc/hosts"

    /// Whether this process is in the namespaces of `creation`.
    package static var areAvailable: Bool {
        var status = stat()
        return stat("/proc/self/ns/mnt", &status) == 0
            && Environment.get(Self.variable) == "\(status.st_ino)"
    }

    /// The words that follow `NetworkHub.creation`.
    ///
    /// Where mounts are forbidden they only run the command, because most systems need no names.
    package static var creation: [String] {
        let unshare = ShellWord.line([
            NetworkTools.program("unshare"), "--mount", "--uts", "--propagation", "slave",
        ])
        // Podman's seccomp profile allows the namespaces, but not a new host name.
        let trial = "test -f \(Self.path) && { ! command -v hostname || hostname tern; }"
        let script = """
            unset \(Self.variable)
            \(unshare) /bin/sh -c '\(trial)' >/dev/null 2>&1 || exec "$@"
            exec \(unshare) /bin/sh -c 'export \(Self.variable)="$(stat -L -c %i /proc/self/ns/mnt)"; exec "$@"' sh "$@"
            """
        return ["/bin/sh", "-c", script, "sh"]
    }

    /// Whether a trial of `creation` ends without its namespaces.
    package static var areForbidden: Bool {
        let script = "echo ${\(Self.variable):-forbidden}"
        let words = NetworkHub.creation + Self.creation + ["/bin/sh", "-c", script]
        let output = try? BriefCommand.output(of: words[0], Array(words.dropFirst()))
        return output == "forbidden\n"
    }

    private let directory: String
    private let machineLines: String
    private var memberLines = ""
    private var copies = 0

    /// Nil outside the lab's own mount namespace; `directory` takes the copies.
    init?(directory: String) throws {
        guard Self.areAvailable else { return nil }
        self.directory = directory
        self.machineLines = try Files.readText(Self.path)
    }

    /// Mounts a new copy if the members have changed, so that no reader sees a partial file.
    mutating func follow(_ members: [ResolvedMember]) throws {
        let lines = members.map { "\($0.host) \($0.name)\n" }.joined()
        guard lines != self.memberLines else { return }
        self.copies += 1
        let copy = "\(self.directory)/hosts.\(self.copies)"
        let text = lines + Self.omitting(Set(members.map(\.name)), from: self.machineLines)
        try Files.writeAtomically(text.utf8, to: copy)
        // A member may run under another account, whatever the lab's umask.
        guard chmod(copy, 0o644) == 0 else { throw PlatformError("changing the mode of", copy) }
        let code = tern_bind_file(copy, Self.path)
        guard code == 0 else { throw PlatformError("mounting", copy, code: code) }
        self.memberLines = lines
    }

    /// A resolver returns every match, so a real machine with a member's name would get requests.
    package static func omitting(_ names: Set<String>, from hosts: String) -> String {
        hosts.split(whereSeparator: \.isNewline).compactMap { line in
            let words = line.prefix { $0 != "#" }.split(whereSeparator: \.isWhitespace)
            let kept = words.filter { !names.contains($0.lowercased()) }
            return kept.count > 1 ? kept.joined(separator: " ") + "\n" : nil
        }.joined()
    }
}

/// A UTS namespace that this process holds open, and that gives a member its host name.
final class HostNamespace: Sendable {
    private let descriptor: Int32

    init(name: String) throws {
        let result = tern_host_namespace_create(name)
        guard result >= 0 else { throw PlatformError("setting the host name", name, code: -result) }
        self.descriptor = result
    }

    deinit { close(self.descriptor) }

    /// The file through which other processes enter it.
    var path: String { "/proc/\(getpid())/fd/\(self.descriptor)" }
}
