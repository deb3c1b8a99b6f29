import ArgumentParser
import Basics

struct VersionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version",
        abstract: "Print the version of tern.",
        example: "tern version"
    )

    @OptionGroup var options: OutputOptions

    func run() throws {
        print(try self.options.show(["version": Release.number], as: "tern \(Release.number)"))
    }
}
