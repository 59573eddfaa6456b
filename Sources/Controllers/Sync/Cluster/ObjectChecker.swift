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
        /// Whether something that no watch shows may make it differ.
        var isPolled: Bool = false
        /// Why a difference stays, as a warning.
        var refusal: String?
        /// Whether it has additions that this commit leaves, and that are drift afterwards.
        var hasSparedAdditions: Bool = false
        /// The manifest to apply, unless a JSON patch has to remove fields as well.
        var manifest: JSON?
        var operations: JSON?
    }

    let set: ManifestSet
    let controllerTransport: any APITransport
    let accountTransport: any APITransport
    /// Nil outside the controller.
    let registry: SetRegistry?

    var controller: ObjectClient { ObjectClient(controllerTransport, manager: Inventory.manager) }
    var account: ObjectClient { ObjectClient(accountTransport, manager: Inventory.manager) }

    /// - Parameter impersonates: false for a set whose account does not exist yet.
    init(
        _ set: ManifestSet, _ transport: SetTransport, registry: SetRegistry?,
        impersonates: Bool = true
    ) {
        var limited: SetTransport = transport
        let account: SyncV1alpha1.AccountReference = set.spec.serviceAccount
        if impersonates, !account.name.isEmpty {
            limited.impersonated = "system:serviceaccount:\(account.namespace):\(account.name)"
        }
        (self.set, self.registry) = (set, registry)
        (controllerTransport, accountTransport) = (transport, limited)
    }

    /// Writes nothing.
    func check(_ object: DeclaredObject, _ mode: ComparisonMode) async throws -> Check {
        for _ in 0..<5 {
            do {
                return try await checkOnce(object, mode)
            } catch let failure as APIFailure where failure.code == 409 {}
        }
        return try await checkOnce(object, mode)
    }

    /// Deletes an object, so that it can be created with other immutable fields. What may own a claim leaves its dependents.
    func deleteForReplacement(_ object: DeclaredObject, isDryRun: Bool = false) async throws {
        let keepsDependents: Bool =
            object.kind.isCustom || object.id.groupKind == "StatefulSet.apps"
        try await account.delete(
            at: object.kind.path(of: object.id),
            propagation: keepsDependents ? "Orphan" : "Background", isDryRun: isDryRun)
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

    /// Removes the marks of the set from an object.
    func release(at path: String) async throws {
        let patch: JSON = [
            "metadata": [
                "labels": [Inventory.memberLabel: .null],
                "annotations": [Inventory.setAnnotation: .null],
            ]
        ]
        do {
            _ = try await account.call(
                APIRequest(
                    "PATCH", path + ObjectClient.writeQuery(false),
                    contentType: "application/merge-patch+json", body: patch.encoded))
        } catch {
            guard error.code == 404 else { throw error }
        }
    }

    private func checkOnce(_ object: DeclaredObject, _ mode: ComparisonMode) async throws -> Check {
        let path: String = object.kind.path(of: object.id)
        guard let live = try await account.find(path) else { return Check() }
        try await refuseForeign(live, object.id)
        let declared: JSON = object.document.json
        let directives = Directives(declared)
        if directives.isCreateOnly { return Check(live: live, differences: []) }
        if Directives(live).isDisabledForFlux {
            return Check(
                live: live, differences: [], isPolled: true,
                refusal: "\(object.id) is left alone, as its Flux mark in the cluster asks")
        }
        var autoscalers: [JSON] = []
        if object.kind.isNamespaced, IgnoredFields.dependsOnAutoscalers(declared, live: live) {
            autoscalers = try await controller.list(
                target:
                    "/apis/autoscaling/v2/namespaces/\(object.id.namespace)/horizontalpodautoscalers?limit=500"
            ).objects
        }
        var ignored = IgnoredFields(for: live, rules: set.spec.ignore, autoscalers: autoscalers)
        ignored.paths.formUnion(object.rotatedPaths(in: live))
        if mode.contains(.keepsData), object.id.holdsData {
            ignored.paths.formUnion(["spec.resources", "spec.capacity"])
        }
        let comparison = ObjectComparison(declared, live: live, ignoring: ignored)
        var manifest = Resource(comparison.declared)
        manifest.metadata.resourceVersion = Resource(live).resourceVersion
        var check = Check(live: live, isPolled: !autoscalers.isEmpty, manifest: manifest.json)
        var target: JSON
        var rejection: APIFailure?
        do throws(APIFailure) {
            target = try await account.apply(manifest.json, at: path, isDryRun: true)
        } catch {
            // A policy or a webhook that is down also refuses a write that would change nothing.
            if [ServerRefusal.denied, .webhookUnreachable].contains(where: { $0.matches(error) }),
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
        let onlyReports: Bool = mode.contains(.commit) && !set.spec.correctsDrift
        let reduced: JSON = comparison.withoutAdditions(
            target, sparesPeople: onlyReports || directives.keepsAdditions,
            takesOver: mode.contains(.takesOver) && !directives.keepsAdditions)
        check.hasSparedAdditions = onlyReports && comparison.withoutAdditions(reduced) != reduced
        if reduced != target {
            do throws(APIFailure) {
                target = try await account.patch(
                    operations: comparison.patch(to: reduced), at: path, isDryRun: true)
                check.operations = comparison.patch(to: reduced)
                rejection = nil
            } catch {
                guard error.code == 422 else { throw error }
                // The commit has dropped an immutable field.
                if mode.contains(.takesOver), directives.allowsReplacement,
                    Inventory.owner(of: live) == set.name,
                    DryRunRefusal.concernsImmutableField(error)
                {
                    throw error
                }
                check.refusal =
                    "\(object.id) has undeclared fields that cannot be removed: \(error.message.prefix(300))"
            }
        }
        if let rejection { throw rejection }
        check.differences = comparison.differences(to: target)
        return check
    }

    /// The objects of a set that was removed, or whose source no longer has them, are free to be adopted.
    private func refuseForeign(_ live: JSON, _ id: MemberID) async throws {
        guard let owner = Inventory.owner(of: live), owner != set.name,
            NameRule.dns1123Label.allows(owner),
            try await controller.find("\(SyncController.sets)/\(owner)") != nil,
            await registry?.handsOver(id, from: owner, to: set.name) != true
        else { return }
        throw SyncFailure(
            .conflict,
            "\(id) belongs to manifestset/\(owner). Remove it from one of the two sources")
    }
}
