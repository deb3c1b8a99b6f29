import Glibc
import Platform
import TestSupport
import Testing

/// Real systemd managers, journals and ssh hosts in namespaces of their own, for a shell script.
enum TestBed: String, CaseIterable {
    case system = "systemd"
    case user = "systemd-user"
    /// host1 to host3, and the machine that controls them.
    case hosts
    /// No manager: only an ordinary user with an empty home directory.
    case unprivileged

    private static let prelude = #"""
        set -eEu -o pipefail
        export PATH=$1/bin:$PATH TERN_ETCD=$1/bin/etcd XDG_STATE_HOME=$HOME/state
        manager=$2 kept=$1/kept
        cd
        trap 'echo "failed in line $LINENO: $BASH_COMMAND"; cat out' ERR
        # exits STATUS ARGUMENT...: runs tern; `shows` then searches its output.
        exits() {
            local status=0
            tern "${@:2}" >out 2>&1 || status=$?
            if [ "$1 ${2:-} $status" = '0 run 2' ]; then end_as_inconclusive; fi
            [ $status = "$1" ]
        }
        # The home directory ends with the test bed, and LateRun needs the verdicts.
        end_as_inconclusive() {
            cat out
            find . \( -name history.jsonl -o -name verdict.json \) -exec cp --parents {} "$kept" \;
            exit 2
        }
        shows() { grep -qE -e "$1" out; }
        await() { local end=$((SECONDS + 90)); while ((SECONDS < end)); do "$@" && return; sleep 0.1; done; echo "never: $*"; false; }
        supervisor() { tern ps | sed -n 's/.*supervisor pid //p'; }
        # experiment DURATION STEP...
        experiment() {
            printf 'apiVersion: tern/v1\nkind: Experiment\ncluster: three\nrate: 20\nclients: 3\ncanary: false\nseed: 1\n'
            printf 'duration: %s\nexpectations: {linearizable: true, lostAcks: 0}\nschedule:\n' "$1"
            printf '  - %s\n' "${@:2}"
        }
        cluster() { printf 'apiVersion: tern/v1\nkind: Cluster\nname: lab\n'; printf '%s\n' "$@"; }
        hosts() {
            cluster 'systemd: {user: etcd}' "$@" members:
            for n in 1 2 3; do echo "  - {name: n$n, host: host$n, address: 10.77.0.$n${more:-}}"; done
        }
        # remains: the lab's units, unit files and leases on this machine.
        remains='systemctl '$manager' list-units --plain --no-legend "tern-*" || echo failed
            ls -d {${XDG_RUNTIME_DIR:-/run},/etc}/{tern-*,systemd/*/tern-*} 2>/dev/null; true'
        clean() { [ -z "$(bash -c "$remains")" ]; }
        on_host() { ssh "$1" "bash -c '$2'; true" || echo "$1 is unreachable"; }
        on_hosts() { for n in 1 2 3; do on_host "host$n" "$1" & done; wait; }
        no_rules() { [ -z "$(on_hosts 'nft list tables || echo failed')" ]; }
        hosts_clean() { [ -z "$(on_hosts "nft list tables || echo failed; ls -d /var/lib/tern-lab 2>/dev/null; $remains")" ]; }

        """#

    /// The words that run a command in this test bed.
    private func entry(keeping path: String) -> [String] {
        guard self != .unprivileged else {
            let nobody = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"]
            return (geteuid() == 0 ? nobody : []) + ["env", "HOME=\(path)/home"]
        }
        let script = self == .hosts ? "with-hosts" : "with-systemd"
        return ["\(BuiltTool.repository())/scripts/\(script)", "--keep", path]
            + (self == .user ? ["--user"] : [])
    }

    /// Expects a script to succeed, with the built programs and etcd in its PATH.
    ///
    /// It can also reach the directory `shared`.
    func run(
        _ script: String,
        sharing shared: String? = nil,
        sourceLocation: SourceLocation = #_sourceLocation
    ) async throws {
        let scratch = try TemporaryDirectory()
        let programs = try ["tern", "ternd", "ternctl"].map(BuiltTool.path) + [ToolLookup.etcd()]
        // The programs are linked or copied, because an unprivileged user may not reach the originals.
        let install = """
            cd "$1"; mkdir bin; shift
            for program; do ln -L "$program" bin 2>/dev/null || cp "$program" bin; done
            mkdir -m 777 home kept; chmod a+rx .
            """
        let installed = try await BuiltTool.run(
            "/bin/sh",
            ["-ec", install, "sh", scratch.path] + programs
        )
        try #require(installed.status == 0, "\(installed.errors)")
        let entry = self.entry(keeping: scratch.path) + (shared.map { ["--keep", $0] } ?? [])
        let result = try await BuiltTool.run(
            entry[0],
            Array(entry.dropFirst())
                + ["bash", "-c", Self.prelude + script, "bash", scratch.path]
                + [self == .user ? "--user" : "--system"],
            directory: scratch.path,
            limit: .seconds(600)
        )
        withExtendedLifetime(scratch) {}
        if result.status == 77 { try Test.cancel("needs a private systemd: \(result.errors)") }
        #expect(
            result.status == 0,
            "\(result.output)\(result.errors)",
            sourceLocation: sourceLocation
        )
    }
}
