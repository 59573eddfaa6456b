package import APIClient
internal import FoundationEssentials
internal import HostSystem
package import ModelKinds
internal import ModelSources
package import NetworkAgent
internal import Objects
package import PodModel
package import ResourceModel
package import Runtimes

/// Gives pods their models, from the node's cache.
package actor ModelVolumeDriver: VolumeDriver {
    /// How often the progress of a download is reported.
    private static let progressInterval: Duration = .seconds(2)

    private struct PodModels {
        /// By volume name.
        var directories: [String: String] = [:]
        /// The last Event of each model.
        var told: [ModelVolume: String] = [:]
        /// Nil until the first model has been inspected.
        var libraries: ModelLibraries?
        /// Where a pod of the Python server keeps environments.
        var environments: String?
    }

    private let cache: ModelCache
    private let client: ObjectClient
    private let transport: any APITransport
    private let network: ServiceAgent
    private let node: String
    /// The value of `PythonEnvironment.variable`.
    private let python: JSON
    private let environments: EnvironmentCaches
    /// By UID.
    private var pods: [String: PodModels] = [:]
    private var unprepared: Set<String> = []

    /// - Parameter environments: the directory for runtimes' Python packages.
    package init(
        _ cache: ModelCache, _ transport: any APITransport, network: ServiceAgent, node: String,
        environments: String
    ) {
        var settings: JSON = ["directory": .string(environments), "variables": .emptyObject]
        for (name, value) in ProcessInfo.processInfo.environment
        where PythonEnvironment.pipVariables.contains(where: name.uppercased().hasPrefix) {
            settings["variables"][name] = .string(value)
        }
        (python, self.environments) = (settings, EnvironmentCaches(root: environments))
        (self.cache, self.network, self.node) = (cache, network, node)
        self.transport = transport
        client = ObjectClient(transport, manager: "kubelet")
    }

    package nonisolated var name: String { ModelVolume.driver }

    package func open() async { await cache.open() }

    package func run() async {
        async let labelling: Void = cache.label(node: node, client)
        async let evicting: Void = evictEnvironments()
        await cache.run()
        await labelling
        await evicting
    }

    /// What fails is tried again in the next round.
    private func evictEnvironments() async {
        while (try? await Task.sleep(for: .seconds(60))) != nil {
            // After a restart, a pod's directory is unknown until the pod has been prepared.
            guard unprepared.isEmpty else { continue }
            try? environments.evict(
                sparing: Set(pods.values.compactMap(\.environments)),
                nowSeconds: Int(HostClock.unixSeconds))
            try? await offPoolUntilCancelled { [environments] in
                try HostFiles.removeTree(environments.trash)
            }
        }
    }

    private static func runsPythonServer(_ pod: JSON) -> Bool {
        Pod(pod).spec.containers.contains { PythonServer.isUsed(by: $0.json) }
    }

    private func prepareEnvironments(in name: String) async throws -> String {
        let namespace: JSON = try await client.getCached(
            ObjectClient.Address(.coreNamespace, name: name))
        return try environments.prepare(for: Self.uid(of: namespace))
    }

    package func retain(for pod: JSON) async {
        if Self.runsPythonServer(pod), !ModelVolume.all(of: pod).isEmpty,
            pods[Self.uid(of: pod)]?.environments == nil
        {
            unprepared.insert(Self.uid(of: pod))
        }
        await cache.use(ModelVolume.all(of: pod).map(\.volume), by: Self.uid(of: pod))
    }

    package func release(_ uid: String) async {
        pods[uid] = nil
        unprepared.remove(uid)
        await cache.release(uid)
    }

    package func prepare(
        _ pod: JSON, _ inputs: any VolumeInputs, now: Duration, wake: @escaping @Sendable () -> Void
    ) async -> VolumeDriverStatus? {
        let wanted: [(name: String, volume: ModelVolume)] = ModelVolume.all(of: pod)
        guard !wanted.isEmpty else { return nil }
        let uid: String = Self.uid(of: pod)
        var own: PodModels = pods[uid] ?? PodModels()
        defer { pods[uid] = own }
        // The cache keeps a grant only for its users.
        await retain(for: pod)
        if own.environments == nil, Self.runsPythonServer(pod) {
            do {
                own.environments = try await prepareEnvironments(in: wanted[0].volume.namespace)
                unprepared.remove(uid)
            } catch {
                var result = VolumeDriverStatus(
                    .failed("cannot prepare the cache of Python environments: \(error)"))
                result.recheck = Self.progressInterval
                return result
            }
        }
        let wasFetched: Bool = ModelReport(of: pod)?.isFetched == true
        for (name, volume) in wanted where own.directories[name] == nil {
            if case .fetched(let digest, _) = ModelReport(of: pod) {
                await cache.adopt(volume, isConfined: true, had: digest)
            }
            let report: ModelReport
            do throws(ModelFailure) {
                if let access = try await access(to: volume, for: pod, inputs) {
                    await cache.grant(access, to: volume)
                    continue
                }
                report = .fetching("\(volume.shortURI): waiting for the pod network")
            } catch {
                report = .failed("\(volume.shortURI): \(error)")
            }
            // A pod that has its model needs no credentials, also after a restart of the agent.
            if await cache.has(volume), wasFetched { continue }
            var result: VolumeDriverStatus = VolumeDriverStatus(report)
            result.recheck = Self.progressInterval
            return result
        }
        let volumes: [ModelVolume] = wanted.map(\.volume)
        let states: [ModelShelf.State] = await cache.look(at: volumes, for: uid, wake: wake)
        var result: VolumeDriverStatus = VolumeDriverStatus(
            ModelReport(zip(volumes, states).map { ($0, $1) }))
        for ((name, volume), state) in zip(wanted, states) {
            switch state {
            case .present where Self.has(ModelVolume.prefetchAttribute, name, pod):
                result.waitingReason = "ModelPrefetched"
            case .present(let model) where Self.has(ModelVolume.keepsNameAttribute, name, pod):
                do throws(ModelFailure) {
                    result.directories[name] = try await cache.folder(
                        of: model, keepingNameOf: volume)
                } catch {
                    result = VolumeDriverStatus(.failed("\(volume.shortURI): \(error)"))
                    result.recheck = Self.progressInterval
                }
            case .present(let model): result.directories[name] = cache.folder(of: model)
            case .fetching:
                result.recheck = min(result.recheck ?? .seconds(9), Self.progressInterval)
            case .failed(_, let retryAt):
                result.recheck = min(result.recheck ?? retryAt - now, retryAt - now)
            }
            if let note = Self.news(of: state, volume, &own.told[volume], wasFetched: wasFetched) {
                result.notes.append(note)
            }
        }
        own.directories = result.directories
        let given: CoreV1.Volume? = Pod(pod).spec.volumes.first {
            $0.name == PythonServer.cacheVolume
        }
        if given == nil || given?.emptyDir?.json == .emptyObject {
            result.caches[PythonServer.cacheVolume] = own.environments
        }
        if own.libraries == nil, let directory = result.directories[wanted[0].name] {
            own.libraries = await Self.inspect(directory + "/" + ModelVolume.fileName, for: pod)
        }
        if let libraries = own.libraries, !libraries.versions.isEmpty {
            result.finding = (ModelLibraries.conditionType, "SavedWith", libraries.description)
        }
        return result
    }

    /// Reads the file once for a pod, and only if there are versions to compare it with.
    private static func inspect(_ path: String, for pod: JSON) async -> ModelLibraries? {
        if let known = ModelLibraries(fileOf: pod) { return known }
        guard !ModelLibraries(runtimeOf: pod).versions.isEmpty else { return ModelLibraries() }
        // It throws only when the task is cancelled.
        return try? await offPoolUntilCancelled { ModelInspection.libraries(at: path) }
    }

    /// Where a container finds the pod's first model.
    package nonisolated func variables(
        of container: JSON, in pod: JSON, _ volumes: VolumeDriverStatus
    )
        -> [String: String]
    {
        guard let name = ModelVolume.all(of: pod).first?.name,
            let directory = volumes.directories[name]
        else { return [:] }
        var all: [String: String] = [
            "MODEL_PATH": ModelVolume.path(in: container, volume: name, folder: directory)
        ]
        if PythonEnvironment.isUsed(by: container) {
            all[PythonEnvironment.variable] = python.encodedText
        } else if Container(container).image == "host", PythonServer.isUsed(by: container) {
            var settings: JSON = python
            settings["directory"] = volumes.caches[PythonServer.cacheVolume].map(JSON.string)
            all[PythonEnvironment.variable] = settings.encodedText
        }
        return all
    }

    private static func has(_ attribute: String, _ volume: String, _ pod: JSON) -> Bool {
        Pod(pod).spec.volumes.contains {
            $0.name == volume && $0.csi?.volumeAttributes[attribute] == "true"
        }
    }

    private static func uid(of pod: JSON) -> String { Pod(pod).uid }

    /// Nil until the node knows the NetworkPolicies.
    private func access(to volume: ModelVolume, for pod: JSON, _ inputs: any VolumeInputs)
        async throws(ModelFailure) -> ModelAccess?
    {
        let (reach, namespace): (EgressPolicy?, JSON)
        do { reach = try await network.reach(of: pod) } catch { return nil }
        var access: ModelAccess = ModelAccess()
        do throws(APIFailure) {
            namespace = try await client.getCached(
                ObjectClient.Address(.coreNamespace, name: volume.namespace))
            if let claim = volume.claimName {
                access.claimDirectory = try await inputs.directory(ofClaim: claim)
            }
        } catch {
            throw .unavailable(error.message)
        }
        if !volume.secretName.isEmpty {
            let kind: GroupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Secret")
            do throws(APIFailure) {
                let secret: JSON = try await client.getCached(
                    ObjectClient.Address(kind, namespace: volume.namespace, name: volume.secretName)
                )
                await access.read(secret, client)
            } catch {
                let isMissing: Bool = error.reason == .notFound
                throw .unavailable(
                    isMissing
                        ? "Secret \(GoText.quoted(volume.secretName)) not found" : error.message)
            }
        }
        access.api = transport
        access.namespaceUID = namespace["metadata"]["uid"].stringValue
        try access.confine(to: namespace, reach)
        return access
    }

    private static func news(
        of state: ModelShelf.State, _ volume: ModelVolume, _ told: inout String?, wasFetched: Bool
    ) -> PodEventRecord? {
        let (uri, before): (String, String?) = (volume.shortURI, told)
        switch state {
        case .fetching:
            told = before ?? "fetching"
            return before == nil ? .normal("FetchingModel", "Fetching model \(uri)") : nil
        case .failed(let failure, let retryAt):
            told = "failed \(retryAt)"
            return told == before ? nil : .warning("FailedToFetchModel", "Model \(uri): \(failure)")
        case .present(let model):
            told = "present"
            guard told != before, before != nil || !wasFetched else { return nil }
            let what: String =
                before == nil
                ? "Model \(uri) is already cached on this node" : "Fetched model \(uri)"
            return .normal(
                "FetchedModel", "\(what): \(model.sizeBytes) bytes, sha256 \(model.sha256)")
        }
    }
}

extension VolumeDriverStatus {
    package init(_ report: ModelReport) {
        self.init(conditionType: ModelReport.type, reason: report.reason, message: report.message)
        switch report {
        case .fetching: waitingReason = "FetchingModel"
        case .failed: waitingReason = "ModelFetchBackOff"
        case .fetched: break
        }
    }
}
