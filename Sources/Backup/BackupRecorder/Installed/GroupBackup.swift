internal import BackupPlan
internal import BackupVolumes
internal import ClusterAccess
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// Backs up the claims of one pod between one pair of its hooks. One that fails does not hold up the others. Every call blocks.
final class GroupBackup {
    private final class Item {
        let due: DueClaim
        var users: [Pod] = []
        var opened = KeelsonV1.Repository()
        var snapshotClass: String?
        var snapshot: ClaimSnapshot?
        /// Why it is read in place although it has a VolumeSnapshotClass.
        var snapshotFailure: String?
        var worker: WorkerPod?
        var hostPath: String?
        var isDirect: Bool = false
        /// The result of the last pass.
        var pass: KeelsonV1.WorkerResult?
        /// Of the state that is saved.
        var milliseconds: Int64 = 0
        var report = KeelsonV1.VolumeReport(action: "backup")

        var record: VolumeRun?

        var name: ObjectName {
            ObjectName(
                kind: ObjectName.claims, namespace: due.claim.namespace, name: due.claim.name)
        }
        var isPending: Bool { report.error == nil && report.message == nil }

        init(_ due: DueClaim) { self.due = due }
    }

    private let items: [Item]
    private let context: VolumeScheduler.Context
    private let client: ClusterClient
    private let check: () throws -> Void
    private var seen = VolumeObservation()
    private var pods: [Pod] = []
    /// The pods whose turn has not come, because an earlier pre hook has failed.
    private var skipped: Set<String> = []
    /// Whether each pre hook has succeeded.
    private var hookResults: Set<Bool> = []
    private var postFailure: (any Error)?
    private var tokens: [String] = []
    private var hookFailures: [String] = []
    /// While hooks hold the application: when they have to release it.
    private var hookDeadline: ContinuousClock.Instant?

    init(
        _ claims: [DueClaim], _ context: VolumeScheduler.Context, check: @escaping () throws -> Void
    ) {
        (items, self.context, self.check) = (claims.map(Item.init), context, check)
        client = ClusterClient(quiet: context.endpoint)
    }

    /// - Returns: for each claim, the body of its `report`.
    func run() -> [KeelsonV1.VolumeReport] {
        defer { tokens.forEach(context.relay.revoke) }
        let id: String = VolumeLeases.newID()
        var planner = VolumeRunPlanner(.backup, id: id)
        planner.run(observe: observe, perform: perform) {
            ($0 as? VolumeError)?.isTransient == true
        }
        if case .failed(let error)? = planner.outcome { forEach { _ in throw error } }
        for item in items { context.leases.abandon(item.name, id: id) }
        return items.map(\.report)
    }

    /// The claims whose Leases it takes. A restore that asks for a backup holds the Lease itself.
    private var leased: [Item] { items.filter { !$0.due.isPartOfRestore } }

    private func observe() throws -> VolumeObservation {
        guard seen.record == nil else { return seen }
        let runs: [ObjectName: VolumeRun] = try context.leases.list(
            in: items[0].name.namespace, client)
        for item in leased { item.record = runs[item.name] }
        let others: [VolumeRun] = leased.compactMap(\.record)
        seen.record =
            others.first { $0.kind == .restore } ?? others.max { $0.pods.count < $1.pods.count }
        // There is one recorder, and it has one backup in a namespace at a time.
        if seen.record?.kind == .backup { seen.record?.isExpired = true }
        return seen
    }

    private func record(_ run: VolumeRun?) throws {
        var own: VolumeRun? = run
        for item in leased {
            try context.leases.replace(item.record, with: own, of: item.name, client)
            item.record = own
            // A recovery runs each hook once.
            own?.pods = []
        }
        seen.record = run
    }

