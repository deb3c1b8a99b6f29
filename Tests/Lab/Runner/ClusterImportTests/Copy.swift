import ClusterModel
import ClusterImport
import Clusters
import Platform
import TestSupport

/// The result of an import, as the lab reads it back.
struct Copy {
    let text: String
    let spec: ClusterSpec

    init(
        _ files: KeyValuePairs<String, String>,
        lineEnd: String = "\n",
        _ change: (inout ImportedCluster.Options) -> Void = { _ in }
    ) throws {
        let directory = try TemporaryDirectory()
        defer { withExtendedLifetime(directory) {} }
        for (name, text) in files {
            try Files.makeDirectories(Files.parent(of: "\(directory.path)/\(name)"))
            try Files.writeAtomically(
                text.replacing("\n", with: lineEnd).utf8,
                to: "\(directory.path)/\(name)"
            )
        }
        var options = ImportedCluster.Options()
        change(&options)
        self.text = try ImportedCluster(
            files: files.map { "\(directory.path)/\($0.key)" },
            command: nil,
            options
        ).text
        self.spec = try ClusterSpec(parsing: self.text, file: "copy.yaml")
    }

    var flags: [String: String] {
        Dictionary(self.spec.store.flags.map { ($0.name, $0.value) }) { $1 }
    }

    /// The comments, without their line breaks.
    var remarks: String { self.text.replacing("\n# ", with: " ") }

    /// The message with which the import of some files fails; empty if it succeeds.
    static func refusal(of files: KeyValuePairs<String, String>) -> String {
        do { _ = try Copy(files) } catch { return "\(error)" }
        return ""
    }
}
