internal import Glibc
internal import HostSystem
package import Logging
package import PodModel
internal import Primitives
package import Runtimes

/// The images of a node, kept whole through power cuts.
///
/// containerd records an image before its files are on the disk. So each pull and import is noted
/// in a file first, and is acknowledged only after the file system has been synced and the note
/// removed. A note that is left makes the next server compare the layers written since then with
/// their archives, before it creates a container. An image whose container fails at once is
/// compared too.
package actor ImageLibrary: ImageStore {
    package struct Imported: Sendable {
        /// The full names of the images that are new or changed.
        package var changed: [String]
        package var repaired: [String] = []
        /// Their stored archives were damaged; importing them once more brings them back.
        package var removed: [String] = []
        /// Whether the archive names any image.
        package var hasImages: Bool
    }

    /// An image is compared again after 10 s, or after so many times what its comparison took.
    private static let restFactor: Int = 20

    private nonisolated let client: CRIClient
    /// Nil for an engine that is managed elsewhere, whose images are only synced.
    private nonisolated let paths: ContainerdPaths?
    private let log: Logger
    private var hasRecovered: Bool = false
    private var isPreparing: Bool = false
    private var restingUntil: [String: ContinuousClock.Instant] = [:]
    /// By image. Each stall doubles it, so that a very slow link gets through in the end.
    private var stallSeconds: [String: Int] = [:]
    private let suspects: AsyncStream<String>
    private let suspicion: AsyncStream<String>.Continuation

    package init(_ client: CRIClient, paths: ContainerdPaths?, log: Logger) {
        self.client = client
        self.paths = paths
        self.log = log
        (suspects, suspicion) = AsyncStream.makeStream(bufferingPolicy: .bufferingOldest(1_024))
    }

    package nonisolated func image(_ name: String) async throws(RuntimeFailure) -> ImageRecord? {
        // Pods may name it too, as that of `keelson doctor` does.
        if name == PauseImage.name { try await prepare() }
        return try await client.image(name)
    }

    package nonisolated func allImages(timeout: Duration) async throws(RuntimeFailure)
        -> [ImageRecord]
    {
        try await client.allImages(timeout: timeout)
    }

    package nonisolated func pull(
        _ name: String, credential: RegistryCredential?
    ) async throws(RuntimeFailure) {
        try await prepare()
        let before: ImageRecord? = try await client.image(name)
        let note: PendingWrite? = try await begin()
        do throws(RuntimeFailure) {
            try await pullUntilStalled(name, credential)
        } catch {
            // containerd may still be writing after a cancellation, so that the note stays.
            if case .engine = error { try await finish(note) }
            throw error
        }
        // `imagePullPolicy: Always` mostly finds the image that is there.
        let isSame: Bool = try await client.image(name)?.id == before?.id
        try await finish(note, syncs: !isSame)
    }

    private func pullUntilStalled(_ name: String, _ credential: RegistryCredential?)
        async throws(RuntimeFailure)
    {
        guard let paths else { return try await client.pull(name, credential: credential) }
        let seconds: Int = stallSeconds[name] ?? 60
        let stalled: RuntimeFailure = .engine(
            "the pull has stalled: the registry sent nothing for \(seconds) s")
        do {
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await self.client.pull(name, credential: credential) }
                group.addTask {
                    try await PullProgress(paths: paths).awaitStall(seconds: seconds)
                    throw stalled
                }
                try await group.next()
                group.cancelAll()
            }
            stallSeconds[name] = nil
        } catch {
            let failure: RuntimeFailure = error as? RuntimeFailure ?? .cancelled
            if failure == stalled { stallSeconds[name] = min(seconds * 2, 960) }
            throw failure
        }
    }

    /// Imports an archive, and repairs those of its images that were present and damaged.
    /// - Parameter read: runs on a thread that may block.
    package nonisolated func load(
        _ read: @escaping @Sendable (ImageImport) throws(RuntimeFailure) -> ImageImport.Loaded
    ) async throws(RuntimeFailure) -> Imported {
        let note: PendingWrite? = try await begin()
        let imported: Imported
        do throws(RuntimeFailure) {
            imported = try await runBlocking { [client, paths] () throws(RuntimeFailure) in
                let loaded: ImageImport.Loaded = try read(ImageImport(socket: client.socket))
                var imported: Imported = Imported(
                    changed: loaded.changed, hasImages: loaded.hasImages)
                guard let paths, let note, note.snapshot > 0 else { return imported }
                let outcomes: [String: ImageRepair.Outcome] = try ImageRepair(paths)
                    .check(snapshots: 0...note.snapshot, where: loaded.digests.contains)
                imported.repaired = outcomes.filter { $0.value == .repaired }.keys.sorted()
                imported.removed = outcomes.filter { $0.value == .removed }.keys.sorted()
                return imported
            }
        } catch {
            // The import's failure is the one to report; a note that stays costs one comparison.
            try? await finish(note)
            throw error
        }
        try await finish(note)
        return imported
    }

    private nonisolated func begin() async throws(RuntimeFailure) -> PendingWrite? {
        guard let paths else { return nil }
        return try await runBlocking { () throws(RuntimeFailure) in
            try PendingWrite(beginningIn: paths)
        }
    }

    private nonisolated func finish(_ note: PendingWrite?, syncs: Bool = true)
        async throws(RuntimeFailure)
    {
        let directory: String =
            if let paths { paths.root } else { try await client.imageDirectory() }
        try await runBlocking { () throws(RuntimeFailure) in
            try host { () throws(HostFailure) in
                // An engine in a container of its own names a directory that we cannot see.
                if syncs, HostFiles.isFolder(directory) {
                    try HostFiles.syncFileSystem(of: directory)
                }
                try note?.remove()
            }
        }
    }

    /// Returns once containers may be created: interrupted writes are checked, and the pause image,
    /// which no registry has, is there.
    func prepare() async throws(RuntimeFailure) {
        guard let paths else { return }
        if hasRecovered, !isPreparing, try await client.image(PauseImage.name) != nil { return }
        while isPreparing { try await Self.pause() }
        isPreparing = true
        defer { isPreparing = false }
        if !hasRecovered {
            try await recover(paths)
            hasRecovered = true
        }
        if try await client.image(PauseImage.name) != nil { return }
        _ = try await load { (engine) throws(RuntimeFailure) in
            var archive: Bytes? = PauseImage.archive
            return try engine.load { archive.take() }
        }
        // CRI learns of an imported image a moment later.
        for _ in 0..<3_000 {
            if try await client.image(PauseImage.name) != nil { return }
            try await Self.pause()
        }
        throw .engine("containerd does not list the imported image \(PauseImage.name)")
    }

    private static func pause() async throws(RuntimeFailure) {
        guard (try? await Task.sleep(for: .milliseconds(20))) != nil else { throw .cancelled }
    }

    private func recover(_ paths: ContainerdPaths) async throws(RuntimeFailure) {
        let abandoned: [PendingWrite] = PendingWrite.abandoned(in: paths)
        guard let oldest = abandoned.map(\.snapshot).min() else { return }
        do throws(RuntimeFailure) {
            try await runBlocking { () throws(RuntimeFailure) in
                try ImageRepair(paths).releaseInterruptedWrites()
            }
            try await check(snapshots: (oldest + 1)...Int.max) { _ in true }
        } catch {
            // Pods whose images are whole must start. The notes stay for the next server.
            guard case .engine = error else { throw error }
            return log.warning("failed to check images", metadata: ["reason": "\(error)"])
        }
        for note in abandoned { try await finish(note, syncs: false) }
    }

    /// Has an image compared with its archives soon.
    /// - Parameter image: its name or ID.
    func suspect(_ image: String) {
        guard paths != nil, restingUntil[image].map({ $0 < .now }) ?? true else { return }
        restingUntil = restingUntil.filter { $0.value > .now }
        restingUntil[image] = .now + .seconds(3_600)
        suspicion.yield(image)
    }

    /// Compares suspected images, one at a time, until the task is cancelled.
    func run() async {
        for await image in suspects {
            let start: ContinuousClock.Instant = .now
            do throws(RuntimeFailure) {
                try await check { $0 == image }
            } catch {
                log.warning(
                    "failed to check image", metadata: ["image": "\(image)", "reason": "\(error)"])
            }
            let rest: Duration = start.duration(to: .now) * Self.restFactor
            restingUntil[image] = .now + max(.seconds(10), rest)
        }
    }

    private func check(
        snapshots: ClosedRange<Int> = 0...Int.max,
        where isWanted: @escaping @Sendable (String) -> Bool
    ) async throws(RuntimeFailure) {
        guard let paths else { return }
        let note: PendingWrite? = try await begin()
        let outcomes: [String: ImageRepair.Outcome] = try await runBlocking {
            () throws(RuntimeFailure) in
            try ImageRepair(paths).check(snapshots: snapshots, where: isWanted)
        }
        try await finish(note, syncs: !outcomes.isEmpty || snapshots.lowerBound > 0)
        for (image, outcome) in outcomes {
            log.warning(
                outcome == .repaired
                    ? "repaired damaged image" : "removed damaged image; pull or import it again",
                metadata: ["image": "\(image)"])
        }
    }
}

