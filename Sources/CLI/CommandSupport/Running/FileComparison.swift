internal import ClusterAccess
package import Diagnosis
internal import HostSystem
internal import Printing
package import ResourceModel

/// What becomes of objects of files if they are applied.
package struct FileComparison {
    package enum Outcome {
        case created
        case unchanged
        /// And which pods are replaced by it, in words.
        case changed([FieldChanges.Change], replacement: String?)
    }

    /// How many characters of a value are shown.
    private static let widthMax = 60
    /// How many of them stand before the first that differs, where the beginning is left out.
    private static let contextWidth = 15

    private let session: Session
    /// Namespaces that the files make.
    private let namespaces: Set<String>
    /// Names of definitions that the files make.
    private let definitions: Set<String>

    package init(_ objects: [ManifestObject], _ session: Session) {
        self.session = session
        namespaces = Set(objects.filter(\.isNamespace).map(\.place.name))
        definitions = Set(objects.filter(\.isDefinition).map(\.place.name))
    }

    /// Asks the server, which keeps nothing of it.
    /// - Parameter before: the object as it is; nil if there is none.
    /// - Returns: the object as it would be; nil if it is new and cannot be tried.
    package func tried(_ object: ManifestObject, over before: JSON?) throws -> JSON? {
        do {
            return try Application(session: session, dryRun: .server, isNoted: false)
                .apply(object, over: before)
        } catch let failure as APIFailure
            where failure.reason == .notFound
            && (namespaces.contains(object.place.namespace)
                || definitions.contains(object.place.kind.printedResource))
        {
            // What is in a namespace or of a kind that is to come cannot be tried before.
            return nil
        } catch {
            // A dry run takes the permission to write.
            guard session.text(error).contains(#/cannot (patch|create) resource/#) else {
                throw error
            }
            Standard.complain(
                "Warning: you may not write \(object.place.printed), so it is compared without validation and webhooks"
            )
            return try before.map { try Self.merged(object, into: $0) }
        }
    }

    private static func merged(_ object: ManifestObject, into live: JSON) throws -> JSON {
        let kind: ResourceKind = object.place.kind
        let (patch, type) = kind.threeWayPatch(
            last: try ClientSideApply.last(in: live, object.place),
            wanted: ClientSideApply.configuration(object.value, over: live, isNoted: false),
            live: live)
        return try kind.withDefaults(kind.applying(patch, type: type, to: live))
    }

    /// What it comes to if an object that is one way, or not there, becomes another.
    package static func outcome(from before: JSON?, to after: JSON?) -> Outcome {
        guard let before, let after else { return .created }
        let shown = masked(before, after)
        let changes = FieldChanges.between(shown.before ?? .null, shown.after)
        guard !changes.isEmpty else { return .unchanged }
        let isTemplateNew = changes.contains { $0.path.hasPrefix("spec.template.") }
        let replacement = PodReplacement.text(from: before, to: after, isTemplateNew: isTemplateNew)
        return .changed(changes, replacement: replacement)
    }

    package static func text(_ change: FieldChanges.Change) -> String {
        let (before, after) = values(change)
        return "\(change.path): \(before) → \(after)"
    }

    /// Both values, each on one line and not too long; of long ones the part where they differ.
    package static func values(_ change: FieldChanges.Change) -> (before: String, after: String) {
        let before = change.before?.encodedText ?? "nothing"
        let after = change.after?.encodedText ?? "nothing"
        let sameCount = zip(before, after).prefix { $0 == $1 }.count
        let isCut = max(before.count, after.count) > widthMax && sameCount > 2 * contextWidth
        func shortened(_ whole: String) -> String {
            let text = isCut ? "…" + whole.dropFirst(sameCount - contextWidth) : whole
            return text.count > widthMax ? text.prefix(widthMax - 1) + "…" : text
        }
        return (shortened(before), shortened(after))
    }

    /// Both states of an object, those of a secret without their values.
    package static func masked(_ before: JSON?, _ after: JSON) -> (before: JSON?, after: JSON) {
        guard after["kind"] == "Secret" else { return (before, after) }
        var (old, new) = (before, after)
        // What was applied is noted down there, values and all.
        let note = ClientSideApply.annotation
        if old["metadata"]["annotations"][note] != nil {
            old["metadata"]["annotations"][note] = "***"
        }
        if new["metadata"]["annotations"][note] != nil {
            new["metadata"]["annotations"][note] = "***"
        }
        for field in ["data", "stringData"] {
            for member in before[field].objectValue?.members ?? [] {
                let isSame = after[field][member.name] == member.value
                old?[field][member.name] = isSame ? "***" : "*** (before)"
            }
            for member in after[field].objectValue?.members ?? [] {
                let there = before[field][member.name]
                let isSame = there == nil || there == member.value
                new[field][member.name] = isSame ? "***" : "*** (after)"
            }
        }
        return (old, new)
    }
}
