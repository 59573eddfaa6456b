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
        case .node: [.base, .store, .api, .controllers, .network]
        case .backup: [.base, .store, .api, .node]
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
    /// KeelsonTypes and protocols that pure modules share with the others.
    case vocabulary
    case library
    case executable
    /// A module map over a system library or a header.
    case system
    /// C, optimised in every build: tests must see what the optimiser does around vfork.
    case c
    /// Tests/suites.txt has a row for those that need clocks, sockets, root or a peer.
    case tests
    /// Tests that drive the binary with stock clients. Only the CLI's count as part of their subject.
    case endToEndTests
    case testSupport
    case testC

    var hasTests: Bool { [.tests, .endToEndTests].contains(self) }
}

/// The modules whose coverage guides libFuzzer in `make fuzz`.
let fuzzed: [String] =
    Context.environment["KEELSON_FUZZ"] == nil
    ? [] : ["EtcdAPI", "Gateway", "GatewayModel", "Manifests", "NameService", "ObjectCoding", "fuzz"]

/// The module whose lines `make conformance-controllers COVERAGE=yes` counts.
let covered: String? = Context.environment["KEELSON_COVERED"]

/// The development build, which `make run`, `make test` and `make check` share.
let isDevelopment: Bool = Context.environment["KEELSON_DEVELOPMENT"] != nil

/// The development build with planted bugs, which only the simulators and their tests use.
let hasPlantedBugs: Bool = Context.environment["KEELSON_DEVELOPMENT"] == "planted"

/// Whether the package manager is run by hand, and not by the Makefile.
let isPlain: Bool = !isDevelopment && Context.environment["KEELSON_ONLY"] == nil

/// The test modules that have a row in Tests/suites.txt, which `swift test` leaves out. They need real clocks, sockets,
/// processes, root or a peer, and are not safe beside a thousand other tests in one process.
let isolatedTests: Set<String> = Set(
    try String(contentsOfFile: Context.packageDirectory + "/Tests/suites.txt", encoding: .utf8)
        .replacingOccurrences(of: "\\\n", with: " ").split(separator: "\n")
        .flatMap { $0.split(separator: " ").drop { $0 != "swift" } }
        .filter { $0.hasSuffix("Tests") }.map(String.init))

/// The development build optimises only these modules (docs/internals/decisions/0015-what-is-optimised.md).
let optimisedInDevelopment: Set<String> = [
    // The path of a request to the store.
    "Environment", "EtcdAPI", "EtcdServer", "MVCC", "Primitives", "Raft", "ReplicatedStore", "Storage",
    "StoreModel", "Transport", "Watching", "Wire", "WriteAheadLog",
    // The path of a request through the gateway.
    "Gateway", "GatewayModel", "ModelGateway", "ModelRouting",
    // The API server's loops over an object's fields.
    "Admission", "JSONModel", "KeelsonObjectModel", "Manifests", "Patching", "ResourceModel",
    // The tests spend much of their time in these two.
    "Kinds", "PodModel",
    // Test code that runs for longer than the optimiser does.
    "SimulatedEnvironment", "Simulator", "TidyTests", "Verification", "VolumeBackupsTests",
]

/// That build leaves out the compiler's checks of its own work.
let withoutVerifiers: [String] = ["-disable-ast-verifier", "-disable-llvm-verify", "-sil-verify-none"]
    .flatMap { ["-Xfrontend", $0] }

/// What `--static-swift-stdlib` would link. That flag itself hides the test library.
let staticRuntime: [String] = [
    "-static-stdlib", "-l_FoundationCShims", "-l_FoundationCollections", "-l_FoundationICU",
    "-lCoreFoundation", "-lswiftSynchronization",
]

