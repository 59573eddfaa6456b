internal import APIClient
internal import Environment
internal import HostNetwork
internal import HostSystem
internal import Kinds
internal import Logging
internal import NodeMetrics
internal import Objects
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes
internal import ServiceModel

/// Registers the node and keeps it alive in the eyes of the cluster: a Lease that is renewed,
/// and a status that says what the machine has and can do.
struct NodeHeart {
    /// A failed attempt is repeated after this time.
    private static let retryMilliseconds: Int64 = 1_000
    /// A node that was ready stays so while its engine starts, or all its pods would leave their Services.
    private static let engineStartSeconds: Int64 = 15
    private static let deleted = APIFailure(
        410, .unknown, "the Node has been deleted; restart Keelson on this machine to register it again")

    let settings: NodeSettings
    let client: ObjectClient
    let runtime: any ContainerRuntime
    let clockwork: Clockwork
    let log: Logger
    var pressure: NodePressure?
    var isShuttingDown: @Sendable () async -> Bool = { false }
    /// Gets the Node as the cluster has it, at each beat.
    var noteNode: @Sendable (JSON) -> Void = { _ in }
    var deviceResources: @Sendable () async -> Set<String> = { [] }

    /// Beats until the task is cancelled.
    func run(taking usage: UsageReporter.Outbox) async {
        var lease: NodeLease = NodeLease(node: settings.name, client: client, clockwork: clockwork)
        var isFirst: Bool = true
        let engineDue: MonotonicInstant = clockwork.monotonic().adding(seconds: Self.engineStartSeconds)
        var hasEngineWorked: Bool = false
        while !Task.isCancelled {
            do throws(APIFailure) {
                let runtime = await runtimeStatus()
                if runtime.problem == nil { hasEngineWorked = true }
                let awaitsEngine: Bool = await !isShuttingDown() && !hasEngineWorked && clockwork.monotonic() < engineDue
                try await lease.renew(usage: usage.take()) { [isFirst] (known) async throws(APIFailure) in
                    try await register(runtime, known: known, isFirst: isFirst, awaitsEngine: awaitsEngine)
                }
                isFirst = false
                await clockwork.pause(
                    milliseconds: runtime.problem == nil
                        ? NodeLease.periodMilliseconds : Self.retryMilliseconds / 2)
            } catch where error.reason == .conflict {
                // Controllers write to a new Node too: its subnet, its taints.
                await clockwork.pause(milliseconds: 10)
            } catch {
                if !Task.isCancelled {
                    log.warning(
                        "failed to update node status", metadata: ["reason": "\(error.message)"])
                }
                await clockwork.pause(milliseconds: error == Self.deleted ? NodeLease.periodMilliseconds : Self.retryMilliseconds)
            }
        }
    }

    /// Says at once that the node takes no more pods.
    func announceShutdown() async {
        // The next beat says it too.
        _ = try? await register(runtimeStatus(), known: nil)
    }

    private func runtimeStatus() async -> RuntimeStatus {
        var status: RuntimeStatus = await runtime.status()
        if await isShuttingDown() { status.problem = "node is shutting down" }
        guard status.problem == nil else { return status }
        do throws(RuntimeFailure) {
            let began: ContinuousClock.Instant = .now
            try await runtime.limitPods(to: NodeResources(settings).podLimits)
            settings.meter.note {
                $0.observe(.cgroupManager, ["operation_type": "update"], began.duration(to: .now))
            }
        } catch {
            // The runtime's status tells of an engine that stays away.
            if case .unavailable = error { return status }
            status.problem = "cannot set up the cgroups of pods: \(error)"
        }
        return status
    }

    private var address: ObjectClient.Address {
        ObjectClient.Address(.node, name: settings.name)
    }

