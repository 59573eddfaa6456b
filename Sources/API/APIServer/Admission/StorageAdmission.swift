internal import AdmissionControl
internal import Kinds
internal import Objects
internal import ResourceModel
internal import StoreModel

/// The checks of a claim that depend on its StorageClass.
enum StorageAdmission {
    private static let classKeys: RegistryKeys = RegistryKeys(
        group: "storage.k8s.io", resource: "storageclasses", isNamespaced: false)

    static func check(claim request: AdmissionRequest, _ call: ResourceCall)
        async throws(APIFailure)
    {
        let claim = PersistentVolumeClaim(request.object ?? .null)
        var spec: PersistentVolumeClaimSpec = claim.spec
        if let name = claim.annotation("volume.beta.kubernetes.io/storage-class") {
            spec.storageClassName = name
        }
        guard let old = request.oldObject else {
            let feature: String? =
                spec.volumeMode == "Block"
                ? "spec.volumeMode" : spec.dataSource != nil ? "spec.dataSource" : nil
            if let feature, spec.volumeName.isEmpty,
                try await storageClass(of: spec, call)?.provisioner == LocalStorage.provisioner
            {
                call.warnings.add([
                    "\(feature): this claim's StorageClass provisions only empty directories, so "
                        + "it stays Pending; use the class of a CSI driver"
                ])
            }
            return
        }
        // The schema has refused what is no quantity.
        let sizes: [Quantity] = [PersistentVolumeClaim(old).spec, spec].compactMap {
            $0.resources.requests.amounts["storage"]
        }
        guard sizes.count == 2, sizes[0] < sizes[1] else { return }
        if spec.storageClassName != nil,
            try await storageClass(of: spec, call)?.allowVolumeExpansion == true
        {
            return
        }
        throw request.forbidden(
            "only dynamically provisioned pvc can be resized and the storageclass that provisions "
                + "the pvc must support resize")
    }

    static func check(class request: AdmissionRequest, _ call: ResourceCall) {
        guard let old = request.oldObject, request.object?.replacesBuiltInClass(old) == true else {
            return
        }
        call.warnings.add([
            "this replaces Keelson's built-in class local-path: its volumes stay as they are, but "
                + "Keelson does not back up those of the new provisioner"
        ])
    }

    /// The class that a claim names, or else the newest default.
    private static func storageClass(of spec: PersistentVolumeClaimSpec, _ call: ResourceCall)
        async throws(APIFailure) -> StorageClass?
    {
        var found: [StorageClass] = []
        try await call.store.forEachObject(classKeys, in: nil) {
            // A damaged class allows as little as a missing one.
            guard let object = try? StorageClass(JSON(parsing: $0.value)) else { return }
            let isDefault: Bool =
                object.metadata.annotations["storageclass.kubernetes.io/is-default-class"] == "true"
            if spec.storageClassName.map({ $0 == object.name }) ?? isDefault {
                found.append(object)
            }
        }
        return found.max {
            $0.metadata.creationTimestamp?.seconds ?? 0 < $1.metadata.creationTimestamp?.seconds
                ?? 0
        }
    }
}
