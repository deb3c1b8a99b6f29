import Basics

/// What `--help` prints, in 80 columns.
struct Help {
    private let invocation: Invocation
    private static let width = 80

    init(_ invocation: Invocation) {
        self.invocation = invocation
    }

    var text: String {
        let (program, command) = (self.invocation.program, self.invocation.command)
        let rest = command.commands.isEmpty ? "[OPTIONS] \(command.operands)" : "COMMAND [OPTIONS]"
        // The root's options are many, and stand in its own help alone.
        let isRoot = self.invocation.path.count == 1
        let options = self.invocation.path.dropFirst(isRoot ? 0 : 1).reversed().flatMap(\.options)
        let call = "\(program) \(self.invocation.name)".trimmed
        let sections = [
            Self.wrapped(command.summary + "."),
            Self.wrapped(command.details),
            ["Usage:"] + Self.wrapped(rest, behind: "  \(call) "),
            Self.list("Commands:", command.commands.map { ($0.name, $0.summary) }),
            Self.list("Options:", (options + [.help]).map(Self.row)),
            isRoot ? [] : ["Global options: \(program) --help"],
            ["Example:", "  \(program) \(self.example)"],
        ]
        return sections.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }
            .joined(separator: "\n\n")
    }

    private var example: String {
        let example = self.invocation.command.example
        guard self.invocation.program == .etcdutl else { return example }
        return String(example.trimmingPrefix("util "))
    }

    private static func row(_ option: Option) -> (String, String) {
        let value =
            switch option.kind {
            case .boolean: ""
            case .integer: " N"
            case .duration: " TIME"
            case .text(let word), .list(let word): " \(word)"
            }
        let letters = option.spellings.filter { $0.count == 2 }
        let words = option.spellings.filter { $0.count > 2 }
        var text = option.summary
        if !option.choices.isEmpty { text += " One of \(option.choices.joined(separator: ", "))." }
        if !option.standard.isEmpty { text += " Default: \(option.standard)" }
        if words.count > 1 { text += " (also \(words.dropFirst().joined(separator: ", ")))" }
        return ((letters + words.prefix(1)).joined(separator: ", ") + value, text)
    }

    private static func list(_ title: String, _ rows: [(name: String, text: String)]) -> [String] {
        guard let longest = rows.map(\.name.count).max() else { return [] }
        let column = min(longest, 26) + 4
        return [title]
            + rows.flatMap { name, text in
                let fits = name.count + 4 <= column
                let head = fits ? "  \(name)" : ""
                let lead = head + repeatElement(" ", count: column - head.count)
                return (fits ? [] : ["  \(name)"]) + Self.wrapped(text, behind: lead)
            }
    }

    /// Lines of words, the first behind `lead` and the others as far in.
    private static func wrapped(_ text: String, behind lead: String = "") -> [String] {
        var lines: [String] = []
        for word in text.split(separator: " ") {
            if let last = lines.last, last.count + 1 + word.count <= Self.width {
                lines[lines.count - 1] += " " + word
            } else {
                lines.append(
                    (lines.isEmpty ? lead : String(repeating: " ", count: lead.count)) + word
                )
            }
        }
        return lines
    }
}
