internal import BackupArchive
internal import Environment
internal import Primitives
package import ResourceModel

/// A time in which changes were not seen as they happened. Times are milliseconds since 1970.
package struct RecordingGap: Sendable, Equatable {
    static let resourcesMax: Int = 20

    package var from: Int64
    /// Nil while it lasts.
    package var to: Int64?
    /// Empty for all, or for more than `resourcesMax`.
    package var resources: [String] = []

    package var text: String {
        (resources.isEmpty ? "all resources" : resources.joined(separator: ", "))
            + " from \(ArchiveTime.text(from)) " + (to.map { "to " + ArchiveTime.text($0) } ?? "on")
    }

    mutating func absorb(_ other: RecordingGap) {
        let all: [String] = Set(resources + other.resources).sorted()
        resources =
            resources.isEmpty || other.resources.isEmpty || all.count > Self.resourcesMax ? [] : all
        from = min(from, other.from)
        to = to.flatMap { own in other.to.map { max(own, $0) } }
    }
}

extension [RecordingGap] {
    /// The last five gaps that have lasted a minute or still last, and one line for all others.
    package var lines: [String] {
        let shown: [RecordingGap] = filter { gap in gap.to.map { $0 - gap.from >= 60_000 } ?? true }
            .suffix(5)
        let others: [RecordingGap] = filter { !shown.contains($0) }
        let total: Int64 = others.reduce(0) { $0 + ($1.to ?? $1.from) - $1.from }
        return shown.map { "Gap: " + $0.text }
            + others.suffix(1).map {
                "Gap: \($0.text)"
                    + (others.count == 1
                        ? ""
                        : ", and \(others.count - 1) earlier; together \(HumanDuration.text(seconds: total / 1_000))")
            }
    }
}

