// swift-tools-version: 6.2

import PackageDescription

/// Every target: Swift 6 mode, the upcoming features, and no warning left standing.
let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),  // SE-0335
    .enableUpcomingFeature("InternalImportsByDefault"),  // SE-0409
    .enableUpcomingFeature("MemberImportVisibility"),  // SE-0444
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),  // SE-0461
    .enableUpcomingFeature("InferIsolatedConformances"),  // SE-0470
    .enableUpcomingFeature("ImmutableWeakCaptures"),  // SE-0481
    .treatAllWarnings(as: .error),
]

/// Deterministic targets also have to acknowledge every unsafe expression (SE-0458).
let pure = strict + [.strictMemorySafety()]

let nio: [Target.Dependency] = [
    .product(name: "NIOCore", package: "swift-nio"),
    .product(name: "NIOPosix", package: "swift-nio"),
]
let nioHTTP: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let arguments: Target.Dependency = .product(
    name: "ArgumentParser",
    package: "swift-argument-parser"
)
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")

/// A deterministic target: no clock, file, socket, logger or unseeded randomness.
func core(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(name: name, dependencies: dependencies, path: "Sources/\(name)", swiftSettings: pure)
}

/// A target that may touch the operating system or the network.
func edge(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(name: name, dependencies: dependencies, path: "Sources/\(name)", swiftSettings: strict)
}

/// The tests of one target, which see no more of it than its users do.
func tests(
    _ name: String,
    _ dependencies: [Target.Dependency],
    exclude: [String] = []
) -> Target {
    .testTarget(
        name: name,
        dependencies: dependencies + ["TestSupport"],
        path: "Tests/\(name)",
        exclude: exclude,
        swiftSettings: strict
    )
}

