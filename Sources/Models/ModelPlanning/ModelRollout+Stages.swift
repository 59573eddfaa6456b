internal import GatewayModel
internal import ModelKinds
internal import ModelRouting
internal import Planning
internal import ResourceModel

/// A period of a rollout during which the candidate has a fixed share of the requests.
private struct RolloutStage {
    var phase: RolloutState.Phase
    var percent: Int
    var requests: Int = 0
    var seconds: Int = 0

    static func all(of deployment: ModelDeployment, isPlain: Bool) -> [RolloutStage] {
        func held(_ phase: RolloutState.Phase, _ json: JSON) -> RolloutStage {
            let stage = ModelsV1alpha1.ModelRolloutStep(json)
            return RolloutStage(
                phase: phase, percent: stage.percent,
                requests: stage.minRequests ?? RolloutAnalysis.samplesMin,
                seconds: stage.minSeconds.count)
        }
        let rollout: ModelsV1alpha1.ModelRollout = deployment.spec.rollout
        let last: RolloutStage = RolloutStage(
            phase: .verifying, percent: 100,
            seconds: rollout.verifySeconds?.count ?? 30)
        guard !isPlain else { return [last] }
        var first: [RolloutStage] =
            rollout.shadow.isAbsent ? [] : [held(.shadowing, rollout.shadow.json)]
        if !rollout.checks.isEmpty || (!rollout.webhook.isAbsent && !deployment.recreates) {
            first.insert(RolloutStage(phase: .checking, percent: 0), at: 0)
        }
        if let percent = deployment.canaryPercent {
            return first + [RolloutStage(phase: .paused, percent: percent)]
        }
        return first + rollout.steps.map { held(.progressing, $0.json) } + [last]
    }
}

/// Leading a candidate through its stages to promotion or rollback.
extension ModelRollout {
    mutating func roll(from stable: String, to revision: ModelRevision) {
        let name: String = revision.name
        let present: Revision? = revisions[name]
        traffic = [stable: 100]
        // A candidate's Deployment is new for each attempt, so its UID identifies the rollout.
        if progress?.revision != name
            || progress?.id != present?.resource.uid
        {
            progress = RolloutState(
                id: present?.resource.uid, revision: name,
                phase: isBlocked ? .rolledBack : .loading,
                progressDeadlineSeconds: deployment.progressDeadlineSeconds)
        }
        guard !isBlocked else { return stayRolledBack(from: name, to: stable) }
        let stages: [RolloutStage] = RolloutStage.all(
            of: deployment, isPlain: preparesStable || scaling.isStopped)
        let index: Int = min(max(0, progress?.step ?? 0), stages.count - 1)
        let isForced: Bool = isRequested(ModelDeploymentPlanner.promoteAnnotation)
        let stage: RolloutStage = stages[index]
        let hasBegun: Bool = progress?.startTime != nil
        var wanted: Int = replicas(atPercent: isForced ? 100 : stage.percent)
        // A model that sleeps is still loaded once, to prove that it can be.
        if !hasBegun || stage.phase == .checking, !scaling.isStopped { wanted = max(1, wanted) }
        if let trouble = objection(to: name) {
            return rollBack(from: name, to: stable, because: trouble)
        }
        guard !awaitBaseline(for: revision) else { return }
        noteTrouble(of: name)
        if [PythonServer.loadFailedCode, PythonServer.refusedCode].contains(
            startupExitCode(of: name))
        {
            return rollBack(from: name, to: stable, because: nil)
        }
        // With Recreate nothing serves meanwhile, so the deadline is not waited out.
        if deployment.recreates, failure != nil, lastFailure.reason != "Unschedulable" {
            return rollBack(from: name, to: stable, because: nil)
        }
        if present?.isOverdue == true {
            noteOverdue(name)
            return rollBack(from: name, to: stable, because: nil)
        }
        let replaying: Int = trialReport?.evidence.contains { $0.pending > 0 } == true ? 1 : 0
        scale(
            stable,
            to: deployment.recreates || scaling.isStopped ? 0 : max(replaying, scaling.replicas))
        if deployment.recreates {
            traffic = [name: 100]
            if hasPods(stable) { return scale(name, to: 0) }
        }
        guard let present else { return create(revision, replicas: wanted) }
        scale(name, to: wanted)
        followDeadline(of: present)
        let isReady: Bool = present.isReady && present.replicas == wanted
        if isReady, isForced || scaling.isStopped && stage.phase != .paused {
            return promote(name, fallback: isForced ? nil : nextFallback(of: name))
        }
        let isEntered: Bool =
            progress?.phase == stage.phase
            && progress?.percent == stage.percent
        // A manual canary that serves takes a new share at once, while its replicas follow.
        if !isEntered, isReady || (hasBegun && stage.phase == .paused && present.available > 0) {
            enter(stage, index)
        }
        guard let percent = progress?.percent else { return }
        traffic = percent == 100 ? [name: 100] : [stable: 100 - percent, name: percent]
        describe(stage)
        if progress?.phase == stage.phase, percent == stage.percent {
            advance(from: stage, index, isLast: index == stages.count - 1, name)
        }
    }

