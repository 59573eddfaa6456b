internal import APIClient
internal import HostSystem
internal import Planning
internal import PodModel
internal import Primitives
internal import ResourceModel
internal import Runtimes

/// Mounts and unmounts one volume for the pods of a node. One task uses it, so a driver never has
/// two calls about a volume at a time.
///
/// What was done before this process began is uncertain, as the machine may have rebooted. The calls
/// are idempotent, and are made again.
struct VolumeMounter: Sendable {
    let key: String
    let node: MountManager.Parts
    var record: MountRecord
    /// Whether this process has staged it.
    var isStaged: Bool = false
    /// By target path and audience, each with the second of its renewal.
    var tokens: [String: [String: (status: JSON, renewAt: Int64)]] = [:]
    /// The size that it had when it was last mounted or expanded here.
    var size: Quantity?

    /// - Parameter markInUse: lists the volume in the Node's status.
    /// - Returns: whether the driver wants this repeated while the pod runs.
    mutating func mount(_ request: MountRequest, markInUse: () async throws -> Void) async throws
        -> Bool
    {
        guard let handle = request.handle else {
            try await mountNFS(request)
            return false
        }
        let driver: StorageV1.CSIDriver? = try await node.client.findView(
            ObjectClient.Address(.csiDriver, name: handle.driver))
        try request.checkLifecycle(driver)
        let plugin: CSIPlugin = try await node.registry.plugin(handle.driver)
        (record.driver, record.volumeID) = (handle.driver, handle.id)
        var context: [String: String] = [:]
        if request.volume != nil, driver?.spec.attachRequired != false {
            record.isAttached = true
            // First: from then on the attachment that is read here is not taken away.
            try await markInUse()
            context = try await publishContext(of: handle)
        }
        if plugin.stages, !isStaged, let staging = record.staging ?? request.staging {
            try await stage(request, at: staging, plugin, context)
        }
        try await publish(request, plugin, driver, context)
        if let group = request.owningGroup(driver, plugin.capabilities),
            record.publications[request.target]?.isOwned != true
        {
            let path: String = node.directory.path + request.target
            let isRootEnough: Bool =
                Pod(request.pod).spec.securityContext?.fsGroupChangePolicy == "OnRootMismatch"
            try await offPoolUntilCancelled {
                try VolumeTree.own(
                    path, group: group, isReadOnly: false, isRootEnough: isRootEnough)
            }
            try change { $0.publications[request.target]?.isOwned = true }
        }
        return driver?.spec.requiresRepublish == true
    }

    private func publishContext(of handle: CSIHandle) async throws -> [String: String] {
        let name: String = handle.attachmentName(on: node.name)
        let attachment: StorageV1.VolumeAttachment? = try await node.client.findView(
            ObjectClient.Address(.volumeAttachment, name: name))
        if let message = attachment?.status.attachError?.message,
            attachment?.status.attached != true
        {
            throw MountFailure("failed to attach: \(message)")
        }
        guard let attachment, attachment.status.attached, !attachment.isTerminating
        else {
            throw MountFailure.waiting("waiting for the VolumeAttachment \(name) to be attached")
        }
        return MountRequest.strings(attachment.status.attachmentMetadata.json)
    }

    private mutating func stage(
        _ request: MountRequest, at staging: String, _ plugin: CSIPlugin,
        _ context: [String: String]
    ) async throws {
        let secrets: [String: String] = try await secrets("nodeStageSecretRef", of: request)
        let before: MountRecord = record
        try change { $0.staging = staging }
        let path: String = node.directory.path + staging
        try await offPoolUntilCancelled { try Self.makeMountPoint(path) }
        do {
            try await plugin.call(CSI.NodeStageVolumeRequest.self) {
                $0.volumeID = request.handle?.id ?? ""
                $0.publishContext = context
                $0.stagingTargetPath = plugin.root + staging
                $0.volumeCapability = request.capability(plugin.capabilities)
                $0.secrets = secrets
                $0.volumeContext = request.attributes
            }
        } catch {
            if MountFailure(error).isFinal, before.staging == nil {
                try await forget(staging, back: before)
            }
            throw error
        }
        isStaged = true
    }

    private mutating func publish(
        _ request: MountRequest, _ plugin: CSIPlugin, _ driver: StorageV1.CSIDriver?,
        _ context: [String: String]
    ) async throws {
        var secrets: [String: String] = try await secrets("nodePublishSecretRef", of: request)
        var attributes: [String: String] = request.attributes
        if driver?.spec.podInfoOnMount == true { attributes.merge(request.podInfo) { $1 } }
        let tokensKey: String = "csi.storage.k8s.io/serviceAccount.tokens"
        attributes[tokensKey] = try await tokens(for: request, driver)
        if driver?.spec.serviceAccountTokenInSecrets == true {
            secrets[tokensKey] = attributes.removeValue(forKey: tokensKey)
        }
        let before: MountRecord = record
        try note(request)
        // The driver makes the target itself.
        try HostFiles.makeFolder(
            BytePath(node.directory.path + request.target).directory, mode: 0o750)
        do {
            try await plugin.call(CSI.NodePublishVolumeRequest.self) { [record] in
                $0.volumeID = request.handle?.id ?? ""
                $0.publishContext = context
                $0.stagingTargetPath = record.staging.map { plugin.root + $0 } ?? ""
                $0.targetPath = plugin.root + request.target
                $0.volumeCapability = request.capability(plugin.capabilities)
                $0.readonly = request.isReadOnly
                $0.secrets = secrets
                $0.volumeContext = attributes
            }
        } catch {
            if MountFailure(error).isFinal, before.publications[request.target] == nil {
                try await forget(request.target, back: before)
            }
            throw error
        }
    }