/// The cluster simulator replaces functions of Swift's runtime, so it needs the shared libraries. The
/// release's modules also name two libraries that exist only in the static runtime.
let sharedRuntime: [LinkerSetting] =
    Context.environment["KEELSON_SWIFT_RESOURCES"].map {
        [.unsafeFlags(["-no-static-stdlib", "-L\($0)/linux", "-L\($0)_static/linux"])]
    } ?? []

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
    module(.base, "CCredentials", .system, pkgConfig: "libcrypto"),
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
    module(.base, "HostSystem", .library, "CJournal CProcess Environment JSONModel Logging", release: "-Osize"),
    module(.base, "Certificates", .library, "CTLS Primitives"),
    module(.base, "HealthPages", .library, "NIOCore NIOHTTP1 NIOPosix", release: "-Osize"),
    module(.base, "HTTPClient", .library, "CCurl Primitives"),
    module(.base, "ObjectStorage", .library, "HTTPClient HostSystem"),
    module(
        .base, "Transport", .library, "CNGHTTP2 CTLS CZLIB NIOCore NIOHTTP1 NIOPosix NIOTLS Wire",
        release: "-enforce-exclusivity=unchecked"),
    module(.base, "CDescriptors", .testC),
    module(.base, "TestThreads", .testSupport),
    module(.base, "JSONModelTests", .tests, "JSONModel"),
    module(.base, "HostSystemTests", .tests, "HostSystem"),
    module(.base, "PrimitivesTests", .tests, "RegularExpressions Wire"),
    module(.base, "TransportTests", .tests, "Certificates NIOEmbedded Transport"),
    module(.base, "HTTPClientTests", .tests, "HTTPClient", exclude: ["Support/server.py"]),
    module(.base, "MockS3", .testSupport, "ObjectStorage", exclude: ["s3.py"]),
    module(.base, "ObjectStorageTests", .tests, "MockS3"),
    module(.base, "CertificatesTests", .tests, "Certificates"),
    module(.base, "TestSupport", .testSupport),
    module(.base, "EndToEndSupport", .testSupport, "TestSupport"),
]

let store: [Module] = [
    module(.store, "StoreModel", .vocabulary, "Primitives"),
    module(.store, "Raft", .pure, "Primitives"),
    module(.store, "MVCC", .pure, "Environment StoreModel"),
    module(.store, "Watching", .pure, "StoreModel"),
    module(.store, "WriteAheadLog", .library, "Environment Raft"),
    module(.store, "Storage", .library, "CLMDB Environment"),
    module(.store, "EtcdAPI", .library, "JSONModel StoreModel Wire"),
    module(
        .store, "ReplicatedStore", .library, "HostSystem MVCC Storage Watching WriteAheadLog",
        release: "-enforce-exclusivity=unchecked"),
    module(.store, "EtcdClient", .library, "EtcdAPI Transport"),
    module(
        .store, "EtcdServer", .library, "CCredentials CMalloc CYAML Certificates EtcdAPI ReplicatedStore Transport",
        release: "-enforce-exclusivity=unchecked"),
    module(.store, "RaftTests", .tests, "Raft", exclude: ["Scripts"]),
    module(.store, "StoreModelTests", .tests, "StoreModel"),
    module(.store, "MVCCTests", .tests, "MVCC SimulatedEnvironment"),
    module(.store, "WatchingTests", .tests, "Watching"),
    module(.store, "WriteAheadLogTests", .tests, "SimulatedEnvironment WriteAheadLog"),
    module(.store, "StorageTests", .tests, "SimulatedEnvironment Storage"),
    module(.store, "ReplicatedStoreTests", .tests, "ReplicatedStore SimulatedEnvironment"),
    module(.store, "EtcdAPITests", .tests, "EtcdAPI"),
    module(.store, "EtcdServerTests", .tests, "EtcdServer"),
    module(.store, "EtcdClientTests", .tests, "StoreCommands", needs: "keelson"),
    module(.store, "HostileTests", .tests, "CNGHTTP2 Wire", needs: "keelson"),
    module(
        .store, "StoreEndToEndTests", .endToEndTests, "CNGHTTP2 EndToEndSupport EtcdAPI Verification",
        needs: "keelson"),
]

