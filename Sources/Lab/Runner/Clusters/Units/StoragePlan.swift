package import ClusterModel
import Platform
import TLS

/// Where a member reads and writes, and how its unit lets it.
///
/// The unit fences the process in (systemd.exec(5)): nothing is written but what is named, and a home
/// or temporary directory is not even seen. So the executable, the data and every path among the flags
/// and in the environment are looked at, and what nobody has made is made before the fence stands.
package struct StoragePlan {
    package let workingDirectory: String
    /// `StateDirectory=`, `ReadWritePaths=` and what makes their directories.
    package let lines: [String]
    /// What fences the process in without fencing off its own files.
    package let hardening: [String]
    /// The directories that the member's account must enter as they are, to reach its own.
    package let parents: [String]

    /// Where the system's own state lies, which systemd makes for a service.
    private static let systemState = "/var/lib/"

    /// With a mark, the unit waits for its disk by itself.
    ///
    /// `StateDirectory=` would make it require the mount instead, and stay down after a late one.
    package init(_ member: ResolvedMember, of cluster: ResolvedCluster, mark: DataMark?) {
        let places = [member.dataDirectory, Self.logPlace(member, cluster)].compactMap(\.self)
        // What holds another comes first, so that it is made with its owner.
        let kept = Set(places).filter { $0.first == "/" }.sorted()
        let isOfSystem = { (path: String) in
            !member.isLocal && path.hasPrefix(Self.systemState)
        }
        let others = kept.filter { mark != nil || !isOfSystem($0) }
        // What the lab runs has one directory for all its state.
        let lab = cluster.stateDirectory
        let isInLab = { (path: String) in member.isLocal && "\(path)/".hasPrefix("\(lab)/") }
        let directory = Self.directory(of: member, in: cluster)
        let writable = (directory == lab ? [lab] : []) + others.filter { !isInLab($0) }
        // The lab makes that directory before it starts anybody; systemd alone finds none.
        let isThere = others.isEmpty || (cluster.links == .proxy && writable == [lab])
        // What makes directories passes through the same fence, so they may be missing there.
        let dash = isThere ? "" : "-"
        self.workingDirectory = dash + UnitText.line(directory)
        var lines = mark?.unitLines ?? Self.stateLines(kept.filter(isOfSystem))
        if !isThere { lines.append(Self.making(others, for: cluster.systemd)) }
        if mark != nil {
            lines += Self.owning(kept.filter(isOfSystem), of: member, for: cluster.systemd)
            lines += Self.owningKey(of: member, in: cluster)
        }
        if !writable.isEmpty {
            lines.append(Self.list("ReadWritePaths", writable.map { dash + $0 }))
        }
        self.lines = lines + Self.logLines(member)
        self.parents = kept.filter { path in !kept.contains { path.hasPrefix($0 + "/") } }.map(
            Files.parent(of:)
        )
        let paths =
            kept + [directory, cluster.executable(of: member)]
            + Self.paths(toldTo: member, of: cluster)
        let isInHome = Self.anyLies(paths, in: ["/home", "/root", "/run/user"])
        self.hardening = Self.fence(
            seesHomes: member.isLocal || isInHome,
            seesTemporary: Self.anyLies(paths, in: ["/tmp", "/var/tmp"]),
            // Homes are closed to everybody but their owner, and to a root without capabilities.
            entersHomes: isInHome && cluster.links == .direct && cluster.systemd.user == nil
        )
    }

    /// The directory that a member's process starts in.
    static func directory(of member: ResolvedMember, in cluster: ResolvedCluster) -> String {
        let lab = cluster.stateDirectory
        let isInLab = member.isLocal && "\(member.dataDirectory)/".hasPrefix("\(lab)/")
        return isInLab ? lab : member.dataDirectory
    }

    /// The directory in which a member must be able to write for its log; nil when that is with the data.
    ///
    /// etcd makes its log beside the place it is for, and moves it there.
    private static func logPlace(_ member: ResolvedMember, _ cluster: ResolvedCluster) -> String? {
        let log = member.setting("wal-dir")
        return cluster.store(of: member).kind.has(.renamesWALDirectory)
            ? log.map(Files.parent(of:)) : log
    }

    /// What keeps the store's own account from making its log, on hosts as they are installed; nil when
    /// nothing does.
    static func obstacle(to member: ResolvedMember, of cluster: ResolvedCluster) -> String? {
        let rootsOwn = [
            "/", "/home", "/media", "/mnt", "/opt", "/srv", "/var", "/var/lib", "/var/log",
            "/var/opt",
        ]
        guard cluster.store(of: member).kind.has(.renamesWALDirectory),
            let user = cluster.systemd.user,
            user != "root",
            let place = Self.logPlace(member, cluster), rootsOwn.contains(place)
        else { return nil }
        return
            "\(member.name): etcd creates its WAL directory in \(place), which \(user)"
            + " cannot write to; set wal-dir to a path one directory deeper"
    }

    private static func list(_ key: String, _ items: [String]) -> String {
        "\(key)=" + items.map(UnitText.listItem).joined(separator: " ")
    }

    /// systemd makes these, with the right owner, before the process starts.
    private static func stateLines(_ paths: [String]) -> [String] {
        guard !paths.isEmpty else { return [] }
        let names = paths.map { String($0.dropFirst(Self.systemState.count)) }
        return [Self.list("StateDirectory", names), "StateDirectoryMode=0700"]
    }

    /// Makes what is missing, outside the fence (which is what the plus sign means), and leaves what
    /// is there as it is.
    private static func making(_ paths: [String], for settings: SystemdSettings) -> String {
        let owner = settings.user.map { " -o \($0)" } ?? ""
        let group = settings.group.map { " -g \($0)" } ?? ""
        let make = #"test -d "$$d" || install -d -m 0700\#(owner)\#(group) "$$d" || exit"#
        let words = paths.map(UnitText.commandWord).joined(separator: " ")
        return "ExecStartPre=+/bin/sh -c 'for d; do \(make); done' sh \(words)"
    }

    /// Gives the member its directories of system state, as systemd would, or a disk at its data directory.
    private static func owning(
        _ state: [String],
        of member: ResolvedMember,
        for settings: SystemdSettings
    ) -> [String] {
        // Root needs to own them only if it lacks its capabilities.
        guard let user = settings.user ?? (settings.isHardened ? "root" : nil) else { return [] }
        let owner = "\(user):\(settings.group ?? "")"
        var lines = state.map { path in
            "ExecStartPre=+/usr/bin/find \(UnitText.commandWord(path + "/")) -maxdepth 0 -not -user \(user)"
                + " -exec chown -R \(owner) {} +"
        }
        if settings.user != nil, !state.contains(member.dataDirectory) {
            let script = #"! findmnt -N $$PPID -M "$$1" >/dev/null || chown \#(owner) "$$1""#
            let directory = UnitText.commandWord(member.dataDirectory)
            lines.append("ExecStartPre=+/bin/sh -c '\(script)' sh \(directory)")
        }
        return lines
    }

    /// Gives the member its key of `tls: auto`, which an earlier process may have needed until now.
    private static func owningKey(
        of member: ResolvedMember,
        in cluster: ResolvedCluster
    ) -> [String] {
        guard cluster.tls != nil, !member.isLocal else { return [] }
        let key = cluster.path(ofSecret: ClusterSecrets(cluster).pair(of: member).key, for: member)
        return [
            "ExecStartPre=-+/bin/chown \(cluster.systemd.owner ?? "root") \(UnitText.commandWord(key))"
        ]
    }

    /// The directories of log files; one that is missing is the store's to complain about.
    private static func logLines(_ member: ResolvedMember) -> [String] {
        let outputs = member.setting("log-outputs") ?? ""
        let files = outputs.split(separator: ",").map(String.init).filter { path in
            path.first == "/" && !path.hasPrefix("/dev/")
        }
        let directories = files.map { "-" + Files.parent(of: $0) }
        return files.isEmpty ? [] : [Self.list("ReadWritePaths", directories)]
    }

    private static func paths(
        toldTo member: ResolvedMember,
        of cluster: ResolvedCluster
    ) -> [String] {
        let flags = cluster.securityFlags(of: member) + member.extraFlags
        let values = flags.map(\.value) + member.environment.map(\.value)
        let paths: [Substring] = values.flatMap { $0.split(separator: ",") }
        return paths.filter { $0.first == "/" }
            .map(String.init)
    }

    private static func anyLies(_ paths: [String], in places: [String]) -> Bool {
        paths.contains { path in places.contains { path == $0 || path.hasPrefix($0 + "/") } }
    }

    private static func fence(
        seesHomes: Bool,
        seesTemporary: Bool,
        entersHomes: Bool
    ) -> [String] {
        [
            "NoNewPrivileges=yes",
            "ProtectSystem=strict",
            seesHomes ? "ProtectHome=read-only" : "ProtectHome=yes",
            seesTemporary ? "PrivateTmp=no" : "PrivateTmp=yes",
            "PrivateDevices=yes",
            "ProtectClock=yes",
            "ProtectControlGroups=yes",
            "ProtectHostname=yes",
            "ProtectKernelLogs=yes",
            "ProtectKernelModules=yes",
            "ProtectKernelTunables=yes",
            "RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX",
            "RestrictNamespaces=yes",
            "RestrictRealtime=yes",
            "RestrictSUIDSGID=yes",
            "LockPersonality=yes",
            "MemoryDenyWriteExecute=yes",
            "SystemCallArchitectures=native",
            "CapabilityBoundingSet=" + (entersHomes ? "CAP_DAC_OVERRIDE" : ""),
            "UMask=0077",
        ]
    }
}
