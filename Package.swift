// swift-tools-version: 6.2
import Foundation
import PackageDescription

/// A directory of Sources and of Tests (docs/internals/ARCHITECTURE.md).
enum Subject: String {
    case base = "Base"
    case store = "Store"
    case api = "API"
    case cluster = "Cluster"
    case controllers = "Controllers"
    case node = "Node"
    case network = "Network"
    case backup = "Backup"
    case models = "Models"
    case dashboard = "Dashboard"
    case cli = "CLI"
    case tools = "Tools"
    case scenarios = "Scenarios"

    /// The other subjects that its modules may import. `make tidy` holds the sources to it.
    var imports: [Subject] {
        switch self {
        case .base: []
        case .scenarios: []
        case .store: [.base]
        case .api: [.base, .store]
        case .cluster: [.base, .store, .api, .controllers, .node, .network, .backup, .models]
        case .controllers: [.base, .api]
        case .network: [.base, .api, .controllers]
        case .node: [.base, .api, .controllers, .network]
        case .backup: [.base, .store, .api]
        case .models: [.base, .api, .controllers, .node, .network]
        case .dashboard: [.base, .api]
        case .cli: [.base, .store, .api, .cluster, .controllers, .node, .network, .backup, .models, .dashboard]
        case .tools: [.base, .store, .api, .cluster, .controllers, .node, .network, .backup, .models, .cli]
        }
    }
}

enum Kind {
    /// No I/O, clock, randomness or async; imports only pure and vocabulary modules.
    case pure
    /// Types and protocols that pure modules share with the others.
    case vocabulary
    case library
    case executable
    /// A module map over a system library or a header.
    case system
    /// C, optimised in every build: tests must see what the optimiser does around vfork.
    case c
    /// Tests that need only the processor.
    case tests
    /// Tests with real clocks, sockets or processes, which run a few at a time.
    case liveTests
    /// Live tests that need root or a peer, and belong to `make test-integration`.
    case integrationTests
    /// Tests that drive the binary with stock clients. Only the CLI's count as part of their subject.
    case endToEndTests
    case testSupport
    case testC

    var hasTests: Bool { [.tests, .liveTests, .integrationTests, .endToEndTests].contains(self) }
}

/// The modules whose coverage guides libFuzzer in `make fuzz`.
let fuzzed: [String] =
    Context.environment["KEELSON_FUZZ"] == nil
    ? [] : ["EtcdAPI", "Gateway", "GatewayModel", "Manifests", "NameService", "ObjectCoding", "fuzz"]

/// The build of `make test` and `make check`: programs and tests together, one compiler job a module.
let isTested: Bool = Context.environment["KEELSON_TESTED"] != nil

/// The modules that the tests' time goes to. That build optimises no others.
let optimisedForTests: Set<String> = [
    "Admission", "Environment", "JSONModel", "Kinds", "MVCC", "Primitives", "Raft", "ReplicatedStore",
    "ResourceModel", "SimulatedEnvironment", "Simulator", "Storage", "StoreModel", "TidyTests",
    "Transport", "Verification", "Watching", "Wire", "WriteAheadLog",
]

/// With `KEELSON_TESTED=cluster`, for long runs of the cluster simulator, it optimises these too.
let optimisedForCluster: Set<String> =
    Context.environment["KEELSON_TESTED"] != "cluster"
    ? []
    : [
        "APIClient", "APIServer", "AdmissionControl", "Authorization", "BackupPolicies",
        "BackupService", "Certificates", "ChildProcesses", "ClusterHost", "ClusterRecords",
        "ClusterSimulator", "Controllers", "Encryption", "EtcdAPI", "EtcdClient", "EtcdServer",
        "FlowControl", "HTTPClient", "HostSystem", "Joining", "Leasing", "Manifests", "NodeAgent",
        "NodeCache", "NodeMetrics", "Objects", "Patching", "Planning", "PodModel", "Quarantine",
        "Reconciliation", "ServiceModel", "VolumeData",
    ]

/// That build leaves out the compiler's checks of its own work.
let withoutVerifiers: [String] = ["-disable-ast-verifier", "-disable-llvm-verify", "-sil-verify-none"]
    .flatMap { ["-Xfrontend", $0] }

/// What `--static-swift-stdlib` would link. That flag itself hides the test library.
let staticRuntime: [String] = [
    "-static-stdlib", "-l_FoundationCShims", "-l_FoundationCollections", "-l_FoundationICU",
    "-lCoreFoundation", "-lswiftSynchronization",
]

/// Linked statically, since one more shared library would slow the start of every command. Releases
/// that need Abseil, as Debian 13's does, are linked dynamically and bring that themselves.
let re2: String =
    (try? String(contentsOfFile: "/usr/include/re2/re2.h", encoding: .utf8))?
        .contains("#include \"absl/") == false ? ":libre2.a" : "re2"

