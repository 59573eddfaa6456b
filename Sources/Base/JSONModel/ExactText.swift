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
        if left.string.utf8Span.isKnownASCII, right.string.utf8Span.isKnownASCII {
            return left.string < right.string
        }
        return left.string.utf8.lexicographicallyPrecedes(right.string.utf8)
    }

    public func hash(into hasher: inout Hasher) { hashBytes(of: string, into: &hasher) }
}

extension String {
    public var exact: ExactText { ExactText(self) }

    /// Equality of UTF-8 bytes. See `ExactText`.
    @inlinable
    public func hasSameBytes(as other: String) -> Bool {
        // Most names differ in length, which takes no call to see. `==` never fails on equal bytes.
        utf8.count == other.utf8.count && self == other && hasSameSpelling(as: other)
    }

    @usableFromInline
    func hasSameSpelling(as other: String) -> Bool {
        utf8Span.isKnownASCII || utf8.elementsEqual(other.utf8)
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
        switch (left, right) {
        case (.null, .null): true
        case (.bool(let left), .bool(let right)): left == right
        case (.integer(let left), .integer(let right)): left == right
        case (.number(let left), .number(let right)): left == right
        case (.string(let left), .string(let right)): left.hasSameBytes(as: right)
        case (.array(let left), .array(let right)): left == right
        case (.object(let left), .object(let right)): left == right
        default: false
        }
    }
}

extension JSONObject.Member {
    public static func == (left: Self, right: Self) -> Bool {
        left.name.hasSameBytes(as: right.name) && left.value == right.value
    }
}
