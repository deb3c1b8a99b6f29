import DataDirectories

/// What is told of a file.
extension Command {
    static func snapshotStatus(in group: String) -> Command {
        Command(
            name: "status",
            operands: "FILE",
            summary: "Verify a snapshot and print its status",
            details: """
                Prints the hash, revision, number of live keys, size and storage version. FILE \
                may also be member/snap/db of a stopped member.
                """,
            example: "\(group) status backup.db -w table",
            isOffline: true
        ) {
            let path = try $0.one("snapshot status requires exactly one argument")
            let printer = try Printer($0)
            let status = try Backup(path).status()
            let hash = String(status.hash, radix: 16)
            try printer.show(
                Answer(
                    numbers: [
                        ("hash", "Hash", Int64(status.hash)),
                        ("revision", "Revision", status.revision),
                        ("totalKey", "Keys", Int64(status.keys)),
                        ("totalSize", "Size", Int64(status.bytes)),
                    ],
                    text: ("version", "Version", status.version),
                    Table(
                        headings: ["hash", "revision", "total keys", "total size", "version"],
                        rows: [
                            [
                                hash, "\(status.revision)", "\(status.keys)",
                                Spelling.size(status.bytes), status.version,
                            ]
                        ]
                    )
                )
            )
        }
    }

    static let snapshotInspect = Command(
        name: "inspect",
        operands: "FILE",
        summary: "Print a snapshot's free space, alarms and faulty member records",
        details: """
            No key is printed. False learners are voters whose record says that they are learners. \
            Unknown members have a record, but are not in Raft's configuration. Both can break an \
            upgrade to etcd 3.6, and a restore erases both.
            """,
        example: "util snapshot inspect backup.db -w table",
        isOffline: true
    ) {
        let path = try $0.one("snapshot inspect requires exactly one argument")
        let printer = try Printer($0)
        let found = try Backup(path).inspect()
        let numbers = [
            ("size", "Size", found.bytes), ("sizeInUse", "Size in use", found.bytesInUse),
            ("members", "Members", found.members),
            ("falseLearners", "False learners", found.falseLearners),
            ("unknownMembers", "Unknown members", found.unknownMembers),
            ("v2Size", "V2 size", found.v2Bytes),
        ].map { ($0, $1, Int64($2)) }
        let alarms = found.alarms.joined(separator: " ")
        let table = Table(
            headings: numbers.map(\.1) + ["Alarms"],
            rows: [numbers.map { "\($0.2)" } + [alarms]]
        )
        let revisions = [
            ("revision", "Revision", found.revision),
            ("compactRevision", "Compact revision", found.compactRevision),
        ]
        try printer.show(
            Answer(numbers: numbers + revisions, text: ("alarms", "Alarms", alarms), table)
        )
    }

    static let fileHash = Command(
        name: "hashkv",
        operands: "FILE",
        summary: "Print the key-value history hash of a file",
        details: """
            The hash equals that of endpoint hashkv for a member with the same data. FILE is \
            a snapshot, or member/snap/db of a stopped member.
            """,
        example: "util hashkv backup.db --rev 1000",
        options: [.hashedRevision]
    ) {
        guard $0.operands.count == 1 else {
            throw Failure("accepts 1 arg(s), received \($0.operands.count)")
        }
        let printer = try Printer($0)
        let found = try Backup($0.operands[0].text).hashKeys(at: $0.integer(.hashedRevision))
        let numbers = [
            ("hash", "Hash", Int64(found.hash)), ("hashRevision", "Hash revision", found.revision),
            ("compactRevision", "Compact revision", found.compactRevision),
        ]
        let table = Table(headings: numbers.map(\.1), rows: [numbers.map { "\($0.2)" }])
        try printer.show(Answer(numbers: numbers, table))
    }
}

extension Answer {
    /// A few numbers and perhaps a text, each under its name in JSON and in fields, and as the one row of
    /// a table.
    fileprivate init(
        numbers: [(json: String, field: String, value: Int64)],
        text: (json: String, field: String, value: String)? = nil,
        _ table: Table
    ) {
        self.init(
            simple: table.list,
            fields: {
                for number in numbers { $0.field(number.field, number.value) }
                if let text { $0.field(text.field, text.value) }
            },
            json: {
                $0.object {
                    for number in numbers { $0.member(number.json, number.value) }
                    if let text { $0.member(text.json, text.value) }
                }
            },
            table: table
        )
    }
}

extension Option {
    fileprivate static let hashedRevision = Option(
        "rev",
        .integer,
        "Last revision to hash; the latest by default."
    )
}
