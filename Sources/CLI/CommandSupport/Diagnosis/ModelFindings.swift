package import Diagnosis
internal import ModelKinds
internal import Objects
internal import ResourceModel

/// The rules for ModelDeployments. The module Diagnosis lies below the models, and sees only their pods.
package enum ModelFindings {
    package static let kind: String = "ModelDeployment"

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
                id, "ModelDeleted",
                "Model \($0) is being deleted, and stays while it serves or is the fallback. "
                    + "Serve another version, with spec.rollout.fallbackSeconds: 0, or delete the deployment"
            )
        }
        if let mismatch = LibraryMismatch(of: model.json), mismatch.predictsWrongly {
            findings.append(Finding(id, "LibraryMismatch", mismatch.message))
        }
        let failure: String = model.status.modelStatus.lastFailureInfo.message
        let ready = MetaV1.Condition(Conditions(model)["Ready"] ?? .null)
        if model.status.rollout.phase == "RolledBack" {
            var finding = Finding(
                id, "RolledBack",
                "was rolled back, so it does not serve what it names. Apply the previous version, or try again with: "
                    + "keelson rollout restart " + id.arguments)
            finding.evidence = failure.isEmpty ? [] : [failure]
            findings.append(finding)
        } else if !failure.isEmpty && model.status.modelStatus.transitionStatus != "UpToDate"
            || !hasRevision && ready.status != "True"
        {
            let cause: String =
                [failure, ready.message].first { !$0.isEmpty }
                ?? "no controller has made a revision"
            var finding = Finding(id, "ModelNotLoaded", "does not serve what it names: " + cause)
            finding.explainedBy = [id]
            finding.mayBeTransient = true
            findings.append(finding)
        }
        return findings
    }
}
