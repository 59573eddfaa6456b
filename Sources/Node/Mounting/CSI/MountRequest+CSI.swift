internal import Planning
internal import PodModel
internal import ResourceModel
internal import Runtimes

/// How a volume, its pod and its CSIDriver become the arguments of CSI's calls.
extension MountRequest {
    func capability(_ offered: Set<CSI.NodeCapability>) -> ProtobufMessage<CSI.VolumeCapability> {
        let countsWriters: Bool = offered.contains(.singleNodeMultiWriter)
        var capability: ProtobufMessage<CSI.VolumeCapability> = ProtobufMessage()
        capability.accessMode.mode =
            switch accessModes.first {
            case "ReadOnlyMany": .multiNodeReaderOnly
            case "ReadWriteMany": .multiNodeMultiWriter
            case "ReadWriteOncePod": countsWriters ? .singleNodeSingleWriter : .singleNodeWriter
            default: countsWriters ? .singleNodeMultiWriter : .singleNodeWriter
            }
        if isBlock {
            capability.block = ProtobufMessage()
            return capability
        }
        capability.mount = ProtobufMessage {
            $0.fsType = csi.fsType
            $0.mountFlags = mountOptions
            if let fsGroup, offered.contains(.volumeMountGroup) {
                $0.volumeMountGroup = String(fsGroup)
            }
        }
        return capability
    }

    /// An inline source has the same fields, as far as they are read here.
    private var csi: CoreV1.CSIPersistentVolumeSource { .init(source) }

    var attributes: [String: String] { Self.strings(csi.volumeAttributes.json) }

    /// What `podInfoOnMount` adds. It replaces attributes of the same names, which a pod can set.
    var podInfo: [String: String] {
        [
            "csi.storage.k8s.io/pod.name": pod.name,
            "csi.storage.k8s.io/pod.namespace": pod.namespace,
            "csi.storage.k8s.io/pod.uid": pod.uid,
            "csi.storage.k8s.io/serviceAccount.name": InClusterAccess.accountName(of: pod.json),
            "csi.storage.k8s.io/ephemeral": String(volume == nil),
        ]
    }

    /// The group to which the node gives the volume's files; nil if it leaves them alone.
    func owningGroup(_ driver: StorageV1.CSIDriver?, _ offered: Set<CSI.NodeCapability>) -> Int64? {
        guard !isBlock, !isReadOnly, !offered.contains(.volumeMountGroup) else { return nil }
        switch driver?.spec.fsGroupPolicy {
        case "File": return fsGroup
        case "None": return nil
        default:
            let isExclusive: Bool =
                volume == nil
                || accessModes.contains { $0 == "ReadWriteOnce" || $0 == "ReadWriteOncePod" }
            return isExclusive && !csi.fsType.isEmpty ? fsGroup : nil
        }
    }

    /// - Parameter driver: the CSIDriver; a driver without one has only persistent volumes.
    func checkLifecycle(_ driver: StorageV1.CSIDriver?) throws(MountFailure) {
        let mode: String = volume == nil ? "Ephemeral" : "Persistent"
        let modes: [String] = driver?.spec.volumeLifecycleModes ?? []
        guard !(modes.isEmpty ? ["Persistent"] : modes).contains(mode) else { return }
        throw MountFailure(
            "volume mode \(GoText.quoted(mode)) not supported by driver \(handle?.driver ?? ""): "
                + (driver == nil ? "it has no CSIDriver object" : "see its volumeLifecycleModes"))
    }

    static func strings(_ map: JSON?) -> [String: String] {
        Dictionary((map.objectValue?.members ?? []).map { ($0.name, $0.value.stringValue ?? "") }) {
            $1
        }
    }
}
