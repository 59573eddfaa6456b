package import BackupCatalog
package import BackupPlan
package import Messages
package import Primitives
package import ResourceModel

package enum RestorePass: Sendable, Equatable {
    /// Writes nothing. Changes are always validated, new objects only with `validatesAll`.
    case plan(validatesAll: Bool)
    case write
    /// Writes and validates nothing: a record that would write is a difference.
    case readBack
}

/// A store or an API, together with the objects that go back into it.
package protocol RestoreDestination: AnyObject {
    /// Compares each selected object with the present one, in the order of `RestoreOutline`.
    func run(_ pass: RestorePass, report: (RestoreRecord) -> Void) async throws
    /// The present values; nil for an object that does not exist. One that may not be read has no entry.
    func read(_ names: [ObjectName]) async throws -> [ObjectName: Bytes?]
    /// The claims whose data is on its way after the last pass, or would be, as `VolumeRestores.awaited`.
    var volumes: [KeelsonV1.RestoredVolume] { get }
    /// Backs up a claim's volume, and waits for the result.
    /// - Returns: the time of the backup; nil if the volume has no data.
    func backUp(_ claim: ObjectName, isRestorePoint: Bool) async throws -> String?
}

extension ObjectName {
    /// From an item of `RestoreDestination.volumes`.
    package init(claim: KeelsonV1.RestoredVolume) {
        self.init(kind: Self.claims, namespace: claim.namespace, name: claim.name)
    }
}

