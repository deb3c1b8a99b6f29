import ArgumentParser

extension CommandConfiguration {
    /// A command whose help shows one example.
    ///
    /// The parser folds everything to the terminal's width but the usage, so a command with many options
    /// gives a short one.
    init(
        commandName: String? = nil,
        abstract: String,
        usage: String? = nil,
        discussion: String = "",
        example: String,
        version: String = "",
        subcommands: [any ParsableCommand.Type] = [],
        groups: [CommandGroup] = []
    ) {
        self.init(
            commandName: commandName,
            abstract: abstract,
            usage: usage,
            discussion: (discussion.isEmpty ? "" : "\(discussion)\n\n") + "Example:\n  \(example)",
            version: version,
            subcommands: subcommands,
            groupedSubcommands: groups
        )
    }
}