    private func replicas(atPercent percent: Int) -> Int {
        scaling.replicas == 0 ? 0 : max(1, (percent * scaling.replicas + 99) / 100)
    }

    func isRequested(_ annotation: String) -> Bool {
        progress?.id != nil && deployment.annotation(annotation) == progress?.id
    }

    private func hasPods(_ name: String) -> Bool {
        revisions[name]?.replicas ?? 0 > 0 || pods(of: name).contains { !$0.isFinished }
    }

    var trialReport: CanaryReport? {
        let isCurrent: Bool =
            progress?.percent != nil
            && load.trial?.id == Self.trialID(progress: progress, fallback: fallback)
        return isCurrent ? load.trial : nil
    }

    private var candidateRequests: Int { trialReport?.main.telling ?? 0 }

    var margins: RolloutMargins {
        GatewayContract.margins(deployment.spec.rollout.analysis)
    }

    private var isInDoubt: Bool {
        trialReport.map { !RolloutAnalysis.allowsNextStep($0, margins) } ?? false
    }

    private mutating func enter(_ stage: RolloutStage, _ index: Int) {
        guard var state = progress else { return }
        (state.phase, state.step, state.percent) = (stage.phase, index, stage.percent)
        (state.startTime, state.stepStartTime) = (state.startTime ?? now, now)
        state.stepStartRequests = candidateRequests
        progress = state
    }

    private mutating func advance(
        from stage: RolloutStage, _ index: Int, isLast: Bool, _ name: String
    ) {
        // The webhook can fail a manual canary, but not promote it.
        guard stage.phase != .paused else {
            asksWebhook = hasWebhook
            return
        }
        // A gateway that was restarted counts from zero again.
        let start: Int = min(progress?.stepStartRequests ?? 0, candidateRequests)
        progress?.stepStartRequests = start
        let since: WallTime = progress?.stepStartTime ?? now
        let left: Int64 = Int64(stage.seconds) - now.seconds(since: since)
        guard left <= 0 else { return plan.append(.requeue(afterSeconds: left)) }
        guard candidateRequests - start >= stage.requests, !isInDoubt,
            stage.phase != .checking || havePassedChecks, webhookPasses(step: index)
        else { return }
        guard !isLast else {
            guard scaling.replicas == 0 || revisions[name]?.available ?? 0 > 0 else { return }
            return promote(name, fallback: nextFallback(of: name))
        }
        // The next stage is entered even if it has the same share.
        progress?.step = index + 1
        progress?.phase = .loading
    }