    private func perform(_ step: VolumeRunPlanner.Step) throws {
        let hooks = PodHooks(client: client) { self.hookFailures.append($0) }
        // The claims of a pod are taken together, so all of them start over.
        let fallback = VolumeError("the snapshots kept failing", isTransient: true)
        switch step {
        case .wait: throw VolumeError("the claim is being restored")
        case .record(let run): try record(run)
        case .release: try record(nil)
        case .prepare:
            _ = try readUsers()
            forEach { if $0.opened.password.isEmpty { try prepare($0) } }
            forEach { if $0.snapshotClass == nil, $0.worker == nil { try startInPlace($0) } }
            if try readUsers().contains(where: { try BackupHook(.pre, of: $0) != nil }) {
                // Little is then left for the time in which the hooks hold the application.
                forEach { if $0.snapshotClass == nil { try read($0, isLive: true) } }
            }
            pods = leased.contains(where: \.isPending) ? try readUsers() : []
            seen.hookedPods = try pods.filter { try BackupHook(.post, of: $0) != nil }.map(\.uid)
        case .lock:
            skipped = Set(pods.map(\.uid))
            for pod in pods {
                let hook: BackupHook? = try BackupHook(.pre, of: pod)
                skipped.remove(pod.uid)
                if let hook { hookResults.insert(try hooks.run(hook, in: pod)) }
            }
        case .capture:
            hookDeadline = try pods.filter { seen.hookedPods.contains($0.uid) }.map {
                try .now + BackupHook.timeout(of: $0)
            }.min()
            defer { hookDeadline = nil }
            guard cutSnapshots(by: hookDeadline ?? .now + .seconds(300)) else { throw fallback }
            forEach {
                if $0.snapshotClass == nil { try readInPlace($0, mayRepeat: hookResults.isEmpty) }
            }
            // Only hooks, or the absence of pods, make one instant of several readings. One time says so.
            if hookResults == [true] || pods.isEmpty {
                let time: Int64 = items.map(\.milliseconds).max() ?? 0
                for item in items where item.isPending { item.milliseconds = time }
            }
        case .unlock(let uids):
            postFailure = try hooks.unlock(
                uids.filter { !skipped.contains($0) }, in: items[0].name.namespace)
        case .commit:
            if let postFailure { throw postFailure }
            forEach(finish)
            if items.contains(where: \.isPending) { throw fallback }
        default: break
        }
    }

    private func finish(_ item: Item) throws {
        guard let snapshot = item.snapshot else {
            guard item.worker != nil else { return }
            let isIdle: Bool = item.users.isEmpty && item.pass?.hasChanged == false
            return try commit(item, hookResults == [true] ? .hooks : isIdle ? .idle : .live)
        }
        do { try start(item, reading: snapshot.clone(check: check), on: nil) } catch {
            return try fallBack(item, after: error)
        }
        try read(item)
        try commit(item, .snapshot)
    }

    /// - Returns: false if one has failed.
    private func cutSnapshots(by deadline: ContinuousClock.Instant) -> Bool {
        var areCut: Bool = true
        func attempt(_ step: (Item) throws -> Void) {
            forEach { item in
                do { try step(item) } catch {
                    areCut = false
                    try fallBack(item, after: error)
                }
            }
        }
        attempt { item in
            item.milliseconds = HostClock.now() / 1_000_000
            item.snapshot = try item.snapshotClass.map {
                try ClaimSnapshot(of: item.due, class: $0, client)
            }
            item.snapshot?.onDelay = { [unowned self, due = item.due] in show($0, for: due) }
        }
        attempt {
            try $0.snapshot?.awaitCut(
                within: ContinuousClock.now.duration(to: deadline), check: check)
        }
        return areCut
    }

    /// Has the next round read the claim in place.
    private func fallBack(_ item: Item, after error: any Error) throws {
        try check()
        item.snapshotFailure = "; its VolumeSnapshot failed: " + VolumeError.text(of: error)
        item.snapshotClass = nil
        item.snapshot = nil
        item.worker = nil
    }

    private func checkDeadline() throws {
        try check()
        guard let hookDeadline, hookDeadline < .now else { return }
        throw VolumeError(
            "it was not read within the time for which hooks may hold its pod: raise the pod's \(VolumeKeys.timeoutSeconds)"
        )
    }

    private func forEach(_ step: (Item) throws -> Void) {
        for item in items where item.isPending {
            do { try step(item) } catch {
                if item.hostPath == nil, (error as? VolumeError)?.cause == .accessDenied,
                    let path = hostPath(of: item)
                {
                    // The next round reads it as root.
                    item.hostPath = path
                    item.snapshotClass = nil
                    item.snapshot = nil
                    item.worker = nil
                    continue
                }
                item.report.error =
                    "backup failed: " + VolumeError.text(of: error) + (item.snapshotFailure ?? "")
            }
        }
    }

    @discardableResult
    private func post(_ verb: String, _ body: JSON = .emptyObject, for due: DueClaim) throws -> JSON
    {
        try Blocking.wait { [context] in try await context.volumes.post(verb, body, for: due) }
    }

    private func show(_ progress: String, for due: DueClaim) {
        // A text that is lost is replaced by the next.
        _ = try? post(
            "activity", KeelsonV1.VolumeActivity(text: "backing up: " + progress).json, for: due)
    }

    /// To be called after each long step, in which pods may have started or been replaced.
    private func readUsers() throws -> [Pod] {
        let pods: [Pod] = try client.users(
            of: items.map(\.due.claim.name), in: items[0].due.claim.namespace)
        for item in items {
            let users: [Pod] = pods.filter {
                $0.claimsByVolume.values.contains(item.due.claim.name) && !$0.spec.nodeName.isEmpty
            }
            // One that has gone is still the model for the worker.
            if !users.isEmpty { item.users = users }
        }
        return pods
    }

