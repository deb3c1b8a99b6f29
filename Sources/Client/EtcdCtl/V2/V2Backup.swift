import DataDirectories

enum V2Backup {
    private static let target = Option("backup-dir", .text("DIRECTORY"), "Destination directory.")
    private static let targetLog = Option(
        "backup-wal-dir",
        .text("DIRECTORY"),
        "Dedicated WAL directory for the copy."
    )
    private static let withV3 = Option(
        "with-v3",
        .boolean,
        "Ignored: v3 keys are always copied."
    )

    /// `group` precedes its name in the example.
    static func command(in group: String = "") -> Command {
        Command(
            name: "backup",
            summary: "Copy the data directory of a running or stopped member",
            details: "Start a member on the copy with --force-new-cluster.",
            example: group + "backup --data-dir default.etcd --backup-dir copy.etcd",
            options: [.dataDirectory, .walDirectory, target, targetLog, withV3],
            isOffline: true
        ) { invocation in
            func given(_ option: Option) -> String? {
                invocation.text(option).isEmpty ? nil : invocation.text(option)
            }
            let (source, copy) = (
                try invocation.required(.dataDirectory), try invocation.required(target)
            )
            try DirectoryCopy(dataDirectory: source, walDirectory: given(.walDirectory))
                .write(to: copy, walDirectory: given(targetLog))
        }
    }
}