let base: [Module] = [
    module(.base, "CLMDB", .system, pkgConfig: "lmdb"),
    module(.base, "CNGHTTP2", .system, pkgConfig: "libnghttp2"),
    module(.base, "CZLIB", .system, pkgConfig: "zlib"),
    module(.base, "CZstd", .system, pkgConfig: "libzstd"),
    module(.base, "CYAML", .system, pkgConfig: "yaml-0.1"),
    module(.base, "CCurl", .system, pkgConfig: "libcurl"),
    module(.base, "CCrypto", .system, pkgConfig: "libcrypto"),
    module(.base, "CTLS", .system, pkgConfig: "libssl"),
    module(.base, "CChecksum", .system),
    module(.base, "CPrefetch", .system),
    module(.base, "CMalloc", .system),
    module(.base, "CJournal", .c),
    module(.base, "CProcess", .c),
    module(.base, "CRE2", .c),
    module(.base, "RegularExpressions", .vocabulary, "CRE2"),
    module(.base, "Primitives", .vocabulary, "CChecksum CCrypto CPrefetch"),
    module(.base, "Environment", .vocabulary, "Primitives"),
    module(.base, "Wire", .vocabulary, "Primitives"),
    module(.base, "JSONModel", .vocabulary, "Primitives"),
    module(.base, "HostSystem", .library, "CProcess Environment Primitives", release: "-Osize"),
    module(.base, "Certificates", .library, "CCrypto CTLS Primitives"),
    module(.base, "TimeZones", .pure, "Primitives", release: "-Osize"),
    module(.base, "ZoneDatabase", .library, "TimeZones", release: "-Osize"),
    module(.base, "Console", .library),
    module(.base, "PlantedBugs", .library),
    module(.base, "Retries", .pure),
    module(.base, "Spelling", .pure, release: "-Osize"),
    module(.base, "Supervision", .library, "HostSystem Logging Retries", release: "-Osize"),
    module(.base, "Quarantine", .library, "CJournal JSONModel Primitives", release: "-Osize"),
    module(.base, "HealthPages", .library, "NIOCore NIOHTTP1 NIOPosix", release: "-Osize"),
    module(.base, "PrometheusText", .pure, release: "-Osize"),
    module(.base, "HTTPClient", .library, "CCurl Primitives"),
    module(
        .base, "ObjectStorage", .library,
        "CCrypto HTTPClient HostSystem JSONModel Primitives Retries"),
    module(
        .base, "Transport", .library,
        "CNGHTTP2 CTLS CZLIB NIOCore NIOHTTP1 NIOPosix NIOTLS Primitives Wire",
        release: "-enforce-exclusivity=unchecked"),
    module(.base, "CDescriptors", .testC),
    module(.base, "TestThreads", .testSupport),
    module(.base, "RegularExpressionsTests", .tests, "Primitives RegularExpressions"),
    module(.base, "JSONModelTests", .tests, "JSONModel Primitives"),
    module(.base, "HostSystemTests", .liveTests, "HostSystem"),
    module(.base, "RetriesTests", .tests, "Retries"),
    module(.base, "PrimitivesTests", .tests, "Primitives"),
    module(
        .base, "TransportTests", .liveTests,
        "CTLS Certificates NIOCore NIOEmbedded NIOHTTP1 NIOPosix NIOTLS Primitives Transport Wire"),
    module(
        .base, "HTTPClientTests", .liveTests,
        "HTTPClient Primitives",
        exclude: ["Support/server.py"]),
    module(.base, "MockS3", .testSupport, "HTTPClient ObjectStorage", exclude: ["s3.py"]),
    module(.base, "ObjectStorageTests", .liveTests, "HTTPClient MockS3 ObjectStorage Primitives"),
    module(.base, "CertificatesTests", .liveTests, "Certificates Primitives"),
    module(.base, "ConsoleTests", .liveTests, "Console"),
    module(.base, "WireTests", .tests, "Primitives Wire"),
    module(.base, "TestSupport", .testSupport),
    module(.base, "EndToEndSupport", .testSupport, "TestSupport"),
]

let store: [Module] = [
    module(.store, "StoreModel", .vocabulary, "Primitives"),
    module(.store, "Raft", .pure, "Primitives"),
    module(.store, "AccessControl", .pure, "Primitives StoreModel"),
    module(.store, "EtcdGateway", .pure, "JSONModel Primitives Wire"),
    module(.store, "CCredentials", .system, pkgConfig: "libcrypto"),
    module(.store, "MVCC", .pure, "AccessControl Environment Primitives StoreModel"),
    module(.store, "Watching", .pure, "Primitives StoreModel"),
    module(.store, "Leasing", .pure, "Environment Primitives StoreModel"),
    module(.store, "WriteAheadLog", .library, "Environment Primitives Raft"),
    module(.store, "Storage", .library, "CLMDB Environment Primitives"),
    module(.store, "EtcdAPI", .library, "Primitives StoreModel Wire"),
    module(
        .store, "ReplicatedStore", .library,
        """
        AccessControl Environment HostSystem Leasing MVCC Primitives Raft Storage StoreModel
        Watching WriteAheadLog
        """,
        release: "-enforce-exclusivity=unchecked"),
    module(
        .store, "EtcdClient", .library,
        "EtcdAPI NIOCore Primitives Retries StoreModel Transport Wire"),
    module(
        .store, "EtcdServer", .library,
        """
        AccessControl CCredentials CMalloc CYAML Certificates Console Environment EtcdAPI
        EtcdGateway HostSystem JSONModel Logging NIOCore NIOPosix Primitives PrometheusText Raft
        ReplicatedStore Retries Storage StoreModel Transport Wire
        """,
        release: "-enforce-exclusivity=unchecked"),
    module(.store, "RaftTests", .tests, "Primitives Raft", exclude: ["Scripts"]),
    module(.store, "StoreModelTests", .tests, "Primitives StoreModel"),
    module(
        .store, "MVCCTests", .tests,
        "Environment MVCC Primitives SimulatedEnvironment StoreModel"),
    module(
        .store, "AccessControlTests", .tests,
        "AccessControl Environment MVCC Primitives SimulatedEnvironment StoreModel"),
    module(.store, "WatchingTests", .tests, "Primitives StoreModel Watching"),
    module(.store, "LeasingTests", .tests, "Environment Leasing Primitives StoreModel"),
    module(
        .store, "WriteAheadLogTests", .tests,
        "Environment Primitives Raft SimulatedEnvironment WriteAheadLog"),
    module(.store, "StorageTests", .tests, "Environment Primitives SimulatedEnvironment Storage"),
    module(
        .store, "ReplicatedStoreTests", .tests,
        "Environment Primitives Raft ReplicatedStore SimulatedEnvironment StoreModel"),
    module(.store, "EtcdAPITests", .tests, "EtcdAPI Primitives StoreModel Wire"),
    module(
        .store, "EtcdServerTests", .liveTests,
        "Environment EtcdServer Primitives Raft ReplicatedStore StoreModel Transport Wire"),
    module(
        .store, "EtcdClientTests", .integrationTests,
        """
        Environment EtcdAPI EtcdClient EtcdServer Logging NIOCore Primitives ReplicatedStore Storage
        StoreCommands StoreModel Transport Wire
        """,
        needs: "keelson"),
    module(.store, "EtcdSurfaceTests", .integrationTests, exclude: ["Scripts"], needs: "keelson"),
    module(.store, "HostileTests", .integrationTests, "CNGHTTP2 Primitives Wire", needs: "keelson"),
    module(
        .store, "StoreEndToEndTests", .endToEndTests,
        "CNGHTTP2 EndToEndSupport EtcdAPI Primitives StoreModel Verification Wire",
        needs: "keelson"),
]

