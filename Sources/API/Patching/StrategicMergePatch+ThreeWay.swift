package import ResourceModel

extension StrategicMergePatch {
    /// The patch of `kubectl apply`: it sets what `wanted` says and `live` lacks, removes what
    /// `last` said and `wanted` says no more, and leaves alone what neither names. Empty if there
    /// is nothing to do. Where the schema knows no fields it is a JSON merge patch (RFC 7386).
    /// - Parameter last: the configuration that was applied before; nil if there was none.
    package func threeWay(last: JSON?, wanted: JSON, live: JSON) -> JSON {
        changes(last, wanted, live, .object(schema), retainsKeys: false)
    }

    /// - Parameter retainsKeys: whether members exclude each other, as the sources of a volume do:
    ///   a change then removes those that are not wanted, whoever has set them.
    private func changes(
        _ last: JSON?, _ wanted: JSON, _ live: JSON, _ schema: Schema, retainsKeys: Bool
    ) -> JSON {
        var patch = JSON.emptyObject
        for name in (last.objectValue?.members ?? []).map(\.name)
        where wanted[name] == nil && live[name] != nil {
            patch[name] = JSON.null
        }
        let members = wanted.objectValue?.members ?? []
        for member in members where member.value != live[member.name] ?? .null {
            let name = member.name
            let field = fieldSchema(name, of: schema)
            switch (member.value, live[name], field) {
            case (.object, .object(let there)?, _) where !isReplaced(name, of: schema):
                let inner = changes(
                    last[name], member.value, .object(there), field,
                    retainsKeys: self.retainsKeys(name, of: schema))
                if inner != .emptyObject { patch[name] = inner }
            case (.array(let items), .array(let there)?, .array(let list))
            where list.patchMergeKey != nil:
                addChanges(last[name].arrayValue ?? [], items, there, list, as: name, to: &patch)
            default: patch[name] = member.value
            }
        }
        if retainsKeys, patch != .emptyObject, !members.isEmpty {
            patch["$retainKeys"] = .array(members.map { .string($0.name) })
        }
        return patch
    }

    private func retainsKeys(_ name: String, of schema: Schema) -> Bool {
        guard case .object(let object) = table.resolve(schema) else { return false }
        return object.field(name)?.retainsKeys == true
    }

    /// Of a list that is merged item by item.
    private func addChanges(
        _ last: [JSON], _ wanted: [JSON], _ live: [JSON], _ list: ListSchema, as name: String,
        to patch: inout JSON
    ) {
        let key = list.patchMergeKey ?? ""
        guard key.isEmpty || Self.tellsApart(key, wanted) && Self.tellsApart(key, live) else {
            // As one port for TCP and UDP: merged by its number, one of the two would be lost.
            patch[name] = .array(wanted + [["$patch": "replace"]])
            return
        }
        let identity: (JSON) -> JSON = { key.isEmpty ? $0 : [key: $0[key] ?? .null] }
        let (lastIDs, wantedIDs) = (last.map(identity), wanted.map(identity))
        let liveIDs = live.map(identity)
        var items = zip(wanted, wantedIDs).compactMap { item, id -> JSON? in
            guard let there = liveIDs.firstIndex(of: id) else { return item }
            var inner = changes(
                lastIDs.firstIndex(of: id).map { last[$0] }, item, live[there], list.items,
                retainsKeys: list.retainsKeys)
            guard inner != .emptyObject else { return nil }
            inner[key] = item[key]
            return inner
        }
        if !items.isEmpty || liveIDs.filter(wantedIDs.contains) != wantedIDs {
            patch[Self.orderPrefix + name] = .array(wantedIDs)
        }
        let gone = liveIDs.filter { lastIDs.contains($0) && !wantedIDs.contains($0) }
        if !key.isEmpty {
            items += gone.map { ["$patch": "delete", key: $0[key] ?? .null] }
        } else if !gone.isEmpty {
            patch[Self.deletePrefix + name] = .array(gone)
        }
        if !items.isEmpty { patch[name] = .array(items) }
    }

    /// Whether each item has a value of its own under a key.
    private static func tellsApart(_ key: String, _ items: [JSON]) -> Bool {
        Set(items.compactMap { $0[key]?.encoded }).count == items.count
    }
}
