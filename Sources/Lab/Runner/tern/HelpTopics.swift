import ClusterCommands
import ArgumentParser
import Faults

/// The help of `tern` itself: a short overview, and the longer lists by name.
enum HelpTopics {
    private static let overview = """
        Break etcd and other replicated systems, and check what they promise.

        Example:
          tern run demo

        USAGE: tern <command> [<options>]
        COMMON COMMANDS:
          up        Start a cluster: tern up three
          status    Show the leader, the members and the active faults.
          kill      Kill a member: tern kill @leader
          isolate   Partition a member from the others: tern isolate n1
          heal      End a fault, or with --all every fault.
          logs      Print the members' logs.
          board     Watch and break a cluster in a browser.
          down      Stop a cluster.
          run       Run an experiment, or assess a cluster: tern run assess
          explore   Search a release for bugs.

        tern init --system  A first cluster file for a system of your own.
        tern help COMMAND   The options of a command.
        tern help faults    All faults and cluster operations.
        tern help all       All commands.
        tern experiments    The shipped experiments.
        """

    /// The text that a command line asks for; nil if it is not one of these.
    static func text(for words: [String]) -> String? {
        switch words {
        case [], ["--help"], ["-h"], ["help"]: self.overview
        case ["help", "all"]: Tern.helpMessage()
        case ["help", "faults"]: self.faults
        default: nil
        }
    }

    private static var faults: String {
        func list(_ kinds: [FaultKind]) -> String {
            kinds.map { "  tern \($0.example)\n" + Screen.output.table("      \($0.summary)") }
                .joined(separator: "\n")
        }
        return """
            FAULTS:
            \(list(FaultKind.allCases.filter { !FaultKind.operations.contains($0) }))

            CLUSTER OPERATIONS:
            \(list(FaultKind.operations))

            A target is a member's name, or @leader, @follower, @followers, @any, @majority
            or @all. A fault lasts for the time of --for, or until tern heal. After
            tern stop, use tern start.
            """
    }
}
