import ResourceModel

/// What planners ask of a stateful set.
extension StatefulSet {
    /// On each pod: its own name, so that a service can select it alone.
    static let podNameLabel = "statefulset.kubernetes.io/pod-name"
    /// On each pod: its number.
    static let podIndexLabel = "apps.kubernetes.io/pod-index"

    /// How many pods there are to be.
    var replicas: Int { max(0, spec.replicas ?? 1) }
    /// What the pods run.
    var template: JSON? { spec.template }
    /// How long a pod must be ready to count as available.
    var minReadySeconds: Int { spec.minReadySeconds.count }
    /// Whether each pod waits for those before it.
    var isOrdered: Bool { spec.podManagementPolicy != "Parallel" }
    /// Whether pods of an old version are left until somebody deletes them.
    var updatesOnDelete: Bool { json.value(at: "spec.updateStrategy.type") == "OnDelete" }
    /// How many pods, from the first one on, keep their version.
    var partition: Int { max(0, integer("spec.updateStrategy.rollingUpdate.partition") ?? 0) }
    /// Nil where the API has no such field, or the strategy no `rollingUpdate`.
    var maxUnavailable: Int? {
        json.value(at: "spec.updateStrategy.rollingUpdate.maxUnavailable").map {
            max(1, Deployment.count($0, of: replicas, isRoundedUp: false))
        }
    }
    /// The revision before, as it was last told; nil if there was none.
    var currentRevision: String? { json.value(at: "status.currentRevision").stringValue }

    /// The service under whose name the pods are found; nil if there is none.
    var serviceName: String? { spec.serviceName.isEmpty ? nil : spec.serviceName }

    /// The numbers of the pods that there are to be.
    var ordinals: Range<Int> {
        let first = max(0, integer("spec.ordinals.start") ?? 0)
        return first..<(first + replicas)
    }

    /// The name of the pod of a number.
    func podName(_ ordinal: Int) -> String { "\(name)-\(ordinal)" }

    /// The number of a pod; nil if its name is none that this set gives.
    func ordinal(of pod: Pod) -> Int? {
        let prefix = name + "-"
        guard pod.name.hasPrefix(prefix), let ordinal = Int(pod.name.dropFirst(prefix.count)),
            ordinal >= 0, podName(ordinal) == pod.name
        else { return nil }
        return ordinal
    }
}

/// The storage of a set's pods, which outlives them.
extension StatefulSet {
    private var claimTemplates: [JSON] {
        json.value(at: "spec.volumeClaimTemplates").arrayValue ?? []
    }

    /// Whether the claims go with the set.
    var takesClaimsAlong: Bool {
        json.value(at: "spec.persistentVolumeClaimRetentionPolicy.whenDeleted") == "Delete"
    }

    var deletesClaimsWhenScaled: Bool {
        json["spec"]["persistentVolumeClaimRetentionPolicy"]["whenScaled"] == "Delete"
    }

    private func claimPrefix(_ template: JSON) -> String {
        "\(template["metadata"]["name"].stringValue ?? "")-\(name)-"
    }

    /// Whether a claim has a name that this set gives to one of these ordinals.
    func isClaim(_ name: String, of ordinals: Range<Int> = 0..<Int.max) -> Bool {
        guard let ordinal = name.split(separator: "-").last.flatMap({ Int($0) }) else { return false }
        return ordinals.contains(ordinal) && claimNames(ordinal).contains(name)
    }

    private func claimName(_ template: JSON, _ ordinal: Int) -> String {
        claimPrefix(template) + "\(ordinal)"
    }

    /// The names of the claims of the pod of a number.
    func claimNames(_ ordinal: Int) -> [String] {
        claimTemplates.map { claimName($0, ordinal) }
    }

    /// The claims of the pod of a number.
    func claims(_ ordinal: Int) -> [JSON] {
        claimTemplates.map { template -> JSON in
            var labels = template["metadata"]["labels"] ?? .emptyObject
            let own = json.value(at: "spec.selector.matchLabels").objectValue?.members ?? []
            for label in own { labels[label.name] = label.value }
            var metadata: JSON = [
                "name": .string(claimName(template, ordinal)),
                "namespace": .string(namespace), "labels": labels,
            ]
            metadata["annotations"] = template["metadata"]["annotations"]
            metadata["finalizers"] = template["metadata"]["finalizers"]
            if takesClaimsAlong { metadata["ownerReferences"] = [controllerReference] }
            return [
                "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata,
                "spec": template["spec"] ?? .emptyObject,
            ]
        }
    }

    /// The volumes of the pod of a number: its claims, and what else the template has.
    func volumes(_ ordinal: Int, besides given: JSON?) -> JSON? {
        guard !claimTemplates.isEmpty else { return given }
        let names = claimTemplates.map { $0["metadata"]["name"] }
        let claimed = claimTemplates.map { template -> JSON in
            [
                "name": template["metadata"]["name"] ?? "",
                "persistentVolumeClaim": ["claimName": .string(claimName(template, ordinal))],
            ]
        }
        let others = (given.arrayValue ?? []).filter { !names.contains($0["name"]) }
        return .array(claimed + others)
    }
}
