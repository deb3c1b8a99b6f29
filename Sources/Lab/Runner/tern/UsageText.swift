import ArgumentParser
import Basics

/// What is wrong with a command line, in one sentence.
enum UsageText {
    /// The commands for words that other tools use.
    private static let synonyms = [
        "partition": "isolate, split or cut", "delay": "slow", "latency": "slow",
        "resume": "unpause", "snapshot": "backup or restore", "list": "ps or ls",
    ]

    /// The sentence; nil when the error is no error but a wish, such as --help.
    static func sentence(of error: any Error) -> String? {
        guard Tern.exitCode(for: error) == .validationFailure else { return nil }
        if let sentence = self.unknownCommand(CommandLine.arguments.dropFirst().first) {
            return sentence
        }
        let message = Tern.message(for: error)
            .split(separator: "\n")
            .map { $0.trimmingPrefix(while: \.isWhitespace) }
            .joined(separator: " ")
        let lines = Tern.fullMessage(for: error).split(separator: "\n")
        if let sentence = self.explainedValue(in: message) { return sentence }
        let sentence = self.reworded(message, help: self.argumentHelp(in: lines))
        let pointer = lines.last { $0.contains("See '") }?.split(separator: "'").dropFirst().first
        guard let pointer, !sentence.hasSuffix("?") else { return sentence }
        return "\(sentence); see \(pointer)"
    }

    static func unknownOption(_ name: String, guess: String?) -> String {
        // etcdctl and ternctl select the output format with these.
        let guess = ["-w", "--write-out"].contains(name) ? "-o json" : guess
        return "unknown option \"\(name)\"" + (guess.map { "; did you mean \"\($0)\"?" } ?? "")
    }

    /// The sentence for an invalid value if the parser gives a reason or the valid values.
    private static func explainedValue(in message: String) -> String? {
        guard let match = message.wholeMatch(of: /The value '(.*?)' is invalid for '([^']*)'(.+)/)
        else { return nil }
        let start = self.invalid(match.1, for: match.2)
        guard let list = match.3.wholeMatch(of: /\. Please provide one of (.*)\./) else {
            return start + match.3.replacing(". Please provide", with: ": choose")
        }
        return "\(start): choose \(list.1.replacing("' and '", with: " or ").filter { $0 != "'" })"
    }

    /// One of the parser's messages in the style of tern's own; any other message is unchanged.
    private static func reworded(_ message: String, help: String) -> String {
        if let match = message.firstMatch(of: /Missing value for '(-\w) [^']*' in '-\w(.+)'/) {
            return "missing value for \(match.1); did you mean \"\(match.1) \(match.2)\"?"
        }
        if let match = message.wholeMatch(of: /Unknown option '(.*?)'(?:\. Did you mean '(.*)'\?)?/)
        {
            return self.unknownOption(String(match.1), guess: match.2.map(String.init))
        }
        if let match = message.wholeMatch(of: /The value '(.*)' is invalid for '([^']*)'/) {
            return self.invalid(match.1, for: match.2) + help
        }
        if let match = message.wholeMatch(of: /Missing expected argument '(.*)'/) {
            return "missing argument \(match.1)\(help)"
        }
        if let match = message.wholeMatch(of: /Missing value for '([^ ']*).*/) {
            return "missing value for \(match.1)\(help)"
        }
        if let match = message.prefixMatch(of: /Unexpected argument '(.*)'/)
            ?? message.prefixMatch(of: /\d+ unexpected arguments: '(.*?)', '/)
        {
            let isRun = CommandLine.arguments.dropFirst().first == "run"
            return "unexpected argument \"\(match.1)\""
                + (isRun ? " (a program goes after --)" : "")
        }
        if let match = message.prefixMatch(of: /The option '(.*?)' does not take any value/) {
            return "\(match.1) takes no value"
        }
        if let match = message.wholeMatch(of: /Invalid option: (.*)/) {
            return self.unknownOption(String(match.1), guess: nil)
        }
        return message
    }

    private static func invalid(_ value: Substring, for argument: Substring) -> String {
        "invalid value \"\(value)\" for \(argument.prefix { $0 != " " })"
    }

    /// The first sentence of the line "Help:  <name>  text" in parentheses; empty without that line.
    private static func argumentHelp(in lines: [Substring]) -> String {
        let matches = lines.compactMap { $0.wholeMatch(of: /Help: +\S.*?  +(.*?)(?:\. .*|\.)?/) }
        guard let text = matches.first?.1 else { return "" }
        let isAcronym = text.dropFirst().first?.isUppercase == true
        return " (\(isAcronym ? String(text) : text.prefix(1).lowercased() + text.dropFirst()))"
    }

    /// The error message for an unknown command, with a suggestion; nil if `word` is a command.
    private static func unknownCommand(_ word: String?) -> String? {
        let known = Tern.configuration.subcommands.compactMap { $0.configuration.commandName }
        guard let word, !word.hasPrefix("-"), !known.contains(word), word != "help" else {
            return nil
        }
        let guess =
            self.synonyms[word].map { "; use \($0)" } ?? Suggestion.clause(for: word, in: known)
        return "unknown command \"\(word)\"" + (guess.isEmpty ? "; see tern help all" : guess)
    }
}
