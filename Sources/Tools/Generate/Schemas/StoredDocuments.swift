extension MessageSchema {
    /// Stored documents that are read in several places. The others each have one decoder.
    static let stored = MessageSchema(
        namespace: "StoredV1", directory: "Sources/API/Messages/Generated",
        base: "package import KeelsonObjectModel",
        text: """
            AgentState: The file agent.json. Each `CheckInResponse` is merged into it.
              version:Int secret? node? joinURL token? authority authorities? certificate? key
              servers:[String] network:KeelsonV1.Network registryMirrors:JSON?
            PendingJoin: What a learner needs to ask for its promotion, in cluster.json.
              member peers:[String] servers:[String] authority certificate key
            RestoreMarker: The file restored.json in a restored store.
              request restoredTo? location? isRehearsal:Bool time:Int64? isFinished:Bool isPointInTime:Bool
              cluster?
            RepositoryRecord: Describes the repository of a claim's backups.
              claim cluster? namespaceUID? password? goneSeconds:Int64?
            ImportSource: The backup of another cluster that a claim is filled from.
              location directory claim backup password
            VolumeRun: How far a backup or a restore of a volume has got.
              id kind phase pods:[String] source? backup?
            SpaceShortage: A backup directory that has too little room for the retention of volumes.
              location bytesMax:Int64 percent:Int trimmedClaim? trimmedSeconds:Int64
            RecoveryStamp: Digests of what the last recovery file holds.
              time access member flags
            RecoveredFlags: The files flags.json and restore.json of a recovered data directory.
              flags:[String] environment:StringMap
            """)
}
