import Basics
import Platform
import YAMLFiles

/// Finds experiments by file or by name.
package enum ExperimentCatalog {
    /// Where experiments with a name stand among the named files.
    package static let subdirectory = "experiments/"

    package struct NotFound: ExitCoded {
        package let description: String
        package var exitCode: Int32 { 64 }
    }

    package static var names: [String] { ShippedFiles.names(in: Self.subdirectory) }

    /// Whether the user named a cluster in place of an experiment.
    package static func isCluster(_ argument: String) -> Bool {
        guard let path = (try? Self.path(of: argument)) ?? ShippedFiles.file(argument),
            let text = try? StrictYAML.text(ofFile: path)
        else { return false }
        return (try? StrictYAML.parse(text, file: path))?["kind"]?.string == "Cluster"
    }

    /// The path of what the user named: a file, or an experiment of the catalogue.
    package static func path(of argument: String) throws(NotFound) -> String {
        if Files.isFile(argument), ShippedFiles.isPath(argument) { return argument }
        guard !ShippedFiles.isPath(argument) else {
            throw NotFound(
                description: Files.isDirectory(argument)
                    ? "\(argument) is a directory; specify an experiment file in it"
                    : "there is no experiment file \(argument)"
            )
        }
        if let named = ShippedFiles.file(argument, in: Self.subdirectory) { return named }
        if Files.isDirectory(argument) {
            throw NotFound(
                description: "\(argument) is a directory; specify an experiment, or a file in it"
            )
        }
        if ShippedFiles.file(argument) != nil {
            throw NotFound(
                description:
                    "\(argument) is a cluster, not an experiment; tern up \(argument) starts"
                    + " it"
            )
        }
        let names = Self.names
        guard !names.isEmpty else {
            throw NotFound(
                description: "there is no experiment \"\(argument)\": the shipped ones cannot be"
                    + " unpacked; set $XDG_STATE_HOME to a writable directory"
            )
        }
        let guess = Suggestion.clause(for: argument, in: names)
        let hint = guess.isEmpty ? "; available: \(names.joined(separator: ", "))" : guess
        throw NotFound(description: "there is no experiment \"\(argument)\"\(hint)")
    }
}
