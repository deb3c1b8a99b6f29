package import ClusterModel
import Platform

package struct StoreBinary: Sendable, Hashable {
    /// An absolute path.
    package var path: String
    /// What it answered to `--version`, such as `3.4.23`.
    package var version: String

    package init(path: String, version: String) {
        self.path = path
        self.version = version
    }

    package struct SearchPath: Sendable, Hashable {
        /// The environment: `TERN_ETCD`, `TERN_TERND`, `PATH`, `XDG_CACHE_HOME` and `HOME` count.
        package var environment: [String: String]
        /// What paths in the cluster file are relative to.
        package var directory: String
        /// Where this program stands, and the store that was built with it; nil looks nowhere.
        package var programs: String?

        package init(environment: [String: String], directory: String, programs: String? = nil) {
            self.environment = environment
            self.directory = directory
            self.programs = programs
        }

        /// The search path of this process, outside any cluster file.
        package static var current: SearchPath {
            SearchPath(environment: Environment.all(), directory: "/", programs: Self.ownDirectory)
        }

        /// The directory of the running program.
        package static var ownDirectory: String? {
            (try? Executables.current()).map { Files.parent(of: $0) }
        }

        func told(_ variable: String) -> String? {
            self.environment[variable].flatMap { $0.isEmpty ? nil : $0 }
        }

        fileprivate var path: String { self.environment["PATH"] ?? "" }

        /// The lab's directory in the user's cache.
        package var cache: String {
            let home = self.told("HOME") ?? "/root"
            return "\(self.told("XDG_CACHE_HOME") ?? "\(home)/.cache")/tern"
        }

        /// Where Debian's packages of etcd may have been unpacked.
        var etcdCache: String { "\(self.cache)/etcd" }

        /// Whether ternd is here, and no etcd is here or asked for.
        package var hasOnlyOwnStore: Bool {
            func has(_ kind: StoreKind) -> Bool {
                (try? StoreBinary.locate(kind, asWritten: nil, in: self)) != nil
            }
            return self.told(StoreBinary.variable(.etcd)) == nil && !has(.etcd) && has(.tern)
        }
    }

    /// Finds the executable and asks its version; throws a sentence that says what to do.
    package static func find(
        _ kind: StoreKind,
        asWritten written: String?,
        in search: SearchPath
    ) throws(ClustersError) -> StoreBinary {
        let variable = Self.variable(kind)
        let path = try Self.locate(kind, asWritten: written, in: search)
        let isTold = written == nil && search.told(variable) != nil
        let advice =
            written != nil
            ? "correct store.binary" : isTold ? "correct $\(variable)" : "set $\(variable) to one"
        do {
            return StoreBinary(
                path: path,
                version: try Self.version(of: path, kind, advice: advice)
            )
        } catch {
            guard isTold else { throw error }
            // What the user named is wrong as a flag would be; what was merely found is not.
            throw ClustersError(error.operation, error.reason, exitCode: 64)
        }
    }

    /// The environment variable that names a store's executable.
    private static func variable(_ kind: StoreKind) -> String {
        kind == .etcd ? "TERN_ETCD" : "TERN_TERND"
    }

    /// Finds the executable without running it.
    ///
    /// What the file says wins, then `$TERN_ETCD` (or `$TERN_TERND`). Then etcd is looked for in PATH
    /// and in the user's cache, ternd beside this program and in PATH.
    package static func locate(
        _ kind: StoreKind,
        asWritten written: String?,
        in search: SearchPath
    ) throws(ClustersError) -> String {
        if let written { return try Self.locate(written: written, in: search) }
        let (name, variable) = (kind.profile.name, Self.variable(kind))
        if let told = search.told(variable) {
            guard let found = Executables.find(told, path: search.path) else {
                let fault = Files.exists(told) ? "which cannot be executed" : "which does not exist"
                throw ClustersError(
                    "finding \(name)",
                    "$\(variable) is \(told), \(fault); correct or unset it",
                    exitCode: 64
                )
            }
            return Self.absolute(found)
        }
        let candidates = Self.candidates(kind, name, in: search)
        let all = candidates.compactMap { Executables.find($0, path: search.path) }
        if let found = all.first(where: { kind == .tern || !Self.leadsToOwnStore($0) }) {
            return Self.absolute(found)
        }
        let place = candidates.first { $0.contains("/") }.map { "neither in PATH nor at \($0)" }
        // Unpacked, because Debian's package starts a service on 2379 when it is installed.
        let cache = search.etcdCache
        let advice =
            kind == .etcd
            ? "install Debian's build there (apt download etcd-server && mkdir -p '\(cache)' && dpkg -x"
                + " etcd-server_*.deb '\(cache)')" : "install it in the same directory as tern"
        throw ClustersError(
            "finding \(name)",
            "it is \(place ?? "not in PATH"); \(advice), set $\(variable), or set"
                + " store.binary"
        )
    }

    /// Whether it is a link to `ternd`, as where that has taken etcd's place: its verdict would be no
    /// verdict on etcd.
    private static func leadsToOwnStore(_ path: String) -> Bool {
        sequence(first: path) { link in
            (try? Files.destination(ofLink: link)).map {
                Self.absolute($0, in: Files.parent(of: link))
            }
        }
        .prefix(40).contains { $0.hasSuffix("/ternd") }
    }

    private static func candidates(
        _ kind: StoreKind,
        _ name: String,
        in search: SearchPath
    ) -> [String] {
        switch kind {
        case .etcd:
            return [name, "\(search.etcdCache)/usr/bin/\(name)"]
        case .tern, .custom:
            return [search.programs.map { "\($0)/\(name)" }, name].compactMap(\.self)
        }
    }

    private static func locate(
        written: String,
        in search: SearchPath
    ) throws(ClustersError) -> String {
        guard written.contains("/") else {
            if let found = Executables.find(written, path: search.path) {
                return Self.absolute(found)
            }
            let reason = "not found in PATH; set store.binary to a path"
            throw ClustersError("finding \(written)", reason)
        }
        let path = Self.absolute(written, in: search.directory)
        guard Files.exists(path) else {
            throw ClustersError("finding \(path)", "no such file; correct store.binary")
        }
        guard Files.isFile(path), Executables.find(path) != nil else {
            throw ClustersError("finding \(path)", "it cannot be executed; correct store.binary")
        }
        return path
    }

    /// `path`, made absolute and free of `.` and `..`.
    package static func absolute(_ path: String, in directory: String? = nil) -> String {
        let whole = path.hasPrefix("/") ? path : directory.map { "\($0)/\(path)" } ?? path
        // Fails only when the working directory is gone, and then nothing relative means anything.
        return (try? Files.absolute(whole)) ?? whole
    }

    /// Runs `path --version` and takes the version from its first line, if that is a store's.
    ///
    /// `advice` says what to do when the program is none.
    package static func version(
        of path: String,
        _ kind: StoreKind = .etcd,
        advice: String = "specify another executable"
    ) throws(ClustersError) -> String {
        let operation = "reading the version of \(path)"
        let output: String
        do throws(PlatformError) {
            output = try BriefCommand.output(of: path, ["--version"])
        } catch {
            throw ClustersError(operation, "it cannot be run: \(error.reason); \(advice)")
        }
        guard let version = Self.version(inOutput: output, of: kind) else {
            let line = output.split(separator: "\n").first ?? ""
            let name = kind.profile.name
            throw ClustersError(
                operation,
                "it printed \"\(line.prefix(80))\", so it is not \(name); \(advice)"
            )
        }
        return version
    }

    /// The version in `etcd Version: 3.4.23`; nil when another program speaks.
    ///
    /// ternd answers as the etcd it stands for, and names itself where etcd names its commit.
    package static func version(inOutput output: String, of kind: StoreKind) -> String? {
        let lines = output.split(separator: "\n")
        let line = lines.first ?? ""
        let name = "etcd Version: "
        guard line.hasPrefix(name) else { return nil }
        guard kind == .etcd || lines.contains("Git SHA: tern") else { return nil }
        let version = line.dropFirst(name.count).prefix { $0 != " " }
        return version.first?.isNumber == true && version.contains(".") ? String(version) : nil
    }
}