let api: [Module] = [
    module(.api, "APITestSupport", .testSupport, "APIClient APIServer EtcdServer Logging ResourceModel Storage"),
    module(.api, "ResourceModel", .vocabulary, "JSONModel Primitives"),
    module(.api, "ObjectModel", .pure, "Primitives ResourceModel", release: "-Osize"),
    module(.api, "Types", .pure, "ObjectModel ResourceModel", release: "-Onone"),
    module(.api, "Objects", .pure, "ObjectModel ResourceModel Types", release: "-Osize"),
    module(.api, "ObjectsTests", .tests, "Generate Kinds Objects ResourceModel", exclude: ["Recorded"]),
    module(.api, "ServiceModel", .vocabulary, "ResourceModel"),
    module(
        .api, "VolumeProtocol", .vocabulary,
        "ClusterRecords Kinds Objects Primitives ResourceModel",
        release: "-Osize"),
    module(
        .api, "ObjectHistory", .vocabulary,
        "Primitives ResourceModel StoreModel",
        release: "-Osize"),
    module(.api, "CEL", .pure, "Primitives RegularExpressions ResourceModel", release: "-Osize"),
    module(.api, "ObjectHistoryTests", .tests, "ObjectHistory Primitives ResourceModel"),
    module(.api, "CELTests", .tests, "CEL Primitives"),
    module(
        .api, "CustomResources", .pure, "Admission CEL RegularExpressions ResourceModel",
        release: "-Osize"),
    module(
        .api, "CustomResourcesTests", .tests, "CustomResources ResourceModel",
        exclude: ["Recorded"]),
    module(.api, "Admission", .pure, "RegularExpressions ResourceModel"),
    module(.api, "AdmissionControl", .pure, "CEL Objects ResourceModel", release: "-Osize"),
    module(.api, "Authorization", .pure, "Primitives ResourceModel"),
    module(.api, "FlowControl", .pure, "Authorization Primitives ResourceModel"),
    module(.api, "FlowControlTests", .tests, "Authorization FlowControl Primitives ResourceModel"),
    module(
        .api, "OpenIDConnect", .pure,
        "Authorization CEL Primitives ResourceModel",
        release: "-Osize"),
    module(
        .api, "OpenIDConnectTests", .tests, "Authorization Manifests OpenIDConnect ResourceModel"),
    module(.api, "Patching", .pure, "ResourceModel"),
    module(.api, "Kinds", .pure, "Objects Primitives ResourceModel", release: "-Osize"),
    module(.api, "ObjectCoding", .library, "Primitives ResourceModel Wire"),
    module(.api, "APIClient", .library, "Kinds Primitives ResourceModel"),
    module(
        .api, "ClusterConnection", .library,
        "APIClient Console HTTPClient HostSystem Manifests Primitives ResourceModel Retries",
        release: "-Osize"),
    module(
        .api, "ClusterConnectionTests", .liveTests,
        "ClusterConnection HTTPClient Primitives ResourceModel"),
    module(.api, "Manifests", .library, "CYAML Primitives ResourceModel"),
    module(
        .api, "APIServer", .library,
        """
        APIClient Admission AdmissionControl Authorization CEL Certificates ClusterRecords Console
        CustomResources Environment FlowControl HTTPClient HostSystem Joining Kinds Lifecycle
        Logging Manifests NIOCore NIOPosix ObjectCoding ObjectHistory Objects OpenIDConnect Patching
        PlantedBugs Primitives ResourceModel ServiceModel StoreModel TimeZones Transport
        VolumeProtocol Wire ZoneDatabase
        """),
    module(
        .api, "Encryption", .library,
        "CCrypto ClusterRecords Manifests Primitives ResourceModel StoreModel"),
    module(.api, "EncryptionTests", .tests, "Encryption Primitives"),
    module(
        .api, "Joining", .library,
        "APIClient ClusterRecords HTTPClient PlantedBugs Primitives ResourceModel Retries VolumeProtocol"),
    module(.api, "Lifecycle", .pure, "ClusterRecords ResourceModel", release: "-Osize"),
    module(.api, "ClusterRecords", .pure, "ResourceModel", release: "-Osize"),
    module(.api, "LifecycleTests", .tests, "ClusterRecords Lifecycle"),
    module(.api, "ResourceModelTests", .tests, "ResourceModel"),
    module(.api, "AdmissionTests", .tests, "Admission ResourceModel"),
    module(.api, "AuthorizationTests", .tests, "Authorization Kinds ModelKinds ResourceModel"),
    module(.api, "PatchingTests", .tests, "Patching Primitives ResourceModel"),
    module(.api, "KindsTests", .tests, "Admission Kinds ModelKinds ResourceModel"),
    module(.api, "ObjectCodingTests", .tests, "Kinds ObjectCoding Primitives ResourceModel Wire"),
    module(.api, "APIClientTests", .liveTests, "APIClient Primitives ResourceModel"),
    module(.api, "ManifestsTests", .tests, "Manifests Primitives ResourceModel"),
    module(
        .api, "APIServerTests", .liveTests,
        """
        APIServer Authorization Certificates ClusterRecords EtcdServer Logging ModelKinds NIOCore
        NIOPosix Objects Primitives ResourceModel Storage StoreModel Transport
        """,
        exclude: ["Recorded", "Support/backend_server.py", "Support/extension_server.py"]),
    module(
        .api, "APIEndToEndTests", .endToEndTests,
        "EndToEndSupport ResourceModel",
        exclude: ["Python"],
        needs: "keelson"),
]

