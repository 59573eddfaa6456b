internal import APIClient
internal import Backups
internal import Objects
internal import ResourceModel

/// What a dry run on the server says about a plan, and the replacement of immutable objects.
extension APIRestoreRun {
    /// Kubernetes has no reason code for an immutable field.
    private static let immutability: [String] = [
        "immutable", "may not change", "cannot change", "may not be changed", "updates to ",
        "pod updates may not",
    ]
    /// Deleting these deletes data.
    private static let irreplaceable: Set<String> = [
        ObjectName.claims, "persistentvolumes", "namespaces", "nodes", ObjectName.definitions,
    ]
    /// Once one of these is restored, admission may decide otherwise than in a dry run.
    private static let admissionInputs: Set<String> = [
        "namespaces", "serviceaccounts", "resourcequotas", "limitranges", "roles", "rolebindings",
        "clusterroles", "clusterrolebindings", "priorityclasses", "runtimeclasses",
    ]

    func judge(_ write: inout Write, by response: RestoreAPI.Response) async throws {
        let name: ObjectName = write.item.name
        write.record.caveats += response.warnings
        guard case .failure(let error) = response.result else { return }
        guard let failure = error as? APIFailure else { throw error }
        if failure.code == 409, write.present != nil {
            // A controller has written its status since it was read.
            objects.forget(name)
            let conflicts: Int = write.conflicts + 1
            write = try await plan(write.item)
            write.conflicts = conflicts
            guard conflicts < 5, let request = write.request else { return }
            return try await judge(&write, by: await api.send([request])[0])
        }
        guard failure.code == 422, let present = write.present,
            Self.immutability.contains(where: failure.message.contains),
            !Self.irreplaceable.contains(name.kind)
        else {
            if isFinal(failure, name) { throw failure }
            return
        }
        guard !name.isCustom || destination.allowsDataLoss else {
            throw BackupError(
                description:
                    "it has to be replaced, and its operator may then delete data: give --allow-data-loss (\(failure.message))"
            )
        }
        // Nothing is deleted unless its successor would be accepted.
        let successor: Write = try await plan(write.item, isReplacing: true)
        guard let request = successor.request else { throw failure }
        do {
            try await api.call(request)
        } catch let refusal as APIFailure
            where !isFinal(refusal, name) || refusal.message.contains("exceeded quota")
        {}
        if name.kind == "pods", ownsClaims(present), !destination.allowsDataLoss {
            throw BackupError(
                description:
                    "it has to be replaced, and would lose its ephemeral volumes: give --allow-data-loss"
            )
        }
        destination.replaced.insert(name)
        (write.record.action, write.record.note) = (.replace, "an immutable field has changed")
    }

    private func ownsClaims(_ pod: JSON) -> Bool {
        Pod(pod).spec.volumes.contains { $0.ephemeral != nil }
    }

    /// Whether the real write would be refused too.
    private func isFinal(_ failure: APIFailure, _ name: ObjectName) -> Bool {
        switch failure.code {
        case 400, 422: !Self.isAllocation(failure, name)
        case 403 where Self.isUnauthorized(failure): !isInNewNamespace(name)
        case 403: !touched.contains { Self.admissionInputs.contains($0.resource) }
        case 404: failure.message.hasPrefix("namespaces ")
        default: false
        }
    }

    /// Deletes an object that is to be replaced. Its dependents stay, claims above all, except those that
    /// its successor creates itself.
    func remove(_ item: Item) async throws {
        guard let present = try await objects.find(item.name, apiVersion: item.apiVersion) else {
            return
        }
        let old: Resource = Resource(present)
        let dependents: [ObjectName: JSON] = try await objects.inventory(in: item.name.namespace) {
            $0.isNamespaced && item.name.namespace != nil
        }
        .filter { Resource($1).owners.contains { $0.uid == old.uid } }
        let derived: [ObjectName: JSON] = dependents.filter {
            PrunePlan.isDerived($1, $0) && !destination.selection.history.contains($0)
        }
        let orphans: Bool = derived.isEmpty || derived.count < dependents.count
        try await objects.delete(item.name, present, propagation: orphans ? "Orphan" : "Background")
        guard
            try await objects.poll(
                item.name, for: .seconds(120), until: { $0.map(Resource.init)?.uid != old.uid })
        else {
            throw BackupError(description: "it is still being deleted: restore it when it is gone")
        }
        for (name, object) in derived where orphans {
            do {
                try await objects.delete(name, object)
            } catch {
                api.warn(
                    "\(name) is left over from the replaced \(item.name): \(api.describe(error))")
            }
        }
    }
}
