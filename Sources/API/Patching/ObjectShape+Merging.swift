package import ResourceModel

extension ObjectShape {
    /// A live object with what was applied laid over it.
    package func merged(_ applied: JSON, over live: JSON) -> JSON {
        merged(applied, over: live, schema)
    }

    private func merged(_ applied: JSON, over live: JSON, _ schema: Schema) -> JSON {
        switch (node(live, schema), node(applied, schema)) {
        case (.members(let object, let values), .members):
            guard case .object(var result) = live else { return applied }
            for member in applied.objectValue?.members ?? [] {
                let inner = self.member(member.name, object, values: values).schema
                result[member.name] =
                    result[member.name].map { merged(member.value, over: $0, inner) }
                    ?? member.value
            }
            return .object(result)
        case (.items(let list), .items): return .array(mergedItems(applied, over: live, list))
        default: return applied
        }
    }

    /// Items in the order in which they are applied, those that only the live list has at their
    /// places between them.
    private func mergedItems(_ applied: JSON, over live: JSON, _ list: ListSchema) -> [JSON] {
        // Duplicates that are not applied stay: of two variables with one name, the last counts.
        let left: [(element: PathElement, value: JSON)] = (live.arrayValue ?? []).compactMap { item in
            element(of: item, list).map { ($0, item) }
        }
        let right = items(applied.arrayValue ?? [], list)
        let liveItems = Dictionary(left.map { ($0.element, $0.value) }) { first, _ in first }
        let isApplied = Set(right.map(\.element))
        var result: [JSON] = []
        var seen: Set<PathElement> = []
        var (mine, theirs) = (0, 0)
        while mine < left.count || theirs < right.count {
            if mine < left.count {
                let (element, item) = left[mine]
                if !isApplied.contains(element) {
                    result.append(item)
                    mine += 1
                    continue
                }
                if seen.contains(element) {
                    mine += 1
                    continue
                }
            }
            guard theirs < right.count else { break }
            let (element, item) = right[theirs]
            result.append(liveItems[element].map { merged(item, over: $0, list.items) } ?? item)
            seen.insert(element)
            theirs += 1
        }
        return result
    }

    /// What differs between two states of an object: fields that are new or have another value,
    /// and fields that are gone.
    package func difference(
        from old: JSON, to new: JSON
    ) -> (changed: FieldSet, removed: FieldSet) {
        difference(old, new, schema)
    }

    private func difference(
        _ old: JSON, _ new: JSON, _ schema: Schema
    ) -> (changed: FieldSet, removed: FieldSet) {
        var (changed, removed): ([FieldSet.Branch], [FieldSet.Branch]) = ([], [])
        func compare(_ element: PathElement, _ old: JSON?, _ new: JSON?, _ schema: Schema) {
            if let old, let new, let inner = differenceInside(old, new, schema) {
                changed.append(.init(element: element, isMember: false, below: inner.changed))
                removed.append(.init(element: element, isMember: false, below: inner.removed))
                return
            }
            // One side is absent, a whole or of another type: all of it changes.
            let added = new.map { whole(element, $0, schema) }
            if let added { changed.append(added) }
            guard var gone = old.map({ whole(element, $0, schema) }) else { return }
            if let added {
                gone.isMember = false
                gone.below = gone.below.subtracting(added.below)
            }
            removed.append(gone)
        }
        switch (node(old, schema), node(new, schema)) {
        case (.members(let object, let values), .members):
            let before = old.objectValue ?? JSONObject()
            let after = new.objectValue ?? JSONObject()
            func compareMember(_ name: String, _ old: JSON?, _ new: JSON?) {
                guard old != new else { return }
                compare(.field(name), old, new, member(name, object, values: values).schema)
            }
            for member in before.members {
                compareMember(member.name, member.value, after[member.name])
            }
            for member in after.members where !before.contains(member.name) {
                compareMember(member.name, nil, member.value)
            }
        case (.items(let list), .items):
            var before = Dictionary(
                uniqueKeysWithValues: items(old.arrayValue ?? [], list).map { ($0.element, $0.value) })
            for (element, item) in items(new.arrayValue ?? [], list) {
                let earlier = before.isEmpty ? nil : before.removeValue(forKey: element)
                if earlier != item { compare(element, earlier, item, list.items) }
            }
            for (element, item) in before { compare(element, item, nil, list.items) }
        default: break
        }
        return (FieldSet(changed), FieldSet(removed))
    }

    /// Nil unless both values are owned part by part. Null stands for an empty map or list.
    private func differenceInside(
        _ old: JSON, _ new: JSON, _ schema: Schema
    ) -> (changed: FieldSet, removed: FieldSet)? {
        switch (node(old, schema), node(new, schema)) {
        case (.members, .members), (.items, .items): difference(old, new, schema)
        case (.leaf, .members) where old.isNull && new != [:]: difference([:], new, schema)
        case (.leaf, .items) where old.isNull && new != []: difference([], new, schema)
        default: nil
        }
    }

    /// A value with all that is below it.
    private func whole(_ element: PathElement, _ value: JSON, _ schema: Schema) -> FieldSet.Branch {
        var branch = FieldSet.Branch(element: element, isMember: true)
        if case .string = value { return branch }
        switch node(value, schema) {
        case .leaf: break
        case .members(let object, let values):
            branch.below = FieldSet(
                (value.objectValue?.members ?? []).map {
                    whole(.field($0.name), $0.value, member($0.name, object, values: values).schema)
                })
        case .items(let list):
            branch.below = FieldSet(
                items(value.arrayValue ?? [], list).map { whole($0.element, $0.value, list.items) })
        }
        return branch
    }

    /// An object without the fields that were owned and are kept by nobody.
    ///
    /// A list item or map entry is pruned with its subfields, whichever field manager owns them.
    /// So does a named field in which nothing is kept: to own a part of it is to own the field
    /// (structured-merge-diff's `EnsureNamedFieldsAreMembers`).
    package func removing(_ owned: FieldSet, keeping kept: FieldSet, from object: JSON) -> JSON {
        owned.isEmpty ? object : removing(owned, keeping: kept, from: object, schema)
    }

    private func removing(
        _ owned: FieldSet, keeping kept: FieldSet, from value: JSON, _ schema: Schema
    ) -> JSON {
        switch node(value, schema) {
        case .leaf: return value
        case .members(let object, let values):
            var result = JSONObject()
            for member in value.objectValue?.members ?? [] {
                let inner = self.member(member.name, object, values: values)
                result[member.name] = remaining(
                    .field(member.name), member.value, inner.schema, owned, kept,
                    isItem: !inner.isNamed)
            }
            return .object(result)
        case .items(let list):
            return .array(
                (value.arrayValue ?? []).compactMap { item in
                    guard let element = element(of: item, list) else { return item }
                    return remaining(element, item, list.items, owned, kept, isItem: true)
                })
        }
    }

    private func remaining(
        _ element: PathElement, _ value: JSON, _ schema: Schema, _ owned: FieldSet,
        _ kept: FieldSet, isItem: Bool
    ) -> JSON? {
        guard let own = owned[element] else { return value }
        let others = kept[element]
        let isKept = others?.isMember == true || !isItem && others != nil
        if own.isMember || !isItem, !isKept { return nil }
        guard !own.below.isEmpty else { return value }
        let rest: JSON = removing(own.below, keeping: others?.below ?? FieldSet(), from: value, schema)
        // An emptied `valueFrom` or probe would be invalid.
        return !isItem && rest == .emptyObject && value != rest ? nil : rest
    }
}
