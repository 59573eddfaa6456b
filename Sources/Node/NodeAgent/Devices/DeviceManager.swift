internal import APIClient
internal import FoundationEssentials
internal import HostSystem
internal import Logging
internal import Objects
internal import Planning
internal import PodModel
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// The node's side of the device plugin API: lists plugins' devices in the Node's status, and
/// gives each to one container at a time.
actor DeviceManager {
    /// Where plugins expect the kubelet. A hostPath volume of this path leads to `directory`.
    static let standardDirectory: String = "/var/lib/kubelet/device-plugins"

    nonisolated let directory: String
    private let ledgerPath: String
    private let podResourcesDirectory: String
    private let node: String
    private let client: ObjectClient
    private let clockwork: Clockwork
    private let log: Logger
    private var ledger: DeviceAllocations = DeviceAllocations()
    private var plugins: [String: (plugin: DevicePlugin, options: DevicePlugin.Options)] = [:]
    private let changes: Wakeups = Wakeups()

    init(settings: NodeSettings, client: ObjectClient, clockwork: Clockwork, log: Logger) {
        directory = settings.dataFolder + "/device-plugins"
        let path: String = settings.dataFolder + "/devices.json"
        ledgerPath = path
        podResourcesDirectory =
            KubeletDirectory(nodeDirectory: settings.dataFolder).path + "/pod-resources"
        node = settings.name
        self.client = client
        self.clockwork = clockwork
        self.log = log
        guard let data = FileManager.default.contents(atPath: path) else { return }
        do {
            var stored: DeviceAllocations = try JSONDecoder().decode(
                DeviceAllocations.self, from: data)
            for resource in Array(stored.health.keys) { stored.lose(resource) }
            ledger = stored
        } catch {
            log.error(
                "cannot read the device allocations; devices in use may be allocated again",
                metadata: ["file": "\(path)", "reason": "\(error)"])
        }
    }

    func run() async {
        let registry: DeviceRegistry = DeviceRegistry(directory: directory)
        defer { registry.close() }
        do {
            try await registry.listen()
        } catch {
            log.warning("cannot listen for device plugins", metadata: ["reason": "\(error)"])
        }
        await withDiscardingTaskGroup { group in
            group.addTask { for await _ in self.changes.stream { await self.publish() } }
            // The Node may be deleted and registered again.
            group.addTask {
                while !Task.isCancelled {
                    self.changes.send()
                    await self.clockwork.pause(milliseconds: 10_000)
                }
            }
            for await plugin in registry.plugins { group.addTask { await self.follow(plugin) } }
        }
    }

    func servePodResources(of pods: @Sendable () async -> [JSON]) async {
        do {
            try await PodResourcesServer.run(in: podResourcesDirectory) {
                await (pods().map { Pod($0) }, self.ledger)
            }
        } catch {
            log.warning("cannot serve the pod resources API", metadata: ["reason": "\(error)"])
        }
    }

    // MARK: Plugins

    private func follow(_ plugin: DevicePlugin) async {
        defer { plugin.close() }
        let resource: String = plugin.resource
        var reason: String = "it ended ListAndWatch"
        do {
            let options: DevicePlugin.Options = try await options(of: plugin)
            plugins[resource] = (plugin, options)
            log.info("device plugin registered", metadata: ["resource": "\(resource)"])
            try await plugin.watch { await self.learn($0, from: plugin) }
        } catch {
            reason = "\(error)"
        }
        guard !Task.isCancelled, plugins[resource].map({ $0.plugin === plugin }) ?? true else {
            return
        }
        log.warning(
            "lost device plugin", metadata: ["resource": "\(resource)", "reason": "\(reason)"])
        plugins[resource] = nil
        ledger.lose(resource)
        changes.send()
    }

    /// Some plugins register a moment before they listen.
    private func options(of plugin: DevicePlugin) async throws -> DevicePlugin.Options {
        for _ in 0..<20 where !Task.isCancelled {
            if let options = try? await plugin.options() { return options }
            await clockwork.pause(milliseconds: 500)
        }
        return try await plugin.options()
    }

    private func learn(_ health: [String: Bool], from plugin: DevicePlugin) {
        guard plugins[plugin.resource]?.plugin === plugin else { return }
        ledger.health[plugin.resource] = health
        saveOrWarn()
        changes.send()
    }

    private func publish() async {
        guard !ledger.health.isEmpty else { return }
        do throws(APIFailure) {
            let node: JSON = try await client.get(ObjectClient.Address(.node, name: self.node))
            var patch: JSON = .emptyObject
            for (resource, devices) in ledger.health {
                let counts: [String: Int] = [
                    "capacity": devices.count, "allocatable": devices.count { $0.value },
                ]
                for (list, count) in counts
                where Self.count(node["status"][list][resource]) != count {
                    patch["status"][list][resource] = .string(String(count))
                }
            }
            guard patch != .emptyObject else { return }
            _ = try await client.patch(
                ObjectClient.Address(.node, name: self.node, subresource: "status"), patch)
        } catch {
            guard !Task.isCancelled, error.reason != .notFound else { return }
            log.warning("failed to report devices", metadata: ["reason": "\(error.message)"])
        }
    }

    private static func count(_ amount: JSON?) -> Int? {
        amount.flatMap { try? Quantity($0) }.map { Int($0.roundedUp) }
    }

    // MARK: Containers

    /// Allocates what a container asks of plugins' resources; a restart gets the same devices.
    /// - Throws: `Delay` while they cannot be had.
    func grant(to container: JSON, of pod: JSON) async throws -> DeviceGrant {
        var grant: DeviceGrant = DeviceGrant()
        let isTemporary: Bool =
            !Container(container).isSidecar
            && Pod(pod).spec.initContainers.contains { $0.name == Container(container).name }
        for limit in Container(container).resources[raw: \.limits].objectValue?.members ?? []
        where ledger.health[limit.name] != nil {
            guard let count = Self.count(limit.value), count > 0 else { continue }
            let wanted: DeviceAllocations.Claim = DeviceAllocations.Claim(
                pod: Resource(pod).uid, container: Container(container).name,
                resource: limit.name, isTemporary: isTemporary)
            do {
                try grant.add(response: try await allocate(count, for: wanted))
            } catch {
                throw PodFailure.delay(
                    reason: "FailedAllocateDevices",
                    message: "cannot allocate \(count) of \(limit.name): \(error)",
                    milliseconds: 1_000)
            }
        }
        return grant
    }

    private func allocate(_ count: Int, for wanted: DeviceAllocations.Claim) async throws -> [UInt8]
    {
        guard let (plugin, options) = plugins[wanted.resource] else {
            throw ConfigurationFailure("its device plugin is not running")
        }
        var claim: DeviceAllocations.Claim = ledger.existing(wanted) ?? wanted
        if claim.response == nil {
            // Left by an agent that stopped in between.
            ledger.cancel(wanted)
            let (reused, free): ([String], [String]) = ledger.available(to: wanted)
            var preferred: [String] = []
            if options.hasPreferences, reused.count < count, reused.count + free.count >= count {
                preferred = try await plugin.preferred(count, of: reused + free, including: reused)
            }
            guard let reserved = ledger.reserve(count, for: wanted, preferring: preferred) else {
                throw ConfigurationFailure("too few devices are healthy and free")
            }
            claim = reserved
            do {
                claim.response = try await plugin.allocate(claim.devices)
                ledger.update(claim)
                try save()
            } catch {
                ledger.cancel(claim)
                throw error
            }
        }
        if options.needsPreStart { try await plugin.preStart(claim.devices) }
        return claim.response ?? []
    }

    /// The UIDs of the pods that have devices.
    var holders: Set<String> { Set(ledger.claims.map(\.pod)) }

    /// Those whose amounts it publishes itself.
    var resources: Set<String> { Set(ledger.health.keys) }

    func release(pods: Set<String>) {
        let before: Int = ledger.claims.count
        ledger.release(pods: pods)
        if ledger.claims.count != before { saveOrWarn() }
    }

    private func save() throws {
        try HostFiles.replaceDurably(ledgerPath, with: [UInt8](JSONEncoder().encode(ledger)))
    }

    private func saveOrWarn() {
        do {
            try save()
        } catch {
            log.warning("failed to save device allocations", metadata: ["reason": "\(error)"])
        }
    }
}
