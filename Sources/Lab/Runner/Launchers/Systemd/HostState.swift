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
        /// The arguments of its process; nil unless that is older than the file.
        var runningArguments: [String]? { self.values["argument"] }
        var hasProcess: Bool { self["MainPID"] ?? "0" != "0" }
    }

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
        let cluster = installer.cluster
        let functions = """
            lines() { [ ! -f "$2" ] || awk -v key="$1" '{ print key "=" $0 }' "$2"; }
            value() { printf '%s\\n' "$properties" | sed -n "s/^$1=//p"; }
            unit() {
                echo "unit=$1"
                properties=$(TZ=UTC systemctl $manager show "$1" -p ActiveState,SubState,Result,MainPID \\
                    -p InvocationID,UnitFileState,NeedDaemonReload,ActiveEnterTimestamp,ExecMainStartTimestamp)
                printf '%s\\n' "$properties"
                lines file "$2"
                lines started \(ShellWord.quoted(installer.startedFilesDirectory))/"$(value InvocationID)"
            }
            member() {
                process=/proc/$(value MainPID)
                if [ ! -e "$2" ] || [ -z "$(ls -A "$2/" 2>&1)" ]; then
                    ls -l "$process/fd" 2>/dev/null | grep -q '[.]wal$' || echo empty=yes
                fi
                start=$(date -d "$(value ExecMainStartTimestamp)" +%s 2>/dev/null || echo 0)
                if [ "$process/exe" -ef "$1" ] && [ "$(stat -c %Y "$3" 2>/dev/null || echo 0)" -gt "$start" ]; then
                    tr '\\0' '\\n' <"$process/cmdline" | sed '1d; s/^/argument=/' || true
                fi
                [ -e "$process/exe" ] && [ ! "$process/exe" -ef "$1" ] || return 0
                if ! next=$("$1" --version 2>&1); then echo "broken=$1"
                elif [ "$("$process/exe" --version 2>&1)" != "$next" ]; then
                    echo "replaced=$("$process/exe" --version 2>&1 | sed -n '1s/.* //p')"
                fi
            }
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
            commands.append(["unit", unit, installer.path(of: unit)])
            if unit == cluster.backupTimerName {
                commands.append([
                    "backups", cluster.latestBackupPath, cluster.backupMetricsPath,
                    cluster.backupSeriesPath,
                ])
            }
            if cluster.hasBuiltInStore,
                let member = installer.members.first(where: { cluster.unitName(of: $0) == unit })
            {
                commands.append([
                    "member", cluster.executable(of: member),
                    cluster.effectiveWALDirectory(of: member), installer.path(of: unit),
                ])
            }
        }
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
