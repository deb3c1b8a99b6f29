import ClusterModel
import Clusters

/// What systemd and the disk of one host say about a cluster's units.
struct HostState: Sendable {
    struct Unit: Sendable {
        /// The properties of `systemctl show`, and those that the script adds in lower case.
        fileprivate var values: [String: [String]] = [:]

        subscript(key: String) -> String? { self.values[key]?.first }

        /// The lines of its file; nil if it has none.
        var file: [String]? { self.values["file"] }
        /// The lines of the file with which its process started.
        var startedFile: [String]? { self.values["started"] ?? self.file }
        /// The lines of the file with its variables.
        var variables: [String] { self.values["variable"] ?? [] }
        /// The same for its process.
        var startedVariables: [String] {
            self.values["started"] == nil ? self.variables : self.values["startedVariable"] ?? []
        }
        /// The arguments of its process; nil unless that is older than the file.
        var runningArguments: [String]? { self.values["argument"] }
        /// The certificates in a file; nil if it has none.
        var certificates: [String]? { self.values["certificate"] }

        /// The store that a program's `--version` names under a key; nil if it was not asked, or is no store.
        func store(_ key: String, at path: String) -> MemberStore? {
            self.values[key].flatMap {
                try? MemberStore(
                    binary: path,
                    kind: nil,
                    versionOutput: $0.joined(separator: "\n") + "\n"
                )
            }
        }

        var hasProcess: Bool { self["MainPID"] ?? "0" != "0" }
        /// Whether an operator has stopped it, and nobody has started it since.
        var wasStopped: Bool {
            ["inactive", "failed"].contains(self["ActiveState"]) && self["stopped"] != nil
                && self["stopped"] == self[UnitInstaller.stopTimeProperty]
        }
    }

    /// Also the record and the certificates, by their paths.
    private var units: [String: Unit] = [:]

    subscript(unit: String) -> Unit { self.units[unit] ?? Unit() }

    /// Reads the state with one command, which changes nothing.
    init(of installer: UnitInstaller, within limit: Duration) async throws {
        let output = try await installer.shell.run(
            Self.script(for: installer),
            for: "reading the units",
            within: limit
        )
        var unit = ""
        for line in output.split(separator: "\n") {
            guard let equals = line.firstIndex(of: "=") else { continue }
            let (key, value) = (String(line[..<equals]), String(line[equals...].dropFirst()))
            if key == "unit" {
                unit = value
            } else {
                self.units[unit, default: Unit()].values[key, default: []].append(value)
            }
        }
    }

    private static func script(for installer: UnitInstaller) -> String {
        let (cluster, record) = (installer.cluster, installer.recordHost)
        let functions = """
            lines() { [ ! -f "$2" ] || awk -v key="$1" '{ print key "=" $0 }' "$2"; }
            value() { printf '%s\\n' "$properties" | sed -n "s/^$1=//p"; }
            unit() {
                echo "unit=$1"
                properties=$(TZ=UTC systemctl $manager show "$1" -p ActiveState,SubState,Result,MainPID \\
                    -p InvocationID,UnitFileState,NeedDaemonReload,ActiveEnterTimestamp,ExecMainStartTimestamp \\
                    -p \(UnitInstaller.stopTimeProperty))
                printf '%s\\n' "$properties"
                lines file "$2"
                lines variable "$3"
                systemctl $manager cat "$1" 2>/dev/null | awk '
                    /^# \\/.*[.]d\\/[^\\/]*[.]conf$/ { file = substr($0, 3) }
                    file && /^[ \\t]*ExecStart[ \\t]*=/ { print "override=" file }'
                started=\(ShellWord.quoted(installer.startedFilesDirectory))/$(value InvocationID)
                lines started "$started"
                lines startedVariable "$started.env"
                lines stopped \(ShellWord.quoted(installer.stopsDirectory))/"$1"
            }
            \(DataMark.presenceTest.joined(separator: " "))
            version() { printf '%s\\n' "$2" | sed "s/^/$1=/"; }
            member() {
                program=$1 file=$2 process=/proc/$(value MainPID)
                shift 2
                [ ! -e "$1" ] || echo marked=yes
                has_data "$@" || ls -l "$process/fd" 2>/dev/null | grep -q '[.]wal$' || echo empty=yes
                start=$(date -d "$(value ExecMainStartTimestamp)" +%s 2>/dev/null || echo 0)
                if [ "$process/exe" -ef "$program" ]; then
                    [ "$(stat -c %Y "$file" 2>/dev/null || echo 0)" -gt "$start" ] || return 0
                    tr '\\0' '\\n' <"$process/cmdline" | sed '1d; s/^/argument=/' || true
                elif ! next=$("$program" --version 2>&1); then
                    [ ! -e "$process/exe" ] || echo "broken=$program"
                elif [ ! -e "$process/exe" ]; then version next "$next"
                elif running=$("$process/exe" --version 2>&1 || true); [ "$running" != "$next" ]; then
                    version next "$next"; version running "$running"
                fi
            }
            secret() {
                echo "unit=$1"
                [ -s "$1" ] || { echo missing=yes; return; }
                # The file may also hold a key.
                sed -n '/^-----BEGIN CERTIFICATE/,/^-----END CERTIFICATE/s/^/certificate=/p' "$1" || true
            }
            echo \(ShellWord.quoted("unit=" + record.path))
            echo "record=$(\(record.printing))"
            lock=\(ShellWord.quoted(record.lockPath))
            if [ -e "$lock" ]; then (\(record.excluding); flock -n 8 || echo "holder=$(cat <&8)") 8<"$lock" || true; fi
            backups() {
                now=$(date +%s) start=$(value ActiveEnterTimestamp)
                # The backups may be on a mount that hangs.
                if saved=$(timeout -s KILL 5 stat -L -c %Y "$1" 2>/dev/null); then echo "age=$((now - saved))"
                elif [ "$(value ActiveState)" = active ]; then echo "age=$((now - $(date -d "$start" +%s)))"
                fi
                # The metrics of a series that has ended are out of date.
                if timeout -s KILL 5 test -e "$3"; then lines metrics "$2"; fi
            }
            """
        var commands: [[String]] = []
        for unit in installer.wantedUnits + installer.unwantedUnits {
            commands.append([
                "unit", unit, installer.path(of: unit), installer.variablesPath(of: unit),
            ])
            if unit == cluster.backupTimerName {
                commands.append([
                    "backups", cluster.latestBackupPath, cluster.backupMetricsPath,
                    cluster.backupSeriesPath,
                ])
            }
            if let member = installer.members.first(where: { cluster.unitName(of: $0) == unit }),
                let mark = installer.markArguments(of: member)
            {
                commands.append(
                    ["member", cluster.executable(of: member), installer.path(of: unit)] + mark
                )
            }
        }
        let certificates = installer.members.map(cluster.certificateFiles(of:))
        let secrets = installer.secretPaths + certificates.flatMap { $0.own + $0.trusted }
        commands += Set(secrets).sorted().map { ["secret", $0] }
        return ([functions] + commands.map { ShellWord.line($0) }).joined(separator: "\n")
    }

    func backups(of cluster: ResolvedCluster) -> BackupHealth {
        let timer = self[cluster.backupTimerName]
        var health = BackupHealth(metrics: timer.values["metrics"] ?? [])
        health.isTimerRunning = ["waiting", "running"].contains(timer["SubState"] ?? "")
        health.hasFailed = self[cluster.backupServiceName]["Result"] ?? "success" != "success"
        health.age = timer["age"].flatMap { Int($0) }.map { .seconds($0) }
        return health
    }
}
