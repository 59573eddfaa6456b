internal import BackupPolicies
package import Backups
package import Messages
internal import Objects
internal import Primitives
internal import ResourceModel
package import StoreModel
internal import VolumeProtocol

/// The data that follows the claims of `snapshot apply`: says where each volume's will come from,
/// asks for what annotations cannot, and waits for the nodes.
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
        var shown: String = ""
        var changedAt: ContinuousClock.Instant?

        var label: String { "volume \(claim.namespace)/\(claim.name)" }
    }

    /// A claim gets no volume until a pod uses it.
    private static let schedulingTimeout: Duration = .seconds(30)
    private static let progressTimeout: Duration = .seconds(600)

    private let store: any KeyValueClient
    private let seconds: Int64?
    private let overwrites: Bool
    private let isDryRun: Bool
    private var pending: [Pending] = []
    /// The PersistentVolumes that this run brings back, whose directories may be gone.
    private var returned: Set<String> = []

    /// - Parameter moment: the time that is restored, in RFC 3339.
    package init(store: any KeyValueClient, moment: String?, overwrites: Bool, isDryRun: Bool) {
        self.store = store
        seconds = moment.flatMap(Timestamp.seconds)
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
        if source != identity, source.key == identity.key, !VolumeKeys.isMounted(volume.value),
            !isLeaving,
            let kept = try await KeptDirectory.all(in: store).first(where: {
                $0.name == "pvc-" + source.uid
            })
        {
            if !overwrites {
                step.note =
                    (step.note ?? "it was recreated") + ". For its data as of its deletion, run: "
                    + kept.command(for: identity)
            } else if try await backup(of: source) == nil {
                step.note = nil
                try await submit(
                    for: identity, from: source, on: volume, isCheck: false, kept: kept.name)
                return label
                    + "as of its deletion at \(kept.entry.time ?? ""), kept on node \(kept.node), since it has no backup"
            }
        }
        if !overwrites, exists || step.action != .create {
            guard let node = node ?? reader, let backup = try? await backup(of: source) else {
                return nil
            }
            if backup.bytes > 0, reader != nil {
                try await submit(for: identity, from: source, on: volume, isCheck: true)
            } else if reader == nil {
                step.note =
                    step.note ?? "its data cannot be checked, because node \(node) is not ready"
            }
            return label + "keeps its data on node \(node); --overwrite-volumes would restore "
                + Self.text(backup)
        }
        if !overwrites, let kept = try await kept(name, leaving: isLeaving ? node : nil) {
            claim.metadata.annotations["volume.kubernetes.io/selected-node"] = kept.node
            (step.value, step.note) = (claim.json.encoded, nil)
            pending.append(
                Pending(claim: identity, request: nil, mark: VolumeKeys.mark(of: claim.json)))
            let text: String =
                label + "as of its deletion\(kept.details), kept on node \(kept.node)"
            guard try await !VolumeService.isReady(kept.node, in: store) else { return text }
            return text + ", which is not ready. If it is lost, the last backup is used after "
                + (isLeaving
                    ? "keelson node remove \(kept.node)"
                    : "keelson volume move \(identity.name) -n \(identity.namespace)")
        }
        var text: String
        do {
            guard let backup = try await backup(of: source) else {
                if source.namespace != identity.namespace, step.action == .create {
                    // With the annotation its pods would wait for ever.
                    claim.metadata.annotations[VolumeKeys.restoreSource] = nil
                    step.value = claim.json.encoded
                    step.note =
                        "the original has no backup at or before that time, so the copy is empty: "
                        + "see keelson volume backup"
                    return nil
                }
                if overwrites, exists { step.note = step.note ?? "its volume has no backup" }
                let hasPolicy: Bool = try await store.document(BackupPolicy.key).value != nil
                return hasPolicy ? label + "no backup of its data at or before that time" : nil
            }
            text = "from " + Self.text(backup)
            if replacesMounted {
                text += backup.remark(
                    onCapacity: live.spec.capacity["storage"],
                    usedBytes: live.annotation(VolumeKeys.lastBytes).flatMap { Int64($0) } ?? 0)
            }
        } catch {
            text = "its backups cannot be listed from here: \(error)"
        }
        step.note = nil
        guard overwrites || source.namespace != identity.namespace, !isDryRun else {
            pending.append(
                Pending(
                    claim: identity, request: nil, mark: VolumeKeys.mark(of: claim.json),
                    overwrites: overwrites && exists))
            return label + text
        }
        try await submit(for: identity, from: source, on: isLeaving ? nil : volume, isCheck: false)
        return label + text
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
        for claim: ClaimIdentity, from source: ClaimIdentity, on volume: StoredDocument?,
        isCheck: Bool, kept: String? = nil
    ) async throws {
        var request = VolumeRequest(.restore)
        request.source = source
        request.seconds = seconds
        request.overwrites = overwrites
        request.isCheck = isCheck
        if let kept { request = VolumeRequest(recovering: kept) }
        var record: StoredDocument = try await store.document(VolumeRequest.key(claim))
        let live = PersistentVolume(volume?.value ?? .null)
        let exists: Bool = !live.isAbsent && !returned.contains(live.name)
        // A node that is reading the volume has found it, and may be busy for long.
        if isCheck, live.annotation(VolumeKeys.activity)?.hasSuffix("transferred") == true,
            record.value == nil
        {
            return
        }
        let other: VolumeRequest? =
            isCheck || !exists || live.annotation(VolumeKeys.error) == nil
            ? VolumeRequest(record.value) : nil
        let isRepeated: Bool =
            other?.source == request.source && other?.seconds == request.seconds
            && other?.kept == kept && other?.overwrites == overwrites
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
            try await store.document(BackupPolicy.key).value.map(BackupPolicy.init)?.backsUpVolumes
                != true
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
        let now: Int64 = VolumeService.nowMilliseconds / 1_000
        return backup.summary + ", \(HumanDuration.age(backup.time, nowSeconds: now)) old"
    }

    /// From the cluster's locations, which is where its nodes will read.
    private func backup(of claim: ClaimIdentity) async throws -> VolumeBackup? {
        guard
            var policy = try await store.document(BackupPolicy.key).value.map(
                BackupV1alpha1.BackupPolicy.init)
        else { return nil }
        // A Secret that is encrypted at rest cannot be read from here, but the environment may
        // have credentials, and a listing needs no key.
        policy.spec[optional: \.secretName] = nil
        let settings: ResolvedBackupPolicy =
            try await (try? ResolvedBackupPolicy.read(from: store))
            ?? ResolvedBackupPolicy(BackupPolicy(policy.json), secret: nil)
        do {
            return try await VolumeLocations.read(settings, store)
                .backup(of: claim, atOrBefore: seconds)?.backup
        } catch {
            guard settings.policy.backsUpVolumes else { return nil }
            throw error
        }
    }

    /// - Parameter leaving: the node that is about to set the volume aside.
    private func kept(
        _ volume: String, leaving: String?
    ) async throws -> (node: String, details: String)? {
        if let leaving, try await store.document("/registry/core/nodes/" + leaving).value != nil {
            return (leaving, "")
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
        for node in nodes {
            let name: String = node.name
            let text: String = node.annotation(VolumeKeys.kept) ?? "{}"
            guard
                let entry = (lists[name] ?? (try? JSON(parsing: Bytes(text.utf8))))[volume].map(
                    KeelsonV1.RetainedVolume.init)
            else { continue }
            let size: String = VolumeKeys.size(entry.bytes)
            let age: String = HumanDuration.age(
                entry.time, nowSeconds: VolumeService.nowMilliseconds / 1_000)
            return (name, " \(age) ago (\(size))")
        }
        return nil
    }

    /// The claims whose data is on its way, each with the `id` that its outcome will have.
    package var awaited: [KeelsonV1.RestoredVolume] {
        pending.map {
            KeelsonV1.RestoredVolume(
                namespace: $0.claim.namespace, name: $0.claim.name, id: $0.request ?? $0.mark ?? "",
                overwrites: $0.overwrites, isRecreated: $0.isRecreated)
        }
    }

    /// Shows the nodes' progress until each volume is restored, has failed, or has no node yet.
    /// - Returns: the errors.
    package mutating func wait(show: (String) -> Void) async throws -> [String] {
        var errors: [String] = []
        while !isDryRun, !pending.isEmpty {
            try await Task.sleep(for: .milliseconds(250))
            var left: [Pending] = []
            for var item in pending {
                let (text, isOver, isError): (String, Bool, Bool) = try await state(of: item)
                if isError {
                    errors.append("\(item.label): \(text)")
                    continue
                }
                if text != item.shown, !text.isEmpty { show("\(item.label): \(text)") }
                if text != item.shown || item.changedAt == nil { item.changedAt = .now }
                item.shown = text
                let timeout: Duration =
                    text.isEmpty ? Self.schedulingTimeout : Self.progressTimeout
                if isOver { continue }
                if let since = item.changedAt, since.duration(to: .now) > timeout {
                    show(
                        "\(item.label): will be restored before its pod starts; see keelson volume list"
                    )
                } else {
                    left.append(item)
                }
            }
            pending = left
        }
        return errors
    }

    private func state(of item: Pending) async throws -> (String, isOver: Bool, isError: Bool) {
        let claim: JSON? = try await store.document(item.claim.key).value
        guard let name = PersistentVolumeClaim(claim ?? .null).spec[optional: \.volumeName],
            let volume = try await store.document(VolumeService.key(ofVolume: name)).value
        else { return ("", false, false) }
        func annotation(_ key: String) -> String? { VolumeKeys.annotation(key, of: volume) }
        let outcome: KeelsonV1.VolumeOutcome = PersistentVolume(volume).lastOutcome
        // An outcome without a request has the claim's annotations as its ID.
        if outcome.id == item.request ?? VolumeKeys.mark(of: claim) {
            let error: String? = outcome.error
            return (error ?? outcome.message ?? "", true, error != nil)
        }
        let isSettled: Bool =
            item.request == nil
            && annotation(VolumeKeys.settledClaim) == VolumeKeys.mark(of: claim)
        return isSettled
            ? ("has its data", true, false) : (annotation(VolumeKeys.activity) ?? "", false, false)
    }
}
