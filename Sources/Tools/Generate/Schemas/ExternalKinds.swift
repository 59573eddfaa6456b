extension MessageSchema {
    /// The fields that Keelson uses of kinds whose schemas the server does not have.
    static let external = MessageSchema(
        namespace: "ExternalKinds", directory: "Sources/API/Messages/Generated",
        text: """
            # snapshot.storage.k8s.io/v1
            VolumeSnapshot: A snapshot of a claim.
              metadata spec:VolumeSnapshotSpec status:VolumeSnapshotStatus
            VolumeSnapshotSpec: What to take a snapshot of.
              volumeSnapshotClassName source:VolumeSnapshotSource
            VolumeSnapshotSource: The claim of a snapshot.
              persistentVolumeClaimName
            VolumeSnapshotStatus: The progress of a snapshot.
              creationTime? readyToUse:Bool restoreSize:JSON? error:VolumeSnapshotError
            VolumeSnapshotError: The driver's last error.
              message?
            VolumeSnapshotClass: The settings of a driver's snapshots.
              metadata driver
            VolumeSnapshotContent: The storage behind a snapshot.
              metadata spec:VolumeSnapshotContentSpec
            VolumeSnapshotContentSpec: Binds the storage to its snapshot.
              deletionPolicy volumeSnapshotRef:VolumeSnapshotReference
            VolumeSnapshotReference: Names a snapshot.
              namespace? name uid

            # metrics.k8s.io/v1beta1
            NodeMetrics: What a node uses.
              metadata usage:JSON?
            PodMetrics: What a pod's containers use.
              metadata containers:[ContainerMetrics]
            ContainerMetrics: What a container uses.
              name usage:JSON?
            """)
}
