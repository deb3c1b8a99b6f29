// swift-tools-version: 6.2

import PackageDescription

/// Warnings are errors only in CI, so a newer compiler or dependency cannot stop a user's build.
let warnings: WarningLevel = Context.environment["TERN_WARNINGS"] == "error" ? .error : .warning

/// Every target: Swift 6 mode and the upcoming features.
let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),  // SE-0335
    .enableUpcomingFeature("InternalImportsByDefault"),  // SE-0409
    .enableUpcomingFeature("MemberImportVisibility"),  // SE-0444
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),  // SE-0461
    .enableUpcomingFeature("InferIsolatedConformances"),  // SE-0470
    .enableUpcomingFeature("ImmutableWeakCaptures"),  // SE-0481
    .treatAllWarnings(as: warnings),
]

/// Deterministic targets also have to acknowledge every unsafe expression (SE-0458).
let pure = strict + [.strictMemorySafety()]

/// For tests, and for code that handles no request or packet: optimising them only slows the build.
let withoutOptimisation = strict + [.unsafeFlags(["-Onone"], .when(configuration: .release))]

let nio: [Target.Dependency] = [
    .product(name: "NIOCore", package: "swift-nio"),
    .product(name: "NIOPosix", package: "swift-nio"),
]
let nioHTTP: Target.Dependency = .product(name: "NIOHTTP1", package: "swift-nio")
let arguments: Target.Dependency = .product(
    name: "ArgumentParser",
    package: "swift-argument-parser"
)
let heap: Target.Dependency = .product(name: "HeapModule", package: "swift-collections")
let yams: Target.Dependency = .product(name: "Yams", package: "Yams")

/// A target has the name of its folder.
func name(of path: String) -> String { String(path.split(separator: "/").last ?? "") }

/// A deterministic target: no clock, file, socket, logger or unseeded randomness.
func core(_ path: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(
        name: name(of: path),
        dependencies: dependencies,
        path: "Sources/\(path)",
        swiftSettings: pure
    )
}

/// A target that may touch the operating system or the network.
func edge(
    _ path: String,
    _ dependencies: [Target.Dependency] = [],
    resources: [Resource]? = nil,
    linkerSettings: [LinkerSetting]? = nil
) -> Target {
    .target(
        name: name(of: path),
        dependencies: dependencies,
        path: "Sources/\(path)",
        resources: resources,
        swiftSettings: strict,
        linkerSettings: linkerSettings
    )
}

/// An edge that is compiled `withoutOptimisation`.
func unoptimised(_ path: String, _ dependencies: [Target.Dependency]) -> Target {
    let target = edge(path, dependencies)
    target.swiftSettings = withoutOptimisation
    return target
}

