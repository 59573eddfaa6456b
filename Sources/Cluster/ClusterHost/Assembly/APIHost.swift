internal import APIServer
internal import BackupPlan
internal import BackupRestore
internal import BackupScheduling
internal import BackupVolumes
internal import ClusterPlanning
internal import Controllers
internal import Encryption
internal import EtcdClient
internal import EtcdServer
internal import Glibc
internal import HealthChecks
internal import HostNetwork
internal import HostSystem
internal import Logging
internal import MembershipAPI
internal import ModelKinds
internal import ModelPlanning
internal import ModelStorage
internal import NIOCore
internal import Planning
internal import ProblemPlanning
internal import ResourceModel
internal import ServiceModel
internal import Storage
internal import StoreModel

/// Runs a server's API on a store that is open, and its child processes and background jobs on that.
struct APIHost: Sendable {
    var settings: ServerSettings
    let environment: any HostEnvironment
    let log: Logger
    var hooks: ClusterHooks = ClusterHooks()
    var onReady: @Sendable (ServerSettings, BackupDescription) -> Void = { _, _ in }
    var spaceProblem: @Sendable () -> String? = { nil }
    /// Whether no other process can run controllers on this store.
    var isAlone: @Sendable () -> Bool = { false }
    var goneMembers: @Sendable () -> [String] = { [] }

    /// Its backup flags; nil with an external store.
    var seed: PolicySeed?

