import TestSupport
import Testing

/// What the books print, typed under the name `etcdctl`.
@Suite(.serialized) struct `The tutorials` {
    /// In a network of its own, since they have the member on 2379 and 2380.
    private static let start = """
        $ trap 'kill $member' EXIT
        $ up() { ternd "$@" > log 2>&1 & member=$!; until_ 'etcdctl endpoint health --command-timeout 50ms > /dev/null 2>&1'; }
        $ down() { kill $member; wait $member 2> /dev/null; true; }

        """

    @Test func `run on a member without any configuration`() async throws {
        try await Session(isCutOff: true).expect(
            Self.start + #"""
                $ up; ls -d *.etcd
                default.etcd
                $ etcdctl set key value1
                etcdctl: set uses API v2, whose keys and users are separate from those of v3
                value1
                $ etcdctl get key
                etcdctl: API v3 has no such key; showing the API v2 key
                key
                value1
                $ ETCDCTL_API=3 etcdctl get key; ETCDCTL_API=2 etcdctl get key
                value1
                $ etcdctl del key; etcdctl snapshot save s.db > /dev/null
                0
                etcdctl: API v2 has a key of that name; use rm to remove it
                $ quiet() { etcdctl "$@" 2> /dev/null; }
                $ quiet set key2 {"Name":"Ali:""location:""Riyadh"}
                {Name:Ali:location:Riyadh}
                $ quiet mkdir d && quiet ls --recursive && quiet rmdir d
                /d
                /key
                /key2
                $ quiet mk k v && quiet update k w && quiet setdir e && quiet updatedir e --ttl 100 && quiet rm k
                v
                w
                PrevNode.Value: w
                $ quiet cluster-health && etcdctl member list
                member 8e9e05c52164694d is healthy: got healthy result from http://localhost:2379
                cluster is healthy
                8e9e05c52164694d, started, default, http://localhost:2380, http://localhost:2379, false
                $ etcdctl put three 3 && etcdctl backup --data-dir default.etcd --backup-dir copy
                OK
                $ down; up --data-dir copy --force-new-cluster; quiet get key --print-value-only; etcdctl get three
                value1
                three
                3
                """#
        )
    }

    @Test func `run with their configuration file and their certificates`() async throws {
        try await Session(isCutOff: true).expect(
            Self.start + #"""
                $ printf '%s\n' 'name: my-etcd' 'data-dir: data' 'initial-cluster-state: new' 'initial-cluster: my-etcd=http://localhost:2380' {listen-client,advertise-client}-urls:\ http://localhost:2379 {listen-peer,initial-advertise-peer}-urls:\ http://localhost:2380 > etcd.yml
                $ up --config-file etcd.yml; export ETCDCTL_API=3; etcdctl put /registry/a 1
                OK
                $ etcdctl snapshot save s.db; etcdctl snapshot restore s.db --data-dir=DIR 2> /dev/null; etcdctl endpoint health | cut -d= -f1
                Snapshot saved at s.db
                Server version 3.6.0
                127.0.0.1:2379 is healthy: successfully committed proposal: took\#u{20}
                $ down; tern pki init > /dev/null 2>&1; cp pki/etcd/* .
                $ ternd --data-dir DIR --{listen,advertise}-client-urls=https://127.0.0.1:2379 --cert-file server.crt --key-file server.key --trusted-ca-file ca.crt > log 2>&1 & member=$!
                $ ETCDCTL_API=3 etcdctl get / --prefix --keys-only --limit=10 --cacert ca.crt --cert server.crt --key server.key --command-timeout 60s
                /registry/a

                """#
        )
    }

    @Test func `run a command for each change, and import a dump`() async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                $ export ETCDCTL_API=2; at=$(etcdctl -o extended set /w 1 | sed -n 's/^Modified-Index: //p')
                $ etcdctl exec-watch --after-index $at /w -- sh -c 'echo $ETCD_WATCH_ACTION $ETCD_WATCH_VALUE' > seen & watch=$!
                $ etcdctl update /w 2; until_ '[ -s seen ]'; kill $watch; wait $watch; cat seen
                2
                update 2
                $ etcdctl rm /w --with-index -5 2> /dev/null; ETCDCTL_API= etcdctl get x/../w; etcdctl get /w
                2
                $ file() { echo "\"$1\":{\"Path\":\"/$1\",\"Value\":\"v\",\"Children\":null,\"ExpireTime\":\"$2\"}"; }
                $ echo "{\"Root\":{\"Path\":\"/\",\"Children\":{$(file a 0001-01-01T00:00:00Z),$(file _b 0001-01-01T00:00:00Z),$(file old 2014-01-01T00:00:00+02:00)}}}" > dump
                $ etcdctl import --snap dump; etcdctl ls --sort; etcdctl -o extended get old | grep -c '^TTL: [23]..$'
                starting to import snapshot dump with 10 clients
                finished importing 2 keys
                /a
                /old
                /w
                1
                $ etcdctl import --snap dump --hidden /_b | tail -1; etcdctl import --snap seen
                finished importing 3 keys
                seen is not a JSON dump of a v2 store; for a database, use `snapshot restore`
                [1]
                """#
            )
        }
    }
}
