import Basics
/// What `--help`, `--version` and a command line that cannot be read print.
enum HelpText {
    /// The short text under a refusal.
    static let usage = """
        Usage:

          ternd [flags]
            Start a server.

          ternd --version
            Show the version.

          ternd -h | --help
            Show help for all flags.

          ternd --config-file <path>
            Start a server from a file, ignoring flags and environment variables.
        """

    static var help: String {
        var text =
            self.usage + "\n\nEach flag has an environment variable: --data-dir is ETCD_DATA_DIR."
            + "\n\nExample:\n  ternd --name n1 --data-dir /var/lib/tern/n1\n"
        for section in FlagTable.sections {
            text += "\n\(section.title):\n"
            for flag in section.flags {
                text += self.folded("--\(flag.name) '\(flag.initial)'", first: 2, others: 6)
                text += self.folded(flag.help + self.note(flag), first: 4, others: 4)
            }
        }
        return text
    }

    /// Lines of at most 80 columns, indented by so many spaces.
    private static func folded(_ text: String, first: Int, others: Int) -> String {
        var lines = [String(repeating: " ", count: first - 1)]
        for word in text.split(separator: " ") {
            if lines[lines.count - 1].count + 1 + word.count > 80 {
                lines.append(String(repeating: " ", count: others - 1))
            }
            lines[lines.count - 1] += " \(word)"
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private static func note(_ flag: Flag) -> String {
        switch flag.standing {
        case .honoured: ""
        case .notYet: " Accepted; no effect yet."
        case .meaningless: " Accepted; does not apply to ternd."
        case .refused: " Not supported yet: rejected if set."
        }
    }

    /// Four lines, as etcd's scripts expect them.
    static func version(_ compatibility: ServerConfiguration.Compatibility) -> String {
        #if arch(x86_64)
        let architecture = "amd64"
        #elseif arch(arm64)
        let architecture = "arm64"
        #else
        let architecture = "unknown"
        #endif
        return """
            etcd Version: \(compatibility.serverVersion)
            Git SHA: tern
            Go Version: none (Swift, \(Release.text))
            Go OS/Arch: linux/\(architecture)
            """
    }
}
