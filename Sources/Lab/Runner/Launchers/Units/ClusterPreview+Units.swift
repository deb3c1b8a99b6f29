import Basics
import ClusterModel
package import Clusters
package import YAMLFiles

extension ClusterPreview {
    /// The rendered units, or only the service of one member.
    package func units(ofMember name: String?) throws(YAMLError) -> [UnitRenderer.Unit] {
        let renderer = UnitRenderer(
            self.cluster,
            source: self.file,
            isStandalone: self.isStandalone || self.cluster.keepsRecord
        )
        guard let name else { return renderer.all() }
        guard let member = self.cluster[name] else {
            let message = Suggestion.unknownMemberMessage(
                name,
                among: self.cluster.members.map(\.name)
            )
            throw YAMLError([
                YAMLProblem(SourcePosition(file: self.file, line: 1, column: 1), message)
            ])
        }
        return [renderer.service(for: member)]
    }
}