let cluster: [Module] = [
    module(
        .cluster, "ChildProcesses", .library,
        """
        APIClient CJournal CProcess HostSystem Logging NIOCore NIOPosix Primitives Quarantine
        ResourceModel Supervision
        """,
        release: "-Osize"),
    module(
        .cluster, "ClusterHost", .library,
        """
        APIClient APIServer BackupArchive BackupPolicies BackupService Backups Certificates
        ChildProcesses ClusterRecords Console Containerd ControllerHost Controllers Encryption
        EtcdAPI EtcdClient EtcdServer EtcdSnapshots Gateway HTTPClient HostNetwork HostSystem
        Joining Lifecycle Logging MachineChecks ModelControllers ModelGateway ModelKinds
        ModelPlanning ModelSources ModelStorage NIOCore NetworkAgent NodeAgent NodeCache
        ObjectStorage Planning PlantedBugs PodModel Primitives Quarantine Reconciliation
        ResourceModel Restoring Runtimes ServiceModel Storage StoreModel Supervision Transport
        VolumeBackups Wire
        """,
        release: "-Onone"),
    module(.cluster, "ClusterHostTests", .tests, "ClusterHost ModelKinds PodModel"),
    module(
        .cluster, "ClusterTests", .liveTests,
        "APIClient ChildProcesses HostSystem Logging Quarantine ResourceModel Supervision"),
]

let controllers: [Module] = [
    module(
        .controllers, "Planning", .pure,
        "Environment Kinds Objects Primitives ResourceModel Retries TimeZones",
        release: "-Osize"),
    module(.controllers, "Diagnosis", .pure, "Objects Planning ResourceModel Spelling", release: "-Osize"),
    module(.controllers, "DiagnosisTests", .tests, "Diagnosis Manifests Objects ResourceModel"),
    module(
        .controllers, "Reconciliation", .library,
        "APIClient Environment Logging Planning PlantedBugs Quarantine ResourceModel Retries",
        release: "-Osize"),
    module(
        .controllers, "Controllers", .library,
        """
        APIClient Authorization Kinds Logging Objects Planning Primitives Reconciliation ResourceModel
        ServiceModel ZoneDatabase
        """,
        release: "-Osize"),
    module(
        .controllers, "ControllerHost", .library,
        """
        APIClient Environment HostSystem NIOCore NIOHTTP1 NIOPosix Planning Primitives
        Reconciliation ResourceModel
        """),
    module(
        .controllers, "Operators", .library,
        "APIClient Logging Objects Planning Primitives Reconciliation ResourceModel"),
    module(
        .controllers, "KeelsonOperator", .library,
        """
        APIClient ArgumentParser ClusterConnection Console ControllerHost HealthPages Logging Manifests
        NIOCore Objects Operators Planning Reconciliation ResourceModel
        """,
        release: "-Osize"),
    module(
        .controllers, "KeelsonOperatorWebhooks", .library,
        """
        ArgumentParser Certificates HealthPages HostSystem KeelsonOperator NIOCore Primitives
        Transport
        """),
    module(
        .controllers, "KeelsonOperatorTesting", .library,
        """
        APIClient Admission CustomResources Environment Kinds Logging Operators Patching Planning
        Primitives Reconciliation ResourceModel
        """),
    module(
        .controllers, "PlanningSupport", .testSupport,
        "Admission Environment Kinds ModelKinds Planning Primitives ResourceModel"),
    module(
        .controllers, "PlanningTests", .tests,
        "Environment ModelPlanning Planning PlanningSupport Primitives ResourceModel ZoneDatabase"),
    module(
        .controllers, "ReconciliationTests", .liveTests,
        "APIClient APITestSupport Environment Logging Planning Primitives Reconciliation ResourceModel copier"),
    module(
        .controllers, "ControllersTests", .liveTests,
        """
        APIClient APIServer Authorization Controllers Environment EtcdServer Kinds Logging
        ModelKinds NIOCore NIOPosix Planning Primitives Reconciliation ResourceModel Storage
        StoreModel Transport
        """),
    module(
        .controllers, "ControllersEndToEndTests", .endToEndTests,
        "EndToEndSupport KeelsonOperatorWebhooks",
        needs: "keelson copier websites KeelsonOperatorTesting"),
]

let node: [Module] = [
    module(
        .node, "PodModel", .pure,
        "Kinds Objects Primitives ResourceModel Retries",
        release: "-Osize"),
    module(
        .node, "Runtimes", .library,
        """
        CProcess HTTPClient HostSystem NIOCore NIOPosix Objects PodModel Primitives ResourceModel
        Transport Wire
        """,
        release: "-Osize"),
    module(
        .node, "Containerd", .library,
        """
        CZLIB HostNetwork HostSystem Logging PodModel Primitives ResourceModel Runtimes ServiceRules
        Supervision Transport Wire
        """,
        release: "-Osize"),
    module(
        .node, "MachineChecks", .pure,
        "Objects Primitives ResourceModel ServiceModel ServiceRules",
        release: "-Osize"),
    module(
        .node, "MachineInspection", .library,
        "HostNetwork HostSystem MachineChecks ResourceModel Runtimes ServiceModel ServiceRules",
        release: "-Osize"),
    module(.node, "NodeMetrics", .pure, "PrometheusText ResourceModel", release: "-Osize"),
    module(.node, "NodeMetricsTests", .tests, "NodeMetrics ResourceModel"),
    module(.node, "MachineChecksTests", .tests, "MachineChecks ResourceModel ServiceModel", exclude: ["Recorded"]),
    module(
        .node, "VolumeData", .library,
        """
        APIClient CProcess ClusterConnection HTTPClient HostSystem Logging Mounting NIOCore NIOPosix
        Objects Planning PodModel Primitives Reconciliation ResourceModel Retries Runtimes Transport
        VolumeProtocol
        """,
        release: "-Osize"),
    module(
        .node, "Mounting", .library,
        """
        APIClient Environment HostSystem Logging Objects Planning PodModel Primitives Reconciliation
        ResourceModel Retries Runtimes Wire
        """,
        release: "-Osize"),
    module(
        .node, "NodeCache", .library,
        """
        APIClient Authorization Encryption HostSystem Logging PlantedBugs Primitives Reconciliation
        ResourceModel Runtimes ServiceModel
        """,
        release: "-Osize"),
    module(
        .node, "NodeCacheTests", .liveTests,
        "APIClient APITestSupport ControllerHost Logging NodeCache Reconciliation ResourceModel"),
    module(
        .node, "NodeAgent", .library,
        """
        APIClient Environment HostNetwork HostSystem Kinds Logging MachineChecks MachineInspection
        Mounting NetworkAgent NodeMetrics Objects Planning PlantedBugs PodModel Primitives PrometheusText Quarantine
        Reconciliation ResourceModel Runtimes ServiceModel VolumeData
        """,
        release: "-Osize"),
    module(.node, "PodModelTests", .tests, "Objects PodModel Primitives ResourceModel"),
    module(
        .node, "RuntimesTests", .liveTests,
        "HostSystem PodModel ResourceModel Runtimes",
        needs: "keelson"),
    module(
        .node, "NodeAgentTests", .liveTests,
        """
        APIClient APITestSupport Environment Logging Mounting NodeAgent Planning Reconciliation ResourceModel
        Runtimes ServiceModel VolumeData
        """),
    module(
        .node, "ContainerTests", .integrationTests,
        "Containerd Logging PodModel ResourceModel Runtimes",
        exclude: ["Support/proto_peer.py"],
        needs: "keelson"),
    module(.node, "FieldSupportTests", .tests, "Controllers Kinds PodModel ResourceModel"),
    // Apart from RuntimesTests, whose leftover children confuse exit tests.
    module(.node, "OpenFilesTests", .tests, "HostSystem NIOCore NIOPosix Runtimes Transport"),
    module(.node, "NodeEndToEndTests", .endToEndTests, "EndToEndSupport", needs: "keelson"),
]

