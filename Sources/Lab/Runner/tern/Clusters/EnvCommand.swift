import ArgumentParser
import Lab

struct EnvCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "env",
        abstract: "Prints a cluster's endpoints and certificates for a shell.",
        example: #"eval "$(tern env)""#
    )

    @OptionGroup var cluster: ClusterArgument

    func run() async throws {
        let directory = try ClusterCatalog().find(self.cluster.name, advice: "tern env NAME")
        print(ClientSettings(of: try await directory.runningClient().status()).script)
    }
}
