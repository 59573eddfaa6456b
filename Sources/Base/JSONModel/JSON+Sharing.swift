/// Passes over a value that copy only what they change. What a write leaves alone keeps sharing its
/// storage with the stored object, so later stages see at a glance that it is the same.
extension JSON {
    /// Whether both are equal scalars, or share their storage.
    public func isIdentical(to other: JSON) -> Bool {
        if case .array(let left) = self, case .array(let right) = other {
            return left.span.isIdentical(to: right.span)
        }
        if case .object(let left) = self, case .object(let right) = other {
            return left.members.span.isIdentical(to: right.members.span)
        }
        return self == other
    }

    /// Lets `change` edit the value of each member; does nothing if this is no object.
    @inlinable
    public mutating func updateMembers<Failure: Error>(
        _ change: (_ name: String, _ value: inout JSON) throws(Failure) -> Void
    ) throws(Failure) {
        guard case .object(let object) = self else { return }
        for member in object.members {
            var value: JSON = member.value
            try change(member.name, &value)
            if !value.isIdentical(to: member.value) { self[member.name] = value }
        }
    }

    /// Lets `change` edit each item; does nothing if this is no array.
    @inlinable
    public mutating func updateItems<Failure: Error>(
        _ change: (_ index: Int, _ item: inout JSON) throws(Failure) -> Void
    ) throws(Failure) {
        guard case .array(var items) = self else { return }
        for index in items.indices {
            var item: JSON = items[index]
            try change(index, &item)
            if !item.isIdentical(to: items[index]) { items[index] = item }
        }
        self = .array(items)
    }
}
