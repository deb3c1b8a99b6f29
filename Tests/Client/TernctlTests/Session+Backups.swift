import Testing

extension Session {
    /// `wipe` starts an empty member, always with the same cluster ID unless it gets other flags.
    private static let backupFunctions = #"""
        $ stop() { [ -z "$*" ] || { kill -KILL "$@"; wait "$@"; } 2> /dev/null; true; }; trap 'stop $(jobs -p)' EXIT
        $ wipe() { stop $member; rm -rf data; ternd --data-dir data --bcrypt-cost 4 "$@" > log 2>&1 & member=$!; }
        $ rotate() { ternctl snapshot rotate b --keep 2 "$@" 2>&1 > /dev/null | sed -E 's/, so .*//; s/backup-0*([0-9]+)-\w+.db/\1/; s/ from \w{9,} to .*//; s/ in cluster .*//'; return ${PIPESTATUS[0]}; }
        $ kept() { ls b | sed -nE 's/^backup-0*([0-9]+)-.*db$/\1/p' | xargs; }
        $ put() { for key; do ternctl put $key v > /dev/null; done; }
        $ alert() { rotate --metrics-file m "$@"; sed -n 's/^tern_backup_key_loss.* /alert /p' m; }
        $ export ETCDCTL_COMMAND_TIMEOUT=120s; wipe; put a b; rotate; rotate
        """#

    /// Expects a transcript that begins with a member, its keys `a` and `b`, and two backups in `b`.
    static func expectAfterBackups(
        _ transcript: String,
        at place: SourceLocation = #_sourceLocation
    ) async throws {
        try await Session(isCutOff: true).expect(
            Self.backupFunctions + "\n" + transcript,
            at: place
        )
    }
}
