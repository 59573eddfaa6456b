internal import Backups
internal import Primitives
internal import ResourceModel
internal import Restoring
internal import VolumeProtocol

/// Restores the data of claims from their own backups, for `volume restore` and for an undo.
final class VolumeDestination: RestoreDestination {
    /// The objects that go back together with the data.
    var objects: (any RestoreDestination)?
    var overwrites: Bool = true
    /// Whether only a backup of the very second will do.
    var isExact: Bool = false
    var isQuiet: Bool = false
    /// What the plan has chosen.
    private(set) var backups: [ObjectName: VolumeBackup] = [:]
    private let session: Session
    private let moments: [ObjectName: Int64?]
    private var requests: [JSON] = []

    /// - Parameter moments: by claim, in seconds since 1970; nil for its last backup.
    init(_ moments: [ObjectName: Int64?], _ session: Session) {
        (self.moments, self.session) = (moments, session)
    }

    var volumes: [JSON] { requests + (objects?.volumes ?? []) }

    func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws {
        var sources: [ObjectName: String] = [:]
        requests = []
        // The node's outcome is the read-back of a volume.
        for (name, moment) in moments where pass != .readBack {
            var body: JSON = ["overwrite": .bool(overwrites), "dryRun": .bool(pass != .write)]
            body["seconds"] = (backups[name]?.seconds ?? moment).map(JSON.integer)
            let accepted: JSON = try ClaimVolume(session, name).post("/restore", body)
            guard let backup = VolumeBackup(name: accepted["backup"].stringValue ?? ""),
                !isExact || backup.seconds == moment
            else {
                throw CommandFailure(
                    "the restore point's backup of \(name) has expired: see keelson volume list \(name.name), and keelson restore --to"
                )
            }
            backups[name] = backup
            sources[name] = "volume \(name.namespace ?? "")/\(name.name): from \(backup.summary)"
            requests.append([
                "namespace": .string(name.namespace ?? ""), "name": .string(name.name),
                "id": accepted["request"] ?? "", "overwrites": .bool(overwrites),
            ])
        }
        func annotate(_ given: RestoreRecord) {
            var record: RestoreRecord = given
            record.volume = sources.removeValue(forKey: record.name) ?? record.volume
            report(record)
        }
        try await objects?.run(pass, report: annotate)
        for name in sources.keys.sorted(by: { $0.key < $1.key }) {
            annotate(RestoreRecord(name, .same))
        }
    }

    func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?] {
        try await objects?.read(names) ?? [:]
    }

    func backUp(_ claim: ObjectName, isRestorePoint: Bool) throws -> String? {
        try session.backUp(claim, isRestorePoint: isRestorePoint, isQuiet: isQuiet)
    }
}
