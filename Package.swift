// swift-tools-version: 6.2
import PackageDescription

// The layers, from the ground up (docs/ARCHITECTURE.md); imports go down only, and TidyTests
// hold the sources to it.

/// What the simulator runs, and what tests of objects spend most of their time in. `make test`
/// compiles everything once, in debug configuration, and sets this variable, so that these modules
/// are optimised, with all checks of a debug build.
let busy: Set<String> =
    Context.environment["KEELSON_OPTIMISED"] == nil
    ? []
    : [
        "Primitives", "Environment", "StoreModel", "Raft", "MVCC", "Watching", "Leasing",
        "Verification", "WriteAheadLog", "Storage", "SimulatedEnvironment", "ReplicatedStore",
        "Simulator",
        "ResourceModel", "Planning", "ObjectCoding", "Wire",
    ]
let optimised: [SwiftSetting] = [
    .unsafeFlags(["-O", "-assert-config", "Debug"], .when(configuration: .debug))
]

/// What reads a command's flags and words its answer runs once, for milliseconds. Optimised, it
/// would take four times as long to compile: docs/decisions/0015-what-is-optimised.md.
let brief: Set<String> = ["Commands", "StoreCommands", "Describing", "Drafting", "keelson"]
/// What waits for processes, probes and watches most of its time is optimised for size.
let waiting: Set<String> = [
    "Kinds", "Planning", "Reconciliation", "Controllers", "PodModel", "NodeAgent", "Runtimes",
    "NameService", "ClusterAccess",
]

/// How far a module is optimised, where it differs from all others.
func optimisation(of name: String) -> [SwiftSetting] {
    let level = brief.contains(name) ? ["-Onone"] : waiting.contains(name) ? ["-Osize"] : []
    return (busy.contains(name) ? optimised : [])
        + (level.isEmpty ? [] : [.unsafeFlags(level, .when(configuration: .release))])
}

/// Settings of every target of ours.
let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .strictMemorySafety(),
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("ExistentialAny"),
    // The simulator's deliberate bugs and fault points exist in debug builds, and in release
    // builds made with -Xswiftc -DSIMULATION.
    .define("SIMULATION", .when(configuration: .debug)),
]

/// Settings of test targets.
let tests: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .treatAllWarnings(as: .error),
    .enableUpcomingFeature("ExistentialAny"),
    .define("SIMULATION", .when(configuration: .debug)),
]

func module(_ layer: String, _ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(
        name: name, dependencies: dependencies, path: "Sources/\(layer)/\(name)",
        swiftSettings: strict + optimisation(of: name))
}

/// What tests read when they run.
let testFiles = [
    "EndToEndTests": ["Kubectl/Keelson", "Kubectl/Transcripts", "Python"],
    "HTTPClientTests": ["Support/server.py"],
    "NodeAgentTests": ["Support/server.py"],
    "RaftTests": ["Scripts"],
]

func testModule(
    _ name: String, _ dependencies: [Target.Dependency], _ settings: [SwiftSetting] = []
) -> Target {
    .testTarget(
        name: name, dependencies: dependencies + ["CDescriptors", "TestThreads"],
        path: "Tests/\(name)",
        exclude: testFiles[name] ?? [], swiftSettings: tests + settings)
}

