package import Basics
package import ClusterModel
import YAMLFiles

extension ResolvedCluster {
    /// The cluster as a cluster file in which nothing is left to derive.
    ///
    /// Reading it back and resolving it gives this very cluster again.
    package var document: JSONText { ClusterDescription.cluster.document(self) }

    /// The same file for operators to keep and edit.
    ///
    /// What all members share stands once, so that a new member gets it too. With `isForOthers`, it has no
    /// state directory, since each operator has their own.
    package func editableDocument(isForOthers: Bool) -> JSONText {
        let isUniform = self.hasBuiltInStore && self.members.allSatisfy { $0.store == nil }
        var document =
            self.isOrWasInstalled && isUniform ? self.documentWithSharedSettings : self.document
        if isForOthers { document["stateDirectory"] = .null }
        return document
    }

    private var documentWithSharedSettings: JSONText {
        func shared<Setting: Equatable>(_ settings: (ResolvedMember) -> [Setting]) -> [Setting] {
            let all = self.members.map(settings)
            return (all.first ?? []).filter { setting in all.allSatisfy { $0.contains(setting) } }
        }
        let (flags, variables) = (shared(\.extraFlags), shared(\.environment))
        let client = shared { [$0.client] }.first ?? nil
        var rest = self
        for index in rest.members.indices {
            rest.members[index].extraFlags.removeAll(where: flags.contains)
            rest.members[index].environment.removeAll(where: variables.contains)
            if client != nil { rest.members[index].client = nil }
        }
        var document = rest.document
        document["store"]["flags"] = JSONText.settings(flags.map { ($0.name, $0.value) }) ?? .null
        document["store"]["environment"] = EnvironmentDescription.document(variables) ?? .null
        document["client"] = client.map(ClusterDescription.client.document) ?? .null
        if self.tls == nil, self.members.allSatisfy({ $0.isSecure(.client) && $0.isSecure(.peer) })
        {
            document["scheme"] = .string("https")
        }
        return document
    }
}