    /// Returns after a signal.
    func run(on raw: any KeyValueClient) async throws {
        let lock: ServerLock = try ServerLock(taking: settings.api.dataDirectory)
        guard settings.machine.roles.contains(.api) else {
            SystemdNotifier.ready()
            log.warning("serving the store alone, without the API, as --roles asks")
            _ = try await environment.nextSignal()
            return
        }
        let store: EncryptingClient = EncryptingClient(raw, settings.security.encryption)
        do throws(KeyValueFailure) {
            try await store.checkKeys()
        } catch {
            // A store that is away is waited for by the API server.
            if case .refused(let reason) = error { throw LifecycleError(reason) }
        }
        let (options, wasRestored): (ServerSettings, Bool) = try await environment.interruptible {
            [member = hooks.memberName] in
            let settled: (ServerSettings, Bool) = try await settle(on: store)
            try await settings.security.agreeOnKeys(store, member: member)
            return settled
        }
        if !options.machine.isRehearsal { try await seed?.checkKey(in: store) }
        let machine: MachineSettings = options.machine
        var own: APIServerSettings = options.api
        own.createsKubernetesService = !machine.roles.contains(.controllers)
        let addresses: ServerAddresses = ServerAddresses(options)
        let address: NodeAddress = addresses.nodeAddress(log)
        let outerHost: String = own.host == "0.0.0.0" ? addresses.outerAddress(address) : own.host
        // As `ServerRecord.title` has it.
        let name: String =
            own.nodeName ?? self.hooks.memberName ?? "https://\(outerHost):\(own.port)"
        let shared = try await SettingsController(options, name: name, store: store, log: log)
        // Settings that cannot be read are reported when they are read again.
        own.authentication = (try? shared.authentication()) ?? own.authentication
        own.rereadAuthentication = { try shared.rereadAuthentication() }
        if shared.isDisabled(.localStorage) { own.features.remove(.defaultStorageClass) }
        let api: APIServerSettings = own
        let overrides: StoreOverrides = try await environment.interruptible {
            try await StoreOverrides(
                given: options.overrides.endpoints, tls: options.overrides.tls, main: store
            ) { EncryptingClient($0, options.security.encryption) }
        }
        if options.overrides.tls != nil, options.external == nil, !(overrides.store is SplitStore) {
            log.warning("--cacert, --cert and --key have no effect without another store")
        }
        var hooks: ClusterHooks = hooks
        hooks.failingJobs = { environment.failingJobs.current + overrides.problems }
        if machine.isRehearsal {
            let rehearsal: Rehearsal = Rehearsal(options)
            hooks.rehearsal = (options.allowsRehearsalEgress, { rehearsal.refusal(ofPod: $0) })
        }
        hooks.isUnitDisabled = { environment.isUnitDisabled }
        if IPv4Address(api.host)?.isLoopback ?? true, machine.runtime.usesContainerd,
            environment.hasDataPlane
        {
            hooks.addressForPods = { LocalAddress.ofBridge?.octets }
        }
        hooks.staleAddresses = { address.problems }
        if machine.roles.contains(.node), environment.hasDataPlane {
            hooks.privilegedPorts = {
                let lowest: Int = PrivilegedPorts.lowestAllowed
                return lowest > 0 ? (lowest, PrivilegedPorts.remedy) : nil
            }
        }
        if api.host == "0.0.0.0" { hooks.outerAddress = { addresses.outerAddress(address) } }
        let ownServer = OwnServer(member: hooks.memberName, node: api.nodeName, seed: seed)
        hooks.volumes = { call, transport throws(APIFailure) in
            var service = VolumeService(store: store, transport: transport, on: ownServer)
            service.obstacle = { NodeFit.obstacle(to: $0, on: $1) }
            return try await service.respond(to: call)
        }
        let uploads: UploadService = .ofServer(
            dataDirectory: api.dataDirectory, store: store, on: ownServer, log: log)
        hooks.uploads = { call, transport throws(APIFailure) in
            try await uploads.respond(to: call, transport)
        }
        hooks.uploadResource = KindDefinition.model.groupVersionResource.groupResource
        let upgrades = UpgradeController(
            name: name, store: store, administration: hooks.administration,
            upgrader: MachineUpgrader(
                machine, dataDirectory: api.dataDirectory, in: environment, log), log: log
        ) { try await .survey(kubeconfig: api.dataDirectory + "/kubeconfig") }
        hooks.releases = { call, transport throws(APIFailure) in
            try await upgrades.respond(to: call, transport)
        }
        hooks.upgradeOrder = { upgrades.order(for: $0, $1) }
        hooks.problemMetrics = {
            let keys = RegistryKeys(group: "keelson.dev", resource: "problems", isNamespaced: true)
            // Without the store the series vanish, and a shipped rule alerts on that.
            guard
                let read = try? await overrides.store.range(
                    RangeRequest(keys.range(namespace: nil)), isSerializable: true)
            else { return "" }
            let problems: [Problem] = read.answer.keyValues.compactMap {
                try? Problem(JSON(parsing: $0.value))
            }
            return Problem.metrics(of: problems, at: WallTime(seconds: HostClock.unixSeconds))
        }
        hooks.upgradeProblem = { upgrades.problem }
        hooks.registryMirrors = { shared.registryMirrors }
        hooks.unmetSettings = { shared.unmet }
        hooks.restore = { call, transport throws(APIFailure) in
            try await RestoreService(store: store, transport: transport, addedKinds: ModelAPI.kinds)
                .respond(to: call)
        }
        let port: ControlPlane.NodePort = ControlPlane.NodePort(hosts: {
            let own: IPv4Address = machine.runtime.usesContainerd ? address.current : .localhost
            return own == .localhost ? [own] : [.localhost, own]
        })
        let plane: ControlPlane = ControlPlane(
            machine, dataDirectory: api.dataDirectory, address: address, port: port,
            isAlone: isAlone, goneMembers: goneMembers,
            registryMirrors: { shared.registryMirrors }, in: environment, log: log
        )
        hooks.componentProblems = { plane.problems }
        if machine.roles.contains(.node) { hooks.ownNode = { await plane.awaitWay() } }
        var surroundings: ServerEnvironment = .ofMachine
        surroundings.storeSpaceProblem = spaceProblem
        surroundings.servesResourceMetrics = { !shared.isDisabled(.metrics) }
        surroundings.builtInIngressClass = {
            machine.roles.contains(.controllers) && !shared.isDisabled(.ingress)
                ? IngressContract.builtInClass : nil
        }
        let server: APIServerNode = APIServerNode(
            settings: api, store: overrides.store, surroundings: surroundings, hooks: hooks,
            added: Self.kindExtension, keelsonVersion: ServerVersion.keelson, log: log)
        let upkeep: @Sendable (LocalTransport) async -> Void = { transport in
            let volumes = VolumeService(store: store, transport: transport, on: ownServer)
            onReady(
                options, BackupDescription(store: store, transport: transport, volumes: volumes))
            async let sweeping: Void = volumes.sweepRegularly(log)
            async let keepingUploads: Void = uploads.run(transport)
            async let following: Void = shared.run(transport)
            async let upgrading: Void = upgrades.run(transport) {
                !machine.roles.contains(.node) || plane.way != nil
            }
            if wasRestored { await RestoredCluster.inviteServers(transport) }
            if machine.roles.contains(.node) || machine.roles.contains(.controllers) {
                await ServerCAPublisher(
                    transport, instance: machine.instance,
                    authorities: transport.server.authorities,
                    clockwork: .ofMachine, log: log
                ).run()
            }
            await sweeping
            await keepingUploads
            await following
            await upgrading
        }
        try await withThrowingTaskGroup(of: Void.self) { [hooks] group in
            group.addTask {
                await StaleMemberCheck(settings: options).exitWhenSuperseded(
                    store, environment, log)
            }
            group.addTask { await keepEgressBlocked(options) }
            group.addTask { await address.run() }
            group.addTask { await overrides.run() }
            group.addTask { await addresses.publishPeerURL(hooks.administration) }
            group.addTask { await options.peerIdentity?.keepRenewed(log) }
            group.addTask { await options.security.reencrypt(store, member: hooks.memberName, log) }
            defer { group.cancelAll() }
            do {
                try await serve(server, api, plane, lock, upkeep: upkeep)
            } catch let error as IOError where error.description.hasPrefix("bind(") {
                throw LifecycleError(
                    "cannot listen on \(api.host):\(api.port): "
                        + (error.errnoCode == EADDRNOTAVAIL
                            ? StaleAddress.apiListen.message(IPv4Address(api.host) ?? .localhost)
                            : HostCalls.words(error.errnoCode)))
            }
        }
    }

