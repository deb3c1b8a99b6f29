import TestSupport
import Testing

@Suite struct `ternctl snapshot save` {
    /// `begin NAME` starts a save from the stopped member, and waits until its temporary file is open.
    private static let begin = #"""
        $ begin() { ternctl snapshot save b/s.db > $1 2>&1 & printf -v $1 %s $!; until_ "ls -l /proc/$!/fd 2> /dev/null | grep -q '\.part$'"; }
        $ export ETCDCTL_COMMAND_TIMEOUT=120s ETCDCTL_DIAL_TIMEOUT=120s
        $ mkdir b; ternctl put k v
        OK
        """#

    @Test func `leaves a complete backup when two saves to one name overlap`() async throws {
        try await Session.withStore { session, store in
            let member = try #require(store.members[0].pid)
            try await session.expect(
                #"""
                \#(Self.begin)
                $ kill -STOP \#(member); begin first; begin second; kill -STOP $second
                $ kill -CONT \#(member); wait $first; head -1 first
                Snapshot saved at b/s.db
                $ ternctl snapshot status b/s.db > /dev/null
                $ kill -CONT $second; wait $second; head -1 second
                Snapshot saved at b/s.db
                $ ternctl snapshot status b/s.db > /dev/null; ls b
                s.db
                """#
            )
        }
    }

    @Test func `keeps the earlier backup when it is killed, and removes what a killed save left`()
        async throws
    {
        try await Session.withStore { session, store in
            let member = try #require(store.members[0].pid)
            try await session.expect(
                #"""
                \#(Self.begin)
                $ ternctl snapshot save b/s.db > /dev/null; cp b/s.db earlier; touch b/s.db.notes.part
                $ kill -STOP \#(member); begin killed; kill -KILL $killed; wait $killed 2> /dev/null; kill -CONT \#(member)
                $ cmp b/s.db earlier; ls b | wc -l
                3
                $ ternctl snapshot save b/s.db > /dev/null; ls b
                s.db
                s.db.notes.part
                """#
            )
        }
    }

    @Test func `follows a link, and refuses a pipe`() async throws {
        try await Session.withStore { session, _ in
            try await session.expect(
                #"""
                \#(Self.begin)
                $ ln -s b/s.db link; mkfifo pipe
                $ ternctl snapshot save link > /dev/null; ternctl snapshot status b/s.db > /dev/null
                $ ternctl snapshot save pipe 2>&1 | grep -c 'not a regular file'; stat -c %F link pipe
                1
                symbolic link
                fifo
                """#
            )
        }
    }
}