/// What a recorder says of itself in its location (docs/internals/formats/recording.md).
package struct RecordingStatus: Sendable, Equatable {
    package static let directory: String = "recordings"
    static let intervalMilliseconds: Int64 = 5_000
    /// A recorder that has been silent for so long has ended.
    static let silenceMilliseconds: Int64 = 20_000
    /// A running recorder hears a quiet watch within this time, or opens a gap.
    private static let quietMilliseconds: Int64 = 65_000

    /// Reasons in `unreadable` that limit a recording, and are no fault.
    static let notPermitted: String = "not permitted to this user"
    static let notWatchable: String = "the server cannot watch it"

    /// In the names of its snapshots and segments.
    package var cluster: String
    /// The API server, or etcd's endpoints.
    package var source: String = ""
    package var writtenMilliseconds: Int64 = 0
    /// Until then every watch has been heard, and the archive has all that it said.
    package var completeMilliseconds: Int64?
    package var snapshotMilliseconds: Int64?
    package var isStopped: Bool = false
    package var isContinuous: Bool = true
    package var backsUpVolumes: Bool = false
    /// By resource, why it cannot be read.
    package var unreadable: [String: String] = [:]
    package var failures: [String] = []
    package var gaps: [RecordingGap] = []

    init(cluster: String) { self.cluster = cluster }

    private init(_ json: JSON) {
        func texts(_ list: JSON?) -> [String] { (list.arrayValue ?? []).compactMap(\.stringValue) }
        func time(_ value: JSON?) -> Int64? { value.stringValue.flatMap(ArchiveTime.milliseconds) }
        (cluster, source) = (json["cluster"].stringValue ?? "", json["source"].stringValue ?? "")
        writtenMilliseconds = time(json["writtenTime"]) ?? 0
        (completeMilliseconds, snapshotMilliseconds) = (
            time(json["completeTime"]), time(json["snapshotTime"])
        )
        (isStopped, isContinuous) = (json["isStopped"] == true, json["isContinuous"] == true)
        for member in json["unreadable"].objectValue?.members ?? [] {
            unreadable[member.name] = member.value.stringValue
        }
        backsUpVolumes = json["backsUpVolumes"] == true
        failures = texts(json["failures"])
        gaps = (json["gaps"].arrayValue ?? []).map {
            RecordingGap(
                from: time($0["from"]) ?? 0, to: time($0["to"]), resources: texts($0["resources"]))
        }
    }

    package var json: JSON {
        func time(_ milliseconds: Int64?) -> JSON? {
            milliseconds.map { .string(ArchiveTime.text($0)) }
        }
        var json: JSON = [
            "version": 1, "cluster": .string(cluster), "source": .string(source),
            "isStopped": .bool(isStopped), "isContinuous": .bool(isContinuous),
            "unreadable": .emptyObject, "failures": .array(failures.map(JSON.string)),
        ]
        if backsUpVolumes { json["backsUpVolumes"] = true }
        json["writtenTime"] = time(writtenMilliseconds)
        json["completeTime"] = time(completeMilliseconds)
        json["snapshotTime"] = time(snapshotMilliseconds)
        for (resource, reason) in unreadable.sorted(by: <) {
            json["unreadable"][resource] = .string(reason)
        }
        json["gaps"] = .array(
            gaps.map { gap in
                var item: JSON = ["resources": .array(gap.resources.map(JSON.string))]
                (item["from"], item["to"]) = (time(gap.from), time(gap.to))
                return item
            })
        return json
    }

    package func isRunning(now: Int64) -> Bool {
        !isStopped && now - writtenMilliseconds < Self.silenceMilliseconds
    }

    /// The resources that should be recorded and are not.
    var faults: [String: String] {
        unreadable.filter { ![Self.notPermitted, Self.notWatchable].contains($0.value) }
    }

    /// One line for each reason.
    package var unreadableLines: [String] { Self.lines(faults).map { "cannot read " + $0 } }

    package var omissionLines: [String] {
        let faults: [String: String] = faults
        return Self.lines(unreadable.filter { faults[$0.key] == nil }).map { "Not recorded: " + $0 }
    }

    private static func lines(_ reasons: [String: String]) -> [String] {
        Dictionary(grouping: reasons.keys) { reasons[$0] ?? "" }
            .map { "\($0.value.sorted().joined(separator: ", ")): \($0.key)" }.sorted()
    }

    /// Whether a timeline is one of this recorder's.
    package func covers(_ timeline: String) -> Bool {
        SnapshotName.origin(of: timeline) == SnapshotName.origin(of: cluster)
    }

    package func problems(now: Int64) -> [String] {
        let end: String = ArchiveTime.text(completeMilliseconds ?? writtenMilliseconds)
        return
            (isContinuous && !isRunning(now: now)
            ? ["no recorder has run since \(end): start keelson backup run"] : [])
            + failures + unreadableLines
    }

    /// Why the recorded state may not be the cluster's at a moment.
    package func doubts(at moment: Int64, now: Int64) -> [String] {
        var found: [String] = gaps.filter { $0.from <= moment && moment <= $0.to ?? .max }.map {
            "the recording has a gap, in which it may show an earlier state: " + $0.text
        }
        let slack: Int64 = isRunning(now: now) ? Self.quietMilliseconds : 0
        if let end = completeMilliseconds, moment > end + slack {
            found.append("the recording has a gap: it ends at \(ArchiveTime.text(end))")
        }
        return found
    }

    // MARK: In the location

    /// Nil if there is no such file.
    init?(_ name: String, in store: any BackupStore, keys: BackupKeys) throws {
        var content: Bytes = []
        var reader: PackReader = PackReader(path: store.path(of: name), keys: keys) {
            content += $0
        }
        do {
            try store.read(name, count: nil) { try reader.write($0) }
        } catch DiskError.notFound {
            return nil
        } catch {
            throw error
        }
        try reader.finish()
        let json: JSON = try JSON(parsing: content)
        guard json["version"] == 1 else {
            throw ArchiveError.failed("\(store.path(of: name)) needs a newer Keelson")
        }
        self.init(json)
    }

    func save(as name: String, in store: any BackupStore, keys: BackupKeys) throws {
        let sink: any BackupSink = try store.create(name, replaces: true)
        defer { sink.abort() }
        var writer: PackWriter = PackWriter(keys: keys, compresses: true) { try sink.write($0) }
        try writer.write(json.encoded)
        try writer.finish()
        try sink.finish()
    }
}
