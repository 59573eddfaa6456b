internal import ObjectHistory
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// The timeline.
extension HistoryService {
    private static let limitMax: Int64 = 1_000

    /// `changes`: the newest first.
    func changes(_ query: QueryParameters, _ user: UserInfo, _ reach: HistoryReader.Reach)
        async throws(APIFailure) -> JSON
    {
        let scope: HistoryScope = try await scope(query, user, others: ["after", "until", "limit"])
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
            scope.selection, after: after, through: last, limit: Int(limit), reach)
        // The archive has no previous values, but an earlier change in the page may.
        var earlier: [Bytes: Bytes] = [:]
        let items: [JSON] = page.events.reversed().compactMap { change in
            let stored: KeyValue = change.event.keyValue
            defer { earlier[stored.key] = stored.value }
            return scope.resource(of: stored.key).map {
                Self.item(change, change.event.previous?.value ?? earlier[stored.key], $0)
            }
        }
        var result: JSON = ["revision": .integer(last.rawValue), "items": .array(items.reversed())]
        result["next"] = page.next.map { .string(Moment.revision($0).description) }
        result["gaps"] = .array(
            page.gaps.map {
                [
                    "first": .integer($0.lowerBound.rawValue),
                    "last": .integer($0.upperBound.rawValue),
                ]
            })
        return result
    }

    private static func item(_ change: DatedEvent, _ previous: Bytes?, _ resource: ServedResource)
        -> JSON
    {
        let event: Event = change.event
        let place: [String] = BytePath(resource.keys.place(of: event.keyValue.key)).components
        var item: JSON = [
            "revision": .integer(change.revision.rawValue),
            "time": .string(Moment.time(milliseconds: change.milliseconds).description),
            "type": event.kind == .delete ? "DELETED" : event.isCreate ? "ADDED" : "MODIFIED",
            "resource": .string(name(of: resource)), "kind": .string(resource.kind.kind),
            "name": .string(place.last ?? ""),
        ]
        if resource.kind.isNamespaced { item["namespace"] = place.first.map(JSON.string) }
        // A deletion has no value, and no manager.
        guard let object = try? JSON(parsing: event.keyValue.value) else { return item }
        let summary: ChangeSummary = ChangeSummary(
            from: previous.flatMap { try? JSON(parsing: $0) }, to: object)
        item["manager"] = summary.manager.map(JSON.string)
        item["fields"] = .array(summary.fields.map(JSON.string))
        return item
    }
}
