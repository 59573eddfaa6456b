package import APIClient
internal import BackupPlan
internal import Messages
package import ObjectHistory
internal import Objects
internal import Primitives
package import ResourceModel
package import StoreModel

/// The server's part of `keelson restore` (docs/reference/RESTORE.md). It keeps no state.
package struct RestoreService: Sendable {
    /// Well within the timeouts of clients and proxies.
    private static let timeMax: Duration = .seconds(10)
    private static let claims: String = "persistentvolumeclaims"

    private let store: any KeyValueClient
    private let api: ObjectClient
    private let addedKinds: [KindDefinition]

    /// - Parameters:
    ///   - store: must decrypt what is encrypted at rest.
    ///   - transport: has an administrator's permissions.
    package init(
        store: any KeyValueClient, transport: any APITransport, addedKinds: [KindDefinition]
    ) {
        (self.store, self.addedKinds) = (store, addedKinds)
        api = ObjectClient(transport, manager: "keelson-restore")
    }

    package func respond(to call: RestoreCall) async throws(APIFailure) -> JSON {
        do {
            return try await restore(call).json
        } catch {
            throw APIFailure(ofBackups: error)
        }
    }

    private func restore(_ call: RestoreCall) async throws -> KeelsonV1.RestoreResponse {
        let options: RestoreOptions = call.options
        var selection: RestoreSelection = RestoreSelection()
        selection.filter = try RestoreFilter(options.filter ?? .absent)
        var source: ObjectList = selection.filter.mapped(ObjectList(call.objects))
        (selection.namespace, selection.addedKinds) = (options.namespace, addedKinds)
        selection.moment = Moment.time(milliseconds: options.milliseconds).description
        selection.objects = try options.objects.map { (try source.customKind($0.kind), $0.name) }
        if let namespace = options.namespace, let target = options.toNamespace, target != namespace
        {
            source = try source.copying(namespace, to: target, &selection)
        }
        selection = selection.resolved(in: source)
        if !call.isAdministrator {
            try await requireDependencies(source, selection)
            source = Self.claims(in: source, selection)
        }
        var run: StoreRestoreRun = StoreRestoreRun(
            source, selection,
            store: AuthorRecordingClient(store, user: call.user, manager: "keelson-restore"),
            overwritesVolumes: options.overwritesVolumes,
            isDryRun: options.isDryRun, named: options.backup)
        run.retries = { _ in true }
        if !call.isAdministrator { run.review = { try await admit(&$0, call) } }
        var records: [KeelsonV1.RestoredObject] = []
        let next: String? = try await run.run(after: options.after, until: .now + Self.timeMax) {
            records.append($0.message)
        }
        return KeelsonV1.RestoreResponse(
            isComplete: call.isAdministrator, items: records, volumes: run.volumes.awaited,
            hasFilters: true, isolatesCopies: true, next: next)
    }

    /// Only an administrator brings cluster-scoped objects back. Without its CRD a custom resource
    /// is not even in a tenant's history.
    private func requireDependencies(_ source: ObjectList, _ selection: RestoreSelection)
        async throws
    {
        var missing: [String] = []
        for name in ClusterDependencies(source, selection).required
        where try await store.document(name.key).value == nil {
            missing.append("\(name.kind)/\(name.name)")
        }
        guard !missing.isEmpty else { return }
        throw BackupError(
            description:
                "nothing was changed: these cluster-scoped objects are needed and missing, and "
                + "only an administrator can restore them: " + missing.joined(separator: " "))
    }

    /// A tenant's claims are written here, to keep the UIDs by which their volumes know them. The
    /// client gives them their owners.
    private static func claims(in source: ObjectList, _ selection: RestoreSelection) -> ObjectList {
        var found: [KeyValue] = []
        source.forEachObject(of: selection) { name, saved in
            guard name.kind == claims,
                var claim = try? PersistentVolumeClaim(JSON(parsing: saved.value))
            else { return }
            claim[optional: \.metadata.ownerReferences] = nil
            // Any claim may name any volume, and this one never got it.
            if claim.status.phase != "Bound" { claim.spec[optional: \.volumeName] = nil }
            found.append(KeyValue(name, claim.json.encoded))
        }
        return ObjectList(found)
    }

    /// RBAC, quotas and admission hold for a tenant's claim. One that exists is not written here.
    private func admit(_ step: inout RestoreStep, _ call: RestoreCall) async throws {
        let namespace: String = step.name.namespace ?? ""
        if call.options.overwritesVolumes {
            try await call.authorize("update", Self.claims, step.name.name)
            try await call.authorize("delete", "pods", "")
        }
        guard step.action == .create else {
            step.action = .none
            return
        }
        try await call.authorize("create", Self.claims, "")
        let trial: JSON = AssignedFields.requestBody(
            try JSON(parsing: step.value), step.name, over: nil)
        _ = try await api.call(
            APIRequest(
                "POST", "/api/v1/namespaces/\(namespace)/\(Self.claims)?dryRun=All",
                contentType: "application/json", body: trial.encoded))
    }
}
