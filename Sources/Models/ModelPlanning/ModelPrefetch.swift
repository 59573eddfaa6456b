internal import ModelKinds
package import Planning
internal import ResourceModel

/// Fills nodes' caches with a Model that has `spec.prefetch`. A pod on each node asks for the model,
/// so the download has a pod's credentials and limits. The node never starts its container.
package enum ModelPrefetch {
    static let label: String = "models.keelson.dev/prefetch"

    /// The nodes that are to have the model, by name.
    package static func nodes(for model: Resource, among nodes: [Resource]) -> [String] {
        guard let prefetch = model.json["spec"]["prefetch"] else { return [] }
        let wanted: [JSONObject.Member] = prefetch["nodeSelector"].objectValue?.members ?? []
        return nodes.filter { node in
            Conditions(node).isTrue("Ready") && node.json["spec"]["unschedulable"] != true
                && wanted.allSatisfy { node.labels[$0.name] == $0.value }
        }.map(\.name).sorted()
    }

    /// - Returns: `status.prefetch`.
    static func step(_ model: Resource, in observed: Observed, _ plan: inout Plan) -> JSON? {
        let wanted: [String] = nodes(for: model, among: observed[.node].all)
        let pods: [Resource] = observed[.pod].owned(by: model.uid)
        let volume: ModelVolume = ModelResolution.volume(of: model, in: observed)
        var own: ModelVolume = volume
        own.namespace = model.namespace
        let key: String = ModelVolume.nodeLabel(own.ownKey)
        let before: JSON? = model.json["status"]["prefetch"]
        // Once on each node: a cache that is too small would otherwise evict and fetch for ever.
        let recorded: [JSON] = before["key"] == .string(key) ? before["nodes"].arrayValue ?? [] : []
        let done: [String] = wanted.filter {
            recorded.contains(.string($0)) || observed[.node][ObjectKey("", $0)]?.labels[key] != nil
        }
        var problem: String?
        for pod in pods where !pod.isTerminating {
            let node: String = pod.json["spec"]["nodeName"].stringValue ?? ""
            if !wanted.contains(node) || done.contains(node)
                || ModelVolume.all(of: pod.json).first?.volume != own
            {
                plan.append(.delete(pod.reference, uid: pod.uid, .background))
            } else if case .failed(let message) = ModelReport(of: pod.json) {
                problem = problem ?? "\(node): \(message)"
            } else if pod.json["status"]["phase"] == "Failed" {
                problem = problem ?? "\(node): \(pod.json["status"]["message"].stringValue ?? "")"
            }
        }
        guard model.json["spec"]["prefetch"] != nil else { return nil }
        var status: JSON = ["key": .string(key), "desiredNodes": .integer(Int64(wanted.count))]
        status["nodes"] = done.isEmpty ? nil : .array(done.map(JSON.string))
        // The status is written after the pods, so it could never tell of one that is refused.
        let refusal: String? = observed.failures[model.reference]?.message
        status["message"] = (problem ?? refusal).map(JSON.string)
        if refusal != nil, before["message"] != status["message"] { return status }
        for node in wanted
        where !done.contains(node)
            && !pods.contains(where: { $0.json["spec"]["nodeName"] == .string(node) })
        {
            plan.append(.create(pod(for: model, volume, on: node)))
        }
        return status
    }

    private static func pod(for model: Resource, _ volume: ModelVolume, on node: String) -> JSON {
        var source: JSON = volume.json
        source["csi"]["volumeAttributes"][ModelVolume.prefetchAttribute] = "true"
        let suffix: String = "prefetch-" + ChildNames.hash(.string(node), collisions: 0)
        let amounts: JSON = ["cpu": "1m", "memory": "1Mi"]
        let container: JSON = [
            "name": "prefetch", "image": "localhost/never-started", "imagePullPolicy": "Never",
            "resources": ["requests": amounts, "limits": amounts],
            "securityContext": [
                "allowPrivilegeEscalation": false, "runAsNonRoot": true,
                "capabilities": ["drop": ["ALL"]], "seccompProfile": ["type": "RuntimeDefault"],
            ],
        ]
        return [
            "apiVersion": "v1", "kind": "Pod",
            "metadata": [
                "name": .string(ChildNames.name(of: model, suffix)),
                "namespace": .string(model.namespace), "labels": [label: "true"],
                "ownerReferences": [model.controllerReference],
            ],
            "spec": [
                "nodeName": .string(node), "tolerations": [["operator": "Exists"]],
                "automountServiceAccountToken": false, "volumes": [source],
                "containers": [container],
            ],
        ]
    }
}
