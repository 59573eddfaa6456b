package import APIClient
internal import FoundationEssentials
internal import Glibc
internal import HTTPClient
internal import HostSystem
package import Logging
package import ModelKinds
internal import ModelSources
internal import Objects
internal import Primitives
internal import Reconciliation
internal import ResourceModel
internal import Runtimes

/// Downloads one model into a directory of a pod, through a cache that lasts as long as that takes.
package struct PodDownload: Sendable {
    /// How long the pod that has an upload may take to start.
    private static let uploadTimeout: Duration = .seconds(60)

    private let volume: ModelVolume
    private let directory: String
    /// Whether a model that is one file becomes a directory with that file.
    package var keepsName: Bool = false
    package var secretDirectory: String?
    package var claimDirectory: String?
    package var uploads: (any APITransport)?

    /// - Parameter directory: other pods may share it for the same volume.
    package init(_ volume: ModelVolume, to directory: String) {
        (self.volume, self.directory) = (volume, directory)
    }

    /// - Returns: the message of `ModelReport.fetched`, and in a second line the file's `ModelLibraries`.
    package func run(clockwork: Clockwork, log: Logger) async throws -> String {
        let report: String = try await download(clockwork: clockwork, log: log)
        let libraries: ModelLibraries = try await offPoolUntilCancelled {
            ModelInspection.libraries(at: directory + "/" + ModelVolume.fileName)
        }
        return libraries.versions.isEmpty ? report : "\(report)\n\(libraries)"
    }

    private func download(clockwork: Clockwork, log: Logger) async throws -> String {
        let (target, note, work): (String, String, String) = (
            directory + "/" + ModelVolume.fileName, directory + "/.report", directory + "/.work"
        )
        try HostFiles.makeFolder(directory, mode: 0o755)
        let lock: Descriptor = try HostFiles.open(
            directory + "/.lock", O_RDWR | O_CREAT, mode: 0o666)
        defer { withExtendedLifetime(lock) {} }
        while lockf(lock.number, F_TLOCK, 0) != 0 {
            guard errno == EAGAIN || errno == EACCES else {
                throw HostFailure("lockf", directory, errno)
            }
            try await Task.sleep(for: .milliseconds(200))
        }
        if HostFiles.status(target) != nil, let report = HostFiles.text(note) { return report }
        let cache: ModelCache = ModelCache(
            folder: work, bounds: ModelShelf.Bounds(bytesMax: 1 << 50),
            web: HTTPConnectionPool(HTTPIdentity()), clockwork: clockwork, log: log)
        await cache.open()
        await cache.grant(try access(), to: volume)
        let model: StoredModel = try await withThrowingTaskGroup { group in
            group.addTask { await cache.run() }
            defer { group.cancelAll() }
            return try await fetch(cache)
        }
        let folder: String =
            keepsName
            ? try await cache.folder(of: model, keepingNameOf: volume) : cache.folder(of: model)
        let report: String = ModelReport.fetched(sha256: model.sha256, sizeBytes: model.sizeBytes)
            .message
        try HostFiles.replaceDurably(note, with: Bytes(report.utf8))
        try HostFiles.rename(folder + "/" + ModelVolume.fileName, to: target)
        try HostFiles.removeTree(work)
        return report
    }

    private func fetch(_ cache: ModelCache) async throws -> StoredModel {
        let start: ContinuousClock.Instant = .now
        while true {
            // It looks often enough by itself.
            switch await cache.look(at: [volume], for: "", wake: {})[0] {
            case .present(let model): return model
            case .failed(let failure, _):
                guard uploads != nil, start.duration(to: .now) < Self.uploadTimeout else {
                    throw failure
                }
            case .fetching: break
            }
            try await Task.sleep(for: .milliseconds(20))
        }
    }

    private func access() throws -> ModelAccess {
        var secret = CoreV1.Secret(.emptyObject)
        // The kubelet's own entries begin with two dots.
        for name in secretDirectory.map(HostFiles.names(in:)) ?? [] where !name.hasPrefix("..") {
            let bytes: Bytes = try HostFiles.read("\(secretDirectory ?? "")/\(name)")
            secret.data[name] = Base64.encode(bytes)
        }
        if secretDirectory != nil, secret.data.isEmpty {
            throw ModelFailure.unavailable(
                "Secret \(GoText.quoted(volume.secretName)) not found, or empty")
        }
        var access: ModelAccess = ModelAccess()
        access.read(secret.json)
        access.podVariables = ProcessInfo.processInfo.environment.filter {
            $0.key.hasPrefix("AWS_")
        }
        (access.claimDirectory, access.api) = (claimDirectory, uploads)
        return access
    }
}
