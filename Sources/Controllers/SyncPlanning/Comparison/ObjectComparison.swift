package import Diagnosis
internal import Objects
internal import Primitives
package import ResourceModel

/// Compares an object with its manifest, for `plan`, `drift` and the ManifestSet controller.
///
/// The caller applies `declared` as a dry run, and passes the result to `withoutAdditions`. If that
/// removes something, a second dry run with `patch(to:)` brings back the defaults and the webhooks'
/// fields. The drift is the `differences` to the last result.
package struct ObjectComparison: Sendable {
    package static let lastApplied: String = "kubectl.kubernetes.io/last-applied-configuration"

    package let live: JSON
    /// The manifest, with the cluster's values in the ignored fields.
    package let declared: JSON
    private let ignored: IgnoredFields

    package init(_ manifest: JSON, live: JSON, ignoring ignored: IgnoredFields) {
        self.live = live
        self.ignored = ignored
        declared = ignored.pinned(Self.withEncodedData(manifest), to: live)
    }

    /// Removes what people have added, and what only an earlier commit of a set has declared.
    /// - Parameter spared: the managers whose undeclared fields are known to be defaults.
    /// - Parameter sparesPeople: keeps what was added by hand.
    /// - Parameter takesOver: also removes what only Helm, Flux or Argo CD has set.
    package func withoutAdditions(
        _ applied: JSON, sparing spared: Set<String> = [], sparesPeople: Bool = false,
        takesOver: Bool = false
    ) -> JSON {
        ManualFields(ignored: ignored).removed(from: applied, declared: declared) {
            $0.subresource != "status" && !spared.contains($0.manager)
                && ($0.manager == Inventory.manager
                    || !sparesPeople && ManualFields.isPerson($0.manager)
                    || takesOver && ManualFields.formerTools.contains($0.manager))
        }
    }

    /// Whether it is certain without a dry run that there is no drift.
    package var isEqualLocally: Bool {
        let target: JSON = withoutAdditions(LocalAdmission.merged(declared, over: live))
        return Self.changes(
            from: LocalAdmission.withDefaults(live), to: LocalAdmission.withDefaults(target)
        ).isEmpty
    }

    /// A JSON patch that fails if the object has changed meanwhile.
    package func patch(to target: JSON) -> JSON {
        var whole: JSON = target
        whole["metadata"]["resourceVersion"] = live["metadata"]["resourceVersion"]
        whole["metadata"]["managedFields"] = live["metadata"]["managedFields"]
        let removed: [JSON] = (live.objectValue?.members ?? []).filter { whole[$0.name] == nil }.map
        { ["op": "remove", "path": .string("/" + $0.name)] }
        return .array(
            removed
                + (whole.objectValue?.members ?? []).map {
                    ["op": "add", "path": .string("/" + $0.name), "value": $0.value]
                })
    }

    package func differences(to target: JSON) -> [Difference] {
        Self.changes(from: live, to: target).map { change in
            var difference = Difference(change)
            if let entry = ManualFields.lastWriter(of: change.path, in: live),
                entry.manager != Inventory.manager
            {
                difference.manager = entry.manager
                difference.time = entry.time?.text
            }
            return difference
        }
    }

    /// The values of a Secret are masked.
    package static func changes(from before: JSON, to after: JSON) -> [FieldChanges.Change] {
        let shown = masked(before, after)
        return FieldChanges.between(shown.before ?? .null, shown.after)
    }

    /// Two states of a Secret with placeholders that show only which values differ.
    package static func masked(_ before: JSON?, _ after: JSON) -> (before: JSON?, after: JSON) {
        guard after["kind"] == "Secret" else { return (before, after) }
        var old: JSON? = before
        var new: JSON = after
        // Client-side apply keeps the values there too.
        if old["metadata"]["annotations"][lastApplied] != nil {
            old["metadata"]["annotations"][lastApplied] = "***"
        }
        if new["metadata"]["annotations"][lastApplied] != nil {
            new["metadata"]["annotations"][lastApplied] = "***"
        }
        for field in ["data", "stringData"] {
            for member in before[field].objectValue?.members ?? [] {
                old?[field][member.name] =
                    after[field][member.name] == member.value ? "***" : "*** (before)"
            }
            for member in after[field].objectValue?.members ?? [] {
                new[field][member.name] =
                    before[field][member.name] ?? member.value == member.value
                    ? "***" : "*** (after)"
            }
        }
        return (old, new)
    }

    /// Moves a Secret's `stringData` into `data`, where the server keeps it and tracks its owner.
    static func withEncodedData(_ manifest: JSON) -> JSON {
        guard Resource(manifest).kind == CoreV1.Secret.groupVersionKind else { return manifest }
        var secret = CoreV1.Secret(manifest)
        let texts: [(key: String, value: String)] = secret.stringData.entries
        // The server refuses other values than strings.
        guard texts.count == secret.stringData.json.objectValue?.count else { return manifest }
        for (key, text) in texts { secret.data[key] = Base64.encode(text.utf8) }
        secret.stringData = StringMap(.null)
        return secret.json
    }
}
