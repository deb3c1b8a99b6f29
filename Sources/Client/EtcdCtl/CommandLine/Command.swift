/// A row of the table of commands: what is read, what `--help` says, and what is done.
struct Command: Sendable {
    typealias Action = @Sendable (Invocation) async throws -> Void

    let name: String
    /// A prefix that names it in etcdctl, and that a command which etcdctl lacks would make ambiguous.
    var abbreviation: String?
    /// What follows the name, for the help: `KEY [RANGE_END]`.
    var operands = ""
    /// One line of at most 56 columns.
    let summary: String
    /// Sentences under the summary.
    var details = ""
    /// What follows the program's name in a line that could be typed.
    let example: String
    /// A group's options also apply to its commands.
    var options: [Option] = []
    var commands: [Command] = []
    /// Whether it asks no member, and so needs no endpoints; a group decides for its commands.
    var isOffline = false
    /// Whether it saves a backup, which must not be of a lab cluster by accident.
    var savesBackup = false
    /// Nil for a group.
    var run: Action?

    /// The command of this group that a word names, or begins the name of if no other's, as with etcdctl.
    func command(named word: String) -> Command? {
        let begun = self.commands.filter { $0.name.hasPrefix(word) }
        return begun.first { $0.name == word || $0.abbreviation == word }
            ?? (begun.count == 1 ? begun.first : nil)
    }
}
