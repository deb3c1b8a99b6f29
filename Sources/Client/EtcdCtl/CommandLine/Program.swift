import Basics

/// The name that this program was called by.
enum Program: String, Sendable {
    case ternctl
    /// Prints nothing that etcdctl would not, and does not look for a lab's cluster.
    case etcdctl
    /// `ternctl util`.
    case etcdutl

    init(path: String) {
        self = path.split(separator: "/").last.flatMap { Self(rawValue: String($0)) } ?? .ternctl
    }

    /// What a command line asks for, in the API that it or the environment chooses.
    ///
    /// Where neither does, it is v3's, unless its command is one of v2 alone.
    func read(_ words: [[UInt8]]) throws(Failure) -> Invocation {
        if self == .etcdutl { return try CommandLineReader(self, root: .util).read(words) }
        let choice = try API.choice(in: words)
        let (api, other) = choice?.api == .v2 ? (API.v2, API.v3) : (.v3, .v2)
        let (own, rival) = (
            CommandLineReader(self, root: api.root), CommandLineReader(self, root: other.root)
        )
        do {
            return try own.read(words)
        } catch {
            let meant = rival.path(in: words)
            let name = meant.map(\.name).joined(separator: " ")
            guard !meant.isEmpty, name != own.path(in: words).map(\.name).joined(separator: " "),
                meant.last?.run != nil || error.unknown == .command
            else {
                guard error.unknown == .option, !error.hasRemedy, (try? rival.read(words)) != nil
                else { throw error }
                // One hint is enough.
                let problem = error.description.prefix { $0 != ";" }
                throw Failure("\(problem); it is available in API \(other): \(other.setting)")
            }
            guard let choice else { return try rival.read(words) }
            throw Failure(
                """
                \(name) is a command of API \(other), but \(choice.source) selects \(api): \
                \(other.setting)
                """
            )
        }
    }

    /// Scripts look for the version of etcd's tool, so that stands in its words, and Tern's after it.
    func version(api: String, calledAs program: Program) -> String {
        "\(self) version: 3.6.14\nAPI version: \(api)"
            + (program == .ternctl ? "\nTern version: \(Release.number)" : "")
    }

    /// The table that completions are taken from.
    var root: Command {
        guard self != .etcdutl else { return .util }
        if let choice = try? API.choice(in: []) { return choice.api.root }
        var both = Command.v3
        both.commands += Command.v2Only
        return both
    }
}
