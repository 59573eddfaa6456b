internal import GatewayModel
internal import ModelKinds
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// The user's own evidence: `spec.rollout.checks` and `spec.rollout.webhook`.
extension ModelRollout {
    private var rolloutSpec: ModelsV1alpha1.ModelRollout { deployment.spec.rollout }
    var hasChecks: Bool { !rolloutSpec.checks.isEmpty }
    var hasWebhook: Bool { !rolloutSpec.webhook.isAbsent && !preparesStable }
    var havePassedChecks: Bool { !hasChecks || trialReport?.checksPassed == true }

    /// Has the webhook asked about a step that is otherwise over. If it fails the step, that is the
    /// trial's verdict.
    mutating func webhookPasses(step: Int) -> Bool {
        guard hasWebhook else { return true }
        let answer: RolloutWebhookResponse? = trialReport?.webhook.flatMap {
            $0.step == step ? $0 : nil
        }
        guard answer?.verdict != .pass else { return true }
        asksWebhook = true
        let webhook: ModelsV1alpha1.ModelWebhook = rolloutSpec.webhook
        let waiting: String =
            "it waits for the webhook, a ready pod behind port \(webhook.port ?? 80) "
            + "of Service \(webhook.service)"
        let before: String = progress?.message ?? ""
        progress?.message = before + "; " + (answer?.describing("holds it") ?? waiting)
        return false
    }

    /// What the gateways need to ask it.
    var webhookSettings: ServingV1.Webhook? {
        guard asksWebhook, !rolloutSpec.webhook.isAbsent else { return nil }
        var webhook = ServingV1.Webhook(rolloutSpec.webhook.json)
        webhook.body = .init(
            namespace: deployment.namespace, name: deployment.name, id: progress?.id,
            revision: progress?.revision, phase: progress?.phase.rawValue, step: progress?.step,
            percent: progress?.percent,
            version: progress.flatMap { revisions[$0.revision]?.version }, stableRevision: stable,
            stableVersion: stable.flatMap { revisions[$0]?.version })
        return webhook
    }

    /// A first revision gets no requests before it has passed either. With nothing to go back to, one
    /// that fails keeps its replicas, and is tried again when the checks or the webhook change.
    mutating func serveOnceChecked(_ revision: ModelRevision) {
        let name: String = revision.name
        traffic = [name: 0]
        guard let present = revisions[name] else {
            progress = nil
            return create(revision, replicas: max(1, scaling.replicas))
        }
        scale(name, to: max(1, scaling.replicas))
        let checks: JSON? = rolloutSpec[optional: \.checks].map { .array($0.map(\.json)) }
        let gates: JSON = [checks ?? .null, rolloutSpec.webhook.json]
        let id: String = present.resource.uid + "-" + ChildNames.hash(gates, collisions: 0)
        if progress?.id != id {
            if progress?.phase == .rolledBack { (failure, isBlocked) = (nil, false) }
            progress = RolloutState(id: id, revision: name, phase: .loading)
        }
        guard progress?.phase != .rolledBack else { return }
        if let trouble = objection(to: name) ?? verdict(on: trialReport) {
            note(trouble, of: name)
            isBlocked = true
            progress?.rollBack()
            return
        }
        guard present.available > 0 else {
            noteTrouble(of: name)
            if startupExitCode(of: name) == PythonServer.refusedCode { isBlocked = true }
            if present.isOverdue { noteOverdue(name) }
            return
        }
        (failure, isBlocked) = (nil, false)
        progress = RolloutState(
            id: id, revision: name, phase: .checking, step: 0, percent: 0,
            message: "is being checked")
        if isRequested(ModelDeploymentPlanner.promoteAnnotation) { return promote(name) }
        if havePassedChecks, webhookPasses(step: 0) { promote(name) }
    }

    /// Why the streams of a revision condemn it; nil if they do not.
    func tokenVerdict(on name: String, against stable: String?) -> Trouble? {
        let usage: [String: ModelUsage.Revision] = load.usage.revisions
        guard let candidate = usage[name], let baseline = stable.flatMap({ usage[$0] }) else {
            return nil
        }
        return RolloutAnalysis.verdict(on: candidate, against: baseline, margins)
            .map { Trouble(reason: "AnalysisFailed", message: $0) }
    }
}