    /// Makes the Node where there is none, and sets its status where it is not what it should be.
    private func register(_ runtime: RuntimeStatus, known: JSON?, isFirst: Bool = false, awaitsEngine: Bool = false) async throws(APIFailure) -> JSON {
        var node: JSON
        do throws(APIFailure) {
            if let known { node = known } else { node = try await client.get(address) }
        } catch where error.reason == .notFound {
            // A Node that returned by itself would have lost its cordon and its taints. Its Lease
            // outlives a deletion, but not a restore to a time before the machine joined.
            if !isFirst, try await hasLease() { throw Self.deleted }
            node = try await client.create(newNode, at: ObjectClient.Address(.node))
        }
        noteNode(node)
        var patch: JSON = .emptyObject
        // The ports come before the node is ready, and so before a Service can take one.
        for case let (name, value?) in [(ReservedPorts.annotation, listeningPorts()?.annotation), (WireGuardKey.annotation, await wireGuardKey())]
        where Resource(node).annotation(name) != value {
            patch["metadata"]["annotations"][name] = .string(value)
        }
        if isFirst {
            for (name, value) in wantedLabels.sorted(by: <) where Resource(node).labels[name] != .string(value) {
                patch["metadata"]["labels"][name] = .string(value)
            }
            warnOfMissingTaints(of: node)
        }
        if patch != .emptyObject { node = try await client.patch(address, patch) }
        if awaitsEngine, Node(node).isReady { return node }
        var status = status(of: node, runtime, await pressure?.signals ?? [])
        if runtime.problem == nil, let images = await largestImages(), images.map(\.json) != NodeStatus(status).images.map(\.json) {
            status[as: NodeStatus.self].images = images
        }
        // An extended resource that an administrator has put into the capacity is allocatable in full.
        let devices: Set<String> = await deviceResources()
        for name in ["capacity", "allocatable"].flatMap({ status[$0].objectValue?.members ?? [] }).map(\.name)
        where name.contains("/") && !devices.contains(name) {
            status["allocatable"][name] = status["capacity"][name]
        }
        guard !BuiltInKinds.isStored(status, in: node) else { return node }
        node["status"] = status
        var statusAddress = address
        statusAddress.subresource = "status"
        return try await client.update(node, at: statusAddress)
    }

    /// With the kubelet's limits. Nil if the runtime is slow, which must not delay the heartbeat.
    private func largestImages() async -> [CoreV1.ContainerImage]? {
        let all: [ImageRecord]? = try? await runtime.images?.allImages(timeout: .seconds(2))
        return all?.sorted { ($0.sizeBytes, $0.id) > ($1.sizeBytes, $1.id) }.prefix(50).map { image in
            CoreV1.ContainerImage.with {
                $0.names = Array((image.digests.sorted() + image.tags.sorted()).prefix(5))
                $0.sizeBytes = Int(image.sizeBytes)
            }
        }
    }

    private func hasLease() async throws(APIFailure) -> Bool {
        do throws(APIFailure) {
            _ = try await client.get(
                ObjectClient.Address(.leaseResource, namespace: NodeLifecyclePlanner.leaseNamespace, name: settings.name))
            return true
        } catch where error.reason == .notFound {
            return false
        }
    }

    /// Set at each start. The kubelet still sets the two beta labels, and older charts select by them.
    private var wantedLabels: [String: String] {
        let beta: [String: String] = ["beta.kubernetes.io/os": "linux", "beta.kubernetes.io/arch": settings.architecture]
        return beta.merging(settings.registration.labels, uniquingKeysWith: { $1 })
    }

    private var newNode: JSON {
        var node: JSON = ["apiVersion": "v1", "kind": "Node", "metadata": ["name": .string(settings.name)]]
        let own: [String: String] = [
            "kubernetes.io/hostname": settings.name, "kubernetes.io/os": "linux", "kubernetes.io/arch": settings.architecture,
        ]
        for (name, value) in own.merging(wantedLabels, uniquingKeysWith: { $1 }).sorted(by: <) {
            node["metadata"]["labels"][name] = .string(value)
        }
        if !settings.registration.taints.isEmpty { node["spec"]["taints"] = .array(settings.registration.taints) }
        return node
    }

    private func warnOfMissingTaints(of node: JSON) {
        let present: [JSON] = node["spec"]["taints"].arrayValue ?? []
        for taint in settings.registration.taints
        where !present.contains(where: { other in ["key", "value", "effect"].allSatisfy { other[$0] == taint[$0] } }) {
            log.warning(
                "--node-taint holds only for a new Node; use: kubectl taint node \(settings.name)",
                metadata: ["key": "\(taint["key"].stringValue ?? "")"])
        }
    }

    /// Published beforehand, so that all nodes can turn encryption on at the same instant.
    private func wireGuardKey() async -> String? {
        guard settings.servesLoadBalancers else { return nil }
        let host = PodNetworkHost(nodeDirectory: settings.dataFolder)
        // The pod network reports a missing key once it needs one.
        return try? await runBlocking { try host.wireGuardKey()?.text }
    }

