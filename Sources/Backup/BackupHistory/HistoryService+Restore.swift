internal import APIServer
internal import Authorization
internal import Messages
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// The routes of `keelson restore` and `keelson backup`.
extension HistoryService {
    /// `moment`: the state that a restore to a moment would use.
    func moment(_ query: QueryParameters, _ reach: HistoryReader.Reach) async throws(APIFailure)
        -> KeelsonV1.HistoryMoment
    {
        guard let moment = try Self.moment("at", in: query) else {
            throw .badRequest("the parameter at is required")
        }
        let (state, isExact): (DatedRevision, Bool) = try await past.state(
            atOrBefore: moment, reach)
        return KeelsonV1.HistoryMoment(
            revision: state.revision.rawValue, time: state.time, isExact: isExact)
    }

    /// `backups`. Every user may see their names and times, in order to restore to one, and what one holds
    /// of the claims of a namespace that the user may list.
    func backups(_ request: HTTPRequest, _ user: UserInfo) async throws(APIFailure)
        -> KeelsonV1.SnapshotList
    {
        guard let archive = past.archive else { throw .pageNotFound }
        let isAdministrator: Bool = try await isAdministrator(user)
        if request.method == "POST" {
            guard isAdministrator else {
                throw .forbidden(
                    GroupName("backups", group: ""), "",
                    "only a cluster administrator takes or prunes backups")
            }
            guard let body = try? JSON(parsing: request.body) else {
                throw .badRequest("the body is not JSON")
            }
            return KeelsonV1.SnapshotList(try await archive.backups(body))
        }
        do throws(APIFailure) {
            var list = KeelsonV1.SnapshotList(
                try await archive.backups(
                    request.query["name"].map { KeelsonV1.SnapshotRequest(show: $0).json }))
            guard !isAdministrator else { return list }
            let namespace: String? = request.query["namespace"]
            let access = AccessAttributes(
                verb: "list", version: "v1", resource: "persistentvolumeclaims",
                namespace: namespace ?? "")
            let mayList: Bool =
                namespace == nil ? false : try await authorizer.decide(access, by: user).isAllowed
            (list.location, list.recoveryNote) = (nil, nil)
            list.items = list.items.map { given in
                var item: KeelsonV1.Snapshot = given
                item[optional: \.gaps] = nil
                item[optional: \.warnings] = nil
                item.record = item.record.map {
                    KeelsonV1.BackupRecord(
                        version: $0.version, purpose: $0.purpose,
                        claims: $0.claims.filter { mayList && $0.namespace == namespace })
                }
                return item
            }
            return list
        } catch {
            throw isAdministrator
                ? error
                : APIFailure(424, .unknown, "the backups cannot be listed: tell an administrator")
        }
    }

    private func isAdministrator(_ user: UserInfo) async throws(APIFailure) -> Bool {
        try await authorizer.decide(
            AccessAttributes(verb: "*", group: "*", resource: "*"), by: user
        ).isAllowed
    }

    /// `restore`. It writes to the store, so it takes the permission to do everything, except for
    /// the claims of a namespace.
    func restore(_ options: RestoreOptions, _ user: UserInfo, _ reach: HistoryReader.Reach)
        async throws(APIFailure) -> JSON
    {
        guard let perform = performRestore else { throw .pageNotFound }
        let isAdministrator: Bool = try await isAdministrator(user)
        let authorize: @Sendable (String, String, String) async throws(APIFailure) -> Void = {
            [authorizer] verb, resource, name throws(APIFailure) in
            try await authorizer.require(
                AccessAttributes(
                    verb: verb, version: "v1", resource: resource,
                    namespace: options.namespace ?? "",
                    name: name), user)
        }
        if !isAdministrator {
            try await authorize("list", "persistentvolumeclaims", "")
            guard options.namespace != nil, options.toNamespace == nil else {
                throw .forbidden(
                    GroupName("history", group: ""), "",
                    "only a cluster administrator restores all namespaces, or into another")
            }
            guard try await birth(of: options.namespace) <= options.revision else {
                throw .forbidden(
                    GroupName("history", group: ""), "",
                    "only a cluster administrator restores to a moment before the namespace was created"
                )
            }
        }
        let revision: Revision = try await past.revision(of: .revision(options.revision), reach)
        return try await perform(
            RestoreCall(
                options, objects: try await objects(in: options.namespace, at: revision, reach),
                user: user.name, isAdministrator: isAdministrator, authorize: authorize))
    }

    /// Those of a namespace and the cluster-scoped ones, also of kinds whose CRD is gone.
    private func objects(in namespace: String?, at revision: Revision, _ reach: HistoryReader.Reach)
        async throws(APIFailure) -> [KeyValue]
    {
        func read(_ resources: [RegistryKeys]) async throws(APIFailure) -> [KeyValue] {
            let prefixes: Set<Bytes> = Set(resources.map { $0.prefix(namespace: namespace) })
            let ranges: [KeyRange] = Dictionary(
                resources.map { ($0.prefix(namespace: namespace), $0.range(namespace: namespace)) }
            ) { $1 }.map(\.value)
            let selection: KeySelection = KeySelection(ranges: ranges) { key, _ in
                key.indices.contains { key[$0] == 0x2F && prefixes.contains(Bytes(key[...$0])) }
            }
            return try await past.keyValues(selection, at: revision, reach)
        }
        let served: [ServedResource] = reader.registry.contents.resources.filter {
            !$0.isVirtual && !$0.isComponentStatuses && !$0.isCustom
                && !["events", "leases"].contains($0.kind.resource) && $0.kind.kind != "Problem"
        }
        let builtIn: [KeyValue] = try await read(served.map(\.keys))
        let definitions: Bytes =
            served.first(where: \.isDefinition)?.keys.prefix(namespace: nil) ?? []
        let custom: [RegistryKeys] = builtIn.compactMap { stored in
            // What is no object defines nothing.
            guard stored.key.starts(with: definitions),
                let spec = try? ApiextensionsV1.CustomResourceDefinition(
                    JSON(parsing: stored.value)
                ).spec, !spec.group.isEmpty, !spec.names.plural.isEmpty
            else { return nil }
            return RegistryKeys(
                group: spec.group, resource: spec.names.plural,
                isNamespaced: spec.scope == "Namespaced")
        }
        return builtIn + (custom.isEmpty ? [] : try await read(custom))
    }
}
