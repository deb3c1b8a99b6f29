import Launchers
import Clusters
package import Basics
package import ClusterModel
import Faults
import Glibc
import LabPlatform
import Platform
import TerminalText

/// Looks at this machine and says what the lab will lack on it.
package enum Doctor {
    package enum Outcome: String, Sendable {
        case ok
        /// Something that only some commands need is missing.
        case warn
        /// Nothing will work until this is put right.
        case fail
    }

    package struct Finding: Sendable, Equatable {
        /// What was looked at, in a word or two.
        package var name: String
        package var outcome: Outcome
        package var found: String
        /// What to do about it; empty when all is well.
        package var advice: String

        package init(_ name: String, _ outcome: Outcome, _ found: String, advice: String = "") {
            self.name = name
            self.outcome = outcome
            self.found = found
            self.advice = advice
        }
    }

    /// Looks at everything; `environment` is where executables and directories are looked up.
    package static func examine(
        environment: [String: String] = Environment.all()
    ) async -> [Finding] {
        [
            Self.store(.etcd, environment), Self.store(.tern, environment),
            Self.stateDirectory(environment), Self.ports(),
            Self.loopback(), Self.openFiles(), await Self.kernel(), Self.processTable(),
            Self.userNamespaces(environment), Self.cgroup(), Self.systemd(environment),
            Self.networkNamespaces(),
            Self.faults("netns delays", .delayedLinks, "tc filters and packet sockets work"),
            Self.faults(
                "disk faults",
                .syncCalls,
                "seccomp user notification works"
            ),
            Self.faults("clock faults", .clocks, "the vDSO can be patched"),
            Self.faults(
                "crash points",
                .breakpoints,
                "hardware breakpoints work"
            ),
        ]
    }

    /// The kinds of fault that work on a cluster, and the others grouped by their obstacle.
    package static func examineFaults(on cluster: ResolvedCluster) -> [Finding] {
        let capabilities = cluster.capabilities(.planned)
        guard !cluster.storeKind.has(.userProgram) || Executables.find(cluster.binary) != nil else {
            return [
                Finding(
                    "store",
                    .fail,
                    "\(cluster.binary) cannot be executed",
                    advice: "correct store.binary"
                )
            ]
        }
        var supportedCount = 0
        var inapplicable: [String] = []
        var unsupported: [String: [String]] = [:]
        for kind in FaultKind.allCases {
            guard let obstacle = capabilities.obstacle(toKind: kind) else {
                supportedCount += 1
                continue
            }
            let needs = capabilities.sample(of: kind)?.requirements(hasEtcdAPI: cluster.hasEtcdAPI)
            let missing = (needs ?? []).filter { capabilities.lack(of: $0) != nil }
            if missing.contains(where: Self.inherentCapabilities.contains) {
                inapplicable.append(kind.rawValue)
            } else {
                let advice = Self.commonAdvice(for: missing.first) ?? obstacle
                unsupported[advice, default: []].append(kind.rawValue)
            }
        }
        let total = FaultKind.allCases.count - inapplicable.count
        var findings = [Finding("faults", .ok, "\(supportedCount) of \(total) kinds are supported")]
        if !inapplicable.isEmpty {
            let names = inapplicable.joined(separator: ", ")
            findings.append(Finding("faults", .ok, "not applicable: \(names)"))
        }
        for (advice, kinds) in unsupported.sorted(by: { $0.key < $1.key }) {
            let names = kinds.joined(separator: ", ")
            findings.append(Finding("faults", .warn, "unsupported: \(names)", advice: advice))
        }
        return findings
    }

    /// No setting can add these to the software under test, so their lack is no warning.
    private static let inherentCapabilities: [Capability] = [.etcdAPI, .builtInStore, .service]

    /// All missing maintenance commands share one warning.
    private static func commonAdvice(for capability: Capability?) -> String? {
        switch capability {
        case .command?, .namedOperation?:
            "to use these, add commands to the key maintenance of the first service"
        default: nil
        }
    }

    /// Whether nothing failed.
    package static func isHealthy(_ findings: [Finding]) -> Bool {
        !findings.contains { $0.outcome == .fail }
    }

    /// One line a finding, and one more for the advice where there is any.
    package static func text(_ findings: [Finding]) -> String {
        let lines = TextTable.lines(
            findings.map { [$0.outcome == .ok ? "ok  " : $0.outcome.rawValue, $0.name, $0.found] }
        )
        return zip(lines, findings).map { line, finding in
            line + (finding.advice.isEmpty ? "\n" : "\n        \(finding.advice)\n")
        }.joined()
    }

    package static func json(_ findings: [Finding]) -> JSONText {
        let checks = findings.map { finding in
            JSONText.object([
                ("name", .string(finding.name)), ("outcome", .string(finding.outcome.rawValue)),
                ("found", .string(finding.found)), ("advice", .string(finding.advice)),
            ])
        }
        return .object([
            ("healthy", .boolean(Self.isHealthy(findings))), ("checks", .array(checks)),
        ])
    }
}