let network: [Module] = [
    module(.network, "NameService", .pure, "Primitives ServiceModel", release: "-Osize"),
    module(
        .network, "NameServer", .library,
        "Console NIOCore NIOPosix NameService Primitives ServiceModel"),
    module(.network, "ServiceProxy", .library, "NIOCore NIOPosix ServiceModel"),
    module(.network, "ServiceRules", .pure, "ServiceModel", release: "-Osize"),
    module(
        .network, "HostNetwork", .library,
        "HostSystem ServiceModel ServiceRules",
        release: "-Osize"),
    module(
        .network, "NetworkAgentTests", .tests,
        "NetworkAgent Planning ResourceModel ServiceModel ServiceRules"),
    module(.network, "ServiceRulesTests", .tests, "ServiceModel ServiceRules"),
    module(.network, "GatewayModel", .pure, "JSONModel", release: "-enforce-exclusivity=unchecked"),
    module(
        .network, "Gateway", .library,
        """
        Console GatewayModel HostSystem JSONModel NIOCore NIOHTTP1 NIOPosix ResourceModel Transport
        """,
        release: "-enforce-exclusivity=unchecked"),
    module(
        .network, "NetworkAgent", .library,
        """
        APIClient Environment Gateway GatewayModel HostNetwork HostSystem Kinds Logging NIOCore NIOPosix
        NameServer NameService Objects Planning Reconciliation ResourceModel ServiceModel ServiceProxy
        ServiceRules Supervision
        """,
        release: "-Osize"),
    module(.network, "GatewayModelTests", .tests, "GatewayModel Primitives"),
    module(
        .network, "GatewayTests", .integrationTests,
        "Gateway NIOCore",
        exclude: ["Support/gateway.py"],
        needs: "keelson"),
    module(.network, "NameServiceTests", .tests, "NameService Primitives ServiceModel"),
    module(
        .network, "ServiceProxyTests", .liveTests,
        "NIOCore NIOPosix Primitives ServiceModel ServiceProxy"),
    module(
        .network, "NameServerTests", .liveTests,
        "NIOCore NIOPosix NameServer NameService Primitives ServiceModel"),
]

let backup: [Module] = [
    module(
        .backup, "EtcdSnapshots", .library,
        "AccessControl Environment EtcdAPI MVCC Primitives Storage StoreModel Wire"),
    module(
        .backup, "BackupArchive", .library,
        """
        CCrypto CProcess CZstd Environment HTTPClient HostSystem MVCC ObjectStorage Primitives
        ResourceModel Storage StoreModel
        """),
    module(
        .backup, "Backups", .library,
        """
        BackupArchive ClusterRecords Encryption Environment Kinds MVCC Manifests ObjectCoding
        Objects Primitives ResourceModel ServiceModel Storage StoreModel Transport
        """),
    module(
        .backup, "Recording", .library,
        """
        APIClient BackupArchive BackupService Backups ClusterRecords Environment EtcdAPI EtcdClient
        EtcdServer EtcdSnapshots Logging NIOCore NIOPosix ObjectHistory Objects Primitives
        ResourceModel Retries Storage StoreModel
        """),
    module(
        .backup, "BackupPolicies", .library,
        """
        BackupArchive ClusterRecords EtcdServer Kinds ObjectStorage Primitives ResourceModel Retries
        StoreModel
        """),
    module(
        .backup, "BackupService", .library,
        """
        BackupArchive BackupPolicies Backups Environment EtcdServer HostSystem Logging ObjectHistory
        ObjectStorage PlantedBugs Primitives ResourceModel StoreModel
        """),
    module(
        .backup, "VolumeBackups", .library,
        """
        APIClient BackupArchive BackupPolicies Backups ClusterRecords Environment EtcdServer
        HostSystem Logging ObjectStorage Objects Primitives ResourceModel Storage StoreModel
        VolumeProtocol
        """,
        release: "-Osize"),
    module(
        .backup, "Restoring", .library,
        """
        APIClient BackupArchive BackupPolicies Backups ClusterRecords Environment EtcdSnapshots
        HostSystem ObjectHistory Objects Primitives ResourceModel Retries StoreModel VolumeBackups
        """),
    module(
        .backup, "VolumeBackupsTests", .tests,
        "BackupArchive BackupPolicies Objects Primitives ResourceModel VolumeBackups VolumeProtocol"),
    module(
        .backup, "BackupsTests", .liveTests,
        """
        Admission BackupArchive BackupPolicies BackupService Backups Environment EtcdServer Kinds Logging
        MVCC MockS3 ObjectStorage Primitives Recording ReplicatedStore ResourceModel SimulatedEnvironment
        Storage StoreModel Transport
        """,
        needs: "keelson"),
    module(
        .backup, "BackupEndToEndTests", .endToEndTests,
        "EndToEndSupport MockS3 ResourceModel",
        exclude: ["Python"],
        needs: "keelson"),
]