/// The four steps of every restore into a running cluster: plan, restore point, write, read back
/// (docs/reference/RESTORE.md).
package struct RestoreEngine {
    /// How the cluster differs from the backup after a restore.
    package struct Finding {
        package var name: ObjectName
        package var text: String
        package var fields: [String] = []
        package var isFailure: Bool = false

        package var json: JSON {
            var json: JSON = [
                "resource": .string(name.kind), "name": .string(name.name),
                "message": .string(text), "fields": .array(fields.map(JSON.string)),
                "isFailure": .bool(isFailure),
            ]
            json["namespace"] = name.namespace.map(JSON.string)
            return json
        }

        package var lines: [String] {
            ["\(isFailure ? "error" : "Warning"): \(name) \(text)"] + fields.map { "    " + $0 }
        }
    }

    /// Whether a volume whose backup fails is overwritten all the same.
    package var allowsDataLoss: Bool = false
    /// Whether `settle` returns only when the volumes have their data.
    package var awaitsVolumes: Bool = true

    private let destination: any RestoreDestination
    private var pruning: RestorePruner?
    private var planned: [RestoreRecord] = []

    package init(_ destination: any RestoreDestination, pruning: RestorePruner? = nil) {
        (self.destination, self.pruning) = (destination, pruning)
    }

    package mutating func plan(validatesAll: Bool) async throws -> [RestoreRecord] {
        let records: [RestoreRecord] = try await records(of: .plan(validatesAll: validatesAll))
        planned = records
        try await pruning?.plan(besides: records)
        return planned + (pruning?.records ?? [])
    }

    /// Carries out the last plan.
    /// - Parameters:
    ///   - save: stores the restore point, unless it is empty. Nothing is written unless it returns.
    ///   - settle: waits for volumes and workloads.
    package func execute(
        save: (RestorePoint) async throws -> Void, report: (RestoreRecord) -> Void,
        settle: ([RestoreRecord]) async throws -> Void
    ) async throws -> (records: [RestoreRecord], findings: [Finding]) {
        var (point, findings): (RestorePoint, [Finding]) = try await volumesSaved()
        try await addObjects(to: &point)
        if !point.isEmpty { try await save(point) }
        var done: [RestoreRecord] = []
        func note(_ record: RestoreRecord) {
            done.append(record)
            report(record)
        }
        await pruning?.delete(isBeforeWrites: true, report: note)
        try await destination.run(.write, report: note)
        await pruning?.delete(
            isBeforeWrites: false, failed: done.filter { $0.error != nil }.map(\.name), report: note
        )
        try await settle(done)
        findings += try await ConvergenceWait.wait(for: done, in: destination)
        // The restored data is only in the backups of an earlier claim of that name.
        for claim in destination.volumes where awaitsVolumes && claim.isRecreated {
            let name: ObjectName = ObjectName(claim: claim)
            do {
                _ = try await destination.backUp(name, isRestorePoint: false)
            } catch {
                findings.append(
                    Finding(name: name, text: "has no backup of its restored data yet: \(error)"))
            }
        }
        return (done, findings + (try await readBack(done)))
    }

    private func records(of pass: RestorePass) async throws -> [RestoreRecord] {
        var records: [RestoreRecord] = []
        try await destination.run(pass) { records.append($0) }
        return records
    }

    private func volumesSaved() async throws -> (RestorePoint, [Finding]) {
        var (point, findings): (RestorePoint, [Finding]) = (RestorePoint(), [])
        let claims: [KeelsonV1.RestoredVolume] = destination.volumes.filter { $0.overwrites }
        // Backups are chosen by the second, and these must not count as the ones to restore.
        if !claims.isEmpty { try await Task.sleep(for: .seconds(1)) }
        for name in claims.map(ObjectName.init(claim:)) {
            do {
                point.volumes[name] = try await destination.backUp(name, isRestorePoint: true)
            } catch {
                guard allowsDataLoss else {
                    throw BackupError(
                        description:
                            "nothing was changed: cannot back up \(name) before overwriting it: \(error). "
                            + "Give --allow-data-loss to go on without an undo for it")
                }
                findings.append(
                    Finding(
                        name: name,
                        text: "was not backed up, so the undo does not cover its data: \(error)"))
            }
        }
        return (point, findings)
    }

    private func addObjects(to point: inout RestorePoint) async throws {
        let touched: [RestoreRecord] = planned.filter(\.writes)
        let present: [ObjectName: Bytes?] = try await destination.read(
            touched.filter { $0.action != .create }.map(\.name))
        for record in touched {
            if case let value?? = present[record.name] {
                point.objects[record.name] = value
                point.changed.append(record.name)
            } else if record.action == .create || present[record.name] != nil {
                point.created.append(record.name)
            }
        }
        for (name, object) in pruning?.deleted ?? [:] { point.objects[name] = object.encoded }
        point.changed += pruning?.lost ?? []
    }

    private func readBack(_ done: [RestoreRecord]) async throws -> [Finding] {
        let plan: [ObjectName: RestoreRecord] = Dictionary(planned.map { ($0.name, $0) }) { $1 }
        var findings: [Finding] = []
        var reported: Set<ObjectName> = Set(
            done.filter { $0.error != nil || $0.action == .skip }.map(\.name))
        for record in done where record.writes && record.action != .delete && record.error == nil {
            if plan[record.name]?.writes != true {
                findings.append(
                    Finding(
                        name: record.name,
                        text: "changed after the plan was made, so the undo does not cover it",
                        fields: record.fields))
            } else if record.name.kind == "services", let note = record.note,
                note != plan[record.name]?.note
            {
                findings.append(Finding(name: record.name, text: "is restored " + note))
                reported.insert(record.name)
            }
        }
        for record in try await records(of: .readBack)
        where record.writes && !reported.contains(record.name) {
            var finding: Finding = Finding(name: record.name, text: "", isFailure: true)
            if record.action == .create || record.error != nil {
                guard plan[record.name]?.expectation != .transient else { continue }
                finding.text =
                    record.error.map { "cannot be read back: " + $0 }
                    ?? "is missing after the restore"
            } else {
                finding.text =
                    "differs from the backup" + (record.note.map { " (\($0))" } ?? "")
                    + ", in which it has these changes:"
                (finding.fields, finding.isFailure) = (record.fields, false)
            }
            findings.append(finding)
        }
        return findings
            + (try await pruning?.survivors() ?? []).filter { !reported.contains($0) }.map {
                Finding(name: $0, text: "was deleted, and has been created again")
            }
    }
}