/// Something failed that the lab cannot do without.
package struct DoctorVerdict: ExitCoded {
    package let failed: Int
    package var exitCode: Int32 { 3 }

    /// The verdict over findings of which at least one failed.
    package init(_ findings: [Doctor.Finding]) {
        self.failed = findings.count { $0.outcome == .fail }
    }

    package var description: String {
        "\(self.failed) of the checks failed; follow the advice below each, then run tern doctor again"
    }
}

extension Doctor {
    /// Whether a store can be run; the lab needs one of the two, and etcd if `$TERN_ETCD` names one.
    private static func store(_ kind: StoreKind, _ environment: [String: String]) -> Finding {
        let name = kind.profile.name
        let search = StoreBinary.SearchPath(
            environment: environment,
            directory: ".",
            programs: StoreBinary.SearchPath.ownDirectory
        )
        do throws(ClustersError) {
            let found = try StoreBinary.find(kind, asWritten: nil, in: search)
            let store = StoreName.text("\(kind.rawValue) \(found.version)")
            return Finding(
                name,
                .ok,
                "\(found.path), " + (kind == .etcd ? "version \(found.version)" : store)
            )
        } catch {
            // Its sentence ends with what to do.
            let parts = error.reason.split(separator: "; ", maxSplits: 1).map(String.init)
            return Finding(
                name,
                kind == .etcd && !search.hasOnlyOwnStore ? .fail : .warn,
                parts.first ?? error.reason,
                advice: parts.dropFirst().first ?? ""
            )
        }
    }

    private static func stateDirectory(_ environment: [String: String]) -> Finding {
        let name = "state directory"
        let path = LabState.root(environment: environment)
        do throws(PlatformError) {
            try Files.makeDirectories(path)
        } catch {
            return Finding(
                name,
                .fail,
                "\(error)",
                advice: "set $XDG_STATE_HOME to a writable directory"
            )
        }
        guard access(path, W_OK) == 0 else {
            let advice = "set $XDG_STATE_HOME to a writable directory"
            return Finding(name, .fail, "\(path) is not writable", advice: advice)
        }
        return Finding(name, .ok, path)
    }

    private static func ports() -> Finding {
        do throws(ClustersError) {
            let reservation = try PortReservation(count: 40, for: "doctor")
            let ports = reservation.ports
            return Finding("ports", .ok, "\(ports.lowerBound) to \(ports.upperBound) are free")
        } catch {
            let parts = error.reason.split(separator: "; ", maxSplits: 1).map(String.init)
            let advice = "free some ports from 20000 to 31999, or set ports in the cluster files"
            return Finding("ports", .fail, parts[0], advice: parts.dropFirst().first ?? advice)
        }
    }

    /// Clients are told apart by their addresses in 127.1.0.0/16.
    private static func loopback() -> Finding {
        let free = (try? Ports.free(1, host: "127.1.0.1")) ?? []
        guard free.isEmpty else {
            return Finding("loopback", .ok, "all of 127.0.0.0/8 can be used")
        }
        let advice = "bring the interface lo up with the netmask 255.0.0.0"
        return Finding("loopback", .fail, "127.1.0.1 cannot be bound", advice: advice)
    }

    private static func openFiles() -> Finding {
        let limit = Machine.openFilesMax()
        let found = "at most \(limit)"
        guard limit < 4096 else { return Finding("open files", .ok, found) }
        let setting =
            Confinement.isContainer ? "--ulimit nofile=65536" : "LimitNOFILE= or limits.conf"
        let advice = "for many clients or members, raise the hard limit with \(setting)"
        return Finding("open files", limit < 1024 ? .fail : .warn, found, advice: advice)
    }

