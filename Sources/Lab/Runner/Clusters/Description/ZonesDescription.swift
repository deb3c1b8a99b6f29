import YAMLFiles
import Basics
import ClusterModel
import Faults

/// The keys under `zones` in a cluster file.
enum ZonesDescription {
    static let nameForm = YAMLText(
        "a zone name",
        pattern: "[A-Za-z0-9][A-Za-z0-9._-]{0,62}",
        rule: "letters, digits, dots, dashes and underscores, at most 63"
    )

    static let zones = FileKeys<Zones, Zones>("zones", "The zones and the network between them.") {
        keys in
        keys.add(
            "names",
            .list(.text(Self.nameForm), count: 1...99),
            "The zones that members without their own are assigned to, in turn.",
            read: { $0.names = $1.words },
            write: { $0.names.isEmpty ? nil : .strings($0.names) }
        )
        keys.include(Self.path(isPair: false), at: \Zones.standard)
        let pair = Self.path(isPair: true)
        keys.add(
            "pairs",
            .list(pair.shape, count: 0...1_000),
            "Other values for particular pairs of zones.",
            check: { zones, list, problems in
                zones.pairs = list.items.map { pair.read($0, over: Zones.Path(), &problems) }
            },
            write: { $0.pairs.isEmpty ? nil : .array($0.pairs.map(pair.document)) }
        )
    }

    private static func path(isPair: Bool) -> FileKeys<Zones.Path, Zones.Path> {
        FileKeys<Zones.Path, Zones.Path>("pair", "The network between two zones.") { keys in
            if isPair {
                keys.add(
                    "between",
                    .list(.text(Self.nameForm), count: 2...2),
                    required: true,
                    "The two zones.",
                    read: { $0.between = $1.words },
                    write: { .strings($0.between) }
                )
            }
            keys.add(
                "roundTrip",
                .duration,
                "The round-trip time between members in different zones, at most 500ms.",
                check: { path, value, problems in
                    path.roundTrip = value.duration
                    if path.roundTrip ?? .zero > .milliseconds(500) {
                        problems.append(value.problem("a round trip can take at most 500ms"))
                    }
                },
                write: { $0.roundTrip.map { .string(SpanText.whole($0)) } }
            )
            keys.add(
                "bandwidth",
                .text(YAMLText("a rate such as 100mbit")),
                "The bandwidth between two members in different zones, in each direction.",
                check: { path, value, problems in
                    do { path.bytesPerSecond = try value.string.map { try Rate.parse($0) } } catch {
                        problems.append(value.problem("\(error)"))
                    }
                },
                write: { $0.bytesPerSecond.map { .string(Rate.print($0)) } }
            )
        }
    }
}
