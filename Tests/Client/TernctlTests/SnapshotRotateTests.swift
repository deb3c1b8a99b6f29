import TestSupport
import Testing

@Suite struct `ternctl snapshot rotate` {
    @Test func `deletes only its own oldest files, whatever their times`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ old=$(readlink b/latest.db); new=backup-000000002-29990101T000000Z.db
            $ mv b/$old b/$new; sed -i s/$old/$new/ b/series.json; touch -d 2200-01-01 b/$new
            $ rotate; rotate; kept; stat -Lc %a b b/latest.db
            3 4
            700
            600
            $ mv b/backup-*03-* b/renamed.db; put c; ternctl snapshot save b/latest.db > /dev/null
            $ cp b/renamed.db b/backup-000000001-20200101T000000Z.db; touch b/{notes,incoming.8000000000000000}.part
            $ rotate; rotate; rotate; kept; ls b | grep -v ^backup | xargs
            Warning: b/4 was replaced, and no longer counts as a backup
            Warning: no earlier backup is left under its name
            1 4 6 7
            latest.db notes.part renamed.db series.json series.lock
            $ printf damage | dd of=b/latest.db bs=1 seek=9000 conv=notrunc status=none; rotate; kept
            Warning: b/7 cannot be verified, and no longer counts as a backup
            1 4 6 8
            $ truncate -s 5000 b/latest.db; rotate; kept; ls b | grep -c 'damaged$'
            Warning: b/8 cannot be verified, and no longer counts as a backup
            1 4 6 9
            2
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
        try await Session.expectAfterBackups(
            #"""
            $ wipe --initial-cluster-token other; put a b; rotate
            Error: the cluster ID changed
            [1]
            $ wipe; rotate
            Error: the cluster's revision fell from 3 to 1
            [1]
            $ put a a a; ternctl compaction 4 --physical > /dev/null; rotate --metrics-file metrics; test ! -e metrics && kept
            Error: the cluster's revision fell from 3 to 1
            1 2
            $ rm b/series.json; rotate; rotate; rotate; kept
            1 2 4 5
            """#
        )
    }

    @Test(arguments: ["put a c d", "put b a b a; ternctl compaction 5 --physical > /dev/null"])
    func `refuses a wiped cluster that has passed the old revision`(writes: String) async throws {
        try await Session.expectAfterBackups(
            #"""
            $ wipe; \#(writes); rotate; kept
            Error: the cluster's history differs from that in 2
            1 2
            """#
        )
    }

    @Test func `saves nothing without symbolic links, and makes room on a full disk`() async throws
    {
        try await Session.expectAfterBackups(
            #"""
            $ strace -fo /dev/null --inject=/^symlink:error=EOPNOTSUPP ternctl snapshot rotate b --keep 2 2>&1 | cut -d';' -f1; ls b | wc -l
            Error: cannot make a symbolic link in b: Operation not supported
            5
            $ export -f rotate kept; mv b old; mkdir b
            $ unshare -m bash -c 'mount -t tmpfs -o size=1m tmpfs b; cp -a old/* b; head -c 1M /dev/zero > b/filler 2> /dev/null; truncate -s -8K b/filler; rotate | grep -o "set --keep below"; kept; rotate --keep 1; kept'
            set --keep below
            1 2
            3
            """#
        )
    }

    @Test func `survives an operator's mistakes`() async throws {
        try await Session.expectAfterBackups(
            #"""
            $ ternctl snapshot rotate b --keep 2 --metrics-file m > /dev/full 2> /dev/null; echo $?; test -s m && kept
            6
            2 3
            $ rotate --metrics-file ./b/latest.db
            Error: --metrics-file ./b/latest.db would overwrite a file of the backups; choose another name
            [128]
            $ gzip b/backup-*; rotate; kept
            Warning: no earlier backup is left under its name
            4
            $ rotate --max-age 3d
            Error: invalid argument "3d" for "--max-age" flag: expected a duration in hours or smaller units, such as 72h
            [1]
            $ for name in y// n/.; do ternctl snapshot rotate $name --keep 1 > /dev/null; done; stat -c %a y n | xargs
            700 700
            $ rotate --user root < /dev/null | tail -1
            Warning: no password was given for user root; pass it on standard input or with --password
            $ wipe --quota-backend-bytes 1; put a 2> /dev/null; rm b/series.json; until_ 'ternctl alarm list | grep -q NOSPACE'; rotate
            Warning: the cluster has a NOSPACE alarm, which a restore of this backup keeps unless you add --disarm-alarms
            """#
        )
    }

    @Test func `logs in with a password file, skips a dead member, and writes metrics`()
        async throws
    {
        try await Session.expectAfterBackups(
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
