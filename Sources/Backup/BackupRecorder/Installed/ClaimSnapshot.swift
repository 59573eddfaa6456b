internal import BackupVolumes
internal import ClusterAccess
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// A CSI VolumeSnapshot of a claim, which lasts for one backup. Every call blocks.
package struct ClaimSnapshot {
    package static let group: String = "snapshot.storage.k8s.io"
    static let api: String = "/apis/\(group)/v1"

    private let due: DueClaim
    private let name: String
    private let client: ClusterClient
    /// Hears why a wait is long.
    var onDelay: (String) -> Void = { _ in }

    /// The class for a claim: the one that Velero would use, else the default, else any. Nil if it is read in place.
    static func snapshotClass(for due: DueClaim, _ client: ClusterClient) throws -> String? {
        guard let driver = due.volume.spec.csi?.driver,
            !due.volume.spec.storageClassName.isEmpty,
            due.claim.annotation(VolumeKeys.snapshot) != "false"
        else { return nil }
        let veleros: String = "velero.io/csi-volumesnapshot-class"
        let classes: [Resource] = try client.items(api + "/volumesnapshotclasses").filter {
            ExternalKinds.VolumeSnapshotClass($0.json).driver == driver
        }
        let preferred: Resource? =
            classes.first { $0.labels[veleros] == "true" }
            ?? classes.first {
                $0.annotation("snapshot.storage.kubernetes.io/is-default-class") == "true"
            }
        return due.claim.annotation(veleros) ?? (preferred ?? classes.first)?.name
    }

    init(of due: DueClaim, class snapshotClass: String, _ client: ClusterClient) throws {
        var snapshot = ExternalKinds.VolumeSnapshot([
            "apiVersion": .string(Self.group + "/v1"), "kind": "VolumeSnapshot",
        ])
        snapshot.metadata = WorkerPodSpec.metadata(.backup, for: Resource(due.claim.json))
        snapshot.spec.volumeSnapshotClassName = snapshotClass
        snapshot.spec.source.persistentVolumeClaimName = due.claim.name
        name =
            Resource(
                try client.call(
                    "POST",
                    ClusterClient.path("volumesnapshots", in: due.claim.namespace, api: Self.api),
                    snapshot.json)
            ).name
        (self.due, self.client) = (due, client)
    }

    /// Until the application may go on, which can be long before the snapshot can be cloned.
    func awaitCut(within timeout: Duration, check: () throws -> Void) throws {
        _ = try status(within: timeout, toleratingErrorsFor: .seconds(5), check) {
            $0.creationTime != nil || $0.readyToUse
        }
    }

    /// - Returns: the name of a new claim with its content.
    func clone(check: () throws -> Void) throws -> String {
        let ready: ExternalKinds.VolumeSnapshotStatus = try status(
            within: .seconds(4 * 3_600), toleratingErrorsFor: .seconds(120), check
        ) {
            $0.readyToUse
        }
        let size: Quantity? =
            try ready.restoreSize.flatMap { $0 == "0" ? nil : try Quantity($0) }
            ?? due.volume.spec.capacity["storage"]
        let claim = PersistentVolumeClaim.with {
            $0.metadata = WorkerPodSpec.metadata(.backup, for: Resource(due.claim.json))
            $0.spec.accessModes = due.claim.spec.accessModes
            $0.spec.storageClassName = due.volume.spec.storageClassName
            $0.spec.resources.requests["storage"] = size
            $0.spec.dataSource = .with {
                $0.apiGroup = Self.group
                $0.kind = "VolumeSnapshot"
                $0.name = name
            }
        }
        return Resource(
            try client.call(
                "POST", ClusterClient.path("persistentvolumeclaims", in: due.claim.namespace),
                claim.json
            )
        ).name
    }

    /// - Parameter tolerance: the snapshot controller also reports errors that its next attempt clears.
    private func status(
        within timeout: Duration, toleratingErrorsFor tolerance: Duration,
        _ check: () throws -> Void, until holds: (ExternalKinds.VolumeSnapshotStatus) -> Bool
    ) throws -> ExternalKinds.VolumeSnapshotStatus {
        var status: ExternalKinds.VolumeSnapshotStatus = .absent
        var lastHealthy: ContinuousClock.Instant = .now
        try Blocking.poll(for: timeout, onDelay: onDelay) {
            try check()
            let path: String = ClusterClient.path(
                "volumesnapshots", in: due.claim.namespace, name, api: Self.api)
            status = try ExternalKinds.VolumeSnapshot(client.call("GET", path)).status
            if holds(status) { return nil }
            let error: String? = status.error.message
            if error == nil { lastHealthy = .now }
            if let error, lastHealthy.duration(to: .now) > tolerance { throw VolumeError(error) }
            return
                "its VolumeSnapshot is not ready (\(error ?? "is the snapshot controller running?")). "
                + "To read the claim in place, annotate it \(VolumeKeys.snapshot)=false"
        }
        return status
    }
}
