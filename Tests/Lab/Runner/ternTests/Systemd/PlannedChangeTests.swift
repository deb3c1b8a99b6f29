import TestSupport
import Testing

/// Dry runs, changes that reach one member first, and the units of installed members.
@Suite(.serialized) struct PlannedChangeTests {
    /// `state` prints all that a look must not change.
    private static let helpers = #"""
        units=/etc/systemd/system
        file() { cluster 'members: 3' "store: {kind: tern, $1}" "${@:2}" >lab.yaml; }
        pids() { systemctl show --value -p MainPID tern-lab-n{1,2,3} | grep .; }
        state() { pids; cat $units/tern-lab* /etc/tern-lab/lab/* 2>/dev/null | cksum || true; pgrep -x tern || true; }
        leave() { kill "$(supervisor)"; gone() { ! pgrep -x tern >/dev/null; }; await gone; }

        """#

    @Test func `a dry run prints the steps, and a look leaves no process`() async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                file ''
                exits 0 units install lab.yaml --dry-run
                shows 'write tern-lab-n1.service'
                shows 'start n1, n2, n3$'
                clean
                [ ! -e state/tern/clusters/lab ]
                exits 0 units install lab.yaml
                exits 0 backup saved.db --yes
                head -c -32 saved.db >member.db
                exits 64 backup member.db --yes
                shows 'is not a backup'
                exits 0 stop n3
                cluster 'store: {kind: tern}' 'members: [{name: n1, dataDirectory: /srv/new}, {name: n2}, {name: n3}]' >moved.yaml
                exits 64 units install moved.yaml --dry-run
                shows 'run tern up lab, then tern stop n1'
                leave
                state >before

                tern status >/dev/null &
                exits 0 status
                wait $!
                exits 0 up lab --dry-run
                shows '1. start n3$'
                exits 3 restart n1 --dry-run
                shows 'only 1 of 3 voters would serve'
                exits 3 replace n1 --dry-run
                shows 'would lose its quorum'
                exits 0 stop n1 --dry-run
                shows 'stop n1, which leaves no quorum'
                exits 0 replace n3 --dry-run
                shows 'remove n3 from the cluster, and add it again'
                exits 0 restore saved.db --dry-run
                shows 'new cluster from the backup'
                exits 3 force-new-cluster n1 --dry-run
                exits 0 down lab -v --dry-run
                shows 'delete the data of n2'
                exits 0 units uninstall lab --dry-run
                shows '2. stop n[12]$'
                state | diff before -

                exits 0 start n3
                leader=$(tern status -o json | sed -n 's/^  "leader" : "\(.*\)",/\1/p')
                leave
                state >before
                file 'flags: {snapshot-count: 7}'
                exits 0 units install lab.yaml --dry-run
                shows "3. restart $leader with its new settings"
                state | diff before -
                """#
        )
    }

    @Test(arguments: ["status", "stop n3"])
    func `a command goes on if a status ends the supervisor that it started`(
        command: String
    ) async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                file ''
                exits 0 units install lab.yaml
                leave
                tern \#(command) &
                slow=$!
                # It is paused before it logs in, or on a busy machine a little later.
                for _ in {1..500}; do if pgrep -P $slow -f supervise; then break; fi; done
                pkill -STOP -P $$ -x tern || true
                exits 0 status
                pkill -CONT -P $$ -x tern || true
                wait $slow
                """#
        )
    }

    @Test(arguments: ["status", "heal"])
    func `a command goes on if its supervisor is ended during the login`(
        command: String
    ) async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                file ''
                exits 0 units install lab.yaml
                leave
                # A new supervisor delays logins for 3 s while it waits for the answer of a paused member.
                systemctl kill -s STOP tern-lab-n3
                SECONDS=0
                tern \#(command) >out 2>&1 &
                began() { [ -e state/tern/clusters/lab/supervisor.json ] || [ ! -e /proc/$! ]; }
                await began
                sleep 0.2
                pkill -P $! -x tern || true
                elapsed=$SECONDS
                # On a busy machine the login may have been over.
                wait $! || [ $elapsed -ge 2 ]
                """#
        )
    }

    @Test func `a status starts no supervisor for a cluster that is uninstalled meanwhile`()
        async throws
    {
        try await TestBed.system.run(
            Self.helpers + #"""
                file ''
                exits 0 units install lab.yaml
                leave
                # The status waits for this lock before it starts a supervisor.
                exec {lock}<state/tern/clusters/lab/supervisor.lock
                flock $lock
                tern status {lock}<&- >late 2>&1 &
                sleep 1
                kill -STOP $!
                flock --unlock $lock
                exits 0 units uninstall lab
                kill -CONT $!
                status=0
                wait $! || status=$?
                [ $status != 0 ]
                [ -z "$(pgrep -x tern || true)" ]
                """#
        )
    }

    @Test(arguments: [
        "restart n1", "upgrade n1 --store tern --binary /srv/patched --yes", "replace n1 --yes",
    ])
    func `no change stops a member that the quorum needs`(change: String) async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                file ''
                exits 0 units install lab.yaml
                cp "$(command -v ternd)" /srv/patched
                exits 0 stop n3
                pids >before
                exits 3 \#(change)
                shows 'of 3 voters'
                pids | diff before -
                """#
        )
    }

    @Test func `the last member with data is not removed`() async throws {
        try await TestBed.hosts.run(
            #"""
            # etcd exits if a directory is missing when it purges old files, every 30 s. A limit of 0 turns that off.
            hosts "store: {binary: $TERN_ETCD, flags: {max-snapshots: 0, max-wals: 0}}" >lab.yaml
            exits 0 units install lab.yaml
            for n in 2 3; do ssh host$n rm -r /var/lib/etcd/member; done
            exits 3 remove n1 --yes
            shows 'run tern replace n2'
            exits 0 replace n2 --yes
            exits 0 replace n3 --yes
            await exits 0 status --check
            """#
        )
    }

    @Test func `new peer ports stop no member that the quorum needs`() async throws {
        try await TestBed.hosts.run(
            #"""
            hosts "store: {binary: $TERN_ETCD}" >lab.yaml
            exits 0 units install lab.yaml
            exits 0 stop n3
            on_hosts 'pgrep -x etcd' | sort >before
            sed -i 's/host: host1,/& ports: {peer: 2480},/' lab.yaml
            exits 64 units install lab.yaml
            shows 'rebuild the cluster'
            on_hosts 'pgrep -x etcd' | sort | diff before -
            """#
        )
    }

    @Test func `a takeover stops no member that the quorum needs`() async throws {
        try await TestBed.system.run(
            #"""
            # The first member that has moved goes down when the second is stopped.
            printf '#!/bin/sh\nsystemctl stop "tern-lab-n*"\n' >/srv/accident
            chmod +x /srv/accident
            url=http://127.0.0.1 port=23790 members=
            for n in 1 2 3; do
                cat >/etc/systemd/system/old$n.service <<UNIT
            [Service]
            Type=notify
            ExecStart=$TERN_ETCD --name n$n --data-dir /var/lib/old$n \
                --initial-cluster n1=$url:$((port + 11)),n2=$url:$((port + 12)),n3=$url:$((port + 13)) \
                --listen-client-urls $url:$((port + n)) --advertise-client-urls $url:$((port + n)) \
                --listen-peer-urls $url:$((port + 10 + n)) --initial-advertise-peer-urls $url:$((port + 10 + n))
            ExecStopPost=/srv/accident
            UNIT
                members+="{name: n$n, unit: old$n, ports: {client: $((port + n)), peer: $((port + 10 + n))}}, "
            done
            systemctl daemon-reload
            systemctl start old{1,2,3}
            cluster "members: [${members%, }]" >lab.yaml
            exits 3 units install lab.yaml --take-over --yes
            shows 'only 1 of 3 voters would serve'
            [ "$(systemctl is-active old{1,2,3} | grep -c ^active)" = 1 ]
            """#
        )
    }

    @Test func `a new member gets no port that is in use`() async throws {
        try await TestBed.hosts.run(
            #"""
            hosts "store: {binary: $TERN_ETCD, flags: {listen-metrics-urls: 'http://0.0.0.0:2381'}}" >lab.yaml
            exits 0 units install lab.yaml
            ssh host1 "systemd-run -u other $TERN_ETCD --data-dir /srv/other --listen-peer-urls http://127.0.0.1:2390 \
                --listen-client-urls http://10.77.0.1:2382 --advertise-client-urls http://10.77.0.1:2382"
            await ternctl --endpoints 10.77.0.1:2382 endpoint health
            exits 64 add n4 --yes
            shows 'port 2382 on host1 is in use'
            ssh host1 systemctl stop other
            exits 0 add n4 --yes
            shows 'host1 has 2 of 4 voters'
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `settings that raise an alarm are taken back, also for the next start`() async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                file ''
                exits 0 units install lab.yaml
                client() { tern exec -c lab -- ternctl "$@"; }
                head -c 1000000 /dev/zero | tr '\0' x | client put big
                # Each of these commands starts a supervisor if there is none.
                while [ ! -e enough ]; do client put key value || true; done >/dev/null 2>&1 &
                file 'flags: {quota-backend-bytes: 500000}'
                # The first installation is refused after it has written the record.
                await client member add n9 --peer-urls http://127.0.0.1:9
                exits 3 units install lab.yaml
                $(tr -s ' \n' ' ' <out | grep -oE 'tern exec -c lab -- ternctl member remove [0-9a-f]+' | head -n 1)
                exits 3 units install lab.yaml
                shows 'the alarm NOSPACE was raised|would refuse all writes'
                touch enough
                wait $!
                client alarm disarm
                # Without a write, no alarm is raised.
                exits 3 units install lab.yaml
                shows 'would refuse all writes'
                exits 0 down lab
                exits 0 up lab
                if grep quota $units/tern-lab-n*; then false; fi
                client put key value
                """#
        )
    }

    @Test func `a member that fails on a new program returns to its former one`() async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                file ''
                exits 0 units install lab.yaml
                cp "$(command -v ternd)" /srv/patched

                # It passes the checks, and fails on a member's data.
                printf '#!/bin/sh\n[ -z "$NOTIFY_SOCKET" ] || exit 1\nexec /srv/patched "$@"\n' >/srv/broken
                chmod +x /srv/broken
                exits 3 upgrade @all --store tern --binary /srv/broken --yes
                shows 'exits with .*serves on .*ternd again'
                if grep broken $units/tern-lab-n*; then false; fi
                await exits 0 status --check
                """#
        )
    }

    @Test func `members get an account, a sandbox, and variables that only root can read`()
        async throws
    {
        try await TestBed.system.run(
            Self.helpers + #"""
                secret() { file "environment: {TOKEN: '$1'}" 'systemd: {user: shop}' "${@:2}"; }
                has_token() { grep -qzxF "TOKEN=$1" "/proc/$(pids | head -n 1)/environ"; }
                secret 'hidden "$a" `b` 50% \c'
                chmod 700 .
                exits 64 units install lab.yaml
                shows 'the account shop has no permission'
                secret 'hidden "$a" `b` 50% \c' 'stateDirectory: /srv/lab'
                exits 0 units install lab.yaml
                [ "$(ps -o user= -C ternd | uniq)" = shop ]
                has_token 'hidden "$a" `b` 50% \c'
                systemctl show tern-lab-n1 >shown
                if grep hidden shown $units/tern-lab-n*; then false; fi
                grep -rq hidden /etc/tern-lab
                readable() { setpriv --reuid shop --regid 65534 --clear-groups grep -rls "$1" /etc/tern-lab /srv/lab || true; }
                [ -n "$(readable ExecStart)" ]
                [ -z "$(readable hidden)" ]
                grep -q '^After=.*time-sync.target' shown
                grep -qx 'Seccomp:.2' "/proc/$(pids | head -n 1)/status"
                grep -qx ProtectProc=invisible shown
                exits 0 units diff lab.yaml

                secret changed 'stateDirectory: /srv/lab'
                exits 1 units diff lab.yaml
                exits 0 units install lab.yaml
                has_token changed
                file '' 'systemd: {user: shop}' 'stateDirectory: /srv/lab'
                exits 0 units install lab.yaml
                if grep -r changed /etc/tern-lab; then false; fi
                """#
        )
    }
}
