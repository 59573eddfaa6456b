internal import Backups
internal import ClusterAccess
internal import HostSystem
internal import Messages
internal import Objects
internal import ResourceModel
internal import VolumeBackups
internal import VolumeProtocol

/// Fills the claims of one pod from one worker, so that their volumes land on one node. Every call blocks.
struct GroupRestore: Sendable {
    struct Claim: Sendable {
        let name: ObjectName
        let origin: ClaimIdentity
        let backup: VolumeBackup
        let fill: ClaimFill
        /// As the plan has found it.
        let phase: FillPhase?
        /// Whether this run has created it.
        let isCreated: Bool
        /// A pod that has used it.
        let model: Pod?

        var path: String { ClusterClient.path(ObjectName.claims, in: name.namespace, name.name) }
    }

    struct Outcome: Sendable {
        var errors: [ObjectName: String] = [:]
        /// The claims whose files it has begun to replace.
        var written: Set<ObjectName> = []
    }

    static let remedy: String =
        "Run the restore again with --overwrite-volumes, which backs the files up and replaces them. "
        + "To keep them, remove the claim's annotation \(VolumeKeys.filling)"
    private static let attemptsMax: Int = 3

    let claims: [Claim]
    let settings: ClaimFiller.Settings

    private var namespace: String { claims[0].name.namespace ?? "" }

    func run() -> Outcome {
        let client = ClusterClient(quiet: settings.endpoint)
        var left: [Claim] = claims
        var outcome = Outcome()
        var reason: String = ""
        for attempt in 1...Self.attemptsMax {
            do {
                try fill(&left, &outcome.written, client)
                break
            } catch {
                reason = VolumeError.text(of: error)
                guard !(error is Blocking.FinalError), attempt < Self.attemptsMax else { break }
                Standard.complain(
                    PlainText.line("Warning: \(left[0].name): \(reason); trying again"))
                Standard.pause(.seconds(1))
            }
        }
        do {
            try removeWorkers(client, waits: !left.isEmpty)
            for claim in left
            where claim.phase ?? .claimed == .claimed && !outcome.written.contains(claim.name) {
                try Self.mark(claim.name, nil, client)
            }
        } catch {
            Standard.complain(
                PlainText.line(
                    "Warning: \(claims[0].name): cannot clean up: \(VolumeError.text(of: error))"))
        }
        for claim in left { outcome.errors[claim.name] = "its data was not restored: " + reason }
        return outcome
    }

    static func mark(_ claim: ObjectName, _ phase: FillPhase?, _ client: ClusterClient) throws {
        try client.call(
            "PATCH", ClusterClient.path(ObjectName.claims, in: claim.namespace, claim.name),
            VolumeKeys.patch([VolumeKeys.filling: phase?.rawValue]))
    }

    /// Also those of an interrupted run, and a reader, which would save a volume that is half replaced.
    private func removeWorkers(_ client: ClusterClient, waits: Bool) throws {
        let names: [String] = claims.map(\.name.name)
        try Blocking.poll(for: settings.timeout) {
            let workers: [Resource] = try client.items(
                ClusterClient.path("pods", in: namespace), labels: WorkerPodSpec.label
            )
            .filter { Pod($0.json).claimsByVolume.values.contains(where: names.contains) }
            for pod in workers where !pod.isTerminating {
                try client.callIfFound(
                    "DELETE", ClusterClient.path("pods", in: namespace, pod.name))
            }
            return waits ? workers.first.map { "pod \($0.name) has not ended" } : nil
        }
    }