let api: [Module] = [
    module(.api, "APITestSupport", .testSupport, "EtcdServer MembershipAPI"),
    module(.api, "ResourceModel", .vocabulary, "JSONModel"),
    module(.api, "KeelsonObjectModel", .pure, "ResourceModel", release: "-Osize"),
    module(.api, "KeelsonTypes", .pure, "KeelsonObjectModel", release: "-Onone"),
    module(.api, "Messages", .pure, "KeelsonObjectModel", release: "-Onone"),
    module(.api, "Objects", .pure, "KeelsonTypes", release: "-Osize"),
    module(.api, "ObjectsTests", .tests, "Generate Messages", exclude: ["Recorded"]),
    module(.api, "ServiceModel", .vocabulary, "ResourceModel"),
    module(.api, "VolumeProtocol", .vocabulary, "ClusterRecords Kinds", release: "-Osize"),
    module(.api, "ObjectHistory", .vocabulary, "Messages Objects StoreModel", release: "-Osize"),
    module(.api, "CEL", .pure, "RegularExpressions ResourceModel", release: "-Osize"),
    module(.api, "ObjectHistoryTests", .tests, "ObjectHistory"),
    module(.api, "CELTests", .tests, "CEL"),
    module(.api, "CustomResources", .pure, "Admission CEL", release: "-Osize"),
    module(.api, "CustomResourcesTests", .tests, "CustomResources", exclude: ["Recorded"]),
    module(.api, "Admission", .pure, "RegularExpressions ResourceModel"),
    module(.api, "AdmissionControl", .pure, "CEL Objects", release: "-Osize"),
    module(.api, "Authorization", .pure, "CEL Objects"),
    module(.api, "Patching", .pure, "ResourceModel"),
    module(.api, "Kinds", .pure, "Objects RegularExpressions", release: "-Osize"),
    module(.api, "ObjectCoding", .library, "ResourceModel Wire"),
    module(.api, "APIClient", .library, "HostSystem Kinds"),
    module(.api, "ClusterConnection", .library, "APIClient HTTPClient Manifests", release: "-Osize"),
    module(.api, "ClusterConnectionTests", .tests, "ClusterConnection"),
    module(
        .api, "ClusterAccess", .library, "Certificates ClusterConnection Transport VolumeProtocol",
        release: "-Osize"),
    module(.api, "ClusterAccessTests", .tests, "ClusterAccess"),
    module(.api, "Manifests", .library, "CYAML ResourceModel"),
    module(
        .api, "APIServer", .library, "APIClient AdmissionControl Authorization Certificates CustomResources HTTPClient Manifests ObjectCoding ObjectHistory Patching ServiceModel Transport VolumeProtocol"),
    module(.api, "Encryption", .library, "ClusterRecords Manifests StoreModel"),
    module(.api, "EncryptionTests", .tests, "Encryption"),
    module(.api, "ClusterRecords", .pure, "Messages", release: "-Osize"),
    module(.api, "LifecycleTests", .tests, "ClusterRecords"),
    module(.api, "ResourceModelTests", .tests, "ResourceModel"),
    module(.api, "AdmissionTests", .tests, "Admission"),
    module(.api, "AuthorizationTests", .tests, "Authorization Manifests ModelKinds"),
    module(.api, "PatchingTests", .tests, "Patching"),
    module(.api, "KindsTests", .tests, "Admission ModelKinds"),
    module(.api, "ObjectCodingTests", .tests, "Kinds ObjectCoding"),
    module(.api, "APIClientTests", .tests, "APIClient"),
    module(.api, "ManifestsTests", .tests, "Manifests"),
    module(
        .api, "APIServerTests", .tests, "EtcdServer MembershipAPI ModelKinds",
        exclude: ["Recorded", "Support/backend_server.py", "Support/extension_server.py"]),
    module(
        .api, "APIEndToEndTests", .endToEndTests, "EndToEndSupport ResourceModel",
        exclude: ["Python"], needs: "keelson"),
]

let cluster: [Module] = [
    module(.cluster, "Joining", .library, "APIClient HTTPClient VolumeProtocol", release: "-Osize"),
    module(.cluster, "ClusterPlanning", .pure, "Authorization Diagnosis Messages ServiceModel", release: "-Onone"),
    module(.cluster, "ClusterPlanningTests", .tests, "ClusterPlanning"),
    module(.cluster, "ProblemPlanning", .pure, "ClusterPlanning ClusterRecords MachineChecks ModelPlanning SyncPlanning", release: "-Onone"),
    module(.cluster, "ProblemPlanningTests", .tests, "ProblemPlanning"),
    module(
        .cluster, "HealthChecks", .library, "BackupScheduling ClusterConnection DiagnosisClient ProblemPlanning Reconciliation VolumeProtocol",
        release: "-Onone"),
    module(.cluster, "MembershipAPI", .library, "BackupHistory Joining Streaming", release: "-Onone"),
    module(.cluster, "ChildProcesses", .library, "APIClient NIOCore NIOPosix", release: "-Osize"),
    module(.cluster, "CUpgradeGuard", .c, exclude: ["guard.sh"]),
    module(
        .cluster, "ClusterHost", .library, "BackupRestore CUpgradeGuard ChildProcesses ClusterPlanning Containerd Controllers EtcdClient HealthChecks MembershipAPI ModelControllers ModelGateway NodeAgent NodeCache Sync",
        release: "-Onone"),
    module(.cluster, "ClusterHostTests", .tests, "APITestSupport ClusterHost"),
    module(.cluster, "ClusterTests", .tests, "ChildProcesses"),
]

