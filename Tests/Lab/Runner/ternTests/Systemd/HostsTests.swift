import TestSupport
import Testing

/// Clusters on three hosts, reached through ssh.
@Suite(.serialized) struct HostsTests {
    @Test func `a run that is killed during a partition leaves nothing on its hosts`() async throws
    {
        try await TestBed.hosts.run(
            #"""
            exits 64 up controllers
            shows 'example address 192.0.2.10'
            hosts 'tls: auto' "store: {binary: $TERN_ETCD}" >lab.yaml
            sed 's/host: host3/host: host2/' lab.yaml >mixed.yaml
            exits 3 up mixed.yaml
            shows 'but not 10.77.0.3'
            ssh host2 'mkdir -p /var/lib/etcd && touch /var/lib/etcd/mine'
            exits 64 up lab.yaml
            shows '/var/lib/etcd on host2 has files'
            ssh host2 'test -e /var/lib/etcd/mine'
            experiment 10m '{at: 0s, fault: "isolate n1", for: 5m}' >long.yaml
            tern run long.yaml --cluster lab.yaml --out run >out 2>&1 &
            run=$!
            await grep -qs 'isolate n1: effective' run/supervisor.log
            ssh host1 nft list ruleset | grep 'ip saddr 10.77.0.2 .* dport 2380 .* drop'
            kill -9 $run
            wait $run || true
            await hosts_clean
            """#
        )
    }

    @Test func `a cut works with a second address and an odd login, and its loss is noticed`()
        async throws
    {
        try await TestBed.hosts.run(
            #"""
            # This login greets, and refuses the characters that csh and fish treat differently.
            ssh deploy@host1 'cat >.bashrc' <<'LOGIN'
            printf Welcome
            case $BASH_EXECUTION_STRING in *[$'\n'\\\!]*) exit 1;; esac
            LOGIN
            ssh host1 'printf "127.0.1.1 db1\n10.77.0.102 db2\n" >>/etc/hosts'
            ssh host2 'printf "10.77.0.1 db1\n127.0.1.1 db2\n" >>/etc/hosts; ip address add 10.77.0.102/24 dev eth0'
            printf 'Host host1\n  User deploy\n' >>.ssh/config
            member() {
                echo "  - {name: n$1, host: host$1, urls: {listenPeer: 'http://0.0.0.0:2380', advertisePeer: 'http://db$1:2380',
                    listenClient: 'http://0.0.0.0:2379', advertiseClient: 'http://10.77.0.$1:2379'}}"
            }
            cluster "store: {binary: $TERN_ETCD}" members: "$(member 1)" "$(member 2)" >lab.yaml
            exits 0 up lab.yaml
            exits 0 cut n1 n2 --one-way
            if ternctl --endpoints 10.77.0.1:2379 --command-timeout 1s put key value; then false; fi
            ssh host2 'nft flush ruleset; touch /var/lib/etcd/mine'
            exits 2 heal
            shows 'ENDED EARLY'
            exits 0 pause n2
            ssh host2 'systemctl thaw tern-lab-n2; systemctl kill -s CONT tern-lab-n2'
            exits 2 heal
            shows 'n2 was resumed'
            exits 0 down -v --yes
            [ "$(ssh host2 ls /var/lib/etcd)" = mine ]
            """#
        )
    }

    @Test func `doctor finds a firewall and a missing library, and a run then holds`() async throws
    {
        try await TestBed.hosts.run(
            #"""
            hosts "store: {kind: tern, binary: $(command -v ternd)}" >lab.yaml
            ssh host1 nft -f - <<<'table inet wall { chain in { type filter hook input priority 0; tcp dport {2379, 2380} drop; }; }'
            exits 3 doctor lab.yaml
            shows 'this machine cannot reach http://10.77.0.1:2379'
            shows 'host2 cannot reach http://10.77.0.1:2380'
            ssh host1 nft flush ruleset
            exits 0 doctor lab.yaml
            experiment 9s '{at: 1s, fault: "kill @leader", for: 2s}' \
                '{at: 5s, fault: "isolate @leader", for: 2s}' >short.yaml
            echo 'sequential: true' >>short.yaml
            exits 0 run short.yaml --cluster lab.yaml
            hosts_clean
            ssh host3 'rm /usr/lib*/*/liblmdb.so.0'
            exits 3 doctor lab.yaml
            shows liblmdb
            """#
        )
    }

    @Test(
        .enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"),
        arguments: ["demo", "membership"],
        ["tern", "etcd"]
    )
    func `an experiment holds with mutual TLS`(_ name: String, _ store: String) async throws {
        try await TestBed.hosts.run(
            """
            hosts 'tls: auto' 'copyBinary: true' >lab.yaml
            exits 0 run \(name) --cluster lab.yaml --store \(store)
            shows 'security: mutual TLS'
            hosts_clean
            """
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `faults end with a killed supervisor, and old data is kept`() async throws {
        try await TestBed.hosts.run(
            #"""
            printf 'Host host2\n  User deploy\n' | cat - .ssh/config >config
            mv config .ssh/config
            hosts 'tls: auto' 'users: auto' 'copyBinary: true' 'store: {kind: tern}' >lab.yaml
            exits 0 doctor lab.yaml
            exits 0 up lab.yaml
            sed -i '1,2d' .ssh/config
            tern exec ternctl put key kept
            exits 0 backup backup.db
            tern exec ternctl put key lost
            exits 64 replace n2
            exits 0 replace n2 --yes
            ssh host2 'test -d /var/lib/etcd.old-*/member'
            exits 0 restore backup.db --yes
            [ "$(tern exec ternctl get key --print-value-only)" = kept ]
            for fault in 'cut n1 n2 --one-way' 'blackhole n3' 'split n1/n2,n3'; do
                exits 0 $fault
                exits 0 heal
            done
            exits 0 reset n1 n2
            exits 64 slow n1 n2 10ms

            exits 0 isolate n1
            exits 0 kill n2 --for 10m
            exits 0 pause n3
            kill -9 "$(supervisor)"
            await no_rules
            serving() { [ "$(on_hosts 'systemctl show -p ActiveState -p FreezerState tern-lab-n*' |
                grep -cE '=(active|running)$')" = 6 ]; }
            await serving
            exits 0 up lab.yaml
            exits 0 isolate n1
            exits 64 down -v
            exits 0 down -v --yes
            shows 'kept +old data in host2:/var/lib/etcd.old-'
            hosts_clean
            [ -z "$(on_hosts 'ls -d /var/lib/etcd 2>/dev/null')" ]
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `an upgrade tries its binary on the hosts, and data in use is not deleted`() async throws {
        try await TestBed.hosts.run(
            #"""
            hosts 'copyBinary: true' >lab.yaml
            exits 0 up lab.yaml
            tern exec ternctl put key kept
            printf '#!/bin/sh\nexec %s "$@"\n' "$PWD/only-here" >wrapper
            chmod +x wrapper
            ln -s "$TERN_ETCD" only-here
            exits 64 upgrade n1 --binary ./wrapper
            shows 'host1'
            exits 0 upgrade @all --store tern
            [ "$(on_hosts 'pgrep -x ternd' | wc -l)" = 3 ]
            [ "$(tern exec ternctl get key --print-value-only)" = kept ]

            ip link set host3 down
            exits 3 down lab
            shows 'cannot reach host3'
            exits 0 down lab --force
            ip link set host3 up
            exits 0 down lab
            [ -z "$(on_hosts 'pgrep -x ternd')" ]

            ssh host2 'systemd-run --quiet --unit reader -p StandardOutput=file:/var/lib/etcd/open sleep 600'
            exits 3 down lab -v --yes
            shows 'a process uses /var/lib/etcd'
            ssh host1 'test -d /var/lib/etcd/member'
            ssh host2 'systemctl stop reader'
            exits 0 down lab -v --yes
            hosts_clean
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `an installed cluster outlives a lost host`() async throws {
        try await TestBed.hosts.run(
            #"""
            hosts 'tls: auto' "store: {binary: $TERN_ETCD}" >lab.yaml
            exits 0 units install lab.yaml

            exits 0 kill n3 --for 10m --yes
            ip link set host3 down
            status_shows() { exits 0 status && shows "$1"; }
            await status_shows 'host3 cannot be reached'
            for _ in 1 2 3 4 5; do sleep 2; status_shows '^n3 +unknown'; done
            ip link set host3 up
            await status_shows 'no active faults'

            ip link set host3 down
            kill -9 "$(supervisor)"
            await status_shows 'host3 cannot be reached'
            await status_shows 'n[12] leads'
            exits 3 replace n3 --yes
            exits 0 remove n3 --yes
            shows 'remain on host3'
            exits 0 down lab -v --yes
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a sabotaged partition is noticed, and a lost host is named`() async throws {
        try await TestBed.hosts.run(
            #"""
            hosts "store: {binary: $TERN_ETCD}" >lab.yaml
            experiment 3s '{at: 0s, fault: "isolate n1", for: 2s}' >short.yaml
            TERN_SABOTAGE=isolate exits 2 run short.yaml --cluster lab.yaml
            experiment 20s '{at: 0s, fault: "isolate n3", for: 15s}' >long.yaml
            tern run long.yaml --cluster lab.yaml --out run >out 2>&1 &
            run=$!
            await grep -qs 'isolate n3: effective' run/supervisor.log
            ip link set host3 down
            status=0; wait $run || status=$?
            [ $status = 2 ]
            shows 'lost (its|the) connection to host3'
            exits 3 doctor lab.yaml
            shows '^fail +host3 ssh'
            ip link set host3 up
            await hosts_clean
            """#
        )
    }

    @Test(.enabled(if: TestMachine.isThorough, "needs TERN_THOROUGH"))
    func `a run on units that the lab did not render asks first, and leaves their keys`()
        async throws
    {
        try await TestBed.hosts.run(
            #"""
            peers=n1=http://10.77.0.1:2380,n2=http://10.77.0.2:2380,n3=http://10.77.0.3:2380
            for n in 1 2 3; do
                url=http://10.77.0.$n
                ssh host$n "cat >/etc/systemd/system/etcd.service
                    systemctl daemon-reload && systemctl start --no-block etcd" <<UNIT
            [Service]
            Type=notify
            ExecStart=$TERN_ETCD --name n$n --data-dir /var/lib/mine --initial-cluster $peers \
                --listen-client-urls $url:2379 --advertise-client-urls $url:2379 \
                --listen-peer-urls $url:2380 --initial-advertise-peer-urls $url:2380
            UNIT
            done
            keys() { ternctl --endpoints 10.77.0.1:2379 "$@"; }
            await keys put mine precious
            hosts "store: {binary: $TERN_ETCD}" >plain.yaml
            exits 3 run quick --cluster plain.yaml
            shows 'port 2379 is already in use'
            more=', unit: etcd' hosts >lab.yaml
            exits 64 run quick --cluster lab.yaml
            shows 'n2 +host2 +etcd.service'
            exits 0 up lab.yaml
            exits 64 stop n1
            exits 64 down lab
            exits 0 cut n1 n2 --yes
            exits 3 run quick --cluster lab.yaml --yes
            shows 'cut n1 n2" is active'
            exits 0 heal
            exits 64 run membership --cluster lab.yaml --yes
            exits 0 run demo --cluster lab.yaml --yes
            shows 'kill @leader'
            [ "$(keys get --prefix '')" = $'mine\nprecious' ]
            [ "$(on_hosts 'systemctl is-active etcd' | grep -c ^active)" = 3 ]
            hosts_clean
            """#
        )
    }
}
