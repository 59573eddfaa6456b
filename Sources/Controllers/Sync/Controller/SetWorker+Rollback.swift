internal import APIClient
internal import HostSystem
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Returns to the last Ready revision, unless that could harm data.
extension SetWorker {
    func fail(because cause: String, policy: String) async throws {
        try await inspectPods()
        let risk: RollbackRisk = try await rollbackRisk()
        // A record that is missing costs only a line of `helm history`.
        for release in enforced.commit.releases
        where !set.status.applied && set.status.currentRevision?.state == .progressing {
            try? await HelmStorage(release, checker).record(enforced.commit, failure: cause)
        }
        func outcome(_ danger: String?, remark: String = "") -> SyncV1alpha1.ManifestSetStatus {
            var status: SyncV1alpha1.ManifestSetStatus = set.status
            status.fail(
                because: String(cause.unicodeScalars.prefix(1_200)) + remark,
                rollback: policy, danger: danger)
            return status
        }
        guard outcome(nil).current == set.status.lastReady else {
            set.status = outcome(nil)
            return
        }
        if let danger = try await prepareRollback(risk) {
            set.status = outcome(danger)
            return
        }
        var target: RenderedCommit = risk.target
        if target.noteJobs(replacedBy: enforced.commit) {
            try await blobs.save(target.encoded, as: BlobStore.revision(set.status.lastReady))
        }
        let adopted: String = risk.adopted.map(\.description).joined(separator: ", ")
        set.status = outcome(
            nil,
            remark: adopted.isEmpty
                ? ""
                : ". These existed before the commit, and stay as it left them: \(adopted.prefix(500))"
        )
        try await begin(target)
        enforced.trial.nextDiagnosis = nil
        wakeups.send()
    }

    /// Looks at the pods that the commit has changed. It records the first that has started beside data, since that
    /// may be gone when the commit fails.
    func inspectPods() async throws {
        let start: ContinuousClock.Instant = .now
        defer {
            enforced.trial.nextPodSearch = .now + max(.seconds(2), start.duration(to: .now) * 20)
        }
        let risk: RollbackRisk = try await rollbackRisk()
        var chains = OwnerChains(controller.client)
        var report = PodReport()
        var data: [NearbyClaim]?
        for namespace in enforced.commit.podNamespaces {
            let needsWriter: Bool = set.status.currentRevision?.writer.isEmpty == true
            let now: WallTime = now
            let pods: [Pod?] = try await controller.client.list(
                target: (namespace.isEmpty ? "/api/v1" : "/api/v1/namespaces/" + namespace)
                    + "/pods?limit=500"
            ) { json in
                let pod = Pod(json)
                let isNew: Bool = pod.creation.seconds >= risk.sinceSeconds
                return isNew && !PodReport(pod, at: now).isEmpty
                    || needsWriter && !risk.startedContainers(of: pod).isEmpty ? pod : nil
            }.objects
            for case let pod? in pods
            where risk.isChanged(pod, owners: try await chains.owners(of: pod.json).map(\.id)) {
                if pod.creation.seconds >= risk.sinceSeconds { report.add(PodReport(pod, at: now)) }
                guard needsWriter, !risk.startedContainers(of: pod).isEmpty else { continue }
                if data == nil {
                    data = try await NearbyClaim.data(of: enforced.commit, risk, controller.client)
                        .filter { $0.claim.creation.seconds <= risk.sinceSeconds }
                }
                guard
                    let claim = risk.writableClaim(of: pod).map({ "\(pod.namespace)/\($0)" })
                        ?? data?.first.map({ "\($0.id.namespace)/\($0.id.name)" })
                else { continue }
                set.status.updateCurrent {
                    if $0.writer.isEmpty { $0.writer = "pod/\(pod.name) on claim \(claim)" }
                }
            }
        }
        enforced.trial.pods = report
    }

    /// Its target is empty if there is no revision to return to.
    func rollbackRisk() async throws -> RollbackRisk {
        if let risk = enforced.trial.risk { return risk }
        let target: RenderedCommit = try await load(set.status.lastReady) ?? RenderedCommit()
        let risk = RollbackRisk(
            from: enforced.commit, to: target, sinceSeconds: set.status.trialStartSeconds)
        if !Task.isCancelled { enforced.trial.risk = risk }
        return risk
    }

    /// - Returns: why the rollback must not begin.
    private func prepareRollback(_ risk: RollbackRisk) async throws -> String? {
        for near in try await NearbyClaim.all(of: enforced.commit, controller.client) {
            if let owner = risk.threat(to: near.claim, owners: near.owners) {
                return
                    "a rollback of \(owner) could delete the claim \(near.id.name). Push a fix, or revert the commit"
            }
        }
        let kinds: [String: MemberKind] =
            risk.adopted.isEmpty ? [:] : try await controller.client.preferredKinds()
        for id in risk.adopted {
            guard let kind = kinds[id.groupKind] else { continue }
            do {
                try await checker.release(at: kind.path(of: id))
            } catch {
                return
                    "a rollback would delete \(id), which cannot be taken out of the set: \(error.text)"
            }
        }
        return nil
    }

}
