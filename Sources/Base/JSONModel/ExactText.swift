/// A string that is compared, ordered and hashed by its UTF-8 bytes, as Go and etcd do.
///
/// `String` compares by Unicode canonical equivalence: `"\u{e9}" == "e\u{301}"`, and the Kelvin
/// sign equals `K`. Use this type as the key of every set or dictionary that holds users' text.
public struct ExactText: Sendable, Hashable, Comparable {
    public var string: String

    public init(_ string: String) { self.string = string }

    public static func == (left: Self, right: Self) -> Bool {
        left.string.hasSameBytes(as: right.string)
    }

    public static func < (left: Self, right: Self) -> Bool {
        if let first = left.string.words.sortKey, let second = right.string.words.sortKey {
            return first < second
        }
        return compareBytes(left.string, right.string) < 0
    }

    public func hash(into hasher: inout Hasher) { hashBytes(of: string, into: &hasher) }
}

extension String {
    public var exact: ExactText { ExactText(self) }

    /// Equality of UTF-8 bytes. See `ExactText`.
    @inlinable @inline(__always)
    public func hasSameBytes(as other: String) -> Bool {
        let (own, others): (StringWords, StringWords) = (words, other.words)
        if own.low == others.low, own.high == others.high { return true }
        if own.isInline, others.isInline { return false }
        return utf8.count == other.utf8.count && compareBytes(self, other) == 0
    }
}

extension [String] {
    /// `contains`, by UTF-8 bytes.
    public func containsExactly(_ text: String) -> Bool {
        contains { $0.hasSameBytes(as: text) }
    }
}

extension JSON {
    /// Strings and member names are compared by their UTF-8 bytes.
    public static func == (left: JSON, right: JSON) -> Bool {
        // A switch over both would copy them.
        switch left {
        case .null: if case .null = right { true } else { false }
        case .bool(let left): left == right.boolValue
        case .integer(let left): left == right.integerValue
        case .number(let left): if case .number(let right) = right { left == right } else { false }
        case .string(let left):
            if case .string(let right) = right { left.hasSameBytes(as: right) } else { false }
        case .array(let left): if case .array(let right) = right { left == right } else { false }
        case .object(let left): if case .object(let right) = right { left == right } else { false }
        }
    }
}

extension JSONObject.Member {
    public static func == (left: Self, right: Self) -> Bool {
        left.name.hasSameBytes(as: right.name) && left.value == right.value
    }
}