extension ImageLibrary: ImageArchiver {
    package nonisolated func importedImages() async throws(RuntimeFailure) -> [ImageRecord] {
        // An engine that is managed elsewhere has images of its own.
        guard paths != nil else { return [] }
        return try await client.allImages().filter {
            $0.digests.isEmpty && !$0.isPinned && !$0.tags.isEmpty
                && !$0.tags.contains(PauseImage.name)
        }
    }

    package nonisolated func hasImage(named name: String) async throws(RuntimeFailure) -> Bool {
        try await client.image(name) != nil
    }

    package nonisolated func export(_ names: [String], to path: String) async throws(RuntimeFailure)
    {
        try await runBlocking { [client] () throws(RuntimeFailure) in
            _ = try Ctr(socket: client.socket).run(["images", "export", path] + names)
        }
    }

    package nonisolated func importArchive(at path: String) async throws(RuntimeFailure) {
        _ = try await load { (engine) throws(RuntimeFailure) in
            let archive: ArchiveReader = try host { () throws(HostFailure) in
                try ArchiveReader(path)
            }
            return try engine.load { () throws(HostFailure) in try archive.next() }
        }
    }

    package nonisolated var importMark: Int64 {
        paths.flatMap { HostFiles.status($0.pendingImages) }.map {
            Int64($0.st_mtim.tv_sec) * 1_000_000_000 + Int64($0.st_mtim.tv_nsec)
        } ?? 0
    }
}

