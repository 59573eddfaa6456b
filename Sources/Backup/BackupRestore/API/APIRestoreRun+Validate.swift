internal import APIClient
internal import BackupPlan
internal import Objects
internal import ResourceModel

/// What a dry run on the server says about a plan, and the replacement of immutable objects.
extension APIRestoreRun {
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
        guard let present = write.present, try planner.replaces(present, name, after: failure)
        else {
            if planner.isFinal(failure, name) { throw failure }
            return
        }
        // Nothing is deleted unless its successor would be accepted.
        let successor: Write = try await plan(write.item, isReplacing: true)
        guard let request = successor.request else { throw failure }
        do {
            try await api.call(request)
        } catch let refusal as APIFailure
            where !planner.isFinal(refusal, name) || refusal.message.contains("exceeded quota")
        {}
        writer.replaced.insert(name)
        (write.record.action, write.record.note) = (.replace, "an immutable field has changed")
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
            PrunePlan.isDerived($1, $0) && !writer.selection.history.contains($0)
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
