import ArgumentParser
import ClusterCommands
import Supervision

struct PsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "ps",
        abstract: "List clusters and their processes.",
        discussion: "Without a name, lists all clusters, including those of running experiments.",
        example: "tern ps five"
    )

    @OptionGroup var cluster: ClusterArgument
    @OptionGroup var options: OutputOptions

    func run() async throws {
        let catalog = ClusterCatalog()
        let names = try self.cluster.name.map { [try catalog.find($0).name] } ?? catalog.names()
        var listings: [ClusterListing] = []
        for name in names {
            listings.append(await ClusterListing.of(name, at: catalog.directory(of: name)))
        }
        if self.cluster.name == nil {
            for run in catalog.runs() {
                listings.append(await ClusterListing.of(run.name, at: run))
            }
        }
        print(try self.options.show(listings, as: ClusterText.list(listings)))
    }
}
