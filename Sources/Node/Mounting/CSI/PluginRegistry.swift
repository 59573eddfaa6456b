internal import APIClient
internal import Glibc
internal import HostSystem
internal import Logging
internal import Planning
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// Finds the CSI drivers that announce themselves with a socket in `plugins_registry`, and lists
/// them in the node's CSINode, with their topology as labels of the Node.
actor PluginRegistry {
    private struct Announcement {
        /// Tells a new socket from an old one of the same name.
        let identity: [Int]
        var plugin: CSIPlugin?
        var failures: Int = 0
        /// Scans to skip before the next attempt.
        var pause: Int = 0
    }

    private static let service: String = "pluginregistration.Registration"
    private static let nodeIDAnnotation: String = "csi.volume.kubernetes.io/nodeid"

    private let node: String
    private let directory: KubeletDirectory
    private let client: ObjectClient
    private let clockwork: Clockwork
    private let log: Logger
    /// By the name of the socket.
    private var announcements: [String: Announcement] = [:]
    /// Whether the API may list other drivers than there are.
    private var isStale: Bool = true

    init(
        node: String, _ directory: KubeletDirectory, client: ObjectClient, clockwork: Clockwork,
        log: Logger
    ) {
        (self.node, self.directory, self.client) = (node, directory, client)
        (self.clockwork, self.log) = (clockwork, log)
    }

    /// While a driver is replaced it may have two sockets; the newer one counts.
    private var plugins: [String: CSIPlugin] {
        let ordered: [Announcement] = announcements.values.sorted {
            $0.identity.lexicographicallyPrecedes($1.identity)
        }
        return Dictionary(ordered.compactMap(\.plugin).map { ($0.name, $0) }) { $1 }
    }

    func plugin(_ name: String) throws(MountFailure) -> CSIPlugin {
        guard let plugin = plugins[name] else {
            throw MountFailure(
                "driver name \(name) not found in the list of registered CSI drivers")
        }
        return plugin
    }

    /// - Parameter registered: called when a driver has come.
    func run(registered: @Sendable () async -> Void) async {
        var scans: Int = 0
        while !Task.isCancelled {
            let isUsed: Bool = HostFiles.isFolder(directory.path + "/plugins_registry")
            if isUsed {
                if await scan() { await registered() }
                scans += 1
                // The Node may be deleted and registered again.
                if isStale || scans.isMultiple(of: 120) { await republish() }
            }
            await clockwork.tick(milliseconds: isUsed ? 500 : 2_000)
        }
    }

    private func republish() async {
        do {
            try await publish(plugins)
            isStale = false
        } catch {
            guard !Task.isCancelled else { return }
            log.warning("failed to update CSINode", metadata: ["reason": "\(MountFailure(error))"])
            await clockwork.pause(milliseconds: 2_000)
        }
    }

    /// - Returns: whether a driver was registered.
    private func scan() async -> Bool {
        var sockets: [String: [Int]] = [:]
        for name in HostFiles.names(in: directory.path + "/plugins_registry")
        where !name.hasPrefix(".") {
            guard let status = HostFiles.status("\(directory.path)/plugins_registry/\(name)"),
                status.st_mode.kind == S_IFSOCK
            else { continue }
            sockets[name] = [
                status.st_mtim.tv_sec, status.st_mtim.tv_nsec, Int(clamping: status.st_ino),
            ]
        }
        for (name, known) in announcements where sockets[name] != known.identity {
            announcements[name] = nil
            guard let plugin = known.plugin else { continue }
            log.info("CSI driver deregistered", metadata: ["driver": "\(plugin.name)"])
            isStale = true
        }
        var hasNew: Bool = false
        for (name, identity) in sockets where announcements[name]?.plugin == nil {
            var announcement: Announcement = announcements[name] ?? Announcement(identity: identity)
            defer { announcements[name] = announcement }
            announcement.pause -= 1
            guard announcement.pause < 0 else { continue }
            do {
                announcement.plugin = try await register(name)
                hasNew = true
            } catch {
                announcement.failures += 1
                let backoff = Backoff(first: .seconds(1), longest: .seconds(32))
                announcement.pause = Int(
                    backoff.delay(retry: announcement.failures - 1).components.seconds)
                // A socket exists a moment before it listens, and outlives a killed driver.
                guard announcement.failures == (MountFailure(error).code == .unavailable ? 5 : 1)
                else { continue }
                log.warning(
                    "failed to register plugin",
                    metadata: ["socket": "\(name)", "reason": "\(MountFailure(error))"])
            }
        }
        return hasNew
    }

    private func register(_ name: String) async throws -> CSIPlugin {
        let socket: PluginSocket = try PluginSocket(
            "/" + name, below: directory.path + "/plugins_registry")
        func notify(_ problem: String?) async throws {
            let status: ProtobufMessage<Registration.RegistrationStatus> = ProtobufMessage {
                $0.pluginRegistered = problem == nil
                $0.error = problem ?? ""
            }
            let _: ProtobufMessage<CSI.Empty> = try await socket.call(
                Self.service, "NotifyRegistrationStatus", status, timeout: .seconds(10))
        }
        let info: ProtobufMessage<Registration.PluginInfo> = try await socket.call(
            Self.service, "GetInfo", ProtobufMessage<Registration.InfoRequest>(),
            timeout: .seconds(10))
        let plugin: CSIPlugin
        do {
            guard info.type == "CSIPlugin" else {
                throw MountFailure("plugins of type \(info.type) are not supported, only CSIPlugin")
            }
            guard info.supportedVersions.contains(where: { $0.trimmingPrefix("v").hasPrefix("1.") })
            else {
                throw MountFailure("the driver \(info.name) does not support CSI 1.x")
            }
            plugin = try await CSIPlugin(
                name: info.name,
                endpoint: info.endpoint.isEmpty
                    ? "\(directory.path)/plugins_registry/\(name)" : info.endpoint,
                in: directory)
            isStale = true
            try await publish(plugins.merging([plugin.name: plugin]) { $1 })
        } catch {
            // A registrar exits when it hears this, which is no use while only the API is away.
            let code: Int = (error as? APIFailure).map { Int($0.code) } ?? 400
            if [400, 403, 422].contains(code) {
                // The error that is thrown below is the one to report.
                try? await notify(MountFailure(error).description)
            }
            throw error
        }
        try await notify(nil)
        log.info("CSI driver registered", metadata: ["driver": "\(plugin.name)"])
        return plugin
    }

    private func publish(_ plugins: [String: CSIPlugin]) async throws {
        let ordered: [CSIPlugin] = plugins.values.sorted { $0.name < $1.name }
        let address: ObjectClient.Address = ObjectClient.Address(.node, name: node)
        let own: Resource = Resource(try await client.get(address))
        var patch = Node(.emptyObject)
        var identifiers: JSON = .emptyObject
        for plugin in ordered {
            identifiers[plugin.name] = .string(plugin.nodeID)
            for (key, value) in plugin.topology where own.labels[key] != .string(value) {
                if let present = own.labels[key].stringValue {
                    throw MountFailure(
                        "detected topology value collision: driver \(plugin.name) reported \(key)=\(value), "
                            + "but the node has the label \(key)=\(present)")
                }
                patch.metadata.labels[key] = value
            }
        }
        let annotation: String? = ordered.isEmpty ? nil : identifiers.encodedText
        if own.annotation(Self.nodeIDAnnotation) != annotation {
            patch.metadata.annotations.json[Self.nodeIDAnnotation] =
                annotation.map(JSON.string) ?? .null
        }
        if patch.json != .emptyObject { _ = try await client.patch(address, patch.json) }
        try await publish(ordered.map(Self.entry), ownedBy: own)
    }

    private static func entry(_ plugin: CSIPlugin) -> JSON {
        var entry = StorageV1.CSINodeDriver(.emptyObject)
        entry.name = plugin.name
        entry.nodeID = plugin.nodeID
        if !plugin.topology.isEmpty {
            entry.topologyKeys = plugin.topology.keys.sorted()
        }
        if plugin.volumesMax > 0 {
            entry.allocatable = .with { $0.count = Int(Int32(clamping: plugin.volumesMax)) }
        }
        return entry.json
    }

    private func publish(_ drivers: [JSON], ownedBy own: Resource) async throws {
        let address: ObjectClient.Address = ObjectClient.Address(.csiNode, name: node)
        let owners: JSON = [
            ["apiVersion": "v1", "kind": "Node", "name": .string(node), "uid": .string(own.uid)]
        ]
        let wanted: JSON = [
            "apiVersion": "storage.k8s.io/v1", "kind": "CSINode",
            "metadata": ["name": .string(node), "ownerReferences": owners],
            "spec": ["drivers": .array(drivers)],
        ]
        guard let present = try await client.find(address) else {
            _ = try await client.create(wanted, at: ObjectClient.Address(.csiNode))
            return
        }
        let listed: [JSON] = StorageV1.CSINode(present).spec.drivers.map { driver in
            var entry: JSON = driver.json
            if driver.topologyKeys.isEmpty { entry["topologyKeys"] = nil }
            return entry
        }
        guard listed != drivers || Resource(present).owners.map(\.json) != owners.arrayValue else {
            return
        }
        _ = try await client.patch(address, wanted)
    }
}

extension ObjectClient {
    /// Nil if there is no such object.
    func find(_ address: Address) async throws(APIFailure) -> JSON? {
        do throws(APIFailure) {
            return try await get(address)
        } catch {
            guard error.reason == .notFound else { throw error }
            return nil
        }
    }

    func findView<View: JSONView>(_ address: Address) async throws(APIFailure) -> View? {
        try await find(address).map(View.init)
    }
}
