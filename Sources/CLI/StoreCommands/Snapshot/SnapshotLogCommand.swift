internal import ArgumentParser
internal import BackupArchive
internal import BackupPlan
internal import HostSystem
internal import Kinds
internal import ModelKinds
internal import Primitives
internal import ResourceModel
internal import StoreModel

struct SnapshotLogCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "log", abstract: "List the changes in a continuous backup, oldest first.",
        discussion: """
            To undo a change, restore or apply the revision before it. A program that reads the \
            log can resume with --from-revision. If some changes since that revision are no \
            longer in the backup, the command reports the gap and exits with 3.

            keelson snapshot log s3://backups/prod -n shop --since 1h
            """)
    @Argument(help: "A backup directory or s3://BUCKET/PREFIX.") var location: String
    @Argument(help: "Only these objects, as KIND or KIND/NAME.") var objects: [String] = []
    @Option(name: .shortAndLong, help: "Only objects of this namespace.") var namespace: String?
    @Option(help: "Start at this time: RFC 3339, or an age such as 10m.") var since: String?
    @Option(help: "End at this time.") var until: String?
    @Option(help: "Start at this revision.") var fromRevision: Int64?
    @Flag(name: .shortAndLong, help: "Wait for further changes.") var follow: Bool = false
    @Option(name: .shortAndLong, help: "text, or json: one object a line.")
    var output: String = "text"
    @Flag(help: "With -o json, include values in base64. Secrets are not masked.")
    var values: Bool = false
    @Option(help: "ID of the cluster, if the location has backups of several.") var cluster: String?
    @OptionGroup var key: KeyOptions

    private static let goneCode: Int32 = 3

    func run() throws {
        let command: SnapshotLogCommand = self
        try runOnBackups { try await command.list() }
    }

    private func list() async throws {
        let filter: ChangeFilter = try filter()
        let keys: BackupKeys = try key.keys()
        let store: any BackupStore = try openBackupStore(location)
        let all: [Timeline] = try Timeline.all(in: store)
        guard !all.isEmpty else {
            throw CommandFailure(message: "no scheduled backups found in \(location)")
        }
        // The consumer has seen the revision before, which may be the newest.
        let timeline: Timeline = try Timeline.choose(
            from: all, cluster: cluster,
            target: fromRevision.map { .revision(Revision(max(1, $0 - 1))) } ?? .newest,
            location: location)
        var segments: [SegmentName] = timeline.segments
        var next: Revision =
            fromRevision.map { Revision($0) } ?? segments.first?.first
            ?? timeline.newestRevision.next
        if segments.isEmpty, fromRevision == nil {
            complain("Warning: \(location) has no segments; is --backup-continuous on?")
        } else if since != nil, filter.times.lowerBound < timeline.oldestMilliseconds {
            complain("Warning: the log starts at revision \(next); earlier changes are not kept")
        }
        if segments.isEmpty, next <= timeline.newestRevision {
            try reportGap(next, timeline.newestRevision, timeline)
        }
        while true {
            for segment in segments where segment.last >= next {
                let isWanted: Bool = segment.milliseconds >= filter.times.lowerBound
                if segment.first > next, isWanted {
                    try reportGap(next, segment.first.previous, timeline)
                }
                let changes: [RevisionChange] =
                    isWanted ? try store.changes(in: segment, keys: keys) : []
                let lines: [String] = changes.filter { $0.revision >= next }.flatMap { change in
                    change.events.filter { filter.wants($0, change) }.map { line($0, change) }
                }
                // Unbuffered, for a consumer at the other end of a pipe.
                try StandardStream.output.write(Bytes(lines.map { $0 + "\n" }.joined().utf8))
                next = segment.last.next
                if segment.milliseconds > filter.times.upperBound { return }
            }
            guard follow else { return }
            try await Task.sleep(for: .milliseconds(500))
            segments = try store.segments(of: timeline.cluster, from: next)
                .sorted { $0.first < $1.first }
        }
    }

    /// An error for a consumer that counts on every change, and a warning for a person.
    private func reportGap(_ first: Revision, _ last: Revision, _ timeline: Timeline) throws {
        let cause: String =
            last <= timeline.snapshots[0].revision
            ? "were removed by retention or precede the first backup"
            : "are missing from the archive"
        let message: String =
            "revisions \(first) to \(last) \(cause); the log continues at \(last.next)"
        guard fromRevision == nil else {
            throw CommandFailure(message: message, exitCode: Self.goneCode)
        }
        complain("Warning: \(message)")
    }

    private func filter() throws -> ChangeFilter {
        guard ["text", "json"].contains(output) else {
            throw CommandFailure.badFormat(
                "unsupported output format \"\(output)\": expected text or json")
        }
        guard !values || output == "json" else {
            throw CommandFailure.badArguments("--values needs -o json")
        }
        guard fromRevision ?? 1 >= 1 else {
            throw CommandFailure.badArguments("--from-revision must be 1 or more")
        }
        let start: Int64 = try since.map { try pastTime($0, flag: "--since") } ?? .min
        let end: Int64 = try until.map { try pastTime($0, flag: "--until") } ?? .max
        guard start <= end else { throw CommandFailure.badArguments("--until is before --since") }
        let named: [(kind: String, name: String?)] = try objects.map { text in
            let parts: [Substring] = text.split(separator: "/", omittingEmptySubsequences: false)
            guard parts.count <= 2, !parts.contains("") else {
                throw CommandFailure.badArguments("\"\(text)\" is not KIND or KIND/NAME")
            }
            let kind: String = parts[0].lowercased()
            return (builtInResource(kind) ?? kind, parts.count == 2 ? String(parts[1]) : nil)
        }
        return ChangeFilter(times: start...end, namespace: namespace, objects: named)
    }

    private func line(_ event: Event, _ change: RevisionChange) -> String {
        let action: String = event.kind == .delete ? "delete" : event.isCreate ? "create" : "update"
        let time: String = ArchiveTime.text(change.milliseconds)
        let name: ObjectName? = ObjectName(key: event.keyValue.key)
        let key: String = String(decoding: event.keyValue.key, as: UTF8.self)
        guard output == "json" else {
            let subject: String = name?.description ?? "key \(key)"
            let isPlain: Bool = !subject.unicodeScalars.contains {
                $0.properties.generalCategory == .control
            }
            return "\(time) \(change.revision) \(action) "
                + (isPlain ? subject : subject.debugDescription)
        }
        var fields: JSONFields = JSONFields()
        fields.add("revision", change.revision.rawValue)
        fields.add("time", time)
        fields.add("action", action)
        fields.add("key", key)
        if Bytes(key.utf8) != event.keyValue.key {
            fields.add("keyBase64", Base64.encode(event.keyValue.key))
        }
        fields.add("resource", name?.kind ?? "")
        fields.add("namespace", name?.namespace ?? "")
        fields.add("name", name?.name ?? "")
        if values { fields.add("value", Base64.encode(event.keyValue.value)) }
        return fields.text
    }
}

private struct ChangeFilter {
    let times: ClosedRange<Int64>
    let namespace: String?
    let objects: [(kind: String, name: String?)]

    func wants(_ event: Event, _ change: RevisionChange) -> Bool {
        guard times.contains(change.milliseconds) else { return false }
        guard namespace != nil || !objects.isEmpty else { return true }
        guard let object = ObjectName(key: event.keyValue.key) else { return false }
        let home: String? = object.kind == "namespaces" ? object.name : object.namespace
        guard namespace == nil || home == namespace else { return false }
        return objects.isEmpty
            || objects.contains {
                object.isOfKind($0.kind) && ($0.name ?? object.name) == object.name
            }
    }
}

/// The plural of a built-in kind, however kubectl lets it be named, with its group if one is given.
func builtInResource(_ text: String) -> String? {
    let name: String = String(text.prefix { $0 != "." })
    let group: Substring = text.dropFirst(name.count)
    return BuiltInKinds.served.first {
        ($0.resource == name || $0.singular == name || $0.shortNames.contains(name))
            && (group.isEmpty || group == "." + $0.group)
    }.map { $0.resource + group }
}
