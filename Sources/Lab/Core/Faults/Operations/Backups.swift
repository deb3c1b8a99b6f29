extension FaultKind {
    /// The file of the backups that a nemesis takes, in the run's directory.
    private static let nemesisBackup = "backup.db"

    public static let backup: FaultKind = FaultKind(
        "backup",
        operands: FaultOperands(
            "FILE",
            "File to write. An existing file is replaced. @latest runs the command of the backup timer."
        ),
        traits: [.triggersCrashPoints],
        buttons: [
            .cluster("Back up", "file=backup.db").confirming("This replaces the file if it exists.")
        ],
        example: "backup.db",
        summary: "Save a snapshot of the cluster's data to a file."
    ) { words throws(FaultSyntaxError) in
        Fault(.backup, .backup(file: try words.word("a file")))
    } draw: { generator in
        generator.roster.isOnOneRelease ? Fault(.backup, .backup(file: nemesisBackup)) : nil
    }

    public static let restore: FaultKind = FaultKind(
        "restore",
        operands: FaultOperands(
            "FILE",
            "Backup from tern backup or etcdctl snapshot save, or @latest for the timer's newest."
        ),
        options: [
            FaultOption(
                name: "bump-revision",
                value: "number",
                help: "Raise the revision by this much, above any that clients have seen."
            ),
            FaultOption(
                name: "mark-compacted",
                help: "Mark the raised revision as compacted, which ends the clients' watches."
            ),
            FaultOption(
                name: "force",
                help:
                    "Remove the members whose hosts cannot be reached, and restore the others. Also accept a @latest that has lost its keys."
            ),
        ],
        traits: [.restartsMembers, .discardsData, .swapsFiles, .startsEpoch],
        buttons: [
            .cluster("Restore", "file=backup.db").confirming(
                "This discards all writes since the backup."
            )
        ],
        example: "backup.db --bump-revision 1000000 --mark-compacted",
        summary: "Restore all members from a backup, discarding later writes.",
        details: """
            The file is verified before any member stops. As in etcdutl, --bump-revision and \
            --mark-compacted require each other.
            """
    ) { words throws(FaultSyntaxError) in
        let marksCompacted = words.flag("--mark-compacted")
        let isForced = words.flag("--force")
        var bump: Int64 = 0
        if let text = try words.option("--bump-revision", "a number") {
            bump = try words.revision(text)
        }
        guard marksCompacted == (bump > 0) else {
            throw words.error("--bump-revision and --mark-compacted require each other")
        }
        let file = try words.word("a file")
        return Fault(.restore, .restore(file: file, bump: bump), isForced: isForced)
    } draw: { generator in
        guard generator.roster.backups.contains(nemesisBackup), generator.roster.isOnOneRelease
        else {
            return nil
        }
        return Fault(.restore, .restore(file: nemesisBackup, bump: generator.flip ? 1_000_000 : 0))
    }
}
