internal import APIClient
package import Logging
internal import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import ModelStorage
internal import Planning
package import Reconciliation
internal import ResourceModel

/// Follows MLflow's registry for the ModelDeployments and Models that name it: pins the version that
/// an alias has, records its lineage, and writes a rollout's verdict back. It also pins the hub's
/// branches and OCI tags. It is no planner because the registries cannot be watched.
package actor RegistryFollower {
    private static let component: String = "registry-controller"
    private static let periodMilliseconds: Int64 = 5_000
    /// A deployment keeps so many Models, as it keeps revisions.
    private static let modelsMax: Int = 10

    private let outbound: OutboundGuard
    private let clockwork: Clockwork
    private let log: Logger
    private let events: EventRecorder
    private var caches: [GroupVersionKind: ObjectCache] = [:]
    /// By UID: those that are being asked for, the last problem, and the last verdict written.
    private var busy: Set<String> = []
    private var problems: [String: String] = [:]
    private var verdicts: [String: String] = [:]
    private let due: AsyncStream<Resource>
    private let queue: AsyncStream<Resource>.Continuation

    private var client: ObjectClient { outbound.client }

    package init(_ outbound: OutboundGuard, instance: String, clockwork: Clockwork, log: Logger) {
        (self.outbound, self.clockwork, self.log) = (outbound, clockwork, log)
        events = EventRecorder(
            client: outbound.client, instance: instance, clockwork: clockwork, log: log)
        // At most one entry for each object.
        (due, queue) = AsyncStream.makeStream()
    }

    /// Runs until the task is cancelled.
    package func run(mayWrite: @escaping @Sendable () -> Bool) async {
        await withDiscardingTaskGroup { group in
            for kind in [GroupVersionKind.modelDeployment, .model] {
                let informer: Informer = Informer(client, kind, clockwork: clockwork, log: log)
                group.addTask { await informer.run { await self.learn($0, kind) } }
            }
            group.addTask { await self.tick() }
            // Each has its own task, so that a registry that hangs holds up no other.
            for await object in due where mayWrite() { group.addTask { await self.visit(object) } }
        }
    }

    private func learn(_ news: Informer.News, _ kind: GroupVersionKind) {
        for change in caches[kind, default: ObjectCache()].take(news) {
            switch change {
            case .added(let new): enqueue(new)
            case .changed(let old, let new): if old.generation != new.generation { enqueue(new) }
            case .removed(let old): (problems[old.uid], verdicts[old.uid]) = (nil, nil)
            case .stale: break
            }
        }
    }

    private func tick() async {
        while !Task.isCancelled {
            await clockwork.pause(milliseconds: Self.periodMilliseconds)
            for object in caches.values.flatMap(\.all) { enqueue(object) }
        }
    }

    private static func source(of object: Resource) -> ModelsV1alpha1.ModelDeploymentModel {
        .init(sourceOf: object)
    }

    private func enqueue(_ object: Resource) {
        let isFollowed: Bool =
            RegistryURI.hasScheme(Self.source(of: object).uri)
            && ModelsV1alpha1.Model(object.json).spec.lineage[optional: \.registryURI] == nil
        guard isFollowed || SourcePin(of: object)?.isPending == true, !object.isTerminating,
            busy.insert(object.uid).inserted
        else { return }
        queue.yield(object)
    }

    private func visit(_ object: Resource) async {
        defer { busy.remove(object.uid) }
        if let pin = SourcePin(of: object) { return await resolve(pin, of: object) }
        let text: String = Self.source(of: object).uri
        guard let uri = RegistryURI(text) else { return }
        do {
            if object.kind == .model {
                let found: ModelsV1alpha1.ModelSpec = try await RegistryRecord(
                    uri, text, try await connect(for: object)
                ).spec
                // What the author wrote stays.
                let patch: JSON = ModelsV1alpha1.Model.patch {
                    let own: ModelsV1alpha1.ModelSpec = ModelsV1alpha1.Model(object.json).spec
                    $0.metadata.resourceVersion = object.resourceVersion
                    $0.spec.lineage = ModelPodTemplate.merge(found.lineage, own.lineage)
                    if !found.metrics.isAbsent {
                        $0.spec.metrics = ModelPodTemplate.merge(found.metrics, own.metrics)
                    }
                    if !found.parameters.isAbsent {
                        $0.spec.parameters = ModelPodTemplate.merge(
                            found.parameters, own.parameters)
                    }
                }
                _ = try await client.patch(Self.address(of: object), patch)
            } else {
                try await follow(uri, text, for: object)
            }
            problems[object.uid] = nil
        } catch {
            guard !Task.isCancelled, (error as? APIFailure)?.reason != .conflict else { return }
            await report(
                "cannot resolve \(text): \((error as? APIFailure)?.message ?? "\(error)")", text,
                of: object)
        }
    }

    /// A source that does not answer stays unpinned, since nodes may reach it or have it cached.
    private func resolve(_ pin: SourcePin, of object: Resource) async {
        let model: ModelsV1alpha1.ModelStatus = ModelsV1alpha1.Model(object.json).status
        let status: ModelsV1alpha1.ModelDeploymentStatus = ModelsV1alpha1.ModelDeployment(
            object.json
        ).status
        // Nodes have it under its plain URI, from an earlier release.
        let isInUse: Bool =
            object.annotation(SourcePin.annotation) == nil
            && (model.firstServedTime != nil || !model.prefetch.isAbsent
                || !status.latestReadyRevision.isEmpty
                    && status.observedGeneration == object.generation
                    && status.latestReadyRevision == status.latestCreatedRevision)
        var revision: String?
        do {
            if !isInUse { revision = try await ask(about: pin, of: object) }
        } catch {
            guard !Task.isCancelled else { return }
            await warn(
                "SourceNotPinned",
                "cannot resolve \(ModelVolume.redacted(pin.uri)), so each node takes what it has then: "
                    + ((error as? APIFailure)?.message ?? "\(error)"), object)
        }
        // The next period tries again.
        try? await annotate(object, pin.text(revision: revision), as: SourcePin.annotation)
    }

    private func ask(about pin: SourcePin, of object: Resource) async throws -> String? {
        var volume: ModelVolume = ModelVolume(uri: pin.uri)
        volume.secretName = Self.source(of: object).secretName
        let access: ModelAccess = try await access(for: object)
        return try await withThrowingTaskGroup(of: String.self) { [volume, clockwork] group in
            group.addTask { try await SourceClient.revision(of: volume, access) }
            group.addTask {
                await clockwork.pause(milliseconds: 15_000)
                throw ModelFailure.unavailable("no response within 15 seconds")
            }
            defer { group.cancelAll() }
            return try await group.next()
        }
    }

    private func follow(_ uri: RegistryURI, _ text: String, for deployment: Resource) async throws {
        let pin: RegistryPin? = RegistryPin(of: deployment)
        let verdict: (version: String, text: String)? = pin.flatMap {
            Self.verdict(of: deployment, on: $0)
        }
        let note: String? = verdict.map { "\(uri.name ?? "")/\($0.version) \($0.text)" }
        let hasNews: Bool =
            !outbound.isRehearsal && uri.name != nil && note != nil
            && note != verdicts[deployment.uid]
        let hasModel: Bool =
            pin.flatMap { caches[.model]?[ObjectKey(deployment.namespace, $0.model)] } != nil
        guard uri.moves || !hasModel || hasNews else { return }
        let registry: MLflowClient = try await connect(for: deployment)
        let current: JSON? = try await registry.version(uri)
        if hasNews, let verdict, let name = uri.name {
            do throws(ModelFailure) {
                try await registry.setTag(
                    "keelson.\(deployment.namespace).\(deployment.name)", to: verdict.text,
                    name: name,
                    version: verdict.version)
            } catch {
                // Credentials that may only read still follow the alias.
                await warn(
                    "VerdictNotRecorded", "cannot tag version \(verdict.version): \(error)",
                    deployment)
            }
            verdicts[deployment.uid] = note
        }
        guard !hasModel || (uri.moves && current["version"].stringValue != pin?.version) else {
            return
        }
        let record: RegistryRecord = try await RegistryRecord(uri, text, registry, version: current)
        let model: Resource = Resource(record.model(for: deployment))
        if caches[.model]?[model.key] == nil {
            do throws(APIFailure) {
                _ = try await client.create(
                    model.json, at: ObjectClient.Address(.model, namespace: model.namespace))
            } catch {
                if error.reason != .alreadyExists { throw error }
            }
        }
        let new: RegistryPin = RegistryPin(
            uri: record.uri, version: record.version, model: model.name)
        guard new != pin else { return }
        try await annotate(deployment, RegistryPin.text(new, problem: nil, for: text))
        await events.tell(
            EventNote(
                about: deployment.reference, uid: deployment.uid, type: .normal,
                reason: "VersionResolved",
                message: "\(text) is \(record.uri)", component: Self.component))
        let older: [Resource] = (caches[.model]?.owned(by: deployment.uid) ?? []).filter {
            $0.name != model.name
        }
        .sorted { $0.creation < $1.creation }
        for old in older.dropLast(Self.modelsMax - 1) {
            _ = try await client.delete(Self.address(of: old), uid: old.uid)
        }
    }

    /// Nil while the pinned version is being tried.
    private static func verdict(of deployment: Resource, on pin: RegistryPin) -> (
        version: String, text: String
    )? {
        let status: ModelsV1alpha1.ModelDeploymentStatus = ModelsV1alpha1.ModelDeployment(
            deployment.json
        ).status
        // An annotation changes no generation, so the status must itself name the version.
        guard status.modelStatus.targetVersion == pin.version else { return nil }
        if status.modelStatus.transitionStatus == "BlockedByFailedLoad" {
            let failure: ModelsV1alpha1.FailureInfo = status.modelStatus.lastFailureInfo
            // Other messages quote the server's log, which readers of the registry may not see.
            let why: String =
                failure.reason == "AnalysisFailed" ? failure.message : failure.reason
            return (pin.version, "RolledBack: " + why)
        }
        let isPromoted: Bool =
            !status.latestReadyRevision.isEmpty
            && status.latestReadyRevision == status.latestCreatedRevision
        return isPromoted ? (pin.version, "Promoted") : nil
    }

    private func connect(for object: Resource) async throws -> MLflowClient {
        try MLflowClient(try await access(for: object))
    }

    private func access(for object: Resource) async throws -> ModelAccess {
        var labels: StringMap = ModelsV1alpha1.ModelDeployment(object.json).spec.template.metadata
            .labels
        if object.kind == .modelDeployment {
            labels[GatewayContract.deploymentLabel] = object.name
        }
        var access: ModelAccess = try await outbound.access(in: object.namespace, labels: labels)
        guard let name = Self.source(of: object)[optional: \.secretName] else { return access }
        let secret: JSON = try await client.get(
            ObjectClient.Address(
                GroupVersionKind(group: "", version: "v1", kind: "Secret"),
                namespace: object.namespace, name: name))
        await access.read(secret, client)
        return access
    }

    /// A version that is pinned stays so.
    private func report(_ problem: String, _ uri: String, of object: Resource) async {
        let text: String = RegistryPin.text(nil, problem: problem, for: uri)
        if object.kind == .modelDeployment, RegistryPin(of: object) == nil,
            object.annotation(RegistryPin.annotation) != text
        {
            // The next period tries again.
            try? await annotate(object, text)
        }
        guard problems.updateValue(problem, forKey: object.uid) != problem else { return }
        await warn("RegistryUnavailable", problem, object)
    }

    private func warn(_ reason: String, _ message: String, _ object: Resource) async {
        await events.tell(
            EventNote(
                about: object.reference, uid: object.uid, type: .warning, reason: reason,
                message: message,
                component: Self.component))
    }

    private func annotate(
        _ deployment: Resource, _ text: String, as key: String = RegistryPin.annotation
    ) async throws(APIFailure) {
        let patch: JSON = Resource.patch {
            $0.metadata.uid = deployment.uid
            $0.metadata.annotations[key] = text
        }
        _ = try await client.patch(Self.address(of: deployment), patch)
    }

    private static func address(of object: Resource) -> ObjectClient.Address {
        ObjectClient.Address(object.kind, namespace: object.namespace, name: object.name)
    }
}
