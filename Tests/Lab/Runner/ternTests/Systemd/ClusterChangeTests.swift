import TestSupport
import Testing

/// Changes that must not cost an installed cluster its service, its identity or its secrets.
@Suite(.serialized) struct ClusterChangeTests {
    /// `as NAME COMMAND...` uses another state directory, and `one NUMBER LINE...` describes a single member.
    private static let helpers = #"""
        as() { XDG_STATE_HOME=$PWD/$1 "${@:2}"; }
        store="store: {kind: tern, binary: $(command -v ternd)}"
        one() { cluster "$store" "members: [{name: n1, host: host$1, address: 10.77.0.$1${more:-}}]" "${@:2}"; }
        value() { tern exec -c lab -- ternctl get "$1" --print-value-only; }
        revision() { tern exec -c lab -- ternctl get key -w fields | sed -n 's/^"Revision" : //p'; }

        """#

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a stop needs a name to end the quorum, and outlasts an installation`() async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                file() { cluster 'members: 3' "store: {kind: tern, $1}" >lab.yaml; }
                file ''
                exits 0 units install lab.yaml
                await exits 0 status --check
                before=$(supervisor)
                cp "$(command -v tern)" upgraded
                ./upgraded status >out
                [ ! -e "/proc/$before/exe" ]
                for setting in 'flags: {force-new-cluster: true}' 'environment: {ETCD_FORCE_NEW_CLUSTER: 1}'; do
                    file "$setting"
                    exits 64 units install lab.yaml
                    shows 'n1 has force-new-cluster'
                done
                if grep -i 'force.new.cluster' /etc/systemd/system/tern-lab-n*; then false; fi
                file ''

                exits 64 stop n1 n2
                shows 'without a quorum'
                exits 0 stop n3
                exits 1 status --check
                shows 'unhealthy: n3 is stopped'
                as colleague exits 0 units install lab.yaml
                shows 'n3 was stopped with tern stop'
                [ "$(systemctl show --value -p MainPID tern-lab-n3)" = 0 ]
                exits 0 up lab
                systemctl is-active tern-lab-n3
                exits 0 stop n1 n2 -c lab
                """#
        )
    }

    @Test func `the advice keeps a survivor's writes, and no restore repeats a revision`()
        async throws
    {
        try await TestBed.system.run(
            Self.helpers + #"""
                cluster 'members: 3' 'store: {kind: tern}' >lab.yaml
                exits 0 units install lab.yaml
                echo precious >notes.txt
                exits 64 backup notes.txt --yes
                shows 'is not a backup'
                exits 0 backup saved.db
                exits 0 backup saved.db
                tern exec -c lab --member n1 -- ternctl put key kept

                exits 0 down lab
                rm -r state/tern/clusters/lab/data/n[23]
                exits 3 up lab
                exits 0 $(tr -s ' \n' ' ' <out | grep -oP 'tern \Kforce-new-cluster n1 -c lab') --yes
                [ "$(value key)" = kept ]
                (($(revision) > 1000000000))

                # Only the record knows the revision now.
                exits 0 down lab
                kill -9 "$(supervisor)" 2>/dev/null || true
                exits 0 restore saved.db --yes
                (($(revision) > 2000000000))
                """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a rebuild outlasts the minute after which an idle supervisor ends`() async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                cluster 'members: 3' 'store: {kind: tern}' >lab.yaml
                exits 0 units install lab.yaml
                await tern exec -c lab -- ternctl put key kept
                exits 0 down lab
                rm -r state/tern/clusters/lab/data/n[23]
                mkdir slow
                printf '%s\n' '#!/bin/sh' "[ \$1 = -xf ] && mkdir $PWD/slept && sleep 70" \
                    "exec $(command -v tar) \"\$@\"" >slow/tar
                chmod +x slow/tar
                PATH=$PWD/slow:$PATH exits 0 force-new-cluster n1 -c lab --yes
                [ -d slept ]
                [ "$(value key)" = kept ]
                """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `the advice finds the newest of several survivors`() async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                cluster 'members: 5' 'store: {kind: tern}' >lab.yaml
                exits 0 units install lab.yaml
                exits 0 stop n4
                await tern exec -c lab --member n5 -- ternctl put key kept
                exits 3 force-new-cluster @all --yes
                shows 'may have a quorum'
                exits 0 down lab
                rm -r state/tern/clusters/lab/data/n[123]
                for option in --dry-run --yes; do
                    exits 3 force-new-cluster n4 $option
                    tr -s ' \n' ' ' <out | grep -q 'n5 has newer data.*its log.*force-new-cluster n5'
                done

                # A damaged log leads to the other survivor.
                wal=$(echo state/tern/clusters/lab/data/n4/member/wal/*.wal)
                cp --sparse=always "$wal" intact.wal
                printf damage | dd of="$wal" bs=1 seek=40 conv=notrunc
                exits 3 force-new-cluster @all --yes
                tr -s ' \n' ' ' <out | grep -q 'log of n4 cannot be read.*/data/n4).*force-new-cluster NAME'
                exits 3 force-new-cluster n5 --yes
                tr -s ' \n' ' ' <out | grep -q 'log of n4 cannot be read.*/data/n4).*force-new-cluster n5 --force'
                cp intact.wal "$wal"

                exits 0 status
                exits 0 $(tr -s ' \n' ' ' <out | grep -oP 'tern \Kforce-new-cluster \S+ -c lab') --yes
                [ "$(value key)" = kept ]

                # A second survivor runs.
                exits 0 stop n1 n2 n3 --yes
                exits 64 force-new-cluster n5
                tr -s ' \n' ' ' <out | grep -q 'lose the writes that n5 lacks'
                exits 0 force-new-cluster n5 --yes --force
                [ "$(value key)" = kept ]
                """#
        )
    }

    @Test func `a lab cluster keeps its newest log, and logs its restarts and stops`() async throws
    {
        try await TestBed.unprivileged.run(
            Self.helpers + #"""
                trap 'tern down lab -v' EXIT
                steps=state/tern/clusters/lab/steps.jsonl
                exits 0 up --name lab --store tern
                exits 0 restart n1
                grep -q restartUnchecked $steps
                exits 0 stop n1
                await tern exec -c lab --member n2 -- ternctl put key kept
                exits 0 stop n3
                rm -r state/tern/clusters/lab/data/n3
                refuses() { exits 3 force-new-cluster n1 -c lab && shows 'n2 has newer data'; }
                await refuses
                exits 0 force-new-cluster n2 -c lab
                [ "$(value key)" = kept ]
                exits 0 down lab
                [ "$(grep -c stopAll $steps)" = 3 ]
                """#
        )
    }

    @Test func `a new account locks no client out, and a member that answers is not lost`()
        async throws
    {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                hosts "store: {binary: $TERN_ETCD}" 'tls: auto' >lab.yaml
                grep -v ^systemd lab.yaml >root.yaml
                exits 0 units install root.yaml
                exits 0 units install lab.yaml
                [ "$(on_hosts 'ps -o user= -C etcd' | grep -c etcd)" = 3 ]
                exits 0 backup saved.db --yes

                sed -i '/^host[23],/d' .ssh/known_hosts
                as colleague exits 3 up lab.yaml
                shows 'still gets answers from n2, n3'
                if shows 'restore|force'; then false; fi
                for command in 'restore saved.db' 'force-new-cluster n1'; do
                    as colleague exits 3 $command --force --yes
                    shows 'second cluster'
                done
                """#
        )
    }

    @Test func `looking from another machine changes neither the cluster nor its name`()
        async throws
    {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                ssh host1 'install -d -m 700 -o etcd /var/lib/closed'
                more=', dataDirectory: /var/lib/closed/n1' one 1 >closed.yaml
                exits 64 units install closed.yaml
                shows 'no permission to enter /var/lib/closed, which has the owner etcd'

                one 1 'tls: auto' >production.yaml
                one 2 >staging.yaml
                exits 0 units install production.yaml
                tern exec -c lab -- ternctl put site production
                exits 64 status staging.yaml --check
                as stager exits 0 units install staging.yaml
                exits 64 up staging.yaml
                shows 'the name lab means the cluster on host1 here'
                [ "$(value site)" = production ]

                ssh host1 "cp $(command -v ternd) /opt/patched"
                exits 0 upgrade @all --store tern --binary /opt/patched --force --yes
                as ci exits 0 units diff production.yaml
                await as monitor exits 0 status production.yaml --check

                client=$(ssh host1 cat /var/lib/tern-lab/lab/pki/client.crt)
                as colleague exits 0 units render production.yaml --out review
                as colleague exits 0 units install production.yaml
                [ "$(ssh host1 cat /var/lib/tern-lab/lab/pki/client.crt)" = "$client" ]
                as colleague exits 64 rotate-cert @all --yes
                shows "the key of the cluster's CA is not on this machine"
                """#
        )
    }

    @Test func `a takeover yields a file for everybody, without a secret`() async throws {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                mkdir first
                exits 0 pki init --dir first/pki --name n --host 10.77.0.1
                tar -c -C first pki | ssh host1 'tar -x -C /etc'
                url=https://10.77.0.1 pki=/etc/pki/etcd
                ssh host1 'cat >/etc/systemd/system/etcd.service; systemctl daemon-reload; systemctl start etcd' <<UNIT
                [Service]
                Type=notify
                Environment=ETCD_ROOT_PASSWORD=hidden-word ETCD_SNAPSHOT_COUNT=77
                ExecStart=$TERN_ETCD --name n1 --data-dir /var/lib/mine --initial-cluster n1=$url:2380 \
                    --listen-client-urls $url:2379 --advertise-client-urls $url:2379 \
                    --listen-peer-urls $url:2380 --initial-advertise-peer-urls $url:2380 \
                    --cert-file $pki/server.crt --key-file $pki/server.key --trusted-ca-file $pki/ca.crt \
                    --peer-cert-file $pki/peer.crt --peer-key-file $pki/peer.key --peer-trusted-ca-file $pki/ca.crt
                UNIT
                client='client: {cacert: pki/etcd/ca.crt, cert: pki/etcd/healthcheck-client.crt, key: pki/etcd/healthcheck-client.key}'
                cluster 'scheme: https' "$client" 'members: [{name: n1, host: host1, address: 10.77.0.1, unit: etcd}]' >first/lab.yaml
                exits 0 units install first/lab.yaml --take-over --yes
                shows 'loses the variable ETCD_ROOT_PASSWORD'
                ssh host1 "! grep -r -e hidden-word -e $PWD/first /etc/tern-lab /etc/systemd/system/tern-*"

                exits 0 config lab
                shows '^scheme: "?https'
                [ "$(sed -n '/^store:/,/^members:/p' out | grep -cE 'snapshot-count|cert-file')" = 3 ]
                sed -e /^note:/d -e "s|$PWD/first/||" out >first/lab.yaml
                mv first second
                as colleague exits 0 up second/lab.yaml

                root() { as colleague tern exec -c lab -- ternctl "$@"; }
                root user add root:mine
                root role add root
                root user grant-role root root
                root auth enable
                as colleague exits 3 up lab
                shows 'requires a login.*users: auto'
                """#
        )
    }

    @Test func `without a quorum, the status advises no removal`() async throws {
        try await TestBed.unprivileged.run(
            Self.helpers + #"""
                trap 'tern down lab -v' EXIT
                exits 0 up --nodes 1 --name lab --store tern
                tern exec -c lab -- ternctl put key kept
                tern exec -c lab -- ternctl member add second --peer-urls http://127.0.0.1:9
                advises() { exits 0 status && shows 'tern force-new-cluster n1 -c lab'; }
                await advises
                exits 0 force-new-cluster n1 -c lab
                [ "$(value key)" = kept ]

                exits 0 backup saved.db
                tern exec -c lab -- ternctl put key later
                has_seen() { exits 0 status && shows "revision $(revision),"; }
                await has_seen
                exits 0 restore saved.db
                shows 'went back from revision 3 to 2'
                """#
        )
    }
}
