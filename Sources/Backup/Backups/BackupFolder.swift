package import Environment
internal import Primitives
package import Storage

/// A folder of backups.
package struct BackupFolder {
    /// A file that begins as a backup does.
    package struct Entry: Sendable {
        /// Its name in the folder.
        package var name: String
        /// Its facts, or what is wrong with it.
        package var state: Result<SnapshotSummary, SnapshotError>
        /// When it was last written to, in seconds since 1970.
        package var writtenSeconds: Int64

        /// Whether all of it is as it was written.
        package var isGood: Bool {
            if case .success = state { true } else { false }
        }

        /// Whether it is of no use to anybody; one that a later version has made may be.
        package var isDamaged: Bool {
            if case .failure(.damaged) = state { true } else { false }
        }
    }

    /// What is to be kept; at least one of the two is given.
    package struct Retention: Sendable {
        /// How many good backups are kept at most; nil for any number.
        package var count: Int?
        /// How old a backup may become, in seconds; nil for any age.
        package var ageSecondsMax: Int64?

        /// Keeps as much.
        package init(count: Int?, ageSecondsMax: Int64?) {
            self.count = count
            self.ageSecondsMax = ageSecondsMax
        }
    }

    private let path: String
    private let disk: any Disk
    private let onFault: @Sendable (BackendError) -> Never
    /// When a file was last written to; nil for what is no file.
    private let writtenSeconds: (String) -> Int64?

    /// Looks at a folder.
    /// - Parameter writtenSeconds: when the file at a path was last written to, in seconds since
    ///   1970; nil for links, folders and other things that are no files.
    /// - Parameter onFault: told of a read of a verified backup that fails; must end the process.
    package init(
        _ path: String, disk: any Disk, onFault: @escaping @Sendable (BackendError) -> Never,
        writtenSeconds: @escaping (String) -> Int64?
    ) {
        self.path = path
        self.disk = disk
        self.onFault = onFault
        self.writtenSeconds = writtenSeconds
    }

    /// The backups in it, each verified, the newest first. Files that do not begin as backups do
    /// are others' and left out.
    /// - Throws: `DiskError`, also if a backup cannot be read.
    package func entries() throws -> [Entry] {
        var entries: [Entry] = []
        for name in try disk.list(path) where !name.hasSuffix(".part") {
            do {
                if let entry = try entry(name) { entries.append(entry) }
            } catch DiskError.notFound {
                // A server that makes backups here has just removed it.
                continue
            }
        }
        let bySecond = Dictionary(grouping: entries, by: \.writtenSeconds)
        return bySecond.sorted { $0.key > $1.key }.flatMap { byRevision($0.value) }
    }

    /// Backups of one second, as those of a folder that was copied are: the newest state first.
    private func byRevision(_ entries: [Entry]) -> [Entry] {
        guard entries.count > 1 else { return entries }
        let revisions = entries.map { entry in
            let file = path + "/" + entry.name
            // What cannot be read comes last.
            let image = try? BackupImage(path: file, disk: disk, ending: .any, onFault: onFault)
            return image?.revision ?? .zero
        }
        return zip(revisions, entries).sorted { ($0.0, $0.1.name) > ($1.0, $1.1.name) }.map(\.1)
    }

    /// A file of the folder; nil if it is no backup.
    private func entry(_ name: String) throws -> Entry? {
        let file = path + "/" + name
        guard let seconds = writtenSeconds(file),
            try SnapshotFile.isImage(path: file, disk: disk)
        else { return nil }
        let state: Result<SnapshotSummary, SnapshotError>
        do {
            state = .success(try SnapshotFile.verify(path: file, disk: disk, ending: .any))
        } catch let error as SnapshotError {
            state = .failure(error)
        }
        return Entry(name: name, state: state, writtenSeconds: seconds)
    }

    /// So far may the clock of the machine that made a backup be ahead of this one.
    private static let clockAheadSecondsMax: Int64 = 3_600

    /// Which backups are to go, the oldest last. The newest good one always stays, and of what is
    /// newer than it only damaged ones go, once they are too old. They never count as kept. Where
    /// none is good, the newest stays, whatever its state. What is of a later time was made while a
    /// clock was wrong, and counts as the oldest: else it would be the new ones that go.
    package static func surplus(
        _ newestFirst: [Entry], _ retention: Retention, nowSeconds: Int64
    ) -> [Entry] {
        let latest = nowSeconds + clockAheadSecondsMax
        let inOrder =
            newestFirst.filter { $0.writtenSeconds <= latest }
            + newestFirst.filter { $0.writtenSeconds > latest }
        // A damaged backup may be all that is left of the data.
        let lastHope = inOrder.contains { $0.isGood } ? nil : inOrder.first?.name
        var goodCount = 0
        return inOrder.filter { entry in
            if entry.isGood { goodCount += 1 }
            let isTooOld =
                retention.ageSecondsMax.map { nowSeconds - entry.writtenSeconds > $0 } ?? false
            if isTooOld, entry.isDamaged { return entry.name != lastHope }
            guard goodCount > 1 || (goodCount == 1 && !entry.isGood) else { return false }
            // A damaged one is of no use once there is a good one that is newer.
            let isTooMany = retention.count.map { goodCount > $0 || !entry.isGood } ?? false
            return isTooOld || isTooMany
        }
    }

    /// Removes a backup, unless somebody else was faster.
    package func remove(_ entry: Entry) throws(DiskError) {
        do {
            try disk.remove(path + "/" + entry.name)
        } catch .notFound {
            return
        }
    }

    /// Makes removals durable.
    package func sync() throws(DiskError) {
        try disk.syncDirectory(path)
    }
}
