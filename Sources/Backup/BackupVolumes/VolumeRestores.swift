package import BackupPlan
internal import BackupScheduling
package import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
package import StoreModel
internal import VolumeProtocol

/// The data that follows the claims which are written to the store: says where each volume's will come from,
/// and asks for what annotations cannot.
package struct VolumeRestores {
    private struct Pending {
        let claim: ClaimIdentity
        let request: String?
        /// Without a request, the claim's annotations are the ID of its outcome.
        let mark: String?
        /// Whether the volume has data that the restore replaces.
        var overwrites: Bool = false
        /// Whether that data comes from another claim's backups.
        var isRecreated: Bool = false
    }

    private let store: any KeyValueClient
    private let goal: DataGoal
    private let overwrites: Bool
    private let isDryRun: Bool
    private var pending: [Pending] = []
    /// The PersistentVolumes that this run brings back, whose directories may be gone.
    private var returned: Set<String> = []

    /// - Parameters:
    ///   - moment: the time that is restored, in RFC 3339.
    ///   - named: the backup, if the user has named one.
    package init(
        store: any KeyValueClient, moment: String?, named: KeelsonV1.Snapshot? = nil,
        overwrites: Bool, isDryRun: Bool
    ) {
        self.store = store
        goal = DataGoal(
            seconds: moment.flatMap(Timestamp.seconds), named: named, overwrites: overwrites)
        self.overwrites = overwrites
        self.isDryRun = isDryRun
    }

    /// To be called before a step is performed. A claim whose data follows loses its warning.
    /// - Parameter origin: `NAMESPACE/NAME/UID` of the claim in the backup; nil for other objects.
    /// - Returns: a line about its volume.
    package mutating func prepare(_ step: inout RestoreStep, origin: String?)
        async throws -> String?
    {
        if step.name.kind == "persistentvolumes", step.action == .create {
            returned.insert(step.name.name)
        }
        guard let source = origin.flatMap(ClaimIdentity.init(parsing:)), step.action != .skip,
            step.action != .tie, var claim = try? PersistentVolumeClaim(JSON(parsing: step.value)),
            let identity = ClaimIdentity(claim)
        else { return nil }
        let own: String = "pvc-" + identity.uid
        let name: String = claim.spec[optional: \.volumeName] ?? own
        let volume: StoredDocument = try await store.document(VolumeService.key(ofVolume: name))
        let live = PersistentVolume(volume.value ?? .null)
        let node: String? = VolumeBackupState.node(of: live)
        let isLeaving: Bool = live.isTerminating
        let exists: Bool = volume.value != nil && !isLeaving && !returned.contains(name)
        let label: String = "volume \(identity.namespace)/\(identity.name): "
        // Storage outside the nodes has its data as long as its volume exists.
        let replacesMounted: Bool = VolumeKeys.isMounted(volume.value) && (overwrites || isLeaving)
        let reader: String? = try await reader(of: live, identity)
        guard (node ?? reader) != nil || volume.value == nil || replacesMounted else { return nil }
        let isRecreated: Bool = source != identity && source.key == identity.key
        var history = ClaimHistory()
        if isRecreated, !VolumeKeys.isMounted(volume.value), !isLeaving {
            history.kept = try await kept("pvc-" + source.uid, leaving: nil)
        } else if !exists {
            history.kept = try await kept(name, leaving: isLeaving ? node : nil)
        }
        if !overwrites, exists || step.action != .create {
            if isRecreated, let kept = history.kept {
                step.note =
                    (step.note ?? "it was recreated") + ". For its data as of its deletion, run: "
                    + kept.command(for: identity)
            }
            guard let node = node ?? reader,
                let backup = (try? await backups(of: source).chooseBackup(for: source, goal))?
                    .backup
            else { return nil }
            if backup.bytes > 0, reader != nil {
                try await submit(for: identity, from: source, on: volume, isCheck: true)
            } else if reader == nil {
                step.note =
                    step.note ?? "its data cannot be checked, because node \(node) is not ready"
            }
            return label
                + "keeps its data on node \(node), unless that is lost; then, or with --overwrite-volumes, it gets "
                + Self.text(backup)
        }

        do {
            // A kept directory comes back also while the location is away.
            if history.kept == nil || !goal.prefersKept {
                let kept: KeptDirectory? = history.kept
                history = try await backups(of: source)
                history.kept = kept
            }
        } catch  where goal.named == nil {
            step.note = nil
            try await follow(
                claim, from: source, at: goal.seconds, on: isLeaving ? nil : volume, exists: exists,
                isForced: overwrites)
            return label + "its backups cannot be listed from here: \(error)"
        }
        switch try history.choose(for: source, goal) {
        case .kept(let kept) where isRecreated && exists:
            step.note = nil
            try await submit(
                for: identity, from: source, on: volume, isCheck: false, kept: kept.name)
            return label
                + "as of its deletion at \(kept.entry.time ?? ""), kept on node \(kept.node), since it has no backup"
        case .kept(let kept) where !isRecreated:
            claim.metadata.annotations["volume.kubernetes.io/selected-node"] = kept.node
            (step.value, step.note) = (claim.json.encoded, nil)
            pending.append(
                Pending(claim: identity, request: nil, mark: VolumeKeys.mark(of: claim.json)))
            return try await label + text(kept, of: identity, isLeaving: isLeaving)
        case .backup(let chosen):
            var text: String = "from " + Self.text(chosen.backup)
            if replacesMounted {
                text += chosen.backup.remark(
                    onCapacity: live.spec.capacity["storage"],
                    usedBytes: live.annotation(VolumeKeys.lastBytes).flatMap { Int64($0) } ?? 0)
            }
            if let kept = history.kept {
                text +=
                    "; node \(kept.node) keeps its data as of its deletion: see keelson volume list -A"
            }
            if goal.named != nil, step.action == .create {
                claim.metadata.annotations[VolumeKeys.restoreTime] = chosen.backup.time
                step.value = claim.json.encoded
            }
            step.note = nil
            // Without a request, the node would take the directory that it keeps.
            try await follow(
                claim, from: chosen.claim, at: chosen.backup.seconds, on: isLeaving ? nil : volume,
                exists: exists,
                isForced: overwrites || history.kept != nil || chosen.claim != source)
            return label + text
        case .kept, .nothing:
            if source.namespace != identity.namespace, step.action == .create {
                // With the annotation its pods would wait for ever.
                claim.metadata.annotations[VolumeKeys.restoreSource] = nil
                step.value = claim.json.encoded
                step.note =
                    "the original has no backup at or before that time, so the copy is empty: see keelson volume backup"
                return nil
            }
            if overwrites, exists { step.note = step.note ?? "its volume has no backup" }
            let hasPolicy: Bool = try await store.document(BackupPolicy.key).value != nil
            return hasPolicy ? label + "no backup of its data at or before that time" : nil
        }
    }

    /// Has a claim filled from a backup: by a request where its annotations cannot say enough.
    private mutating func follow(
        _ claim: PersistentVolumeClaim, from source: ClaimIdentity, at seconds: Int64?,
        on volume: StoredDocument?, exists: Bool, isForced: Bool
    ) async throws {
        guard let identity = ClaimIdentity(claim) else { return }
        guard isForced || source.namespace != identity.namespace, !isDryRun else {
            return pending.append(
                Pending(
                    claim: identity, request: nil, mark: VolumeKeys.mark(of: claim.json),
                    overwrites: overwrites && exists))
        }
        try await submit(
            for: identity, from: source, at: seconds, on: volume, isCheck: false, isForced: isForced
        )
    }

    private func text(_ kept: KeptDirectory, of claim: ClaimIdentity, isLeaving: Bool) async throws
        -> String
    {
        let details: String =
            kept.entry.time.map {
                " \(HumanDuration.age($0, nowSeconds: VolumeService.nowMilliseconds / 1_000)) ago (\(VolumeKeys.size(kept.entry.bytes)))"
            } ?? ""
        let text: String = "as of its deletion\(details), kept on node \(kept.node)"
        guard try await !VolumeService.isReady(kept.node, in: store) else { return text }
        return text + ", which is not ready. If it is lost, the last backup is used after "
            + (isLeaving
                ? "keelson node remove \(kept.node)"
                : "keelson volume move \(claim.name) -n \(claim.namespace)")
    }

    /// The ready node that can look into a volume.
    private func reader(of volume: PersistentVolume, _ claim: ClaimIdentity) async throws -> String?
    {
        var node: String? = VolumeBackupState.node(of: volume)
        if VolumeKeys.isMounted(volume.json) {
            node = try await pods(of: claim).first {
                $0.status.phase == .running && !$0.isTerminating
            }?.nodeName
        }
        guard let node, try await VolumeService.isReady(node, in: store) else { return nil }
        return node
    }

    /// A pod that is encrypted at rest cannot be read from here.
    private func pods(of claim: ClaimIdentity) async throws -> [Pod] {
        try await store.range(
            RangeRequest(.prefix("/registry/core/pods/\(claim.namespace)/")), isSerializable: false
        ).answer.keyValues.compactMap { try? Pod(JSON(parsing: $0.value)) }.filter {
            $0.claimsByVolume.values.contains(claim.name)
        }
    }

    /// Asks the volume's node, unless it is doing the same already.
    /// - Parameter volume: nil or empty if the claim will get a new one.
    private mutating func submit(
        for claim: ClaimIdentity, from source: ClaimIdentity, at seconds: Int64? = nil,
        on volume: StoredDocument?, isCheck: Bool, isForced: Bool = false, kept: String? = nil
    ) async throws {
        var request = VolumeRequest(.restore)
        request.source = source
        request.seconds = seconds ?? goal.seconds(of: source)
        request.overwrites = isForced
        request.isCheck = isCheck
        if let kept { request = VolumeRequest(recovering: kept) }
        var record: StoredDocument = try await store.document(VolumeRequest.key(claim))
        let live = PersistentVolume(volume?.value ?? .null)
        let exists: Bool = !live.isAbsent && !returned.contains(live.name)
        // A node that is reading the volume has found it, and may be busy for long.
        if isCheck, case .begun(let seconds)? = RunMark(on: live),
            VolumeService.nowMilliseconds / 1_000 - seconds > 2, record.value == nil
        {
            return
        }
        let other: VolumeRequest? =
            isCheck || !exists || live.annotation(VolumeKeys.error) == nil
            ? VolumeRequest(record.value) : nil
        let isRepeated: Bool =
            other?.source == request.source && other?.seconds == request.seconds
            && other?.kept == kept && other?.overwrites == request.overwrites
            && other?.isCancelled == false
        if let other, isCheck || isRepeated {
            // The outcome of any request shows whether the volume is there.
            request.id = other.id
        } else if !isDryRun {
            record.value = request.json
            guard !exists || other?.holdsClaim != true, try await store.save([record]) else {
                throw VolumeError("claim \(claim.name): " + ClaimRoutes.busy)
            }
            if let volume {
                // The pods that this run creates next wait for the data. One without a controller
                // could not be stopped once it ran.
                let holds: Bool = try await pods(of: claim).allSatisfy(\.isFinished) && overwrites
                try await request.announce(onVolumeAt: volume.key, holds: holds, in: store)
            }
        }
        var replaces: Bool = overwrites && exists
        if kept != nil,
            try await BackupPolicy.read(from: store)?.backsUpVolumes != true
        {
            // There can be no restore point. The node keeps the present data, and names the command that brings it back.
            replaces = false
        }
        pending.append(
            Pending(
                claim: claim, request: request.id, mark: nil, overwrites: replaces,
                isRecreated: replaces && source != claim))
    }

    private static func text(_ backup: VolumeBackup) -> String {
        backup.summary(nowSeconds: VolumeService.nowMilliseconds / 1_000)
    }

    /// From the cluster's locations, which is where its nodes will read.
    private func backups(of claim: ClaimIdentity) async throws -> ClaimHistory {
        guard
            var policy = try await store.document(BackupPolicy.key).value.map(
                BackupV1alpha1.BackupPolicy.init)
        else { return ClaimHistory() }
        // A Secret that is encrypted at rest cannot be read from here, but the environment may
        // have credentials, and a listing needs no key.
        policy.spec[optional: \.secretName] = nil
        let settings: ResolvedBackupPolicy =
            try await (try? ResolvedBackupPolicy.read(from: store))
            ?? ResolvedBackupPolicy(BackupPolicy(policy.json), secret: nil)
        do {
            if let server = try await VolumeServer.read(under: settings.policy, from: store) {
                return try await server.history(of: claim, at: goal.seconds(of: claim), in: store)
            }
            return try await VolumeLocations.read(settings, store)
                .history(of: claim, at: goal.seconds(of: claim)).history
        } catch {
            guard try await BackupPolicy.read(from: store)?.backsUpVolumes == true else {
                return ClaimHistory()
            }
            throw error
        }
    }

    /// - Parameter leaving: the node that is about to set the volume aside.
    private func kept(
        _ volume: String, leaving: String?
    ) async throws -> KeptDirectory? {
        if let leaving, try await store.document("/registry/core/nodes/" + leaving).value != nil {
            return KeptDirectory(node: leaving, name: volume, entry: .init())
        }
        let nodes: [Node] = try await store.range(
            RangeRequest(.prefix("/registry/core/nodes/")), isSerializable: false
        ).answer.keyValues.compactMap { try? Node(JSON(parsing: $0.value)) }
        var lists: [String: JSON] = [:]
        for record in try await store.range(
            RangeRequest(.prefix(VolumeKeys.keptPrefix)), isSerializable: false
        ).answer.keyValues {
            let name: ArraySlice<UInt8> = record.key.dropFirst(VolumeKeys.keptPrefix.utf8.count)
            lists[String(decoding: name, as: UTF8.self)] = try? JSON(parsing: record.value)
        }
        // A claim that was deleted more than once may have a directory on several nodes.
        return nodes.compactMap { node -> KeptDirectory? in
            let text: String = node.annotation(VolumeKeys.kept) ?? "{}"
            return (lists[node.name] ?? (try? JSON(parsing: Bytes(text.utf8))))[volume].map {
                KeptDirectory(node: node.name, name: volume, entry: .init($0))
            }
        }.max { $0.entry.time ?? "" < $1.entry.time ?? "" }
    }

    /// The claims whose data is on its way, each with the `id` that its outcome will have.
    package var awaited: [KeelsonV1.RestoredVolume] {
        pending.map {
            KeelsonV1.RestoredVolume(
                namespace: $0.claim.namespace, name: $0.claim.name, id: $0.request ?? $0.mark ?? "",
                overwrites: $0.overwrites, isRecreated: $0.isRecreated)
        }
    }

}
