import TestSupport
import Testing

@Suite struct `ternctl snapshot rotate` {
    /// `wipe` starts an empty member, always with the same cluster ID unless it gets other flags.
    private static let functions = #"""
        $ stop() { [ -z "$member" ] || { kill -KILL $member; wait $member; } 2> /dev/null; }; trap stop EXIT
        $ wipe() { stop; rm -rf data; ternd --data-dir data --bcrypt-cost 4 "$@" > log 2>&1 & member=$!; }
        $ rotate() { ternctl snapshot rotate b --keep 2 "$@" 2>&1 > /dev/null | sed -E 's/, so .*//; s/backup-0*([0-9]+)-\w+.db/\1/; s/ from \w{9,} to .*//'; return ${PIPESTATUS[0]}; }
        $ kept() { ls b | sed -nE 's/^backup-0*([0-9]+)-.*/\1/p' | xargs; }
        $ put() { for key; do ternctl put $key v > /dev/null; done; }
        $ export ETCDCTL_COMMAND_TIMEOUT=120s; wipe; put a b; rotate; rotate
        """#

    private func expect(
        _ transcript: String,
        at place: SourceLocation = #_sourceLocation
    ) async throws {
        try await Session(isCutOff: true).expect(Self.functions + "\n" + transcript, at: place)
    }

    @Test func `deletes only its own oldest files, whatever their times`() async throws {
        try await self.expect(
            #"""
            $ old=$(readlink b/latest.db); new=backup-000000002-29990101T000000Z.db
            $ mv b/$old b/$new; sed -i s/$old/$new/ b/series.json; touch -d 2200-01-01 b/$new
            $ rotate; rotate; kept; stat -Lc %a b b/latest.db
            3 4
            700
            600
            $ mv b/backup-*03-* b/renamed.db; echo mine > b/latest.db
            $ cp b/renamed.db b/backup-000000001-20200101T000000Z.db; touch b/{notes,incoming.8000000000000000}.part
            $ rotate; rotate; rotate; kept; ls b | grep -v ^backup | xargs
            1 4 6 7
            latest.db notes.part renamed.db series.json series.lock
            $ printf damage | dd of=b/latest.db bs=1 seek=9000 conv=notrunc status=none; rotate; kept
            Warning: b/7 cannot be verified, and no longer counts as a backup
            1 4 6 7 8
            $ sed -i 's/backup-[^"]*/renamed.db/' b/series.json; rotate
            Error: b/series.json is not a record of backups; move it away to start a new series
            [1]
            $ rotate --keep 0
            Error: snapshot rotate needs --keep with a number from 1 to 10000
            [128]
            """#
        )
    }

    @Test func `refuses another cluster and a wiped one, until the record is deleted`() async throws
    {
        try await self.expect(
            #"""
            $ wipe --initial-cluster-token other; put a b; rotate
            Error: the cluster ID changed
            [1]
            $ wipe; rotate
            Error: the cluster's revision fell from 3 to 1
            [1]
            $ put a b c; rotate --metrics-file metrics; test ! -e metrics && kept
            Error: the cluster's revision fell from 3 to 1
            1 2
            $ rm b/series.json; rotate; rotate; rotate; kept
            1 2 4 5
            """#
        )
    }

    @Test(arguments: ["put a c d", "put b a b a; ternctl compaction 5 --physical > /dev/null"])
    func `refuses a wiped cluster that has passed the old revision`(writes: String) async throws {
        try await self.expect(
            #"""
            $ wipe; \#(writes); rotate; kept
            Error: the cluster's history differs from that in 2
            1 2
            """#
        )
    }

    @Test func `goes on after compactions, and keeps a backup whose keys have all gone`()
        async throws
    {
        try await self.expect(
            #"""
            $ put a c; { ternctl del b; ternctl compaction 6 --physical; } > /dev/null; rotate; rotate; kept
            3 4
            $ { ternctl del --prefix ''; ternctl compaction 7 --physical; } > /dev/null; rotate; rotate; rotate; kept
            Warning: no key of b/4 is left
            4 6 7
            """#
        )
    }

    @Test func `logs in with a password file, skips a dead member, and writes metrics`()
        async throws
    {
        try await self.expect(
            #"""
            $ { ternctl user add root:secret; ternctl auth enable; } > /dev/null; echo secret > password
            $ rotate > /dev/null
            [1]
            $ start=$(date +%s); umask 077
            $ rotate --endpoints 127.0.0.1:1,127.0.0.1:2379 --user root --password-file password --metrics-file m --metrics-job 'a"b' --max-age 1m
            $ kept; stat -c %a m; grep ^tern_backup_max m
            2 3
            644
            tern_backup_max_age_seconds{cluster_job="a\"b"} 60
            $ test "$(sed -n 's/^tern_backup_timestamp_seconds.* //p' m)" -ge $start
            """#
        )
    }
}