let package = Package(
    name: "tern",
    products: [
        .executable(name: "tern", targets: ["tern"]),
        .executable(name: "ternd", targets: ["ternd"]),
        .executable(name: "ternctl", targets: ["ternctl"]),
        .library(name: "EtcdClient", targets: ["EtcdClient", "EtcdAPI", "TLS"]),
    ],
    traits: [
        .trait(
            name: "PlantedBugs",
            description: "Mistakes in the cores for the simulation to find; never in a product."
        )
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
    ],
    targets: [
        // C: what Swift cannot say. Each is a few lines, or a module map over a system library.
        .target(name: "CChecksum", path: "Sources/CChecksum"),
        .target(name: "CPlatform", path: "Sources/CPlatform"),
        .target(
            name: "CResolver",
            path: "Sources/CResolver",
            linkerSettings: [.linkedLibrary("resolv")]
        ),
        .systemLibrary(
            name: "CCrypt",
            path: "Sources/CCrypt",
            pkgConfig: "libcrypt",
            providers: [.apt(["libcrypt-dev"])]
        ),
        .systemLibrary(
            name: "CGcrypt",
            path: "Sources/CGcrypt",
            pkgConfig: "libgcrypt",
            providers: [.apt(["libgcrypt20-dev"])]
        ),
        .systemLibrary(
            name: "CLMDB",
            path: "Sources/CLMDB",
            pkgConfig: "lmdb",
            providers: [.apt(["liblmdb-dev"])]
        ),
        .systemLibrary(
            name: "CNGHTTP2",
            path: "Sources/CNGHTTP2",
            pkgConfig: "libnghttp2",
            providers: [.apt(["libnghttp2-dev"])]
        ),
        .systemLibrary(
            name: "COpenSSL",
            path: "Sources/COpenSSL",
            pkgConfig: "openssl",
            providers: [.apt(["libssl-dev"])]
        ),
        .systemLibrary(
            name: "CSystemd",
            path: "Sources/CSystemd",
            pkgConfig: "libsystemd",
            providers: [.apt(["libsystemd-dev"])]
        ),

        // Vocabulary and deterministic cores.
        core("Basics", ["CChecksum"]),
        core("EtcdAPI", ["Basics"]),
        core("Access", ["Basics", "EtcdAPI"]),
        core("Bolt", ["Basics"]),
        core("MVCC", ["Basics", "EtcdAPI"]),
        core("Raft", ["Basics"]),
        core("Storage", ["Basics", "Raft"]),
        core("V2", ["Basics"]),
        core("ReplicaCore", ["Access", "Basics", "EtcdAPI", "MVCC", "Raft", "Storage", "V2"]),

        // The lab's deterministic half. Nothing here may see the system under test.
        core("Histories", ["Basics"]),
        core("Checkers", ["Basics", "Histories"]),
        core("Faults", ["Basics"]),
        core("Workloads", ["Basics", "Histories"]),

        // From what was recorded to what it amounts to, for every command.
        core("Verdicts", ["Checkers", "Faults", "Histories"]),

        // What the lab and its simulation say to the store.
        core("WorkloadMessages", ["EtcdAPI", "Histories", "Workloads"]),
        core(
            "Simulator",
            [
                "Access", "Basics", "Checkers", "EtcdAPI", "Faults", "Histories", "MVCC", "Raft",
                "ReplicaCore", "Storage", "Verdicts", "WorkloadMessages", "Workloads",
            ]
        ),

        // Edges: the only targets that touch the operating system or the network.
        edge("Platform", ["Basics", "CCrypt", "CGcrypt", "CPlatform", "CResolver", "CSystemd"]),
        edge("Backends", ["Basics", "Bolt", "CLMDB", "MVCC", "Platform", "Storage"]),
        edge(
            "DataDirectories",
            ["Backends", "Basics", "Bolt", "EtcdAPI", "MVCC", "Platform", "ReplicaCore", "Storage"]
        ),
        edge("TLS", ["COpenSSL"] + nio),
        edge("Listening", ["Basics", nioHTTP] + nio),
        edge("PeerTransport", ["Basics", "Listening", "Raft", "TLS", nioHTTP] + nio),
        edge("GRPCTransport", ["Basics", "CNGHTTP2", "TLS"] + nio),
        edge("EtcdClient", ["Basics", "EtcdAPI", "GRPCTransport", "TLS"] + nio),
        edge("YAMLLimits", [yams]),
        edge(
            "Clusters",
            [
                "Basics", "EtcdAPI", "EtcdClient", "Faults", "GRPCTransport", "Platform", "TLS",
                "YAMLLimits", yams,
            ] + nio
        ),
        edge("Chaos", ["Basics", "Clusters", "Faults", "Platform", "TLS"] + nio),
        edge(
            "EtcdServer",
            [
                "Access", "Backends", "Basics", "COpenSSL", "DataDirectories",
                "EtcdAPI", "EtcdClient",
                "GRPCTransport", "Listening", "MVCC", "PeerTransport", "Platform", "Raft",
                "ReplicaCore", "Storage", "TLS", "V2", "YAMLLimits", nioHTTP, yams,
            ] + nio
        ),
        edge("Reports", ["Basics", "Checkers", "Faults", "Histories", "Verdicts"]),
        edge(
            "Lab",
            [
                "Basics", "Chaos", "Checkers", "Clusters", "EtcdAPI", "EtcdClient",
                "Faults", "GRPCTransport", "Histories", "Platform", "Reports", "Simulator",
                "TLS", "Verdicts", "WorkloadMessages", "Workloads",
            ] + nio
        ),

        // Executables: one file per subcommand, no logic.
        .executableTarget(
            name: "tern",
            dependencies: [
                "Basics", "Chaos", "Checkers", "Clusters", "Faults", "Histories", "Lab", "Platform",
                "Reports", "Simulator", "TLS", "Verdicts", "Workloads", arguments,
            ],
            path: "Sources/tern",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "ternd",
            dependencies: ["EtcdServer"],
            path: "Sources/ternd",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "ternctl",
            dependencies: [
                "Basics", "DataDirectories", "EtcdAPI", "EtcdClient", "GRPCTransport", "Listening",
                "PeerTransport", "Platform", "ReplicaCore", "TLS",
            ] + nio,
            path: "Sources/ternctl",
            swiftSettings: strict
        ),

        // Programs that measure, or look for mistakes; no product ships them.
        .executableTarget(
            name: "transport-bench",
            dependencies: ["GRPCTransport"] + nio,
            path: "Benchmarks/Transport",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "tern-bench-storage",
            dependencies: ["Backends", "Basics", "MVCC", "Platform", "Raft", "Storage"],
            path: "Benchmarks/Storage",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "tern-bench-peers",
            dependencies: ["Basics", "Listening", "PeerTransport", "Raft"] + nio,
            path: "Benchmarks/Peers",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "tern-bench-checker",
            dependencies: ["Basics", "Checkers", "CheckerSupport", "Histories"],
            path: "Benchmarks/Checker",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "tern-planted",
            dependencies: ["Basics", "Simulator"],
            path: "Benchmarks/Planted",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "tern-fuzz",
            dependencies: [
                "Backends", "Basics", "Bolt", "CheckerSupport", "Checkers", "Clusters",
                "DataDirectories", "EtcdAPI", "EtcdAPISupport", "EtcdClient", "EtcdServer",
                "Faults", "GRPCTransport",
                "Histories", "Lab", "MVCC", "MVCCSupport", "PeerTransport", "Platform", "Raft",
                "ReplicaCore", "Reports", "Simulator", "Storage", "TestSupport", "V2", "Verdicts",
            ] + nio,
            path: "Benchmarks/Fuzz",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "tern-bench-store",
            dependencies: ["Basics", "EtcdAPI", "GRPCTransport", "Platform", "TLS"] + nio,
            path: "Benchmarks/Store",
            swiftSettings: strict
        ),

        .target(
            name: "CheckerSupport",
            dependencies: ["Basics", "Checkers", "Histories"],
            path: "Tests/CheckerSupport",
            swiftSettings: strict
        ),
        .target(
            name: "EtcdAPISupport",
            dependencies: ["Basics", "EtcdAPI"],
            path: "Tests/EtcdAPISupport",
            swiftSettings: strict
        ),
        .target(
            name: "MVCCSupport",
            dependencies: ["Basics", "EtcdAPI"],
            path: "Tests/MVCCSupport",
            swiftSettings: strict
        ),
        .target(
            name: "TestSupport",
            dependencies: ["Platform"],
            path: "Tests/Support",
            swiftSettings: strict
        ),
        tests("BasicsTests", ["Basics"]),
        tests("EtcdAPITests", ["Basics", "EtcdAPI", "EtcdAPISupport"]),
        tests("AccessTests", ["Access", "Basics", "EtcdAPI"]),
        tests("BoltTests", ["Basics", "Bolt", "EtcdAPI"]),
        tests("V2Tests", ["Basics", "V2"]),
        tests("RaftTests", ["Basics", "Raft"]),
        tests("MVCCTests", ["Basics", "EtcdAPI", "MVCC", "MVCCSupport"]),
        tests("StorageTests", ["Basics", "Raft", "Simulator", "Storage"]),
        tests(
            "ReplicaCoreTests",
            ["Basics", "EtcdAPI", "MVCC", "Raft", "ReplicaCore", "Simulator", "Storage", "V2"]
        ),
        tests(
            "ConformanceTests",
            ["Basics", "EtcdAPI", "EtcdClient", "MVCC", "MVCCSupport"] + nio
        ),
        tests("HistoriesTests", ["Basics", "CheckerSupport", "Histories"]),
        tests("CheckersTests", ["Basics", "Checkers", "CheckerSupport", "Histories"]),
        tests("FaultsTests", ["Basics", "Faults"]),
        tests("VerdictsTests", ["Checkers", "Faults", "Histories", "Verdicts"]),
        tests("WorkloadsTests", ["Histories", "Workloads"]),
        tests("PlatformTests", ["Platform"]),
        tests(
            "BackendsTests",
            ["Backends", "Basics", "Bolt", "EtcdAPI", "MVCC", "Platform", "Raft", "Storage"]
        ),
        tests(
            "PeerTransportTests",
            ["Basics", "Listening", "PeerTransport", "Raft", nioHTTP] + nio
        ),
        tests("GRPCTransportTests", ["Basics", "GRPCTransport"] + nio),
        tests("EtcdClientTests", ["Basics", "EtcdAPI", "EtcdClient", "GRPCTransport"] + nio),
        tests(
            "EtcdServerTests",
            [
                "Backends", "Basics", "DataDirectories", "EtcdAPI", "EtcdClient", "EtcdServer",
                "GRPCTransport", "Platform", "Raft", "ReplicaCore", "Storage", "TLS",
            ] + nio
        ),
        tests("ClustersTests", ["Basics", "Clusters", "Platform"]),
        tests("ChaosTests", ["Chaos", "Faults", "Platform"] + nio),
        tests(
            "ReportsTests",
            ["Basics", "Faults", "Histories", "Reports", "Verdicts"],
            exclude: ["Snapshots"]
        ),
        tests(
            "LabTests",
            [
                "Basics", "Checkers", "Clusters", "Faults", "Histories", "Lab", "Platform",
                "Reports", "Simulator", "Verdicts", "Workloads",
            ]
        ),
        tests(
            "SimulatorTests",
            [
                "Basics", "Checkers", "Faults", "Histories", "Platform", "Simulator", "Storage",
                "Verdicts", "Workloads",
            ]
        ),
        tests("TernctlTests", ["Platform"]),
        tests("ToolTests", ["Platform"], exclude: ["Seeds"]),
    ]
)
