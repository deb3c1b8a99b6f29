import TestSupport
import Testing

/// What `scripts/differential --clients` cannot hold to etcdctl 3.5: the forms of 3.6, and what is added.
@Suite(.serialized) struct `ternctl on a store` {
    @Test func `reads and writes any bytes, in every form`() async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                $ ternctl put $'k\xff' $'a\tb\e[0m' && printf 'two\nlines' | ternctl put k
                OK
                OK
                $ ternctl get -prefix k -keys-only --hex
                \x6b

                \x6b\xff

                $ ternctl get --prefix k -w table
                +-------+-------------+---------+---------+----------+-------+
                |  KEY  |    VALUE    | VERSION | CREATED | MODIFIED | LEASE |
                +-------+-------------+---------+---------+----------+-------+
                | k     | two\nlines  | 1       | 3       | 3        |       |
                | k\xff | a\tb\x1b[0m | 1       | 2       | 2        |       |
                +-------+-------------+---------+---------+----------+-------+
                $ etcdctl get k -w table
                Error: table not supported as output format
                [4]
                $ ternctl get --prefix k -w text-json | sed 's/.*"kvs"://'
                [{"key":"k","create_revision":3,"mod_revision":3,"version":1,"value":"two\nlines"},{"key":{"base64":"a/8="},"create_revision":2,"mod_revision":2,"version":1,"value":"a\tb\u001b[0m"}],"count":2}
                $ ETCDCTL_WRITE_OUT=json ternctl get --prefix k --min-mod-rev 3 --print-value-only -w simple
                two
                lines
                $ printf '%x\n' $(ternctl get k -w fields | sed -n 's/"ClusterID" : //p') | grep -c -f - <(ternctl get k -w fields --hex)
                1
                $ ETCDCTL_PEERS=127.0.0.1:1 ETCDCTL_USERNAME=old ternctl get k --keys-only
                k