    private mutating func describe(_ stage: RolloutStage) {
        let report: CanaryReport = trialReport ?? CanaryReport(id: "")
        var text: String =
            progress?.phase == .shadowing
            ? "gets copies of requests" : "gets \(progress?.percent ?? 0)% of requests"
        guard progress?.phase != .checking else {
            progress?.message = "is being checked"
            return
        }
        text += "; \(report.main.blamed) of \(report.main.telling) failed"
        if report.main.failures > 0 { text += " (\(RolloutAnalysis.baseline(report.main)))" }
        if let p95 = report.candidate.milliseconds(atQuantile: 0.95) {
            text += "; p95 \(Int(p95)) ms"
            if let usual = report.stable.milliseconds(atQuantile: 0.95) {
                text += " (stable: \(Int(usual)) ms)"
            }
        }
        if report.compared > 0 {
            text += "; \(report.disagreements) of \(report.compared) shadowed responses differ"
        }
        if stage.requests > 0 { text += "; this step needs \(stage.requests) requests" }
        if isInDoubt, stage.phase != .paused {
            text += "; more requests must outweigh its failures"
        }
        progress?.message = text
    }

    /// Why the candidate must go now; nil if nothing speaks against it.
    func objection(to name: String) -> Trouble? {
        if isRequested(ModelDeploymentPlanner.abortAnnotation) {
            // Its pods go, and with them the only other record of why it did not start.
            let isItsOwn: Bool = lastFailure.modelRevisionName == name
            let cause: String? = isItsOwn && !isBlocked ? lastFailure.message : nil
            return Trouble(
                reason: "RolloutAborted",
                message: "the rollout was aborted" + (cause.map { ": " + $0 } ?? ""))
        }
        if let trouble = refusal(of: name) { return trouble }
        guard let start = progress?.startTime else { return nil }
        return crashes(of: name, since: start).compactMap { $0 }.first ?? verdict(on: trialReport)
            ?? tokenVerdict(on: name, against: stable)
    }

    func verdict(on report: CanaryReport?) -> Trouble? {
        report.flatMap { $0.verdict ?? RolloutAnalysis.verdict(on: $0, margins) }
            .map { Trouble(reason: "AnalysisFailed", message: $0) }
    }

    /// - Parameter trouble: nil if the failure is noted already.
    private mutating func rollBack(from name: String, to stable: String, because trouble: Trouble?)
    {
        block(name, for: stable, because: trouble)
        stayRolledBack(from: name, to: stable)
    }

    mutating func block(_ name: String, for stable: String, because trouble: Trouble?) {
        if let trouble { note(trouble, of: name) }
        isBlocked = true
        progress?.rollBack()
        let what: String =
            trouble == nil && !deployment.recreates && revisions[name]?.isOverdue == true
            ? "did not become ready in time" : "was rolled back"
        tell(.warning, "RolledBack", "Revision \(name) \(what); \(stable) keeps serving")
    }

    private mutating func stayRolledBack(from name: String, to stable: String) {
        traffic = [stable: 100]
        scale(stable, to: deployment.recreates && hasPods(name) ? 0 : scaling.replicas)
        // A longer deadline asks for another attempt at a revision that never became ready.
        // So does a limit that its comparison now passes, or another tolerance.
        guard let present = revisions[name], progress?.startTime == nil,
            deployment.progressDeadlineSeconds > progress?.progressDeadlineSeconds ?? .max
                || lastFailure.reason == Self.comparisonReason
                    && (comparisonFailure(of: name) == nil || hasOtherTolerance(name))
        else { return scale(name, to: 0) }
        plan.append(.delete(present.resource.reference, uid: present.resource.uid, .background))
        (failure, progress, isBlocked) = (nil, nil, false)
    }

    private mutating func followDeadline(of present: Revision) {
        let seconds: Int = deployment.progressDeadlineSeconds
        guard progress?.progressDeadlineSeconds != seconds else { return }
        progress?.progressDeadlineSeconds = seconds
        plan.append(
            .patch(
                present.resource.reference,
                Deployment.patch {
                    $0.spec.progressDeadlineSeconds = Seconds(integerLiteral: seconds)
                }))
    }
}
