internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

extension Bootstrap {
    /// Moves events that an earlier release stored under events.k8s.io to the v1 Events. Each keeps
    /// its lease, and moves in one transaction; several servers may do this at once.
    func migrateEvents() async throws(APIFailure) {
        // Events do not move to another store: they expire where they are.
        guard !(store.client is SplitStore) else { return }
        let old: RegistryKeys = RegistryKeys(
            group: "events.k8s.io", resource: "events", isNamespaced: true)
        var found: [KeyValue] = []
        try await store.forEachObject(old) { found.append($0) }
        for keyValue in found {
            // What is not an object stays where it is, for an operator to look at.
            guard let event = try? JSON(parsing: keyValue.value), VersionedObject.isObject(event)
            else { continue }
            if try await move(event, from: keyValue) { continue }
            // A v1 Event may have its name.
            var renamed: JSON = event
            renamed[as: Resource.self].metadata.name =
                Resource(event)[optional: \.metadata.uid] ?? Resource(event).name
            _ = try await move(renamed, from: keyValue)
        }
    }

    /// - Returns: false if the name is taken, or the original has changed or expired.
    private func move(_ event: JSON, from original: KeyValue) async throws(APIFailure) -> Bool {
        let key: Bytes = RegistryKeys(group: "", resource: "events", isNamespaced: true).key(
            namespace: Resource(event)[optional: \.metadata.namespace], name: Resource(event).name)
        let source: KeyRange = KeyRange(key: original.key)
        let outcome: ObjectStore.Outcome = try await store.write(
            VersionedObject(event), to: key, expecting: .zero, lease: original.lease,
            given: [Compare(source, .equal, .mod(original.modRevision))],
            with: [.deleteRange(DeleteRangeRequest(source))])
        if case .done = outcome { return true }
        return false
    }
}