    private static func kernel() async -> Finding {
        let release = (try? Files.readText("/proc/sys/kernel/osrelease")) ?? "unknown"
        let version = release.split { !$0.isNumber }.prefix(2).compactMap { Int($0) }
        let found = "Linux \(release.prefix { !$0.isNewline })"
        // waitid accepts a pidfd from 5.4 on.
        guard version.count == 2, (version[0], version[1]) >= (5, 4) else {
            return Finding("kernel", .fail, found, advice: "use Linux 5.4 or newer")
        }
        do {
            _ = try await ChildProcess.start(ProcessPlan("/bin/sh", ["-c", ":"])).wait()
            return Finding("kernel", .ok, found)
        } catch {
            let advice =
                [EPERM, ENOSYS].contains(error.code)
                ? "allow the pidfd system calls in the container's or service's seccomp profile"
                : "check /bin/sh and the limits on processes and memory"
            return Finding("kernel", .fail, "\(found), \(error)", advice: advice)
        }
    }

    private static func faults(_ name: String, _ capability: Capability, _ found: String) -> Finding
    {
        guard let obstacle = capability.obstacleOnThisMachine else {
            return Finding(name, .ok, found)
        }
        let parts =
            obstacle.split(separator: "; ").map(String.init) + ["the other faults work without it"]
        return Finding(name, .warn, parts[0], advice: parts.dropFirst().joined(separator: "; "))
    }

    /// Who opened a connection is found by asking the kernel for its socket, and /proc for the holder.
    private static func processTable() -> Finding {
        guard ProcessTable.state(of: getpid()) != nil else {
            return Finding(
                "proc",
                .fail,
                "/proc is not mounted",
                advice: "mount -t proc proc /proc"
            )
        }
        do {
            try SocketTable.checkAnswers()
            return Finding("proc", .ok, "process and socket owners are visible")
        } catch {
            return Finding(
                "proc",
                .fail,
                "\(error)",
                advice: "modprobe tcp_diag, \(Confinement.asRoot)"
            )
        }
    }

    private static func userNamespaces(_ environment: [String: String]) -> Finding {
        let name = "user namespaces"
        guard !NetworkTools.isPrivileged else {
            return Finding(name, .ok, "not needed with SYS_ADMIN and NET_ADMIN")
        }
        let advice = "required only for network namespaces: \(NamespaceRemedy.onThisMachine)"
        guard let unshare = Executables.find("unshare", path: environment["PATH"]) else {
            return Finding(
                name,
                .warn,
                "the program unshare is missing",
                advice: "install util-linux"
            )
        }
        let arguments = ["--user", "--map-root-user", "--net", "/bin/echo", "allowed"]
        let answer = (try? BriefCommand.output(of: unshare, arguments)) ?? ""
        let line = String(answer.prefix { !$0.isNewline })
        return line == "allowed"
            ? Finding(name, .ok, "allowed") : Finding(name, .warn, line, advice: advice)
    }

    private static func networkNamespaces() -> Finding {
        guard let (reason, remedy) = NetworkHub.obstacle else {
            return Finding("netns links", .ok, "network namespaces, veth and nftables work")
        }
        return Finding(
            "netns links",
            .warn,
            reason,
            advice: "for systems, links: netns and lossy, \(remedy)"
        )
    }

    private static func cgroup() -> Finding {
        if Files.exists("/sys/fs/cgroup/cgroup.controllers") {
            return Finding("cgroup", .ok, "version 2")
        }
        let isOld = Files.isDirectory("/sys/fs/cgroup/freezer")
        let found = isOld ? "version 1 with a freezer" : "none mounted"
        let advice = "not required: without version 2, the lab pauses members with signals"
        return Finding("cgroup", .warn, found, advice: advice)
    }

    private static func systemd(_ environment: [String: String]) -> Finding {
        guard Executables.find("systemd-analyze", path: environment["PATH"]) != nil else {
            let remedy =
                Confinement.isContainer
                ? "use those outside the container" : "install the systemd package"
            let advice = "required only for the systemd launchers: \(remedy)"
            return Finding("systemd", .warn, "systemd-analyze is missing", advice: advice)
        }
        let runs = Files.isDirectory("/run/systemd/system")
        return Finding(
            "systemd",
            .ok,
            runs ? "running" : "installed, not running; the process launcher does not need it"
        )
    }
}
