import ClusterModel
import Clusters

/// The files that say that an operator has stopped a member on purpose.
///
/// Each has the time at which its unit became inactive. It therefore ends with the next start, whoever
/// causes that, and with the next boot.
extension UnitInstaller {
    static let stopTimeProperty = "InactiveEnterTimestampMonotonic"

    var stopsDirectory: String {
        "\(self.shell.runtimeDirectory)/\(self.cluster.unitPrefix).stopped"
    }

    /// Notes the stop of those of these members that are on this host.
    package func noteStop(of names: [String]) async throws {
        let units = self.members.filter { names.contains($0.name) }.map(self.cluster.unitName(of:))
        guard self.isPersistent, !units.isEmpty else { return }
        let directory = ShellWord.quoted(self.stopsDirectory)
        let script = """
            mkdir -p \(directory)
            for unit in \(ShellWord.line(units)); do
                systemctl $manager show --value -p \(Self.stopTimeProperty) "$unit" >\(directory)/"$unit"
            done
            """
        try await self.shell.run(script, for: "noting the stop")
    }
}
