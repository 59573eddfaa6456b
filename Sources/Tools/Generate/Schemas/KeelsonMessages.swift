extension MessageSchema {
    /// The bodies of the routes under `/keelson/v1`. Other releases read them, so fields stay.
    static let keelson = MessageSchema(
        namespace: "KeelsonV1", directory: "Sources/API/Messages/Generated",
        base: "package import KeelsonObjectModel",
        text: """
            # Joining and agents
            KeyPair: A certificate and its key, in PEM.
              certificate key
            Network: The cluster's network mode and address ranges.
              mode pods services nodePrefixBits:Int?
            ServerJoinResponse: The response to `POST join?role=server`.
              authorityKey servers:[String] restoreTime:Int64? peerAuthority:KeyPair? member
              peers:[String]
            CheckIn: The body of `POST node`, which an agent sends periodically.
              address? authority? token? staleAddresses:[String] componentProblems:[String]
              canTunnel:Bool renew:Bool certifyAddress:Bool credentials:Credentials claim:NodeClaim
              release:Release? isUnitDisabled:Bool
            CheckInResponse: The response to `POST node` and to `POST join?role=agent`.
              servers:[String] network:Network authorities? certificate? key? tunnel:Bool?
              serving:KeyPair? holder:NodeHolder upgrade:UpgradeOrder? registryMirrors:JSON?
            Credentials: The digest of the CAs that an agent trusts, and its certificates' expiries.
              authorities? client:Int64? server:Int64?
            NodeClaim: Identifies the process that wants to run a node.
              process? machine? address? moves:Int64 takesOverAt:Int64? isDuplicate:Bool
            NodeHolder: The other process that runs the node.
              address answers:Int64?
            NodeRemoval: The response to `DELETE nodes/NAME`.
              agent:Bool waiting:Bool awaited:Bool member?
            TokenRequest: The body of `POST tokens`.
              role ttlSeconds:Int64?
            TokenResponse: The response to `POST tokens`.
              token url expires networkMode isEncrypted:Bool
            TokenList: The response to `GET tokens`.
              items:[Token]
            Token: A join token without its secret.
              id role expires

            # Upgrades
            Release: What a machine runs, and how far it has got with the upgrade `run`.
              version architecture format formatVersion:Int obstacle? isOptedOut:Bool
              run attempt:Int state message digest previousDigest programFiles:[String]
            UpgradeOrder: What a machine is to do with a release's file.
              run attempt:Int action sha256 sizeBytes:Int timeoutSeconds:Int
            MachineList: The response to `GET releases`.
              items:[Machine]
            Machine: A server or an agent. One of an earlier version reports no release.
              name isServer:Bool isUp:Bool release:Release?

            # The state of the cluster
            EpochList: The response to `GET epochs`, the oldest first.
              items:[Epoch]
            Epoch: A stretch of the store's history. It follows the write of `revision`.
              id revision:Int64
            ServerList: The response to `GET servers`. The server that responds comes first.
              items:[Server]
            Server: A server and its member of the store.
              url? node? member? name? peers? peerAuthority?
            ServerStatus: The response to `GET status`.
              problems:[Problem] rehearsal:Rehearsal? member:MemberStatus?
            Problem: A fault that a server has found. It names a node if it is not about the server itself.
              reason message node?
            Rehearsal: Marks a cluster that was restored as a rehearsal.
              allowsEgress:Bool
            MemberStatus: The state of a server's member of the store.
              id isLeader:Bool term:Int64 sizeBytes:Int64 appliedIndex:Int64?
            ServerTime: The response to `GET time`.
              time
            LastRestore: The response to `GET restore`. It is empty if there was no restore.
              time:Int64 members:[String]
            CertificateList: The response to `GET certificates`.
              cluster:[Certificate] server:[Certificate]
            Certificate: A certificate and its expiry.
              name node note expires?
            RotationRequest: The body of `POST certificates/NAME`.
              finish:Bool force:Bool
            MemberRequest: The body of `POST member/ID`: a gRPC method and its message in base64.
              method? request?
            MemberResponse: The response to `POST member/ID`.
              response?

            # History and restores
            History: The response to `GET history`. The routes below it add these fields too.
              revision:Int64? oldest:HistoryStart hasBackup:Bool warning?
            HistoryStart: The oldest state that can be read.
              time revision:Int64 source
            HistoryMoment: The response to `GET history/moment`.
              revision:Int64? time isExact:Bool
            SnapshotRequest: The body of `POST history/backups`, which takes a backup unless it prunes.
              name? keepSeconds:Int64? prune:PruneRequest purpose? since:Int64? dryRun:Bool show?
              recoveryFile:Bool savesVolumes:Bool claims:[String]
            PruneRequest: Removes names, and then the backups that retention does not keep.
              names:[String] dryRun:Bool retention:JSON?
            SnapshotList: The response of `history/backups`, newest first. A POST lists what it took or removed.
              location? retention? items:[Snapshot] ranges:[TimeRange] now:Int64?
              recoveryFile:RecoveryFile? recoveryNote? savesVolumes:Bool pending:[String] server?
            Snapshot: One backup. A name keeps it until it expires.
              time revision:Int64 cluster file name? expires? purpose? state? gaps:[String]
              record:BackupRecord? warnings:[String]
            BackupRecord: Exactly what a backup holds. A location has one beside each snapshot.
              version:Int purpose time revision:Int64 cluster clusterUID? parent? locationMark?
              claims:[RecordedClaim] files:[RecordedFile] sets:[RecordedSet]
              name? expirySeconds:Int64? hasCopy:Bool since:Int64? drillTime?
            RecordedClaim: The volume backup of a claim, or why there is none.
              namespace name uid backup? place? missing? isExempt:Bool isPending:Bool hasFailed:Bool
              group?
            RecordedFile: An uploaded model or an imported image, as the digests of its pieces.
              name digests:[String] missing? isExempt:Bool isPending:Bool hasFailed:Bool
            RecordedSet: The commit of a ManifestSet.
              name commit
            RecoveryFile: All that a blank machine needs to become the cluster.
              version:Int time location encryptionKey? credentials:StringMap flags:[String]
              files:[FlagFile] cluster? clusterUID?
            FlagFile: The content, in base64, of a file that a flag names after a prefix.
              flag prefix content
            TimeRange: A period in which every moment can be restored.
              cluster first last
            HistoryObjectList: The response to `GET history/objects`.
              revision:Int64 items:[HistoryObject]
            HistoryObject: An object as it was at a revision.
              resource object:Resource
            ChangeList: The response to `GET history/changes`.
              revision:Int64 items:[Change] next? gaps:[RevisionRange]
            Change: One write to an object.
              revision:Int64 time type resource kind name namespace? user? byController:Bool
              manager? fields:[String]
            RevisionRange: Revisions that the backup lacks.
              first:Int64 last:Int64
            RestoreRequest: The body of `POST history/restore`.
              revision time objects:[RestoreTarget] overwriteVolumes:Bool dryRun:Bool namespace?
              toNamespace? after? filter:RestoreFilter? backup:Snapshot?
            RestoreTarget: An object to restore.
              resource name
            RestoreFilter: Narrows a restore.
              selector resources:[String] excludedResources:[String] storageClasses:StringMap
              keys:JSON? hosts:StringMap resumesCronJobs:Bool
            RestoreResponse: One page of the response to `POST history/restore`.
              isComplete:Bool items:[RestoredObject] volumes:[RestoredVolume] hasFilters:Bool
              isolatesCopies:Bool next?
            RestoredObject: What a restore does to one object.
              action resource namespace? name note? volume? error? expectation? fields:[String]
              warnings:[String]
            RestoredVolume: A claim whose data a restore waits for.
              namespace name id? overwrites:Bool isRecreated:Bool

            # Volumes, for users
            VolumeSettings: The response to `GET volumes/settings`.
              keepDeletedSeconds:Int64? takesImports:Bool stranded:[String]
            ClaimList: The response to `GET volumes/claims`.
              items:[ClaimStatus] policy:PolicySummary unclaimed:[UnclaimedVolume]
            ClaimStatus: The state of a claim's backups.
              namespace name node? firstBackup? lastBackup? activity? problem? exemption? method?
              lastDrill? isUnmounted:Bool request? action? settled? bytes:Int64? outcome:VolumeOutcome
              isNodeReady:Bool? isRestoring:Bool failure? lacksDirectory:Bool
            VolumeOutcome: How the last request for a volume ended.
              message? error? id? result?
            PolicySummary: What a user may know of the backup policy. Only a recorder has remarks.
              isContinuous:Bool isRemote:Bool? keepsDeleted:Bool? problems:[String]
              lastSnapshotTime? provenTime? location? remarks:[String] unrecorded:[String]
            UnclaimedVolume: A directory on a node that no claim uses.
              node volume state
            BackupList: The response to `GET volumes/claims/NAMESPACE/NAME/backups`.
              items:[String] claimUIDs:[String] safetyMarks:[String] branches:[String] branchUIDs:[String]
            ClaimRequest: The body of each `POST` for a claim.
              isRestorePoint:Bool overwrite:Bool dryRun:Bool seconds:Int64? node? kept?
              request? source? backup? path?
            ClaimResponse: The response to a `ClaimRequest`.
              request? node? warning? backup
            CoverageReport: What `keelson backup status -o json` makes of a `ClaimList`.
              items:[Coverage] notCovered:[String] problems:[String] location? remarks:[String]
            Coverage: What a restore would bring back of a namespace or a claim.
              namespace claim? restores backupTime? method? drillTime?

            # Volumes, for nodes: `POST volumes/node/VOLUME/VERB`
            VolumeState: The body of `order`, `open` and `release`.
              hasData:Bool node? isEmpty:Bool dataBytes:Int64 asksAgain:Bool keepsDeleted:Bool?
            VolumeTask: The response to `order`.
              action request checkSeconds:Int64? prefersKept:Bool mayStartEmpty:Bool savesFirst:Bool kept?
              takesKept:Bool? path? partners:[String]
            Repository: The response to `open` and `open-source`.
              password isInitialized:Bool backup needsIndex:Bool advice?
            CommitRequest: The body of `commit`.
              backup isRepaired:Bool method isUnreplaced:Bool
            CommitResponse: The response to `commit`.
              prunes:Bool milliseconds:Int64?
            VolumeActivity: The body of `activity`.
              text?
            VolumeRelease: The response to `release`: the UIDs of the pods that must end first.
              pods:[String]
            VolumeReport: The body of `report`.
              request? action message? error? hasData:Bool backup? result?
            RetainedVolume: A value in the body of `PUT volumes/kept/NODE`.
              time? bytes:Int64 claim?
            ImageList: The imported images of a node, at `volumes/images/NODE`.
              items:[SavedImage] isEnabled:Bool keyMark? uploaded:[String] from?
            SavedImage: An image archive, as the digests of its pieces in the backup location.
              id names:[String] bytes:Int64 pieces:[String] isSaved:Bool refusal? failure?

            # Uploads
            UploadState: The response to `GET` and `PUT` of an upload.
              sha256 sizeBytes:Int64? isComplete:Bool offset:Int64?

            # The installed recorder
            Recorder: The response to `GET recording`.
              image? pullSecret? workerTemplate:JSON?
            RecordedObjectsRequest: The body of `POST recording/objects`.
              at namespace?
            RecordedObjects: The response to `POST recording/objects`. An item is `[key, value]`.
              revision:Int64 milliseconds:Int64 isComplete:Bool newSinceSeconds:Int64?
              warnings:[String] items:[JSON]
            RecordedVolumeRequest: The body of `POST recording/volume`.
              claim seconds:Int64?
            RecordedVolume: The response to `POST recording/volume`. It is empty without a backup.
              backup password token relay:Relay? claim?
            Relay: Where a worker pod reaches its repository.
              url name? authority
            WorkerMessage: The head of a frame to or from a worker pod.
              do path password relay:Relay? backup isLive:Bool result:JSON? error?
              transferred:Int64? id:Int64? method? target status:Int? length:Int?
              ageMilliseconds:Int64? cause? replaces:Bool
            WorkerResult: What a worker pod returns for `open` and `backup`.
              isDirect:Bool hasData:Bool? isPartial:Bool owner:FileOwner? backup hasChanged:Bool? warning?
              room?
            FileOwner: The owner of a volume's files.
              uid:Int? gid:Int?
            """)
}
