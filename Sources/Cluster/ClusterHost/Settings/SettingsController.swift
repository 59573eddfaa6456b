internal import APIClient
internal import APIServer
internal import Authorization
internal import ClusterPlanning
internal import ClusterRecords
internal import Containerd
internal import Encryption
internal import HostSystem
internal import Kinds
internal import Logging
internal import Objects
internal import Planning
internal import ResourceModel
internal import ServiceModel
internal import StoreModel
internal import Synchronization

/// Seeds ClusterSettings from a server's flags, and tells the server what is in force.
final class SettingsController: Sendable {
    private struct State {
        var seed: ServerSeed
        var stored: ClusterSettings
        var servers: Set<String>
        /// The UID of the object that has the seed as it is now.
        var seededUID: String?
        /// The last content of `--authentication-config`.
        var lastRead: JSON?
        /// Kept, since its expressions take time to compile.
        var authentication: AuthenticationConfiguration
        var exemptIssuers: Set<String> = []
        var hasNetwork: Bool = false

        /// This server's own flags are in force before the store has taken them.
        var current: ClusterSettings {
            seededUID == stored.uid ? stored : seed.applied(to: stored, servers: servers)
        }
    }

    private static let path: String = KindDefinition.clusterSettings.singletonPath
    private static let namespacePath: String = "/api/v1/namespaces/" + PodRouting.namespace

    private let state: Mutex<State>
    private let store: any KeyValueClient
    private let reread: (@Sendable () throws -> AuthenticationConfiguration)?
    /// Exists while pod traffic is encrypted, so that it is noticed when a restore ends that.
    private let wireGuardMarker: String
    private let isNewCluster: Bool
    private let wakeups = Wakeups()
    private let log: Logger

    /// Starts with what the local member has, so that no request is served under other identity providers.
    init(_ settings: ServerSettings, name: String, store: any KeyValueClient, log: Logger)
        async throws
    {
        var seed = ServerSeed(server: name)
        seed.flags.authentication = settings.api.authentication.document
        if case let names = settings.security.encryption.keyNames, !names.isEmpty {
            seed.flags.encryptionKeys = names
        }
        seed.flags.registryMirrors = RegistryMirrors.json(
            settings.machine.runtime.containerd.registries.mirrors)
        if !settings.disabledParts.isEmpty { seed.flags.disable = settings.disabledParts }
        let stored: JSON? = try await store.records(KindDefinition.clusterSettings.singletonKey)[""]
        let servers: Set<String> = try await Self.servers(in: store)
        state = Mutex(
            State(
                seed: seed, stored: ClusterSettings(stored ?? .emptyObject), servers: servers,
                authentication: settings.api.authentication))
        reread = settings.api.rereadAuthentication
        wireGuardMarker = settings.api.dataDirectory + "/uses-wireguard"
        isNewCluster = settings.isNewCluster
        self.store = store
        self.log = log
    }

    var registryMirrors: JSON { state.withLock { $0.current.spec.registryMirrors } ?? .emptyObject }
    var unmet: [String] { state.withLock { $0.hasNetwork ? $0.seed.unmet($0.current.spec) : [] } }

    func isDisabled(_ part: BuiltInPart) -> Bool {
        PublishedSettings(spec: state.withLock { $0.current.spec.json }).disabled.contains(part)
    }

    /// The identity providers that are in force.
    func authentication() throws -> AuthenticationConfiguration {
        let (settings, known, knownExempt) = state.withLock {
            ($0.current, $0.authentication, $0.exemptIssuers)
        }
        let document: JSON? = settings.spec.authentication
        let exempt: Set<String> = settings.issuersWithOwnAlgorithms
        guard document != known.document || exempt != knownExempt else { return known }
        let found: AuthenticationConfiguration =
            try document.map { try AuthenticationConfiguration(settings: $0, exempt: exempt) }
            ?? AuthenticationConfiguration()
        state.withLock { ($0.authentication, $0.exemptIssuers) = (found, exempt) }
        return found
    }

    /// The same, after a look at `--authentication-config`. A change of that file counts as one of a flag.
    func rereadAuthentication() throws -> AuthenticationConfiguration {
        guard let document = try reread?().document else { return try authentication() }
        state.withLock { state in
            // Two reads must agree: the start of a file that is being written may be valid.
            guard exchange(&state.lastRead, with: document) == document,
                state.seed.flags.authentication != document
            else { return }
            state.seed.flags.authentication = document
            state.seededUID = nil
            wakeups.send()
        }
        return try authentication()
    }

    /// Runs until the task is cancelled.
    func run(_ transport: LocalTransport) async {
        let network: ClusterNetwork = transport.server.network
        state.withLock {
            $0.hasNetwork = true
            guard network.mode == .pod else { return }
            $0.seed.flags.network.clusterCIDR = "\(network.pods)"
            $0.seed.flags.network.serviceCIDR = "\(network.services)"
            $0.seed.flags.network.nodeCIDRMaskSize = network.nodePrefixBits
        }
        let client = ObjectClient(transport, manager: "keelson-server")
        await ObjectFollower(client, wakeups: wakeups, log: log).run(watching: [
            KindDefinition.clusterSettings.collectionPath + "?",
            "/api/v1/namespaces?fieldSelector=metadata.name%3D\(PodRouting.namespace)&",
        ]) {
            try await self.reconcile(client)
            return nil
        }
    }

