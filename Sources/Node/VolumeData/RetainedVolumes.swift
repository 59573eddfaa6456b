internal import HostSystem
internal import Messages
internal import Primitives
internal import ResourceModel
internal import Runtimes
internal import VolumeProtocol

/// The directories of deleted claims, and data that a restore has replaced. They are in
/// `volumes/.kept`, so that setting one aside is a rename even where volumes have their own disk.
package actor RetainedVolumes {
    package enum Reason: String, Sendable {
        /// Comes back with its claim.
        case deleted
        /// By a restore, or by the copy on another node. Only an administrator brings it back.
        case replaced
    }

    /// A directory `VOLUME_SECONDS_REASON`; the name of a volume has no underscore.
    private struct Entry {
        let name: String
        let volume: String
        let seconds: Int64
        let reason: Reason?
    }

    /// The list may have 256 KiB.
    private static let publishedMax: Int = 500

    private let volumes: String
    private let directory: String
    private let folders: VolumeFolders = VolumeFolders()
    private var sizes: [String: Int64] = [:]

    package init(nodeDirectory: String) {
        volumes = nodeDirectory + "/volumes"
        directory = volumes + "/.kept"
    }

    /// The oldest first.
    private var entries: [Entry] {
        HostFiles.names(in: directory).compactMap { name in
            let parts: [Substring] = name.split(separator: "_")
            guard parts.count == 3, let seconds = Int64(parts[1]) else { return nil }
            return Entry(
                name: name, volume: String(parts[0]), seconds: seconds,
                reason: Reason(rawValue: String(parts[2])))
        }.sorted { $0.seconds < $1.seconds }
    }

    var isEmpty: Bool { entries.isEmpty }

    /// Takes a volume's directory out of use. A symlink is removed, and a mount point refused.
    package func keep(_ volume: String, _ reason: Reason, nowSeconds: Int64) async throws {
        let path: String = "\(volumes)/\(volume)"
        if HostFiles.link(path) == nil, HostFiles.isFolder(path) {
            try await folders.checkNoMounts(in: path)
            try HostFiles.makeFolder(directory)
            let last: Int64 = entries.last { $0.volume == volume }?.seconds ?? 0
            let name: String = "\(volume)_\(max(nowSeconds, last + 1))_\(reason.rawValue)"
            try HostFiles.rename(path, to: "\(directory)/\(name)")
            try HostFiles.sync(directory, volumes)
        }
        try await folders.remove(path)
    }

    /// Puts the directory of a deleted claim back.
    /// - Returns: when it was deleted; nil if none is kept.
    func bringBack(_ volume: String) throws -> Int64? {
        guard let entry = entries.last(where: { $0.volume == volume && $0.reason == .deleted })
        else { return nil }
        try HostFiles.rename("\(directory)/\(entry.name)", to: "\(volumes)/\(volume)")
        try HostFiles.sync(directory, volumes)
        return entry.seconds
    }

    /// Removes what was set aside at or before a moment.
    func expire(through seconds: Int64) async throws {
        for entry in entries where entry.seconds <= seconds || entry.reason == nil {
            try await remove(entry)
        }
    }

    /// Frees disk space.
    /// - Returns: false if nothing could be removed.
    package func removeOldest() async -> Bool {
        for entry in entries where (try? await remove(entry)) != nil { return true }
        return false
    }

    /// The rename comes first: a directory that is half removed must never come back.
    private func remove(_ entry: Entry) async throws {
        let from: String = "\(directory)/\(entry.name)"
        let path: String = "\(directory)/\(entry.volume)_\(entry.seconds)_removing"
        guard HostFiles.isFolder(from) else { return }
        try HostFiles.rename(from, to: path)
        try HostFiles.sync(directory)
        sizes[entry.name] = nil
        try await folders.remove(path)
    }

    /// The `time` and `bytes` of the latest deleted volumes.
    func summary() async throws -> JSON {
        var summary: JSON = .emptyObject
        for entry in entries.filter({ $0.reason == .deleted }).suffix(Self.publishedMax) {
            let path: String = "\(directory)/\(entry.name)"
            if sizes[entry.name] == nil {
                sizes[entry.name] = await runBlocking { VolumeTree.usedBytes(path) }
            }
            summary[entry.volume] =
                KeelsonV1.RetainedVolume(
                    time: Timestamp.text(seconds: entry.seconds), bytes: sizes[entry.name] ?? 0
                ).json
        }
        return summary
    }
}
