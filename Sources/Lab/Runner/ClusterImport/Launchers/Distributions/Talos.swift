import YAMLFiles

/// The machine configuration of Talos, and its patches.
enum Talos {
    private static let flags = [
        Launch.corruptCheck, Launch.progressInterval,
        "--experimental-compact-hash-check-enabled=true",
    ]
    /// The keys of `cluster.etcd` that show Talos, and those that other programs have there too.
    private static let distinctiveKeys: Set = ["advertisedSubnets", "extraArgs", "listenSubnets"]
    private static let genericKeys: Set = ["ca", "image", "subnet"]

    static func matches(_ document: YAMLValue) -> Bool {
        guard let cluster = document["cluster"], cluster.isMapping else { return false }
        if let machine = document["machine"], machine.isMapping { return true }
        guard let etcd = cluster["etcd"], etcd.isMapping else { return false }
        return !etcd.keyNames.isDisjoint(with: Self.distinctiveKeys)
            || etcd.keyNames.isSubset(of: Self.genericKeys)
    }

    static func members(
        of documents: [YAMLValue],
        _ input: inout Input
    ) throws(YAMLError) -> [Member] {
        let types = documents.compactMap { $0[path: "machine.type"] }
        if let type = types.first, types.allSatisfy({ ["worker", "join"].contains($0.text) }) {
            throw YAMLError(
                at: type.position,
                "a worker runs no etcd; give the configuration of a control plane node"
            )
        }
        let position = documents[0].position
        var launch = Launch(distribution: "Talos", flags: Self.flags, at: position, &input)
        for etcd in documents.compactMap({ $0[path: "cluster.etcd"] }) {
            launch.add(etcd, reading: ["image", "ca"], &input)
            launch.noteRelease(in: etcd["image"]?.text.fileName ?? "")
        }
        return try launch.members(&input)
    }
}
