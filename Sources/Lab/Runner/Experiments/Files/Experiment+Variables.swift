import ClusterModel
import Clusters
import YAMLFiles

extension Experiment {
    /// The variables of its programs that take the caller's values.
    package var inheritedVariables: [String] {
        self.programs.flatMap(\.service.environment).filter(\.isInherited).map(\.name)
    }

    /// Refuses unset variables, and names those of the cluster file in the same sentence.
    func checkVariables() throws(YAMLError) {
        do { try EnvironmentDescription.require(self.inheritedVariables) } catch {
            let file = self.clusterFile
            let cluster = try? StrictYAML.parse(StrictYAML.text(ofFile: file), file: file)
            try EnvironmentDescription.require(
                self.inheritedVariables + (cluster?.inheritedVariables ?? [])
            )
        }
    }

    /// Gives the programs of a shared file the variables of those that it was made from.
    package mutating func restoreVariables(from originals: [Program]) {
        for (index, program) in self.programs.enumerated() {
            guard let original = originals.first(where: { $0.service.name == program.service.name })
            else { continue }
            self.programs[index].service.environment = original.service.environment
        }
    }
}
