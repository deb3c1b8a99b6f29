import Clusters
import Platform

/// The etcdctl of this machine, in a command that can be pasted.
enum Etcdctl {
    /// A put into the cluster, with what it takes to be let in.
    ///
    /// The password is read from its file into a variable: so it is on no screen and in no list of processes.
    static func greeting(to status: ClusterStatus) -> String {
        var (before, flags, members) = ([String](), [String](), status.members)
        if let cluster = try? ClusterDirectory(path: status.directory).cluster(),
            let first = cluster.localMembers.first
        {
            // One command has one set of files.
            let files = cluster.clientFiles(for: first)
            members.removeAll { cluster[$0.process.member].flatMap(cluster.clientFiles) != files }
            flags = (files?.named ?? []).map { ShellWord.quoted("--\($0.name)=\($0.path)") }
            if let files, files.cacert == nil, first.signsItself(.client) {
                flags += ["--insecure-transport=false", "--insecure-skip-tls-verify"]
            }
            if cluster.users != nil {
                let file = ShellWord.quoted(ClusterSecrets(cluster).passwordFile)
                before = ["ETCDCTL_USER=root:$(cat \(file))"]
            }
        }
        let endpoints = "--endpoints=" + members.map(\.clientURL).joined(separator: ",")
        return (before + [self.command(), endpoints] + flags + ["put greeting hello"])
            .joined(separator: " ")
    }

    /// How it is called: by its path where PATH does not have it, and told to speak version 3 of the
    /// API where it would not by itself.
    private static func command() -> String {
        guard let path = Executables.find("etcdctl") ?? self.prepared else { return "etcdctl" }
        let name = Executables.find("etcdctl") == nil ? ShellWord.quoted(path) : "etcdctl"
        let answer = (try? BriefCommand.output(of: path, ["version"])) ?? ""
        return answer.contains("API version: 3") ? name : "ETCDCTL_API=3 \(name)"
    }

    /// The one that was unpacked beside the etcd that the lab runs.
    private static var prepared: String? {
        let search = StoreBinary.SearchPath(environment: Environment.all(), directory: "/")
        guard let store = try? StoreBinary.locate(.etcd, asWritten: nil, in: search) else {
            return nil
        }
        return Executables.find("\(Files.parent(of: store))/etcdctl")
    }
}