/// The durable note that images are being written (docs/internals/formats/containers.md). Its
/// writer holds a lock on it, which tells it from one that was abandoned.
private struct PendingWrite: Sendable {
    /// Snapshots with higher numbers may not be on the disk.
    let snapshot: Int
    private let path: String
    private let lock: Descriptor

    init(beginningIn paths: ContainerdPaths) throws(RuntimeFailure) {
        let snapshot: Int = ImageRepair.newestSnapshot(paths)
        let path: String = "\(paths.pendingImages)/\(snapshot).\(getpid()).\(HostClock.now())"
        self.snapshot = snapshot
        self.path = path
        lock = try host { () throws(HostFailure) in
            try HostFiles.makeFolder(paths.pendingImages)
            let file: Descriptor = try HostFiles.open(path, O_RDONLY | O_CREAT)
            flock(file.number, LOCK_EX)
            try HostFiles.sync(path, paths.pendingImages, paths.node)
            return file
        }
    }

    private init?(abandoned name: String, in paths: ContainerdPaths) {
        path = paths.pendingImages + "/" + name
        snapshot = Int(name.prefix { $0 != "." }) ?? 0
        // One that has gone meanwhile was finished.
        guard let file = try? HostFiles.open(path, O_RDONLY),
            flock(file.number, LOCK_EX | LOCK_NB) == 0
        else { return nil }
        lock = file
    }

    static func abandoned(in paths: ContainerdPaths) -> [PendingWrite] {
        HostFiles.names(in: paths.pendingImages).compactMap {
            PendingWrite(abandoned: $0, in: paths)
        }
    }

    func remove() throws(HostFailure) { try HostFiles.remove(path) }
}
