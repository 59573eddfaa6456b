package import ModelKinds

/// Decides what a server does for the uploads of a cluster: copy those that it lacks, back up those
/// that it has, and remove those of deleted Models. Times are since any fixed moment.
package struct UploadMaintenance: Sendable {
    package enum Job: Sendable, Equatable {
        /// From another server, or else from the backups.
        case copy(ModelUpload)
        case backUp(ModelUpload)
        /// The backups have it, and its status does not say so.
        case markBackedUp(ModelUpload)
        case remove(digest: String)

        package var digest: String {
            switch self {
            case .copy(let upload), .backUp(let upload), .markBackedUp(let upload): upload.sha256
            case .remove(let digest): digest
            }
        }
    }

    private static let jobsMax: Int = 4
    /// A list of Models may be older than a file.
    private static let removalDelay: Duration = .seconds(30)
    private static let retryDelay: Duration = .seconds(30)
    /// The server that received a file backs it up; the others step in after this.
    private static let standInDelay: Duration = .seconds(300)
    private static let recheckDelay: Duration = .seconds(3_600)

    private struct File {
        var isBusy: Bool = false
        var unusedSince: Duration?
        var retryAt: Duration = .zero
        var backUpAt: Duration = .zero
        var isBackedUp: Bool = false
        /// Why it could not be copied.
        var problem: String?
    }

    private var files: [String: File] = [:]
    private var location: String?

    package init() {}

    /// - Parameters:
    ///   - stored: the digests on this server's disk.
    ///   - location: identifies where backups are written; nil if none are.
    /// - Returns: the jobs to start; each ends with `finish`.
    package mutating func plan(
        _ uploads: [ModelUpload], stored: Set<String>, location: String?, now: Duration
    ) -> [Job] {
        let used: Set<String> = Set(uploads.map(\.sha256))
        files = files.filter { $1.isBusy || used.contains($0) || stored.contains($0) }
        for digest in files.keys {
            if used.contains(digest) { files[digest]?.unusedSince = nil }
            guard location != self.location else { continue }
            files[digest]?.isBackedUp = false
            files[digest]?.backUpAt = .zero
        }
        self.location = location
        let complete: [ModelUpload] = uploads.filter { $0.phase != nil }
        var wanted: [Job] = complete.filter { !stored.contains($0.sha256) }.map(Job.copy)
        for digest in stored.subtracting(used).sorted() {
            let since: Duration = files[digest]?.unusedSince ?? now
            files[digest, default: File()].unusedSince = since
            if now - since >= Self.removalDelay { wanted.append(.remove(digest: digest)) }
        }
        for upload in complete where location != nil && stored.contains(upload.sha256) {
            let file: File = files[upload.sha256] ?? File()
            if now >= file.backUpAt {
                wanted.append(.backUp(upload))
            } else if file.isBackedUp, upload.phase != .backedUp {
                wanted.append(.markBackedUp(upload))
            }
        }
        var free: Int = Self.jobsMax - files.values.count(where: \.isBusy)
        return wanted.filter { job in
            let file: File = files[job.digest] ?? File()
            guard free > 0, !file.isBusy, now >= file.retryAt else { return false }
            files[job.digest, default: File()].isBusy = true
            free -= 1
            return true
        }
    }

    /// - Parameters:
    ///   - problem: nil after a success.
    ///   - isFromPeer: whether another server had the file that was copied.
    package mutating func finish(
        _ job: Job, problem: String?, isFromPeer: Bool = false, now: Duration
    ) {
        var file: File = files[job.digest] ?? File()
        defer { files[job.digest] = file }
        file.isBusy = false
        if case .copy = job { file.problem = problem }
        guard problem == nil else {
            file.retryAt = now + Self.retryDelay
            return
        }
        switch job {
        case .copy: file.backUpAt = isFromPeer ? now + Self.standInDelay : .zero
        case .backUp: (file.isBackedUp, file.backUpAt) = (true, now + Self.recheckDelay)
        case .markBackedUp, .remove: break
        }
    }

    /// A client has sent the file.
    package mutating func noteArrival(of digest: String) {
        files[digest] = File(isBusy: files[digest]?.isBusy ?? false)
    }

    /// Why the last copy failed. A node is waiting, so the next may start at once.
    package mutating func takeProblem(of digest: String) -> String? {
        files[digest]?.retryAt = .zero
        return files[digest]?.problem.take()
    }
}
