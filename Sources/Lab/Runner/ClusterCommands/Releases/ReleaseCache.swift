package import Clusters
import Glibc
import Launchers
import Platform

/// Puts the programs of etcd's releases into the user's cache.
package struct ReleaseCache {
    package static let standardMirror = "https://github.com/etcd-io/etcd/releases/download"

    #if arch(arm64)
    static let architecture = "arm64"
    #else
    static let architecture = "amd64"
    #endif

    private let search = StoreBinary.SearchPath.current

    package init() {}

    /// Downloads a release, and verifies it against the release's SHA256SUMS.
    package func download(_ version: String, from mirror: String) async throws -> StoreBinary {
        let name = "etcd-v\(version)-linux-\(Self.architecture).tar.gz"
        let base = "\(mirror.hasSuffix("/") ? String(mirror.dropLast()) : mirror)/v\(version)"
        return try await self.install(expecting: version) { scratch in
            for file in ["SHA256SUMS", name] {
                try await Self.run(
                    "curl",
                    [
                        "--fail", "--silent", "--show-error", "--location", "--globoff",
                        "--proto-redir", "=https", "--connect-timeout", "30", "--speed-time", "60",
                        "--output", "\(scratch)/\(file)", "--url", "\(base)/\(file)",
                    ],
                    for: "downloading \(base)/\(file)"
                )
            }
            try await Self.verify(name, in: scratch)
            return try await ReleaseArchive(scratch: scratch).programs(in: ["\(scratch)/\(name)"])
        }
    }

    /// Reads an image that `docker save`, `podman save` or `ctr image export` wrote.
    package func read(image path: String, expecting version: String?) async throws -> StoreBinary {
        guard Files.isFile(path) else {
            throw ClustersError("reading \(path)", "there is no such file", exitCode: 64)
        }
        return try await self.install(expecting: version) { scratch in
            let archive = ReleaseArchive(scratch: scratch)
            return try await archive.programs(
                in: archive.layers(ofImage: StoreBinary.absolute(path))
            )
        }
    }

    private static func verify(_ name: String, in directory: String) async throws {
        let sums = try Files.readText("\(directory)/SHA256SUMS", bytesMax: Files.smallFileBytesMax)
        let expected = sums.split(whereSeparator: \.isNewline).map {
            $0.split { " *".contains($0) }
        }
        .first { $0.count == 2 && $0[1] == name }?[0].lowercased()
        let output = try await Self.run(
            "sha256sum",
            ["\(directory)/\(name)"],
            for: "hashing \(name)"
        )
        guard let expected, expected.count == 64, output.trimmingPrefix("\\").hasPrefix(expected)
        else {
            let reason =
                expected == nil ? "SHA256SUMS does not list it" : "its hash differs from SHA256SUMS"
            throw ClustersError("verifying \(name)", "\(reason), so nothing was installed")
        }
    }

    /// Moves the programs that `extract` leaves in a scratch directory into the cache, `etcd` last.
    private func install(
        expecting version: String?,
        _ extract: (_ scratch: String) async throws -> [String: String]
    ) async throws -> StoreBinary {
        let scratch = "\(self.search.cache)/.fetch-\(UInt64.random(in: .min ... .max))"
        try Files.makeDirectories(scratch)
        defer { try? Files.remove(scratch) }
        let programs = try await extract(scratch)
        guard let etcd = programs["etcd"] else {
            throw ClustersError("extracting etcd", "the archive has no such program", exitCode: 64)
        }
        for path in programs.values where chmod(path, 0o755) != 0 {
            throw PlatformError("making executable", path)
        }
        let found = try StoreBinary.version(of: etcd, advice: "use a build for this machine")
        guard found.wholeMatch(of: /[\w.+-]+/) != nil, version ?? found == found else {
            throw ClustersError(
                "extracting etcd",
                "it has version \(found), not \(version ?? "a valid one")",
                exitCode: 64
            )
        }
        let directory = self.search.cacheDirectory(of: found)
        try Files.makeDirectories(directory)
        for (name, path) in programs.sorted(by: { $0.key > $1.key }) {
            try LocalFiles().move(path, to: "\(directory)/\(name)")
        }
        return StoreBinary(path: "\(directory)/etcd", version: found)
    }

    @discardableResult
    static func run(
        _ tool: String,
        _ arguments: [String],
        for operation: String
    ) async throws -> String {
        guard Executables.find(tool) != nil else {
            throw ClustersError(operation, "\(tool) is not in PATH; install it")
        }
        return try await CapturedCommand.output(of: ProcessPlan(tool, arguments), for: operation)
    }
}