    private func prepare(_ item: Item) throws {
        try post("activity", KeelsonV1.VolumeActivity(text: "backing up").json, for: item.due)
        item.opened = try KeelsonV1.Repository(post("open", for: item.due))
        item.snapshotClass =
            item.due.isPartOfRestore ? nil : try ClaimSnapshot.snapshotClass(for: item.due, client)
    }

    private func startInPlace(_ item: Item) throws {
        if !item.users.isEmpty, item.due.claim.spec.accessModes == ["ReadWriteOncePod"] {
            item.hostPath = hostPath(of: item)
            guard item.hostPath != nil else {
                throw VolumeError(
                    "no second pod can mount a ReadWriteOncePod claim: it needs a VolumeSnapshotClass, or keelson backup install --kubelet-dir"
                )
            }
        }
        let user: Pod? = item.users.first { $0.status.phase == .running } ?? item.users.first
        try start(item, reading: item.due.claim.name, on: user?.spec.nodeName)
    }

    /// Where the kubelet has mounted the volume for a running pod; nil if the administrator has not allowed that way.
    private func hostPath(of item: Item) -> String? {
        guard let kubelet = context.image.kubeletDirectory,
            let pod = item.users.first(where: { $0.status.phase == .running })
        else { return nil }
        let volume: PersistentVolume = item.due.volume
        let plugins: String = "\(kubelet)/pods/\(pod.uid)/volumes/kubernetes.io~"
        if volume.spec.local != nil { return plugins + "local-volume/" + volume.name }
        if volume.spec.nfs != nil { return plugins + "nfs/" + volume.name }
        return volume.spec.hostPath?.path ?? plugins + "csi/\(volume.name)/mount"
    }

    private func start(_ item: Item, reading claim: String, on node: String?) throws {
        let repository: StoredRepository = try Blocking.wait {
            [context, due = item.due, opened = item.opened] in
            try await context.volumes.repository(of: due, opened)
        }
        let (token, relay): (String, KeelsonV1.Relay) = context.relay.grant(repository, for: nil)
        tokens.append(token)
        var spec = WorkerPodSpec(
            role: .backup, subject: Resource(item.due.claim.json), claims: [claim],
            image: context.image, model: item.users.first ?? Pod(JSON.null), node: node)
        // A clone can only be made where its snapshot is: in the volume's zone, or on its node.
        spec.nodes = item.due.volume.spec.nodeAffinity?.required
        spec.hostPath = item.hostPath
        while item.worker == nil {
            let worker = try WorkerPod(
                spec, client, timeout: .seconds(node == nil ? 1_800 : 300),
                check: { [unowned self] in try checkDeadline() },
                onDelay: { show($0, for: item.due) })
            let facts: KeelsonV1.WorkerResult = try worker.open(
                RepositoryAccess(password: repository.password, relay: relay, files: repository))
            // The user may be the image's, and an NFS server may squash root.
            if let owner = facts.owner, spec.owner == nil,
                ![0, worker.user].contains(owner.uid)
            {
                spec.owner = owner
                try worker.remove()
            } else {
                (item.worker, item.isDirect) = (worker, facts.isDirect)
            }
        }
        item.worker?.onProgress = { [unowned self, due = item.due] in show($0, for: due) }
        try item.worker?.perform("prepare", .init(item.opened.json))
    }

    private func read(_ item: Item, isLive: Bool = false) throws {
        let parent: String = item.pass?.backup ?? item.opened.backup
        item.pass = try item.worker.map {
            try KeelsonV1.WorkerResult($0.perform("backup", .init(backup: parent, isLive: isLive)))
        }
    }

    /// A second pass reads only what has changed, so its files are closer in time.
    private func readInPlace(_ item: Item, mayRepeat: Bool) throws {
        do {
            try read(item)
            if mayRepeat, item.pass?.hasChanged == true { try read(item) }
        } catch let error as VolumeError where error.cause == .skippedFiles {
            try read(item, isLive: true)
            try read(item)
        }
        item.milliseconds = HostClock.now() / 1_000_000
    }

    private func commit(_ item: Item, _ method: BackupMethod) throws {
        guard var backup = VolumeBackup(name: item.pass?.backup ?? "") else {
            throw VolumeError("restic wrote no snapshot")
        }
        backup.milliseconds = item.milliseconds
        let body = KeelsonV1.CommitRequest(
            backup: backup.name, isRepaired: item.opened.needsIndex, method: method.rawValue)
        if try KeelsonV1.CommitResponse(post("commit", body.json, for: item.due)).prunes {
            try item.worker?.perform("prune")
            try post("pruned", for: item.due)
        }
        let remarks: String = (item.snapshotFailure ?? "") + hookFailures.map { "; \($0)" }.joined()
        item.report.message =
            "backed up \(VolumeKeys.size(backup.dataBytes)) \(method.text)"
            + (item.isDirect
                ? "" : ", through the API server: its pod cannot reach the recorder")
            + remarks
    }
}