    private mutating func mountNFS(_ request: MountRequest) async throws {
        try note(request)
        let path: String = node.directory.path + request.target
        try await offPoolUntilCancelled {
            guard try !Self.isMounted(path) else { return }
            try HostFiles.makeFolder(path, mode: 0o750)
            try NFSMount.mount(request, at: path)
        }
    }

    // MARK: Unmounting

    mutating func unmount(_ target: String) async throws {
        let path: String = node.directory.path + target
        if let uid = record.publications[target]?.podUID {
            // The mounts of `subPath` keep the file system busy.
            let pins: String = "\(node.dataDirectory)/pods/\(uid)/subpaths"
            try await offPoolUntilCancelled { try PodFolders.remove(pins) }
        }
        if let handle = record.handle {
            let plugin: CSIPlugin = try await node.registry.plugin(handle.driver)
            try await undo(at: path) {
                try await plugin.call(CSI.NodeUnpublishVolumeRequest.self) {
                    $0.volumeID = handle.id
                    $0.targetPath = plugin.root + target
                }
            }
        } else {
            try await offPoolUntilCancelled {
                try HostMounts.detachAll(below: BytePath(path).directory)
            }
        }
        try await removeMountPoint(target)
        try change { $0.publications[target] = nil }
        tokens[target] = nil
    }

    mutating func unstage() async throws {
        guard let staging = record.staging, let handle = record.handle else { return }
        let plugin: CSIPlugin = try await node.registry.plugin(handle.driver)
        isStaged = false
        try await undo(at: node.directory.path + staging) {
            try await plugin.call(CSI.NodeUnstageVolumeRequest.self) {
                $0.volumeID = handle.id
                $0.stagingTargetPath = plugin.root + staging
            }
        }
        try await removeMountPoint(staging)
        try change { $0.staging = nil }
    }

    /// A volume that the driver no longer knows needs nothing, unless it is still mounted.
    private func undo(at path: String, _ call: () async throws -> Void) async throws {
        do {
            try await call()
        } catch {
            guard MountFailure(error).code == .notFound else { throw error }
        }
        guard try !Self.isMounted(path) else {
            throw MountFailure("the driver has left \(path) mounted")
        }
    }

    /// Takes back the record of a call that the driver has refused.
    private mutating func forget(_ suffix: String, back before: MountRecord) async throws {
        guard try !Self.isMounted(node.directory.path + suffix) else { return }
        try await removeMountPoint(suffix)
        try change { $0 = before }
    }

    /// Removes a mount point and the directories above it as far as they are empty.
    private func removeMountPoint(_ suffix: String) async throws {
        let root: String = node.directory.path
        try await offPoolUntilCancelled {
            var rest: String = suffix
            // What is not empty stays.
            while BytePath(rest).components.count > 1, (try? HostFiles.remove(root + rest)) != nil {
                rest = BytePath(rest).directory
            }
        }
    }

    private static func makeMountPoint(_ path: String) throws {
        if try !isMounted(path) { try HostFiles.makeFolder(path, mode: 0o750) }
    }

    /// By the mount table: a look at the path itself would hang with its server.
    private static func isMounted(_ path: String) throws -> Bool {
        try HostMounts.points(below: BytePath(path).directory).contains {
            BytePath($0).name == BytePath(path).name
        }
    }

    // MARK: Records and credentials

    private mutating func note(_ request: MountRequest) throws {
        guard record.publications[request.target] == nil else { return }
        try change {
            $0.publications[request.target] = MountRecord.Publication(
                podUID: request.pod.uid, podNamespace: request.pod.namespace,
                podName: request.pod.name, volumeName: request.name)
        }
    }

    private mutating func change(_ edit: (inout MountRecord) -> Void) throws {
        var next: MountRecord = record
        edit(&next)
        try node.ledger.save(next, as: key)
        record = next
    }

    func secrets(_ field: String, of request: MountRequest) async throws -> [String: String] {
        guard let reference = request.source[field] else { return [:] }
        let secret: JSON = try await node.client.get(
            ObjectClient.Address(
                GroupVersionKind(group: "", version: "v1", kind: "Secret"),
                namespace: reference["namespace"].stringValue ?? request.pod.namespace,
                name: reference["name"].stringValue ?? ""))
        return VolumeSources.entries(ofSecret: secret).mapValues {
            String(decoding: $0, as: UTF8.self)
        }
    }

    /// The pod's tokens for the audiences of `tokenRequests`, as JSON; nil if there are none.
    private mutating func tokens(for request: MountRequest, _ driver: StorageV1.CSIDriver?)
        async throws -> String?
    {
        var all: JSON = .emptyObject
        let now: Int64 = node.clockwork.wall().seconds
        for projection in (driver?.spec.tokenRequests ?? []).map({ TokenProjection($0.json) }) {
            if tokens[request.target]?[projection.audience]?.renewAt ?? now <= now {
                let address: ObjectClient.Address = ObjectClient.Address(
                    GroupVersionKind(group: "", version: "v1", kind: "ServiceAccount"),
                    namespace: request.pod.namespace,
                    name: InClusterAccess.accountName(of: request.pod.json), subresource: "token")
                let status: JSON =
                    try await node.client.create(
                        projection.request(for: request.pod.json), at: address)[
                        "status"] ?? .null
                let lifetime: Int64 =
                    (AuthenticationV1.TokenRequestStatus(status).expirationTimestamp?.seconds ?? now)
                    - now
                tokens[request.target, default: [:]][projection.audience] = (
                    status, now + TokenProjection.renewalSeconds(lifetime: lifetime)
                )
            }
            all[projection.audience] = tokens[request.target]?[projection.audience]?.status
        }
        return all == .emptyObject ? nil : all.encodedText
    }
}
