internal import Glibc
internal import HostSystem
internal import Runtimes
internal import VolumeProtocol

/// Replaces the content of a mounted volume, whose root cannot be renamed. Every synchronous call blocks.
struct RestoreInPlace: Sendable {
    private static let stagingName: String = ".keelson-restore"
    /// Exists from the first removal to the last rename: what is beside it is neither old nor new.
    private static let installingName: String = ".keelson-install"
    static let kept: [String] = ["lost+found", stagingName, installingName]

    let root: String

    var staging: String { "\(root)/\(Self.stagingName)" }
    private var installing: String { "\(root)/\(Self.installingName)" }

    var isPartial: Bool { HostFiles.status(installing) != nil }

    func hasData() throws -> Bool {
        _ = try HostFiles.open(root, O_RDONLY | O_DIRECTORY)
        let names: [String] = HostFiles.names(in: root)
        return !names.contains(Self.installingName) && names.contains { !Self.kept.contains($0) }
    }

    /// A checksum of the change times since a moment, outside the download; zero if no file has changed.
    func changes(sinceNanoseconds since: Int64 = 0) throws -> Int64 {
        try VolumeFiles.changes(root, since: since) &- VolumeFiles.changes(staging, since: since)
    }

    func room(for backup: VolumeBackup) async throws -> VolumeObservation.Room {
        let needed: Int64 = try await Restic.writesHoles(backup) ? backup.dataBytes : backup.bytes
        return await runBlocking {
            // The margin is for directories and partly used blocks.
            guard let free = VolumeFiles.space(at: root)?.available, free - needed / 20 < needed,
                free + VolumeTree.usedBytes(staging) - needed / 20 < needed
            else { return .beside }
            return free + VolumeTree.usedBytes(root) < needed ? .insufficient : .inPlace
        }
    }

    /// Runs a download into an empty `staging`, and removes that if the download fails.
    func staged<Value>(_ download: () async throws -> Value) async throws -> Value {
        try await runBlocking { try VolumeFiles.remove(staging) }
        do {
            return try await download()
        } catch {
            // What is left is removed at the next attempt.
            try? await runBlocking { try VolumeFiles.remove(staging) }
            throw error
        }
    }

    /// Deletes the files, and leaves the volume marked as partial.
    func clear() throws {
        if !isPartial { try HostFiles.makeFolder(installing) }
        try HostFiles.sync(root)
        let top: Descriptor = try HostFiles.open(root, O_RDONLY | O_DIRECTORY)
        for entry in try DirectoryEntry.all(in: top, at: root) where !Self.kept.contains(entry.text)
        {
            var name: String = entry.text
            // No path can spell a name that is not UTF-8.
            if name.unicodeScalars.contains("\u{FFFD}") {
                name = ".\(UInt64.random(in: 0...(.max)))"
                try entry.move(into: top, as: name, path: "\(root)/\(entry.text)")
            }
            try VolumeFiles.remove("\(root)/\(name)")
        }
    }

    /// - Parameter restored: the directory in `staging`.
    func install(_ restored: String) throws {
        try clear()
        let top: Descriptor = try HostFiles.open(root, O_RDONLY | O_DIRECTORY)
        let source: Descriptor = try HostFiles.open(restored, O_RDONLY | O_DIRECTORY)
        for entry in try DirectoryEntry.all(in: source, at: restored)
        where !Self.kept.contains(entry.text) {
            try VolumeFiles.move(entry, into: top)
        }
        try VolumeFiles.copyOwnerAndMode(from: restored, to: root)
        try HostFiles.syncFileSystem(of: root)
        try VolumeFiles.remove(staging)
        try VolumeFiles.remove(installing)
        try HostFiles.sync(root)
    }
}
