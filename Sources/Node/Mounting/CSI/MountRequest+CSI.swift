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
            switch accessModes.first?.stringValue {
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
            $0.fsType = source["fsType"].stringValue ?? ""
            $0.mountFlags = mountOptions
            if let fsGroup, offered.contains(.volumeMountGroup) {
                $0.volumeMountGroup = String(fsGroup)
            }
        }
        return capability
    }

    var attributes: [String: String] { Self.strings(source["volumeAttributes"]) }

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
    func owningGroup(_ driver: JSON?, _ offered: Set<CSI.NodeCapability>) -> Int64? {
        guard !isBlock, !isReadOnly, !offered.contains(.volumeMountGroup) else { return nil }
        switch driver["spec"]["fsGroupPolicy"].stringValue {
        case "File": return fsGroup
        case "None": return nil
        default:
            let isExclusive: Bool =
                volume == nil
                || accessModes.contains { $0 == "ReadWriteOnce" || $0 == "ReadWriteOncePod" }
            return isExclusive && source["fsType"] ?? "" != "" ? fsGroup : nil
        }
    }

    /// - Parameter driver: the CSIDriver; a driver without one has only persistent volumes.
    func checkLifecycle(_ driver: JSON?) throws(MountFailure) {
        let mode: String = volume == nil ? "Ephemeral" : "Persistent"
        let modes: [JSON] = driver["spec"]["volumeLifecycleModes"].arrayValue ?? ["Persistent"]
        guard !modes.contains(.string(mode)) else { return }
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