    private func noteRouting(_ routing: String) throws {
        let wasEncrypted: Bool = HostFiles.status(wireGuardMarker) != nil
        guard wasEncrypted != (routing == PodRouting.wireguard.rawValue) else { return }
        guard wasEncrypted else { return try HostFiles.replaceDurably(wireGuardMarker, with: []) }
        log.warning(
            "pod traffic is no longer encrypted",
            metadata: [
                "hint":
                    "if a restore has switched WireGuard off, run: \(PodRouting.wireguard.command)"
            ])
        try HostFiles.remove(wireGuardMarker)
    }

    /// Removes the built-in StorageClass or creates it again. Its volumes are not affected.
    private func setStorageClass(isWanted: Bool, _ client: ObjectClient) async throws {
        let path: String = KindDefinition.storageClass.collectionPath
        let classes: [StorageClass] =
            (try await client.call(APIRequest("GET", path))["items"].arrayValue ?? []).map {
                StorageClass($0)
            }
        let own = StorageClass(
            LocalStorage.storageClass(isDefault: !classes.contains(where: \.isDefault)))
        let present: StorageClass? = classes.first { $0.name == own.name }
        if isWanted, present == nil {
            try await client.put(own.json, at: path, method: "POST")
        } else if !isWanted, present?.provisioner == own.provisioner {
            _ = try await client.call(APIRequest("DELETE", path + "/" + own.name))
        }
    }

    private static func servers(in store: any KeyValueClient) async throws -> Set<String> {
        Set(try await store.records(.servers).values.map(\.title))
    }

    /// Writes the spec, the annotation and the status in this order, so that a repetition finishes the job.
    private func reconcile(_ client: ObjectClient) async throws {
        // The namespace is read first. A server with outdated settings then fails to write it.
        let readNamespace: JSON = try await client.call(APIRequest("GET", Self.namespacePath))
        var namespace = CoreV1.Namespace(readNamespace)
        let found: JSON? = try await client.find(Self.path)
        // A deleted object comes back with its edits.
        let stored: ClusterSettings =
            found.map { ClusterSettings($0) } ?? state.withLock { $0.stored }
        if found == nil, !stored.uid.isEmpty {
            log.warning("ClusterSettings were deleted, and are created again as they were")
        }
        let servers: Set<String> = try await Self.servers(in: store)
        let (seed, seeded): (ServerSeed, ClusterSettings) = state.withLock {
            $0.stored = stored
            $0.servers = servers
            return ($0.seed, $0.current)
        }
        // A later release may have set a value that this one does not know.
        let annotated: PodRouting? = PodRouting(namespace: namespace.json)
        var wanted: ClusterSettings = seeded
        if let annotated {
            wanted.spec.podRouting = stored.podRouting(annotated: annotated.rawValue)
        }
        var written: ClusterSettings = stored
        if found == nil {
            written = .with { $0.metadata.name = ClusterKinds.objectName }
            // An existing cluster never listens on more addresses after an upgrade.
            if isNewCluster, stored.uid.isEmpty, !wanted.spec.network.isAbsent {
                wanted.spec.loadBalancer.addresses = ["0.0.0.0/0", "::/0"]
            }
            written.spec = wanted.spec
            written = ClusterSettings(
                try await client.put(
                    written.json, at: KindDefinition.clusterSettings.collectionPath, method: "POST")
            )
        } else if wanted.spec.json != stored.spec.json {
            written.spec = wanted.spec
            written = ClusterSettings(try await client.put(written.json, at: Self.path))
        }
        if let annotated {
            wanted.status.podRouting = wanted.spec.podRouting
            if annotated.rawValue != wanted.spec.podRouting {
                namespace.metadata.annotations[PodRouting.annotation] = wanted.spec.podRouting
            }
        }
        let (before, published) = (
            PublishedSettings(namespace: readNamespace), PublishedSettings(spec: written.spec.json)
        )
        if published != before {
            namespace.metadata.annotations[PublishedSettings.annotation] = published.text
        }
        if before.disabled.union(published.disabled).contains(.localStorage) {
            try await setStorageClass(isWanted: !published.disabled.contains(.localStorage), client)
        }
        if namespace.json != readNamespace {
            try await client.put(namespace.json, at: Self.namespacePath)
        }
        if wanted.status.json != written.status.json {
            written.status = wanted.status
            written = ClusterSettings(try await client.put(written.json, at: Self.path + "/status"))
        }
        try noteRouting(written.spec.podRouting)
        state.withLock { [written] in
            $0.stored = written
            if $0.seed.flags.json == seed.flags.json { $0.seededUID = written.uid }
        }
    }
}
