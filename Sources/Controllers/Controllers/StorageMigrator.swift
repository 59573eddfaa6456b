internal import APIClient
internal import Logging
internal import Objects
internal import Reconciliation
internal import ResourceModel

/// Carries out StorageVersionMigrations, one at a time. The API server stores an empty patch of this field
/// manager in the current storage version, under the current encryption key.
struct StorageMigrator: Sendable {
    static let name: String = "storage-version-migrator-controller"
    private static let kind = GroupVersionKind(
        group: "storagemigration.k8s.io", version: "v1", kind: "StorageVersionMigration")
    private static let definitions = GroupVersionKind(
        group: "apiextensions.k8s.io", version: "v1", kind: "CustomResourceDefinition")
    private static let attemptsMax: Int = 12

    let client: ObjectClient
    let clockwork: Clockwork
    let log: Logger

    /// Runs until the task is cancelled.
    func run(mayWrite: @escaping @Sendable () -> Bool) async {
        await Informer(client, Self.kind, clockwork: clockwork, log: log).run { news in
            switch news {
            case .list(let objects, _):
                for object in objects { await finish(Resource(object).name, mayWrite) }
            case .event(.added(let object)): await finish(Resource(object).name, mayWrite)
            default: break
            }
        }
    }

    private func finish(_ name: String, _ mayWrite: () -> Bool) async {
        var attempt: Int = 0
        while !Task.isCancelled {
            attempt += 1
            do throws(APIFailure) {
                if mayWrite() {
                    return try await migrate(name, isLastAttempt: attempt >= Self.attemptsMax)
                }
            } catch {
                if error.reason == .notFound { return }
                log.warning(
                    "storage version migration will be retried",
                    metadata: ["name": "\(name)", "reason": "\(error.message)"])
            }
            await clockwork.pause(milliseconds: 5_000)
        }
    }

    private func migrate(_ name: String, isLastAttempt: Bool) async throws(APIFailure) {
        let address = ObjectClient.Address(Self.kind, name: name, subresource: "status")
        let migration = Resource(try await client.get(address))
        var conditions = Conditions(migration)
        guard !conditions.isTrue("Succeeded"), !conditions.isTrue("Failed") else { return }
        var report: JSON {
            [
                "metadata": ["uid": .string(migration.uid)],
                "status": ["conditions": conditions.json],
            ]
        }
        conditions.set(
            "Running", "True", "StorageVersionMigrationInProgress", "", at: clockwork.wall())
        _ = try await client.patch(address, report)
        let spec: StoragemigrationV1.StorageVersionMigrationSpec =
            StoragemigrationV1.StorageVersionMigration(migration.json).spec
        let resource = GroupName(spec.resource.resource, group: spec.resource.group)
        do throws(APIFailure) {
            let count: Int = try await rewrite(resource)
            conditions.set(
                "Succeeded", "True", "StorageVersionMigrationSucceeded",
                "\(count) objects were rewritten", at: clockwork.wall())
        } catch {
            guard isLastAttempt || error.code < 500 && ![409, 429].contains(error.code) else {
                throw error
            }
            conditions.set(
                "Failed", "True", "StorageVersionMigrationFailed", "\(resource): \(error.message)",
                at: clockwork.wall())
        }
        conditions.set(
            "Running", "False", "StorageVersionMigrationInProgress", "", at: clockwork.wall())
        _ = try await client.patch(address, report)
    }

    private func rewrite(_ resource: GroupName) async throws(APIFailure) -> Int {
        let address = ObjectClient.Address(
            Self.definitions, name: "\(resource.name).\(resource.group)", subresource: "status")
        let definition: JSON? = try await unlessGone { () throws(APIFailure) in
            try await client.get(address)
        }
        let versions: [ApiextensionsV1.CustomResourceDefinitionVersion] =
            ApiextensionsV1.CustomResourceDefinition(definition ?? .null).spec.versions
        let storage: ApiextensionsV1.CustomResourceDefinitionVersion? = versions.first {
            $0.storage
        }
        var version: JSON? = (storage?.served == true ? storage : versions.first { $0.served }).map
        { .string($0.name) }
        let group: String = resource.group.isEmpty ? "/api" : "/apis/" + resource.group
        if version == nil {
            version = try await client.call(APIRequest("GET", group))["preferredVersion"]["version"]
        }
        let prefix: String = "\(group)/\(version.stringValue ?? "v1")"
        let objects: [Resource] = try await client.list(
            target: "\(prefix)/\(resource.name)?limit=500&fields=metadata.name"
        ).objects.map(Resource.init)
        for object in objects {
            let scope: String = object.namespace.isEmpty ? "" : "/namespaces/" + object.namespace
            let request = APIRequest(
                "PATCH",
                "\(prefix)\(scope)/\(resource.name)/\(ObjectClient.escaped(object.name))?fieldManager=\(Self.name)",
                contentType: "application/merge-patch+json", body: JSON.emptyObject.encoded)
            _ = try await unlessGone { () throws(APIFailure) in try await client.call(request) }
        }
        guard let definition, let stored = storage.map({ JSON.string($0.name) }) else {
            return objects.count
        }
        // A conflict if the CRD has changed meanwhile, and the migration starts again.
        _ = try await client.patch(
            address,
            [
                "metadata": ["resourceVersion": .string(Resource(definition).resourceVersion)],
                "status": ["storedVersions": [stored]],
            ])
        return objects.count
    }

    private func unlessGone(_ request: () async throws(APIFailure) -> JSON) async throws(APIFailure)
        -> JSON?
    {
        do throws(APIFailure) {
            return try await request()
        } catch {
            guard error.reason == .notFound else { throw error }
            return nil
        }
    }
}
