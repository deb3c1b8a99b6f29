import Platform
import TestSupport
import Testing

/// Installed clusters with several operators, lost state, other units and other addresses.
@Suite(.serialized) struct ClusterRecordTests {
    /// `as NAME COMMAND...` uses another state directory.
    private static let helpers = #"""
        as() { XDG_STATE_HOME=$PWD/$1 "${@:2}"; }
        store="store: {kind: tern, binary: $(command -v ternd)}"
        value() { tern exec -c lab -- ternctl get "$1" --print-value-only; }
        pids() { on_hosts 'pgrep -x "ternd|etcd"' | sort; }

        """#

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `an older copy of the state undoes nothing, and one operator acts at a time`()
        async throws
    {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                hosts "store: {binary: $TERN_ETCD}" >lab.yaml
                exits 0 units install lab.yaml
                cp -a state older
                rm older/tern/clusters/lab/supervisor.*
                exits 0 upgrade @all --binary "$(command -v ternd)" --yes
                as older exits 0 up lab
                [ "$(on_hosts 'grep -l ^ExecStart=.*/ternd /etc/systemd/system/tern-lab-n*' | wc -l)" = 3 ]

                # A slow stop keeps the restart, and with it the lock, from ending.
                ssh host1 'mkdir /etc/systemd/system/tern-lab-n1.service.d
                    printf "[Service]\nExecStop=/bin/sleep 60\n" >/etc/systemd/system/tern-lab-n1.service.d/slow.conf
                    systemctl daemon-reload'
                tern restart n1 >/dev/null 2>&1 &
                restart=$!
                await ssh host1 'pgrep -fx "/bin/sleep 60"'
                as older exits 3 restart n2
                shows 'is changing cluster lab; retry when'
                kill -9 $restart
                is_free() { as older exits 0 stop n2 -c lab; }
                await is_free

                ssh host2 "sed -i 's/\"format\" : 2/\"format\" : 3/' /etc/tern-lab/lab/record.json"
                exits 3 up lab
                shows 'format 3 of a later release'
                """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a new machine manages a secured cluster, and changes its CA in two steps`()
        async throws
    {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                pki=/var/lib/tern-lab/lab/pki
                on_hosts "ln -sf $(command -v ternctl) /usr/bin"
                hosts "$store" 'tls: auto' 'users: auto' 'backups: {every: 1h}' 'certificateNames: [etcd.example]' >lab.yaml
                exits 0 units install lab.yaml
                shows "only copy of the CA's key"
                tern exec ternctl put key kept
                await ssh host2 'systemctl start tern-lab.backup.service; grep -qs kept /var/lib/tern-lab/lab/tern-backups/snapshots/latest.db'
                ssh host1 openssl x509 -in $pki/member-n1.crt -noout -checkhost etcd.example | grep -q 'does match'
                [ -z "$(on_hosts "ls $pki/ca*.key; grep PRIVATE /etc/tern-lab/lab/record.json" 2>/dev/null)" ]
                cp state/tern/clusters/lab/tern-secrets/etcd/ca.crt first.crt
                before=$(pids)
                kill -9 "$(supervisor)"
                rm -r state

                exits 0 up lab.yaml
                [ "$(value key)" = kept ]
                [ "$(pids)" = "$before" ]
                exits 64 rotate-cert @all --yes
                shows --new-ca
                trusts_first() { ssh host1 cat $pki/member-n1.crt | openssl verify -CAfile first.crt; }
                logins() { ssh host1 journalctl -u ssh | grep -c Accepted; }
                earlier=$(logins)
                exits 0 units install lab --new-ca
                (($(logins) - earlier < 20))
                trusts_first
                exits 64 rotate-cert @all
                shows --clients-trust-new-ca
                exits 0 units install lab --clients-trust-new-ca
                if trusts_first; then false; fi

                # The certificates expire, and the members cannot connect after their next start.
                own=state/tern/clusters/lab/tern-secrets/etcd
                for n in 1 2 3; do
                    openssl x509 -in $own/member-n$n.crt -x509toreq -key $own/member-n$n.key -copy_extensions copyall |
                        openssl x509 -req -copy_extensions copy -CA $own/ca-2.crt -CAkey $own/ca-2.key -days 0 |
                        ssh host$n "cat >$pki/member-n$n.crt; systemctl restart --no-block tern-lab-n$n"
                done
                has_expired() { exits 0 status && shows 'member-n3.crt on host3 expired at .*rotate-cert'; }
                await has_expired
                exits 0 rotate-cert @all
                exits 0 up lab
                [ "$(value key)" = kept ]
                cp -a state older
                rm older/tern/clusters/lab/supervisor.*
                exits 0 down lab -v --yes
                hosts_clean
                as older exits 3 up lab
                shows 'no host has the record or the data of cluster lab'
                as older exits 0 down lab -v --yes
                hosts_clean
                """#
        )
    }

    @Test(
        .enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"),
        arguments: ["etcd", "ternd"]
    )
    func `members wait for their disks, and a restore works on those`(
        _ program: String
    ) async throws {
        try await TestBed.system.run(
            Self.helpers + "program=$(command -v \(program))\n" + #"""
                mount --make-shared /srv
                for n in 1 2 3; do mkdir -p /srv/{disk,data}$n/lost+found; mount --bind /srv/{disk,data}$n; done
                cluster "store: {kind: $([[ $program = */ternd ]] && echo tern || echo etcd), binary: $program}" \
                    members: "$(for n in 1 2 3; do echo "- {name: n$n, dataDirectory: /srv/data$n}"; done)" >lab.yaml
                exits 0 units install lab.yaml
                grep -qx StartLimitBurst=0 /etc/systemd/system/tern-lab-n1.service
                exits 0 down lab
                # An older copy of its data lies below the mount of n2.
                umount /srv/data2
                cp -a /srv/disk2/member /srv/data2
                mount --bind /srv/{disk,data}2
                exits 0 up lab
                tern exec ternctl put key kept
                exits 0 backup saved.db --yes

                systemctl stop 'tern-lab-*.service' tern-lab.target
                umount /srv/data{1,2}
                systemctl start --no-block tern-lab.target
                waits() { journalctl -o cat -u "tern-lab-$1" | grep -q 'waiting for the data'; }
                await waits n1
                await waits n2
                [ ! -e /srv/data1/member ]
                exits 3 start n1
                shows 'the data of n1, n2 is missing'
                for n in 1 2; do mount --bind /srv/{disk,data}$n; done
                has_key() { [ "$(value key)" = kept ]; }
                await has_key

                exits 0 restore saved.db --yes
                shows /srv/data1/member.old-
                exits 0 replace n2 --yes
                exits 0 remove n3 --yes
                exits 0 add n3
                has_key
                exits 0 units uninstall lab
                shows 'data of n1 in /srv/data1'
                exits 0 down lab -v --yes
                clean
                """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `new ports keep the quorum, and new addresses keep the data`() async throws {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                file() { hosts "store: {binary: $TERN_ETCD}" | sed "s/10.77.0./&$1/" >lab.yaml; }
                id() { tern status lab -o json | grep -m 1 clusterID; }
                for n in 1 2 3; do ssh host$n ip address add 10.77.0.1$n/24 dev eth0; done
                # The members may not bind this port, so the first installation fails.
                more=', ports: {client: 2379, peer: 238}' file 1
                exits 3 units install lab.yaml --timeout 3s
                more=', ports: {client: 2379, peer: 2380}' file 1
                exits 0 units install lab.yaml
                before=$(id)
                more=', ports: {client: 2479, peer: 2480}'
                file 1
                exits 0 units install lab.yaml
                [ "$(id)" = "$before" ]
                [ "$(ternctl --endpoints 10.77.0.11:2479 member list | grep -c ':2480, .*:2479')" = 3 ]

                # Only n2 and n3 have the last write.
                exits 0 stop n1
                await ternctl --endpoints 10.77.0.12:2479 put key kept
                for n in 1 2 3; do
                    ssh host$n "systemctl kill -s KILL tern-lab-n$n; systemctl stop tern-lab-n$n; ip address del 10.77.0.1$n/24 dev eth0"
                done
                file ''
                exits 64 units install lab.yaml
                shows 'give --yes'
                exits 0 units install lab.yaml --yes
                [ "$(value key)" = kept ]

                # With these routes, ssh fails at once instead of timing out.
                for n in 1 2; do ip link set host$n down; ip route add unreachable 10.77.0.$n; done
                exits 3 restart n3 --force
                tr -s ' \n' ' ' <out | grep -q 'not all members are ready.*force-new-cluster n3 --force'
                exits 3 force-new-cluster n3 --yes
                exits 0 force-new-cluster n3 --yes --force
                [ "$(value key)" = kept ]
                """#
        )
    }

    @Test func `the lab uses the caller's login, and says what it cannot see`() async throws {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                sed -i /IdentityAgent/d .ssh/config
                mv .ssh/id_ed25519 key
                rm .ssh/id_ed25519.pub
                login() { eval "$(ssh-agent)"; ssh-add -q key; }
                login
                cluster "$store" 'members: [{name: n1, host: host1, urls: {advertiseClient: ["http://host1:2379", "http://10.77.0.1:2379"]}}]' >lab.yaml
                exits 0 units install lab.yaml
                shows 'n1 will listen on all addresses'
                ternctl --endpoints host1:2379 member list | grep -q 'http://10.77.0.1:2379,http://host1:2379'
                exits 0 backup saved.db --yes
                kill "$SSH_AGENT_PID"
                login
                exits 0 restore saved.db --yes

