import Clusters
import Foundation
import Platform

/// Extracts etcd's programs, and nothing else, from a release's tarball or from a container image.
struct ReleaseArchive {
    /// An index or a manifest of an image in the OCI layout.
    private struct Manifest: Decodable {
        struct Blob: Decodable {
            struct Platform: Decodable { var architecture: String }

            var digest: String
            var platform: Platform?

            var path: String { "blobs/\(self.digest.replacing(":", with: "/"))" }
        }

        var manifests: [Blob]?
        var layers: [Blob]?
    }

    private struct DockerManifest: Decodable {
        enum CodingKeys: String, CodingKey { case layers = "Layers" }

        var layers: [String]
    }

    private static let programs = ["etcd", "etcdctl", "etcdutl"]

    /// The directory for all extracted files.
    let scratch: String

    /// The files of an image's layers, the lowest first.
    func layers(ofImage image: String) async throws -> [String] {
        let root = "\(self.scratch)/image"
        let refusal = ClustersError(
            "reading \(image)",
            "it is not a saved image; make one with docker save IMAGE -o FILE",
            exitCode: 64
        )
        guard (try? await self.extract([], from: image, into: root)) != nil else { throw refusal }
        func decode<Value: Decodable>(_ path: String) -> Value? {
            let bytes = try? Files.read("\(root)/\(path)", bytesMax: Files.smallFileBytesMax)
            return try? JSONDecoder().decode(Value.self, from: Data(bytes ?? []))
        }
        var manifest: Manifest? = decode("index.json")
        // An index may list another one, with a manifest for each architecture.
        for _ in 0..<3 where manifest?.layers == nil {
            let own = manifest?.manifests?.first {
                [nil, ReleaseCache.architecture].contains($0.platform?.architecture)
            }
            manifest = own.flatMap { decode($0.path) }
        }
        let docker: [DockerManifest]? = decode("manifest.json")
        guard let layers = docker?.first?.layers ?? manifest?.layers?.map(\.path),
            !layers.contains(where: { $0.contains("..") })
        else { throw refusal }
        return layers.map { "\(root)/\($0)" }
    }

    /// The path of each program's file; a later archive overrides an earlier one.
    func programs(in archives: [String]) async throws -> [String: String] {
        var files: [String: String] = [:]
        for (index, archive) in archives.enumerated() {
            let listing = try await ReleaseCache.run(
                "tar",
                ["-tf", archive],
                for: "listing an archive"
            )
            // The programs are in a bin directory or near the top, and may link to files such as etcd-3.5.24.
            let entries = listing.split(separator: "\n").map(String.init).filter {
                $0.wholeMatch(of: /(.*bin\/|(\.\/)?([^\/]*\/)?)etcd(ctl|utl)?(-v?[0-9.]+)?/) != nil
            }
            guard !entries.isEmpty else { continue }
            let directory = "\(self.scratch)/\(index)"
            try await self.extract(entries, from: archive, into: directory)
            for entry in entries { files[Self.name(of: entry)] = "\(directory)/\(entry)" }
        }
        return Self.programs.reduce(into: [:]) { found, name in
            // A link is followed only to another extracted file, never out of the archive.
            let chain = sequence(first: files[name]) { path in
                (try? Files.destination(ofLink: path ?? "")).map { files[Self.name(of: $0)] }
            }
            found[name] = chain.prefix(4).compactMap(\.self).first {
                !Files.isLink($0) && Files.isFile($0)
            }
        }
    }

    private static func name(of path: String) -> String {
        String(path.split(separator: "/").last ?? "")
    }

    /// Extracts the given entries, or all if none is given.
    private func extract(
        _ entries: [String],
        from archive: String,
        into directory: String
    ) async throws {
        try Files.makeDirectories(directory)
        try await ReleaseCache.run(
            "tar",
            ["-xf", archive, "-C", directory, "--no-same-owner", "--no-same-permissions", "--"]
                + entries,
            for: "extracting an archive"
        )
    }
}
