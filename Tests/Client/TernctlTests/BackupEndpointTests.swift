import TestSupport
import Testing

@Suite struct BackupEndpointTests {
    /// As with kubeadm, two members join the first, which alone gives the cluster its ID.
    private static let threeMembers = #"""
        $ join() { eval "$(ternctl member add m$1 --peer-urls http://127.0.0.1:$1380 | grep ^ETCD_INITIAL_CLUSTER=)"; ternd --name m$1 --{listen,advertise}-client-urls=http://127.0.0.1:$1379 --{listen,initial-advertise}-peer-urls=http://127.0.0.1:$1380 --initial-cluster $ETCD_INITIAL_CLUSTER --initial-cluster-state existing > log$1 2>&1 & pids[$1]=$!; until_ "ternctl member list | grep -q ', m$1,'"; }
        $ wipe --strict-reconfig-check=false; put a b; join 3; join 4; all=--endpoints=localhost:2379,127.0.0.1:3379,127.0.0.1:4379
        """#

    @Test func `a stray member neither ends a series nor supplies a backup`() async throws {
        try await Session.expectAfterBackups(
            #"""
            \#(Self.threeMembers)
            $ keys() { ternctl snapshot status ${1:-b/latest.db} | cut -d, -f3; }
            $ wipe --listen-peer-urls http://127.0.0.1:9380; rotate
            Error: the cluster's revision fell from 3 to 1
            [1]
            $ rotate --endpoints 127.0.0.1:3379; kept
            2 3
            $ late() { kill -STOP ${pids[@]}; (sleep 0.3; kill -CONT ${pids[@]}) & rotate $all > said; }
            $ late && keys; rm b/series.json; late && keys
             2
             2
            $ stop ${pids[4]}; advice() { ternctl snapshot rotate b --keep 2 $all --command-timeout 1s 2>&1 | grep -o "$1" > advice; }
            $ until_ "advice 'ternctl snapshot save FILE [^\`]*'"; sh advice > /dev/null; keys FILE
             2
            $ stop ${pids[3]}; rm b/series.json; until_ "advice 'the endpoints disagree'"; kept
            3 4 5
            """#
        )
    }

    /// The wiped member has the same v3 history without the v2 key, as a snapshot of etcd would.
    @Test func `only a backup with v2 data replaces one with v2 data`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ putV2() { curl -sSf -XPUT -dvalue=v 127.0.0.1:2379/v2/keys/k > /dev/null; }
            $ putV2; rotate; rotate; wipe; put a b; rotate; rotate; rotate; kept
            3 4 6 7
            $ ternctl snapshot rotate b --keep 2 | grep -c '^Kept b/backup-0*4-.* v2 data'
            1
            $ putV2; rotate; kept
            8 9
            """#
        )
    }

    @Test func `a download that breaks off gets no advice about TLS`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ for key in {1..20}; do head -c 1000000 /dev/zero | tr '\0' x | ternctl put $key > /dev/null; done
            $ ternctl snapshot save s.db > said 2>&1 & saver=$!
            $ until [ -n "$(find . -maxdepth 1 -name 's.db*' -size +0)" ] || ! kill -0 $saver; do :; done 2> /dev/null
            $ stop $member; wait $saver; grep -c https said
            0
            [1]
            """#
        )
    }

    @Test func `the previous backup settles a tie`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ ternd --data-dir twin --{listen,advertise}-client-urls=http://127.0.0.1:3379 --listen-peer-urls http://127.0.0.1:3380 > log3 2>&1 &
            $ ETCDCTL_ENDPOINTS=127.0.0.1:3379 put x y z; both=--endpoints=127.0.0.1:3379,127.0.0.1:2379
            $ rotate $both; kept
            Warning: ignoring 127.0.0.1:3379
            2 3
            $ rm b/series.json; rotate $both
            Error: the endpoints disagree on the cluster, or too few answer
            [1]
            $ stop $!; rotate $both
            Warning: half of the endpoints did not answer
            """#
        )
    }

    @Test func `two proxies of one cluster agree`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ for at in 127.0.0.1:{3,4}379; do '\#(try ToolLookup.etcd())' grpc-proxy start --listen-addr $at --advertise-client-url $at > /dev/null 2>&1 & ternctl get k --endpoints $at; done
            $ rotate --endpoints 127.0.0.1:3379,127.0.0.1:4379; kept
            2 3
            """#
        )
    }

    @Test func `a member whose disk hangs is passed over`() async throws {
        try await Session(isCutOff: true).expect(
            #"""
            $ trap '{ tern heal --all; tern down -v; } > /dev/null 2>&1' EXIT
            $ { tern up three --store tern --disk-faults && tern move-leader n2 && tern slow-disk n1 5m --file 'db*'; } > /dev/null 2>&1
            $ export ETCDCTL_COMMAND_TIMEOUT=120s; tern exec --member n2 -- ternctl put k v
            OK
            $ tern exec -- timeout 100 ternctl snapshot rotate b --keep 1 2>&1 | grep -c ^Saved
            1
            """#
        )
    }

    @Test func `a script's backup does not take a lab cluster for the store`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ trap 'stop $member; tern down -v > /dev/null' EXIT; tern up one --store tern > /dev/null 2>&1
            $ { ternctl snapshot save s.db; rotate; } 2>&1 | cut -d';' -f1
            Error: both lab cluster one and a store at 127.0.0.1:2379 are running
            Error: both lab cluster one and a store at 127.0.0.1:2379 are running
            $ rotate --endpoints 127.0.0.1:2379; tern exec --cluster one -- ternctl snapshot save s.db > /dev/null
            $ stop $member; member=; ternctl snapshot save s.db > /dev/null
            ternctl: using lab cluster one
            """#
        )
    }
}
