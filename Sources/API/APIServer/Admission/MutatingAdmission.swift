internal import AdmissionControl
internal import Primitives
internal import ResourceModel

/// Gives pods their ServiceAccount's token and pull secrets, and the default tolerations.
extension APIService {
    private static let accountKeys: RegistryKeys = RegistryKeys(
        group: "", resource: "serviceaccounts", isNamespaced: true)

    func completePod(_ request: inout AdmissionRequest, _ call: ResourceCall)
        async throws(APIFailure)
    {
        guard var spec = request.object["spec"], spec.objectValue != nil else { return }
        let name: String = PodAdditions.accountName(in: spec)
        if let old = request.oldObject["spec"] {
            var account: JSON?
            if spec["imagePullSecrets"] != old["imagePullSecrets"] {
                account = try await serviceAccount(name, in: request.namespace)
            }
            PodAdditions.restore(in: &spec, from: old, account: account)
            request.object?["spec"] = spec
            return
        }
        let metadata: JSON? = request.object["metadata"]
        // A kubelet's static pod has no credentials.
        if metadata["annotations"]["kubernetes.io/config.mirror"] == nil {
            var account: JSON? = try await serviceAccount(name, in: request.namespace)
            // A controller is about to create it, with no settings.
            if account == nil, name == "default" { account = JSON.emptyObject }
            if account == nil { try missingAccount(name, request, call) }
            PodAdditions.add(account: account, volumeName: Self.volumeName(metadata), to: &spec)
        }
        PodAdditions.addTolerations(to: &spec)
        request.object?["spec"] = spec
    }

    /// The new object with its managed fields, which `record` sets.
    func recording(
        _ object: JSON, given: JSON, _ call: ResourceCall,
        _ record: (JSON) throws(APIFailure) -> JSON
    ) throws(APIFailure) -> JSON {
        guard call.isOfPods, let spec = object["spec"] else { return try record(object) }
        var own: JSON = object
        own["spec"] = PodAdditions.removing(from: spec, given: given["spec"])
        own = try record(own)
        own["spec"] = spec
        return own
    }

    /// A controller tries again, so it is refused as in Kubernetes. A pod of a manifest may come
    /// before its account, or in a dry run with it.
    private func missingAccount(_ name: String, _ request: AdmissionRequest, _ call: ResourceCall)
        throws(APIFailure)
    {
        let problem: String = "serviceaccount \(GoText.quoted(name)) not found"
        let owners: [JSON] = request.object["metadata"]["ownerReferences"].arrayValue ?? []
        guard request.object["spec"]["automountServiceAccountToken"] == nil else { return }
        if owners.contains(where: { $0["controller"] == true }) {
            throw request.forbidden(
                "error looking up service account \(request.namespace)/\(name): \(problem)")
        }
        call.warnings.add([
            "\(problem): on a Keelson node the pod waits for it; on a kubelet it gets no token"
        ])
    }

    private func serviceAccount(_ name: String, in namespace: String) async throws(APIFailure)
        -> JSON?
    {
        let stored: VersionedObject? = try await store.object(
            Self.accountKeys.key(namespace: namespace, name: name))
        return stored.flatMap { try? JSON(parsing: $0.bytes) }
    }

    /// Derived from the pod's name, where Kubernetes draws it at random: a pod that is created
    /// again, or in a dry run, then shows no difference.
    private static func volumeName(_ metadata: JSON?) -> String {
        let name: String =
            metadata["name"].stringValue ?? metadata["generateName"].stringValue ?? ""
        let hash: UInt64 = name.utf8.reduce(0xCBF2_9CE4_8422_2325) {
            ($0 ^ UInt64($1)) &* 0x100_0000_01B3
        }
        return GeneratedName.name(TokenVolume.namePrefix, random: hash)
    }
}
