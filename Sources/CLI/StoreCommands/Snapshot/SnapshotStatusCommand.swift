internal import ArgumentParser
internal import BackupArchive
internal import BackupPlan
internal import Encryption
internal import Storage

struct SnapshotStatusCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status", abstract: "Show a backup's hash, revision, size and objects.",
        discussion: "keelson snapshot status before.snapshot -w table")
    @Argument(help: "A snapshot, a backup directory or s3://BUCKET/PREFIX.") var file: String
    @OptionGroup var output: BackupOutputOptions
    @OptionGroup var moment: MomentOptions
    @OptionGroup var key: KeyOptions
    @OptionGroup var providers: ProviderOptions

    func run() throws {
        let (file, output, moment, key, providers) = (file, output, moment, key, providers)
        try runOnBackups {
            let format = try output.format()
            let image = try BackupOpener(keys: try key.keys())
                .image(file, at: try moment.target(), cluster: moment.cluster)
            for line in BackupStatus(image, try providers.keys()).lines(format) { print(line) }
        }
    }
}

/// What a backup holds, as `etcdutl snapshot status` says it, and the objects in it.
private struct BackupStatus {
    private let image: BackupImage
    private let counts: [(kind: String, count: Int)]
    private let hash: UInt32

    init(_ image: BackupImage, _ providers: ProviderKeys) {
        self.image = image
        counts = image.readableObjects(providers).counts()
        hash = image.historyHash()
    }

    func lines(_ format: OutputFormat) -> [String] {
        switch format {
        case .json: return [json]
        case .table:
            let names = ["HASH", "REVISION", "TOTAL KEYS", "TOTAL SIZE"]
            let kinds = counts.map { [$0.kind, "\($0.count)"] }
            return TextTable(names: names, rows: [cells]).lines
                + TextTable(names: ["KIND", "OBJECTS"], rows: kinds).lines
        case .simple, .fields:
            return [cells.joined(separator: ", ")] + counts.map { "\($0.kind) \($0.count)" }
        }
    }

    private var cells: [String] {
        [
            String(hash, radix: 16), "\(image.revision)", "\(image.keyCount)",
            sizeText(Int64(image.summary.sizeBytes)),
        ]
    }

    private var json: String {
        var objects = JSONFields()
        for (kind, count) in counts { objects.add(kind, count) }
        var fields = JSONFields()
        fields.addRaw("hash", "\(hash)")
        fields.addRaw("revision", "\(image.revision)")
        fields.addRaw("compactRevision", "\(image.compactRevision)")
        fields.addRaw("totalKey", "\(image.keyCount)")
        fields.addRaw("totalSize", "\(image.summary.sizeBytes)")
        fields.add("version", "keelson \(SnapshotFile.version)")
        fields.addRaw("objects", objects.text)
        return fields.text
    }
}

struct SnapshotDiffCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "diff", abstract: "Show which objects differ between two backups.",
        discussion: """
            Marks created objects with +, removed objects with -, and changed objects with ~ and \
            their changed fields. For a backup location, the newest state is used. --to selects \
            an earlier moment in the first location given. If that location is the only \
            argument, the moment is compared with the newest state. Exits with 1 if there is a \
            difference and with 2 on an error.

            keelson snapshot diff before.snapshot after.snapshot -n shop
            """)
    @Argument(help: "The older snapshot or location.") var old: String
    @Argument(help: "The newer snapshot or location.") var new: String?
    @Option(name: .shortAndLong, help: "Only objects of this namespace.") var namespace: String?
    @Flag(help: "Only the names of the objects.") var nameOnly = false
    @OptionGroup var moment: MomentOptions
    @OptionGroup var key: KeyOptions
    @OptionGroup var providers: ProviderOptions

    /// 1 would say that there are differences.
    private static let failureCode: Int32 = 2

    func validate() throws {
        guard new != nil || moment.toRevision != nil || moment.toTime != nil else {
            throw ValidationError("Missing expected argument '<new>'")
        }
    }

    func run() throws {
        let command = self
        try runOnBackups {
            do {
                try command.compare()
            } catch let failure as CommandFailure where failure.message.isEmpty {
                throw failure
            } catch {
                throw CommandFailure(
                    message: CommandFailure(any: error).message, exitCode: Self.failureCode)
            }
        }
    }

    private func compare() throws {
        var isEqual = true
        let opener = BackupOpener(keys: try key.keys(), faultCode: Self.failureCode)
        let (new, target) = (new ?? old, try moment.target())
        let (isOldLocation, isNewLocation) =
            (try BackupOpener.isLocation(old), try BackupOpener.isLocation(new))
        let movesOld = isOldLocation || !isNewLocation
        let images = (
            try opener.image(
                old, at: movesOld ? target : .newest, cluster: movesOld ? moment.cluster : nil),
            try opener.image(
                new, at: movesOld ? .newest : target, cluster: isNewLocation ? moment.cluster : nil)
        )
        let keys = try providers.keys()
        BackupDifference.all(from: images.0.readableObjects(keys), to: images.1.readableObjects(keys)) { difference in
            guard namespace == nil || difference.namespace == namespace else { return }
            isEqual = false
            switch difference.change {
            case .created: print("+ \(difference.name)")
            case .removed: print("- \(difference.name)")
            case .changed(let fields):
                print("~ \(difference.name)")
                if !nameOnly { for field in fields { print("    \(field)") } }
            }
        }
        if !isEqual { throw CommandFailure(message: "") }
    }
}
