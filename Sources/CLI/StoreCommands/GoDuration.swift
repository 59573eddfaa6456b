package import NIOCore
internal import Primitives

/// Durations as etcdctl reads and writes them.
package enum GoDuration {
    /// Reads `5s`, `1m30s`, `1.5h`, `100ms`; nil for other texts and for what is not positive.
    package static func parse(_ text: String) -> TimeAmount? {
        DurationText.nanoseconds(text).flatMap { 1..<9_000_000_000_000_000_000 ~= $0 ? .nanoseconds($0) : nil }
    }

    /// Writes the largest unit below a minute that fits, as `1.5ms`, `250µs` or `5.000546762s`.
    static func text(_ duration: TimeAmount) -> String {
        let nanoseconds = duration.nanoseconds
        switch nanoseconds {
        case ..<1_000: return "\(nanoseconds)ns"
        case ..<1_000_000: return decimal(nanoseconds, 3) + "µs"
        case ..<1_000_000_000: return decimal(nanoseconds, 6) + "ms"
        default: return decimal(nanoseconds, 9) + "s"
        }
    }

    /// The number with its last `digits` digits behind the point, without zeros at the end.
    private static func decimal(_ number: Int64, _ digits: Int) -> String {
        var text = String(number)
        let whole = text.dropLast(digits)
        var fraction = text.suffix(digits)
        while fraction.last == "0" { fraction.removeLast() }
        text = whole.isEmpty ? "0" : String(whole)
        return fraction.isEmpty ? text : "\(text).\(fraction)"
    }
}
