import ArgumentParser

struct CompletionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "completion",
        abstract: "Print the script that completes tern's commands in a shell.",
        example: "source <(tern completion bash)"
    )

    @Argument(
        help: "bash, zsh or fish.",
        completion: .list(CompletionShell.allCases.map(\.rawValue))
    )
    var shell: String

    func run() throws {
        guard let shell = CompletionShell(rawValue: self.shell.lowercased()) else {
            throw ValidationError(
                "there is no completion for \"\(self.shell)\": choose bash, zsh or fish"
            )
        }
        print(Tern.completionScript(for: shell))
    }
}
