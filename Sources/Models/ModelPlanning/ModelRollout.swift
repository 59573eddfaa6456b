internal import GatewayModel
internal import ModelKinds
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// One reconciliation of a ModelDeployment.
struct ModelRollout {
    /// The Deployment of a revision.
    struct Revision {
        let json: JSON
        let awaitsLock: Bool
        var resource: Deployment { Deployment(json) }
        var replicas: Int { resource.spec.replicas ?? 1 }
        var total: Int { resource.status.replicas }
        var ready: Int { resource.status.readyReplicas }
        var available: Int { awaitsLock ? 0 : resource.status.availableReplicas }
        var version: String? { resource.annotation(ModelRevision.versionAnnotation) }

        var isReady: Bool {
            available >= replicas
                && resource.status.observedGeneration >= Int(resource.generation)
        }

        var isOverdue: Bool {
            resource.status.conditions.first { $0.type == "Progressing" }?.reason
                == "ProgressDeadlineExceeded"
        }
    }

    let deployment: ModelDeployment
    let observed: Observed
    let now: WallTime
    let settings: ServingSettings
    /// By name.
    let revisions: [String: Revision]
    /// The sum of the gateways' reports.
    let load: RouteReport
    let scaling: ModelScaling
    var plan: Plan = Plan()
    /// The revision to roll to, or why there is none.
    var target: Result<ModelRevision, ModelResolution.Failure>
    /// The target is the canary's stable version; the canary itself comes next.
    var preparesStable: Bool = false
    /// Percent of requests by revision.
    var traffic: [String: Int] = [:]
    /// The revision that was promoted last.
    var stable: String?
    /// `lastFailureInfo`.
    var failure: JSON?
    var lastFailure: ModelsV1alpha1.FailureInfo { .init(failure ?? .null) }
    /// The target was given up, and is not tried again until the spec changes.
    var isBlocked: Bool
    /// `status.rollout`; nil unless a revision is being tried or was rolled back.
    var progress: RolloutState?
    var fallback: RolloutFallback?
    /// The present step waits only for the webhook.
    var asksWebhook: Bool = false
    /// Nil unless requests need a key.
    var apiKeys: (annotation: String, status: JSON)?

    init(
        of deployment: ModelDeployment, in observed: Observed, at now: WallTime,
        settings: ServingSettings
    ) {
        self.settings = settings
        let runsImages: Bool = settings.runsImages
        self.deployment = deployment
        self.observed = observed
        self.now = now
        let owned: [Resource] = observed[.deployment].owned(by: deployment.uid)
        let revisions: [String: Revision] = Dictionary(
            uniqueKeysWithValues: owned.filter {
                !$0.isTerminating && !GatewayContract.isShared($0)
            }
            .map {
                let awaitsLock: Bool = Self.awaitsLock(
                    $0.name, Deployment($0.json).spec.template.json, of: deployment, in: observed)
                return ($0.name, Revision(json: $0.json, awaitsLock: awaitsLock))
            })
        self.revisions = revisions
        stable = deployment.latestReadyRevision.flatMap { revisions[$0] == nil ? nil : $0 }
        let status: ModelsV1alpha1.ModelDeploymentStatus = deployment.status
        failure = status.modelStatus.lastFailureInfo.json.objectValue.map(JSON.object)
        isBlocked = status.modelStatus.transitionStatus == "BlockedByFailedLoad"
        progress = RolloutState(status.rollout)
        fallback = RolloutFallback(status.fallback)
        // After the clock was set back, a start in the future would hold the stage and hide crashes.
        if progress?.startTime ?? now > now { progress?.startTime = now }
        if progress?.stepStartTime ?? now > now { progress?.stepStartTime = now }
        if fallback?.startTime ?? now > now { fallback?.startTime = now }
        load = GatewayContract.total(
            of: observed[.leaseResource].owned(by: deployment.uid),
            trial: Self.trialID(progress: progress, fallback: fallback), at: now)
        scaling = ModelScaling(deployment, load: load, at: now)
        target = Self.revision(
            of: deployment, version: nil, among: revisions, in: observed, runsImages)
        if let version = deployment.stableVersion, case .success = target,
            stable.flatMap({ revisions[$0] })?.version != version
        {
            preparesStable = true
            target = Self.revision(
                of: deployment, version: version, among: revisions, in: observed, runsImages)
        }
    }

    private static func revision(
        of deployment: ModelDeployment, version: String?, among known: [String: Revision],
        in observed: Observed, _ runsImages: Bool
    ) -> Result<ModelRevision, ModelResolution.Failure> {
        do throws(ModelResolution.Failure) {
            return .success(
                try ModelRevision.resolve(
                    deployment, version: version, existing: known.mapValues(\.json), in: observed,
                    runsImages: runsImages))
        } catch {
            return .failure(error)
        }
    }

    var targetName: String? {
        // Why there is none is reported in the status.
        try? target.get().name
    }

