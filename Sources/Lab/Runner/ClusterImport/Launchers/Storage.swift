/// The file systems that a process sees, as far as its launcher shows them.
struct Storage {
    /// What becomes of the files in a place, from the safest to the least safe.
    enum Medium: Comparable {
        case disk
        case unknown
        /// They are deleted with the container or the pod.
        case container
        case memory
    }

    /// Of several at one path, the last counts.
    private var mounts: [(path: [Substring], medium: Medium)] = []
    private var isContainer = false
    /// Whether a container has volumes whose paths the input does not show.
    var hasUnknownMounts = false
    /// The medium of a volume without a name, which the next container of `docker run` does not get.
    var anonymousVolume = Medium.container
    var workingDirectory: String?
    /// The `data-dir` that an image or a distribution gives etcd.
    var dataDirectory: String?

    static let host = Storage(
        root: .disk,
        ["/dev/shm": .memory, "/run": .memory, "/var/run": .memory, "/tmp": .unknown]
    )

    /// For an input that may be a host's or a container's, where `/run` is often a volume.
    static let hostOrContainer = Storage(
        root: .disk,
        ["/dev/shm": .memory, "/run": .unknown, "/var/run": .unknown, "/tmp": .unknown]
    )

    private static let runtimeVariables: Set = ["specifier-t", "RUNTIME_DIRECTORY"]
    private static let diskVariables: Set = [
        "specifier-S", "STATE_DIRECTORY", "specifier-h", "HOME",
    ]

    private init(root: Medium, _ mounts: KeyValuePairs<String, Medium>) {
        self.mount(root, at: "/")
        for (path, medium) in mounts { self.mount(medium, at: path) }
    }

    /// A container without volumes.
    init(ofImage image: String) {
        self.init(root: .container, ["/dev/shm": .memory])
        self.isContainer = true
        if image.contains("bitnami") { self.dataDirectory = "/bitnami/etcd/data" }
    }

    mutating func mount(_ medium: Medium, at path: String) {
        guard path.hasPrefix("/"), Placeholder.firstName(in: path) == nil else {
            self.hasUnknownMounts = true
            return
        }
        self.mounts.append((Self.components(of: path), medium))
    }

    /// Mounts a volume in Docker's short form, `[SOURCE:]TARGET[:OPTIONS]`.
    mutating func mount(_ volume: String, volumesInMemory: Set<String> = []) {
        var parts = volume.split(separator: ":").map(String.init)
        if parts.count > 1, parts.last?.wholeMatch(of: /[\w,]+/) != nil { parts.removeLast() }
        guard let target = parts.popLast() else { return }
        let source = parts.isEmpty ? nil : parts.joined(separator: ":")
        self.mount(type: nil, source: source, at: target, volumesInMemory: volumesInMemory)
    }

    /// Mounts a volume in Docker's long form.
    mutating func mount(
        type: String?,
        source: String?,
        at target: String,
        volumesInMemory: Set<String> = []
    ) {
        if type == "tmpfs" || source.map(volumesInMemory.contains) == true {
            self.mount(.memory, at: target)
        } else {
            self.mount(source.map(Self.host.medium(of:)) ?? self.anonymousVolume, at: target)
        }
    }

    /// Takes note of a command that may mount memory.
    ///
    /// The input does not show whether it succeeds.
    mutating func noteMount(by words: [String]) {
        guard words.contains(where: { $0.fileName == "mount" }),
            words.contains(where: { $0.contains(/tmpfs|ramfs|\/dev\/(shm|z?ram)/) })
        else { return }
        let paths = words.drop { $0.fileName != "mount" }.dropFirst()
        let target = paths.last { $0.hasPrefix("/") || Placeholder.firstName(in: $0) != nil } ?? "/"
        self.mount(.unknown, at: Placeholder.firstName(in: target) == nil ? target : "/")
    }

    mutating func changeDirectory(to path: String) {
        let base = Self.isRelative(path) ? self.workingDirectory : nil
        self.workingDirectory = base.map { "\($0)/\(path)" } ?? path
    }

    /// The medium of a path, which may be relative, or have parts that the input does not give.
    func medium(of path: String) -> Medium {
        let start = path.prefix { $0 != "/" }
        if !Self.isRelative(path), let variable = Placeholder.firstName(in: String(start)) {
            if variable.uppercased() == "PWD" {
                return self.medium(of: ".\(path[start.endIndex...])")
            }
            if self.isContainer || Self.diskVariables.contains(variable) {
                return self.mediumOfUnknownPath
            }
            return Self.runtimeVariables.contains(variable) ? .memory : .unknown
        }
        guard start.isEmpty else {
            guard let directory = self.workingDirectory else { return self.mediumOfUnknownPath }
            var storage = self
            storage.workingDirectory = nil
            return storage.medium(of: "\(directory)/\(path)")
        }
        let components = Self.components(of: path)
        let known = components.prefix { Placeholder.firstName(in: String($0)) == nil }
        let deepest = self.mounts.reversed().filter { known.starts(with: $0.path) }
            .max { $0.path.count < $1.path.count }
        guard let medium = deepest?.medium, medium != .container else {
            let mayBeMounted =
                known.count < components.count
                && self.mounts.contains { $0.medium == .disk && $0.path.starts(with: known) }
            return mayBeMounted || self.hasUnknownMounts ? .unknown : .container
        }
        let mayBeVolatile =
            known.count < components.count
            && self.mounts.contains {
                $0.medium != .disk && $0.path.count > known.count && $0.path.starts(with: known)
            }
        return mayBeVolatile ? max(medium, .unknown) : medium
    }

    /// On a host, the default directories are on its root file system.
    var mediumOfUnknownPath: Medium {
        guard self.isContainer else { return self.medium(of: "/") }
        let mayPersist = self.hasUnknownMounts || self.mounts.contains { $0.medium <= .unknown }
        return mayPersist ? .unknown : .container
    }

    /// False also for a path that begins with a variable.
    private static func isRelative(_ path: String) -> Bool {
        path.first.map { $0.isLetter || $0.isNumber || "._".contains($0) } ?? false
    }

    private static func components(of path: String) -> [Substring] {
        path.split(separator: "/").reduce(into: []) { components, name in
            if name == ".." {
                _ = components.popLast()
            } else if name != "." {
                components.append(name)
            }
        }
    }
}
