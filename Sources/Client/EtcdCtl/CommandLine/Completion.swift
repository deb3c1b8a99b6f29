/// Completions for shells, whose scripts only pass on what has been typed, and so never grow old.
enum Completion {
    private static let typed = Option(
        "offer",
        .boolean,
        "Print completions for the words after -- (used by the scripts)."
    )

    static func command(example: String) -> Command {
        Command(
            name: "completion",
            operands: "bash|zsh|fish|powershell",
            summary: "Print the completion script for a shell",
            example: example,
            options: [Self.typed],
            isOffline: true
        ) { invocation in
            guard invocation.isOn(Self.typed) else {
                let shell = invocation.operands.count == 1 ? invocation.operands[0].text : ""
                return Console.print(try Self.script(for: shell, name: invocation.program.rawValue))
            }
            for word in Self.offers(after: invocation.operands.map(\.text), in: invocation.program)
            {
                Console.print(word)
            }
        }
    }

    /// Nothing where a file or a key is due; the shell then offers files.
    private static func offers(after words: [String], in program: Program) -> [String] {
        var invocation = Invocation(program: program, path: [program.root])
        for word in words.dropLast() {
            invocation.path += invocation.command.commands.filter { $0.name == word }.prefix(1)
        }
        let begun = words.last ?? ""
        // bash makes three words of `--name=value`.
        let before = words.dropLast().last { $0 != "=" } ?? ""
        let valued = invocation.options.first {
            $0.kind != .boolean && $0.spellings.contains(before)
        }
        let all =
            valued?.choices
            ?? (begun.hasPrefix("-")
                ? invocation.options.map { $0.spellings[0] }
                : invocation.command.commands.map(\.name))
        return all.filter { $0.hasPrefix(begun) }
    }

    private static func script(for shell: String, name: String) throws(Failure) -> String {
        let ask = "\(name) completion --offer --"
        switch shell {
        case "bash":
            return """
                _\(name)() {
                    mapfile -t COMPREPLY < <(\(ask) "${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)
                }
                complete -o default -F _\(name) \(name)
                """
        case "zsh":
            return """
                #compdef \(name)
                _\(name)() {
                    local -a offers=(${(f)"$(\(ask) "${(@)words[2,CURRENT]}" 2>/dev/null)"})
                    if (( $#offers )); then compadd -a offers; else _files; fi
                }
                if [[ $funcstack[1] == _\(name) ]]; then _\(name) "$@"; else compdef _\(name) \(name); fi
                """
        case "fish":
            return """
                function __\(name)_offers
                    set -l begun (commandline -ct)
                    \(ask) (commandline -opc)[2..] "$begun" 2>/dev/null
                end
                complete -c \(name) -a '(__\(name)_offers)'
                """
        case "powershell":
            return """
                Register-ArgumentCompleter -Native -CommandName \(name) -ScriptBlock {
                    param($begun, $line, $cursor)
                    $words = @($line.CommandElements | Select-Object -Skip 1 | ForEach-Object { "$_" })
                    if (-not $begun) { $words += '' }
                    \(name) completion --offer '--' @words
                }
                """
        default: throw Failure("completion needs one of bash, zsh, fish and powershell")
        }
    }
}