let models: [Module] = [
    module(.models, "CPythonServer", .c, exclude: ["keelson_serve"]),
    module(.models, "ModelKinds", .pure, "Kinds Objects Primitives ResourceModel", release: "-Osize"),
    module(
        .models, "ModelRouting", .pure,
        "GatewayModel JSONModel Primitives",
        release: "-enforce-exclusivity=unchecked"),
    module(
        .models, "ModelPlanning", .pure,
        "GatewayModel ModelKinds ModelRouting Planning Primitives ResourceModel",
        release: "-Osize"),
    module(
        .models, "ModelSources", .pure,
        "ModelKinds ModelRouting PodModel Primitives ResourceModel",
        release: "-Osize"),
    module(
        .models, "ModelStorage", .library,
        """
        APIClient Certificates HTTPClient HostSystem Logging ModelKinds ModelSources NIOCore
        NetworkAgent NodeAgent ObjectStorage PodModel Primitives Reconciliation ResourceModel Runtimes
        ServiceModel Transport VolumeProtocol
        """,
        release: "-Osize"),
    module(
        .models, "ModelGateway", .library,
        """
        Gateway GatewayModel HTTPClient HostSystem JSONModel ModelPlanning ModelRouting NIOCore
        NetworkAgent Planning ResourceModel Transport
        """,
        release: "-enforce-exclusivity=unchecked"),
    module(
        .models, "KServe", .pure,
        "Kinds ModelKinds ModelPlanning Planning Primitives ResourceModel",
        release: "-Osize"),
    module(
        .models, "ModelControllers", .library,
        """
        APIClient CPythonServer HTTPClient KServe Logging ModelKinds ModelPlanning ModelSources
        ModelStorage NetworkAgent Planning Primitives Reconciliation ResourceModel
        """,
        release: "-Osize"),
    module(
        .models, "StockServing", .pure,
        """
        Admission AdmissionControl Kinds ModelKinds ModelPlanning ModelSources Planning Primitives
        ResourceModel
        """,
        release: "-Onone"),
    module(
        .models, "ModelContainers", .library,
        """
        APIClient ClusterConnection ControllerHost Gateway GatewayModel HealthPages HostSystem
        KeelsonOperatorWebhooks Logging ModelControllers ModelGateway ModelKinds ModelPlanning ModelRouting
        ModelStorage NIOCore NetworkAgent Planning Primitives Reconciliation ResourceModel StockServing
        """,
        release: "-Onone"),
    module(
        .models, "StockServingTests", .tests,
        """
        GatewayModel ModelContainers ModelKinds ModelPlanning Planning PlanningSupport ResourceModel
        StockServing
        """),
    module(.models, "KServeTests", .tests, "KServe Planning ResourceModel"),
    module(.models, "ModelKindsTests", .tests, "ModelKinds ResourceModel"),
    module(.models, "ModelRoutingTests", .tests, "GatewayModel JSONModel ModelRouting Primitives"),
    module(
        .models, "ModelPlanningTests", .tests,
        """
        GatewayModel ModelKinds ModelPlanning ModelRouting Planning PlanningSupport Primitives
        ResourceModel
        """),
    module(
        .models, "ModelSourcesTests", .tests,
        "HTTPClient ModelKinds ModelSources ModelStorage PodModel Primitives ResourceModel"),
    module(
        .models, "ModelStorageTests", .liveTests,
        """
        Environment HTTPClient HostSystem Logging ModelKinds ModelSources ModelStorage Planning
        Primitives Reconciliation ResourceModel Runtimes
        """,
        exclude: ["Support/server.py"]),
    module(.models, "ModelsEndToEndTests", .endToEndTests, "EndToEndSupport", needs: "keelson"),
]

let dashboard: [Module] = [
    module(.dashboard, "CDashboardPage", .c, exclude: ["Page", "tsconfig.json"]),
    module(
        .dashboard, "DashboardServer", .library,
        """
        APIClient CDashboardPage ClusterConnection HTTPClient HostSystem NIOCore NIOHTTP1 NIOPosix
        Primitives ResourceModel
        """,
        release: "-Onone"),
]

let cli: [Module] = [
    module(.cli, "CBuildInfo", .c),
    module(
        .cli, "Server", .library,
        """
        APIServer ArgumentParser Authorization BackupService CBuildInfo CMalloc ClusterHost Console
        Containerd Encryption EtcdClient EtcdServer Gateway HostNetwork HostSystem Joining Logging
        MachineChecks MachineInspection Manifests ModelContainers ModelGateway NameServer
        ObjectStorage OpenIDConnect PodModel Primitives ResourceModel Runtimes ServiceModel StockServing
        StoreCommands Transport VolumeData VolumeProtocol
        """,
        release: "-Onone"),
    module(
        .cli, "keelson", .executable,
        "ArgumentParser Commands Console EtcdServer HostSystem Server StoreCommands",
        release: "-Onone"),
    module(.cli, "Printing", .pure, "ResourceModel"),
    module(.cli, "Describing", .pure, "Objects ResourceModel", release: "-Onone"),
    module(.cli, "Drafting", .pure, "Primitives ResourceModel", release: "-Onone"),
    module(
        .cli, "ClusterAccess", .library,
        "APIClient ClusterConnection HTTPClient Kinds ModelKinds Primitives ResourceModel Spelling",
        release: "-Osize"),
    module(
        .cli, "StoreCommands", .library,
        """
        ArgumentParser BackupArchive BackupService Backups ClusterConnection ClusterRecords Console
        Encryption Environment EtcdAPI EtcdClient EtcdServer EtcdSnapshots HTTPClient HostSystem
        Kinds Logging ModelKinds NIOCore NIOPosix ObjectHistory Primitives Recording ReplicatedStore
        ResourceModel Restoring Storage StoreModel Transport VolumeBackups VolumeData Wire
        """,
        release: "-Onone"),
    module(
        .cli, "Commands", .library,
        """
        APIClient APIServer Admission ArgumentParser Authorization BackupArchive BackupPolicies BackupService
        Backups CMalloc Certificates ClusterAccess ClusterHost Console Containerd ControllerHost
        DashboardServer Describing Diagnosis Drafting Encryption EtcdAPI EtcdClient EtcdServer GatewayModel
        HTTPClient HealthPages HostNetwork HostSystem KServe Kinds Logging MachineChecks
        MachineInspection Manifests ModelKinds ModelPlanning ModelRouting ModelSources ModelStorage
        NIOCore NIOHTTP1 NIOPosix ObjectHistory ObjectStorage Objects Patching Planning Primitives
        Printing Reconciliation Recording ResourceModel Restoring Runtimes ServiceModel ServiceRules
        Spelling StockServing StoreCommands StoreModel Transport VolumeBackups VolumeData VolumeProtocol Wire
        """,
        release: "-Onone"),
    module(.cli, "DescribingTests", .tests, "Describing ResourceModel"),
    module(.cli, "PrintingTests", .tests, "Manifests Printing ResourceModel"),
    module(.cli, "DraftingTests", .tests, "Drafting ResourceModel"),
    module(.cli, "ClusterAccessTests", .tests, "ClusterAccess HTTPClient Primitives ResourceModel Spelling"),
    module(
        .cli, "EndToEndTests", .endToEndTests,
        "EndToEndSupport ResourceModel",
        exclude: [
            "Kubectl/Keelson", "Kubectl/Transcripts", "Python", "Released/495e27a",
            "Released/959ea89", "Released/a6afa5f", "Released/7364003", "Released/5a81f3e4",
        ],
        needs: "keelson"),
]

