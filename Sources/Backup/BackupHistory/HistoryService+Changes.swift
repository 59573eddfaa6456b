internal import APIServer
internal import Authorization
internal import Messages
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The timeline.
extension HistoryService {
    private static let limitMax: Int64 = 1_000

    /// `changes`: the newest first.
    func changes(_ query: QueryParameters, _ user: UserInfo, _ reach: HistoryReader.Reach)
        async throws(APIFailure) -> KeelsonV1.ChangeList
    {
        let retired: DeletedCRDSelector = DeletedCRDSelector(
            served: Set(reader.registry.contents.resources.map(Self.name)),
            resource: query["resource"] ?? "",
            namespace: query["namespace"] ?? "", name: query["name"] ?? "")
        var scope: HistoryScope = HistoryScope()
        do throws(APIFailure) {
            scope = try await self.scope(query, user, others: ["after", "until", "limit"])
        } catch {
            guard error.code == 404, retired.isNamed else { throw error }
            let parts: [String] = retired.resource.split(separator: ".", maxSplits: 1).map(
                String.init)
            try await authorizer.require(
                AccessAttributes(
                    verb: retired.name.isEmpty ? "list" : "get", group: parts[1],
                    resource: parts[0],
                    namespace: retired.namespace, name: retired.name), user)
        }
        var selection: KeySelection = scope.selection
        if retired.resource.isEmpty || retired.isNamed {
            selection = KeySelection(ranges: [HistoryReader.everything]) { [selection] in
                selection.includes($0, $1) || retired.access(to: $0) != nil
            }
        }
        let limit: Int64 = try query.number("limit") ?? 100
        guard (1...Self.limitMax).contains(limit) else {
            throw .badRequest("limit must be 1 to \(Self.limitMax): \(limit)")
        }
        var (after, last): (Revision, Revision) = (.zero, try await past.newest())
        if let until = try Self.moment("until", in: query) {
            last = try await past.revision(of: until, reach)
        }
        switch try Self.moment("after", in: query) {
        case .revision(let revision)?: after = revision
        case .time(let time)? where time > reach.oldest.milliseconds:
            after = try await past.revision(of: .time(milliseconds: time), reach)
        default: break
        }
        let page: ChangePage = try await past.changes(
            selection, after: after, through: last, limit: Int(limit), reach)
        let authors: [Revision: WriteAuthor] = try await past.authors(
            of: Set(page.events.map(\.revision)), reach)
        // The archive has no previous values, but an earlier change in the page may.
        var earlier: [Bytes: Bytes] = [:]
        var items: [KeelsonV1.Change] = []
        for change in page.events.reversed() {
            let stored: KeyValue = change.event.keyValue
            let previous: Bytes? = change.event.previous?.value ?? earlier[stored.key]
            earlier[stored.key] = stored.value
            if let resource = scope.resource(of: stored.key) {
                items.append(
                    Self.item(
                        change, previous, by: authors[change.revision],
                        resource: Self.name(of: resource),
                        kind: resource.kind.kind))
            } else if let access = retired.access(to: stored.key),
                try await permits(access, at: change.revision, user)
            {
                // A deletion whose object is not known has only the plural.
                let kind: String? =
                    (try? JSON(parsing: previous.flatMap { $0.isEmpty ? nil : $0 } ?? stored.value))[
                        "kind"
                    ].stringValue
                items.append(
                    Self.item(
                        change, previous, by: authors[change.revision],
                        resource: access.resource + "." + access.group,
                        kind: kind ?? access.resource))
            }
        }
        return KeelsonV1.ChangeList(
            revision: last.rawValue, items: items.reversed(),
            next: page.next.map { Moment.revision($0).description },
            gaps: page.gaps.map {
                KeelsonV1.RevisionRange(first: $0.lowerBound.rawValue, last: $0.upperBound.rawValue)
            })
    }

    /// By the rules of `HistoryScope.add`.
    private func permits(_ given: AccessAttributes, at revision: Revision, _ user: UserInfo)
        async throws(APIFailure) -> Bool
    {
        var access: AccessAttributes = given
        if !access.namespace.isEmpty, try await revision < birth(of: access.namespace) {
            access.namespace = ""
        }
        return try await authorizer.decide(access, by: user).isAllowed
    }

    private static func item(
        _ change: DatedEvent, _ previous: Bytes?, by author: WriteAuthor?, resource: String,
        kind: String
    )
        -> KeelsonV1.Change
    {
        let event: Event = change.event
        let place: [String] = event.keyValue.key.split(separator: 0x2F).dropFirst(3).map {
            String(decoding: $0, as: UTF8.self)
        }
        var item = KeelsonV1.Change(
            revision: change.revision.rawValue,
            time: Moment.time(milliseconds: change.milliseconds).description,
            type: event.kind == .delete ? "DELETED" : event.isCreate ? "ADDED" : "MODIFIED",
            resource: resource, kind: kind, name: place.last ?? "")
        if place.count > 1 { item.namespace = place.first }
        let user: String? = author?.user
        item.user = user
        // A deletion has no value, and no manager.
        let before: JSON? = previous.flatMap { try? JSON(parsing: $0) }
        let isOwned: Bool = before.flatMap { Resource($0).controller } != nil
        guard let object = try? JSON(parsing: event.keyValue.value) else {
            item.byController = user == nil && isOwned
            return item
        }
        let summary = ChangeSummary(from: before, to: object)
        item.byController = summary.isByController(user: user, isOwned: isOwned)
        item.manager = author?.manager ?? summary.manager
        item.fields = summary.fields
        return item
    }
}
