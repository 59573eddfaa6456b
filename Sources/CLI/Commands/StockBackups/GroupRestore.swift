internal import Backups
internal import ClusterAccess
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
        /// Whether it has data that a user could miss.
        let overwrites: Bool
        /// A pod that has used it.
        let model: Pod?

        var path: String { ClusterClient.path(ObjectName.claims, in: name.namespace, name.name) }
    }

    private static let attemptsMax: Int = 3

    let claims: [Claim]
    let settings: ClaimFiller.Settings

    private var namespace: String { claims[0].name.namespace ?? "" }

    /// - Returns: the errors.
    func run() -> [ObjectName: String] {
        let client = ClusterClient(quiet: settings.endpoint)
        var (left, untouched, reason): ([Claim], [Claim], String) = (
            claims, claims.filter(\.overwrites), ""
        )
        for attempt in 1...Self.attemptsMax {
            do {
                try fill(&left, &untouched, client)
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
            for claim in untouched { try mark(claim, nil, client) }
        } catch {
            Standard.complain(
                PlainText.line(
                    "Warning: \(claims[0].name): cannot clean up: \(VolumeError.text(of: error))"))
        }
        return left.reduce(into: [:]) { $0[$1.name] = "its data was not restored: " + reason }
    }

    private func mark(_ claim: Claim, _ state: String?, _ client: ClusterClient) throws {
        try client.call("PATCH", claim.path, VolumeKeys.patch([VolumeKeys.filling: state]))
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

    private func fill(_ left: inout [Claim], _ untouched: inout [Claim], _ client: ClusterClient)
        throws
    {
        let names: [String] = left.map(\.name.name)
        for claim in untouched { try mark(claim, "writing", client) }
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
        let worker: WorkerPod = try start(for: left, client)
        for (index, claim) in left.enumerated() {
            let label: String = "volume \(namespace)/\(claim.name.name): "
            let live = Resource(try client.call("GET", claim.path))
            let hasData: Bool =
                try worker.open(claim: index, access(claim, client))["hasData"] == true
            guard
                !hasData || live.annotation(VolumeKeys.filling) != "new" || settings.overwrites
                    || live.json["spec"]["dataSourceRef"] != nil
            else {
                throw Blocking.FinalError(
                    description:
                        "its new volume has files already, which --overwrite-volumes would replace")
            }
            try mark(claim, "writing", client)
            settings.say(label + "restoring " + claim.backup.summary)
            var shown: ContinuousClock.Instant = .now
            worker.onProgress = { bytes in
                guard shown.duration(to: .now) > .seconds(15) else { return }
                shown = .now
                settings.say(label + "\(VolumeKeys.size(bytes)) transferred")
            }
            try worker.perform("fetch", ["backup": .string(claim.backup.name)])
            if let text = try obstacle() { throw VolumeError(text) }
            untouched.removeAll { $0.name == claim.name }
            try worker.perform("install")
            try mark(claim, nil, client)
            left.removeFirst()
            settings.say(
                label + "restored from " + claim.backup.summary
                    + (worker.user == 0
                        ? "" : ", all owned by user \(worker.user.integerValue ?? 0)"))
        }
    }

    private func access(_ claim: Claim, _ client: ClusterClient) throws -> RepositoryAccess {
        guard
            let found = try settings.source.find(
                claim.origin, atOrBefore: claim.backup.seconds, client)
        else { throw VolumeError("its backup has expired") }
        return found.access
    }

    private func start(for claims: [Claim], _ client: ClusterClient) throws -> WorkerPod {
        var spec = WorkerPodSpec(
            role: .restore, subject: Resource(try client.call("GET", claims[0].path)),
            claims: claims.map(\.name.name), image: settings.image,
            model: claims[0].model ?? Pod(JSON.null))
        while true {
            try removeWorkers(client, waits: true)
            let worker = try WorkerPod(
                spec, client, timeout: settings.timeout, onDelay: settings.say)
            guard worker.user != 0, spec.user == nil else { return worker }
            // Without root, the files will be the worker's.
            _ = try worker.open(claim: 0, access(claims[0], client))
            spec.owner = try worker.perform("owner", ["backup": .string(claims[0].backup.name)])
            guard spec.user != nil, spec.user != worker.user else { return worker }
        }
    }
}