let controllers: [Module] = [
    module(.controllers, "Planning", .pure, "Environment Kinds", release: "-Osize"),
    module(.controllers, "Reconciliation", .library, "APIClient Planning", release: "-Osize"),
    module(.controllers, "Controllers", .library, "Authorization Reconciliation ServiceModel", release: "-Osize"),
    module(.controllers, "ControllerHost", .library, "APIClient NIOCore NIOHTTP1 NIOPosix"),
    module(.controllers, "Diagnosis", .pure, "Planning", release: "-Osize"),
    module(.controllers, "DiagnosisClient", .library, "APIClient Certificates Diagnosis Messages VolumeProtocol", release: "-Onone"),
    module(.controllers, "SyncPlanning", .pure, "CustomResources Diagnosis Messages Patching", release: "-Osize"),
    module(
        .controllers, "Sync", .library, "CCredentials Certificates DiagnosisClient HTTPClient HealthPages Manifests Reconciliation SyncPlanning Transport",
        release: "-Osize"),
    module(.controllers, "SyncPlanningTests", .tests, "Manifests SyncPlanning"),
    module(.controllers, "SyncTests", .tests, "Sync"),
    module(.controllers, "DiagnosisTests", .tests, "DiagnosisClient Manifests"),
    module(.controllers, "KeelsonWebhooks", .library, "APIClient Certificates HealthPages Transport", release: "-Onone"),
    module(.controllers, "Operators", .library, "Reconciliation"),
    module(
        .controllers, "KeelsonOperator", .library, "ArgumentParser ClusterConnection ControllerHost HealthPages Operators",
        release: "-Osize"),
    module(.controllers, "KeelsonOperatorWebhooks", .library, "KeelsonOperator KeelsonWebhooks"),
    module(.controllers, "KeelsonOperatorTesting", .library, "CustomResources Operators Patching"),
    module(.controllers, "PlanningSupport", .testSupport, "Admission ModelKinds Planning"),
    module(.controllers, "PlanningTests", .tests, "HostSystem ModelPlanning PlanningSupport"),
    module(.controllers, "ReconciliationTests", .tests, "APITestSupport copier"),
    module(.controllers, "ControllersTests", .tests, "APIServer Controllers EtcdServer ModelKinds"),
    module(
        .controllers, "ControllersEndToEndTests", .endToEndTests, "EndToEndSupport KeelsonOperatorWebhooks",
        needs: "keelson copier websites KeelsonOperatorTesting"),
]

let node: [Module] = [
    module(.node, "Streaming", .library, "APIServer", release: "-Osize"),
    module(.node, "PodModel", .pure, "Kinds", release: "-Osize"),
    module(.node, "CThawScript", .c, exclude: ["thaw.sh"]),
    module(.node, "Runtimes", .library, "CThawScript HTTPClient HostNetwork MachineChecks PodModel Transport", release: "-Osize"),
    module(.node, "Containerd", .library, "Runtimes", release: "-Osize"),
    module(.node, "MachineChecks", .pure, "Objects ServiceRules", release: "-Onone"),
    module(.node, "NodeMetrics", .pure, "ResourceModel", release: "-Osize"),
    module(.node, "MachineChecksTests", .tests, "MachineChecks", exclude: ["Recorded"]),
    module(.node, "VolumeData", .library, "ClusterConnection Mounting VolumeProtocol", release: "-Osize"),
    module(.node, "Mounting", .library, "Reconciliation Runtimes", release: "-Onone"),
    module(.node, "NodeCache", .library, "Authorization Encryption Reconciliation Runtimes", release: "-Osize"),
    module(.node, "NodeCacheTests", .tests, "APITestSupport ControllerHost NodeCache"),
    module(.node, "NodeAgent", .library, "Certificates NetworkAgent NodeMetrics VolumeData", release: "-Osize"),
    module(.node, "PodModelTests", .tests, "NodeMetrics PodModel"),
    module(.node, "RuntimesTests", .tests, "Runtimes", needs: "keelson"),
    module(.node, "NodeAgentTests", .tests, "APITestSupport NodeAgent"),
    module(.node, "ContainerTests", .tests, "Containerd", exclude: ["Support/proto_peer.py"], needs: "keelson"),
    module(.node, "FieldSupportTests", .tests, "Controllers PodModel"),
    // Apart from RuntimesTests, whose leftover children confuse exit tests.
    module(.node, "OpenFilesTests", .tests, "Runtimes"),
    module(.node, "NodeEndToEndTests", .endToEndTests, "EndToEndSupport", needs: "keelson"),
]

