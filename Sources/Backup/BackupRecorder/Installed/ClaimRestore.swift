internal import BackupPlan
internal import BackupVolumes
internal import ClusterAccess
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeProtocol

/// The steps of one claim's restore on a stock Kubernetes. Every call blocks.
final class ClaimRestore {
    struct Request: Sendable {
        let name: ObjectName
        let id: String
        var planner: VolumeRunPlanner
        var origin: ClaimIdentity?
        var backup: VolumeBackup?
        /// The one file or directory that is restored; nil for the whole volume.
        var path: String?
        /// A pod that has used the claim.
        var model: Pod?
        /// New claims of the same pod. The worker mounts them too, so that their volumes land on one node.
        var companions: [String] = []
        /// A backup has the files that have not changed since then.
        var savedAt: ContinuousClock.Instant?
        /// Whether its files are a copy that its data source has just made.
        var isClone: Bool = false
        /// Their present program must not run on the restored data. The write of their saved template starts them.
        var heldWorkloads: Set<ObjectName> = []
    }

    private var request: Request
    private let settings: ClaimFiller.Settings
    private let leases: VolumeLeases
    private let client: ClusterClient
    private let began: ContinuousClock.Instant = .now
    private var seen = VolumeObservation()
    private var claim = Resource(.null)
    private var users: [Pod] = []
    private var worker: WorkerPod?
    private var owner: KeelsonV1.FileOwner?
    private var step: VolumeRunPlanner.Step?
    private var isQuiesced: Bool = false
    private var isInstalled: Bool = false

    private var name: String { request.name.name }
    private var namespace: String { request.name.namespace ?? "" }
    private var path: String { ClusterClient.path(ObjectName.claims, in: namespace, name) }
    private var label: String { "volume \(namespace)/\(name): " }
    private var workloads: PausedWorkloads { PausedWorkloads(namespace: namespace, client: client) }

    init(_ request: Request, _ settings: ClaimFiller.Settings, _ leases: VolumeLeases) {
        self.request = request
        self.settings = settings
        self.leases = leases
        client = ClusterClient(quiet: settings.endpoint)
    }

    /// - Returns: the error, and whether workloads have to stay away from the claim because of it.
    func run() -> (text: String, holdsBack: Bool)? {
        var planner: VolumeRunPlanner = request.planner
        planner.run(observe: observe, perform: perform) { error in
            // Without its stream, a worker removes its download and exits.
            if step == .fetch, settings.isStopped() { worker = nil }
            removeWorker()
            guard !(error is Blocking.FinalError), (error as? VolumeError)?.cause != .invalidPath
            else { return false }
            Standard.complain(PlainText.line("Warning: " + label + VolumeError.text(of: error)))
            Standard.pause(.seconds(1))
            return true
        }
        removeWorker()
        leases.abandon(request.name, id: request.id)
        switch planner.outcome {
        case .refused(let reason)?:
            return (
                reason + ". " + VolumeKeys.overwriteAdvice,
                planner.isNew || seen.content == .partial
            )
        case .failed(let error)?:
            let text: String =
                step == .look ? "its data could not be checked: " : "its restore did not finish: "
            return (text + VolumeError.text(of: error), step != .look)
        case .kept?: settings.say(label + "has its data")
        default: break
        }
        return nil
    }

    private func observe() throws -> VolumeObservation {
        claim = Resource(try client.callIfFound("GET", path) ?? .null)
        seen.isClaimGone = claim.uid.isEmpty || claim.isTerminating
        seen.record = try leases.list(in: namespace, client)[request.name]
        if seen.record == nil, let mark = claim.annotation(VolumeKeys.filling) {
            seen.record = VolumeRun(.restore, id: "")
            seen.record?.backup = mark == "new" ? nil : ""
            seen.record?.isExpired = true
        }
        users = try client.users(of: [name], in: namespace)
        request.model = request.model ?? users.first
        // Once the pods are stopped, any new one may start at any moment.
        seen.isInUse = users.contains {
            isQuiesced || ($0.status.phase != .pending && !$0.isTerminating)
        }
        return seen
    }

