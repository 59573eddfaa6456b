package import Primitives
internal import ResourceModel

/// A point in a cluster's history (docs/guides/HISTORY.md).
package enum Moment: Sendable, Equatable, CustomStringConvertible {
    /// Since 1970.
    case time(milliseconds: Int64)
    case revision(Revision)

    /// Reads RFC 3339, or a revision as `r4711`.
    package init?(_ text: String) {
        if text.utf8.first == UInt8(ascii: "r") {
            guard let number = Int64(text.dropFirst()), (1..<Int64.max / 2).contains(number) else {
                return nil
            }
            self = .revision(Revision(number))
            return
        }
        guard let seconds = Timestamp.seconds(text) else { return nil }
        let fraction: Substring = text.drop { $0 != "." && $0 != "," }.dropFirst()
            .prefix(while: \.isNumber)
        self = .time(milliseconds: seconds * 1_000 + (Int64((fraction + "000").prefix(3)) ?? 0))
    }

    package var description: String {
        switch self {
        case .revision(let revision): "r\(revision)"
        case .time(let time): Timestamp.text(microseconds: time * 1_000).dropLast(4) + "Z"
        }
    }
}

/// A revision, and when it was the store's newest.
package struct DatedRevision: Sendable, Equatable {
    package var revision: Revision
    /// Since 1970.
    package var milliseconds: Int64

    package init(_ revision: Revision, milliseconds: Int64) {
        (self.revision, self.milliseconds) = (revision, milliseconds)
    }

    package var time: String { Moment.time(milliseconds: milliseconds).description }
}
