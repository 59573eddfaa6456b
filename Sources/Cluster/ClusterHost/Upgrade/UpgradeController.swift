internal import APIClient
internal import BackupCatalog
internal import BackupScheduling
internal import ClusterPlanning
internal import ClusterRecords
internal import HostSystem
internal import Logging
internal import MembershipAPI
internal import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization
internal import VolumeProtocol

/// A server's part in an upgrade. Every server passes orders on, and the store's leader plans them.
final class UpgradeController: Sendable {
    private struct Known {
        var upgrade: ClusterUpgrade?
        /// By machine.
        var actions: [String: String] = [:]
    }

    private static let backupSeconds: Int64 = 30 * 86_400

    private let name: String
    private let store: any KeyValueClient
    private let administration: (any StoreAdministration)?
    private let upgrader: MachineUpgrader
    private let service: ReleaseService
    private let health: @Sendable () async throws -> ClusterHealth
    private let log: Logger
    private let lastUpload: Mutex<ContinuousClock.Instant?> = Mutex(nil)
    private let known: Mutex<Known> = Mutex(Known())

    init(
        name: String, store: any KeyValueClient, administration: (any StoreAdministration)?,
        upgrader: MachineUpgrader, log: Logger,
        health: @escaping @Sendable () async throws -> ClusterHealth
    ) {
        self.name = name
        self.store = store
        self.administration = administration
        self.upgrader = upgrader
        self.log = log
        self.health = health
        service = ReleaseService(files: upgrader.files, store: store)
    }

    /// Refuses a store that a later release has written in a format that this one cannot read.
    static func checkFormat(of store: any KeyValueClient) async throws {
        let version: Int = formatVersion(in: try await store.records(RecordKey.formatVersion)[""])
        guard version > FormatVersion.supported else { return }
        throw LifecycleError(
            "the cluster stores format \(version), and this release reads up to \(FormatVersion.supported): "
                + "install the release that the cluster was upgraded to")
    }

    private static func formatVersion(in record: JSON?) -> Int { Int(record.integerValue ?? 1) }

    private var upgrade: ClusterUpgrade? { known.withLock { $0.upgrade } }
    /// An upload comes before its upgrade, so its file is kept for a while without one.
    private var hasRecentUpload: Bool {
        lastUpload.withLock { $0.map { $0.duration(to: .now) < .seconds(600) } ?? false }
    }
    var problem: String? { upgrade?.problem }

    func order(for machine: String, _ release: KeelsonV1.Release) -> KeelsonV1.UpgradeOrder? {
        known.withLock { known in
            known.actions[machine].flatMap { known.upgrade?.order($0, for: release) }
        }
    }

    /// The routes under `/keelson/v1/releases`.
    func respond(to call: VolumeCall, _ transport: any APITransport) async throws(APIFailure)
        -> Bytes
    {
        if call.method == "PUT" { lastUpload.withLock { $0 = .now } }
        guard call.path.isEmpty, call.method == "GET" else {
            return try await service.respond(to: call)
        }
        try await ReleaseService.requireAdministrator(call)
        do {
            return KeelsonV1.MachineList(items: try await machines(Self.client(transport))).json
                .encoded
        } catch {
            throw error as? APIFailure ?? .serviceUnavailable("\(error)")
        }
    }

    /// Runs until the task is cancelled.
    /// - Parameter isWorking: whether this server's node agent runs, if it has one.
    func run(_ transport: any APITransport, isWorking: @escaping @Sendable () -> Bool) async {
        let client: ObjectClient = Self.client(transport)
        let copies = Wakeups()
        await withDiscardingTaskGroup { group in
            group.addTask {
                await self.upgrader.run { (_, _) async throws(APIFailure) in
                    throw ReleaseService.missing
                }
            }
            group.addTask { for await _ in copies.stream { await self.copyFiles() } }
            await ObjectFollower(client, log: log).run(watching: [
                KindDefinition.clusterUpgrade.collectionPath + "?"
            ]) {
                try await self.report(client, isWorking: isWorking())
                copies.send()
                let machines: [KeelsonV1.Machine] = try await self.machines(client)
                try await self.raiseFormat(machines)
                try await self.plan(machines, client)
                let isBusy: Bool =
                    self.upgrader.isChanging || self.upgrade?.phase.isActive == true
                    || self.order(for: self.name, self.upgrader.report) != nil
                return isBusy
                    ? .seconds(1) : self.upgrade != nil || self.hasRecentUpload ? .seconds(15) : nil
            }
        }
    }

    private static func client(_ transport: any APITransport) -> ObjectClient {
        ObjectClient(transport, manager: "keelson-server")
    }

    private func report(_ client: ObjectClient, isWorking: Bool) async throws {
        let upgrade: ClusterUpgrade? = try await client.find(
            KindDefinition.clusterUpgrade.singletonPath
        ).map { ClusterUpgrade($0) }
        let actions: [(String, String)] = (upgrade?.status.machines ?? []).map {
            ($0.name, $0.action)
        }
        known.withLock {
            $0 = Known(
                upgrade: upgrade, actions: Dictionary(actions.filter { !$0.1.isEmpty }) { $1 })
        }
        var record: StoredDocument = try await store.document(RecordKind.releases.key(name))
        let release: KeelsonV1.Release = upgrader.report
        record.value = release.json
        guard try await store.save([record]) else {
            throw LifecycleError("another server has the name \(name)")
        }
        upgrader.receive(order(for: name, release), isWorking: isWorking)
    }

