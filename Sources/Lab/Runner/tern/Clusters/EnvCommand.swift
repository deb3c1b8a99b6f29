import ArgumentParser
import ClusterModel
import Clusters
import Supervision

struct EnvCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "env",
        abstract: "Print a cluster's client settings as shell variables.",
        discussion: """
            Sets etcdctl's variables for the endpoints, certificates and user. The output never \
            contains the root password, only the path of its file.
            """,
        example: #"eval "$(tern env)""#
    )

    private struct Settings: Encodable {
        var variables: [String: String] = [:]
        /// Variables that a client must not inherit from its environment.
        var unset: [String] = []
        /// The file with the root password; nil without authentication.
        var passwordFile: String?
    }

    @OptionGroup var cluster: ClusterArgument
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let directory = try ClusterCatalog().find(self.cluster.name, advice: "tern env NAME")
        let client = ClientSettings(of: try await directory.runningClient().status())
        if let sentence = client.networkNote { note("note: \(sentence)") }
        guard self.options.output == .json else { return print(client.script) }
        var settings = Settings()
        // ETCDCTL_USER contains the password.
        for (name, value) in try client.variables() where name != "ETCDCTL_USER" {
            settings.variables[name] = value
            if value == nil { settings.unset.append(name) }
        }
        if let cluster = try directory.cluster(), cluster.users != nil {
            settings.passwordFile = ClusterSecrets(cluster).passwordFile
        }
        print(try settings.json())
    }
}
