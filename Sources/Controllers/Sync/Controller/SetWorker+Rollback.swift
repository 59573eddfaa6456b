internal import APIClient
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Returns to the last Ready revision, unless that could harm data.
extension SetWorker {
    func fail(because cause: String) async throws {
        try await noteWriter()
        let risk: RollbackRisk? = try await rollbackRisk()
        func outcome(_ danger: String?, remark: String = "") -> SyncV1alpha1.ManifestSetStatus {
            var status: SyncV1alpha1.ManifestSetStatus = set.status
            status.fail(
                because: String(cause.unicodeScalars.prefix(1_200)) + remark,
                rollback: set.spec.rollback, danger: danger)
            return status
        }
        guard let risk, outcome(nil).current == set.status.lastReady else {
            set.status = outcome(nil)
            return
        }
        if let danger = try await prepareRollback(risk) {
            set.status = outcome(danger)
            return
        }
        let adopted: String = risk.adopted.map(\.id.description).joined(separator: ", ")
        set.status = outcome(
            nil,
            remark: adopted.isEmpty
                ? ""
                : ". These existed before the commit, and stay as it left them: \(adopted.prefix(500))"
        )
        try await begin(risk.target)
        enforced.trial.nextDiagnosis = nil
        wakeups.send()
    }

    /// Records the first changed pod that has run on a claim, since the pod may be gone when the commit fails.
    func noteWriter() async throws {
        guard set.status.currentRevision?.writer.isEmpty == true,
            let risk = try await rollbackRisk()
        else { return }
        var chains = OwnerChains(controller.client)
        for namespace in Set(try await claims(near: risk).map(\.namespace)).sorted() {
            for json in try await controller.client.list(
                target: "/api/v1/namespaces/\(namespace)/pods?limit=500"
            ).objects {
                let pod = Pod(json)
                guard let claim = risk.writableClaim(of: pod),
                    risk.isChanged(pod, owners: try await chains.owners(of: json).map(\.id))
                else { continue }
                return set.status.note(writer: "pod/\(pod.name) on claim \(namespace)/\(claim)")
            }
        }
    }

    /// Nil if there is no revision to return to.
    private func rollbackRisk() async throws -> RollbackRisk? {
        if enforced.trial.risk == nil, let target = try await load(set.status.lastReady) {
            enforced.trial.risk = RollbackRisk(
                from: enforced.commit, to: target, sinceSeconds: set.status.trialStartSeconds)
        }
        return enforced.trial.risk
    }

    /// - Returns: why the rollback must not begin.
    private func prepareRollback(_ risk: RollbackRisk) async throws -> String? {
        var chains = OwnerChains(controller.client)
        for claim in try await claims(near: risk) {
            if let owner = risk.threat(
                to: claim, owners: try await chains.owners(of: claim.json).map(\.id))
            {
                return
                    "a rollback of \(owner) could delete the claim \(claim.name). Push a fix, or revert the commit"
            }
        }
        for object in risk.adopted {
            do {
                try await checker.release(object)
            } catch {
                return
                    "a rollback would delete \(object.id), which cannot be taken out of the set: \(error.text)"
            }
        }
        return nil
    }

    /// Those of the changed objects' namespaces. A cluster-scoped object may have dependents in any.
    private func claims(near risk: RollbackRisk) async throws -> [PersistentVolumeClaim] {
        let namespaces = Set(risk.changed.map(\.namespace))
        var claims: [JSON] = []
        for namespace in namespaces.contains("") ? [""] : namespaces.sorted() {
            claims += try await controller.client.list(
                target: MemberKind.claim.path(in: namespace) + "?limit=500"
            ).objects
        }
        return claims.map { PersistentVolumeClaim($0) }
    }
}
