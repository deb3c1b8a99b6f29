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

    /// A file or a link in one of the archives.
    private struct Entry {
        let archive: String
        let layer: Int
        /// The name as `tar` lists it.
        let name: String

        var path: [Substring] { ReleaseArchive.components(of: self.name) }

        /// Whether it has a name such as `etcdctl` or `etcd-3.5.24`.
        var isProgram: Bool {
            self.path.last?.wholeMatch(of: /etcd(ctl|utl)?(-v?[0-9.]+)?/) != nil
        }

        /// Whether it is in a `bin` directory or near the top.
        var isInstalled: Bool { self.path.count <= 2 || self.name.contains(/bin\/[^\/]+$/) }

        /// A later layer wins, and within a layer the directory of etcd's own images.
        var rank: (Int, Int) { (self.layer, self.path.starts(with: ["usr", "local"]) ? 1 : 0) }
    }

    private static let programs = ["etcd", "etcdctl", "etcdutl"]
    private static let linksMax = 8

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
        var entries: [Entry] = []
        for (layer, archive) in archives.enumerated() {
            let listing = try await ReleaseCache.run(
                "tar",
                ["-tf", archive],
                for: "listing an archive"
            )
            entries += listing.split(separator: "\n").filter { !$0.hasSuffix("/") }.map {
                Entry(archive: archive, layer: layer, name: String($0))
            }
        }
        let tree = Dictionary(entries.map { ($0.path, $0) }) { _, later in later }
        let programs = entries.filter { $0.name.contains("etcd") && $0.isProgram }
        // tar extracts a hard link only together with its target.
        for (layer, archive) in archives.enumerated() {
            let names = programs.filter { $0.layer == layer }.map(\.name)
            guard !names.isEmpty else { continue }
            try await self.extract(names, from: archive, into: "\(self.scratch)/\(layer)")
        }
        var files: [String: String] = [:]
        for name in Self.programs {
            let candidates = programs.filter { $0.path.last == name[...] && $0.isInstalled }
            guard let entry = candidates.reversed().max(by: { $0.rank < $1.rank }) else { continue }
            files[name] = try await self.file(at: entry.path, in: tree)
        }
        return files
    }

    /// The extracted file that a path leads to; links are followed within the archives, never out of them.
    private func file(at path: [Substring], in tree: [[Substring]: Entry]) async throws -> String? {
        var resolved: [Substring] = []
        var rest = path[...]
        var links = 0
        while links <= Self.linksMax, let component = rest.popFirst() {
            resolved = component == ".." ? Array(resolved.dropLast()) : resolved + [component]
            guard let entry = tree[resolved] else { continue }
            let file = try await self.extracted(entry)
            guard let target = try? Files.destination(ofLink: file) else {
                return rest.isEmpty && Files.isFile(file) ? file : nil
            }
            links += 1
            resolved = target.hasPrefix("/") ? [] : Array(resolved.dropLast())
            rest.insert(contentsOf: Self.components(of: target), at: rest.startIndex)
        }
        return nil
    }

    /// The file of an entry, which is extracted now unless it was with the programs.
    private func extracted(_ entry: Entry) async throws -> String {
        let directory = "\(self.scratch)/\(entry.layer)"
        if !entry.isProgram {
            try await self.extract([entry.name], from: entry.archive, into: directory)
        }
        return "\(directory)/\(entry.name)"
    }

    private static func components(of path: String) -> [Substring] {
        path.split(separator: "/").filter { $0 != "." }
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
