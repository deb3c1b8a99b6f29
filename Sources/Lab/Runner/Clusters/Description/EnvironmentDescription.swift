import Basics
import ClusterModel
import Platform
package import YAMLFiles

/// The key `environment` of all files.
///
/// As in a Compose file, a name without a value takes the caller's variable.
package enum EnvironmentDescription {
    static let shape = YAMLShape.table(
        keys: ClusterDescription.variableNameForm,
        .either([.scalar, .null])
    )

    /// The summary of such a key.
    static func summary(_ sentence: String) -> String {
        "\(sentence) A name without a value takes the caller's variable."
    }

    /// An unset variable is empty here; `require` refuses all of them in one sentence.
    static func read(_ value: YAMLValue) -> [EnvironmentVariable] {
        value.entries.map { entry in
            var variable = EnvironmentVariable(
                entry.key,
                entry.value.scalarText ?? Environment.get(entry.key) ?? ""
            )
            variable.isInherited = entry.value.scalarText == nil
            return variable
        }
    }

    /// Nil if there are none.
    static func document(_ variables: [EnvironmentVariable]) -> JSONText? {
        let pairs = variables.map { ($0.name, $0.isInherited ? .null : JSONText.string($0.value)) }
        return pairs.isEmpty ? nil : .object(pairs)
    }

    /// Throws one sentence that names all those of the variables that the caller has not set.
    package static func require(_ names: [String]) throws(YAMLError) {
        let environment = Environment.all()
        let unset = Set(names).filter { environment[$0] == nil }.sorted()
        guard !unset.isEmpty else { return }
        let list = unset.joined(separator: ", ")
        let sentence =
            unset.count == 1
            ? "the variable \(list) is not set; export it, or give it a value under the key environment"
            : "the variables \(list) are not set; export them, or give them values under the key environment"
        throw YAMLError([YAMLProblem(.none(in: ""), sentence)])
    }
}