                ssh host1 nft -f - <<<'table ip wall { chain in { type filter hook input priority 0; tcp dport 2379 drop; }; }'
                is_blind() { exits 0 status && shows 'cannot see whether the cluster has a quorum: n1 runs'; }
                await is_blind
                exits 3 backup other.db
                shows 'cannot see'
                if shows 'restore|no quorum'; then false; fi
                sed -i 's/host: host1,/& ports: {peer: 2480},/' lab.yaml
                exits 3 units install lab.yaml --yes
                shows 'cannot see'
                """#
        )
    }

    @Test func `a restart counts the store's own voters, and sees a drop-in`() async throws {
        try await TestBed.system.run(
            Self.helpers + #"""
                file() { cluster 'members: 3' "store: {kind: tern, flags: {snapshot-count: $1}}" >lab.yaml; }
                file 7
                exits 0 units install lab.yaml
                await tern exec ternctl member add n9 --peer-urls http://127.0.0.1:9
                exits 3 restart n1
                shows 'only 2 of 4 voters would serve'
                exits 0 status
                $(tr -s ' \n' ' ' <out | grep -oE 'tern exec -c lab -- ternctl member remove [0-9a-f]+')
                exits 0 stop n3
                exits 3 restart @all
                shows 'only 1 of 3 voters would serve'
                exits 0 up lab

