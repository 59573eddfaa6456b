package import Diagnosis
internal import ModelKinds
internal import Objects
package import ResourceModel

/// The rules for ModelDeployments. The module Diagnosis lies below the models, and sees only their pods.
package enum ModelFindings {
    private enum Reason: String {
        case libraryMismatch = "LibraryMismatch"
        case modelDeleted = "ModelDeleted"
        case modelNotLoaded = "ModelNotLoaded"
        case rolledBack = "RolledBack"
        case starting = "Starting"
    }

    /// Of the condition ModelLoaded, while a new revision's Python server prepares to listen.
    package static let startingReason: String = Reason.starting.rawValue
    package static let kind: String = "ModelDeployment"

    package static var rules: DiagnosisRules {
        var rules = DiagnosisRules()
        rules.kinds = [.modelDeployment]
        rules.findings = all
        rules.rollout = { object in
            let model = ModelsV1alpha1.ModelDeployment(object)
            guard model.kind == ModelsV1alpha1.ModelDeployment.groupVersionKind else { return nil }
            let phase: String = model.status.rollout.phase
            // A Model or a runtime that is missing may be the next object of the commit.
            if case .failed(let text) = progress(object), phase != "RolledBack" {
                return (.waiting(text), false)
            }
            return (progress(object), ["Progressing", "Shadowing"].contains(phase))
        }
        return rules
    }

    package static func isStarting(_ object: JSON) -> Bool {
        let model = ModelsV1alpha1.ModelDeployment(object)
        return MetaV1.Condition(Conditions(model)["ModelLoaded"] ?? .null).reason == startingReason
    }

    package static func progress(_ object: JSON) -> Readiness.Progress {
        let model = ModelsV1alpha1.ModelDeployment(object)
        let name: String = "modeldeployment \(GoText.quoted(model.name))"
        guard model.status.observedGeneration >= model.generation else {
            return .waiting("Waiting for \(name) spec update to be observed...")
        }
        let failure: String = model.status.modelStatus.lastFailureInfo.message
        let rollout = model.status.rollout
        switch model.status.modelStatus.transitionStatus {
        case "UpToDate": return .done("\(name) successfully rolled out")
        case "InvalidSpec": return .failed("\(name) cannot be rolled out: \(failure)")
        case "BlockedByFailedLoad":
            let what: String =
                rollout.isAbsent
                ? "failed to load"
                : model.status.latestReadyRevision.isEmpty ? "is not served" : "was rolled back"
            return .failed("\(name) \(what): \(failure)")
        default: break
        }
        let counts: String = rollout.message.isEmpty ? "" : "\(rollout.revision) \(rollout.message)"
        if rollout.phase == "Paused", !counts.isEmpty {
            return .done("\(name) is a canary until it is promoted or aborted: \(counts)")
        }
        let loading: String = MetaV1.Condition(Conditions(model)["ModelLoaded"] ?? .null).message
        return .waiting(
            "Waiting for \(name) rollout to finish: "
                + ([failure, counts].first { !$0.isEmpty } ?? loading))
    }

    package static func all(in snapshot: ClusterSnapshot) -> [Finding] {
        let owners = Set(snapshot.all(Deployment.self).compactMap(\.controller?.uid))
        return snapshot.all(ModelsV1alpha1.ModelDeployment.self).flatMap {
            findings(of: $0, hasRevision: owners.contains($0.uid))
        }
    }

    private static func findings(of model: ModelsV1alpha1.ModelDeployment, hasRevision: Bool)
        -> [Finding]
    {
        let id = ObjectID(model)
        var findings: [Finding] = model.status.deletedModels.map {
            Finding(
                id, Reason.modelDeleted,
                "Model \($0) is being deleted, and stays while it serves or is the fallback. "
                    + "Serve another version, with spec.rollout.fallbackSeconds: 0, or delete the deployment"
            )
        }
        if let mismatch = LibraryMismatch(of: model.json), mismatch.predictsWrongly {
            findings.append(Finding(id, Reason.libraryMismatch, mismatch.message))
        }
        if let problem = Conditions(model)[ModelRollout.replicaCondition].map(MetaV1.Condition.init)
        {
            findings.append(
                Finding(id, Finding.ReportedReason(rawValue: problem.reason), problem.message))
        }
        if isStarting(model.json) {
            var finding = Finding(
                id, Reason.starting, "is starting: it installs the model's packages and loads it")
            finding.isNote = true
            finding.startingWorkload = ObjectID(
                "Deployment", model.namespace, model.status.latestCreatedRevision)
            finding.nextCommand = "keelson logs " + id.arguments
            findings.append(finding)
        }
        let failure: String = model.status.modelStatus.lastFailureInfo.message
        let ready = MetaV1.Condition(Conditions(model)["Ready"] ?? .null)
        if model.status.rollout.phase == "RolledBack" {
            let cause: [String] = failure.split(separator: "\n").map(String.init)
            var finding = Finding(
                id, Reason.rolledBack,
                "was rolled back"
                    + (cause.first.map { ": " + $0.dropLast($0.hasSuffix(":") ? 1 : 0) } ?? ""))
            finding.evidence =
                cause.dropFirst() + [
                    "it does not serve the requested version. Apply the previous one, or try again with: keelson rollout restart "
                        + id.arguments
                ]
            findings.append(finding)
        } else if !failure.isEmpty && model.status.modelStatus.transitionStatus != "UpToDate"
            || !hasRevision && ready.status != "True"
        {
            let cause: String =
                [failure, ready.message].first { !$0.isEmpty }
                ?? "no controller has made a revision"
            var finding = Finding(
                id, Reason.modelNotLoaded, "does not serve the requested version: " + cause)
            finding.explainedBy = [id]
            finding.mayBeTransient = true
            findings.append(finding)
        }
        return findings
    }
}
