internal import CommandSupport
internal import Diagnosis
internal import HostSystem
internal import ResourceModel

/// `keelson status -o json`: what only this command knows. `keelson get` has the objects.
enum StatusDocument {
    /// - Throws: after printing, if there is a problem.
    static func print(_ status: ClusterStatus) throws {
        let servers: ServerReports = status.servers
        let store: StoreOverview = status.store
        let backups: BackupOverview = status.backups
        let problems: [String] = status.problems + status.findings.map(\.headline)
        func object(_ names: [String], _ row: [String]) -> JSON {
            zip(names, row).reduce(into: .emptyObject) { $0[$1.0] = .string($1.1) }
        }
        let leader: Int64? = store.rows.first { $0[1] == "leader" }
            .flatMap { servers.appliedIndexes[$0[0]] }
        let members: [JSON] = store.rows.map { row in
            var member: JSON = object(["name", "role", "address", "size", "term"], row)
            if let applied = row[1] == "leader" ? leader ?? 0 : servers.appliedIndexes[row[0]] {
                // Members are asked one after the other, so a follower can seem to be ahead.
                member["lagEntries"] = .integer(max(0, (leader ?? 0) - applied))
            }
            return member
        }
        var document: JSON = [
            "problems": .array(problems.map(JSON.string)),
            "warnings": .array(servers.warnings.sorted().map(JSON.string)),
            "members": .array(members),
            "backups": .array(
                backups.rows.map {
                    object(["member", "mode", "location", "lastSnapshot", "revision"], $0)
                }),
        ]
        document["findings"] = .array(status.findings.map(\.json))
        if let notes = status.diagnosis?.report.notes, !notes.isEmpty {
            document["notes"] = .array(notes.map(\.json))
        }
        document["ended"] = status.ended.map { .array($0.map(\.status.json)) }
        document["notChecked"] = .array((status.forbidden + status.omissions).map(JSON.string))
        if !store.problems.isEmpty {
            document["storeProblems"] = .array(store.problems.map(JSON.string))
        }
        document["version"] = status.version.map(JSON.string)
        document["rehearsal"] = servers.rehearsal.map(JSON.string)
        document["drill"] = backups.drill.map(JSON.string)
        Standard.write(try ObjectOutput("json").checkedText(of: document, nil))
        if !problems.isEmpty { throw CommandFailure.told }
    }
}
