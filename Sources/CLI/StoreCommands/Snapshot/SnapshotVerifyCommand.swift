package import ArgumentParser
internal import BackupArchive
internal import BackupCatalog
internal import BackupRecorder
internal import BackupVolumes
internal import HostSystem
internal import Messages
internal import Primitives
internal import Storage

package struct SnapshotVerifyCommand: ParsableCommand {
    package static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "verify", abstract: "Verify snapshot files.",
        discussion: """
            Exits with 1 if a file is damaged. For a directory or a bucket, see keelson backup verify.

            keelson snapshot verify before.snapshot
            """)
    @Argument(help: "Snapshot files.") var files: [String]
    /// For `backup verify`: the clusters that the chosen one was restored from.
    @Option(help: .private) var ancestor: [String] = []
    @Flag(help: .private) var readOnly: Bool = false
    @OptionGroup var location: LocationOptions

    package init() {}

    package func run() throws {
        let command: SnapshotVerifyCommand = self
        try runOnBackups {
            var check: Check = Check(
                opener: BackupOpener(keys: try command.location.key.keys()),
                options: command.location, ancestors: command.ancestor,
                marksDamage: !command.readOnly)
            for file in command.files { check.verify(file) }
            if check.hasFailed { throw CommandFailure(message: "") }
        }
    }
}

private struct Check {
    let opener: BackupOpener
    let options: LocationOptions
    let ancestors: [String]
    let marksDamage: Bool
    var hasFailed: Bool = false

    private func wants(_ file: String) -> Bool {
        options.wants(file) || SnapshotName(file).map { ancestors.contains($0.cluster) } == true
    }

    mutating func verify(_ text: String) {
        do {
            if try BackupOpener.isLocation(text) {
                try verify(location: text)
            } else {
                try verify(snapshot: text, cluster: options.cluster)
            }
        } catch {
            fail(CommandFailure(any: error).message)
        }
    }

    @discardableResult
    private func verify(snapshot path: String, cluster: String? = nil) throws -> BackupImage {
        let image: BackupImage = try opener.image(path, cluster: cluster)
        // It may be an image from a data directory, or a backup that was cut there.
        let ending: String =
            image.summary.hasSum
            ? "" : ", without a trailing checksum: restore needs --skip-hash-check"
        print(
            "\(path): good (\(sizeText(Int64(image.summary.sizeBytes))), "
                + "\(counted(image.summary.chunkCount, "chunk")), "
                + "revision \(image.revision), \(image.keyCount) keys)\(ending)")
        return image
    }

