import ArgumentParser
import Faults

extension FaultKind {
    /// The command's line under USAGE.
    var synopsis: String {
        (["tern", self.rawValue] + [self.positional?.synopsis, "[<options>]"].compactMap(\.self))
            .joined(separator: " ")
    }

    /// The command's entry under ARGUMENTS; hidden if it takes none.
    var argumentHelp: ArgumentHelp {
        guard let (synopsis, text) = self.positional else { return .private }
        // The parser adds the outer brackets.
        let name = synopsis.drop { "[<".contains($0) }.reversed().drop { ">]. ".contains($0) }
        return ArgumentHelp(text, valueName: String(name.reversed()).replacing("[", with: ""))
    }

    /// The options of its own syntax, such as `--force`.
    var options: [String] {
        self.usage.split { " []".contains($0) }.map(String.init).filter { $0.hasPrefix("--") }
    }

    private var positional: (synopsis: String, text: String)? {
        let roles = "@leader, @followers, @any, @majority or @all"
        let members = "Member names, or roles of running members: \(roles)."
        let ends = """
            The two ends of the link. Each is a member name, a role (\(roles)), @clients, or one \
            client of a run, such as c3. Commas join several into one end.
            """
        return switch self {
        case .ring: nil
        case .cut, .reset: ("<a> <b>", ends)
        case .slow: ("<a> <b> <latency>", ends)
        case .lossy: ("<a> <b> <percent>", ends)
        case .throttle: ("<a> <b> <rate>", ends)
        case .slowDisk:
            ("<members> ... <latency>", "\(members) Then a latency such as 300ms, or forever.")
        case .clock: ("<members> ... [<jump>]", "\(members) Then a jump such as +30s or -5m.")
        case .split:
            ("<groups>", "Groups of member names or roles: commas within, slashes between.")
        case .add: ("[<name>]", "Name of the new member. By default, the next free one.")
        case .promote: ("<member>", "Name of the learner.")
        case .remove, .replace:
            ("<member>", "One member: its name, or @leader or @any for a running one.")
        case .corrupt:
            (
                "<member> <file>",
                "One member: its name, @leader or @any. Then wal, db, snapshot or any."
            )
        case .moveLeader: ("<member>", "Name of a voter, or @followers for a random follower.")
        case .compact: ("[<revision>]", "Oldest revision to keep. By default, the current one.")
        case .backup: ("<file>", "File to write. An existing file is replaced.")
        case .restore: ("<file>", "Backup from tern backup or etcdctl snapshot save.")
        default: ("<members> ...", members)
        }
    }
}