    private func copyFiles() async {
        let wanted: [ClusterV1alpha1.ReleaseFile] =
            upgrade.flatMap { $0.spec.rollBack ? nil : $0.spec.files } ?? []
        do {
            if !hasRecentUpload {
                try upgrader.files.removeAll(but: wanted.map(\.sha256))
            }
            for file in wanted { try await service.copy(file) }
        } catch {
            if !Task.isCancelled {
                log.error("failed to copy a release", metadata: ["reason": "\(error)"])
            }
        }
    }

    private func machines(_ client: ObjectClient) async throws -> [KeelsonV1.Machine] {
        let servers = KeelsonV1.ServerList(
            try await client.call(APIRequest("GET", "/keelson/v1/servers")))
        let releases: [String: KeelsonV1.Release] = try await store.records(.releases)
        let agents: [String] = try await store.records(.agents).keys.sorted()
        let nodes: [String: JSON] =
            agents.isEmpty ? [:] : try await store.records("/registry/core/nodes/")
        // No upgrade goes on without a server, so all count as up.
        let names: [String] =
            [name] + servers.items.dropFirst().compactMap { ServerRecord(json: $0.json)?.title }
        return names.map {
            KeelsonV1.Machine(name: $0, isServer: true, isUp: true, release: releases[$0])
        }
            + agents.map {
                KeelsonV1.Machine(
                    name: $0, isServer: false, isUp: Node(nodes[$0] ?? .null).isReady,
                    release: releases[$0])
            }
    }

    private func raiseFormat(_ machines: [KeelsonV1.Machine]) async throws {
        var record: StoredDocument = try await store.document(RecordKey.formatVersion)
        let current: Int = Self.formatVersion(in: record.value)
        let next: Int = FormatVersion.next(after: current, machines: machines, upgrade: upgrade)
        guard next != current else { return }
        record.value = .integer(Int64(next))
        // If this fails, another server has raised it.
        _ = try await store.save([record])
    }

    /// With an external store every server plans, and the resource version lets one of them write.
    private func plan(_ machines: [KeelsonV1.Machine], _ client: ObjectClient) async throws {
        guard var upgrade else { return }
        if let status = try await administration?.status(), status.leader != status.id { return }
        let (before, now): (JSON, WallTime) = (
            upgrade.status.json, WallTime(seconds: HostClock.unixSeconds)
        )
        let path: String = KindDefinition.clusterUpgrade.singletonPath
        // The previous release, which ends the rollback, only knows the spec.
        if !upgrade.status.rollBackCause.isEmpty, !upgrade.spec.rollBack,
            upgrade.spec.attempt == upgrade.status.attempt
        {
            log.warning(
                "rolling the upgrade back", metadata: ["reason": "\(upgrade.status.rollBackCause)"])
            upgrade.spec.rollBack = true
            upgrade = ClusterUpgrade(try await client.put(upgrade.json, at: path))
        }
        var facts = UpgradePlan.Facts()
        func planned() -> UpgradePlan {
            UpgradePlan(upgrade, machines: machines, leader: name, facts: facts, at: now)
        }
        var plan: UpgradePlan = planned()
        if plan.need == .health {
            do {
                facts.health = try await health()
            } catch {
                facts.health = ClusterHealth(storeProblems: ["\(error)"], problems: [])
            }
            plan = planned()
        }
        var canary: UpgradeCanary?
        if case .testPod(let node) = plan.need,
            let machine = machines.first(where: { $0.name == node })
        {
            canary = UpgradeCanary(of: upgrade, on: machine, client)
            facts.testPodFailure = try await canary?.failure(at: now)
            plan = planned()
        }
        var failure: APIFailure?
        if plan.need == .backup {
            do throws(APIFailure) {
                upgrade.status.backup = try await backUp(upgrade, client)
                plan = planned()
            } catch {
                failure = error
            }
        }
        upgrade.status = plan.status
        if let failure {
            upgrade.status.phase = UpgradePhase.failed.rawValue
            upgrade.status.message =
                "cannot take a backup (--skip-backup goes without): " + failure.message
        }
        guard upgrade.status.json != before else { return }
        try await client.put(upgrade.json, at: path + "/status")
        if facts.testPodFailure != nil { await canary?.remove() }
    }

    private func backUp(_ upgrade: ClusterUpgrade, _ client: ObjectClient) async throws(APIFailure)
        -> String
    {
        let (name, route): (String, String) = (
            "before-upgrade-" + upgrade.uid.prefix(8), "/keelson/v1/history/backups"
        )
        let taken = KeelsonV1.SnapshotList(try await client.call(APIRequest("GET", route)))
        guard !taken.items.contains(where: { $0.name == name }) else { return name }
        let request = KeelsonV1.SnapshotRequest(
            name: name, keepSeconds: Self.backupSeconds,
            purpose: BackupRecord.Purpose.beforeUpgrade.rawValue)
        _ = try await client.call(
            APIRequest("POST", route, contentType: "application/json", body: request.json.encoded))
        return name
    }
}