    /// The swap of the files and the way back are short, and are not interrupted.
    private func checkInterruption() throws {
        guard [.wait, .look, .quiesce, .inspect, .save, .fetch].contains(step), settings.isStopped()
        else { return }
        throw Blocking.FinalError(description: "the command was interrupted")
    }

    private func perform(_ step: VolumeRunPlanner.Step) throws {
        self.step = step
        try checkInterruption()
        switch step {
        case .wait:
            // Two restores that each hold a claim must not wait for each other.
            let limit: Duration? =
                seen.record?.kind == .restore ? VolumeLeases.duration * 3 : settings.timeout
            if let limit, began.duration(to: .now) > limit {
                throw Blocking.FinalError(
                    description:
                        "another \(seen.record?.kind.rawValue ?? "") holds the claim: try again when it has ended"
                )
            }
            Standard.pause(.milliseconds(500))
        case .record(let run): try leases.replace(seen.record, with: run, of: request.name, client)
        case .release: try leases.replace(seen.record, with: nil, of: request.name, client)
        case .unlock(let uids): _ = try PodHooks(client: client).unlock(uids, in: namespace)
        case .quiesce: try quiesce()
        case .look:
            let node: String? = users.compactMap(\.nodeName).first
            try inspect(with: start(.check, on: node))
            removeWorker()
        case .inspect: try inspect(with: start(.restore))
        case .save: try save()
        case .clear:
            try open().perform("clear", KeelsonV1.WorkerMessage(backup: request.backup?.name))
        case .fetch: try fetch()
        case .install where request.path != nil:
            try start(.restore).perform("install-path", pathArguments)
            settings.say(
                label + "has \(request.path ?? "") from "
                    + (request.backup?.summary(nowSeconds: HostClock.unixSeconds) ?? ""))
        case .install:
            try start(.restore).perform("install")
            isInstalled = true
        case .verify: try verify()
        case .resume:
            removeWorker()
            if !isQuiesced { _ = try removeEarlierWorkers() }
            if claim.annotation(VolumeKeys.filling) != nil {
                try client.call("PATCH", path, VolumeKeys.patch([VolumeKeys.filling: nil]))
            }
            let held: [ObjectName: VolumeRun] = try leases.list(in: namespace, client).filter {
                $1.kind == .restore && $1.phase != .releasing
            }
            try workloads.resume(
                usersOf: name, unlessUsing: held.keys.map(\.name),
                except: isInstalled ? request.heldWorkloads : [])
        case .prepare, .lock, .capture, .commit: break
        }
    }

    private func quiesce() throws {
        removeWorker()
        try workloads.pause(usersOf: name, isDryRun: false)
        try Blocking.poll(for: settings.timeout ?? .seconds(600), onDelay: settings.say) {
            try checkInterruption()
            // The next observation reports a pod that has started since.
            let ending: [Pod] = try client.users(of: [name], in: namespace).filter(\.isTerminating)
            return try (removeEarlierWorkers() + ending).first.map {
                "pod \($0.name) has not ended"
            }
        }
        isQuiesced = true
    }

    /// The worker of an expired run may still be writing.
    private func removeEarlierWorkers() throws -> [Pod] {
        let workers: [Pod] = try client.items(
            ClusterClient.path("pods", in: namespace), labels: WorkerMark.label
        )
        .filter { WorkerMark.role(of: $0) == "restore" }.map { Pod($0.json) }
        .filter { $0.claimsByVolume.values.contains(name) }
        for pod in workers where !pod.isTerminating {
            try client.callIfFound("DELETE", ClusterClient.path("pods", in: namespace, pod.name))
        }
        return workers
    }

    private func inspect(with worker: WorkerPod) throws {
        let facts: KeelsonV1.WorkerResult = try worker.inspect(
            for: step == .inspect ? request.backup : nil,
            changesWithin: step == .inspect ? request.savedAt?.duration(to: .now) : nil)
        seen.content = facts.isPartial ? .partial : facts.hasData == false ? .empty : .files
        seen.isSaved = facts.hasChanged == false || request.isClone
        seen.room = facts.room.flatMap(VolumeObservation.Room.init) ?? .beside
    }

