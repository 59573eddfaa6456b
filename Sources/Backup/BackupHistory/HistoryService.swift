package import APIServer
internal import Messages
package import ObjectHistory
internal import Primitives
package import ResourceModel
internal import StoreModel
internal import Synchronization

/// The routes under `/keelson/v1/history` (docs/guides/HISTORY.md).
package final class HistoryService: APIRoutes {
    package typealias Restore = @Sendable (RestoreCall) async throws(APIFailure) -> JSON

    private static let root: [String] = ["keelson", "v1", "history"]
    /// Each may hold `KeySelection.bytesMax`.
    private static let requestsMax: Int = 8
    private static let requestsOfUserMax: Int = 4

    let past: HistoryReader
    let store: ObjectStore
    let reader: ObjectReader
    let webhooks: WebhookClient
    let authorizer: Authorizer
    /// Nil for a history that cannot be restored in place.
    let performRestore: Restore?
    private let users: Mutex<[String]> = Mutex([])

    /// The store and the authorizer are the server's unless they are given.
    package init(
        _ service: APIService, archive: (any HistoryArchive)? = nil, store: ObjectStore? = nil,
        authorizer: Authorizer? = nil, restore: Restore? = nil
    ) {
        self.store = store ?? service.store
        self.authorizer = authorizer ?? service.access.authorizer
        past = HistoryReader(client: self.store.client, archive: archive)
        reader = service.reader
        webhooks = service.webhooks
        performRestore = restore
    }

    package func serve(_ exchange: Exchange, for user: UserInfo) async throws(APIFailure)
        -> Outcome?
    {
        try await answer(to: exchange.request, from: user).map(Outcome.answer)
    }

    package func run() async { await past.run() }

    /// Nil if the request is for another route.
    func answer(to request: HTTPRequest, from user: UserInfo) async throws(APIFailure) -> Answer? {
        guard request.segments.starts(with: Self.root) else { return nil }
        guard user.groups.contains(UserInfo.authenticatedGroup) else { throw .unauthorized }
        let isBackups: Bool = request.segments == Self.root + ["backups"]
        guard
            request.method == (request.segments == Self.root + ["restore"] ? "POST" : "GET")
                || isBackups && request.method == "POST"
        else {
            throw .methodNotAllowed(GroupName("history", group: ""), request.method)
        }
        let isAdmitted: Bool = users.withLock { users in
            guard users.count < Self.requestsMax,
                users.count(where: { $0 == user.name }) < Self.requestsOfUserMax
            else { return false }
            users.append(user.name)
            return true
        }
        guard isAdmitted else {
            throw .tooManyRequests("too many requests for history", retryAfterSeconds: 1)
        }
        defer { users.withLock { _ = $0.remove(at: $0.firstIndex(of: user.name) ?? 0) } }

        if isBackups { return Answer(body: try await backups(request, user).json.encoded) }
        let path: [String] = Array(request.segments.dropFirst(Self.root.count))
        guard [["moment"], ["objects"], ["restore"]].contains(path) else {
            return try await answer(at: path, request, user)
        }
        // A restore may name a backup that only the volume server's directory has.
        func relayed() async throws(APIFailure) -> Answer? {
            try await past.archive?.relay(
                request.method, request.target, headers: user.impersonationHeaders,
                body: request.body
            ).map { Answer(body: $0) }
        }
        func isExact(_ answer: Answer) -> Bool {
            KeelsonV1.HistoryMoment((try? JSON(parsing: answer.body)) ?? .null).isExact
        }
        let own: Answer
        do {
            own = try await answer(at: path, request, user)
        } catch {
            guard error.code == 410, let other = try await relayed() else { throw error }
            return other
        }
        // Where the other fails, this server's answer stands.
        guard path == ["moment"], !isExact(own), let other = try? await relayed(), isExact(other)
        else { return own }
        return other
    }

    private func answer(at path: [String], _ request: HTTPRequest, _ user: UserInfo)
        async throws(APIFailure) -> Answer
    {
        let reach: HistoryReader.Reach = try await past.reach()
        var answer: Answer
        if case .resource(let address) = ResourcePath(path) {
            answer = try await resource(at: address, request, user, reach)
        } else {
            let result: JSON
            switch path {
            case []: result = KeelsonV1.History(revision: try await past.newest().rawValue).json
            case ["objects"]: result = try await objects(request.query, user, reach).json
            case ["changes"]: result = try await changes(request.query, user, reach).json
            case ["moment"]: result = try await moment(request.query, reach).json
            case ["restore"]:
                result = try await restore(try RestoreOptions(parsing: request.body), user, reach)
            default: throw .pageNotFound
            }
            var history = KeelsonV1.History(result)
            history.oldest = KeelsonV1.HistoryStart(
                time: reach.oldest.time, revision: reach.oldest.revision.rawValue,
                source: reach.oldest == reach.store ? "store" : "backup")
            history.hasBackup = reach.archive != nil
            history.warning = reach.warning
            answer = Answer(body: history.json.encoded)
        }
        answer.headers.append(("keelson-history-oldest", reach.oldest.time))
        return answer
    }

    /// The parameter as a moment; nil if it is not given.
    static func moment(_ parameter: String, in query: QueryParameters) throws(APIFailure) -> Moment?
    {
        guard let text = query[parameter] else { return nil }
        guard let moment = Moment(text) else {
            throw .badRequest(
                "invalid \(parameter) \(GoText.quoted(text)): expected an RFC 3339 time, or a "
                    + "revision such as r4711")
        }
        return moment
    }

    /// What the parameters `resource`, `namespace` and `name` select. Without a resource, that is
    /// all which the user may read, except Events and Leases.
    func scope(_ query: QueryParameters, _ user: UserInfo, others: [String])
        async throws(APIFailure) -> HistoryScope
    {
        let known: [String] = ["resource", "namespace", "name", "timeout"] + others
        if let unknown = query.pairs.first(where: { !(known + ["relayed"]).contains($0.name) }) {
            throw .badRequest(
                "unknown parameter \(GoText.quoted(unknown.name)): expected "
                    + known.joined(separator: ", "))
        }
        func given(_ name: String) -> String? { query[name].flatMap { $0.isEmpty ? nil : $0 } }
        let (namespace, name): (String?, String?) = (given("namespace"), given("name"))
        let stored: [ServedResource] = reader.registry.contents.resources.filter {
            !$0.isVirtual && !$0.isComponentStatuses && $0.kind.version == $0.storageVersion
                && $0.kind.group != "events.k8s.io"
        }
        if let wanted = given("resource") {
            let meant: String = wanted == "events.events.k8s.io" ? "events" : wanted
            guard let resource = stored.first(where: { Self.name(of: $0) == meant }) else {
                throw .notFound(GroupName("resource", group: ""), wanted)
            }
            return try await scope(resource, namespace: namespace, name: name, user)
        }
        try Self.check(namespace, name)
        var scope: HistoryScope = HistoryScope()
        let born: Revision = try await birth(of: namespace)
        for resource in stored
        where !["events", "leases.coordination.k8s.io", "problems.keelson.dev"].contains(
            Self.name(of: resource))
        {
            let isItself: Bool =
                resource.isNamespace && namespace != nil && (name == nil || name == namespace)
            guard namespace == nil || resource.kind.isNamespaced || isItself else { continue }
            do throws(APIFailure) {
                let own: String? = isItself ? namespace : name
                try await scope.add(
                    resource, namespace: namespace, name: own,
                    born: resource.isNamespace ? birth(of: own) : born, for: user, authorizer)
            } catch {
                guard error.code == 403 else { throw error }
            }
        }
        guard !scope.isEmpty else {
            throw .forbidden(
                GroupName("history", group: ""), "",
                "User \(GoText.quoted(user.name)) cannot read any resource "
                    + (namespace.map { "in the namespace \(GoText.quoted($0))" }
                        ?? "at the cluster scope"))
        }
        return scope
    }

    func scope(_ resource: ServedResource, namespace: String?, name: String?, _ user: UserInfo)
        async throws(APIFailure) -> HistoryScope
    {
        try Self.check(namespace, name)
        if resource.kind.resource == "events", !resource.isCustom, store.client is SplitStore {
            throw .badRequest("Events have no history, because they are kept in a separate store")
        }
        var scope: HistoryScope = HistoryScope()
        try await scope.add(
            resource, namespace: namespace, name: name,
            born: birth(of: resource.isNamespace ? name : namespace), for: user, authorizer)
        return scope
    }

    /// As in `deployments.apps`.
    static func name(of resource: ServedResource) -> String {
        resource.kind.resource + (resource.kind.group.isEmpty ? "" : "." + resource.kind.group)
    }

    private static func check(_ segments: String?...) throws(APIFailure) {
        for case let segment? in segments where segment.utf8.contains(UInt8(ascii: "/")) {
            throw .badRequest("invalid name \(GoText.quoted(segment)): may not contain '/'")
        }
    }

    func birth(of namespace: String?) async throws(APIFailure) -> Revision {
        guard let namespace else { return Revision(.max) }
        let key: Bytes = RegistryKeys(group: "", resource: "namespaces", isNamespaced: false)
            .key(namespace: nil, name: namespace)
        return try await store.range(RangeRequest(KeyRange(key: key), isKeysOnly: true))
            .answer.keyValues.first?.createRevision ?? Revision(.max)
    }
}
