package import Objects
internal import ResourceModel

/// What Kubernetes' admission plugins ServiceAccount and DefaultTolerationSeconds add to a PodSpec.
package enum PodAdmissionDefaults {
    /// 300 seconds is also how long the node controller leaves a pod that has no such toleration.
    private static let tolerations: [Toleration] = ["not-ready", "unreachable"].map { name in
        Toleration.with {
            $0.key = "node.kubernetes.io/" + name
            $0.operator = "Exists"
            $0.effect = .noExecute
            $0.tolerationSeconds = 300
        }
    }

    package static func accountName(in spec: PodSpec) -> String {
        [spec.serviceAccountName, spec.serviceAccount].first { !$0.isEmpty } ?? "default"
    }

    package static func addTolerations(to spec: inout PodSpec) { add(tolerations, to: &spec) }

    /// - Parameter account: nil if it does not exist; then only a pod that asks for it gets a token.
    package static func add(
        account: CoreV1.ServiceAccount?, volumeName: String, to spec: inout PodSpec
    ) {
        let name: String = accountName(in: spec)
        spec.serviceAccountName = name
        spec.serviceAccount = name
        if spec.imagePullSecrets.isEmpty, let secrets = account?.imagePullSecrets, !secrets.isEmpty
        {
            spec.imagePullSecrets = secrets
        }
        guard
            spec.automountServiceAccountToken ?? account?.automountServiceAccountToken
                ?? (account != nil)
        else { return }
        let present: String? = TokenVolume.name(in: spec)
        var isMounted: Bool = false
        spec.updateContainers { container in
            guard !TokenVolume.isPathTaken(in: container) else { return }
            container.volumeMounts.append(TokenVolume.mount(of: present ?? volumeName))
            isMounted = true
        }
        if isMounted, present == nil { spec.volumes.append(TokenVolume.volume(named: volumeName)) }
    }

    /// Puts the additions back into an update that is made from the pod's manifest. A pod that was
    /// stored without them gets none.
    /// - Parameter account: needed only if the update has lost its `imagePullSecrets`.
    package static func restore(
        in spec: inout PodSpec, from old: PodSpec, account: CoreV1.ServiceAccount?
    ) {
        add(
            tolerations.filter { added in old.tolerations.contains { $0.json == added.json } },
            to: &spec)
        if accountName(in: spec) == "default", old.serviceAccountName == "default" {
            spec.serviceAccountName = "default"
            spec.serviceAccount = "default"
        }
        if spec.imagePullSecrets.isEmpty, !old.imagePullSecrets.isEmpty,
            old.imagePullSecrets.map(\.json) == account?.imagePullSecrets.map(\.json)
        {
            spec.imagePullSecrets = old.imagePullSecrets
        }
        guard let name = TokenVolume.name(in: old) else { return }
        if let volumes = restoring(
            TokenVolume.volume(named: name), in: spec.volumes, from: old.volumes)
        {
            spec.volumes = volumes
        }
        var before: ArraySlice<Container> = (old.initContainers + old.containers)[...]
        spec.updateContainers { container in
            if let mounts = restoring(
                TokenVolume.mount(of: name), in: container.volumeMounts,
                from: before.popFirst()?.volumeMounts ?? [])
            {
                container.volumeMounts = mounts
            }
        }
    }

    private static func add(_ defaults: [Toleration], to spec: inout PodSpec) {
        let own: [Toleration] = spec.tolerations
        let missing: [Toleration] = defaults.filter { wanted in
            !own.contains {
                ["", wanted.key].contains($0.key) && [nil, .noExecute].contains($0.effect)
            }
        }
        if !missing.isEmpty { spec.tolerations = own + missing }
    }

    /// Gives an item its old position, since the order of a pod's lists is immutable too.
    /// - Returns: nil if the list stays as it is.
    private static func restoring<Item: JSONView>(_ item: Item, in list: [Item], from old: [Item])
        -> [Item]?
    {
        guard let position = old.firstIndex(where: { $0.json == item.json }) else { return nil }
        var items: [Item] = list.filter { $0.json != item.json }
        guard items.count < old.count else { return nil }
        items.insert(item, at: min(position, items.count))
        return items
    }
}
