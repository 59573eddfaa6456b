internal import APIClient
internal import BackupArchive
internal import BackupCatalog
internal import BackupPlan
internal import BackupRestore
internal import ClusterAccess
internal import CommandSupport
internal import HostSystem
internal import Messages
internal import NIOCore
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Transport
internal import VolumeProtocol

/// The requests block. That holds up nothing: the restore is the command's only task.
extension Session: RestoreAPI {
    func discover(isFresh: Bool) throws -> [ServedKind] {
        if isFresh { directory.forget() }
        return try directory.all().map {
            ServedKind(
                name: $0.printedResource, apiVersion: $0.apiVersion, kind: $0.kind,
                isNamespaced: $0.isNamespaced, verbs: $0.verbs)
        }
    }

    func send(_ requests: [APIRequest]) -> [Response] {
        client.json(
            all: requests.map { given in
                var request: ClusterClient.Request = ClusterClient.Request(
                    given.method, given.target)
                if !given.contentType.isEmpty {
                    (request.contentType, request.body) = (given.contentType, given.body)
                }
                return request
            }
        ).map { ($0.result, $0.warnings) }
    }

    func describe(_ error: any Error) -> String { String(text(error).trimmingPrefix("error: ")) }
    func warn(_ text: String) { client.onWarning(text) }
}

extension Session {
    /// Runs asynchronous work that uses this session, and blocks until it ends.
    func perform(_ work: @escaping () async throws -> Void) throws {
        // SAFETY: this thread waits for the task, so what the work captures has one user at a time.
        nonisolated(unsafe) let work: () async throws -> Void = work
        try EventLoops.shared().makeFutureWithTask {
            try await unsafe work()
        }.wait()
    }

    /// The UID of `kube-system`; nil for a tenant.
    func clusterUID() async throws -> String? {
        try await APIObjects(self).findIfPermitted(
            ObjectName(kind: "namespaces", name: "kube-system")
        ).map { Resource($0).uid }
    }

    /// As `RestoreDestination.backUp`.
    func backUp(_ claim: ObjectName, isRestorePoint: Bool, isQuiet: Bool) throws -> String? {
        do {
            let volume: ClaimVolume = try ClaimVolume(self, claim)
            let row: KeelsonV1.ClaimStatus = try volume.get()
            if row.action == "restore" {
                // A node repeats a failed restore only while the volume lacks its data.
                if row.outcome.id == row.request { return nil }
                // That of an interrupted run, whose failure leaves the volume as it was.
                try? volume.follow(row.request, isQuiet: isQuiet)
            }
            try volume.follow(
                try volume.post("/backup", .init(isRestorePoint: isRestorePoint)).request,
                isQuiet: isQuiet)
            return try volume.get().lastBackup
        } catch {
            guard describe(error).hasPrefix(VolumeKeys.noDirectory) else {
                throw BackupError(description: describe(error))
            }
            return nil
        }
    }

    /// - Returns: the command that undoes the restore.
    func save(
        _ given: RestorePoint, beside location: String?, keys: BackupKeys, keyFile: String?,
        _ cluster: ClusterOptions
    ) async throws -> String {
        var point: RestorePoint = given
        (point.clusterUID, point.server) = (try await clusterUID(), client.endpoint.place)
        return RestorePoint.undoCommand(
            try point.save(beside: location, keys: keys),
            flags: [
                "--encryption-key-file": keyFile, "--kubeconfig": cluster.kubeconfig,
                "--context": cluster.context, "--server": cluster.server,
            ])
    }

    /// Prints what a restore does with an object, or why it does not.
    func show(_ record: RestoreRecord, isDryRun: Bool) {
        if let error = record.error {
            return tell(PlainText.line("error: \(record.name): \(error)"))
        }
        Standard.say(record.lines(isDryRun: isDryRun).map { PlainText.line($0) })
    }

    func show(_ findings: [RestoreEngine.Finding]) {
        for finding in findings {
            let text: String = finding.lines.map { PlainText.line($0) }.joined(separator: "\n")
            if finding.isFailure { tell(text) } else { Standard.complain(text) }
        }
    }
}