let tools: [Module] = [
    module(
        .tools, "simulate", .executable, "AccessControl ArgumentParser Paxos Primitives Simulator"),
    module(.tools, "Generate", .executable, "Kinds ModelKinds ResourceModel"),
    module(.tools, "CVirtualHost", .c),
    module(
        .tools, "ClusterSimulator", .executable,
        """
        APIClient ArgumentParser BackupPolicies CVirtualHost ChildProcesses ClusterConnection ClusterHost
        Commands Console HTTPClient HostSystem Logging NIOCore NodeAgent PlantedBugs Primitives
        ResourceModel Retries Runtimes Server Supervision Transport
        """,
        release: "-Onone"),
    module(.tools, "Paxos", .pure, "Primitives"),
    module(.tools, "PaxosTests", .tests, "Paxos Primitives", exclude: ["Traces"]),
    module(
        .tools, "benchmark", .executable,
        """
        ArgumentParser CNGHTTP2 Environment EtcdAPI HostSystem MVCC NIOCore NIOEmbedded NIOPosix
        Primitives Raft ReplicatedStore ResourceModel Runtimes Storage StoreModel Transport Wire
        """),
    module(
        .tools, "nodesim", .executable,
        """
        APIClient ArgumentParser Certificates Console ControllerHost Joining Logging NetworkAgent
        NodeAgent NodeCache Planning Reconciliation ResourceModel
        """),
    module(.tools, "history", .executable, "EtcdClient NIOCore Primitives StoreModel Verification"),
    module(.tools, "Verification", .pure, "Primitives StoreModel"),
    module(.tools, "SimulatedEnvironment", .library, "Environment Primitives"),
    module(
        .tools, "Simulator", .library,
        """
        AccessControl Environment MVCC Paxos Primitives Raft ReplicatedStore SimulatedEnvironment
        StoreModel Verification Watching WriteAheadLog
        """),
    // The example controller sees only what is public.
    module(
        .tools, "copier", .executable,
        "APIClient ControllerHost Logging Planning Reconciliation ResourceModel",
        packageAccess: false),
    module(
        .tools, "websites", .executable, "KeelsonOperator",
        exclude: ["rbac.yaml"], packageAccess: false),
    module(.tools, "OperatorTests", .tests, "KeelsonOperator KeelsonOperatorTesting websites"),
    module(.tools, "VerificationTests", .tests, "Primitives StoreModel Verification"),
    module(
        .tools, "SimulatedEnvironmentTests", .tests,
        "Environment Primitives SimulatedEnvironment"),
    module(
        .tools, "SimulatorTests", .tests,
        "Paxos Primitives Raft ReplicatedStore Simulator StoreModel Verification"),
    module(.tools, "BenchmarkTests", .liveTests, "EtcdAPI Primitives StoreModel Wire benchmark"),
    module(
        .tools, "fuzz", .executable,
        """
        EtcdAPI Gateway GatewayModel Kinds Manifests NameService ObjectCoding Primitives
        ResourceModel ServiceModel StoreModel Wire
        """),
    module(.tools, "FuzzTests", .tests, "Primitives fuzz"),
    module(
        .tools, "SweepTests", .tests,
        """
        APIServer AdmissionControl Containerd Controllers Describing EndToEndSupport FlowControl
        GatewayModel KServe Kinds Manifests ModelGateway ModelKinds ModelPlanning ModelRouting
        NameService NetworkAgent Planning PlanningSupport PodModel Primitives ResourceModel Runtimes
        ServiceModel ServiceRules
        """,
        exclude: ["live.py", "samples.yaml"]),
    module(
        .tools, "AgreementTests", .tests,
        "AdmissionControl Describing Kinds Planning PodModel Primitives ResourceModel"),
    module(.tools, "TidyTests", .tests),
    module(.scenarios, "ScenarioTests", .integrationTests, "Primitives history", needs: "keelson"),
    module(.tools, "PackagingEndToEndTests", .endToEndTests, "EndToEndSupport", needs: "keelson"),
]

// How the table becomes targets.

struct Module {
    let subject: Subject
    let name: String
    let kind: Kind
    let dependencies: [String]
    let needs: [String]
    let target: Target
}

