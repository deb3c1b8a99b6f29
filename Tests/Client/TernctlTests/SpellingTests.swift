import TestSupport
import Testing

/// `scripts/differential --clients ternd 'client-*'` compares many more lines with etcdctl 3.5.
@Suite struct `ternctl takes from etcdctl and etcdutl` {
    @Test func `a command's flag before and between the command's words`() async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                $ etcdctl put get v; etcdctl snapshot save s.db > /dev/null
                OK
                $ etcdutl --data-dir one snapshot restore s.db 2> /dev/null
                $ etcdutl snapshot --data-dir restore restore s.db 2> /dev/null
                $ ternctl --data-dir=three util snapshot restore s.db 2> /dev/null
                $ etcdutl --backup-dir four backup --data-dir one; ls -d */member
                four/member
                one/member
                restore/member
                three/member
                $ etcdctl --cluster=true endpoint health 2>&1 | grep -c 'is healthy'
                1
                $ etcdctl --prefix --print-value-only get g
                v
                $ etcdctl '' get --prefix --print-value-only
                v
                $ etcdctl --prefix get k
                Error: unknown flag: --prefix; if it is a flag of the command, put it after the last word of the command's name
                [1]
                $ etcdctl --limit 1 put k v
                Error: unknown flag: --limit
                [1]
                $ etcdctl --limit x get k
                Error: invalid argument "x" for "--limit" flag: expected a whole number
                [1]
                $ etcdctl u l; etcdctl he get | head -1 | grep -c .
                1
                """#
            )
        }
    }

    @Test func `every spelling of an endpoint`() async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                $ port=${ETCDCTL_ENDPOINTS##*:}; at=127.0.0.1:$port; etcdctl put k v
                OK
                $ try() { for one; do etcdctl --endpoints "$one" get k > /dev/null || echo "$one"; done; }
                $ try :$port http://:$port http://$at/v3 "http://$at?a=b" http://me:secret@$at "\"$at\",\"$at\""
                $ ternd --listen-client-urls unix://c:1 --advertise-client-urls unix://c:1 --listen-peer-urls unix://p:1 2> log & store=$!
                $ until_ 'grep -q "ready to serve" log'; try unix:c:1 unix://c:1 unix:$PWD/c:1 unix://$PWD/c:1; kill $store
                """#
            )
        }
    }

    @Test func `an empty password from the input`() async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                $ echo | etcdctl user add a --interactive=false
                User a created
                $ etcdctl user passwd a --interactive=false < /dev/null
                Password updated
                $ etcdctl put k v --user a < /dev/null 2> /dev/null
                OK
                $ echo | etcdctl user add b 2>&1 | tail -1
                Error: empty password
                """#
            )
        }
    }
}