    mutating func step() {
        if adoptHistory() || recordLibraries() || discardOutdatedEnvironment() { return }
        if migrateHostImages() || updateReturningRevisions() { return }
        publishKeys()
        settleSupersededTrial()
        watchPromoted()
        switch target {
        case .failure(let problem):
            failure =
                ModelsV1alpha1.FailureInfo.with {
                    $0.reason = problem.reason
                    $0.message = problem.message
                    $0.time = lastFailure.message == problem.message ? lastFailure.time ?? now : now
                }.json
            if problem.isPending { failure = nil }
            progress = nil
            if let stable {
                traffic = [stable: 100]
                scale(stable, to: scaling.replicas)
                prepareService()
            }
        case .success(let revision):
            if lastFailure.modelRevisionName != revision.name {
                failure = nil
                isBlocked = false
            }
            prepareEnvironment(of: revision)
            if let stable, stable != revision.name {
                roll(from: stable, to: revision)
            } else if stable == nil, let trouble = refusal(of: revision.name) {
                refuse(revision.name, because: trouble)
            } else if stable == nil, hasChecks || hasWebhook, !scaling.isStopped {
                serveOnceChecked(revision)
            } else {
                serveAlone(revision)
            }
            prepareService()
            forgetOthers(than: revision)
            recordHistory(of: revision)
        }
        if let seconds = scaling.recheckSeconds { plan.append(.requeue(afterSeconds: seconds)) }
        tellOfChangedContract()
        writeStatus()
    }

    /// A candidate that has all the traffic, and has done nothing wrong, keeps it when a third
    /// revision is asked for. Otherwise clients would see the old version again.
    private mutating func settleSupersededTrial() {
        guard progress?.phase == .verifying, let name = progress?.revision,
            name != targetName, stable != targetName, revisions[name]?.available ?? 0 > 0,
            objection(to: name) == nil, !hasWebhook,
            load.trial.map({ RolloutAnalysis.allowsNextStep($0, margins) }) != false
        else { return }
        promote(name, fallback: nextFallback(of: name))
    }

    /// There is no other revision that could serve.
    private mutating func serveAlone(_ revision: ModelRevision) {
        traffic = [revision.name: 100]
        progress = nil
        guard let present = revisions[revision.name] else {
            return create(revision, replicas: scaling.replicas)
        }
        scale(revision.name, to: scaling.replicas)
        if stable == revision.name {
            isBlocked = false
            if present.isReady { failure = nil } else { noteTrouble(of: revision.name) }
        } else if present.isReady || present.available > 0 {
            // As soon as it serves: from then on a newer one must not take it away.
            promote(revision.name)
        } else {
            noteTrouble(of: revision.name)
            if startupExitCode(of: revision.name) == PythonServer.refusedCode { isBlocked = true }
            if present.isOverdue { noteOverdue(revision.name) }
        }
    }

    mutating func promote(_ name: String, fallback: RolloutFallback? = nil) {
        traffic = [name: 100]
        (stable, self.fallback) = (name, fallback)
        (failure, progress, isBlocked) = (nil, nil, false)
        tell(.normal, "Promoted", "Revision \(name) serves all requests")
    }

    mutating func create(_ revision: ModelRevision, replicas: Int) {
        guard !revision.awaitsPin || !settings.pinsSources else { return }
        var revision: ModelRevision = revision
        if let volume = download(for: revision) { revision.ask(for: volume) }
        let awaitsLock: Bool = Self.awaitsLock(
            revision.name, revision.template, of: deployment, in: observed)
        let object: JSON = revision.deployment(replicas: awaitsLock ? min(1, replicas) : replicas)
        plan.append(.create(settings.delivery?.adapt(object, in: observed) ?? object))
        tell(.normal, "RevisionCreated", "Created revision \(revision.name)")
    }

    func childMetadata(_ name: String) -> MetaV1.ObjectMeta {
        .init(
            name: name, labels: [ModelRevision.deploymentLabel: deployment.name],
            controlledBy: deployment)
    }

    mutating func scale(_ name: String, to wanted: Int) {
        guard let revision = revisions[name] else { return }
        let count: Int = revision.awaitsLock ? min(wanted, max(1, revision.replicas)) : wanted
        guard revision.replicas != count else { return }
        plan.append(
            .scale(
                revision.resource.reference, from: revision.replicas, to: count,
                resourceVersion: revision.resource.resourceVersion))
    }

    private mutating func forgetOthers(than revision: ModelRevision) {
        // A promotion counts once it is in the status, which is written last.
        let kept: [String?] = [
            revision.name, stable, deployment.latestReadyRevision, fallback?.revision,
        ]
        for (name, other) in revisions.sorted(by: { $0.key < $1.key }) where !kept.contains(name) {
            plan.append(.delete(other.resource.reference, uid: other.resource.uid, .background))
        }
    }

    mutating func tell(_ type: EventNote.Kind, _ reason: String, _ message: String) {
        plan.emit(type, reason, message, about: deployment, by: ModelDeploymentPlanner.name)
    }
}