    /// Refuses a store that cannot be served, and takes over one that was restored.
    private func settle(on store: any KeyValueClient) async throws -> (
        ServerSettings, wasRestored: Bool
    ) {
        try await UpgradeController.checkFormat(of: store)
        var cluster: RestoredCluster = RestoredCluster(settings: settings, client: store)
        cluster.settings.rename(
            node: try await NodeNaming(settings, log).inferred(from: store, hooks))
        if await StockKubernetes.ownsStore(store) { throw LifecycleError(StockKubernetes.problem) }
        let wasRestored: Bool = settings.external == nil ? try await cluster.takeOver() : false
        let isRehearsal: Bool =
            settings.external == nil
            ? ClusterLineage(try await store.records(ClusterLineage.key)[""]).isRehearsal : false
        guard isRehearsal || !settings.allowsRehearsalEgress else {
            throw LifecycleError(
                "--rehearsal-egress is for a cluster that was restored with --rehearsal")
        }
        cluster.settings.machine.isRehearsal = isRehearsal
        if isRehearsal, settings.machine.runtime.usesContainerd {
            try await runBlocking {
                try EgressFilter.set(isBlocking: !settings.allowsRehearsalEgress)
            }
        }
        return (cluster.settings, wasRestored)
    }

    /// A firewall's reload removes every table, and the node then restores those that let pods out.
    private func keepEgressBlocked(_ options: ServerSettings) async {
        guard options.machine.isRehearsal, options.machine.runtime.usesContainerd,
            !options.allowsRehearsalEgress
        else { return }
        while (try? await Task.sleep(for: .seconds(1))) != nil {
            do {
                try await runBlocking { try EgressFilter.set(isBlocking: true) }
            } catch {
                log.error("cannot block the rehearsal's egress", metadata: ["reason": "\(error)"])
            }
        }
    }

    /// Serves until a signal comes.
    /// - Parameter upkeep: has ended before the server does, whose event loop would then leave its
    ///   requests without an answer for ever.
    private func serve(
        _ server: APIServerNode, _ api: APIServerSettings, _ plane: ControlPlane,
        _ lock: ServerLock,
        upkeep: @escaping @Sendable (LocalTransport) async -> Void
    ) async throws {
        let (serving, isServing) = AsyncStream<LocalTransport>.makeStream()
        let (stopping, stop) = AsyncStream<Void>.makeStream()
        // Each answers whether the others are to end as well.
        try await withThrowingTaskGroup(of: Bool.self) { group in
            group.addTask {
                for await transport in serving {
                    async let _: Void = upkeep(transport)
                    await plane.run(transport.server, until: stopping) {
                        transport.acting(as: $0 == .node ? .node : .controllers)
                    }
                }
                return true
            }
            group.addTask {
                try await server.run(disk: PosixDisk()) { port, local in
                    NodeFile(
                        name: plane.machine.nodeName,
                        usesContainerd: local.server.network.mode == .pod
                    ).save(in: api.dataDirectory, log)
                    isServing.yield(local)
                    SystemdNotifier.ready()
                    lock.announce("https://\(api.host):\(port)")
                    log.info(
                        "ready to serve client requests",
                        metadata: [
                            "api": "https://\(api.host):\(port)",
                            "kubeconfig": "\(api.dataDirectory)/kubeconfig",
                        ])
                }
                return true
            }
            group.addTask {
                let signal: String = try await environment.nextSignal()
                log.info("received signal", metadata: ["signal": "\(signal)"])
                await plane.stopPodsIfMachineShutsDown()
                // The controllers need the server to hand over.
                isServing.finish()
                stop.finish()
                return false
            }
            for try await endsOthers in group where endsOthers { group.cancelAll() }
        }
    }

    private static var kindExtension: KindExtension {
        var added: KindExtension = ModelAPI.serverExtension
        added.kinds += ClusterKinds.all
        added.isGatewayReport = {
            GatewayContract.isReport($0, of: $1, on: $2)
                || BackendFailure.isReport($0, of: $1, on: $2)
        }
        return added
    }
}