let network: [Module] = [
    module(.network, "NameService", .pure, "ServiceModel", release: "-Osize"),
    module(.network, "NameServer", .library, "HostSystem NIOCore NIOPosix NameService"),
    module(.network, "ServiceProxy", .library, "NIOCore NIOPosix ServiceModel"),
    module(.network, "ServiceRules", .pure, "ServiceModel", release: "-Osize"),
    module(.network, "HostNetwork", .library, "HostSystem ServiceRules", release: "-Osize"),
    module(.network, "NetworkAgentTests", .tests, "NetworkAgent"),
    module(.network, "ServiceRulesTests", .tests, "ServiceRules"),
    module(.network, "GatewayModel", .pure, "JSONModel RegularExpressions", release: "-enforce-exclusivity=unchecked"),
    module(
        .network, "Gateway", .library, "CCredentials GatewayModel HostSystem ResourceModel Transport",
        release: "-enforce-exclusivity=unchecked"),
    module(
        .network, "NetworkAgent", .library, "Gateway HostNetwork NameServer Reconciliation ServiceProxy",
        release: "-Osize"),
    module(.network, "GatewayModelTests", .tests, "GatewayModel"),
    module(.network, "GatewayTests", .tests, "Gateway"),
    module(.network, "NameServiceTests", .tests, "NameService"),
    module(.network, "ServiceProxyTests", .tests, "ServiceProxy"),
    module(.network, "NameServerTests", .tests, "NameServer"),
]

let backup: [Module] = [
    module(.backup, "BackupPlan", .pure, "Kinds Messages StoreModel VolumeProtocol", release: "-Osize"),
    module(.backup, "EtcdFormats", .library, "EtcdClient EtcdServer"),
    module(.backup, "BackupArchive", .library, "BackupPlan CZstd Encryption MVCC ObjectCoding ObjectStorage Storage"),
    module(.backup, "BackupCatalog", .library, "BackupArchive EtcdFormats", release: "-Osize"),
    module(.backup, "BackupScheduling", .library, "BackupCatalog ObjectHistory"),
    module(.backup, "BackupVolumes", .library, "BackupScheduling VolumeData", release: "-Osize"),
    module(.backup, "BackupHistory", .library, "APIServer", release: "-Osize"),
    module(.backup, "BackupRecorder", .library, "BackupHistory BackupVolumes ClusterAccess HealthPages", release: "-Osize"),
    module(.backup, "BackupRestore", .library, "BackupRecorder ServiceModel"),
    module(.backup, "VolumeBackupsTests", .tests, "BackupVolumes"),
    module(.backup, "BackupsTests", .tests, "Admission BackupRestore MockS3 SimulatedEnvironment", needs: "keelson"),
    module(
        .backup, "BackupEndToEndTests", .endToEndTests, "EndToEndSupport MockS3 ResourceModel",
        exclude: ["Python"], needs: "keelson"),
]

