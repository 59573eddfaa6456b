package import ResourceModel

extension LocalStorage {
    /// The built-in StorageClass, whose volumes are directories of the nodes.
    package static func storageClass(isDefault: Bool) -> JSON {
        [
            "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
            "metadata": [
                "name": "local-path",
                "annotations": [
                    "storageclass.kubernetes.io/is-default-class": .string("\(isDefault)")
                ],
            ],
            "provisioner": .string(provisioner), "reclaimPolicy": "Delete",
            "volumeBindingMode": "WaitForFirstConsumer",
        ]
    }
}