    private func fill(
        _ left: inout [Claim], _ written: inout Set<ObjectName>, _ client: ClusterClient
    )
        throws
    {
        let names: [String] = left.map(\.name.name)
        for claim in left where claim.phase == nil && !written.contains(claim.name) {
            try Self.mark(claim.name, .claimed, client)
        }
        for name in names {
            try PausedWorkloads(namespace: namespace, client: client).pause(
                usersOf: name, isDryRun: false)
        }
        func obstacle() throws -> String? {
            try client.users(of: names, in: namespace).first.map {
                "pod \($0.name) uses the claim; pause whatever starts it again"
            }
        }
        try Blocking.poll(for: settings.timeout, onDelay: settings.say, obstacle)
        var worker: WorkerPod = try start(for: left, owner: nil, client)
        var mounted: [Claim] = left
        for (index, claim) in mounted.enumerated()
        where claim.fill != .replace && !written.contains(claim.name) {
            switch try step(for: claim, worker.open(claim: index, access(claim, client)), client) {
            case .write: break
            case .refuse:
                throw Blocking.FinalError(
                    description: "the volume of claim \(claim.name.name) has files already. "
                        + Self.remedy)
            case .keep:
                try Self.mark(claim.name, nil, client)
                left.removeAll { $0.name == claim.name }
                settings.say("volume \(namespace)/\(claim.name.name): has its data")
            }
        }
        guard let first = left.first else { return }
        if worker.user != 0, try spec(for: left, client).user == nil {
            // Without root, the files will be the worker's.
            _ = try worker.open(claim: 0, access(first, client))
            let owner = try KeelsonV1.FileOwner(
                worker.perform("owner", .init(backup: first.backup.name)))
            if owner.uid != nil, owner.uid != worker.user {
                worker = try start(for: left, owner: owner, client)
                mounted = left
            }
        }
        for (index, claim) in mounted.enumerated() where claim.name == left.first?.name {
            let label: String = "volume \(namespace)/\(claim.name.name): "
            _ = try worker.open(claim: index, access(claim, client))
            settings.say(label + "restoring " + claim.backup.summary)
            var shown: ContinuousClock.Instant = .now
            worker.onProgress = { bytes in
                guard shown.duration(to: .now) > .seconds(15) else { return }
                shown = .now
                settings.say(label + "\(VolumeKeys.size(bytes)) transferred")
            }
            let fetched = KeelsonV1.WorkerResult(
                try worker.perform("fetch", .init(backup: claim.backup.name)))
            if let warning = fetched.warning {
                Standard.complain(PlainText.line("Warning: " + label + warning))
            }
            if let text = try obstacle() { throw VolumeError(text) }
            try Self.mark(claim.name, .writing, client)
            written.insert(claim.name)
            try worker.perform("install")
            try Self.mark(claim.name, nil, client)
            left.removeFirst()
            settings.say(
                label + "restored from " + claim.backup.summary
                    + (worker.user == 0
                        ? "" : ", all owned by user \(worker.user ?? 0)"))
        }
    }

    private func access(_ claim: Claim, _ client: ClusterClient) throws -> RepositoryAccess {
        guard
            let found = try settings.source.find(
                claim.origin, atOrBefore: claim.backup.seconds, client)
        else { throw VolumeError("its backup has expired") }
        return found.access
    }

    /// - Parameter facts: what the worker has found in the volume.
    private func step(for claim: Claim, _ facts: KeelsonV1.WorkerResult, _ client: ClusterClient)
        throws
        -> ClaimFill.Step
    {
        // The files of a claim that was cloned just now are a copy.
        if claim.isCreated, claim.phase == .new,
            try PersistentVolumeClaim(client.call("GET", claim.path)).spec.dataSourceRef != nil
        {
            return .write
        }
        return claim.fill.step(
            finding: facts.isPartial
                ? .partial : facts.hasData == false ? .empty : .files)
    }

    private func spec(for claims: [Claim], _ client: ClusterClient) throws -> WorkerPodSpec {
        WorkerPodSpec(
            role: .restore, subject: Resource(try client.call("GET", claims[0].path)),
            claims: claims.map(\.name.name), image: settings.image,
            model: claims[0].model ?? Pod(JSON.null))
    }

    private func start(for claims: [Claim], owner: KeelsonV1.FileOwner?, _ client: ClusterClient)
        throws
        -> WorkerPod
    {
        var pod: WorkerPodSpec = try spec(for: claims, client)
        pod.owner = owner
        try removeWorkers(client, waits: true)
        return try WorkerPod(pod, client, timeout: settings.timeout, onDelay: settings.say)
    }
}