let models: [Module] = [
    module(.models, "CPythonServer", .c, exclude: ["keelson_serve", "pyproject.toml"]),
    module(.models, "ModelTypes", .pure, "Objects", release: "-Onone"),
    module(.models, "CRuntimeScripts", .c, exclude: ["install_packages.py", "llama-gpu.sh", "llama-server.sh", "read_parquet.py"]),
    module(.models, "RuntimeScripts", .vocabulary, "CRuntimeScripts", release: "-Onone"),
    module(.models, "ModelKinds", .pure, "Kinds ModelTypes RuntimeScripts", release: "-Osize"),
    module(.models, "ModelRouting", .pure, "GatewayModel ModelTypes", release: "-enforce-exclusivity=unchecked"),
    module(.models, "ModelPlanning", .pure, "Diagnosis ModelKinds ModelRouting", release: "-Osize"),
    module(.models, "ModelSources", .pure, "ModelKinds ModelRouting PodModel", release: "-Osize"),
    module(
        .models, "ModelStorage", .library, "Certificates ModelSources NetworkAgent ObjectStorage Runtimes VolumeProtocol",
        release: "-Osize"),
    module(
        .models, "ModelGateway", .library, "HTTPClient ModelPlanning NetworkAgent",
        release: "-enforce-exclusivity=unchecked"),
    module(.models, "KServe", .pure, "ModelPlanning", release: "-Onone"),
    module(.models, "ModelControllers", .library, "CPythonServer KServe ModelStorage", release: "-Onone"),
    module(
        .models, "StockServing", .pure, "Admission AdmissionControl Authorization ModelPlanning ModelSources",
        release: "-Onone"),
    module(
        .models, "ModelContainers", .library, "ClusterConnection ModelControllers ModelGateway StockServing KeelsonWebhooks",
        release: "-Onone"),
    module(.models, "ModelClient", .library, "Manifests ModelPlanning ModelStorage", release: "-Onone"),
    module(.models, "StockServingTests", .tests, "ModelContainers PlanningSupport"),
    module(.models, "ModelControllersTests", .tests, "ModelControllers"),
    module(.models, "ModelRoutingTests", .tests, "ModelRouting"),
    module(.models, "ModelPlanningTests", .tests, "KServe PlanningSupport"),
    module(.models, "ModelSourcesTests", .tests, "ModelClient"),
    module(.models, "ModelStorageTests", .tests, "ModelStorage", exclude: ["Support/server.py"]),
    module(.models, "ModelsEndToEndTests", .endToEndTests, "EndToEndSupport", needs: "keelson"),
]

let dashboard: [Module] = [
    module(.dashboard, "CDashboardPage", .c, exclude: ["Page", "tsconfig.json"]),
    module(
        .dashboard, "DashboardServer", .library, "CDashboardPage ClusterConnection NIOCore NIOHTTP1 NIOPosix",
        release: "-Onone"),
]

let cli: [Module] = [
    module(.cli, "CBuildInfo", .c),
    module(.cli, "Server", .library, "CBuildInfo ClusterHost CommandSupport ModelContainers StoreCommands SystemdUnits", release: "-Onone"),
    module(.cli, "keelson", .executable, "Commands Server", release: "-Onone"),
    module(.cli, "SystemdUnits", .library, "HostNetwork", release: "-Onone"),
    module(.cli, "Printing", .pure, "ResourceModel"),
    module(.cli, "Describing", .pure, "Objects", release: "-Onone"),
    module(
        .cli, "StoreCommands", .library, "ArgumentParser BackupRestore ModelKinds VolumeData",
        release: "-Onone"),
    module(.cli, "Commands", .library, "BackupCommands ClusterCommands Kubectl ModelCommands", release: "-Onone"),
    module(
        .cli, "CommandSupport", .library, "ArgumentParser ClusterAccess Describing DiagnosisClient ObjectHistory Printing ProblemPlanning Sync",
        release: "-Onone"),
    module(.cli, "BackupSource", .library, "CommandSupport StoreCommands", release: "-Onone"),
    module(.cli, "Kubectl", .library, "BackupSource", release: "-Onone"),
    module(.cli, "ModelCommands", .library, "CommandSupport KServe ModelClient StockServing", release: "-Onone"),
    module(.cli, "BackupCommands", .library, "BackupSource", release: "-Onone"),
    module(.cli, "ClusterCommands", .library, "BackupSource Containerd DashboardServer HealthChecks SystemdUnits", release: "-Onone"),
    module(.cli, "CommandsTests", .tests, "Commands Server"),
    module(
        .cli, "EndToEndTests", .endToEndTests, "EndToEndSupport ResourceModel",
        exclude: ["Kubectl/Keelson", "Kubectl/Transcripts", "Python", "Released/495e27a", "Released/959ea89", "Released/a6afa5f", "Released/7364003", "Released/5a81f3e4", "Released/cbfe913c", "Released/4a1a3ae6", "Released/99854a74"], needs: "keelson"),
]

