import ArgumentParser
import ClusterCommands
import Glibc
import Platform

enum OutputFormat: String, ExpressibleByArgument, CaseIterable {
    case text
    case json
}

/// The option that every command has.
struct OutputOptions: ParsableArguments {
    @Option(name: .shortAndLong, help: ArgumentHelp("Output format.", valueName: "format"))
    var output = OutputFormat.text
}

/// Prints to the standard output, at once.
///
/// It stands in for Swift's own `print`, which goes on when nobody reads any more: `| head -1` has to
/// end a command without a word.
func print(_ text: String, terminator: String = "\n") {
    do {
        try Files.write(Array((text + terminator).utf8), to: STDOUT_FILENO, path: "standard output")
    } catch {
        if error.code == EPIPE { return Readers.endUnread() }
        note("tern: \(error)")
        Glibc.exit(error.exitCode)
    }
}

/// Prints to the standard error output, where progress and notes go.
func note(_ text: String) {
    let line = Screen.errors.prose(text) + "\n"
    // Nowhere is left to report that the error output is gone.
    try? Files.write(Array(line.utf8), to: STDERR_FILENO, path: "standard error")
}

/// Warns before long runs and measurements, which the slower clients of a debug build distort.
func warnOfDebugBuild() {
    #if DEBUG
    note(
        "warning: this is a debug build, which distorts times and may overload a run; build with scripts/build"
    )
    #endif
}
