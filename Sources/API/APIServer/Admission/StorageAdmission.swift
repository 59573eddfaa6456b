internal import AdmissionControl
internal import Kinds
internal import ResourceModel
internal import StoreModel

/// The checks of a claim that depend on its StorageClass.
enum StorageAdmission {
    private static let classKeys: RegistryKeys = RegistryKeys(
        group: "storage.k8s.io", resource: "storageclasses", isNamespaced: false)

    static func check(claim request: AdmissionRequest, _ call: ResourceCall)
        async throws(APIFailure)
    {
        let spec: JSON? = request.object["spec"]
        guard let old = request.oldObject else {
            let feature: String? =
                spec["volumeMode"] == "Block"
                ? "spec.volumeMode" : spec["dataSource"] != nil ? "spec.dataSource" : nil
            if let feature, spec["volumeName"] == nil,
                try await storageClass(of: spec, call)["provisioner"]
                    == .string(LocalStorage.provisioner)
            {
                call.warnings.add([
                    "\(feature): this claim's StorageClass provisions only empty directories, so "
                        + "it stays Pending; use the class of a CSI driver"
                ])
            }
            return
        }
        // The schema has refused what is no quantity.
        let sizes: [Quantity] = [old["spec"], spec].compactMap {
            $0["resources"]["requests"]["storage"].flatMap { try? Quantity($0) }
        }
        guard sizes.count == 2, sizes[0] < sizes[1] else { return }
        if spec["storageClassName"] != nil,
            try await storageClass(of: spec, call)["allowVolumeExpansion"] == true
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
    private static func storageClass(of spec: JSON?, _ call: ResourceCall) async throws(APIFailure)
        -> JSON?
    {
        var found: [JSON] = []
        try await call.store.forEachObject(classKeys, in: nil) {
            // A damaged class allows as little as a missing one.
            guard let object = try? JSON(parsing: $0.value) else { return }
            let metadata: JSON? = object["metadata"]
            let isDefault: Bool =
                metadata["annotations"]["storageclass.kubernetes.io/is-default-class"] == "true"
            if spec["storageClassName"].map({ $0 == metadata["name"] }) ?? isDefault {
                found.append(object)
            }
        }
        return found.max {
            $0["metadata"]["creationTimestamp"].stringValue ?? ""
                < $1["metadata"]["creationTimestamp"].stringValue ?? ""
        }
    }
}