    private func listeningPorts() -> ReservedPorts? {
        guard settings.servesLoadBalancers, let own = IPv4Address(settings.address) else {
            return nil
        }
        var ports: ReservedPorts = ReservedPorts(tunnelsOnLink: true)
        for table in ["tcp", "tcp6", "udp", "udp6"] {
            for line in (HostFiles.text("/proc/net/" + table) ?? "").utf8.split(separator: 0x0A) {
                ports.add(socket: Substring(line), table.hasPrefix("tcp") ? .tcp : .udp, at: own)
            }
        }
        return ports
    }

    private func status(
        of node: JSON, _ runtime: RuntimeStatus, _ pressed: Set<Eviction.Signal>
    ) -> JSON {
        var status = node["status"] ?? .emptyObject
        let resources: NodeResources = NodeResources(settings)
        for (list, amounts) in [("capacity", resources.capacity), ("allocatable", resources.allocatable)] {
            let extended = (status[list].objectValue?.members ?? []).filter { $0.name.contains("/") }
            status[list] = extended.reduce(into: amounts) { $0[$1.name] = $1.value }
        }
        status["runtimeHandlers"] =
            runtime.handlers.isEmpty ? nil : .array(runtime.handlers.map { handler(named: $0, of: runtime).json })
        status[as: NodeStatus.self].features =
            runtime.supportsGroupsPolicy ? .with { $0.supplementalGroupsPolicy = true } : nil
        // Tools compare the release with the server's. Keelson knows its own nodes by the suffix.
        let version: String = "v1.\(KubernetesRelease.newest.minor).0+\(settings.version)-keelson"
        let addresses: [(JSON, String?)] = [
            ("InternalIP", settings.address), ("ExternalIP", settings.registration.externalAddress), ("Hostname", settings.name),
        ]
        status["addresses"] = .array(addresses.compactMap { type, text in text.map { ["type": type, "address": .string($0)] } })
        status["daemonEndpoints"] = ["kubeletEndpoint": ["Port": .integer(Int64(settings.kubeletPort()))]]
        let info: [(String, String)] = [
            ("architecture", settings.architecture), ("bootID", settings.bootID),
            ("containerRuntimeVersion", "\(runtime.name)://\(runtime.version ?? settings.version)"),
            ("kernelVersion", settings.kernelVersion),
            ("kubeProxyVersion", version),
            ("kubeletVersion", version), ("machineID", settings.machineID),
            ("operatingSystem", "linux"), ("osImage", settings.osImage),
            ("systemUUID", settings.machineID),
        ]
        status["nodeInfo"] = info.reduce(into: .emptyObject) { $0[$1.0] = .string($1.1) }
        var conditions = Conditions(of: ["status": status])
        set(
            "Ready", runtime.problem == nil, runtime.problem == nil ? "KeelsonReady" : "RuntimeNotReady",
            runtime.problem ?? "the node agent is ready", in: &conditions)
        for feature in runtime.features {
            set(
                feature.name, feature.isAvailable, feature.isAvailable ? "Available" : "Missing",
                feature.message, in: &conditions)
        }
        for signal in Eviction.Signal.allCases {
            let isLow = pressed.contains(signal)
            set(
                signal.condition, isLow, "KeelsonHas\(isLow ? "" : "No")\(signal.condition)",
                "the node \(isLow ? "is low on" : "has enough") \(signal.resource)", in: &conditions)
        }
        status["conditions"] = conditions.json
        return status
    }

    private func handler(named name: String, of runtime: RuntimeStatus) -> CoreV1.NodeRuntimeHandler {
        var handler: CoreV1.NodeRuntimeHandler = .with { $0.name = name }
        handler.features = runtime.handlerFeatures[name].map { given in
            .with {
                $0.recursiveReadOnlyMounts = given.recursiveReadOnlyMounts
                $0.userNamespaces = given.userNamespaces
            }
        }
        return handler
    }

    private func set(
        _ type: String, _ value: Bool, _ reason: String, _ message: String,
        in conditions: inout Conditions
    ) {
        let word: JSON = value ? "True" : "False"
        if conditions[type]["status"] == word, conditions[type]["message"].stringValue == message {
            return
        }
        let now = clockwork.wall().json
        let condition: JSON = [
            "type": .string(type), "status": word, "reason": .string(reason),
            "message": .string(message), "lastHeartbeatTime": now, "lastTransitionTime": now,
        ]
        conditions.put(condition)
    }
}
