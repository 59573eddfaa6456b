internal import APIClient
internal import Objects
internal import Planning
internal import ResourceModel
internal import Runtimes

/// The node's part of an expansion. The driver's resizer grows the volume and leaves the claim
/// `NodeResizePending`; the node has the file system grown, and reports the new capacity.
extension VolumeMounter {
    enum Expansion {
        case none, done
        /// The resizer has not handed over yet.
        case awaited
    }

    private static let conditions: [String] = [
        "Resizing", "FileSystemResizePending", "NodeResizeError", "ControllerResizeError",
    ]

    mutating func expand(_ request: MountRequest) async throws -> Expansion {
        guard let handle = request.handle, request.volume != nil else { return .none }
        let volume: PersistentVolume = PersistentVolume(
            try await node.client.get(ObjectClient.Address(.persistentVolume, name: request.name)))
        var address: ObjectClient.Address = ObjectClient.Address(
            .persistentVolumeClaim, namespace: request.pod.namespace,
            name: volume.spec.claimRef?.name ?? "")
        var claim = PersistentVolumeClaim(try await node.client.get(address))
        var conditions: Conditions = Conditions(claim)
        let isBehind: Bool =
            PersistentVolume.amount(claim.status.capacity.json["storage"]) < volume.capacity
        let isHandedOver: Bool =
            conditions["FileSystemResizePending"] != nil
            || claim.status.allocatedResourceStatuses["storage"]?.hasPrefix(
                "NodeResize") == true
        if isBehind, !isHandedOver { return .awaited }
        // Another node of a shared volume may have finished the claim's expansion.
        let hasGrown: Bool =
            size.map { $0 < volume.capacity } == true
            && request.accessModes.contains("ReadWriteMany")
            && claim.annotation("volume.kubernetes.io/node-expansion-not-required") == nil
        let plugin: CSIPlugin = try await node.registry.plugin(handle.driver)
        if isBehind || hasGrown, plugin.capabilities.contains(.expandVolume) {
            let secrets: [String: String] = try await secrets("nodeExpandSecretRef", of: request)
            try await plugin.call(CSI.NodeExpandVolumeRequest.self) { [record] in
                $0.volumeID = handle.id
                $0.volumePath = plugin.root + request.target
                $0.capacityRange.requiredBytes = volume.capacity.roundedUp
                $0.stagingTargetPath = record.staging.map { plugin.root + $0 } ?? ""
                $0.volumeCapability = request.capability(plugin.capabilities)
                $0.secrets = secrets
            }
        } else if isBehind {
            throw MountFailure("the driver \(handle.driver) cannot expand volumes on a node")
        }
        size = volume.capacity
        guard isBehind else { return .none }
        for type in Self.conditions { conditions.remove(type) }
        claim.status.capacity["storage"] = volume.spec.capacity["storage"]
        claim.status[optional: \.conditions] = conditions.list.isEmpty ? nil : conditions.views()
        claim.status.allocatedResourceStatuses = .absent
        address.subresource = "status"
        _ = try await node.client.update(claim.json, at: address)
        return .done
    }
}
