internal import Diagnosis
package import Objects
package import ResourceModel

/// A claim in the namespaces of a commit.
package struct NearbyClaim: Sendable {
    package let claim: PersistentVolumeClaim
    /// At every level.
    package let owners: [MemberID]

    package init(_ claim: PersistentVolumeClaim, owners: [MemberID]) {
        self.claim = claim
        self.owners = owners
    }

    package var id: MemberID { MemberID("PersistentVolumeClaim", claim.namespace, claim.name) }
    package var hasData: Bool {
        claim.status.phase == "Bound" && !claim.isTerminating
            && claim.controller?.kind?.kind != "Pod"
    }
}

extension RollbackRisk {
    /// The set's data.
    package func data(among claims: [NearbyClaim]) -> [NearbyClaim] {
        claims.filter { $0.hasData && isData($0.id, owners: $0.owners) }
    }

    /// Whether the set has data, and the commit changes what runs beside it.
    package func endangersData(among claims: [NearbyClaim]) -> Bool {
        let own: [NearbyClaim] = data(among: claims)
        return !own.isEmpty && changesWhatRuns(claimOwners: own.flatMap(\.owners))
    }
}

/// Asks for the pods that bear on the verdict about a commit, or on its rollback.
package struct PodQuery: Sendable {
    package let risk: RollbackRisk
    /// Whether no pod is known yet that has started beside data.
    let needsWriter: Bool
    let now: WallTime

    /// Where to look; one empty name for all. The pods that use the commit's configuration may be another set's.
    package var namespaces: [String] {
        let own: [String] = risk.current.podNamespaces
        return own == [""] ? own : Set(own + risk.reconfigured.map(\.namespace)).sorted()
    }

    /// Whether a pod of the commit's namespaces has to be in the answer.
    package func wants(_ pod: Pod) -> Bool {
        pod.creation.seconds >= risk.sinceSeconds && !PodReport(pod, at: now).isEmpty
            || needsWriter && (!risk.startedContainers(of: pod).isEmpty || isUnreported(pod))
            || !risk.reconfigured.isEmpty
                && !risk.reconfigured.isDisjoint(with: pod.spec.references(in: pod.namespace))
    }

    /// The nodes whose readiness the answer needs.
    package func nodesToAsk(_ survey: PodSurvey) -> [String] {
        Set(survey.pods.map(\.pod).filter(isUnreported).map(\.spec.nodeName)).sorted()
    }

    /// Whether the answer needs the claims as well.
    package func needsClaims(_ survey: PodSurvey) -> Bool {
        survey.pods.contains {
            mayBeWriter($0.pod, survey) && risk.isChanged($0.pod, owners: $0.owners)
        }
    }

    /// - Returns: what the pods that the commit has changed say, and the first of them that has started beside data.
    func evaluate(_ survey: PodSurvey) -> (report: PodReport, writer: String?) {
        var (report, writer): (PodReport, String?) = (PodReport(), nil)
        let data: MemberID? = risk.data(among: survey.claims).first {
            $0.claim.creation.seconds <= risk.sinceSeconds
        }?.id
        for (pod, owners) in survey.pods where risk.isChanged(pod, owners: owners) {
            if pod.creation.seconds >= risk.sinceSeconds { report.add(PodReport(pod, at: now)) }
            guard writer == nil, mayBeWriter(pod, survey) else { continue }
            let claim: String? =
                risk.writableClaim(of: pod).map { "\(pod.namespace)/\($0)" }
                ?? data.map { "\($0.namespace)/\($0.name)" }
            writer = claim.map { "pod/\(pod.name) on claim \($0)" }
        }
        let pods: [(pod: Pod, owners: [ObjectID])] = survey.pods.map {
            ($0.pod, $0.owners.map(\.objectID))
        }
        report.configuration = risk.reconfigured.sorted().map {
            ConfigurationReaders(of: $0.objectID, changedAt: risk.sinceSeconds, among: pods)
        }.filter(\.isUsed)
        report.otherChanges = Set(risk.changed.subtracting(risk.reconfigured).map(\.objectID))
        if !report.configuration.isEmpty { report.reroutedNamespaces = risk.reroutedNamespaces }
        return (report, writer)
    }

    /// A node that is down cannot report what it has started.
    private func mayBeWriter(_ pod: Pod, _ survey: PodSurvey) -> Bool {
        needsWriter && !risk.startedContainers(of: pod).isEmpty
            || isUnreported(pod) && survey.downNodes.contains(pod.spec.nodeName)
    }

    /// Whether a node has got the pod since the commit, and has not reported the start of a container.
    private func isUnreported(_ pod: Pod) -> Bool {
        needsWriter && !pod.spec.nodeName.isEmpty && pod.creation.seconds >= risk.sinceSeconds
            && risk.startedContainers(of: pod).isEmpty
    }
}

/// The answer to a `PodQuery`.
package struct PodSurvey: Sendable {
    package let query: PodQuery
    /// Each with its owners at every level.
    package var pods: [(pod: Pod, owners: [MemberID])] = []
    package var claims: [NearbyClaim] = []
    private(set) var downNodes: Set<String> = []

    package init(_ query: PodQuery) { self.query = query }

    package mutating func note(node: JSON) {
        if !Readiness.hasCondition(node, "Ready", "True") { downNodes.insert(Resource(node).name) }
    }
}