                folder=/etc/systemd/system/tern-lab-n2.service.d
                mkdir $folder
                printf '[Service]\nExecStart=\nExecStart=/bin/true\n' >$folder/mine.conf
                systemctl daemon-reload
                file 8
                exits 64 units install lab.yaml
                shows "$folder/mine.conf on this machine replaces the command of n2"
                """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a cluster of release 0.5.0 gets its record and new units without a restart`()
        async throws
    {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                hosts "store: {binary: $TERN_ETCD}" 'tls: auto' >lab.yaml
                exits 0 units install lab.yaml
                kill -9 "$(supervisor)"
                # These are the differences in what that release left.
                rm state/tern/clusters/lab/host-record.json
                on_hosts "rm -r /etc/tern-lab /var/lib/tern-lab/lab/pki/client.*
                    sed -i -e \"/^# Once the member/,/^ReadWritePaths/cStateDirectory=etcd\" \
                        -e s/^StartLimitBurst=0/StartLimitBurst=5/ /etc/systemd/system/tern-lab-n*
                    systemctl daemon-reload"
                before=$(pids)
                sed "s|$TERN_ETCD|$PWD/other-etcd|" lab.yaml >older.yaml
                on_hosts "mkdir -p $PWD; ln -s $TERN_ETCD $PWD/other-etcd"
                as colleague exits 3 units install older.yaml
                shows 'which this machine does not know of'

                as newcomer exits 0 units install lab.yaml
                exits 0 up lab
                [ "$(pids)" = "$before" ]
                [ "$(on_hosts 'ls /etc/tern-lab/lab' | grep -cE 'has-data|record.json')" = 6 ]
                exits 0 units diff lab.yaml

                # Without units and marks, the record still says that the data matters.
                exits 0 units uninstall lab
                on_hosts 'rm /etc/tern-lab/lab/*.has-data'
                sed 's/address: [0-9.]*/&, ports: {peer: 2480}/' lab.yaml >moved.yaml
                as third exits 64 units install moved.yaml
                shows 'rebuild the cluster from their data'
                """#
        )
    }

    @Test func `a takeover that fails goes back, and a hand-back starts no member empty`()
        async throws
    {
        try await TestBed.hosts.run(
            Self.helpers + #"""
                # old_unit NUMBER FLAG
                old_unit() {
                    local url=http://10.77.0.$1
                    ssh host$1 'cat >/etc/systemd/system/etcd.service; systemctl daemon-reload; systemctl restart --no-block etcd' <<UNIT
                [Service]
                Type=notify
                RuntimeDirectory=old
                ExecStart=$TERN_ETCD --name n$1 --data-dir /var/lib/mine $2 \
                    --initial-cluster n1=http://10.77.0.1:2380,n2=http://10.77.0.2:2380,n3=http://10.77.0.3:2380 \
                    --listen-client-urls $url:2379 --advertise-client-urls $url:2379 \
                    --listen-peer-urls $url:2380 --initial-advertise-peer-urls $url:2380
                UNIT
                }
                run_old() { [ "$(on_hosts 'systemctl is-active etcd' | grep -c ^active)" = 3 ]; }
                # Only the old unit creates the directory of this log.
                for n in 1 2; do old_unit $n ''; done
                old_unit 3 '--logger zap --log-outputs /run/old/log'
                await run_old
                more=', unit: etcd' hosts | grep -v ^systemd >lab.yaml
                exits 3 units install lab.yaml --take-over --yes
                shows 'n3 does not serve under tern-lab-n3.service'
                run_old

                # This unit's data lies elsewhere, and the host has an old copy under the same path.
                ssh host3 'systemctl stop etcd; cp -a /var/lib/mine /var/lib/disk; mkdir -p /run/systemd/system/etcd.service.d
                    printf "[Service]\nBindPaths=/var/lib/disk:/var/lib/mine\n" >/run/systemd/system/etcd.service.d/disk.conf'
                old_unit 3 ''
                await run_old
                exits 64 units install lab.yaml --take-over --yes
                shows 'does not use the files that the host has in /var/lib/mine'
                ssh host3 'systemctl stop etcd; rm -r /run/systemd/system/etcd.service.d /var/lib/mine; mv /var/lib/disk /var/lib/mine'

                old_unit 3 ''
                await run_old
                exits 0 units install lab.yaml --take-over --yes
                exits 0 config lab
                if grep stateDirectory out; then false; fi
                cp -a state older
                rm older/tern/clusters/lab/supervisor.*
                exits 0 stop n2
                ssh host2 mv /var/lib/mine/member /var/lib/member
                exits 3 units uninstall lab --hand-back
                shows 'would start it empty'
                ssh host2 'rmdir /var/lib/mine; ln -s /missing/disk /var/lib/mine'
                exits 64 replace n2 --yes
                shows 'symbolic link to a missing directory'
                ssh host2 'rm /var/lib/mine; mkdir -m 700 /var/lib/mine; mv /var/lib/member /var/lib/mine'
                exits 0 units uninstall lab --hand-back
                as older exits 64 up lab
                shows 'has handed cluster lab back'
                run_old
                [ -z "$(on_hosts 'ls /etc/systemd/system | grep tern')" ]
                """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `etcd in the style of kubespray is taken over and handed back under load`()
        async throws
    {
        let result = try await BuiltTool.run(
            "\(BuiltTool.repository())/scripts/acceptance/take_over.py",
            [BuiltTool.path("tern-replan"), ToolLookup.etcd()].map(Files.parent(of:)),
            limit: .seconds(600)
        )
        if result.status == 77 { try Test.cancel("needs a private systemd: \(result.output)") }
        #expect(result.status == 0, "\(result.output)\(result.errors)")
    }
}