    private mutating func verify(location: String) throws {
        let store: any BackupStore = try openLocation(location)
        // Before the segments are listed, since the archive may grow meanwhile.
        var ends: [String: Revision] = [:]
        for cluster in Set(try store.scheduledSnapshots().map(\.cluster)) {
            ends[cluster] = try store.archiveEnd(of: cluster)
        }
        let timelines: [Timeline] =
            try Timeline.all(in: store).filter { ancestors.contains($0.cluster) }
            + options.timelines(in: store)
        let names: [String] = try store.list("", after: nil).map(\.name).filter(wants)
            .filter { name in
                try SnapshotName(name) != nil || PackHeader.isSnapshot(try store.start(of: name))
            }
        guard !names.isEmpty else { return fail("no backups found in \(location)") }
        let catalog = try CatalogCheck(store, keys: opener.keys)
        for problem in try catalog.problems(where: { wants($0.text) }) { fail(problem) }
        for timeline in timelines {
            let last: Revision = timeline.segments.map(\.last).max() ?? timeline.newestRevision
            guard let end = ends[timeline.cluster], end > last else { continue }
            fail(
                "\(store.path(of: SegmentName.directory(timeline.cluster))): the segments for revisions "
                    + "\(last.next) to \(end) are missing")
        }
        var bad: Set<String> = []
        var contents: [BackupContents] = []
        // A release that stores its records twice also notes the end of its segments.
        var notedAfter: [String: Revision] = [:]
        for name in names {
            do {
                let image: BackupImage = try verify(snapshot: store.path(of: name))
                // Retention keeps no volume backups for a snapshot that was saved by hand.
                guard let snapshot = SnapshotName(name) else { continue }
                let title: String? = catalog.name(of: snapshot)
                // Nothing amends the records of an ancestor, so a later backup makes up for a loss there.
                guard let record = try BackupRecords(store, keys: opener.keys).record(of: snapshot),
                    title != nil || !ancestors.contains(snapshot.cluster)
                else {
                    contents.append(
                        BackupContents(image, name: title, seconds: snapshot.milliseconds / 1_000))
                    continue
                }
                contents.append(BackupContents(record, name: title))
                if record.hasCopy {
                    notedAfter.merge([snapshot.cluster: snapshot.revision], uniquingKeysWith: min)
                }
                for warning in record.assumingGroups(of: image).warnings() {
                    complain(
                        "Warning: the backup \(title ?? "of " + record.time) "
                            + PlainText.line(warning))
                }
                for gap in record.gaps {
                    complain(
                        "Warning: the backup \(title ?? "of " + record.time) is partial: "
                            + PlainText.line(gap))
                }
            } catch {
                bad.insert(name)
                fail(CommandFailure(any: error).message)
            }
        }
        for timeline in timelines where !timeline.segments.isEmpty {
            let segments: [SegmentName] = try goodSegments(of: timeline, store)
            if let start = notedAfter[timeline.cluster], ends[timeline.cluster] == nil,
                timeline.segments.contains(where: { $0.first > start }),
                try store.archiveEnd(of: timeline.cluster) == nil
            {
                fail(
                    "\(store.path(of: "ends/" + timeline.cluster)) is missing or damaged, so the loss of the last segments would not show. "
                        + "A running cluster writes it again with its next segment")
            }
            let snapshots: [SnapshotName] = timeline.snapshots.filter { !bad.contains($0.text) }
            guard !snapshots.isEmpty else { continue }
            for window in Timeline(snapshots: snapshots, segments: segments).windows {
                print(window.line(of: timeline))
            }
            guard !hasFailed, !ancestors.contains(timeline.cluster) else { continue }
            contents.append(
                BackupContents(
                    try opener.image(location, cluster: timeline.cluster), name: nil, seconds: nil))
        }
        for file in try StatusFiles.all(in: store) {
            do {
                _ = try file.newest(in: store, keys: opener.keys)
            } catch let error as SnapshotError {
                fail("\(error)")
            }
        }
        let volumes: VolumeCheck.Result = try VolumeCheck(
            location: location, keys: opener.keys, marksDamage: marksDamage
        )
        .all(expecting: contents)
        for warning in volumes.warnings { complain("Warning: \(warning)") }
        for problem in volumes.problems { fail(problem) }
        if volumes.fileCount > 0, volumes.problems.isEmpty {
            print("\(store.path(of: "volumes")): \(counted(volumes.fileCount, "file")) good")
        }
        if !volumes.uploads.isEmpty, volumes.problems.isEmpty {
            print("\(store.path(of: "uploads")): \(counted(volumes.uploads.count, "file")) good")
        }
    }

    private mutating func goodSegments(
        of timeline: Timeline, _ store: any BackupStore
    ) throws -> [SegmentName] {
        let directory: String = SegmentName.directory(timeline.cluster)
        for file in try store.list(directory, after: nil)
        where SegmentName(file.name, cluster: timeline.cluster) == nil {
            complain("Warning: \(store.path(of: directory))/\(file.name) is not named as a segment")
        }
        var reached: Revision?
        var good: [SegmentName] = []
        let progress: ProgressLine = ProgressLine("segments", countsBytes: false)
        defer { progress.end() }
        for (index, segment) in timeline.segments.enumerated() {
            progress.show((index, timeline.segments.count))
            // Before the first segment, the newest snapshot that retention kept for it.
            let before: Revision? =
                reached ?? timeline.snapshots.last { $0.revision < segment.first }?.revision
            if let before, segment.first > before.next {
                fail(
                    "\(store.path(of: directory)): the segments for revisions \(before.next) to "
                        + "\(segment.first.previous) are missing")
            } else if let reached, segment.first <= reached {
                complain(
                    "Warning: \(store.path(of: segment.text)) repeats revisions \(segment.first) "
                        + "to \(min(reached, segment.last))")
            }
            reached = max(reached ?? .zero, segment.last)
            do {
                _ = try store.changes(in: segment, keys: opener.keys)
                good.append(segment)
            } catch let error as SnapshotError {
                fail("\(error)")
            }
        }
        print("\(store.path(of: directory)): \(good.count) of \(timeline.segments.count) good")
        return good
    }

    private mutating func fail(_ message: String) {
        complain(error: message)
        hasFailed = true
    }
}
