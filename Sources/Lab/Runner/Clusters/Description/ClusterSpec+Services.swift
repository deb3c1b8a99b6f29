import YAMLFiles
import Basics
package import ClusterModel
import Faults
import Platform

extension ClusterSpec {
    func profileProblems(in cluster: ResolvedCluster) -> [YAMLProblem] {
        guard let profile = cluster.profile, let member = cluster.members.first else { return [] }
        let known = cluster.placeholders(of: member).keys.sorted()
        let own = self.members.firstIndex { $0.store != nil }
        let rules: [(isBroken: Bool, path: String, message: String)] = [
            (self.store.binary == nil, "store", "a profile needs store.binary"),
            (
                self.positions["store.kind"] != nil, "store.kind",
                "a store has a kind or a profile, not both"
            ),
            (
                ["etcd", "tern", "ternd"].contains(profile.name), "store.profile.name",
                "\(profile.name) is a built-in store; choose another name"
            ),
            (
                !profile.placeholders.contains { $0.hasPrefix("listenClient") },
                "store.profile.arguments",
                "the arguments need {listenClient} or {listenClient.port}"
            ),
            (own != nil, "members.\(own ?? 0).store", "all members run the store of a profile"),
            (cluster.usesSystemd, "store.profile", "a profile needs the launcher process"),
            (
                self.tls != nil, "tls",
                "tls: auto sets etcd's flags, and cannot be combined with a profile"
            ),
            (
                self.users != nil && profile.lacks.contains(.users), "users",
                "the profile lacks \"users\""
            ),
        ]
        return rules.filter(\.isBroken).map { self.problem($0.path, $0.message) }
            + profile.placeholders.filter { !known.contains($0) }.map {
                self.problem(
                    "store.profile.arguments",
                    "{\($0)} is not a placeholder\(Suggestion.clause(for: $0, in: known))"
                )
            }
    }

    func dependencyProblems(in cluster: ResolvedCluster) -> [YAMLProblem] {
        if !self.dependencies.isEmpty, cluster.usesSystemd {
            return [self.problem("dependencies", "dependencies need the launcher process")]
        }
        var taken = Set(self.members.map(\.name) + ["clients"])
        return self.dependencies.enumerated().filter {
            !taken.insert($1.name).inserted || $1.name.wholeMatch(of: /[cn]\d+/) != nil
        }.map {
            self.problem(
                "dependencies.\($0).name",
                "the name \"\($1.name)\" is taken by a member, a client or another dependency"
            )
        }
    }
}

extension Service {
    /// The same service with an absolute directory; a relative one starts at that of `file`.
    package func placed(besides file: String) -> Service {
        var service = self
        service.directory = StoreBinary.absolute(
            self.directory,
            in: Files.parent(of: StoreBinary.absolute(file))
        )
        return service
    }
}

extension StoreProfile {
    /// The first version number that the program prints; nil if the profile cannot ask for one.
    func version(of path: String) throws(ClustersError) -> String? {
        guard !self.versionArguments.isEmpty else { return nil }
        let output = (try? BriefCommand.output(of: path, self.versionArguments)) ?? ""
        guard let match = output.firstMatch(of: /\d+\.\d+([.+-]?\w+){0,8}/) else {
            throw ClustersError(
                "reading the version of \(path)",
                "it printed no version number; correct store.profile.versionArguments"
            )
        }
        return String(match.0)
    }
}

extension Service {
    /// A command of this service with the path of its executable.
    private func locating(_ command: [String]) throws(ClustersError) -> [String] {
        guard let name = command.first else { return [] }
        let isRelative = name.contains("/") && !name.hasPrefix("/")
        guard let path = Executables.find(isRelative ? "\(self.directory)/\(name)" : name),
            Files.isFile(path), Files.isDirectory(self.directory)
        else {
            throw ClustersError(
                "cannot run \"\(name)\" in \(self.directory)",
                "there is no such executable file; check its path and its permissions",
                exitCode: 64
            )
        }
        return [StoreBinary.absolute(path)] + command.dropFirst()
    }

    /// The same service with absolute paths of its executables; throws if one is missing.
    package func located() throws(ClustersError) -> Service {
        var service = self
        service.command = try self.locating(self.command)
        service.readiness.command = try self.locating(self.readiness.command)
        return service
    }
}
