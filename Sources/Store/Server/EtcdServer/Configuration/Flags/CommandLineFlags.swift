import Basics
import StoreBasics

enum CommandLineRequest {
    /// To serve, with the flags given, and the old ones that were dropped.
    case serve(FlagValues, ignored: [String])
    case version(ServerConfiguration.Compatibility)
    case help
}

/// Reads a command line as Go's flag package does: `-x v`, `--x=v`, booleans alone or with `=`.
struct CommandLineFlags {
    private var values = FlagValues()
    private var ignored: [String] = []
    private let arguments: [String]
    private var rest: ArraySlice<String>

    private init(_ arguments: [String]) {
        (self.arguments, self.rest) = (arguments, arguments[...])
    }

    /// Reads the arguments behind the program's name.
    static func parse(_ arguments: [String]) throws(ProgramError) -> CommandLineRequest {
        var reader = CommandLineFlags(arguments)
        return try reader.read()
    }

    private mutating func read() throws(ProgramError) -> CommandLineRequest {
        if let word = self.rest.first, let instead = Self.commandsOfEtcd[word] {
            throw ProgramError("ternd does not provide `\(word)`: \(instead)", showsUsage: true)
        }
        while let argument = self.rest.first {
            guard argument.hasPrefix("-"), argument != "-" else { throw self.strayArgument }
            self.rest.removeFirst()
            if argument == "--" {
                guard self.rest.isEmpty else { throw self.strayArgument }
                break
            }
            if try self.take(argument) { return .help }
        }
        if self.values.boolean("version") {
            // With --version etcd checks the whole line first, which is how units are tried out.
            try self.values.refuseOldWords()
            return .version(self.values.compatibility)
        }
        return .serve(self.values, ignored: self.ignored)
    }

    /// The error for the next argument.
    private var strayArgument: ProgramError {
        let shown = Redaction.stray(at: self.rest.startIndex, in: self.arguments)
        return ProgramError("'\(shown)' is not a valid flag", status: 1)
    }

    /// The argument that was taken last, for an error.
    private var lastArgument: String {
        Redaction.stray(at: self.rest.startIndex - 1, in: self.arguments)
    }

    /// What etcd's program does besides serving, and what does it for `ternd`.
    private static let commandsOfEtcd = [
        "gateway": "give clients the URLs of all members, or run `etcd gateway start --endpoints"
            + " HOST:PORT,…` of etcd or any TCP proxy in front of them",
        "grpc-proxy": "give clients the URLs of all members, or run `etcd grpc-proxy start"
            + " --endpoints HOST:PORT,…` of etcd in front of them",
    ]

    /// Takes one flag and its value; returns whether it asks for help.
    private mutating func take(_ argument: String) throws(ProgramError) -> Bool {
        let body = argument.dropFirst(argument.hasPrefix("--") ? 2 : 1)
        guard let first = body.first, first != "-", first != "=" else {
            throw .usage("bad flag syntax: \(self.lastArgument)")
        }
        let equals = body.firstIndex(of: "=")
        let name = String(body[..<(equals ?? body.endIndex)])
        let attached = equals.map { String(body[body.index(after: $0)...]) }
        guard let flag = FlagTable.byName[name] else {
            if name == "help" || name == "h" { return true }
            guard FlagTable.ignored.contains(name) else {
                let shown = self.lastArgument.drop { $0 == "-" }.prefix { $0 != "=" }
                throw .usage("flag provided but not defined: -\(shown)")
            }
            // etcd's ignored flags are booleans to the parser: they take no separate value.
            self.ignored.append(name)
            return false
        }
        let value = try self.value(of: flag, attached: attached)
        if let refusal = flag.refusal(of: value) {
            let kind = flag.isBoolean ? "boolean value" : "value"
            let place = flag.isBoolean ? "-\(name)" : "flag -\(name)"
            throw .usage("invalid \(kind) \(refusal.value) for \(place): \(refusal.reason)")
        }
        self.values.set(name, value)
        return false
    }

    private mutating func value(
        of flag: Flag,
        attached: String?
    ) throws(ProgramError) -> String {
        if let attached { return attached }
        if flag.isBoolean { return "true" }
        guard let value = self.rest.popFirst() else {
            throw .usage("flag needs an argument: -\(flag.name)")
        }
        return value
    }
}
