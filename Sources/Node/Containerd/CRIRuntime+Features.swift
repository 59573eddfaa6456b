internal import Runtimes

/// The fields of a pod that only newer engines implement. An older one would ignore them.
extension CRIRuntime {
    /// Settles `recursiveReadOnly: IfPossible`.
    /// - Throws: if the container demands what the engine lacks.
    func fitted(_ given: ContainerSpec, handler: String) async throws(RuntimeFailure)
        -> ContainerSpec
    {
        let recursive: [Int] = given.mounts.indices.filter {
            given.mounts[$0].recursiveReadOnly != "Disabled"
        }
        guard given.security.hasStrictGroups || !recursive.isEmpty else { return given }
        let engine: ProtobufMessage<CRI.StatusResponse> = try await client.call(
            CRI.StatusRequest.self)
        if given.security.hasStrictGroups, !engine.features.supplementalGroupsPolicy {
            throw .unsupported(
                "supplementalGroupsPolicy: Strict needs containerd 2.0 or later: upgrade this node, or choose another"
            )
        }
        let isSupported: Bool = engine.runtimeHandlers.contains {
            $0.name == handler && $0.features.recursiveReadOnlyMounts
        }
        var spec: ContainerSpec = given
        for index in recursive {
            guard isSupported || spec.mounts[index].recursiveReadOnly == "IfPossible" else {
                throw .unsupported(
                    "recursiveReadOnly: Enabled needs containerd 2.0, runc 1.1 and Linux 5.12 or later: upgrade this node, or choose another"
                )
            }
            spec.mounts[index].recursiveReadOnly = isSupported ? "Enabled" : "Disabled"
        }
        if isSupported { spec.labels[ContainerRecord.recursiveReadOnlyLabel] = "true" }
        return spec
    }
}
