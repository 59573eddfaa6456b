package import APIServer
package import Logging
internal import NIOCore
internal import NIOPosix
package import ObjectHistory
internal import Objects
internal import Primitives
package import ResourceModel
package import StoreModel
internal import Transport

/// Serves the objects of a backup to the process that has opened it: on loopback, for one token. It
/// writes nothing, and calls no webhook, pod or aggregated server that the backup names.
package struct ReadOnlyServer: Sendable {
    package let port: Int
    package let token: String

    /// Serves until the process ends.
    /// - Parameters:
    ///   - state: the one that the store has.
    ///   - archive: what was before it.
    package static func start(
        _ store: any KeyValueClient, at state: DatedRevision, archive: (any HistoryArchive)?,
        added: KindExtension, surroundings: ServerEnvironment, version: String, log: Logger
    ) async throws -> ReadOnlyServer {
        let loop: any EventLoop = MultiThreadedEventLoopGroup.singleton.any()
        let token: String = (0..<4).map { _ in String(surroundings.random(), radix: 16) }.joined()
        var authentication: Authentication = Authentication()
        authentication.admit(localToken: token)
        let facts = ServerFacts(address: "127.0.0.1", keelsonVersion: version)
        var parts: APIServerParts = try await APIServerParts.make(
            loop: loop, store: store, authentication: authentication, facts: facts,
            surroundings: surroundings,
            added: added, log: log)
        let history = HistoryService(parts.service, archive: archive)
        parts.routes = [history]
        history.past.note(state)
        try await serveDefinitions(parts.service, in: parts.service.store)
        let listener: Listener = try await loop.submit { [parts] in
            try Listener(
                loop: loop, router: parts.router.value, turn: LoopTurn(loop: loop), tls: nil)
        }.get()
        let port: Int = try await listener.bind(host: "127.0.0.1", port: 0).get()
        _ = loop.makeFutureWithTask { [parts] in
            await parts.answerReads(where: onlyReads)
            withExtendedLifetime(listener) {}
        }
        return ReadOnlyServer(port: port, token: token)
    }

    private static func onlyReads(_ request: HTTPRequest) -> Bool {
        guard case .resource(let address) = ResourcePath(request.segments) else {
            return request.method == "GET"
        }
        return address.resource == "selfsubjectaccessreviews"
            || (request.method == "GET" && [nil, "status", "scale"].contains(address.subresource))
    }

    /// A kind with a conversion webhook is served only in the version that its objects have.
    static func serveDefinitions(_ service: APIService, in store: ObjectStore)
        async throws(APIFailure)
    {
        guard let resource = service.registry.definitions else { return }
        var found: [KeyValue] = []
        _ = try await store.forEachObject(resource.keys, in: nil) { found.append($0) }
        for stored in found {
            // What cannot be decoded has been reported.
            guard
                var definition = try? ApiextensionsV1.CustomResourceDefinition(
                    JSON(parsing: stored.value)), case let spec = definition.spec, !spec.isAbsent
            else { continue }
            if spec.conversion.strategy == "Webhook" {
                let keys: RegistryKeys = RegistryKeys(
                    group: spec.group,
                    resource: spec.names.plural,
                    isNamespaced: spec.scope == "Namespaced")
                let first: KeyValue? = try await store.range(
                    RangeRequest(keys.range(namespace: nil), limit: 1)
                ).answer.keyValues.first
                let saved: String? = first.flatMap {
                    StoredObject($0.value)?.value(at: "apiVersion").stringValue
                }
                var version: ApiextensionsV1.CustomResourceDefinitionVersion =
                    spec.versions.first { version in
                        saved.map { BytePath($0).name == version.name }
                            ?? version.storage
                    } ?? .absent
                version.served = true
                version.storage = true
                definition.spec.versions = [version]
                definition.spec.conversion = .absent
            }
            await service.observer.serve(definition.json, at: stored.modRevision)
        }
    }
}
