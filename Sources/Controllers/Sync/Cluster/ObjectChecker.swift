internal import APIClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Compares single objects of a set with the cluster, and writes them, as the set's service account.
struct ObjectChecker: Sendable {
    /// How many requests a set has in flight.
    static let width: Int = 32

    struct Check: Sendable {
        var live: JSON?
        var differences: [Difference] = [Difference(nil)]
        var isAutoscaled: Bool = false
        /// What a person has added, and the server does not let anybody remove.
        var refusal: String?
        /// The manifest to apply, unless a JSON patch has to remove fields as well.
        fileprivate var manifest: JSON?
        fileprivate var operations: JSON?
    }

    let set: ManifestSet
    let controller: ObjectClient
    let account: ObjectClient

    /// Writes nothing.
    func check(_ object: DeclaredObject, keepsData: Bool = false) async throws -> Check {
        for _ in 0..<5 {
            do {
                return try await checkOnce(object, keepsData)
            } catch let failure as APIFailure where failure.code == 409 {}
        }
        return try await checkOnce(object, keepsData)
    }

    /// Fails with a conflict if the object has changed since the check.
    func write(_ object: DeclaredObject, after check: Check) async throws -> JSON {
        let path: String = object.kind.path(of: object.id)
        if let operations = check.operations {
            return try await account.patch(operations: operations, at: path)
        }
        return try await account.apply(
            encoded: check.manifest?.encoded ?? object.document.bytes, at: path)
    }

    /// Takes an object out of the set, so that no prune deletes it.
    func release(_ object: DeclaredObject) async throws {
        let patch: JSON = [
            "metadata": [
                "labels": [Inventory.memberLabel: .null],
                "annotations": [Inventory.setAnnotation: .null],
            ]
        ]
        do {
            _ = try await account.call(
                APIRequest(
                    "PATCH", object.kind.path(of: object.id) + ObjectClient.writeQuery(false),
                    contentType: "application/merge-patch+json", body: patch.encoded))
        } catch {
            guard error.code == 404 else { throw error }
        }
    }

    private func checkOnce(_ object: DeclaredObject, _ keepsData: Bool) async throws -> Check {
        let path: String = object.kind.path(of: object.id)
        guard let live = try await account.find(path) else { return Check() }
        try await refuseForeign(live, object.id)
        let declared: JSON = object.document.json
        if ForeignDirective(declared) == .createOnly { return Check(live: live, differences: []) }
        var autoscalers: [JSON] = []
        if object.kind.isNamespaced, IgnoredFields.dependsOnAutoscalers(declared, live: live) {
            autoscalers = try await controller.list(
                target:
                    "/apis/autoscaling/v2/namespaces/\(object.id.namespace)/horizontalpodautoscalers?limit=500"
            ).objects
        }
        var ignored = IgnoredFields(for: live, rules: set.spec.ignore, autoscalers: autoscalers)
        ignored.paths.formUnion(object.rotatedPaths(in: live))
        if keepsData, object.id.holdsData {
            ignored.paths.formUnion(["spec.resources", "spec.capacity"])
        }
        let comparison = ObjectComparison(declared, live: live, ignoring: ignored)
        var manifest = Resource(comparison.declared)
        manifest.metadata.resourceVersion = Resource(live).resourceVersion
        var check = Check(live: live, isAutoscaled: !autoscalers.isEmpty, manifest: manifest.json)
        var target: JSON
        var rejection: APIFailure?
        do throws(APIFailure) {
            target = try await account.apply(manifest.json, at: path, isDryRun: true)
        } catch {
            // A policy or a webhook that is down also refuses a write that would change nothing.
            if ["denied", "failed calling webhook"].contains(where: { error.message.contains($0) }),
                comparison.isEqualLocally
            {
                check.differences = []
                return check
            }
            // An addition can make the merged object invalid, as a second handler in a probe does.
            guard error.code == 422 else { throw error }
            rejection = error
            target = LocalAdmission.merged(comparison.declared, over: live)
        }
        let reduced: JSON = comparison.withoutAdditions(target)
        if reduced != target {
            do throws(APIFailure) {
                target = try await account.patch(
                    operations: comparison.patch(to: reduced), at: path, isDryRun: true)
                check.operations = comparison.patch(to: reduced)
                rejection = nil
            } catch {
                guard error.code == 422 else { throw error }
                check.refusal =
                    "\(object.id) has undeclared fields that cannot be removed: \(error.message.prefix(300))"
            }
        }
        if let rejection { throw rejection }
        check.differences = comparison.differences(to: target)
        return check
    }

    /// The objects of a set that was removed are free to be adopted.
    private func refuseForeign(_ live: JSON, _ id: MemberID) async throws {
        guard let owner = Inventory.owner(of: live), owner != set.name,
            NameRule.dns1123Label.allows(owner),
            try await controller.find("\(SyncController.sets)/\(owner)") != nil
        else { return }
        throw SyncFailure(
            .conflict,
            "\(id) belongs to manifestset/\(owner). Remove it from one of the two sources")
    }
}
