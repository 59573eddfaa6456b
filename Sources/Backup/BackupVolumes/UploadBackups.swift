internal import BackupArchive
package import BackupScheduling
internal import Glibc
internal import HostSystem
internal import Messages
internal import Primitives
internal import Storage
package import StoreModel
internal import VolumeProtocol

/// Uploaded files in the cluster's backup location: a pack for each, named by its SHA-256. As with
/// volumes, a restored cluster writes to a directory of its own and also reads its ancestors'.
/// Every call but `read` blocks.
package struct UploadBackups: Sendable {
    /// Beside a file that nothing uses any more. Its time is when that was noticed.
    private static let goneSuffix: String = ".gone"

    /// Beside a file that has failed a check, until it is written again.
    private static let suspectSuffix: String = ".suspect"

    let locations: VolumeLocations
    /// The pieces of imported images, which share the directory.
    var imagePieces: Set<String> = []

    /// Nil if the cluster has no policy.
    package static func read(from store: any KeyValueClient, on server: OwnServer) async throws
        -> UploadBackups?
    {
        guard let settings = try await server.settings(in: store) else { return nil }
        return UploadBackups(
            locations: try await VolumeLocations.read(settings, store),
            imagePieces: Set(
                try await ImageRoutes.lists(in: store).values.flatMap {
                    $0.items.flatMap(\.pieces) + $0.uploaded
                }))
    }

    /// - Parameter volumes: the same cluster's directory of volumes.
    package static func directory(beside volumes: String) -> String {
        "uploads" + volumes.drop { $0 != "/" }
    }

    package var isReadOnly: Bool { locations.own.isReadOnly }

    package var identity: String {
        let settings: ResolvedBackupPolicy = locations.own.settings
        return Base64.encode(
            Digest.sha256(Bytes((settings.policy.location + settings.keys.text).utf8)))
    }

    private var directory: String { Self.directory(beside: locations.own.directory) }

    private static func open(_ place: VolumeLocation, _ isStopped: @escaping () -> Bool) throws
        -> any BackupStore
    {
        try openBackupStore(
            place.settings.policy.directory, isPersistent: true, isStopped: isStopped,
            secret: place.settings.secret, s3: place.settings.s3Configuration)
    }

    /// Writes it again if the location has it under another key than the first.
    package func save(_ digest: String, from path: String, isStopped: @escaping () -> Bool) throws {
        var file: Descriptor?
        // Weights hardly compress.
        try save(
            digest, compresses: false,
            damage: "\(path) is damaged: remove its directory, and it is copied again", isStopped
        ) {
            let open: Descriptor = try file ?? HostFiles.open(path, O_RDONLY)
            file = open
            return try HostFiles.read(from: open.number, path: path, bytesMax: 1 << 20)
        }
    }

    /// - Parameter next: returns the next piece, which is empty at the end.
    func save(
        _ digest: String, compresses: Bool, damage: String, _ isStopped: @escaping () -> Bool,
        next: () throws -> Bytes
    ) throws {
        let store: any BackupStore = try Self.open(locations.own, isStopped)
        let (name, keys): (String, BackupKeys) = (
            directory + "/" + digest, locations.own.settings.keys
        )
        if try store.size(of: name + Self.goneSuffix) != nil {
            try store.remove([name + Self.goneSuffix])
        }
        // A damaged header is a reason to write it again.
        let isSuspect: Bool = try store.size(of: name + Self.suspectSuffix) != nil
        if !isSuspect, try store.size(of: name) != nil, case let start = try store.start(of: name),
            (try? PackHeader(start, path: name))?.isCurrent(keys) == true
        {
            return
        }
        try locations.own.settings.checkPlainFiles(in: store)
        let sink: any BackupSink = try store.create(name, replaces: true)
        defer { sink.abort() }
        var writer: PackWriter = PackWriter(keys: keys, compresses: compresses, output: sink.write)
        var found: Digest = Digest()
        while case let piece = try next(), !piece.isEmpty {
            if isStopped() { throw CancellationError() }
            found.update(piece)
            try writer.write(piece)
        }
        guard found.text == digest else {
            throw VolumeError(damage)
        }
        try writer.finish()
        try sink.finish()
        if isSuspect { try store.remove([name + Self.suspectSuffix]) }
    }

    /// What this cluster's own directory holds, and no check has found damaged.
    func digests() async throws -> Set<String> {
        try await runBlocking {
            let names = Set(
                try Self.open(locations.own) { false }.list(directory, after: nil).map(\.name))
            return names.filter { !names.contains($0 + Self.suspectSuffix) }
        }
    }

    /// A piece of an image, which fits into memory. Nil if no location has it.
    func piece(_ digest: String) throws -> Bytes? {
        var failure: (any Error)?
        for place in [locations.own] + locations.ancestors {
            do {
                let store: any BackupStore = try Self.open(place) { false }
                let name: String = Self.directory(beside: place.directory) + "/" + digest
                guard try store.size(of: name) != nil else { continue }
                var content: Bytes = []
                var reader = PackReader(path: store.path(of: name), keys: place.settings.keys) {
                    content += $0
                }
                try store.read(name, count: nil) { try reader.write($0) }
                try reader.finish()
                return content
            } catch {
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
        return nil
    }

    /// Reads an upload. One that is damaged is marked, so that a server writes it again.
    /// - Returns: its problem, with the remedy.
    static func check(
        _ name: String, in store: any BackupStore, keys: BackupKeys, marksDamage: Bool = true
    ) throws -> String? {
        var found: Digest = Digest()
        var fault: String = "\(store.path(of: name)) has another digest"
        do {
            var reader: PackReader = PackReader(path: store.path(of: name), keys: keys) {
                found.update($0)
            }
            try store.read(name, count: nil) { try reader.write($0) }
            try reader.finish()
            if found.text == BytePath(name).name { return nil }
        } catch let error as SnapshotError {
            fault = "\(error)"
        }
        // Where it cannot be marked, it has to be deleted.
        let isMarked: Bool =
            marksDamage && (try? store.create(name + suspectSuffix, replaces: true).finish()) != nil
        return
            "an uploaded model or imported image cannot be restored: \(fault). \(isMarked ? "A" : "Delete it, and a") "
            + "server or node that has it writes it again within an hour"
    }

    /// - Returns: false if no location has it.
    package func restore(_ digest: String, to path: String, isStopped: @escaping () -> Bool) throws
        -> Bool
    {
        var failure: (any Error)?
        for place in [locations.own] + locations.ancestors {
            do {
                if try restore(digest, from: place, to: path, isStopped) { return true }
            } catch {
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
        return false
    }

    private func restore(
        _ digest: String, from place: VolumeLocation, to path: String,
        _ isStopped: @escaping () -> Bool
    ) throws -> Bool {
        let store: any BackupStore = try Self.open(place, isStopped)
        let name: String = Self.directory(beside: place.directory) + "/" + digest
        guard try store.size(of: name) != nil else { return false }
        let file: Descriptor = try HostFiles.open(path, O_WRONLY | O_CREAT | O_TRUNC)
        var (found, frames): (Digest, Int) = (Digest(), 0)
        var reader: PackReader = PackReader(path: store.path(of: name), keys: place.settings.keys) {
            if isStopped() { throw CancellationError() }
            found.update($0)
            try HostFiles.write($0, to: file.number, path: path)
            frames += 1
            // One sync at the end would hold up the disk for the store's log.
            if frames % 32 == 0 { try HostFiles.sync(path) }
        }
        try store.read(name, count: nil) { try reader.write($0) }
        try reader.finish()
        guard found.text == digest else {
            throw VolumeError("\(store.path(of: name)) has another digest")
        }
        try HostFiles.sync(path)
        return true
    }

    /// An unused file stays as long as a snapshot that may name it, and for the policy's `keepDeleted`.
    package func expire(keeping digests: Set<String>, isStopped: @escaping () -> Bool) throws {
        try Self.expire(
            directory, in: try Self.open(locations.own, isStopped),
            keeping: digests.union(imagePieces),
            goneBeforeSeconds: (VolumeService.nowMilliseconds
                - locations.own.settings.policy.keepDeletedMilliseconds) / 1_000)
    }

    static func expire(
        _ directory: String, in store: any BackupStore, keeping digests: Set<String>,
        goneBeforeSeconds: Int64
    ) throws {
        let files: [StoredFile] = try store.list(directory, after: nil)
        let unused: [String] = files.map(\.name).filter {
            $0.utf8.count == 64 && !digests.contains($0)
        }
        guard !unused.isEmpty else { return }
        let oldest: Int64 =
            try store.scheduledSnapshots().map { $0.milliseconds / 1_000 }.min() ?? 0
        for digest in unused {
            let name: String = directory + "/" + digest
            guard let mark = files.first(where: { $0.name == digest + goneSuffix }) else {
                try store.create(name + goneSuffix, replaces: true).finish()
                continue
            }
            if mark.writtenSeconds < min(oldest, goneBeforeSeconds) {
                let marks: [String] = files.map(\.name).filter { $0.hasPrefix(digest + ".") }
                try store.remove([name] + marks.map { directory + "/" + $0 })
            }
        }
    }
}
