internal import ClusterAccess
internal import HostSystem
internal import Kinds
internal import ModelKinds
internal import Printing
package import ResourceModel
package import SyncPlanning

/// What becomes of objects of files if they are applied.
package final class FileComparison {
    private let session: Session
    /// Namespaces that the files make.
    private let namespaces: Set<String>
    /// Names of definitions that the files make.
    private let definitions: Set<String>

    /// By namespace.
    private var autoscalers: [String: [JSON]] = [:]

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
        return try LocalAdmission.withDefaults(
            kind.applying(patch, type: type, to: live), kinds: BuiltInKinds.served)
    }

    /// How an object differs from its manifest, also in what `apply` would leave alone.
    package func drift(of object: ManifestObject, over live: JSON?) throws -> [Difference] {
        guard let live else {
            _ = try tried(object, over: nil)
            return [Difference(nil)]
        }
        let comparison: ObjectComparison = self.comparison(object, live)
        var pinned: ManifestObject = object
        if isAutoscaled(object, live) || object.place.kind.kind == "ClusterRole" {
            pinned.value = comparison.declared
        }
        let applied: JSON
        do {
            applied = try tried(pinned, over: live) ?? live
        } catch {
            // An addition can make the merged object invalid, as a second handler in a probe does.
            guard session.text(error).contains("is invalid"),
                let merged = try? Self.merged(pinned, into: live),
                let target = try? dryRun(
                    comparison.withoutAdditions(merged, sparing: [ClientSideApply.manager]),
                    comparison, object.place)
            else { throw error }
            return comparison.differences(to: target)
        }
        return comparison.differences(to: try withoutAdditions(applied, object, live))
    }

    /// An object after `apply`, as it would be if nobody had added to it by hand.
    package func withoutAdditions(_ applied: JSON, _ object: ManifestObject, _ live: JSON) throws
        -> JSON
    {
        let comparison: ObjectComparison = self.comparison(object, live)
        // Client-side apply has removed what it set before, so the rest of its fields are defaults.
        let reduced: JSON = comparison.withoutAdditions(applied, sparing: [ClientSideApply.manager])
        guard reduced != applied else { return applied }
        do {
            return try dryRun(reduced, comparison, object.place)
        } catch let failure as APIFailure where [403, 409, 422].contains(failure.code) {
            // Only the server knows the defaults of a custom resource, which its creator owns too.
            guard ResourceDirectory.isBuiltIn(object.place.kind) else {
                return comparison.withoutAdditions(
                    applied, sparing: [ClientSideApply.manager, "kubectl-create"])
            }
            return LocalAdmission.withDefaults(reduced, kinds: BuiltInKinds.served)
        }
    }

    package func isAutoscaled(_ object: ManifestObject, _ live: JSON) -> Bool {
        ignored(object, live).paths.contains(IgnoredFields.replicas)
    }

    private func comparison(_ object: ManifestObject, _ live: JSON) -> ObjectComparison {
        ObjectComparison(object.value, live: live, ignoring: ignored(object, live))
    }

    private func ignored(_ object: ManifestObject, _ live: JSON) -> IgnoredFields {
        let namespace: String = object.place.namespace
        guard !namespace.isEmpty, IgnoredFields.dependsOnAutoscalers(object.value, live: live)
        else { return IgnoredFields(for: live) }
        if autoscalers[namespace] == nil {
            // For a user who may not list autoscalers, the replicas count as drift.
            autoscalers[namespace] =
                (try? session.list(session.directory.kind(named: "hpa"), namespace: namespace).items)
                ?? []
        }
        return IgnoredFields(for: live, autoscalers: autoscalers[namespace] ?? [])
    }

    private func dryRun(_ target: JSON, _ comparison: ObjectComparison, _ place: ObjectPlace) throws
        -> JSON
    {
        try session.patch(
            place, comparison.patch(to: target), type: .json, manager: Application.manager,
            isDryRun: true)
    }
}
