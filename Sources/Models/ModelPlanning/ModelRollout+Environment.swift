internal import ModelKinds
internal import Planning
internal import ResourceModel

/// A revision on the Python server has a ConfigMap of its name. Until its first replica has reported a lock, the
/// revision runs only that replica, and does not count as ready.
extension ModelRollout {
    static let replicaCondition: String = "ReplicaProblem"
    private static let watchedPodsMax: Int = 100

    static func awaitsLock(
        _ name: String, _ template: JSON?, of owner: ModelDeployment, in observed: Observed
    ) -> Bool {
        PythonServer.isUsed(by: CoreV1.PodTemplateSpec(template ?? .null).server.json)
            && environment(name, of: owner, in: observed)?.lock == nil
    }

    private static func environment(
        _ name: String, of owner: ModelDeployment, in observed: Observed
    ) -> RevisionEnvironment? {
        let found: Resource? = observed[ModelDeploymentPlanner.configMapKind][
            ObjectKey(owner.namespace, name)]
        return found?.controller?.uid == owner.uid
            ? found.map { RevisionEnvironment($0.json) } : nil
    }

    func environment(of name: String) -> RevisionEnvironment? {
        Self.environment(name, of: deployment, in: observed)
    }

    /// It comes before the Deployment in a plan, so no pod starts from the ConfigMap of an earlier owner.
    mutating func prepareEnvironment(of revision: ModelRevision) {
        guard PythonServer.isUsed(by: CoreV1.PodTemplateSpec(revision.template).server.json) else {
            return
        }
        guard environment(of: revision.name) == nil else { return recordDefinition(of: revision) }
        plan.append(.create(newEnvironment(of: revision, previousLock: nil).json))
    }

    /// - Parameter previousLock: what to try first, in place of the stable revision's lock.
    func newEnvironment(of revision: ModelRevision, previousLock: String?) -> RevisionEnvironment {
        var definition: ModelsV1alpha1.ModelSpec = revision.model.definition
        if definition.example.isAbsent {
            definition.example =
                ModelsV1alpha1.ModelDeploymentSpec(revision.pinnedSpec).example.rows
        }
        return RevisionEnvironment(
            childMetadata(revision.name), modules: settings.pythonModules(), definition: definition,
            previousLock: previousLock ?? stable.flatMap(environment(of:))?.lock,
            stable: revisionToCompare(with: revision.name)
        ).requiring(
            requiredContract, isStated: !deployment.spec.contract.isAbsent,
            presentHash: presentContractHash
        ).tolerating(percent: tolerancePercent, isDefault: hasDefaultTolerance)
    }

    /// Removes a ConfigMap that an earlier release left without a lock.
    /// - Returns: whether it did, after which the revision is planned again.
    mutating func discardOutdatedEnvironment() -> Bool {
        guard let name = targetName, let old = environment(of: name),
            !isBlocked || lastFailure.modelRevisionName != name || stable == nil,
            old.lock == nil, old.token == nil
        else { return false }
        if let present = revisions[name]?.resource {
            plan.append(.delete(present.reference, uid: present.uid, .background))
        }
        plan.append(.delete(old.reference, uid: old.uid, .background))
        return true
    }

    /// Gives the Model what its spec leaves out, once.
    private mutating func recordDefinition(of revision: ModelRevision) {
        let model: ModelsV1alpha1.Model = revision.model
        guard !model.isAbsent, let found = environment(of: revision.name), let lock = found.lock,
            !isBlocked, refusal(of: revision.name) == nil
        else { return }
        var status: ModelsV1alpha1.ModelStatus = model.status
        if model.definition.python.lock.isEmpty,
            ["", found.pythonVersion].contains(model.spec.python.version)
        {
            status.python.lock = lock
            if model.spec.python.version.isEmpty { status.python.version = found.pythonVersion }
        }
        if model.definition.schema.isAbsent, !found.schema.isAbsent { status.schema = found.schema }
        if status.json != model.status.json { plan.updateStatus(of: model, to: status.json) }
    }

    /// Whether the first replica of a new revision is installing its packages or loading its model.
    func isStarting(_ name: String) -> Bool {
        name != stable && progress?.percent == nil && environment(of: name) != nil
            && pods(of: name).contains { $0.isActive && $0.phase == .running }
    }

    func readyPods(of name: String) -> [Pod] { pods(of: name).filter { $0.isActive && $0.isReady } }

    /// `status.queries`, which `ReplicaInspector` acts on.
    var queries: [ModelsV1alpha1.ModelQuery] {
        func ask(_ type: String, for name: String, _ pods: ArraySlice<Pod>) -> [ModelsV1alpha1
            .ModelQuery]
        {
            pods.map { pod in
                .with {
                    $0.type = type
                    $0.revision = name
                    $0.pod = pod.name
                }
            }
        }
        var all: [ModelsV1alpha1.ModelQuery] = []
        if let name = targetName, let stable, lacksBaseline(name) {
            all = ask("Baseline", for: name, readyPods(of: stable).prefix(1))
        }
        for name in revisions.keys.sorted() where environment(of: name)?.token != nil {
            all +=
                revisions[name]?.awaitsLock == true
                ? ask("Report", for: name, readyPods(of: name).prefix(1))
                : ask("Health", for: name, readyPods(of: name).prefix(Self.watchedPodsMax))
        }
        return all
    }

    /// The exit code with which the Python server of a revision that has never been ready has ended.
    func startupExitCode(of name: String) -> Int? {
        revisions[name]?.awaitsLock == true && lastFailure.modelRevisionName == name
            ? lastFailure.exitCode : nil
    }

    /// Says so if a replica has other files than those with which its Model's lock was found.
    func changedFiles(of name: String) -> String? {
        guard let object = revisions[name]?.resource.annotation(ModelRevision.modelAnnotation),
            case let model = ModelsV1alpha1.Model(
                observed[.model][ObjectKey(deployment.namespace, object)]?.json ?? .null),
            !model.status.python.isAbsent, !model.status.sha256.isEmpty, model.spec.sha256.isEmpty
        else { return nil }
        for pod in pods(of: name) where pod.isActive {
            guard case .fetched(let digest, _) = ModelReport(of: pod.json),
                digest != model.status.sha256
            else { continue }
            return
                "the files at the URI of Model \(object) have changed since it first served: pod \(pod.name) got the sha256 \(digest). "
                + "Put the old files back, or create a new version"
        }
        return nil
    }

    func reportReplicas(in conditions: inout Conditions) {
        for name in revisions.keys.sorted() {
            if let problem = changedFiles(of: name) {
                return conditions.set(
                    Self.replicaCondition, "True", "FilesChanged", problem, at: now)
            }
            if let problem = environment(of: name)?.workerProblem,
                pods(of: name).contains(where: { problem.hasPrefix("pod \($0.name):") })
            {
                return conditions.set(
                    Self.replicaCondition, "True", "WorkerReplaced", problem, at: now)
            }
        }
        conditions.remove(Self.replicaCondition)
    }
}