/// - Parameters:
///   - imports: The modules that it imports, apart from the toolchain's.
///   - release: Its optimisation level, if not `-O` (docs/internals/decisions/0015-what-is-optimised.md).
///   - needs: The programs that its tests run, which are built when it or its subject is named.
func module(
    _ subject: Subject, _ name: String, _ kind: Kind, _ imports: String = "",
    pkgConfig: String? = nil, release: String? = nil, exclude: [String] = [],
    needs: String = "", packageAccess: Bool = true
) -> Module {
    let isTest: Bool = kind.hasTests || kind == .testSupport || kind == .testC
    let path: String = "\(isTest ? "Tests" : "Sources")/\(subject.rawValue)/\(name)"
    var names: [String] = imports.split(whereSeparator: \.isWhitespace).map(String.init)
    if kind.hasTests {
        names += ["CDescriptors", "TestSupport", "TestThreads"]
    }
    let dependencies: [Target.Dependency] = names.map(dependency)
    var settings: [SwiftSetting] = [
        .swiftLanguageMode(.v6), .treatAllWarnings(as: .error),
        .enableUpcomingFeature("ExistentialAny"),
        // The simulator's mutants and fault points; in release builds with -Xswiftc -DSIMULATION.
        .define("SIMULATION", .when(configuration: .debug)),
    ]
    if !isTest {
        settings += [.strictMemorySafety(), .enableUpcomingFeature("InternalImportsByDefault")]
    }
    #if compiler(<6.3)
    // The cross-compiler has other warnings than the one that CI holds the sources to.
    settings.append(.treatAllWarnings(as: .warning))
    #endif
    let isOptimised: Bool = optimisedForTests.union(optimisedForCluster).contains(name) || !(isTest || isTested)
    let isRaised: Bool = optimisedForCluster.contains(name) && release == "-Onone"
    let level: String? = isRaised ? "-O" : isOptimised ? release : "-Onone"
    // The build of `make test` keeps the check of exclusive access.
    if let level, !isTested || level.hasPrefix("-O") {
        // Without optimisation, a second job would check the module's types again.
        let flags: [String] = level == "-Onone" ? [level, "-no-emit-module-separately-wmo"] : [level]
        settings.append(.unsafeFlags(flags, .when(configuration: .release)))
    }
    if isTested { settings += [.define("SIMULATION"), .unsafeFlags(["-enable-testing"] + withoutVerifiers)] }
    if name == "TidyTests" { settings.append(.unsafeFlags(["-O"], .when(configuration: .debug))) }
    let isFuzzed: Bool = fuzzed.contains(name)
    if isFuzzed { settings.append(.unsafeFlags(["-sanitize=fuzzer", "-O", "-assert-config", "Debug"])) }
    let commit: CSetting = .define(
        "KEELSON_COMMIT", to: "\"\(Context.environment["KEELSON_COMMIT"] ?? "unknown")\"")
    let target: Target =
        switch kind {
        case .pure, .vocabulary, .library, .testSupport:
            .target(
                name: name, dependencies: dependencies, path: path, exclude: exclude,
                packageAccess: packageAccess, swiftSettings: settings)
        case .executable:
            .executableTarget(
                name: name, dependencies: dependencies, path: path, exclude: exclude,
                packageAccess: packageAccess, swiftSettings: settings,
                linkerSettings: isFuzzed
                    ? [.unsafeFlags(["-sanitize=fuzzer", "-Xlinker", "--export-dynamic"])]
                    : isTested && name == "keelson" ? [.unsafeFlags(staticRuntime)] : [])
        case .system: .systemLibrary(name: name, path: path, pkgConfig: pkgConfig)
        case .c, .testC:
            .target(
                name: name, dependencies: dependencies, path: path, exclude: exclude,
                cSettings: [.unsafeFlags(["-O2"])] + (name == "CBuildInfo" ? [commit] : []),
                linkerSettings: name == "CRE2" ? [.linkedLibrary(re2)] : [])
        case .tests, .liveTests, .integrationTests, .endToEndTests:
            .testTarget(
                name: name, dependencies: dependencies, path: path, exclude: exclude,
                swiftSettings: settings)
        }
    return Module(
        subject: subject, name: name, kind: kind, dependencies: names,
        needs: needs.split(separator: " ").map(String.init), target: target)
}

func dependency(_ name: String) -> Target.Dependency {
    switch name {
    case "ArgumentParser": .product(name: name, package: "swift-argument-parser")
    case "Logging": .product(name: name, package: "swift-log")
    case _ where name.hasPrefix("NIO"): .product(name: name, package: "swift-nio")
    default: .target(name: name)
    }
}

/// The modules that a word of `KEELSON_ONLY` names, with all that they import. A word is a module,
/// a subject in lower case (with its tests), or `tests`. Without the variable, all modules.
func selected(from modules: [Module]) -> [Module] {
    guard let only = Context.environment["KEELSON_ONLY"], !only.isEmpty else { return modules }
    var pending: [String] = only.split(separator: " ").flatMap { word -> [String] in
        let named: [Module] = modules.filter {
            let isOfSubject: Bool = $0.kind != .endToEndTests || $0.subject == .cli
            return $0.name == word || (isOfSubject && $0.subject.rawValue.lowercased() == word)
                || (word == "tests" && $0.kind.hasTests)
        }
        guard !named.isEmpty else { fatalError("KEELSON_ONLY: no module or subject \(word)") }
        // `make test` names the programs itself.
        return named.map(\.name) + (word == "tests" ? [] : named.flatMap(\.needs))
    }
    var names: Set<String> = []
    while let name = pending.popLast() {
        guard names.insert(name).inserted else { continue }
        pending += modules.first { $0.name == name }?.dependencies ?? []
    }
    return modules.filter { names.contains($0.name) }
}

let modules: [Module] = selected(
    from: [base, store, api, cluster, controllers, node, network, backup, models, dashboard, cli, tools]
        .flatMap { $0 })

/// For controllers of one's own: docs/reference/PLANNERS.md.
let library: [String] = [
    "ResourceModel", "Objects", "Environment", "Planning", "APIClient", "Reconciliation",
    "ControllerHost",
].filter { name in modules.contains { $0.name == name } }

/// docs/guides/CONTROLLERS.md.
let operatorLibraries: [Product] = ["KeelsonOperator", "KeelsonOperatorTesting", "KeelsonOperatorWebhooks"]
    .filter { name in modules.contains { $0.name == name } }
    .map { .library(name: $0, targets: [$0]) }

let package: Package = Package(
    name: "keelson",
    products: modules.filter { $0.kind == .executable }.map {
        .executable(name: $0.name, targets: [$0.name])
    } + (library.isEmpty ? [] : [.library(name: "KeelsonControllers", targets: library)])
        + operatorLibraries,
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    ],
    targets: modules.map(\.target)
)
