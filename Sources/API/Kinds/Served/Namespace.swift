package import ResourceModel

extension KindDefinition {
    /// Rooms for names.
    package static let namespace = KindDefinition(
        "core.v1.Namespace",
        columns: [.text("Status", at: "status.phase", "Active or Terminating."), .age],
        strategy: Strategy(
            setDefaults: { $0.setNameLabel() },
            prepareForCreate: { object in
                // A generated name is known only now.
                object.setNameLabel()
                object["status"] = ["phase": "Active"]
                let finalizers = object.value(at: "spec.finalizers").arrayValue ?? []
                if !finalizers.contains("kubernetes") {
                    object.setValue(.array(finalizers + ["kubernetes"]), at: "spec.finalizers")
                }
            },
            // Only `/finalize` changes what holds a namespace.
            prepareForUpdate: {
                $0["spec"]["finalizers"] = $1["spec"]["finalizers"]
                PublishedSettings.carryOver(to: &$0, from: $1)
            },
            validate: { PodRouting.errors(inNamespace: $0, old: $1) },
            selectableFields: { object in
                [("status.phase", object.value(at: "status.phase").stringValue ?? "")]
            },
            nameIsLabel: true))
}

extension JSON {
    /// Selectors of namespaces rely on this label.
    fileprivate mutating func setNameLabel() {
        guard let name = value(at: "metadata.name") else { return }
        self["metadata"]["labels"]["kubernetes.io/metadata.name"] = name
    }
}
