internal import Kinds
package import Objects
internal import Planning
internal import ResourceModel

/// A user's write to an object, as the history lists it.
package struct HistoricWrite: Sendable {
    package let object: ObjectID
    package let action: PrecedingChange.Action
    package let revision: Int64
    /// In RFC 3339.
    package let time: String
    package var user: String?
    package var manager: String?

    package init(
        _ object: ObjectID, _ action: PrecedingChange.Action, revision: Int64, time: String
    ) {
        self.object = object
        self.action = action
        self.revision = revision
        self.time = time
    }

    package var seconds: Int64 { Timestamp.seconds(time) ?? 0 }
}

/// The objects of one namespace at a revision, with those outside it that a finding suspects.
package struct PastState: Sendable {
    package let revision: Int64
    package let time: WallTime
    package var objects: [ObjectID: Resource]
    package var certificates: [ObjectID: ClusterSnapshot.Certificate] = [:]

    package init(revision: Int64, time: WallTime, objects: [Resource]) {
        self.revision = revision
        self.time = time
        self.objects = Dictionary(objects.map { (ObjectID($0), $0) }) { first, _ in first }
    }

    /// Runs the diagnosis on this state.
    /// - Parameter present: Tells which kinds the user may read, and has the cluster-scoped classes.
    func findings(in namespace: String, present: ClusterSnapshot) -> [Finding] {
        let byKind: [String: [Resource]] = Dictionary(
            grouping: objects.values.filter { $0.namespace == namespace }
        ) { ObjectID($0).kind }
        var snapshot = ClusterSnapshot(now: time)
        snapshot.namespace = namespace
        for (kind, list) in present.lists where kind != "Node" {
            snapshot.lists[kind] =
                kind.hasSuffix("Class") || kind == "Namespace" ? list : byKind[kind] ?? []
        }
        snapshot.pods = (byKind["Pod"] ?? []).map { PodGroup(Pod($0)) }
        // A certificate that has expired since then repairs nothing.
        snapshot.certificates = certificates.filter { present.now < $0.value.notAfter }
        snapshot.secretFlaws = objects.filter { $0.key.kind == "Secret" }.mapValues {
            IngressSecret.flaws(in: CoreV1.Secret($0.json))
        }
        // History has no traffic. Assuming the present failures shows whether their cause was there.
        let failure = BackendFailure(status: 0, since: time, lastFailure: time, lastSuccess: nil)
        for report in present.backendReports where BackendFailure(report, at: present.now) != nil {
            guard
                let service = objects[
                    ObjectID(
                        "Service", report.namespace,
                        report.labels[BackendFailure.label].stringValue ?? "")]
            else { continue }
            snapshot.backendReports.append(BackendFailure.lease(failure, of: service, on: ""))
        }
        while true {
            let report = DiagnosisReport(snapshot)
            if report.queries.isEmpty {
                return report.findings.filter { !$0.hasReason(.requestsFail) }
            }
            for query in report.queries {
                snapshot.answers[query] = .unknown
                // Without any object of a kind, the user may not be allowed to read it.
                guard case .object(let id) = query, id.namespace == namespace,
                    byKind[id.kind] != nil
                else { continue }
                snapshot.answers[query] = objects[id].map { .object($0) } ?? .missing
            }
        }
    }

    /// The owners are those at every level.
    var podsWithOwners: [(pod: Pod, owners: [ObjectID])] {
        objects.filter { $0.key.kind == "Pod" }.map { id, pod in
            var owners: [ObjectID] = []
            var next: Resource? = pod
            while let owner = next?.controller, owners.count < 3 {
                owners.append(id.sibling(owner.kind?.kind ?? "", owner.name))
                next = objects[owners[owners.count - 1]]
            }
            return (Pod(pod), owners)
        }
    }

    /// The pods that a workload's selector chooses.
    func pods(of workload: Resource) -> [Pod] {
        let labels: StringMap = Deployment(workload.json).spec.selector?.matchLabels ?? [:]
        return objects.filter { id, pod in
            id.kind == "Pod" && !labels.isEmpty
                && labels.entries.allSatisfy { pod.metadata.labels[$0.key] == $0.value }
        }.map { Pod($0.value) }.filter(\.isActive)
    }

    /// The ready pods that a workload has made from its present template.
    func currentPods(of workload: Resource) -> [Pod] {
        let scaled = Deployment(workload.json)
        guard scaled.status.observedGeneration >= scaled.generation else { return [] }
        var owner: String? = workload.uid
        if ObjectID(workload).kind == "Deployment" {
            func revision(_ set: Resource) -> Int {
                set.annotation("deployment.kubernetes.io/revision").flatMap { Int($0) } ?? 0
            }
            owner =
                objects.filter {
                    $0.key.kind == "ReplicaSet" && $0.value.controller?.uid == workload.uid
                }.values.max { revision($0) < revision($1) }?.uid
        } else if case .waiting = Readiness.progress(workload.json, readiness: .exists) {
            return []
        }
        return objects.filter {
            $0.key.kind == "Pod" && owner != nil && $0.value.controller?.uid == owner
        }.map { Pod($0.value) }.filter { $0.isReady && $0.isActive }
    }
}
