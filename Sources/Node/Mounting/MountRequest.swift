package import Planning
package import ResourceModel

/// A volume that a pod needs mounted on its node, by a CSI driver or as NFS.
package struct MountRequest: Sendable {
    let pod: Resource
    /// Of the PersistentVolume, or else of the pod's volume.
    let name: String
    /// Nil for a volume that the pod itself describes.
    let volume: PersistentVolume?
    /// The `csi` or `nfs` of either.
    let source: JSON
    /// Nil for NFS.
    let handle: CSIHandle?
    package let isReadOnly: Bool
    /// Whether the pod's namespace enforces Pod Security.
    package var isConfined: Bool = false

    /// Nil if the volume is of another type.
    package init?(inline given: CoreV1.Volume, of pod: JSON) {
        guard let source = given.csi?.json ?? given.nfs?.json else { return nil }
        (self.pod, self.source, volume) = (Resource(pod), source, nil)
        name = given.name
        let id: String = "csi-" + CSIHandle.digest(self.pod.uid + name)
        handle = given.csi.map { CSIHandle(driver: $0.driver, id: id) }
        isReadOnly = given.csi?.readOnly ?? given.nfs?.readOnly ?? false
    }

    package init?(_ volume: PersistentVolume, of pod: JSON, isReadOnly: Bool) {
        guard let source = volume.spec.csi?.json ?? volume.spec.nfs?.json else {
            return nil
        }
        (self.pod, self.source, self.volume) = (Resource(pod), source, volume)
        (name, handle) = (volume.name, volume.csi)
        self.isReadOnly =
            isReadOnly || volume.spec.csi?.readOnly ?? volume.spec.nfs?.readOnly ?? false
    }

    var isBlock: Bool { volume?.isBlock ?? false }

    /// Calls about one key are made one after the other, as CSI requires.
    var key: String { handle?.uniqueName ?? target }

    /// Below the kubelet's directory, in the kubelet's layout, on which some drivers rely.
    var target: String {
        if isBlock { return "/plugins/kubernetes.io/csi/volumeDevices/publish/\(name)/\(pod.uid)" }
        let type: String = handle == nil ? "nfs" : "csi"
        return "/pods/\(pod.uid)/volumes/kubernetes.io~\(type)/\(name)/mount"
    }

    /// Nil for a volume that is never staged.
    var staging: String? {
        guard let handle, volume != nil else { return nil }
        return isBlock
            ? "/plugins/kubernetes.io/csi/volumeDevices/staging/\(name)"
            : "/plugins/kubernetes.io/csi/\(handle.driver)/\(CSIHandle.digest(handle.id))/globalmount"
    }

    var accessModes: [String] { volume?.spec.accessModes ?? [] }

    var mountOptions: [String] { volume?.spec.mountOptions ?? [] }

    var fsGroup: Int64? { Pod(pod).spec.securityContext?.fsGroup.map { Int64($0) } }
}
