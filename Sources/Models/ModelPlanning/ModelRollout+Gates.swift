internal import GatewayModel
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// The user's own evidence: `spec.rollout.checks` and `spec.rollout.webhook`.
extension ModelRollout {
    private var rolloutSpec: JSON? { deployment.json["spec"]["rollout"] }
    var hasChecks: Bool { rolloutSpec["checks"][0] != nil }
    var hasWebhook: Bool { rolloutSpec["webhook"] != nil && !preparesStable }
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
        let webhook: JSON? = rolloutSpec["webhook"]
        let waiting: String =
            "it waits for the webhook, a ready pod behind port \(webhook["port"].integerValue ?? 80) "
            + "of Service \(webhook["service"].stringValue ?? "")"
        let before: String = progress?.message ?? ""
        progress?.message = before + "; " + (answer?.describing("holds it") ?? waiting)
        return false
    }

    /// What the gateways need to ask it.
    var webhookSettings: JSON? {
        guard asksWebhook, var webhook = rolloutSpec["webhook"] else { return nil }
        var body: JSON = [
            "namespace": .string(deployment.namespace), "name": .string(deployment.name),
        ]
        let state: JSON? = progress?.json
        for field in ["id", "revision", "phase", "step", "percent"] { body[field] = state[field] }
        body["version"] = progress.flatMap { revisions[$0.revision]?.version }
            .map(JSON.string)
        body["stableRevision"] = stable.map(JSON.string)
        body["stableVersion"] = stable.flatMap { revisions[$0]?.version }.map(JSON.string)
        webhook["body"] = body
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
        let gates: JSON = [rolloutSpec["checks"] ?? .null, rolloutSpec["webhook"] ?? .null]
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