                $ ternctl del --range k l
                2
                $ ternctl endpoint status -w table | sed -n 2p | tr -s ' '
                | ENDPOINT | ID | VERSION | STORAGE VERSION | DB SIZE | IN USE | PERCENTAGE NOT IN USE | QUOTA | IS LEADER | IS LEARNER | RAFT TERM | RAFT INDEX | RAFT APPLIED INDEX | ERRORS | DOWNGRADE TARGET VERSION | DOWNGRADE ENABLED | LEADER | LAG |
                $ ternctl endpoint status -w table | sed -n 4p | tr -d ' ' | cut -d'|' -f4,5,9,10,18
                3.6.14|3.6.0|2.1GB|true|m1
                $ ternctl downgrade validate 3.5
                Downgrade validate success, cluster version 3.6
                $ ternctl snapshot save s.db && stat -c %a s.db* && ternctl snapshot save none/s.db
                Snapshot saved at s.db
                Server version 3.6.0
                600
                Error: creating none/s.db: No such file or directory
                [5]
                """#
            )
        }
    }

    @Test func `does a transaction whole or not at all, whatever is typed`() async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                $ id=$(ternctl lease grant 600 | cut -d' ' -f2); ternctl put k v --lease $id
                OK
                $ printf '\xef\xbb\xbflease("k") = "%s"\r\n\r\nput "a b" "\\x41"\r\nget "a b"\r\n\r\n\r\n' $id | ternctl txn
                SUCCESS

                OK

                a b
                A
                $ printf 'mod("k") >= "1"\n\n\n\n' | ternctl txn
                Error: malformed comparison: mod("k") >= "1" (the operator must be =, !=, < or >)
                [3]
                $ printf '\nput cut 1\n' | ternctl txn
                Error: EOF: each of the three parts ends with an empty line
                [3]
                $ printf '\nput cut "1\n\n\n' | ternctl txn
                Error: invalid txn request: put cut "1 (unclosed quote or invalid escape: put cut "1)
                [3]
                $ printf '\nput cut 1\n\n\n' | iconv -t UTF-16 | ternctl txn
                Error: cannot read the input: the text is UTF-16; use UTF-8
                [3]
                $ ternctl get cut
                """#
            )
        }
    }

    @Test func `gives a lock back when it is ended, and passes a command's status on`() async throws
    {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                $ ternctl lock job > first & holder=$!; until_ '[ -s first ]'
                $ ternctl lock job -- sh -c 'echo $ETCD_LOCK_REV; exit 7' > second 2>&1 & waiter=$!
                $ until_ '[ $(ternctl get --prefix job/ | grep -c job/) = 2 ]'; cat second
                $ kill $holder; wait $holder
                $ wait $waiter
                [7]
                $ cat second; ternctl lease list
                4
                Error: exit status 7
                found 0 leases
                $ ternctl lock job --ttl 2 -- sh -c 'echo $ETCD_LOCK_KEY > key; exec sleep 600' 2> said & holder=$!
                $ until_ '[ -s key ]'; ternctl lease revoke $(cut -d/ -f2 key) > /dev/null; wait $holder
                [1]
                $ cut -d: -f1,2 said
                Error: session expired
                """#
            )
        }
    }

    @Test func `mirrors to a list of endpoints of which the first is down`() async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                $ ternctl put a/k v
                OK
                $ ternctl make-mirror --prefix a/ --dest-prefix b/ --command-timeout 60s "unix://absent:1,$ETCDCTL_ENDPOINTS" & mirror=$!
                $ until_ 'ternctl get b/k | grep -q v'; kill $mirror; ternctl get b/k
                b/k
                v
                $ ternctl make-mirror ,
                Error: the destination is empty
                [2]
                """#
            )
        }
    }

    @Test func `watches on when its member dies, and names the one that is unhealthy`() async throws
    {
        try await Session.withStore(members: 3) { session, store in
            let (pid, lost) = (try #require(store.members[0].pid), store.clientURLs[0])
            let second = try #require(store.members[1].pid)
            try await session.expect(
                #"""
                $ ternctl watch --prefix k --rev 1 -- sh -c 'echo $ETCD_WATCH_KEY' > seen & watch=$!
                $ ternctl put k1 v; until_ 'grep -q \"k1 seen'; kill -9 \#(pid)
                OK
                $ until_ 'ternctl get k1 > /dev/null'; ternctl put k2 v --command-timeout 60s
                OK
                $ until_ 'grep -q \"k2 seen'; kill $watch; paste -s seen
                PUT\#tk1\#tv\#t"k1"\#tPUT\#tk2\#tv\#t"k2"
                $ ternctl endpoint health --endpoints \#(lost) --command-timeout 100ms 2>&1 | cut -d: -f3-5
                \#(store.members[0].clientPort) is unhealthy: failed to commit proposal: context deadline exceeded

                $ kill -9 \#(second); until_ 'ternctl member list --command-timeout 1s 2>&1 | grep -q "no leader$"'
                $ ternctl get k1 --consistency s
                k1
                v
                """#
            )
        }
    }

    @Test func `finds the lab's cluster, and so does any client under tern exec or after tern env`()
        async throws
    {
        try await Session().expect(
            #"""
            $ trap 'tern down --all -v > /dev/null' EXIT
            $ printf 'apiVersion: tern/v1\nkind: Cluster\nname: safe\nmembers: 1\ntls: auto\nusers: auto\n' > safe.yaml
            $ tern up safe.yaml --store tern > /dev/null 2>&1; printf v | ternctl put $'\xff'
            OK
            $ tern exec -- etcdctl get $'\xff' --hex
            \xff
            \x76
            $ tern exec -- sh -c 'exit 9'
            [9]
            $ tern exec -- no-such-program
            tern: running no-such-program: No such file or directory
            [127]
            $ ternctl get k --user root:wrong
            Error: etcdserver: authentication failed, invalid user ID or password
            [2]
            $ tern env | grep -c "$(cat .local/state/tern/clusters/safe/tern-secrets/*password*)"
            0
            [1]
            $ eval "$(tern env)"; etcdctl user list
            root
            $ ternctl get k --debug --endpoints 127.0.0.1:1 --command-timeout 1ms 2>&1 | grep -E '_(USER|KEY)='
            ETCDCTL_KEY=
            ETCDCTL_USER=
            $ ETCDCTL_CACERT= etcdctl get k --command-timeout 2s 2>&1 | grep -c 'is from the wrong CA'
            1
            """#
        )
    }
}
