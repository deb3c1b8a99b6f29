import Platform
import TestSupport
import Testing

/// The packaged unit under a real systemd and journald, in namespaces of their own.
@Suite(.serialized) struct PackagedUnitTests {
    /// Installs the files and defines the scripts' functions.
    private static let prelude = #"""
        set -eEu -o pipefail
        cp "$1"/* /srv
        PATH=/srv:$PATH
        cd /run/systemd/system
        cp /srv/ternd@.service .
        mkdir -p ternd@.service.d
        printf '[Service]\nUser=nobody\nGroup=nogroup\nRestartSec=0\n' >ternd@.service.d/test.conf
        systemctl daemon-reload

        show() { systemctl show --value -p "$2" "ternd@$1"; }
        has() { [[ $(show "$1" "$2") =~ $3 ]]; }
        journal() { journalctl -q -o cat "$@"; }
        # With -q, grep would end early, and the journal with SIGPIPE.
        logged() { local pattern=$1; shift; journal "$@" | grep -E "$pattern" >/dev/null; }
        await() { for _ in $(seq 600); do "$@" && return; sleep 0.1; done; echo "never: $*"; false; }
        trap 'echo "failed: $BASH_COMMAND"; systemctl status -n0 "ternd@*"; journal -n 40' ERR

        """#

    /// Fills in a template of the package, as `packaging/tool/tree.py` does.
    private static func render(_ template: String, _ values: [String: String]) throws -> String {
        let text = try Files.readText("\(BuiltTool.repository())/packaging/\(template)")
        return values.reduce(text) { $0.replacing("{\($1.key)}", with: $1.value) }
    }

    private static func writeUnit(into directory: String) throws {
        let values = [
            "description": "member %i", "name": "%i", "optional": "-", "settings": "/srv/ternd-%i",
            "program": "/srv/ternd",
        ]
        let unit = try Self.render("systemd/ternd.service.template", values)
        try Files.writeAtomically(unit.utf8, to: "\(directory)/ternd@.service")
    }

    /// Runs a script beside systemd.
    ///
    /// n1 to n3 form a cluster; any other instance is alone.
    private func run(_ script: String) async throws {
        let scratch = try TemporaryDirectory()
        try Self.writeUnit(into: scratch.path)
        for number in ["1", "2", "3"] {
            let settings = try Self.render("default/ternd-member.template", ["number": number])
            try Files.writeAtomically(settings.utf8, to: "\(scratch.path)/ternd-n\(number)")
        }
        for name in ["ternd", "ternctl"] {
            let program = try Files.read(BuiltTool.path(name))
            try Files.writeAtomically(program, to: "\(scratch.path)/\(name)", mode: 0o755)
        }
        let result = try await BuiltTool.run(
            "\(BuiltTool.repository())/scripts/with-systemd",
            ["bash", "-c", Self.prelude + script, "bash", scratch.path],
            limit: .seconds(240)
        )
        withExtendedLifetime(scratch) {}
        if result.status == 77 { try Test.cancel("needs a private systemd: \(result.errors)") }
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    @Test func `its exposure is at most 2.5`() async throws {
        guard let analyze = Executables.find("systemd-analyze") else {
            try Test.cancel("needs a private systemd")
        }
        let scratch = try TemporaryDirectory()
        try Self.writeUnit(into: scratch.path)
        let result = try await BuiltTool.run(
            analyze,
            ["security", "--offline=true", "--threshold=25", "\(scratch.path)/ternd@.service"]
        )
        withExtendedLifetime(scratch) {}
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }

    @Test func `a host boots without quorum, and the journal shows the election that follows`()
        async throws
    {
        try await self.run(
            #"""
            cp /lib/systemd/system/multi-user.target .
            mkdir -p multi-user.target.wants
            ln -s ../ternd@.service multi-user.target.wants/ternd@n1.service
            systemctl daemon-reload
            timeout 30 systemctl start multi-user.target
            await has n1 StatusText '^pre-candidate, term 1, revision 1, waiting for a leader$'
            has n1 ActiveState '^activating$'

            timeout 60 systemctl start ternd@n1 ternd@n2
            ternctl --endpoints 127.0.0.1:12379 --command-timeout 60s put key value
            settled() {
                read -r leader follower < <(has n1 StatusText ^leader && echo n1 n2 || echo n2 n1)
                [[ $(show $leader StatusText) =~ ^leader,\ term\ ([0-9]+),\ revision\ 2,\ serving ]] || return
                term=${BASH_REMATCH[1]}
                has $follower StatusText "^follower of $leader, term $term, revision 2, serving http"
            }
            await settled

            ids=$(journal -u ternd@$leader | grep '"starting local member"')
            id=$(grep -oP '"local-member-id":"\K\w+' <<<"$ids")
            cluster=$(grep -oP '"cluster-id":"\K\w+' <<<"$ids")
            named="-member-id\":\"$id\",\"[a-z]+-member-name\":\"$leader\""
            await logged '^\{"level":"info",.*"msg":"starting pre-vote".*\}$' -t ternd@$leader
            await logged "\"won election\".*\"granted-by\":.*\"$follower \(" TERN_MEMBER=$leader \
                TERN_MEMBER_ID=$id TERN_CLUSTER_ID=$cluster TERN_TERM=$term PRIORITY=6
            await logged "\"granted vote\".*\"candidate$named,\"reason\":" -u ternd@$follower
            await logged "\"raft.node: .* leader .*\"leader$named" TERN_MEMBER=$follower TERN_TERM=$term

            timeout 60 systemctl start shutdown.target
            for member in n1 n2; do
                has $member ActiveState '^inactive$'
                await logged '"msg":"closed etcd server"' -u ternd@$member
            done
            """#
        )
    }

    @Test func `it works in its sandbox while the journal is stopped`() async throws {
        try await self.run(
            #"""
            systemctl kill -s STOP systemd-journald
            timeout 60 systemctl start ternd@alone
            export ETCDCTL_COMMAND_TIMEOUT=60s
            ternctl put key value
            ternctl compact 2
            ternctl defrag
            ternctl snapshot save /srv/backup
            systemctl kill -s CONT systemd-journald
            await logged '"finished defragmenting directory"' TERN_MEMBER=alone
            """#
        )
    }

    @Test func `the watchdog restarts a frozen member, and one whose event loop alone is stuck`()
        async throws
    {
        try await self.run(
            #"""
            has alone WatchdogSignal '^9$'
            grep -q ^WatchdogSec= ternd@.service
            printf '[Service]\nWatchdogSec=3s\nEnvironment=ETCD_CLIENT_THREADS=2\n' >ternd@.service.d/watchdog.conf
            systemctl daemon-reload
            timeout 60 systemctl start ternd@alone
            ternctl --command-timeout 60s put key value
            pinged() { [ "$(show alone WatchdogTimestampMonotonic)" -gt "$1" ]; }
            for _ in 1 2; do await pinged "$(show alone WatchdogTimestampMonotonic)"; done
            has alone NRestarts '^0$'

            kill -STOP "$(show alone MainPID)"
            await has alone NRestarts '^1$'
            await has alone ActiveState '^active$'
            [ "$(ternctl --command-timeout 60s get key --print-value-only)" = value ]

            fired() { has alone Result '^watchdog$' || has alone NRestarts "^$restarts$"; }
            restarts=1
            for thread in consensus client-1; do
                restarts=$((restarts + 1))
                # Another thread may end while grep reads the names.
                named=$(grep -lx $thread /proc/"$(show alone MainPID)"/task/*/comm) || [ -n "$named" ]
                loop=$(cut -d/ -f5 <<<"$named" | sort -n | sed -n 1p)
                strace -qqo/dev/null -p"$loop" -etrace=/epoll -einject=/epoll:delay_enter=600s &
                # strace delays the end of the killed thread too.
                await fired
                kill -KILL $! || true
                await has alone NRestarts "^$restarts$"
                await has alone ActiveState '^active$'
            done
            """#
        )
    }
}
