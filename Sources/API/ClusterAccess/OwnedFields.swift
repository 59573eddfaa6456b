package import ResourceModel

/// What of an object belongs to some of its managers, as `metadata.managedFields` says it.
package enum OwnedFields {
    /// Whether all fields that some managers own in either of two states of an object are there in
    /// both, with the same values; false if they own none.
    /// - Parameter isTheirs: whether an entry of `metadata.managedFields` is one of theirs.
    package static func areSame(
        _ before: JSON, _ after: JSON, where isTheirs: (_ entry: JSON) -> Bool
    ) -> Bool {
        let old = before["metadata"]["managedFields"].arrayValue ?? []
        let new = after["metadata"]["managedFields"].arrayValue ?? []
        let entries = (old + new).filter(isTheirs)
        return !entries.isEmpty
            && entries.allSatisfy { areSame(before, after, under: $0["fieldsV1"]) }
    }

    private static func areSame(_ before: JSON?, _ after: JSON?, under fields: JSON?) -> Bool {
        guard let before, let after else { return false }
        let members = fields.objectValue?.members ?? []
        // What has nothing below it is owned as a whole.
        guard !members.isEmpty else { return before == after }
        let names = members.map(\.name)
        // Another order is a change: a deployment replaces its pods for that of their containers.
        guard ordered(names, in: before) == ordered(names, in: after) else { return false }
        return members.allSatisfy { member in
            // The dot stands for the field itself, which is there.
            member.name == "."
                || areSame(
                    part(member.name, of: before), part(member.name, of: after),
                    under: member.value)
        }
    }

    /// The elements that a list has, in its order; none where there is no list.
    private static func ordered(_ elements: [String], in value: JSON) -> [String] {
        guard let items = value.arrayValue else { return [] }
        var found: [Int: String] = [:]
        for element in elements {
            if let place = index(of: element, in: items) { found[place] = element }
        }
        return found.sorted { $0.key < $1.key }.map { $0.value }
    }

    /// The member `f:NAME` of an object, or the item `k:KEYS` or `v:VALUE` of a list.
    private static func part(_ element: String, of value: JSON) -> JSON? {
        if element.hasPrefix("f:") { return value[String(element.dropFirst(2))] }
        guard let items = value.arrayValue else { return nil }
        return index(of: element, in: items).map { items[$0] }
    }

    /// Where a list has the item `k:KEYS` or `v:VALUE`.
    private static func index(of element: String, in items: [JSON]) -> Int? {
        // What is no JSON names no item.
        guard let wanted = try? JSON(parsing: String(element.dropFirst(2))) else { return nil }
        if element.hasPrefix("v:") { return items.firstIndex(of: wanted) }
        guard element.hasPrefix("k:"), let keys = wanted.objectValue?.members else { return nil }
        return items.firstIndex { item in keys.allSatisfy { item[$0.name] == $0.value } }
    }
}
