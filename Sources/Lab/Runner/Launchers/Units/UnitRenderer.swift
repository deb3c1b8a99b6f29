package import ClusterModel
import Clusters

/// Renders the units of a cluster: a service per member, a target and a slice.
package final class UnitRenderer: Sendable {
    package let cluster: ResolvedCluster
    /// What the units say they were rendered from: the cluster file's name, without directories, so
    /// that the text does not depend on where somebody keeps it.
    package let source: String
    private let runsWithoutLab: Bool
    /// Every user of a host can read a unit, so the variables of an installed member are in a file of their own.
    private let hidesVariables: Bool

    package struct Unit: Hashable, Sendable {
        /// The file name, such as `tern-three-n1.service`.
        package var name: String
        package var text: String
        /// The content of its `EnvironmentFile=`; nil if it has none.
        package var variables: String?

        /// The name of the file with a unit's variables.
        package static func variablesName(of unit: String) -> String { "\(unit).env" }
    }

    /// With `isStandalone`, the units are made to run without the lab, as installed ones always are.
    package init(_ cluster: ResolvedCluster, source: String, isStandalone: Bool = false) {
        self.cluster = cluster
        self.runsWithoutLab = isStandalone || cluster.keepsRecord
        self.hidesVariables = !isStandalone && cluster.keepsRecord
        self.source = UnitText.comment(source.split(separator: "/").last.map(String.init) ?? source)
    }

    /// Every unit: the services in the order of the members, then the target, then the slice.
    package func all() -> [Unit] {
        let rendered = self.cluster.members.filter { $0.unit == nil }
        return rendered.isEmpty
            ? []
            : rendered.map(self.service(for:)) + self.backupUnits()
                + self.cluster.components.map(self.service(forComponent:)) + [
                    self.target(), self.slice(),
                ]
    }

    package func service(for member: ResolvedMember) -> Unit {
        let name = self.cluster.unitName(of: member)
        let settings = self.cluster.systemd
        let mark = self.runsWithoutLab ? DataMark(of: member, in: self.cluster) : nil
        let storage = StoragePlan(member, of: self.cluster, mark: mark)
        let service = self.cluster.group(of: member)?.service
        let restart = service.flatMap { $0.restart == .no ? nil : $0.restart } ?? settings.restart
        let description =
            "\(self.cluster.store(of: member).name ?? self.cluster.store(of: member).kind.rawValue) member \(member.name) of cluster \(self.cluster.name)"
        let variables = self.cluster.expanding(member.environment, for: member)
        let hasFile = self.hidesVariables && !variables.isEmpty
        let text = Self.fill(
            UnitTemplates.member,
            lines: [
                "start-note": member.service == nil ? self.startNote : [],
                "documentation": Self.documentation(of: [member]),
                "links": self.linkNote(member),
                "environment": Self.settings(
                    for: self.identity(of: member) + self.cluster.variables(of: member)
                )
                    + (hasFile
                        ? ["EnvironmentFile=%E/\(self.cluster.variablesFileName(of: name))"]
                        : Self.settings(for: variables)),
                "account": [
                    settings.user.map { "User=\($0)" }, settings.group.map { "Group=\($0)" },
                ].compactMap(\.self),
                "network": self.isUser ? [] : self.ordering,
                "watchdog": self.watchdog(of: member),
                "storage": storage.lines.filter {
                    !self.isUser || !$0.hasPrefix("ReadWritePaths=")
                },
                "hardening": settings.isHardened ? self.hardening(storage, of: member) : [],
            ],
            words: [
                "unit": name,
                "file": self.source,
                "target": self.cluster.targetName,
                "slice": self.cluster.sliceName,
                "description": UnitText.line(description),
                "start-limit-interval": TimeSpan.text(
                    milliseconds: settings.startLimitIntervalMilliseconds
                ),
                "start-limit-burst": "\(settings.startLimitBurst)",
                "working-directory": service.map { UnitText.line($0.directory) }
                    ?? storage.workingDirectory,
                "type": self.cluster.profile(of: member).notifies ? "notify" : "exec",
                "exec-start": self.command(for: member),
                "restart": restart.rawValue,
                "restart-delay": TimeSpan.text(milliseconds: settings.restartDelayMilliseconds),
                "timeout-stop": TimeSpan.text(milliseconds: settings.timeoutStopMilliseconds),
                "kill-signal": settings.killSignal,
                "open-files": "\(settings.openFilesMax)",
                "identifier": "\(self.cluster.name)/\(member.name)",
                "cluster": self.cluster.name,
                "member": member.name,
            ]
        )
        return Unit(name: name, text: text, variables: hasFile ? Self.file(of: variables) : nil)
    }

    private static func settings(for variables: [EnvironmentVariable]) -> [String] {
        variables.map { "Environment=" + UnitText.listItem("\($0.name)=\($0.value)") }
    }

    private static func file(of variables: [EnvironmentVariable]) -> String {
        variables.map { "\($0.name)=\(UnitText.fileValue($0.value))\n" }.joined()
    }

    private var isUser: Bool { self.cluster.launcher == .systemdUser }

    /// At boot, certificates and leases need the right time.
    private var ordering: [String] {
        ["Wants=network-online.target", "After=network-online.target"]
            + (self.runsWithoutLab
                ? ["After=local-fs.target remote-fs.target time-sync.target"] : [])
    }

    /// The restrictions of the packaged unit with which etcd and ternd are known to run.
    private static let storeHardening = [
        "ProtectProc=invisible", "RemoveIPC=yes", "SystemCallErrorNumber=EPERM",
        "SystemCallFilter=@system-service", "SystemCallFilter=~@privileged @resources",
    ]

    /// A user manager can apply only the restrictions that need neither mounts nor capabilities.
    private func hardening(_ storage: StoragePlan, of member: ResolvedMember) -> [String] {
        guard !self.isUser else {
            let privileged = ["Protect", "Private", "Capability"]
            return storage.hardening.filter { !privileged.contains(where: $0.hasPrefix) }
        }
        let isStore = self.cluster.hasBuiltInStore && member.service == nil
        return storage.hardening + (self.runsWithoutLab && isStore ? Self.storeHardening : [])
    }

    /// `SyslogIdentifier=` does not apply to the entries that ternd sends to the journal itself.
    private func identity(of member: ResolvedMember) -> [EnvironmentVariable] {
        guard self.cluster.usesSystemd, self.cluster.store(of: member).kind.has(.systemdServices)
        else {
            return []
        }
        return [EnvironmentVariable("SYSLOG_IDENTIFIER", "\(self.cluster.name)/\(member.name)")]
    }

    /// etcd sends no watchdog notifications.
    private func watchdog(of member: ResolvedMember) -> [String] {
        guard let limit = self.cluster.systemd.watchdogMilliseconds,
            self.cluster.store(of: member).kind.has(.systemdServices)
        else { return [] }
        // ternd takes the default, SIGABRT, for a crash of its own.
        return ["WatchdogSec=" + TimeSpan.text(milliseconds: limit), "WatchdogSignal=SIGKILL"]
    }

    private func target() -> Unit {
        var units = self.cluster.members.map(self.cluster.unitName(of:))
        if self.cluster.backups != nil { units.append(self.cluster.backupTimerName) }
        let startNote = [
            "# Start it without blocking, because members become ready only once there is a quorum:",
            self.startCommand,
        ]
        let hasStore = !self.cluster.storeMembers.isEmpty
        let text = Self.fill(
            UnitTemplates.target,
            lines: [
                "start-note": hasStore ? startNote : [],
                "documentation": Self.documentation(of: self.cluster.members),
                "wants": units.map { "Wants=\($0)" },
            ],
            words: [
                "unit": self.cluster.targetName,
                "file": self.source,
                "awaited": hasStore ? "a quorum" : "its members",
                "wanted-by": self.isUser ? "default.target" : "multi-user.target",
                "description": "all members of cluster \(self.cluster.name)",
            ]
        )
        return Unit(name: self.cluster.targetName, text: text)
    }

    private func slice() -> Unit {
        let text = Self.fill(
            UnitTemplates.slice,
            lines: ["documentation": Self.documentation(of: self.cluster.members)],
            words: [
                "unit": self.cluster.sliceName,
                "file": self.source,
                "description": "processes of cluster \(self.cluster.name)",
            ]
        )
        return Unit(name: self.cluster.sliceName, text: text)
    }

    /// The command line: the flags of the `StoreProfile`, such as `--initial-cluster`, then the file's own.
    private func command(for member: ResolvedMember) -> String {
        var extra = member.extraFlags.map(self.cluster.store(of: member).translated)
        if let url = self.cluster.probedMetricsURL(of: member) {
            extra.append(ServerFlag("listen-metrics-urls", "\(url)"))
        }
        let flags =
            (self.cluster.arguments(of: member)
            + (self.cluster.securityFlags(of: member) + extra).map(\.argument)).map(
                UnitText.commandWord
            )
        // The executable's path is a word too, but `$` means nothing in it.
        return ([UnitText.listItem(self.cluster.executable(of: member))] + flags).joined(
            separator: " \\\n    "
        )
    }

    /// The lab knows no manual of a service.
    private static func documentation(of members: [ResolvedMember]) -> [String] {
        members.allSatisfy { $0.service == nil } ? ["Documentation=https://etcd.io/docs/"] : []
    }

    private var startCommand: String {
        "#     systemctl start --no-block \(self.cluster.targetName)"
    }

    private var startNote: [String] {
        [
            "#",
            "# With Type=notify a member counts as started only when it serves requests, which in a new cluster",
            "# requires a quorum. Starting the members one at a time and waiting for each therefore blocks",
            "# forever. TimeoutStartSec=0 lets a member wait for its peers. The command",
            self.startCommand,
            "# starts the cluster without blocking.",
        ]
    }

    private func linkNote(_ member: ResolvedMember) -> [String] {
        if self.cluster.links == .netns {
            return ["#", "# The lab runs this member in a network namespace of its own."]
        }
        guard self.cluster.links == .proxy else { return [] }
        return [
            "#",
            "# Clients and peers reach this member through proxies of the lab, which listen on the",
            "# advertised URLs while `tern up` or `tern run` manages the cluster. To run the unit under",
            "# systemd alone, render it with `tern units render --links direct`.",
        ]
    }

    /// Replaces every placeholder of a template.
    ///
    /// A line that is nothing but a placeholder becomes any number of lines; a placeholder inside a
    /// line becomes a word.
    private static func fill(
        _ template: String,
        lines: [String: [String]],
        words: [String: String]
    ) -> String {
        var result: [String] = []
        for line in template.split(separator: "\n", omittingEmptySubsequences: false) {
            if line.hasPrefix("{{"), line.hasSuffix("}}"),
                let block = lines[String(line.dropFirst(2).dropLast(2))]
            {
                result += block
            } else {
                result.append(Self.fill(line, words: words))
            }
        }
        return result.joined(separator: "\n")
    }

    private static func fill(_ line: Substring, words: [String: String]) -> String {
        var result = ""
        var rest = line
        while let start = rest.firstRange(of: "{{"), let end = rest.firstRange(of: "}}") {
            let name = String(rest[start.upperBound..<end.lowerBound])
            guard let word = words[name] else {
                preconditionFailure("no value for the placeholder \(name) of a unit template")
            }
            result += rest[..<start.lowerBound] + word
            rest = rest[end.upperBound...]
        }
        return result + rest
    }
}

extension ResolvedCluster {
    /// The path of a unit's variables below `/etc`, or below the configuration directory of a user manager.
    func variablesFileName(of unit: String) -> String {
        "\(self.recordDirectoryName)/\(UnitRenderer.Unit.variablesName(of: unit))"
    }
}
