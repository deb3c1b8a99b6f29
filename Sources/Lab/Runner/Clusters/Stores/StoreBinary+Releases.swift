package import ClusterModel
import Platform

extension StoreBinary.SearchPath {
    /// The directory of a release's programs in the cache.
    package func cacheDirectory(of version: String) -> String {
        "\(self.etcdCache)-\(version)/usr/bin"
    }

    /// The default etcd, and then the releases in the cache.
    package var etcdReleases: [StoreBinary] {
        let cache = self.cache
        let cached = ((try? Files.list(cache)) ?? []).sorted().filter { $0.hasPrefix("etcd") }
            .map { "\(cache)/\($0)/usr/bin/etcd" }
        let standard = try? StoreBinary.locate(.etcd, asWritten: nil, in: self)
        return
            ((standard.map { [$0] } ?? []) + cached.filter { $0 != standard && Files.isFile($0) })
            .compactMap { path in
                (try? StoreBinary.version(of: path)).map { StoreBinary(path: path, version: $0) }
            }
    }

    /// A release at hand, or the newest one of a series such as `3.6`.
    package func etcd(_ version: String) throws(ClustersError) -> StoreBinary {
        let releases = self.etcdReleases
        if let exact = releases.first(where: { $0.version == version }) { return exact }
        let isPreRelease = version.contains(/-[a-z]+\.[0-9]+/)
        if !isPreRelease, let release = EtcdRelease(version),
            let found = releases.nearest(to: release), release.includes(found.version)
        {
            return found
        }
        let known = releases.map(\.version).joined(separator: ", ")
        let wanted = EtcdRelease(version)?.patch == nil ? "\(version).PATCH" : version
        throw ClustersError(
            "finding etcd \(version)",
            "this machine has \(known.isEmpty ? "no etcd" : "only \(known)"); get it with tern fetch \(wanted)",
            exitCode: 64
        )
    }

    /// The etcd for a file that names a version or a release, but no executable.
    fileprivate func etcd(
        for store: StoreSpec,
        previous: ResolvedCluster?
    ) throws(ClustersError) -> StoreBinary? {
        if let version = store.version { return try self.etcd(version) }
        guard let release = store.release, self.told("TERN_ETCD") == nil else { return nil }
        // The data of a cluster must not meet another release only because the cache has changed.
        if let previous, previous.release == release, previous.storeKind == .etcd,
            let version = try? StoreBinary.version(of: previous.binary)
        {
            return StoreBinary(path: previous.binary, version: version)
        }
        guard
            let wanted = EtcdRelease(release) ?? (self.hasOnlyOwnStore ? EtcdRelease("3.99") : nil)
        else { return nil }
        return self.etcdReleases.nearest(to: wanted)
    }
}

extension [StoreBinary] {
    /// The most similar release; nil if there is none.
    fileprivate func nearest(to release: EtcdRelease) -> StoreBinary? {
        self.min { release.distance(to: $0.version) < release.distance(to: $1.version) }
    }
}

extension StoreBinary {
    /// Finds the executable of a cluster file's store.
    static func find(
        _ store: StoreSpec,
        in search: SearchPath,
        previous: ResolvedCluster?
    ) throws(ClustersError) -> StoreBinary {
        if store.kind == .etcd, store.binary == nil,
            let found = try search.etcd(for: store, previous: previous)
        {
            return found
        }
        return try Self.find(store.kind, asWritten: store.binary, in: search)
    }
}

extension MemberStore {
    /// Finds the store of `--upgrade-to`: a release such as `3.6.14`, `tern`, or an executable.
    package static func find(upgradeTarget text: String) throws -> MemberStore {
        guard let choice = StoreChoice(parsing: text) ?? StoreChoice(parsing: "etcd@\(text)") else {
            return try Self.find(kind: nil, binary: text)
        }
        guard let version = choice.version else {
            return try Self.find(kind: choice.kind, binary: nil)
        }
        let found = try StoreBinary.SearchPath.current.etcd(version)
        return MemberStore(kind: .etcd, binary: found.path, version: found.version)
    }
}
