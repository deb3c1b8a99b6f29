import Basics

extension FaultKind {
    private static let needsWrites = "The cluster must be started with tern up --disk-faults."

    public static let slowDisk: FaultKind = FaultKind(
        "slow-disk",
        operands: .members.then("LATENCY", "a latency such as 300ms, or forever"),
        options: [.file],
        traits: [.stalls],
        buttons: [.member("Slow disk", "$1 latency=300ms", if: .running)],
        example: "@leader 300ms --for 10s",
        summary: "Delay every sync of members' files.",
        details: "With the latency \"forever\", syncs hang until the fault is healed."
    ) { words throws(FaultSyntaxError) in
        let file = try words.file()
        let text = try words.lastWord("a latency")
        guard text == "forever" || text.first?.isNumber == true else {
            throw words.error("a latency such as 300ms, or forever, is missing")
        }
        let latency = text == "forever" ? nil : try SpanText.parse(text)
        guard latency != 0 else {
            throw words.error("the latency must be greater than zero, not \(text)")
        }
        return Fault(.slowDisk, DiskFault(.slow(latency: latency), try words.targets(), file: file))
    } draw: { generator in
        let hangs = generator.random.chance(0.25)
        let latency = hangs ? nil : generator.latency(usually: Int64(generator.measure) * 5_000_000)
        return Fault(.slowDisk, DiskFault(.slow(latency: latency), [generator.victim]))
    }

    public static let fullDisk: FaultKind = FaultKind(
        "full-disk",
        operands: .members,
        options: [.file],
        traits: [.failsDisk],
        buttons: [.member("Full disk", if: .running)],
        example: "n2 --for 10s",
        summary: "Fail members' writes with \"no space left on device\".",
        details: "A member that exits is restarted when the fault is healed. \(Self.needsWrites)"
    ) { words throws(FaultSyntaxError) in
        let file = try words.file()
        return Fault(.fullDisk, DiskFault(.full, try words.targets(), file: file))
    } draw: { generator in
        Fault(.fullDisk, DiskFault(.full, [generator.victim]))
    }

    public static let failedSync: FaultKind = FaultKind(
        "failed-sync",
        operands: .members,
        options: [.file],
        traits: [.interruptsWrites, .failsDisk],
        buttons: [.member("Failed syncs", if: .running)],
        example: "n2 --for 5s",
        summary: "Fail members' syncs with an I/O error.",
        details: "A member that exits is restarted when the fault is healed."
    ) { words throws(FaultSyntaxError) in
        let file = try words.file()
        return Fault(.failedSync, DiskFault(.failedSync, try words.targets(), file: file))
    } draw: { generator in
        Fault(.failedSync, DiskFault(.failedSync, [generator.victim]))
    }

    public static let powerLoss: FaultKind = FaultKind(
        "power-loss",
        operands: .members,
        options: [
            FaultOption(
                name: "drop-all",
                help: "Discard all unsynced data, and never a random part."
            )
        ],
        traits: [.interruptsWrites, .cutsPower],
        buttons: [.cluster("Power loss", "@all"), .member("Power loss", if: .running)],
        result: "lost power",
        example: "@all --for 2s",
        summary: "Kill members and discard the data that they have not synced.",
        details: "The members stay down as after tern kill. \(Self.needsWrites)"
    ) { words throws(FaultSyntaxError) in
        let dropsAll = words.flag("--drop-all")
        return Fault(.powerLoss, DiskFault(.powerLoss, try words.targets(), dropsAll: dropsAll))
    } draw: { generator in
        Fault(.powerLoss, DiskFault(.powerLoss, [generator.flip ? .all : generator.victim]))
    }
}

extension FaultOption {
    fileprivate static let file = FaultOption(
        name: "file",
        value: "pattern",
        help: "Affect only files with such a name, as in db or '*.wal'."
    )
}

extension FaultWords {
    fileprivate mutating func file() throws(FaultSyntaxError) -> String? {
        let pattern = try self.option("--file", "a file name")
        guard pattern?.contains("/") != true else {
            throw self.error("give a file name without its directory")
        }
        return pattern
    }
}
