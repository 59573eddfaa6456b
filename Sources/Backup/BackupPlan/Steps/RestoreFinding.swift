package import ResourceModel

/// How the cluster differs from the backup after a restore.
package struct RestoreFinding: Sendable, Equatable {
    package var name: ObjectName
    package var text: String
    package var fields: [String]
    package var isFailure: Bool

    package init(_ name: ObjectName, _ text: String, fields: [String] = [], isFailure: Bool = false)
    {
        (self.name, self.text, self.fields, self.isFailure) = (name, text, fields, isFailure)
    }

    package var json: JSON {
        var json: JSON = [
            "resource": .string(name.kind), "name": .string(name.name), "message": .string(text),
            "fields": .array(fields.map(JSON.string)), "isFailure": .bool(isFailure),
        ]
        json["namespace"] = name.namespace.map(JSON.string)
        return json
    }

    package var lines: [String] {
        ["\(isFailure ? "error" : "Warning"): \(name) \(text)"] + fields.map { "    " + $0 }
    }

    /// Compares what was planned, what was written, and what a second plan would still write.
    /// - Parameter survivors: deleted objects that exist again.
    static func all(
        planned: [RestoreRecord], written: [RestoreRecord], again: [RestoreRecord],
        survivors: [ObjectName]
    ) -> [RestoreFinding] {
        let plan: [ObjectName: RestoreRecord] = Dictionary(planned.map { ($0.name, $0) }) { $1 }
        var findings: [RestoreFinding] = []
        var reported = Set(written.filter { $0.error != nil || $0.action == .skip }.map(\.name))
        for record in written where record.writes && record.action != .delete && record.error == nil
        {
            if plan[record.name]?.writes != true {
                findings.append(
                    RestoreFinding(
                        record.name,
                        "changed after the plan was made, so the undo does not cover it",
                        fields: record.fields))
            } else if record.name.kind == "services", let note = record.note,
                note != plan[record.name]?.note
            {
                findings.append(RestoreFinding(record.name, "is restored " + note))
                reported.insert(record.name)
            }
        }
        for record in again where record.writes && !reported.contains(record.name) {
            guard record.action == .create || record.error != nil else {
                let text: String =
                    "differs from the backup" + (record.note.map { " (\($0))" } ?? "")
                    + ", in which it has these changes:"
                findings.append(RestoreFinding(record.name, text, fields: record.fields))
                continue
            }
            guard plan[record.name]?.expectation != .transient else { continue }
            let text: String =
                record.error.map { "cannot be read back: " + $0 } ?? "is missing after the restore"
            findings.append(RestoreFinding(record.name, text, isFailure: true))
        }
        return findings
            + survivors.filter { !reported.contains($0) }.map {
                RestoreFinding($0, "was deleted, and has been created again")
            }
    }
}
