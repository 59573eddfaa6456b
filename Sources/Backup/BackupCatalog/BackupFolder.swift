package import BackupArchive
package import Environment
internal import Primitives
internal import ResourceModel
package import Storage

/// The snapshots in a directory or under a bucket prefix.
package struct BackupFolder {
    /// A file that begins as a backup does.
    package struct Entry: Sendable {
        /// Its name in the folder.
        package var name: String
        /// Its stored size, or what is wrong with it.
        package var state: Result<Int, SnapshotError>
        /// When it was last written to, in seconds since 1970.
        package var writtenSeconds: Int64

        package init(name: String, state: Result<Int, SnapshotError>, writtenSeconds: Int64) {
            self.name = name
            self.state = state
            self.writtenSeconds = writtenSeconds
        }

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
        /// How many days, weeks and months keep their last snapshot besides.
        package var daily = 0
        package var weekly = 0
        package var monthly = 0

        /// Keeps as much.
        package init(count: Int?, ageSecondsMax: Int64?) {
            self.count = count
            self.ageSecondsMax = ageSecondsMax
        }
    }

    private let store: any BackupStore
    private let onFault: @Sendable (BackendError) -> Never

    /// - Parameter onFault: told of a read of a verified backup that fails; must end the process.
    package init(_ store: any BackupStore, onFault: @escaping @Sendable (BackendError) -> Never) {
        self.store = store
        self.onFault = onFault
    }

    /// The snapshots, each verified, the newest first. Other files are left out.
    /// - Throws: `DiskError` or `ArchiveError`, also if a snapshot cannot be read.
    package func entries(where isWanted: (StoredFile) -> Bool = { _ in true }) throws -> [Entry] {
        var entries: [Entry] = []
        for var file in try store.list("", after: nil) {
            file.writtenSeconds = Self.takenSeconds(file)
            guard isWanted(file) else { continue }
            do {
                if let entry = try entry(file) { entries.append(entry) }
            } catch DiskError.notFound {
                // A server that makes backups here has just removed it.
                continue
            } catch {
                throw error
            }
        }
        let bySecond = Dictionary(grouping: entries, by: \.writtenSeconds)
        return bySecond.sorted { $0.key > $1.key }.flatMap { byRevision($0.value) }
    }

    /// A copy was written later than its snapshot was taken, which the name may tell.
    private static func takenSeconds(_ file: StoredFile) -> Int64 {
        if let name = SnapshotName(file.name) { return name.milliseconds / 1_000 }
        let name = #/(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\dZ)\.snapshot$/#
        guard let parts = file.name.firstMatch(of: name)?.output,
            let named = Timestamp.seconds("\(parts.1):\(parts.2):\(parts.3)")
        else { return file.writtenSeconds }
        return min(named, file.writtenSeconds)
    }

    /// Backups of one second, as those of a folder that was copied are: the newest state first.
    private func byRevision(_ entries: [Entry]) -> [Entry] {
        guard entries.count > 1 else { return entries }
        let revisions: [Revision] = entries.map { entry in
            if let name = SnapshotName(entry.name) { return name.revision }
            // What cannot be read comes last.
            guard let local = try? store.fetch(entry.name, keys: BackupKeys()),
                let image = try? BackupImage(
                    path: local.path, disk: local.disk, ending: .any, onFault: onFault)
            else { return .zero }
            return image.revision
        }
        return zip(revisions, entries).sorted { ($0.0, $0.1.name) > ($1.0, $1.1.name) }.map(\.1)
    }

    /// Nil if the file is no backup.
    private func entry(_ file: StoredFile) throws -> Entry? {
        var state: Result<Int, SnapshotError> = .failure(
            .damaged(path: store.path(of: file.name), offset: 0, reason: "not a snapshot"))
        do {
            if let size = try store.check(file.name) {
                state = .success(size)
            } else if SnapshotName(file.name) == nil {
                return nil
            }
        } catch let error as SnapshotError {
            state = .failure(error)
        }
        return Entry(name: file.name, state: state, writtenSeconds: file.writtenSeconds)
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
}
