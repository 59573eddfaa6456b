import ResourceModel

extension Describer {
    private static let accessModes = [
        "ReadWriteOnce": "RWO", "ReadOnlyMany": "ROX", "ReadWriteMany": "RWX",
        "ReadWriteOncePod": "RWOP",
    ]
    private static let accessModeOrder = ["RWO", "ROX", "RWX", "RWOP"]

    private func accessModes(_ path: String) -> String {
        let modes = object.texts(path).compactMap { Self.accessModes[$0] }
        return Self.accessModeOrder.filter { modes.contains($0) }.joined(separator: ",")
    }

    private func amount(_ path: String) -> String { object.value(at: path)?.quantityText ?? "0" }

    private mutating func writeFinalizers() {
        let finalizers = object.texts("metadata.finalizers").joined(separator: " ")
        pair(0, "Finalizers", "[" + finalizers + "]")
    }

    private mutating func writePhase() {
        if let deleted = object.value(at: "metadata.deletionTimestamp") {
            pair(0, "Status", "Terminating (lasts \(age(deleted)))")
        } else {
            rows(0, [Row("Status", "status.phase")])
        }
    }

    mutating func writeVolumeClaim() {
        writeName()
        rows(0, [Row("StorageClass", "spec.storageClassName")])
        writePhase()
        rows(0, [Row("Volume", "spec.volumeName")])
        writeLabelsAndAnnotations()
        writeFinalizers()
        // What a claim has is known once it is bound to a volume.
        let isBound = !object.text("spec.volumeName").isEmpty
        pair(0, "Capacity", isBound ? amount("status.capacity.storage") : "")
        pair(0, "Access Modes", isBound ? accessModes("status.accessModes") : "")
        rows(0, [Row("VolumeMode", "spec.volumeMode", nil)])
        list("Used By", (subject.related[.podsOfClaim] ?? []).map { $0.text("metadata.name") })
    }

    mutating func writePersistentVolume() {
        writeName(hasNamespace: false)
        writeLabelsAndAnnotations()
        writeFinalizers()
        rows(0, [Row("StorageClass", "spec.storageClassName")])
        writePhase()
        let claim = object.value(at: "spec.claimRef")
        pair(0, "Claim", claim.map { $0.text("namespace") + "/" + $0.text("name") } ?? "")
        rows(0, [Row("Reclaim Policy", "spec.persistentVolumeReclaimPolicy")])
        pair(0, "Access Modes", accessModes("spec.accessModes"))
        rows(0, [Row("VolumeMode", "spec.volumeMode", nil)])
        pair(0, "Capacity", amount("spec.capacity.storage"))
        writeNodeAffinity()
        rows(0, [Row("Message", "status.message")])
        writeSource(object["spec"] ?? .null)
    }

    private mutating func writeNodeAffinity() {
        guard let required = object.value(at: "spec.nodeAffinity.required") else {
            return pair(0, "Node Affinity", "<none>")
        }
        pair(0, "Node Affinity", "")
        let terms = required.items("nodeSelectorTerms")
        pair(1, "Required Terms", terms.isEmpty ? "<none>" : "")
        for (index, term) in terms.enumerated() {
            let requirements = term.items("matchExpressions").map { requirement in
                let values = requirement.texts("values").joined(separator: ", ")
                let relation = requirement.text("key") + " "
                    + requirement.text("operator").lowercased()
                return values.isEmpty ? relation : relation + " [" + values + "]"
            }
            pair(2, "Term \(index)", requirements.first ?? "<none>")
            for requirement in requirements.dropFirst() { line(2, "\t" + requirement) }
        }
    }

    mutating func writeStorageClass() {
        writeName(hasNamespace: false)
        let annotations = object.value(at: "metadata.annotations")
        let isDefault = annotations?["storageclass.kubernetes.io/is-default-class"] == "true"
        pair(0, "IsDefaultClass", isDefault ? "Yes" : "No")
        pair(0, "Annotations", annotations?.labelText ?? "<none>")
        rows(0, [Row("Provisioner", "provisioner")])
        pair(0, "Parameters", object["parameters"]?.labelText ?? "<none>")
        let mayGrow = object["allowVolumeExpansion"]
        pair(0, "AllowVolumeExpansion", mayGrow.map { $0 == true ? "True" : "False" } ?? "<unset>")
        let options = object.texts("mountOptions")
        if options.isEmpty {
            pair(0, "MountOptions", "<none>")
        } else {
            line(0, "MountOptions:")
            for option in options { line(1, option) }
        }
        rows(0, [
            Row("ReclaimPolicy", "reclaimPolicy", nil),
            Row("VolumeBindingMode", "volumeBindingMode", nil),
        ])
    }
}
