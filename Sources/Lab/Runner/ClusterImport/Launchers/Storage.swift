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
    var workingDirectory: String?
    /// The `data-dir` that an image or a distribution gives etcd.
    var dataDirectory: String?

    static let host = Storage(
        root: .disk,
        ["/dev/shm": .memory, "/run": .memory, "/var/run": .memory, "/tmp": .unknown]
    )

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

    /// Mounts a volume in Docker's long form. The next container does not get a volume without a name.
    mutating func mount(
        type: String?,
        source: String?,
        at target: String,
        volumesInMemory: Set<String> = []
    ) {
        if type == "tmpfs" || source.map(volumesInMemory.contains) == true {
            self.mount(.memory, at: target)
        } else {
            self.mount(source.map(Self.host.medium(of:)) ?? .container, at: target)
        }
    }

    /// The medium of a path, which may be relative, or have parts that the input does not give.
    func medium(of path: String) -> Medium {
        let start = path.prefix { $0 != "/" }
        if let variable = Placeholder.firstName(in: String(start)) {
            let isRuntimeDirectory = ["specifier-t", "RUNTIME_DIRECTORY"].contains(variable)
            return isRuntimeDirectory && !self.isContainer ? .memory : self.mediumOfUnknownPath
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
        return medium
    }

    /// On a host, a path is on a disk unless something says otherwise.
    var mediumOfUnknownPath: Medium {
        guard self.isContainer else { return .disk }
        let mayPersist = self.hasUnknownMounts || self.mounts.contains { $0.medium <= .unknown }
        return mayPersist ? .unknown : .container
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
