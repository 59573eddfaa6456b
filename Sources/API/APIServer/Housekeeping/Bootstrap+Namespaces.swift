internal import Primitives
internal import ResourceModel
internal import ServiceModel

extension Bootstrap {
    /// Namespaces that are there from the beginning.
    static let initialNamespaces = ["default", "kube-node-lease", "kube-public", "kube-system"]

    private var namespaces: ServedResource? {
        registry.contents.stored(GroupName("namespaces", group: ""))
    }

    /// Resources whose changes wake the housekeeper.
    var watchedByHousekeeper: [RegistryKeys] {
        [namespaces, registry.definitions].compactMap { $0?.keys }
    }

    /// Makes the first namespaces where they are missing.
    func prepareNamespaces() async throws(APIFailure) {
        for name in Self.initialNamespaces {
            try await prepare(
                ["apiVersion": "v1", "kind": "Namespace", "metadata": ["name": .string(name)]],
                namespaces)
        }
    }

    /// Makes the default storage class where it is missing.
    func prepareStorageClass() async throws(APIFailure) {
        let classes = GroupName("storageclasses", group: "storage.k8s.io")
        try await prepare(LocalStorage.storageClass(isDefault: true), registry.contents.stored(classes))
    }

    /// Where no controller keeps it.
    func prepareKubernetesService(port: Int) async throws(APIFailure) {
        try await prepare(
            KubernetesService.object(in: settledNetwork.network, targetPort: port),
            registry.contents.stored(GroupName("services", group: "")))
    }

    private func prepare(
        _ given: JSON, _ resource: ServedResource?
    ) async throws(APIFailure) {
        guard let resource, let name = given["metadata"]["name"].stringValue else { return }
        let namespace = given["metadata"]["namespace"].stringValue
        let key = resource.keys.key(namespace: namespace, name: name)
        guard try await store.object(key) == nil else { return }
        var object = given
        try ObjectMetadata.prepareForCreate(&object, resource.kind, surroundings.birth(in: namespace))
        object = try ObjectAdmission.admitted(object, old: nil, resource, .main)
        // Another server may be faster: then it is there, which is all that is wanted.
        _ = try await store.write(VersionedObject(object), to: key, expecting: .zero)
    }
}
