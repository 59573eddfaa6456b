internal import ModelKinds
package import Planning
internal import ResourceModel

/// Fills nodes' caches with a Model that has `spec.prefetch`. A pod on each node asks for the model,
/// so the download has a pod's credentials and limits. The node never starts its container.
package enum ModelPrefetch {
    static let label: String = "models.keelson.dev/prefetch"

    /// The nodes that are to have the model, by name.
    package static func nodes(for model: Resource, among nodes: [Resource]) -> [String] {
        let prefetch: ModelsV1alpha1.ModelPrefetch = ModelsV1alpha1.Model(model.json).spec.prefetch
        guard !prefetch.isAbsent else { return [] }
        return nodes.filter { node in
            Node(node.json).isReady && !Node(node.json).spec.unschedulable
                && prefetch.nodeSelector.entries.allSatisfy {
                    node.metadata.labels[$0.key] == $0.value
                }
        }.map(\.name).sorted()
    }

    /// - Returns: `status.prefetch`.
    static func step(_ model: Resource, in observed: Observed, _ plan: inout Plan) -> JSON? {
        let wanted: [String] = nodes(for: model, among: observed[.node].all)
        let pods: [Pod] = observed[.pod].owned(by: model.uid).map { Pod($0) }
        let volume: ModelVolume = ModelResolution.volume(of: model, in: observed)
        var own: ModelVolume = volume
        own.namespace = model.namespace
        let key: String = ModelVolume.nodeLabel(own.ownKey)
        let before: ModelsV1alpha1.ModelPrefetchStatus = ModelsV1alpha1.Model(model.json).status
            .prefetch
        // Once on each node: a cache that is too small would otherwise evict and fetch for ever.
        let recorded: [String] = before.key == key ? before.nodes : []
        let done: [String] = wanted.filter {
            recorded.contains($0) || observed[.node][ObjectKey("", $0)]?.labels[key] != nil
        }
        var problem: String?
        for pod in pods where !pod.isTerminating {
            let node: String = pod.spec.nodeName
            if !wanted.contains(node) || done.contains(node)
                || ModelVolume.all(of: pod.json).first?.volume != own
            {
                plan.append(.delete(pod.reference, uid: pod.uid, .background))
            } else if case .failed(let message) = ModelReport(of: pod.json) {
                problem = problem ?? "\(node): \(message)"
            } else if pod.status.phase == .failed {
                problem = problem ?? "\(node): \(pod.status.message)"
            }
        }
        guard !ModelsV1alpha1.Model(model.json).spec.prefetch.isAbsent else { return nil }
        var status = ModelsV1alpha1.ModelPrefetchStatus.with {
            $0.key = key
            $0.desiredNodes = wanted.count
        }
        if !done.isEmpty { status.nodes = done }
        // The status is written after the pods, so it could never tell of one that is refused.
        let refusal: String? = observed.failures[model.reference]?.message
        status[optional: \.message] = problem ?? refusal
        if refusal != nil, before.message != status.message { return status.json }
        for node in wanted
        where !done.contains(node)
            && !pods.contains(where: { $0.spec.nodeName == node })
        {
            plan.append(.create(pod(for: model, volume, on: node)))
        }
        return status.json
    }

    private static func pod(for model: Resource, _ volume: ModelVolume, on node: String) -> JSON {
        var source = CoreV1.Volume(volume.json)
        source.csi?.volumeAttributes[ModelVolume.prefetchAttribute] = "true"
        let suffix: String = "prefetch-" + ChildNames.hash(.string(node), collisions: 0)
        let amounts: JSON = ["cpu": "1m", "memory": "1Mi"]
        let container = Container.with {
            $0.name = "prefetch"
            $0.image = "localhost/never-started"
            $0.imagePullPolicy = "Never"
            $0.resources.requests = ResourceAmounts(amounts)
            $0.resources.limits = ResourceAmounts(amounts)
            $0.securityContext = .with {
                $0.allowPrivilegeEscalation = false
                $0.runAsNonRoot = true
                $0.capabilities = .with { $0.drop = ["ALL"] }
                $0.seccompProfile = .with { $0.type = "RuntimeDefault" }
            }
        }
        return Pod.with {
            $0.metadata = .init(
                name: ChildNames.name(of: model, suffix), labels: [label: "true"],
                controlledBy: model)
            $0.spec.nodeName = node
            $0.spec.tolerations = [.with { $0.operator = "Exists" }]
            $0.spec.automountServiceAccountToken = false
            $0.spec.volumes = [source]
            $0.spec.containers = [container]
        }.json
    }
}
