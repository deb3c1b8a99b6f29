package import ClusterModel
package import Histories

/// In a history's header, a declaration has a word for each rule, or is `none`.
///
///     "exits.db":"3:cutOff,deposed 1,2:diskError:panics","declaresExits.db":"yes"
extension ExitDeclaration {
    /// The header fields of a service, or those of the members of the cluster's own store.
    ///
    /// - Parameters:
    ///   - service: Nil for the store.
    ///   - isDeclared: Whether the user wrote it, even if it equals the default.
    /// - Returns: Its rules, and whether they are the user's.
    package func fields(forService service: String?, isDeclared: Bool) -> [LabEvent.Field] {
        let words = self.rules.map {
            $0.statuses.map(\.word).joined(separator: ",") + ":"
                + $0.situations.map(\.rawValue).joined(separator: ",")
                + ($0.allowsPanics ? ":panics" : "")
        }
        let field = LabEvent.Field(HeaderKey.exits(ofService: service), words.headerValue ?? "none")
        let mark = LabEvent.Field(HeaderKey.declaresExits(ofService: service), "yes")
        return isDeclared ? [field, mark] : [field]
    }

    /// Nil if the field has an unknown word.
    fileprivate init?(field: String) {
        self.init([])
        for word in field.split(separator: " ") where word != "none" {
            let parts = word.split(separator: ":").map { $0.split(separator: ",").map(String.init) }
            guard parts.count == 2 || parts.count == 3 && parts[2] == ["panics"] else { return nil }
            let statuses = parts[0].compactMap(Status.init(word:))
            let situations = parts[1].compactMap(ExitSituation.init)
            guard statuses.count == parts[0].count, situations.count == parts[1].count else {
                return nil
            }
            self.rules.append(Rule(statuses, when: situations, panics: parts.count == 3))
        }
    }
}

extension HeaderKey {
    fileprivate static func declaresExits(ofService service: String?) -> String {
        service.map { "declaresExits.\($0)" } ?? "declaresExits"
    }
}

extension History {
    /// The recorded declaration of a service, or of the store, or else the shipped one; nil if it cannot be read.
    package func exitDeclaration(ofService service: String?) -> ExitDeclaration? {
        let name = HeaderKey.exits(ofService: service)
        if let field = self.header.first(where: { $0.name == name }) {
            return ExitDeclaration(field: field.value)
        }
        guard service == nil else { return .system }
        // Beside etcd and `ternd`, dependencies serve only the user's programs.
        let entries = self.events(of: RosterEvent.self).flatMap(\.event.entries)
        let hasProfile = self.hasEtcdAPI && !entries.contains(where: \.isBuiltInStore)
        return .store(hasDependencies: hasProfile && !self.dependencies.isEmpty)
    }

    /// Whether the user declared the exits of a service, or of the store.
    ///
    /// Before version 12, only a difference from the default shows that.
    package func declaresExits(ofService service: String?) -> Bool {
        let mark = HeaderKey.declaresExits(ofService: service)
        let defaults: [ExitDeclaration?] =
            service == nil
            ? [.store(hasDependencies: false), .store(hasDependencies: true)] : [.system]
        return self.header.contains { $0.name == mark }
            || !defaults.contains(self.exitDeclaration(ofService: service))
    }
}