let tools: [Module] = [
    module(.tools, "simulate", .executable, "ArgumentParser Simulator"),
    module(.tools, "Generate", .executable, "ClusterPlanning ModelKinds"),
    module(.tools, "CVirtualHost", .c),
    module(.tools, "ClusterSimulator", .executable, "CVirtualHost Commands Server"),
    module(.tools, "Paxos", .pure, "Primitives"),
    module(.tools, "PaxosTests", .tests, "Paxos", exclude: ["Traces"]),
    module(
        .tools, "Benchmarks", .executable, "ArgumentParser ReplicatedStore",
        exclude: ["API", "Backup", "Containers", "Dashboard", "Etcd", "Headline", "Models", "Operator", "Scale", "Sync"]),
    module(.tools, "nodesim", .executable, "ArgumentParser Certificates Joining NodeAgent NodeCache"),
    module(.tools, "history", .executable, "EtcdClient Verification"),
    module(.tools, "Verification", .pure, "StoreModel"),
    module(.tools, "SimulatedEnvironment", .library, "Environment"),
    module(.tools, "Simulator", .library, "Paxos ReplicatedStore SimulatedEnvironment Verification"),
    // The example controller sees only what is public.
    module(.tools, "copier", .executable, "ControllerHost Reconciliation", packageAccess: false),
    module(.tools, "websites", .executable, "KeelsonOperator", exclude: ["rbac.yaml"], packageAccess: false),
    module(.tools, "OperatorTests", .tests, "KeelsonOperatorTesting websites"),
    module(.tools, "VerificationTests", .tests, "Verification"),
    module(.tools, "SimulatedEnvironmentTests", .tests, "SimulatedEnvironment"),
    module(.tools, "SimulatorTests", .tests, "Simulator"),
    module(.tools, "BenchmarkTests", .tests, "Benchmarks"),
    module(.tools, "fuzz", .executable, "EtcdAPI Gateway Kinds Manifests NameService ObjectCoding"),
    module(.tools, "FuzzTests", .tests, "fuzz"),
    module(
        .tools, "SweepTests", .tests, "APIServer Containerd Controllers Describing EndToEndSupport KServe ModelGateway PlanningSupport",
        exclude: ["live.py", "samples.yaml"]),
    module(.tools, "AgreementTests", .tests, "AdmissionControl Describing Planning PodModel"),
    module(.tools, "TidyTests", .tests),
    module(.tools, "HistoryTests", .tests, "history"),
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
///   - imports: The modules that it imports, apart from the toolchain's and those that these import.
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
    var settings: [SwiftSetting] = [
        .swiftLanguageMode(.v6), .treatAllWarnings(as: .error),
        .enableUpcomingFeature("ExistentialAny"),
    ]
    if !isTest {
        settings += [.strictMemorySafety(), .enableUpcomingFeature("InternalImportsByDefault")]
    }
    #if compiler(<6.3)
    // The cross-compiler has other warnings than the one that CI holds the sources to.
    settings.append(.treatAllWarnings(as: .warning))
    #endif
    let isOptimised: Bool = optimisedInDevelopment.contains(name) || !(isTest || isDevelopment)
    let level: String? = isOptimised ? release : "-Onone"
    // The development build keeps the check of exclusive access.
    if let level, !isDevelopment || level.hasPrefix("-O") {
        // Without optimisation, a second job would check the module's types again.
        let flags: [String] = level == "-Onone" ? [level, "-no-emit-module-separately-wmo"] : [level]
        settings.append(.unsafeFlags(flags, .when(configuration: .release)))
    }
    if isDevelopment { settings.append(.unsafeFlags(["-enable-testing"] + withoutVerifiers)) }
    // The simulators' planted bugs and fault points.
    if hasPlantedBugs { settings.append(.define("SIMULATION")) }
    if isPlain, isTest { settings.append(.define("SWIFT_TEST")) }
    if name == "TidyTests" { settings.append(.unsafeFlags(["-O"], .when(configuration: .debug))) }
    let isFuzzed: Bool = fuzzed.contains(name)
    if isFuzzed { settings.append(.unsafeFlags(["-sanitize=fuzzer", "-O", "-assert-config", "Debug"])) }
    if name == covered {
        settings.append(.unsafeFlags(["-profile-generate", "-profile-coverage-mapping", "-Xllvm", "-runtime-counter-relocation"]))
    }
    let commit: CSetting = .define(
        "KEELSON_COMMIT", to: "\"\(Context.environment["KEELSON_COMMIT"] ?? "unknown")\"")
    let target: Target =
        switch kind {
        case .pure, .vocabulary, .library, .testSupport:
            .target(
                name: name, path: path, exclude: exclude,
                packageAccess: packageAccess, swiftSettings: settings)
        case .executable:
            .executableTarget(
                name: name, path: path, exclude: exclude,
                packageAccess: packageAccess, swiftSettings: settings,
                linkerSettings: isFuzzed
                    ? [.unsafeFlags(["-sanitize=fuzzer", "-Xlinker", "--export-dynamic"])]
                    : name == "ClusterSimulator" ? sharedRuntime
                    : isDevelopment && name == "keelson" ? [.unsafeFlags(staticRuntime + (covered == nil ? [] : ["-profile-generate"]))] : [])
        case .system: .systemLibrary(name: name, path: path, pkgConfig: pkgConfig)
        case .c, .testC:
            .target(
                name: name, path: path, exclude: exclude,
                cSettings: [.unsafeFlags(["-O2"])] + (name == "CBuildInfo" ? [commit, .define("KEELSON_DEVELOPMENT", to: isDevelopment ? "1" : "0")] : []),
                linkerSettings: name == "CRE2" ? [.linkedLibrary(re2)] : [])
        case .tests, .endToEndTests:
            .testTarget(
                name: name, path: path, exclude: exclude,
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
/// a subject in lower case (with its tests), or `tests` (all but the benchmarks').
/// Without the variable, all modules but the tests that `swift test` leaves out.
func selected(from modules: [Module]) -> [Module] {
    guard let only = Context.environment["KEELSON_ONLY"], !only.isEmpty else {
        return modules.filter { !isPlain || !isolatedTests.contains($0.name) }
    }
    let roots: [String] = only.split(separator: " ").flatMap { word -> [String] in
        let named: [Module] = modules.filter {
            let isOfSubject: Bool = $0.kind != .endToEndTests || $0.subject == .cli
            return $0.name == word || (isOfSubject && $0.subject.rawValue.lowercased() == word)
                || (word == "tests" && $0.kind.hasTests && $0.name != "BenchmarkTests")
        }
        guard !named.isEmpty else { fatalError("KEELSON_ONLY: no module or subject \(word)") }
        // `make test` names the programs itself.
        return named.map(\.name) + (word == "tests" ? [] : named.flatMap(\.needs))
    }
    let names: Set<String> = reachable(from: roots, in: modules)
    return modules.filter { names.contains($0.name) }
}

/// These names, with their dependencies and theirs.
func reachable(from roots: [String], in modules: [Module]) -> Set<String> {
    var pending: [String] = roots
    var names: Set<String> = []
    while let name = pending.popLast() {
        guard names.insert(name).inserted else { continue }
        pending += modules.first { $0.name == name }?.dependencies ?? []
    }
    return names
}

let modules: [Module] = selected(
    from: [base, store, api, cluster, controllers, node, network, backup, models, dashboard, cli, tools]
        .flatMap { $0 })

// The package manager rebuilds a module only when one of the dependencies that it names has changed.
for module in modules {
    module.target.dependencies = reachable(from: module.dependencies, in: modules).sorted().map(dependency)
}

/// For controllers of one's own: docs/reference/PLANNERS.md.
let library: [String] = [
    "ResourceModel", "Objects", "Environment", "Planning", "APIClient", "Reconciliation",
    "ControllerHost",
].filter { name in modules.contains { $0.name == name } }

/// docs/guides/OPERATORS.md.
let operatorLibraries: [Product] = ["KeelsonOperator", "KeelsonOperatorTesting", "KeelsonOperatorWebhooks"]
    .filter { name in modules.contains { $0.name == name } }
    .map { .library(name: $0, targets: [$0]) }

let package: Package = Package(
    name: "keelson",
    // The programs are implicit products. Listed here, all their modules would enter the graph of a package
    // that depends on this one, which could then use none of those names for its own targets.
    products: (library.isEmpty ? [] : [.library(name: "KeelsonControllers", targets: library)]) + operatorLibraries,
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
    ],
    targets: modules.map(\.target)
)