/// The tests of one target, which see no more of it than its users do.
func tests(
    _ path: String,
    _ dependencies: [Target.Dependency],
    exclude: [String] = []
) -> Target {
    .testTarget(
        name: name(of: path),
        dependencies: dependencies + ["TestSupport"],
        path: "Tests/\(path)",
        exclude: exclude,
        swiftSettings: withoutOptimisation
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
            description: "Deliberate bugs that test the simulator; never in a release."
        )
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-collections.git", from: "1.6.0"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
    ],
    targets: [
        // C: system calls that Swift cannot make, and module maps over system libraries.
        .target(name: "CChecksum", path: "Sources/Shared/C/CChecksum"),
        .target(name: "CDiskCalls", path: "Sources/Lab/Runner/CDiskCalls"),
        .target(name: "CTracing", path: "Sources/Lab/Runner/CTracing"),
        .target(name: "CNamespaces", path: "Sources/Lab/Runner/CNamespaces"),
        .target(
            name: "COpenSSLExit",
            dependencies: ["COpenSSL"],
            path: "Sources/Shared/C/COpenSSLExit"
        ),
        .target(name: "CPlatform", path: "Sources/Shared/C/CPlatform"),
        .target(name: "CYAMLEvents", path: "Sources/Shared/C/CYAMLEvents"),
        .target(
            name: "CResolver",
            path: "Sources/Shared/C/CResolver",
            linkerSettings: [.linkedLibrary("resolv")]
        ),
        .systemLibrary(
            name: "CCrypt",
            path: "Sources/Shared/C/CCrypt",
            pkgConfig: "libcrypt",
            providers: [.apt(["libcrypt-dev"])]
        ),
        .systemLibrary(
            name: "CLMDB",
            path: "Sources/Shared/C/CLMDB",
            pkgConfig: "lmdb",
            providers: [.apt(["liblmdb-dev"])]
        ),
        .systemLibrary(
            name: "CNGHTTP2",
            path: "Sources/Shared/C/CNGHTTP2",
            pkgConfig: "libnghttp2",
            providers: [.apt(["libnghttp2-dev"])]
        ),
        .systemLibrary(
            name: "COpenSSL",
            path: "Sources/Shared/C/COpenSSL",
            pkgConfig: "openssl",
            providers: [.apt(["libssl-dev"])]
        ),
        .systemLibrary(
            name: "CSystemd",
            path: "Sources/Shared/C/CSystemd",
            pkgConfig: "libsystemd",
            providers: [.apt(["libsystemd-dev"])]
        ),
        .systemLibrary(name: "CBus", path: "Sources/Lab/Runner/CBus", pkgConfig: "libsystemd"),

        // Vocabulary and deterministic cores.
        core("Shared/Basics"),
        core("Shared/EtcdAPI", ["Basics"]),
        core("Client/BackupRules"),
        core("Store/Core/StoreBasics", ["Basics", "CChecksum"]),
        core("Store/Core/PlantedBugs"),
        core("Store/Core/Access", ["Basics", "EtcdAPI", "PlantedBugs"]),
        core("Store/Core/Bolt", ["Basics", "StoreBasics"]),
        core("Store/Core/MVCC", ["Basics", "EtcdAPI", "PlantedBugs", "StoreBasics", heap]),
        core("Store/Core/Raft", ["Basics", "PlantedBugs", "StoreBasics"]),
        core("Store/Core/Storage", ["Basics", "PlantedBugs", "Raft", "StoreBasics"]),
        core("Store/Core/V2", ["Basics", heap]),
        core(
            "Store/Core/ReplicaCore",
            [
                "Access", "Basics", "EtcdAPI", "MVCC", "PlantedBugs", "Raft", "Storage",
                "StoreBasics", "V2",
            ]
        ),

        // The lab's deterministic half. Nothing here may see the system under test.
        core("Lab/Core/TerminalText"),
        core("Lab/Core/Histories", ["Basics"]),
        core("Lab/Core/Checkers", ["Basics", "Histories"]),
        core("Lab/Core/Faults", ["Basics"]),
        core("Lab/Core/ClusterModel", ["Basics", "Faults"]),
        core("Lab/Core/Planning"),
        core("Lab/Core/Workloads", ["Basics", "Histories"]),

        // From a history to its typed events, its times, its verdict and the advice.
        core(
            "Lab/Core/LabEvents",
            ["Basics", "ClusterModel", "Faults", "Histories", "TerminalText", "Workloads"]
        ),
        core(
            "Lab/Core/Timelines",
            ["ClusterModel", "Faults", "Histories", "LabEvents", "TerminalText", "Workloads"]
        ),
        core("Lab/Core/Results", ["Histories"]),
        core(
            "Lab/Core/Verdicts",
            [
                "Checkers", "ClusterModel", "Faults", "Histories", "LabEvents", "Results",
                "TerminalText", "Timelines", "Workloads",
            ]
        ),
        core(
            "Lab/Core/Assessments",
            [
                "Checkers", "ClusterModel", "Faults", "Histories", "LabEvents", "TerminalText",
                "Timelines", "Verdicts",
            ]
        ),

        // The workloads' requests as etcd messages, and the simulator.
        core("Lab/Core/WorkloadMessages", ["EtcdAPI", "Histories", "Workloads"]),
        core(
            "Lab/Simulator",
            [
                "Access", "Basics", "Checkers", "EtcdAPI", "Faults", "Histories", "LabEvents",
                "MVCC", "Raft", "ReplicaCore", "Storage", "StoreBasics", "Verdicts",
                "WorkloadMessages", "Workloads", heap,
            ]
        ),

        // Edges: the only targets that touch the operating system or the network.
        edge(
            "Shared/Platform",
            ["Basics", "CPlatform", "CSystemd"]
        ),
        edge(
            "Store/Server/StorePlatform",
            ["Basics", "CCrypt", "COpenSSL", "CResolver", "CSystemd", "Platform"]
        ),
        edge("Lab/Runner/LabPlatform", ["CPlatform", "Platform"]),
        edge("Lab/Runner/LogFiles", ["Platform"]),
        edge("Lab/Runner/Tracing", ["CTracing", "LabPlatform", "Platform"]),
        edge(
            "Lab/Runner/Disks",
            [
                "Basics", "CDiskCalls", "ClusterModel", "Faults", "LabPlatform", "Platform",
                "Tracing",
            ]
        ),
        edge(
            "Store/Server/Backends",
            ["Basics", "Bolt", "CLMDB", "MVCC", "Platform", "Storage", "StoreBasics"]
        ),
        edge(
            "Store/Server/DataDirectories",
            [
                "Backends", "Basics", "Bolt", "EtcdAPI", "MVCC", "Platform", "Raft", "ReplicaCore",
                "Storage", "StoreBasics", "StorePlatform", "V2",
            ]
        ),
        edge("Shared/TLS", ["Basics", "COpenSSL", "COpenSSLExit", "CResolver"] + nio),
        edge("Shared/HTTP", ["Basics", "TLS", nioHTTP] + nio),
        edge("Store/Server/PeerTransport", ["Basics", "HTTP", "Raft", "TLS", nioHTTP] + nio),
        edge("Shared/GRPCTransport", ["Basics", "CNGHTTP2", "TLS", heap] + nio),
        edge("Client/EtcdClient", ["Basics", "EtcdAPI", "GRPCTransport", "TLS"] + nio),
        edge(
            "Client/EtcdCtl",
            [
                "BackupRules", "Basics", "DataDirectories", "EtcdAPI", "EtcdClient",
                "GRPCTransport", "HTTP", "PeerTransport", "Platform", "ReplicaCore", "StoreBasics",
                "StorePlatform", "TLS",
            ] + nio
        ),
        edge("Shared/YAMLChecks", ["CYAMLEvents"]),
        unoptimised(
            "Lab/Runner/Clusters",
            [
                "Basics", "ClusterModel", "Disks", "Faults", "Histories", "LabPlatform", "PKI",
                "Planning", "Platform", "TerminalText", "TLS", "Tracing", "YAMLFiles", yams,
            ]
        ),
        edge("Lab/Runner/YAMLFiles", ["Basics", "Faults", "Platform", "YAMLChecks", yams]),
        unoptimised("Lab/Runner/PKI", ["Basics", "Platform", "TLS"]),
        unoptimised(
            "Lab/Runner/ClusterImport",
            ["Basics", "ClusterModel", "Clusters", "Platform", "TerminalText", "YAMLFiles"]
        ),
        edge(
            "Lab/Runner/Launchers",
            [
                "Basics", "CBus", "ClusterModel", "Clusters", "CNamespaces", "Disks", "EtcdAPI",
                "EtcdClient", "Faults", "GRPCTransport", "Histories", "HTTP", "LabEvents",
                "LabPlatform", "LogFiles", "Platform", "TerminalText", "TLS", "Tracing",
                "YAMLFiles",
            ] + nio
        ),
        unoptimised(
            "Lab/Runner/Diagnostics",
            [
                "Basics", "ClusterModel", "Clusters", "Faults", "LabPlatform", "Launchers",
                "Platform", "TerminalText",
            ]
        ),
        unoptimised(
            "Lab/Runner/Experiments",
            [
                "Basics", "Checkers", "ClusterModel", "Clusters",
                "Faults", "Histories", "LabEvents", "Launchers", "Platform", "Reports",
                "Supervision", "TerminalText", "Verdicts", "Workloads", "YAMLFiles",
            ]
        ),
        unoptimised(
            "Lab/Runner/RunSets",
            [
                "Basics", "Checkers", "ClusterCommands", "ClusterModel", "Clusters", "Experiments",
                "Faults", "Histories", "LabEvents", "LabPlatform", "Launchers", "Platform",
                "Reports", "Runs",
                "Supervision", "TerminalText", "Timelines", "Verdicts", "Workloads", "YAMLFiles",
            ]
        ),
        edge(
            "Lab/Runner/Chaos",
            [
                "Basics", "ClusterModel", "Clusters", "Disks", "EtcdAPI", "Faults", "LabPlatform",
                "Launchers", "Platform", "TLS", "Tracing", heap,
            ]
                + nio
        ),
        edge(
            "Store/Server/EtcdServer",
            [
                "Access", "Backends", "Basics", "COpenSSL", "DataDirectories", "EtcdAPI",
                "EtcdClient", "GRPCTransport", "HTTP", "MVCC", "PeerTransport", "Platform", "Raft",
                "ReplicaCore", "Storage", "StoreBasics", "StorePlatform", "TLS", "V2", "YAMLChecks",
                nioHTTP, .product(name: "NIOWebSocket", package: "swift-nio"),
            ] + nio,
            linkerSettings: [.linkedLibrary("yaml")]
        ),
        edge(
            "Lab/Runner/Documents",
            ["Histories", "Results", "TerminalText"],
            resources: ["moment.js", "report.css", "report.js", "timeline.js"].map {
                .embedInCode("HTML/\($0)")
            }
        ),
        unoptimised(
            "Lab/Runner/ResultText",
            ["Documents", "Histories", "Results", "TerminalText"]
        ),
        edge(
            "Lab/Runner/Reports",
            [
                "Assessments", "Basics", "Checkers", "ClusterModel", "Documents", "Faults",
                "Histories", "LabEvents", "LogFiles", "Results", "ResultText", "TerminalText",
                "Timelines", "Verdicts", "YAMLFiles",
            ]
        ),
        edge(
            "Lab/Runner/Board",
            [
                "Basics", "ClusterCommands", "ClusterModel", "Clusters", "Disks", "Documents",
                "EtcdAPI", "Experiments", "Faults", "Histories", "HTTP", "LabEvents", "LabPlatform",
                "Launchers", "Platform", "Reports", "Runs", "Supervision", "TerminalText",
                "Timelines", "Verdicts", "WorkloadMessages", "Workloads", "YAMLFiles", nioHTTP,
            ] + nio,
            resources: [
                "index.html", "board.css", "board.js", "actions.js", "catalog.js", "dom.js",
                "log.js", "ring.js",
            ].map { .embedInCode("Page/\($0)") }
        ),
        unoptimised(
            "Lab/Runner/Supervision",
            [
                "Basics", "Chaos", "ClusterModel", "Clusters", "Disks", "EtcdAPI", "EtcdClient",
                "Faults", "GRPCTransport", "Histories", "HTTP", "LabEvents", "LabPlatform",
                "Launchers", "Planning", "Platform", "TerminalText", "TLS", "YAMLFiles",
            ] + nio
        ),
        unoptimised(
            "Lab/Runner/ClusterCommands",
            [
                "Basics", "Chaos", "ClusterModel", "Clusters", "Diagnostics", "Disks", "EtcdAPI",
                "Faults", "LabEvents", "LabPlatform", "Launchers", "LogFiles", "Planning",
                "Platform", "Supervision", "TerminalText", "TLS", "YAMLFiles",
            ]
        ),
        edge(
            "Lab/Runner/Runs",
            [
                "Assessments", "Basics", "Checkers", "ClusterCommands", "ClusterModel", "Clusters",
                "Diagnostics", "Disks", "EtcdAPI", "EtcdClient", "Experiments", "Faults",
                "GRPCTransport", "Histories", "HTTP", "LabEvents", "LabPlatform", "Launchers",
                "Platform", "Reports", "Results", "ResultText", "Supervision", "TerminalText",
                "Timelines", "TLS", "Verdicts", "WorkloadMessages", "Workloads", nioHTTP,
            ] + nio
        ),
        unoptimised(
            "Lab/Runner/Simulations",
            [
                "Basics", "Checkers", "Experiments", "Histories", "Platform", "Reports", "Results",
                "ResultText", "Runs", "Simulator", "TerminalText", "Verdicts", "Workloads",
            ]
        ),

        // The shipped programs.
        .executableTarget(
            name: "tern",
            dependencies: [
                "Basics", "Board", "Checkers", "ClusterCommands", "ClusterImport", "ClusterModel",
                "Clusters", "Diagnostics", "Disks", "Experiments", "Faults", "Histories",
                "LabEvents",
                "Launchers", "PKI", "Platform", "Reports", "Runs", "RunSets", "Simulations",
                "Simulator", "Supervision", "TerminalText", "Timelines", "TLS", "Verdicts",
                "Workloads", "YAMLFiles", arguments,
            ],
            path: "Sources/Lab/Runner/tern",
            swiftSettings: withoutOptimisation
        ),

        .executableTarget(
            name: "ternd",
            dependencies: ["EtcdServer"],
            path: "Sources/Store/Server/ternd",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "ternctl",
            dependencies: ["EtcdCtl"],
            path: "Sources/Client/ternctl",
            swiftSettings: strict
        ),

        .target(
            name: "Programs",
            dependencies: ["tern", "ternd", "ternctl"],
            path: "Tools/Programs"
        ),

        // Programs that measure, or look for mistakes; no product ships them.
        .executableTarget(
            name: "tern-bench-checker",
            dependencies: ["Basics", "Checkers", "CheckerSupport", "Histories"],
            path: "Benchmarks/Checker",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "tern-planted",
            dependencies: ["Basics", "Checkers", "Faults", "PlantedBugs", "Simulator"],
            path: "Tools/Planted",
            swiftSettings: strict
        ),

        .executableTarget(
            name: "tern-replan",
            dependencies: ["Planning"],
            path: "Tools/Replan",
            swiftSettings: withoutOptimisation
        ),

        .executableTarget(
            name: "tern-fuzz",
            dependencies: [
                "Backends", "Basics", "Bolt", "Checkers", "CheckerSupport", "Clusters",
                "DataDirectories", "EtcdAPI", "EtcdAPISupport", "EtcdClient", "EtcdServer",
                "Experiments", "Faults", "GRPCTransport", "Histories", "Launchers", "MVCC",
                "MVCCSupport",
                "PeerTransport", "Platform", "Raft", "ReplicaCore", "Reports", "Runs", "Simulator",
                "Storage", "StoreBasics", "Supervision", "TestSupport", "TLS", "V2", "Verdicts",
                "X509Support",
            ] + nio,
            path: "Tools/Fuzz",
            swiftSettings: withoutOptimisation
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
            path: "Tests/Lab/Core/CheckerSupport",
            swiftSettings: strict
        ),
        .target(
            name: "EtcdAPISupport",
            dependencies: ["Basics", "EtcdAPI"],
            path: "Tests/Shared/EtcdAPISupport",
            swiftSettings: withoutOptimisation
        ),
        .target(
            name: "MVCCSupport",
            dependencies: ["Basics", "EtcdAPI"],
            path: "Tests/Store/Core/MVCCSupport",
            swiftSettings: strict
        ),
        .target(
            name: "TestSupport",
            dependencies: ["LabPlatform", "Platform"],
            path: "Tests/Support",
            swiftSettings: withoutOptimisation
        ),
        .target(
            name: "X509Support",
            dependencies: ["COpenSSL"],
            path: "Tests/Shared/X509Support",
            swiftSettings: withoutOptimisation
        ),
        tests("Shared/BasicsTests", ["Basics", "YAMLChecks", yams]),
        tests("Shared/EtcdAPITests", ["Basics", "EtcdAPI", "EtcdAPISupport"]),
        tests("Shared/X509Tests", ["COpenSSL", "Platform", "TLS", "X509Support"] + nio),
        tests("Store/Core/AccessTests", ["Access", "Basics", "EtcdAPI"]),
        tests("Store/Core/BoltTests", ["Basics", "Bolt", "EtcdAPI", "StoreBasics"]),
        tests("Store/Core/V2Tests", ["Basics", "V2"]),
        tests("Store/Core/RaftTests", ["Basics", "Raft"]),
        tests("Store/Core/MVCCTests", ["Basics", "EtcdAPI", "MVCC", "MVCCSupport", "StoreBasics"]),
        tests("Store/Core/StorageTests", ["Basics", "Raft", "Simulator", "Storage"]),
        tests(
            "Store/Core/ReplicaCoreTests",
            ["Basics", "EtcdAPI", "MVCC", "Raft", "ReplicaCore", "Simulator", "Storage", "V2"]
        ),
        tests(
            "Store/Core/ConformanceTests",
            [
                "Basics", "EtcdAPI", "EtcdClient", "MVCC", "MVCCSupport", "Raft", "ReplicaCore",
                "Storage",
            ] + nio
        ),
        tests("Lab/Core/HistoriesTests", ["Basics", "CheckerSupport", "Histories"]),
        tests(
            "Lab/Core/CheckersTests",
            ["Basics", "Checkers", "CheckerSupport", "Histories", "Platform", "Verdicts"],
            exclude: ["healed-split.jsonl"]
        ),
        tests("Lab/Core/FaultsTests", ["Basics", "Faults"]),
        tests(
            "Lab/Core/VerdictsTests",
            [
                "Assessments", "Basics", "Checkers", "ClusterModel", "Faults", "Histories",
                "LabEvents", "Results", "Timelines", "Verdicts",
            ],
            exclude: ["declared-exits.jsonl", "own-workload.jsonl", "wording.txt"]
        ),
        tests("Lab/Core/PlanningTests", ["Basics", "Planning"]),
        tests("Lab/Core/WorkloadsTests", ["Histories", "Workloads"]),
        tests("Store/Core/StoreBasicsTests", ["Basics", "StoreBasics"]),
        tests("Lab/Runner/LabPlatformTests", ["LabPlatform", "Platform", "StorePlatform"]),
        tests(
            "Lab/Runner/DisksTests",
            ["ClusterModel", "Disks", "Faults", "LabPlatform", "Platform"]
        ),
        tests("Shared/PlatformTests", ["Platform"]),
        tests(
            "Store/Server/BackendsTests",
            [
                "Backends", "Basics", "Bolt", "EtcdAPI", "MVCC", "Platform", "Raft", "Storage",
                "StoreBasics",
            ]
        ),
        tests(
            "Store/Server/PeerTransportTests",
            ["Basics", "HTTP", "PeerTransport", "Platform", "Raft", "StoreBasics", nioHTTP] + nio
        ),
        tests("Shared/GRPCTransportTests", ["Basics", "GRPCTransport", "Platform"] + nio),
        tests(
            "Client/EtcdClientTests",
            ["Basics", "EtcdAPI", "EtcdClient", "GRPCTransport"] + nio
        ),
        tests(
            "Store/Server/EtcdServerTests",
            [
                "Backends", "Basics", "DataDirectories", "EtcdAPI", "EtcdClient", "EtcdServer",
                "GRPCTransport", "MVCC", "Platform", "Raft", "ReplicaCore", "Storage",
                "StorePlatform", "TLS",
            ] + nio
        ),
        tests(
            "Lab/Runner/ClustersTests",
            [
                "Basics", "ClusterModel", "Clusters", "Faults", "LabPlatform", "Launchers",
                "Platform", "YAMLFiles",
            ]
        ),
        tests(
            "Lab/Runner/ChaosTests",
            [
                "Basics", "Chaos", "Clusters", "EtcdAPI", "Faults", "LabPlatform", "Launchers",
                "Platform",
            ] + nio
        ),
        tests(
            "Lab/Runner/ReportsTests",
            [
                "Assessments", "Basics", "Checkers", "ClusterModel", "Documents", "Faults",
                "Histories", "LabEvents", "Reports", "Results", "ResultText", "TerminalText",
                "Timelines", "Verdicts", "Workloads",
            ],
            exclude: ["Snapshots"]
        ),
        tests(
            "Lab/Runner/BoardTests",
            [
                "Board", "Checkers", "Clusters", "Faults", "Histories", "LabEvents", "Launchers",
                "Runs", "Supervision", "Verdicts",
            ]
        ),
        tests(
            "Lab/Runner/SimulationsTests",
            [
                "Checkers", "Experiments", "Faults", "Histories", "LabEvents", "Reports", "Runs",
                "Simulations", "Simulator", "Timelines", "Verdicts",
            ]
        ),
        tests(
            "Lab/Runner/ClusterImportTests",
            ["ClusterImport", "ClusterModel", "Clusters", "Platform"]
        ),
        tests("Lab/Runner/ClusterCommandsTests", ["ClusterCommands", "Faults"]),
        tests(
            "Lab/Runner/SupervisionTests",
            [
                "Basics", "ClusterCommands", "ClusterModel", "Clusters", "Faults", "LabPlatform",
                "Launchers", "Platform", "Supervision",
            ]
        ),
        tests(
            "Lab/Runner/LaunchersTests",
            ["ClusterModel", "Clusters", "Launchers", "LogFiles", "Platform"],
            exclude: ["Samples"]
        ),
        tests(
            "Lab/Runner/ExperimentsTests",
            [
                "Basics", "ClusterModel", "Clusters", "Experiments", "Faults",
                "Platform", "Runs", "Verdicts", "Workloads", "YAMLFiles",
            ]
        ),
        tests(
            "Lab/Runner/RunSetsTests",
            ["Checkers", "Faults", "Histories", "LabEvents", "RunSets", "Timelines", "Verdicts"]
        ),
        tests(
            "Lab/Runner/RunsTests",
            [
                "Basics", "Checkers", "ClusterCommands", "ClusterModel", "Clusters", "Disks",
                "EtcdAPI", "Experiments", "Faults", "Histories", "HTTP", "LabEvents", "LabPlatform",
                "Launchers", "Platform", "Reports", "Results", "ResultText", "Runs", "RunSets",
                "Simulator", "Supervision", "Timelines", "TLS", "Tracing", "Verdicts",
                "WorkloadMessages", "Workloads", nioHTTP,
            ] + nio
        ),
        tests(
            "Lab/SimulatorTests",
            [
                "Basics", "Checkers", "CheckerSupport", "Faults", "Histories", "LabEvents",
                "Platform", "Simulator", "Storage", "Timelines", "Verdicts", "Workloads",
            ]
        ),
        tests("Lab/Runner/MainJobTests", ["TerminalText"]),
        tests("Client/TernctlTests", ["BackupRules", "Basics", "Platform"], exclude: ["Samples"]),
        tests(
            "Lab/Runner/ternTests",
            [
                "Basics", "ClusterImport", "ClusterModel", "Clusters", "Faults", "Histories",
                "LabEvents", "LabPlatform", "Platform", "Reports", "Timelines", "Verdicts",
            ],
            exclude: ["Seeds"]
        ),
    ]
)

// The package manager links all tests into one program. `scripts/test` therefore names its targets
// in TERN_TARGETS, and the package then has only these and their dependencies.
let selection = Context.environment["TERN_TARGETS"]?.split(separator: " ").map(String.init) ?? []
if !selection.isEmpty {
    var pending = selection
    var needed: Set<String> = []
    while let next = pending.popLast() {
        guard needed.insert(next).inserted else { continue }
        let dependencies = package.targets.first { $0.name == next }?.dependencies ?? []
        for case .byNameItem(let dependency, _) in dependencies { pending.append(dependency) }
    }
    package.targets.removeAll { !needed.contains($0.name) }
    package.products.removeAll { !selection.contains($0.name) }
}
