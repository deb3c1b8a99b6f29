import ArgumentParser
import ClusterCommands
import ClusterModel
import Clusters
import Platform
import TerminalText

struct FetchCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "fetch",
        abstract: "Put a release of etcd into the cache, or list those at hand.",
        usage: "tern fetch [<version>] [<options>]",
        discussion: """
            Downloads the release with curl, verifies it against its SHA256SUMS, and extracts etcd, etcdctl \
            and etcdutl. Select it with --store etcd@VERSION. No other command downloads anything.
            """,
        example: "tern fetch 3.5.24"
    )

    @Argument(help: ArgumentHelp("The release, such as 3.5.24.", valueName: "version"))
    var release: String?

    @Option(
        help: ArgumentHelp(
            "Read this file from docker save instead of downloading.",
            valueName: "file"
        ),
        completion: .file()
    )
    var image: String?

    @Option(
        help: ArgumentHelp(
            "Download from a server with the layout of etcd's releases on GitHub.",
            valueName: "url"
        )
    )
    var mirror: String?

    @OptionGroup var options: OutputOptions

    private var version: String? {
        guard let name = self.release?.trimmingPrefix("etcd@") else { return nil }
        let version = StoreChoice.version(named: String(name))
        return EtcdRelease(version)?.patch == nil ? nil : version
    }

    func validate() throws {
        if let release = self.release, self.version == nil {
            throw ValidationError(
                "\"\(release)\" is not a release; write all three numbers, as in 3.5.24"
            )
        }
        if self.mirror != nil, self.release == nil || self.image != nil {
            throw ValidationError("--mirror needs a version, and no --image")
        }
    }

    func run() async throws {
        let releases = try await Interruption.whileWatching { try await self.releases() }
        let rows = releases.map { [$0.version, $0.path] }
        let text = TextTable.lines([["VERSION", "PATH"]] + rows, wrapping: 0, to: .max)
        let objects = releases.map { ["version": $0.version, "path": $0.path] }
        print(try self.options.show(objects, as: text.joined(separator: "\n")))
    }

    private func releases() async throws -> [StoreBinary] {
        if let image = self.image {
            return [try await ReleaseCache().read(image: image, expecting: self.version)]
        }
        guard let version = self.version else { return StoreBinary.SearchPath.current.etcdReleases }
        note("downloading etcd \(version)")
        return [
            try await ReleaseCache().download(
                version,
                from: self.mirror ?? ReleaseCache.standardMirror
            )
        ]
    }
}
