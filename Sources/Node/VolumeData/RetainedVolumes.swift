internal import Glibc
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

        /// What servers and users call it.
        var title: String { reason == .deleted ? volume : name }
    }

    /// The list may have 256 KiB.
    private static let publishedMax: Int = 500

    private let volumes: String
    private let directory: String
    /// Has a file for each deleted volume that had data, with the `NAMESPACE/NAME` of its claim.
    private let claims: String
    private let folders: VolumeFolders = VolumeFolders()
    private var sizes: [String: Int64] = [:]

    package init(nodeDirectory: String) {
        volumes = nodeDirectory + "/volumes"
        directory = volumes + "/.kept"
        claims = nodeDirectory + "/kept-claims"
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

    /// What the server has last called stranded.
    private var protected: [String] {
        (HostFiles.text(claims + "/.stranded") ?? "").split(separator: "\n").map(String.init)
    }

    private var expendable: [Entry] {
        let stranded: [String] = protected
        return entries.filter { !stranded.contains($0.title) }
    }

    func has(_ title: String) -> Bool { entries.contains { $0.title == title && $0.reason != nil } }

    /// Neither time nor disk pressure removes these, also after a restart.
    /// One that is no longer stranded gets its full time again, since its new claim may be gone only for a moment.
    func protect(stranded: [String]) throws {
        for name in protected where !stranded.contains(name) {
            guard let claim = HostFiles.text("\(claims)/\(name)") else { continue }
            try HostFiles.replaceDurably("\(claims)/\(name)", with: Bytes(claim.utf8))
        }
        try record(stranded.joined(separator: "\n"), as: ".stranded")
    }

    /// To be called before the directory of a deleted claim is set aside.
    func note(claim: String, of volume: String) throws {
        if !HostFiles.names(in: "\(volumes)/\(volume)").isEmpty { try record(claim, as: volume) }
    }

    private func record(_ text: String, as name: String) throws {
        guard HostFiles.text("\(claims)/\(name)") ?? "" != text else { return }
        try HostFiles.makeFolder(claims)
        try HostFiles.replaceDurably("\(claims)/\(name)", with: Bytes(text.utf8))
    }

    /// Takes a volume's directory out of use. A symlink is removed, and a mount point refused.
    /// - Returns: its new name; nil if there was no directory.
    @discardableResult
    package func keep(_ volume: String, _ reason: Reason, nowSeconds: Int64) async throws -> String?
    {
        let path: String = "\(volumes)/\(volume)"
        var kept: String?
        if HostFiles.link(path) == nil, HostFiles.isFolder(path) {
            try await folders.checkNoMounts(in: path)
            try HostFiles.makeFolder(directory)
            let last: Int64 = entries.last { $0.volume == volume }?.seconds ?? 0
            let name: String = "\(volume)_\(max(nowSeconds, last + 1))_\(reason.rawValue)"
            try HostFiles.rename(path, to: "\(directory)/\(name)")
            try HostFiles.sync(directory, volumes)
            kept = name
        }
        // This also removes the volume's mark, without which a new volume of that name can start.
        try await folders.remove(path)
        return kept
    }

    /// Counts the directories of a deleted claim as replaced.
    /// - Returns: the new name of the last one.
    func reject(_ volume: String) throws -> String? {
        var name: String?
        for entry in entries where entry.volume == volume && entry.reason == .deleted {
            let replaced: String = "\(volume)_\(entry.seconds)_\(Reason.replaced.rawValue)"
            try HostFiles.rename("\(directory)/\(entry.name)", to: "\(directory)/\(replaced)")
            try HostFiles.sync(directory)
            try HostFiles.remove("\(claims)/\(volume)")
            name = replaced
        }
        return name
    }

    /// Makes a kept directory that of a volume.
    /// - Returns: when it was set aside; nil if none is kept.
    func bringBack(_ title: String, as volume: String) throws -> Int64? {
        guard let entry = entries.last(where: { $0.title == title && $0.reason != nil })
        else { return nil }
        try HostFiles.rename("\(directory)/\(entry.name)", to: "\(volumes)/\(volume)")
        try HostFiles.sync(directory, volumes)
        try HostFiles.remove("\(claims)/\(title)")
        return entry.seconds
    }

    /// Removes what was set aside at or before a moment.
    func expire(through seconds: Int64) async throws {
        for entry in expendable where entry.seconds <= seconds || entry.reason == nil {
            let noted: Int = HostFiles.status("\(claims)/\(entry.title)")?.st_mtim.tv_sec ?? 0
            if noted <= seconds { try await remove(entry) }
        }
    }

    /// Frees disk space.
    /// - Returns: false if nothing could be removed.
    package func removeOldest() async -> Bool {
        for entry in expendable where (try? await remove(entry)) != nil { return true }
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
        if !has(entry.title) { try HostFiles.remove("\(claims)/\(entry.title)") }
        try await folders.remove(path)
    }

    /// The latest directories. Where there are too many, stranded ones go before deleted ones, and those before replaced ones.
    func summary() async throws -> JSON {
        var summary: JSON = .emptyObject
        let others: [Entry] = expendable
        let names = Set(others.map(\.name))
        let ranked: [[Entry]] = [
            others.filter { $0.reason == .replaced }, others.filter { $0.reason == .deleted },
            entries.filter { !names.contains($0.name) },
        ]
        for entry in Array(ranked.joined()).suffix(Self.publishedMax) {
            let path: String = "\(directory)/\(entry.name)"
            if sizes[entry.name] == nil {
                sizes[entry.name] = await runBlocking { VolumeTree.usedBytes(path) }
            }
            summary[entry.title] =
                KeelsonV1.RetainedVolume(
                    time: Timestamp.text(seconds: entry.seconds), bytes: sizes[entry.name] ?? 0,
                    claim: HostFiles.text("\(claims)/\(entry.title)")
                ).json
        }
        return summary
    }
}
