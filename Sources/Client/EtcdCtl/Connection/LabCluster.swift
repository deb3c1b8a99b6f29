import Glibc
import Platform

/// The cluster that `tern up` has started, for a command line that names no other.
///
/// Only the lab knows its ports, certificates and password, so this program starts again under `tern exec`.
enum LabCluster {
    /// Returns when there is no such cluster, or it is not meant.
    static func enter(for invocation: Invocation) throws {
        let isOffline =
            invocation.path.contains(where: \.isOffline) || invocation.values["data-dir"] != nil
        // An endpoint without a port may be the name of a member.
        let members = invocation.isGiven(.endpoints) ? invocation.list(.endpoints) : []
        guard invocation.program == .ternctl, !isOffline, !invocation.isGiven(.discovery),
            !invocation.isGiven(.endpoints) || !members.isEmpty,
            !members.contains(where: { $0.contains(":") })
        else { return }
        // `tern exec` has set the variable but found no endpoint, and would find none the next time.
        if members.isEmpty, let cluster = Environment.get(LabState.clusterVariable),
            getenv(LabState.variable(for: Option.endpoints.name)) != nil
        {
            throw Failure(
                "no selected member of lab cluster \(cluster) serves etcd's API; set --endpoints"
            )
        }
        let names = ((try? Files.list(LabState.root())) ?? []).filter {
            self.isUp($0) && !self.isInstalled($0) && self.has(members, in: $0)
        }
        guard !names.isEmpty else { return }
        guard names.count == 1 else {
            throw Failure(
                "several lab clusters are running (\(names.joined(separator: ", "))); "
                    + "select one with tern exec --cluster NAME -- ternctl …, or set --endpoints"
            )
        }
        let own = try Executables.current()
        guard
            let lab = Executables.find(Files.parent(of: own) + "/tern") ?? Executables.find("tern")
        else {
            throw Failure(
                "lab cluster \(names[0]) is running, but tern is not on PATH to provide "
                    + "its endpoints; add it to PATH, or set --endpoints"
            )
        }
        let savesBackup = invocation.command.savesBackup
        if savesBackup, members.isEmpty, !Terminal.isErrorOutput, self.hasOtherStore(than: names[0])
        {
            let standard = Option.endpoints.standard
            throw Failure(
                """
                both lab cluster \(names[0]) and a store at \(standard) are running; select one \
                with --endpoints \(standard), or with tern exec --cluster \(names[0]) -- ternctl …
                """
            )
        }
        // The name of a member could also be that of a host.
        if Terminal.isErrorOutput || !members.isEmpty || savesBackup {
            Console.note("ternctl: using lab cluster \(names[0])")
        }
        let selection = members.isEmpty ? [] : ["--member", members.joined(separator: ",")]
        let words = ([lab, "exec", "--cluster", names[0]] + selection + ["--", own]).map {
            Array($0.utf8)
        }
        throw OwnArguments.become(
            words + self.withoutEndpoints(Array(OwnArguments.all.dropFirst()))
        )
    }

    private static func withoutEndpoints(_ words: [[UInt8]]) -> [[UInt8]] {
        let flag = Array("--endpoints".utf8)
        let end = words.firstIndex(of: Array("--".utf8)) ?? words.count
        return words.indices.filter { index in
            let isValue = index > 0 && words[index - 1] == flag
            return index >= end
                || !(isValue || words[index] == flag || words[index].starts(with: flag + "=".utf8))
        }.map { words[$0] }
    }

    /// Whether each word is a role such as `@leader`, or the name of a member.
    private static func has(_ members: [String], in cluster: String) -> Bool {
        let record = self.record(of: cluster)
        return members.allSatisfy {
            $0.hasPrefix("@") || record.contains("\n      \"name\" : \"\($0)\"")
        }
    }

    private static func record(of name: String) -> String {
        (try? Files.readText("\(LabState.root())/\(name)/cluster.resolved.json")) ?? ""
    }

    /// An installed cluster has a supervisor only at times, and must not be selected by that chance.
    private static func isInstalled(_ name: String) -> Bool {
        self.record(of: name).contains("\n  \"isInstalled\" : true")
    }

    /// Whether something other than the lab cluster listens at the default endpoint.
    private static func hasOtherStore(than cluster: String) -> Bool {
        guard !self.record(of: cluster).contains("//\(Option.endpoints.standard)\"") else {
            return false
        }
        let socket = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { Files.close(socket) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = INADDR_LOOPBACK.bigEndian
        address.sin_port = UInt16(2379).bigEndian
        return self.connects(socket, to: address)
    }

    /// Whether its supervisor listens: one that was killed leaves its socket behind.
    private static func isUp(_ name: String) -> Bool {
        // Through a descriptor, since a socket's path has about a hundred bytes at most.
        guard let directory = try? Files.openDirectory("\(LabState.root())/\(name)") else {
            return false
        }
        let socket = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_NONBLOCK.rawValue), 0)
        defer { for descriptor in [directory, socket] { Files.close(descriptor) } }
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) {
            $0.copyBytes(from: "/proc/self/fd/\(directory)/\(LabState.controlName)".utf8)
        }
        return self.connects(socket, to: address)
    }

    private static func connects(_ socket: Int32, to address: some BitwiseCopyable) -> Bool {
        withUnsafeBytes(of: address) {
            connect(socket, $0.bindMemory(to: sockaddr.self).baseAddress, socklen_t($0.count)) == 0
        }
    }
}
