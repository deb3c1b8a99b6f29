import Launchers
package import Clusters
import Basics
package import ClusterModel

/// The facts about one host that decide whether a cluster can run there under systemd.
package struct HostSurvey: Sendable {
    /// The state of one member on the host.
    package struct Unit: Sendable {
        package var member: ResolvedMember
        /// The unit's file; empty when the manager does not know the unit.
        package var path: String
        package var isActive: Bool
        /// The first of the member's directories on another host that is not empty.
        package var occupiedPath: String?
        /// The output of the store's `--version`.
        var versionText: String

        /// Whether its file survives a reboot.
        package var isInstalled: Bool { !self.path.isEmpty && !self.path.hasPrefix("/run/") }
    }

    let cluster: ResolvedCluster
    let shell: HostShell
    /// The reason why the host could not be examined.
    private var failure: String?
    private var facts: [String: String] = [:]
    package private(set) var units: [Unit] = []

    /// Examines all hosts of a cluster at once.
    ///
    /// Nothing is changed on them.
    package static func all(of cluster: ResolvedCluster) async throws -> [HostSurvey] {
        let tasks = try cluster.hosts().map { shell, members in
            Task { await HostSurvey(members, of: cluster, on: shell) }
        }
        var surveys: [HostSurvey] = []
        for task in tasks { surveys.append(await task.value) }
        return surveys
    }

    private init(
        _ members: [ResolvedMember],
        of cluster: ResolvedCluster,
        on shell: HostShell
    ) async {
        self.cluster = cluster
        self.shell = shell
        do {
            let backups = UnitInstaller(cluster, on: shell).backupObstacleScript
            let script = Self.script(members, of: cluster) + "\n(\(backups)) | sed 's/^/backups=/'"
            for line in try await shell.run(script, for: "connecting").split(separator: "\n") {
                let parts = line.split(separator: "=", maxSplits: 1)
                if parts.count == 2 { self.facts[String(parts[0])] = String(parts[1]) }
            }
        } catch {
            self.failure = (error as? ClustersError)?.reason ?? "\(error)"
            return
        }
        self.units = members.map { member in
            Unit(
                member: member,
                path: self.facts["path \(member.name)"] ?? "",
                isActive: self.facts["pid \(member.name)"] ?? "0" != "0",
                occupiedPath: self.facts["data \(member.name)"],
                versionText: (self.facts["version \(member.name)"] ?? "").replacing("|", with: "\n")
            )
        }
    }

    private static func script(_ members: [ResolvedMember], of cluster: ResolvedCluster) -> String {
        let general = """
            set +e
            occupied() {
                for path; do
                    [ -e "$path" ] || continue
                    if ls -A "$path/" 2>&1 | grep -qvx -e lost+found -e 'member[.]old-[0-9]*'; then echo "$path"; return; fi
                done
            }
            echo "lease=$(\(HostLease.listAll(of: cluster)) 2>/dev/null | head -n 1)"
            echo "uid=$(id -u)"
            echo "systemd=$(systemctl $manager show --property=Version --value 2>/dev/null)"
            for program in nft ip bash tar journalctl systemd-run systemd-stdio-bridge; do
                echo "$program=$(command -v $program)"
            done
            echo "account=$(id -u \(ShellWord.quoted(cluster.systemd.user ?? "root")) 2>/dev/null)"
            echo "addresses=$(awk '/32 host/ { print last } { last = $2 }' /proc/net/fib_trie | sort -u | xargs)"
            echo "listeners=$(\(ListeningPorts.command))"
            """
        let own = members.map { member in
            let show =
                "systemctl $manager show --value \(ShellWord.quoted(cluster.unitName(of: member)))"
            let program = ShellWord.quoted(cluster.executable(of: member))
            return """
                echo "path \(member.name)=$(\(show) --property=FragmentPath 2>/dev/null)"
                echo "pid \(member.name)=$(\(show) --property=MainPID 2>/dev/null)"
                echo "data \(member.name)=$(occupied \(ShellWord.line(cluster.remotePaths(of: member))))"
                echo "version \(member.name)=$(\(program) --version 2>&1 </dev/null | head -n 3 | tr '\\n' '|')"
                """
        }
        return ([general] + own).joined(separator: "\n")
    }

    /// Whether it is another machine, and could not be examined.
    package var isLost: Bool { self.failure != nil && self.shell.host != nil }

    /// Whether a supervisor of the cluster is connected to the host.
    package var isLeased: Bool { self.facts["lease"] != nil }

    /// The version of a member's store on the host; nil if it does not run there.
    package func version(of unit: Unit) -> String? {
        StoreBinary.version(
            inOutput: unit.versionText,
            of: self.cluster.store(of: unit.member).kind
        )
    }

    /// The results for `tern doctor`.
    ///
    /// Any failure among them also prevents a start.
    package var findings: [Doctor.Finding] {
        if let failure = self.failure {
            let advice =
                "ssh \(self.shell.name) must log in without a prompt, as root or with passwordless sudo"
            return [self.finding("ssh", .fail, failure, self.shell.host == nil ? "" : advice)]
        }
        return [self.manager, self.programs] + self.account + self.units.flatMap(self.findings(of:))
    }

    private func finding(
        _ subject: String,
        _ outcome: Doctor.Outcome,
        _ found: String,
        _ advice: String = ""
    ) -> Doctor.Finding {
        Doctor.Finding("\(self.shell.host ?? "local") \(subject)", outcome, found, advice: advice)
    }

    private var manager: Doctor.Finding {
        guard self.shell.isUser || self.facts["uid"] == "0" else {
            return self.finding(
                "systemd",
                .fail,
                "the system manager requires root",
                "use sudo, or the launcher systemd-user"
            )
        }
        guard let version = self.facts["systemd"] else {
            let advice =
                self.shell.isUser
                ? "log in with a session, or run loginctl enable-linger"
                : "boot the host with systemd"
            let other = self.shell.host == nil ? ", or use the launcher process" : ""
            return self.finding("systemd", .fail, "the manager is not running", advice + other)
        }
        return self.finding("systemd", .ok, "version \(version)")
    }

    private var programs: Doctor.Finding {
        let remote = self.shell.host == nil ? [] : ["systemd-stdio-bridge", "tar"]
        if let missing = (["journalctl", "systemd-run"] + remote).first(where: {
            self.facts[$0] == nil
        }) {
            return self.finding("programs", .fail, "\(missing) is missing", "install it")
        }
        if let obstacle = self.facts["backups"] { return self.finding("backups", .fail, obstacle) }
        if self.shell.host != nil,
            let missing = ["nft", "ip", "bash"].first(where: { self.facts[$0] == nil })
        {
            return self.finding(
                "programs",
                .warn,
                "\(missing) is missing",
                "link faults require nftables, iproute2 and bash"
            )
        }
        return self.finding("programs", .ok, "all present")
    }

    private var account: [Doctor.Finding] {
        guard let user = self.cluster.systemd.user, self.facts["account"] == nil else { return [] }
        guard self.cluster.isInstalled != true else { return [] }
        return [
            self.finding(
                "account",
                .fail,
                "there is no user \(user)",
                "tern units install creates it; otherwise do that, or change systemd.user"
            )
        ]
    }

    private func findings(of unit: Unit) -> [Doctor.Finding] {
        let name = unit.member.name
        if let own = unit.member.unit {
            return [
                unit.path.isEmpty
                    ? self.finding(
                        name,
                        .fail,
                        "there is no unit \(own)",
                        "correct the member's unit"
                    )
                    : self.finding(name, .ok, "\(own) is \(unit.isActive ? "running" : "stopped")")
            ]
        }
        return unit.member.isLocal
            ? [] : [self.store(of: unit)] + self.address(of: unit) + self.ports(of: unit)
    }

    private func store(of unit: Unit) -> Doctor.Finding {
        let store = self.cluster.store(of: unit.member)
        guard self.cluster.copiesBinary != true else {
            return self.finding(
                unit.member.name,
                .ok,
                "\(store.binary) is copied from this machine"
            )
        }
        guard let version = self.version(of: unit) else {
            let line = unit.versionText.prefix { !$0.isNewline }.prefix(300)
            let lacksLibrary = line.contains(".so")
            return self.finding(
                unit.member.name,
                .fail,
                "\(store.binary) does not run as \(store.kind.profile.name): \(line.isEmpty ? "--version prints nothing" : line)",
                lacksLibrary
                    ? "install or upgrade that library on the host"
                    : "correct store.binary, or set copyBinary: true"
            )
        }
        guard store.version ?? version == version else {
            return self.finding(
                unit.member.name,
                .fail,
                "\(store.binary) is \(version)",
                "correct store.version"
            )
        }
        return self.finding(unit.member.name, .ok, "\(store.binary), version \(version)")
    }

    /// An IPv4 address that the host does not have is usually a mix-up of hosts.
    private func address(of unit: Unit) -> [Doctor.Finding] {
        let own = (self.facts["addresses"] ?? "").split(separator: " ").filter {
            !$0.hasPrefix("127.")
        }
        let wanted = unit.member.listenPeerURL.host
        guard wanted.allSatisfy({ $0.isNumber || $0 == "." }), wanted != "0.0.0.0",
            !wanted.hasPrefix("127."),
            !own.isEmpty, !own.contains(wanted[...])
        else { return [] }
        let found = "the host has \(own.joined(separator: ", ")), but not \(wanted)"
        return [
            self.finding(unit.member.name, .fail, found, "correct the member's host or address")
        ]
    }

    /// Another server on a member's port would get the lab's requests.
    private func ports(of unit: Unit) -> [Doctor.Finding] {
        guard !unit.isActive,
            let port = ListeningPorts(self.facts["listeners"] ?? "").first(of: unit.member)
        else { return [] }
        let advice =
            "stop that server, set other ports, or name its unit with the member key unit, as tern units install --take-over needs"
        return [self.finding(unit.member.name, .fail, "port \(port) is already in use", advice)]
    }
}

extension [HostSurvey] {
    /// The other machines that could not be examined.
    package var lostHosts: [String] { self.filter(\.isLost).compactMap(\.shell.host) }

    /// Throws the first failure as one sentence.
    package func checkAreReady(to operation: String) throws(ClustersError) {
        guard let failure = self.flatMap(\.findings).first(where: { $0.outcome == .fail }) else {
            return
        }
        let advice = failure.advice.isEmpty ? "" : "; \(failure.advice)"
        throw ClustersError(operation, "\(failure.name): \(failure.found)\(advice)")
    }

    /// The version of the cluster's store on the first other host that has it.
    package var storeVersion: String? {
        self.lazy.flatMap { survey in
            survey.units.filter {
                !$0.member.isLocal && $0.member.store == nil && $0.member.unit == nil
            }
            .compactMap(survey.version(of:))
        }.first
    }
}
