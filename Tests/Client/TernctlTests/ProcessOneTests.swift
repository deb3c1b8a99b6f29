import TestSupport
import Testing

/// The kernel drops a signal for which process 1 of a PID namespace has no handler.
@Suite struct `As process 1 of a container` {
    /// `start COMMAND...` writes its output to `out`; `stop SIGNAL` returns its status.
    private static let functions = #"""
        $ start() { : > out; unshare --map-root-user --pid --fork --kill-child "$@" >> out 2>&1 <&0 & outer=$!; }
        $ stop() { kill -$1 $(cat /proc/$outer/task/$outer/children); until_ '! kill -0 $outer 2> /dev/null'; kill -KILL $outer 2> /dev/null; wait $outer; }
        """#

    @Test(arguments: [("TERM", 143), ("INT", 130)])
    func `ternctl ends at a signal, also while it waits for a password`(
        signal: String,
        status: Int
    ) async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                \#(Self.functions)
                $ ternctl put k v; start ternctl watch k --rev 1; until_ 'grep -q PUT out'; stop \#(signal)
                OK
                [\#(status)]
                $ mkfifo keys; start ternctl get k --user root <> keys; until_ 'grep -q Password out'; stop \#(signal)
                [\#(status)]
                """#
            )
        }
    }

    @Test func `ternd ends at SIGTERM while it starts, and with 0 once it serves`() async throws {
        let urls =
            "--listen-client-urls unix://c:1 --advertise-client-urls unix://c:1"
            + " --listen-peer-urls unix://p:1 --initial-advertise-peer-urls unix://p:1"
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                \#(Self.functions)
                $ ternctl put /_etcd/registry/t/_config/size 3
                OK
                $ start ternd --data-dir a \#(urls) --discovery-token t --discovery-endpoints $ETCDCTL_ENDPOINTS
                $ until_ 'grep -q waiting out'; stop TERM
                [143]
                $ start ternd --data-dir b \#(urls); until_ 'grep -q "ready to serve" out'; stop TERM
                """#
            )
        }
    }
}
