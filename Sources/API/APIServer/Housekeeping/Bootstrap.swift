internal import Authorization
internal import Kinds
internal import Logging
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// What is there from the beginning, but not needed to serve: the first roles and bindings, a key
/// for tokens, and a storage class.
struct Bootstrap: Sendable {
    let store: ObjectStore
    let registry: ResourceRegistry
    let tokens: TokenIssuer
    let facts: ServerFacts
    let settledNetwork: ResolvedNetwork
    let added: KindExtension
    let surroundings: ServerEnvironment
    let log: Logger

    /// What passes before a store that took none of it is asked again.
    private static let defaultsPause = Duration.seconds(1)

    /// Makes what is missing. A store that takes no writes, as a full one, is no reason not to
    /// serve: administrators need none of it to mend the store.
    /// - Parameter isRepeated: nobody need be told once more that it fails.
    /// - Returns: whether all is there.
    func prepareDefaults(isRepeated: Bool = false) async -> Bool {
        do throws(APIFailure) {
            // First: where it is there it need only be read, and without it no account is let in.
            try await tokens.prepareTokenKey()
            try await prepareRoles()
            if facts.features.contains(.defaultStorageClass) { try await prepareStorageClass() }
            if let settings = facts.settings, settings.createsKubernetesService {
                try await prepareKubernetesService(port: settings.port)
            }
            try await migrateEvents()
            return true
        } catch {
            guard !isRepeated else { return false }
            log.warning(
                "failed to create default roles, token signing key or StorageClass, or to move events",
                metadata: ["reason": "\(error.message)"])
            return false
        }
    }

    /// Goes on until all is there.
    func keepPreparingDefaults() async {
        while !Task.isCancelled {
            // Cancelled while asleep: the loop ends.
            try? await surroundings.clock.sleep(for: Self.defaultsPause)
            if !Task.isCancelled, await prepareDefaults(isRepeated: true) { return }
        }
    }

    /// Makes the first roles, bindings, FlowSchemas and priority levels where they are missing, and
    /// completes roles and bindings that lack something.
    private func prepareRoles() async throws(APIFailure) {
        for _ in 0..<ObjectStore.attemptsMax {
            let changes = try await roleChanges()
            if changes.isEmpty { return }
            let request = TransactionRequest(
                compares: changes.map { change in
                    Compare(KeyRange(key: change.put.key), .equal, .mod(change.revision))
                },
                success: changes.map { .put($0.put) })
            do throws(KeyValueFailure) {
                // Otherwise another server was faster, and there may be nothing left to do.
                if try await store.client.transaction(request).answer.succeeded { return }
            } catch {
                throw APIFailure(error)
            }
        }
        throw .internalError("too many conflicts updating the default roles")
    }

    /// What has to be written, and the revision that it replaces.
    private func roleChanges() async throws(APIFailure) -> [(put: PutRequest, revision: Revision)] {
        let roles = DefaultRoles.clusterRoles(for: BuiltInKinds.all + added.kinds)
        let all = [
            (GroupName("clusterroles", group: AccessPolicy.group), roles),
            (
                GroupName("clusterrolebindings", group: AccessPolicy.group),
                DefaultRoles.clusterRoleBindings
            ),
            (GroupName("flowschemas", group: FlowConfiguration.group), DefaultFlows.schemas),
            (
                GroupName("prioritylevelconfigurations", group: FlowConfiguration.group),
                DefaultFlows.levels
            ),
        ]
        var wishes: [(key: Bytes, object: JSON, resource: ServedResource)] = []
        for (group, objects) in all {
            guard let resource = registry.contents.stored(group) else { continue }
            for object in objects {
                let name = object["metadata"]["name"].stringValue ?? ""
                wishes.append((resource.keys.key(namespace: nil, name: name), object, resource))
            }
        }
        // All at once: the server is not ready before, and each read may have to wait for others.
        let found = try await store.objects(wishes.map(\.key))
        var changes: [(put: PutRequest, revision: Revision)] = []
        for (wish, present) in zip(wishes, found) {
            guard let next = try repaired(present, wish.object, wish.resource) else { continue }
            changes.append(
                (
                    PutRequest(key: wish.key, value: VersionedObject(next).bytes),
                    present?.revision ?? .zero
                ))
        }
        return changes
    }

    /// What is to be there instead; nil if all is well.
    private func repaired(
        _ present: VersionedObject?, _ wanted: JSON, _ resource: ServedResource
    ) throws(APIFailure) -> JSON? {
        guard let present else {
            var object = wanted
            try ObjectMetadata.prepareForCreate(&object, resource.kind, surroundings.birth(in: nil))
            object = try ObjectAdmission.admitted(object, old: nil, resource, .main)
            guard resource.kind.kind == "FlowSchema" else { return object }
            return FlowSchemaStatus.updated(object, hasLevel: true, now: surroundings.now())
        }
        // What cannot be read is up to who has written it.
        guard present.checked.isReadable else { return nil }
        let old = try resource.parse(present)
        let next = DefaultRoles.completed(old, like: wanted)
        return next == old ? nil : next
    }
}
