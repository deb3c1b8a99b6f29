import TestSupport
import Testing

@Suite struct BackupLossTests {
    @Test func `the last backup before a deletion stays until it is renamed`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ ternctl del --prefix '' > /dev/null; alert --keep 1
            Warning: the store has lost 2 of the 2 keys in b/2
            alert 1
            $ ternctl compaction 4 --physical > /dev/null; alert --keep 1; kept
            alert 1
            2 4
            $ mv b/backup-*02-* b/mine.db; alert
            alert 0
            """#
        )
    }

    @Test func `a wipe that repeats the first key is a loss`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ put c; rotate; wipe; put a a a a; ternctl compaction 5 --physical > /dev/null; rotate --keep 1; kept
            Warning: the store has lost 2 of the 3 keys in b/3
            3 4
            """#
        )
    }

    @Test func `leased keys, events and chosen prefixes may go`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ lease=$(ternctl lease grant 900 | cut -d' ' -f2); put "--lease=$lease /l"{1,2,3} /registry/events/{1,2,3}; rotate
            $ ternctl del --prefix /; put /jobs/{1,2,3}; rotate
            6
            $ ternctl del --prefix /; alert --keep 1 --churn-prefix /x/,/jobs/; kept
            3
            alert 0
            5
            """#
        )
    }

    @Test func `a store of only leased keys may replace them, but not be emptied`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ lease=$(ternctl lease grant 900 | cut -d' ' -f2); put "--lease=$lease "{a,b}; rotate
            $ ternctl del --prefix '' > /dev/null; put "--lease=$lease "{c,d}; rotate
            $ ternctl del --prefix '' > /dev/null; rotate --keep 1; kept
            Warning: the store has lost 2 of the 2 keys in b/4
            4 5
            """#
        )
    }

    @Test func `the last backups of earlier days stay on request`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ redate() { old=$(cd b; echo backup-*0$1-*); new=backup-00000000$1-$2T000000Z.db; mv b/$old b/$new; sed -i s/$old/$new/ b/series.json; }
            $ rotate --keep 3; redate 1 20200101; redate 2 20200102; redate 3 20200102
            $ rotate --keep 1 --keep-daily 3; kept
            1 3 4
            $ rotate --keep-daily=-1
            Error: --keep-daily must be a number from 0 to 10000
            [128]
            """#
        )
    }

    /// Release 0.4.0 wrote the sample: it pinned backup 1, and then a stray member ended the series.
    @Test func `a directory of the first format goes on`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ rm -r b; tar --no-same-owner -xf '\#(BuiltTool.repository())/Tests/Client/TernctlTests/Samples/backups-0.4.0.tar.gz'; kept
            1 3 4
            $ { ternctl del --prefix ''; put c; ternctl compaction 5 --physical; } > /dev/null; rotate; alert; kept
            alert 1
            1 5 6
            """#
        )
    }
}
