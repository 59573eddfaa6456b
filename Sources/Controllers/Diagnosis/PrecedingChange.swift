internal import Objects
package import ResourceModel

/// The last change to an object on a finding's path before the finding began. It need not be the cause.
package struct PrecedingChange: Sendable {
    package enum Action: String, Sendable {
        case created, changed, deleted
    }

    /// The kinds whose mere existence can break something else.
    static let restrictingKinds: Set<String> = [
        "NetworkPolicy", "ResourceQuota", "LimitRange", "MutatingWebhookConfiguration",
        "ValidatingWebhookConfiguration", "ValidatingAdmissionPolicy", "HorizontalPodAutoscaler",
        "PodDisruptionBudget",
    ]

    package let object: ObjectID
    package let action: Action
    /// A Secret's values are replaced by a placeholder.
    package let fields: [FieldChanges.Change]
    package var time: String = ""
    package var revision: Int64?
    package var user: String?
    package var manager: String?
    /// The other objects on the path that have changed since its last good state.
    package var others: [PrecedingChange] = []
    /// The ManifestSet that declares a changed object, and the commit that it enforces.
    package var manifestSet: String?
    package var commit: String?
    /// The command line that takes all of them back.
    package var undo: String?
    /// Whether that is a ManifestSet's or a restart, which need no good state.
    package var isUndoUnconditional: Bool = false
    package var keptData: KeptData?
    var remarks: [String] = []

    /// What to know before running the undo, or why there is none.
    package var notes: [String] { remarks + (keptData.map { [$0.note] } ?? []) }

    /// - Parameters:
    ///   - before: nil if the write created the object.
    ///   - after: nil if it deleted the object.
    package init(_ object: ObjectID, from before: JSON?, to after: JSON?) {
        self.object = object
        guard let before, let after,
            Resource(before).isTerminating || !Resource(after).isTerminating
        else {
            action = before == nil ? .created : .deleted
            fields = []
            return
        }
        action = .changed
        fields = FieldChanges.between(before, after, pairsItems: true).filter {
            // Only a scheduler sets the node of a pod that exists.
            !Self.isRestart($0) && $0.path != Self.revisionPath
                && !(object.kind == "Pod" && $0.path == "spec.nodeName")
        }.map { field in
            guard object.kind == "Secret" else { return field }
            return FieldChanges.Change(
                path: field.path, before: field.before.map { _ in "***" },
                after: field.after.map { _ in "***" })
        }
    }

    /// What `managedFields` tell where there is no history: who last wrote the suspect fields, and when.
    package init?(lastManagerOf object: JSON, _ suspect: Finding.Suspect) {
        let entries: [MetaV1.ManagedFieldsEntry] = Resource(object).metadata.managedFields.filter {
            entry in
            let owned: String = entry.json["fieldsV1"]?.encodedText ?? ""
            return entry.subresource != "status"
                && suspect.fields.contains { owned.contains("f:" + $0) }
        }
        guard
            let last = entries.reversed().max(by: { $0.time?.seconds ?? 0 < $1.time?.seconds ?? 0 }
            ), let written = last.time
        else { return nil }
        self.init(suspect.object, from: object, to: object)
        time = written.text
        manager = last.manager
    }

    /// The Deployment controller counts rollouts here.
    private static let revisionPath: String =
        "metadata.annotations.deployment.kubernetes.io/revision"

    /// `rollout restart` only reveals what an earlier change has broken.
    private static func isRestart(_ field: FieldChanges.Change) -> Bool {
        let key: String = "kubectl.kubernetes.io/restartedAt"
        return field.path.hasSuffix(key)
            || (field.before ?? field.after).objectValue?.members.map(\.name) == [key]
    }

    package func concerns(_ suspect: Finding.Suspect) -> Bool {
        action != .changed
            || fields.contains { field in
                // A whole container may have been added, with the suspect field inside.
                let added: [String] = (field.after.objectValue?.members ?? []).map(\.name)
                let path: String = field.path.replacing("metadata.", with: "")
                return suspect.fields.contains { path.contains($0) || added.contains($0) }
            }
    }

    /// False for the creation of an object that never worked: deleting it would repair nothing.
    package var isReversible: Bool {
        action != .created || Self.restrictingKinds.contains(object.kind)
    }

    /// Who did what and when, without any value.
    package var summary: String {
        let author: String = user.map { " by " + $0 } ?? manager.map { " with " + $0 } ?? ""
        let source: String = manifestSet.map { ", under manifestset/" + $0 } ?? ""
        let version: String = commit.map { " at commit \($0.prefix(8))" } ?? ""
        return "\(object.shortName) was \(action.rawValue)\(author) at \(time)\(source)\(version)"
    }

    package var json: JSON {
        var json: JSON = [
            "object": object.json, "action": .string(action.rawValue), "time": .string(time),
        ]
        json[items: "fields"] = fields.map { field in
            var entry: JSON = ["path": .string(field.path)]
            entry["before"] = field.before
            entry["after"] = field.after
            return entry
        }
        json["revision"] = revision.map(JSON.integer)
        json[stringOrNil: "user"] = user
        json[stringOrNil: "manager"] = manager
        json[items: "others"] = others.map(\.json)
        json[stringOrNil: "manifestSet"] = manifestSet
        json[stringOrNil: "commit"] = commit
        json[stringOrNil: "undo"] = undo
        json[strings: "notes"] = notes
        return json
    }
}
