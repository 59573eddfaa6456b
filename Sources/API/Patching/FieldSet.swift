package import ResourceModel

/// A set of fields, as somebody owns them: a tree of path elements, of which some are members.
///
/// Each level is a sorted array, so that set operations are merges and nothing is hashed.
package struct FieldSet: Sendable, Equatable {
    /// An element, and what is in the set at and below it.
    struct Branch: Sendable, Equatable {
        var element: PathElement
        var isMember: Bool
        var below: FieldSet = FieldSet()

        var isEmpty: Bool { !isMember && below.isEmpty }
    }

    /// Sorted by element; none is empty.
    private var branches: [Branch] = []

    /// The empty set.
    package init() {}

    /// Takes branches with distinct elements, in any order.
    init(_ given: consuming [Branch]) {
        branches = given
        branches.removeAll { $0.isEmpty }
        if branches.count > 1 { branches.sort { $0.element < $1.element } }
    }

    /// Whether nothing is in the set.
    package var isEmpty: Bool { branches.isEmpty }

    /// What is in the set at and below an element.
    subscript(element: PathElement) -> Branch? { position(of: element).map { branches[$0] } }

    private func position(of element: PathElement) -> Int? {
        var (low, high): (Int, Int) = (0, branches.count)
        while low < high {
            let middle: Int = (low + high) / 2
            if branches[middle].element < element { low = middle + 1 } else { high = middle }
        }
        return low < branches.count && branches[low].element == element ? low : nil
    }

    /// Adds a path.
    package mutating func insert(_ path: some Collection<PathElement>) {
        self = union(
            path.reversed().reduce(FieldSet()) { below, element in
                FieldSet([Branch(element: element, isMember: below.isEmpty, below: below)])
            })
    }

    /// Takes an element out of the set, but not what is below it.
    package mutating func remove(member element: PathElement) {
        guard let index = position(of: element), branches[index].isMember else { return }
        branches[index].isMember = false
        if branches[index].isEmpty { branches.remove(at: index) }
    }

    /// Whether a path is in the set.
    package func contains(_ path: some Collection<PathElement>) -> Bool {
        guard let first = path.first, let branch = self[first] else { return false }
        return path.count == 1 ? branch.isMember : branch.below.contains(path.dropFirst())
    }

    /// What is in either set.
    package func union(_ other: FieldSet) -> FieldSet {
        merged(with: other, keepsOwn: true, keepsOthers: true) {
            ($0.isMember || $1.isMember, $0.below.union($1.below))
        }
    }

    /// What is in both sets.
    package func intersection(_ other: FieldSet) -> FieldSet {
        merged(with: other, keepsOwn: false, keepsOthers: false) {
            ($0.isMember && $1.isMember, $0.below.intersection($1.below))
        }
    }

    /// What is in this set alone.
    package func subtracting(_ other: FieldSet) -> FieldSet {
        merged(with: other, keepsOwn: true, keepsOthers: false) {
            ($0.isMember && !$1.isMember, $0.below.subtracting($1.below))
        }
    }

    /// What is in this set and neither in the other one nor below a member of it.
    package func subtractingTrees(_ other: FieldSet) -> FieldSet {
        merged(with: other, keepsOwn: true, keepsOthers: false) {
            $1.isMember ? (false, FieldSet()) : ($0.isMember, $0.below.subtractingTrees($1.below))
        }
    }

    /// The members that have some of the other set below them, and that are in nothing which both sets have.
    func blocks(around other: FieldSet) -> FieldSet {
        merged(with: other, keepsOwn: false, keepsOthers: false) { own, theirs in
            if own.isMember, theirs.isMember { return (false, FieldSet()) }
            return (own.isMember, own.below.blocks(around: theirs.below))
        }
    }

    /// The flags say what becomes of an element that only one set has.
    private func merged(
        with other: FieldSet, keepsOwn: Bool, keepsOthers: Bool,
        _ both: (Branch, Branch) -> (isMember: Bool, below: FieldSet)
    ) -> FieldSet {
        if other.isEmpty { return keepsOwn ? self : FieldSet() }
        if isEmpty { return keepsOthers ? other : FieldSet() }
        var result: FieldSet = FieldSet()
        result.branches.reserveCapacity(branches.count)
        var theirs: Int = 0
        for own in branches {
            while theirs < other.branches.count, other.branches[theirs].element < own.element {
                if keepsOthers { result.branches.append(other.branches[theirs]) }
                theirs += 1
            }
            guard theirs < other.branches.count, other.branches[theirs].element == own.element
            else {
                if keepsOwn { result.branches.append(own) }
                continue
            }
            var joined: Branch = own
            (joined.isMember, joined.below) = both(own, other.branches[theirs])
            if !joined.isEmpty { result.branches.append(joined) }
            theirs += 1
        }
        if keepsOthers { result.branches += other.branches[theirs...] }
        return result
    }

    /// All paths in order.
    package var paths: [[PathElement]] {
        branches.flatMap { branch in
            (branch.isMember ? [[branch.element]] : [])
                + branch.below.paths.map { [branch.element] + $0 }
        }
    }
}

extension FieldSet {
    /// Reads `fieldsV1`; nil if it is malformed.
    package init?(fieldsV1: JSON) {
        guard case .object(let object) = fieldsV1 else { return nil }
        var found: [Branch] = []
        found.reserveCapacity(object.count)
        for member in object.members where !member.name.hasSameBytes(as: ".") {
            guard let element = PathElement(text: member.name),
                case .object(let inner) = member.value, let set = FieldSet(fieldsV1: member.value)
            else { return nil }
            found.append(
                Branch(element: element, isMember: inner.isEmpty || inner.contains("."), below: set))
        }
        self.init(found)
    }

    /// As `fieldsV1`: what has nothing below it is a member, what has says so with a dot.
    package var fieldsV1: JSON { json(withDot: false) }

    private func json(withDot: Bool) -> JSON {
        guard !isEmpty else { return .emptyObject }
        var members: [JSONObject.Member] = []
        members.reserveCapacity(branches.count + 1)
        if withDot { members.append(.init(".", .emptyObject)) }
        for branch in branches {
            members.append(.init(branch.element.text, branch.below.json(withDot: branch.isMember)))
        }
        return .object(JSONObject(uniqueMembers: members))
    }
}
