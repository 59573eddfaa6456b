internal import Primitives
package import StoreModel

extension KeyRange {
    /// All keys.
    package static var everything: KeyRange { KeyRange(key: [0], end: [0]) }

    /// All keys that begin with a text.
    package static func prefix(_ text: String) -> KeyRange {
        var end = Bytes(text.utf8)
        while end.last == 0xFF { end.removeLast() }
        guard let last = end.last else { return .everything }
        end[end.count - 1] = last + 1
        return KeyRange(key: Bytes(text.utf8), end: end)
    }
}

/// Reads keys of a backup one after the other, in order, a page at a time.
package struct BackupReader {
    private static let pageKeys = 64

    private let image: any SavedObjects
    private let keysOnly: Bool
    private var rest: KeyRange
    private var page: ArraySlice<KeyValue> = []
    private var isAtEnd = false

    /// Starts at the first key of a range.
    package init(_ image: any SavedObjects, range: KeyRange, keysOnly: Bool = false) {
        self.image = image
        self.keysOnly = keysOnly
        rest = range
    }

    /// The next key.
    package mutating func next() -> KeyValue? {
        if page.isEmpty, !isAtEnd {
            page = image.page(rest, limit: Self.pageKeys, keysOnly: keysOnly)[...]
            isAtEnd = page.count < Self.pageKeys
            // The first key behind the last one.
            if let last = page.last { rest.key = last.key + [0] }
        }
        return page.popFirst()
    }
}
