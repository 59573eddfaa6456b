package import ResourceModel

/// What Kubernetes' admission plugins ServiceAccount and DefaultTolerationSeconds add to a PodSpec.
package enum PodAdmissionDefaults {
    /// 300 seconds is also how long the node controller leaves a pod that has no such toleration.
    private static let tolerations: [JSON] = ["not-ready", "unreachable"].map { name -> JSON in
        [
            "key": .string("node.kubernetes.io/" + name), "operator": "Exists",
            "effect": "NoExecute", "tolerationSeconds": 300,
        ]
    }

    package static func accountName(in spec: JSON?) -> String {
        [spec["serviceAccountName"].text, spec["serviceAccount"].text].first { !$0.isEmpty }
            ?? "default"
    }

    package static func addTolerations(to spec: inout JSON) { add(tolerations, to: &spec) }

    /// - Parameter account: nil if it does not exist; then only a pod that asks for it gets a token.
    package static func add(account: JSON?, volumeName: String, to spec: inout JSON) {
        let name: JSON = .string(accountName(in: spec))
        spec["serviceAccountName"] = name
        spec["serviceAccount"] = name
        if spec["imagePullSecrets"].items.isEmpty, !account["imagePullSecrets"].items.isEmpty {
            spec["imagePullSecrets"] = account["imagePullSecrets"]
        }
        let field: String = "automountServiceAccountToken"
        guard spec[field].boolValue ?? account[field].boolValue ?? (account != nil) else { return }
        let present: String? = TokenVolume.name(in: spec)
        var isMounted: Bool = false
        for list in TokenVolume.containerLists {
            spec[list]?.withItems { containers in
                for index in containers.indices
                where !TokenVolume.isPathTaken(in: containers[index]) {
                    let mounts: [JSON] = containers[index]["volumeMounts"].items
                    containers[index]["volumeMounts"] = .array(
                        mounts + [TokenVolume.mount(of: present ?? volumeName)])
                    isMounted = true
                }
            }
        }
        guard isMounted, present == nil else { return }
        let volumes: [JSON] = spec["volumes"].items
        spec["volumes"] = .array(volumes + [TokenVolume.volume(named: volumeName)])
    }

    /// Puts the additions back into an update that is made from the pod's manifest. A pod that was
    /// stored without them gets none.
    /// - Parameter account: needed only if the update has lost its `imagePullSecrets`.
    package static func restore(in spec: inout JSON, from old: JSON, account: JSON?) {
        add(tolerations.filter { old["tolerations"].items.contains($0) }, to: &spec)
        if accountName(in: spec) == "default", old["serviceAccountName"] == "default" {
            spec["serviceAccountName"] = "default"
            spec["serviceAccount"] = "default"
        }
        if spec["imagePullSecrets"].items.isEmpty,
            old["imagePullSecrets"] == account["imagePullSecrets"]
        {
            spec["imagePullSecrets"] = old["imagePullSecrets"]
        }
        guard let name = TokenVolume.name(in: old) else { return }
        restore(TokenVolume.volume(named: name), list: "volumes", in: &spec, from: old)
        for list in TokenVolume.containerLists {
            spec[list]?.withItems { containers in
                for index in containers.indices {
                    restore(
                        TokenVolume.mount(of: name), list: "volumeMounts", in: &containers[index],
                        from: old[list][index])
                }
            }
        }
    }

    private static func add(_ defaults: [JSON], to spec: inout JSON) {
        let own: [JSON] = spec["tolerations"].items
        let missing: [JSON] = defaults.filter { wanted in
            !own.contains {
                ["", wanted["key"].text].contains($0["key"].text)
                    && ["", "NoExecute"].contains($0["effect"].text)
            }
        }
        if !missing.isEmpty { spec["tolerations"] = .array(own + missing) }
    }

    /// Gives an item its old position, since the order of a pod's lists is immutable too.
    private static func restore(_ item: JSON, list: String, in owner: inout JSON, from old: JSON?) {
        guard let position = old[list].items.firstIndex(of: item) else { return }
        var items: [JSON] = owner[list].items.filter { $0 != item }
        guard items.count < old[list].items.count else { return }
        items.insert(item, at: min(position, items.count))
        owner[list] = .array(items)
    }
}