    private func save() throws {
        // A recovery that cannot reach its backup would save the same files at each attempt.
        _ = try open()
        // The reader may need the volume for itself.
        removeWorker()
        let start: ContinuousClock.Instant = .now
        do {
            let time: String = try settings.source.backUp(
                request.name, client, check: checkInterruption)
            settings.say(label + "its last writes are in the backup of " + time)
        } catch {
            let text: String =
                "its newest files cannot be backed up: " + VolumeError.text(of: error)
            try checkInterruption()
            guard settings.allowsDataLoss else {
                throw VolumeError(text + ". Give --allow-data-loss to replace them anyway")
            }
            Standard.complain(PlainText.line("Warning: " + label + text))
        }
        request.savedAt = start
    }

    private func fetch() throws {
        let arguments = KeelsonV1.WorkerMessage(backup: request.backup?.name)
        var worker: WorkerPod = try open()
        // Without root, the files will belong to the worker's user.
        if worker.user != 0, spec(.restore).user == nil,
            case let saved = try KeelsonV1.FileOwner(worker.perform("owner", arguments)),
            saved.uid != nil, saved.uid != worker.user
        {
            owner = saved
            removeWorker()
            _ = try start(.restore).inspect(for: request.backup, changesWithin: nil)
            worker = try open()
        }
        settings.say(
            label + "restoring " + (request.path.map { $0 + " from " } ?? "")
                + (request.backup?.summary ?? ""))
        worker.onProgress = { [settings, label] in settings.say(label + $0) }
        let result: JSON =
            try request.path == nil
            ? worker.perform("fetch", arguments) : worker.perform("fetch-path", pathArguments)
        if let warning = KeelsonV1.WorkerResult(result).warning {
            Standard.complain(PlainText.line("Warning: " + label + warning))
        }
    }

    private var pathArguments: KeelsonV1.WorkerMessage {
        KeelsonV1.WorkerMessage(
            path: request.path, backup: request.backup?.name, replaces: request.planner.overwrites)
    }

    private func verify() throws {
        let worker: WorkerPod = try start(.restore)
        try inspect(with: worker)
        guard let backup = request.backup,
            seen.content == .files || (seen.content == .empty && backup.bytes == 0)
        else {
            throw VolumeError("the volume does not hold the restored files")
        }
        try client.call(
            "PATCH", path, VolumeKeys.patch([VolumeKeys.restoreSource: request.origin?.description])
        )
        settings.source.noteRestore(of: request.name, from: request.origin, backup, client)
        settings.say(
            label + "restored from " + backup.summary(nowSeconds: HostClock.unixSeconds)
                + (worker.user.flatMap { $0 == 0 ? nil : ", all owned by user \($0)" } ?? ""))
    }

    /// The worker, with the backup's repository.
    private func open() throws -> WorkerPod {
        let worker: WorkerPod = try start(.restore)
        guard let origin = request.origin,
            let found = try settings.source.find(
                origin, atOrBefore: request.backup?.seconds, client)
        else { throw Blocking.FinalError(description: "its backup is no longer in the location") }
        _ = try worker.open(found.access)
        return worker
    }

    private func spec(_ role: WorkerPodSpec.Role, on node: String? = nil) -> WorkerPodSpec {
        WorkerPodSpec(
            role: role, subject: claim, claims: [name] + request.companions, image: settings.image,
            model: (role == .check ? users.first : nil) ?? request.model ?? Pod(JSON.null),
            // A file is added while the pods run, so on the node that has the volume attached.
            node: request.path != nil && !isQuiesced ? users.compactMap(\.nodeName).first : node,
            owner: owner, keepsOtherFiles: request.path != nil)
    }

    private func start(_ role: WorkerPodSpec.Role, on node: String? = nil) throws -> WorkerPod {
        if let worker { return worker }
        let started = try WorkerPod(
            spec(role, on: node), client, timeout: settings.timeout,
            check: { [unowned self] in try checkInterruption() }, onDelay: settings.say)
        worker = started
        return started
    }

    private func removeWorker() {
        // One that stays exits after two minutes, and the recorder removes it.
        try? worker?.remove()
        worker = nil
    }
}