let package = Package(
    name: "keelson",
    products: [
        .executable(name: "keelson", targets: ["keelson"]),
        .executable(name: "simulate", targets: ["simulate"]),
        .executable(name: "benchmark", targets: ["benchmark"]),
        // For controllers of one's own: docs/CONTROLLERS.md.
        .library(
            name: "KeelsonControllers",
            targets: [
                "ResourceModel", "Environment", "Planning", "APIClient", "Reconciliation",
                "ControllerHost",
            ]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    ],
    targets: [
        // Ground
        .systemLibrary(name: "CLMDB", path: "Sources/Ground/CLMDB", pkgConfig: "lmdb"),
        .systemLibrary(
            name: "CNGHTTP2", path: "Sources/Ground/CNGHTTP2", pkgConfig: "libnghttp2"),
        .systemLibrary(name: "CZLIB", path: "Sources/Ground/CZLIB", pkgConfig: "zlib"),
        .systemLibrary(name: "CYAML", path: "Sources/Ground/CYAML", pkgConfig: "yaml-0.1"),
        .systemLibrary(name: "CCurl", path: "Sources/Ground/CCurl", pkgConfig: "libcurl"),
        .systemLibrary(name: "CCrypto", path: "Sources/Ground/CCrypto", pkgConfig: "libcrypto"),
        .systemLibrary(name: "CTLS", path: "Sources/Ground/CTLS", pkgConfig: "libssl"),
        .systemLibrary(name: "CChecksum", path: "Sources/Ground/CChecksum"),
        .systemLibrary(name: "CPrefetch", path: "Sources/Ground/CPrefetch"),
        // Tested as it ships: what vfork does to memory is beyond what an optimiser knows.
        .target(
            name: "CProcess", path: "Sources/Ground/CProcess", cSettings: [.unsafeFlags(["-O2"])]),
        module("Ground", "Primitives", ["CChecksum", "CCrypto", "CPrefetch"]),
        // Vocabulary
        module("Vocabulary", "Environment", ["Primitives"]),
        module("Vocabulary", "StoreModel", ["Primitives"]),
        module("Vocabulary", "Wire", ["Primitives"]),
        module("Vocabulary", "ResourceModel", ["Primitives"]),
        module("Vocabulary", "ServiceModel"),
        // Cores
        module("Cores", "Raft", ["Primitives"]),
        module("Cores", "MVCC", ["Primitives", "Environment", "StoreModel"]),
        module("Cores", "Watching", ["Primitives", "Environment", "StoreModel"]),
        module("Cores", "Leasing", ["Primitives", "Environment", "StoreModel"]),
        module("Cores", "Verification", ["Primitives", "StoreModel"]),
        module("Cores", "Admission", ["Primitives", "ResourceModel"]),
        module("Cores", "Authorization", ["ResourceModel"]),
        module("Cores", "Patching", ["Primitives", "ResourceModel"]),
        module("Cores", "Kinds", ["Primitives", "ResourceModel"]),
        module("Cores", "Planning", ["Primitives", "Environment", "ResourceModel"]),
        module("Cores", "Printing", ["Primitives", "ResourceModel"]),
        module("Cores", "Describing", ["Primitives", "ResourceModel"]),
        module("Cores", "Drafting", ["Primitives", "ResourceModel"]),
        module("Cores", "PodModel", ["Primitives", "ResourceModel"]),
        module("Cores", "NameService", ["Primitives", "ServiceModel"]),
        // Adapters
        module("Adapters", "WriteAheadLog", ["Primitives", "Environment", "Raft"]),
        module("Adapters", "Storage", ["Primitives", "Environment", "CLMDB"]),
        module("Adapters", "SimulatedEnvironment", ["Primitives", "Environment"]),
        module("Adapters", "Certificates", ["Primitives", "ResourceModel", "CCrypto"]),
        module("Adapters", "EtcdAPI", ["Primitives", "Wire", "StoreModel"]),
        module("Adapters", "ObjectCoding", ["Primitives", "Wire", "ResourceModel"]),
        module("Adapters", "APIClient", ["Primitives", "ResourceModel", "Kinds"]),
        module("Adapters", "Manifests", ["Primitives", "ResourceModel", "CYAML"]),
        module("Adapters", "Console"),
        module("Adapters", "HTTPClient", ["Primitives", "CCurl"]),
        module(
            "Adapters", "Transport",
            [
                "Primitives", "Wire", "ResourceModel", "CNGHTTP2", "CZLIB", "CTLS",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOTLS", package: "swift-nio"),
            ]),
        module("Adapters", "Runtimes", ["Primitives", "ResourceModel", "PodModel", "CProcess"]),
        module(
            "Adapters", "NameServer",
            [
                "Primitives", "NameService",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        module(
            "Adapters", "ServiceProxy",
            [
                "ServiceModel",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        // Engines
        module(
            "Engines", "ReplicatedStore",
            [
                "Primitives", "Environment", "StoreModel", "Raft", "MVCC", "Watching", "Leasing",
                "WriteAheadLog", "Storage",
            ]),
        module(
            "Engines", "EtcdClient",
            [
                "Primitives", "Wire", "StoreModel", "EtcdAPI", "Transport",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        module(
            "Engines", "Backups",
            [
                "Primitives", "Environment", "StoreModel", "ResourceModel", "MVCC", "Storage",
            ]),
        module(
            "Engines", "ClusterAccess",
            ["Primitives", "ResourceModel", "Kinds", "APIClient", "HTTPClient", "Manifests"]),
        module(
            "Engines", "Reconciliation",
            [
                "Primitives", "Environment", "ResourceModel", "Planning", "APIClient",
                .product(name: "Logging", package: "swift-log"),
            ]),
        // Services
        module(
            "Services", "EtcdServer",
            [
                "Primitives", "Wire", "Environment", "StoreModel", "Raft", "Storage", "EtcdAPI",
                "Transport", "ReplicatedStore", "Backups",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        module(
            "Services", "APIServer",
            [
                "Primitives", "Environment", "StoreModel", "ResourceModel", "Kinds", "Admission",
                "Authorization", "Patching", "ObjectCoding", "Manifests", "Certificates",
                "Transport", "APIClient", "NameService", "ServiceModel",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        module(
            "Services", "Controllers",
            [
                "Primitives", "ResourceModel", "Kinds", "Planning", "Authorization", "APIClient",
                "Reconciliation",
                .product(name: "Logging", package: "swift-log"),
            ]),
        module(
            "Services", "ControllerHost",
            [
                "Primitives", "Environment", "ResourceModel", "Planning", "APIClient",
                "Reconciliation",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        module(
            "Services", "NodeAgent",
            [
                "Primitives", "Environment", "ResourceModel", "Planning", "PodModel", "APIClient",
                "ServiceModel", "NameService", "NameServer", "ServiceProxy", "Runtimes",
                "HTTPClient", "Reconciliation", .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        // Programs
        module(
            "Programs", "StoreCommands",
            [
                "Primitives", "Wire", "Environment", "StoreModel", "EtcdAPI", "Transport",
                "EtcdClient", "Storage", "ReplicatedStore", "Backups", "EtcdServer", "Kinds",
                "ResourceModel", "Console",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        module(
            "Programs", "Commands",
            [
                "Primitives", "ResourceModel", "Printing", "Describing", "Drafting", "Manifests",
                "HTTPClient", "APIClient", "ClusterAccess", "Wire", "EtcdAPI", "EtcdClient",
                "Transport", "Kinds", "Patching", "Planning", "Console",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        .executableTarget(
            name: "keelson",
            dependencies: [
                "Commands",
                "APIServer", "APIClient", "Controllers", "NodeAgent", "EtcdServer", "Planning",
                "Reconciliation",
                "StoreCommands", "Primitives", "Environment", "Storage", "Runtimes", "HTTPClient",
                "PodModel", "ResourceModel", "NameService", "Console",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
                .product(name: "Logging", package: "swift-log"),
            ],
            path: "Sources/Programs/keelson", swiftSettings: strict + optimisation(of: "keelson")),
        module(
            "Programs", "Simulator",
            [
                "Primitives", "Environment", "StoreModel", "Raft", "MVCC", "Watching", "Leasing",
                "Verification", "WriteAheadLog", "Storage", "SimulatedEnvironment",
                "ReplicatedStore",
            ]),
        .executableTarget(
            name: "simulate",
            dependencies: [
                "Simulator", "Primitives",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
            ],
            path: "Sources/Programs/simulate", swiftSettings: strict),
        // The example: it sees what everybody sees.
        .executableTarget(
            name: "copier",
            dependencies: [
                "ResourceModel", "Planning", "APIClient", "Reconciliation", "ControllerHost",
                .product(name: "Logging", package: "swift-log"),
            ],
            path: "Sources/Programs/copier", packageAccess: false, swiftSettings: strict),
        .executableTarget(
            name: "benchmark",
            dependencies: [
                "Primitives", "Environment", "StoreModel", "Raft", "MVCC", "WriteAheadLog",
                "Storage", "ReplicatedStore", "Wire", "EtcdAPI", "CNGHTTP2", "ResourceModel",
                "Runtimes", "Transport",
                .product(name: "ArgumentParser", package: "swift-argument-parser"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOEmbedded", package: "swift-nio"),
            ],
            path: "Sources/Programs/benchmark", swiftSettings: strict),
        // Tests
        .target(name: "CDescriptors", path: "Tests/CDescriptors"),
        .target(name: "TestThreads", path: "Tests/TestThreads", swiftSettings: tests),
        testModule("PrimitivesTests", ["Primitives"]),
        testModule("ResourceModelTests", ["ResourceModel", "Primitives"]),
        testModule("RaftTests", ["Raft", "Primitives"]),
        testModule("StoreModelTests", ["StoreModel", "Primitives"]),
        testModule(
            "MVCCTests",
            ["MVCC", "StoreModel", "Primitives", "Environment", "SimulatedEnvironment"]),
        testModule("WatchingTests", ["Watching", "StoreModel", "Primitives", "Environment"]),
        testModule("LeasingTests", ["Leasing", "StoreModel", "Primitives", "Environment"]),
        testModule("AdmissionTests", ["Admission", "ResourceModel", "Primitives"]),
        testModule("AuthorizationTests", ["Authorization", "Kinds", "ResourceModel"]),
        testModule("PatchingTests", ["Patching", "ResourceModel", "Primitives"]),
        testModule("VerificationTests", ["Verification", "StoreModel", "Primitives"]),
        testModule(
            "WriteAheadLogTests",
            ["WriteAheadLog", "Primitives", "Environment", "Raft", "SimulatedEnvironment"]),
        testModule(
            "StorageTests", ["Storage", "Primitives", "Environment", "SimulatedEnvironment"]),
        testModule(
            "SimulatedEnvironmentTests", ["SimulatedEnvironment", "Environment", "Primitives"]),
        testModule(
            "ReplicatedStoreTests",
            [
                "ReplicatedStore", "Primitives", "Environment", "StoreModel", "Raft", "MVCC",
                "WriteAheadLog", "Storage", "SimulatedEnvironment",
            ]),
        testModule(
            "SimulatorTests",
            ["Simulator", "Primitives", "StoreModel", "Verification", "SimulatedEnvironment"]),
        testModule("KindsTests", ["Kinds", "Admission", "ResourceModel", "Primitives"]),
        testModule(
            "ObjectCodingTests", ["ObjectCoding", "Kinds", "Wire", "ResourceModel", "Primitives"]),
        testModule(
            "PlanningTests",
            ["Planning", "Kinds", "Admission", "Primitives", "Environment", "ResourceModel"]),
        testModule(
            "APIClientTests", ["APIClient", "ResourceModel", "Primitives"]),
        testModule(
            "ReconciliationTests",
            [
                "Reconciliation", "APIClient", "Planning", "Environment", "ResourceModel",
                "Primitives", "copier",
                .product(name: "Logging", package: "swift-log"),
            ]),
        testModule(
            "TransportTests",
            [
                "Transport", "Certificates", "Primitives", "CTLS",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOEmbedded", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOTLS", package: "swift-nio"),
            ]),
        testModule(
            "ControllersTests",
            [
                "Controllers", "Reconciliation", "Planning", "APIClient", "APIServer",
                "Authorization", "Kinds", "EtcdServer", "Transport", "Storage", "StoreModel",
                "Environment", "ResourceModel", "Primitives",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        testModule("DescribingTests", ["Describing", "ResourceModel"]),
        testModule("PrintingTests", ["Printing", "ResourceModel", "Manifests"]),
        testModule("DraftingTests", ["Drafting", "ResourceModel"]),
        testModule(
            "ClusterAccessTests", ["ClusterAccess", "HTTPClient", "ResourceModel", "Primitives"]),
        testModule("HTTPClientTests", ["HTTPClient", "Primitives"]),
        testModule("ManifestsTests", ["Manifests", "ResourceModel", "Primitives"]),
        testModule(
            "APIServerTests",
            [
                "APIServer", "EtcdServer", "Transport", "Storage", "Certificates", "Kinds",
                "ResourceModel", "StoreModel", "Primitives",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        testModule("PodModelTests", ["PodModel", "ResourceModel", "Primitives"]),
        testModule(
            "RuntimesTests", ["Runtimes", "PodModel", "Primitives", "ResourceModel", "keelson"]),
        testModule(
            "NodeAgentTests",
            [
                "NodeAgent", "ServiceModel", "ResourceModel", "PodModel", "HTTPClient",
                "APIClient", "Reconciliation", "Planning", "Environment",
                .product(name: "Logging", package: "swift-log"),
            ]),
        // In processes of their own, which the testing library looks for in vain where other tests
        // leave children behind: those of "RuntimesTests" do.
        testModule(
            "OpenFilesTests",
            [
                "Runtimes", "Transport",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        testModule("CertificatesTests", ["Certificates", "Primitives"]),
        testModule("WireTests", ["Wire", "Primitives"]),
        testModule("NameServiceTests", ["NameService", "ServiceModel", "Primitives"]),
        testModule(
            "ServiceProxyTests",
            [
                "ServiceProxy", "ServiceModel", "Primitives",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        testModule(
            "NameServerTests",
            [
                "NameServer", "NameService", "ServiceModel", "Primitives",
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
            ]),
        testModule(
            "BackupsTests",
            [
                "Backups", "EtcdServer", "EtcdClient", "ReplicatedStore", "MVCC", "Storage",
                "StoreModel", "ResourceModel", "Environment", "Primitives", "StoreCommands",
                "SimulatedEnvironment", "Raft",
                "keelson",
                .product(name: "Logging", package: "swift-log"),
            ]),
        testModule("EtcdAPITests", ["EtcdAPI", "Wire", "StoreModel", "Primitives"]),
        testModule(
            "EtcdServerTests",
            [
                "EtcdServer", "ReplicatedStore", "EtcdAPI", "Transport", "Wire", "StoreModel",
                "Primitives", "Environment", "Raft", "Storage", "SimulatedEnvironment",
            ]),
        testModule(
            "EtcdClientTests",
            [
                "EtcdClient", "EtcdServer", "StoreModel", "Primitives", "Storage", "EtcdAPI",
                "Environment", "Transport", "Wire", "StoreCommands", "ReplicatedStore", "keelson",
                .product(name: "Logging", package: "swift-log"),
                .product(name: "NIOCore", package: "swift-nio"),
            ]),
        testModule(
            "BenchmarkTests", ["benchmark", "EtcdAPI", "Wire", "StoreModel", "Primitives"]),
        testModule("HostileTests", ["keelson", "Wire", "Primitives", "CNGHTTP2"]),
        // Starts the program that the same build makes.
        testModule(
            "EndToEndTests",
            [
                "keelson", "copier", "CNGHTTP2", "EtcdAPI", "Verification", "Wire", "StoreModel",
                "ResourceModel", "Primitives",
            ]),
        // It reads all sources, letter by letter, for each of its rules.
        testModule("TidyTests", [], [.unsafeFlags(["-O"], .when(configuration: .debug))]),
    ]
)
