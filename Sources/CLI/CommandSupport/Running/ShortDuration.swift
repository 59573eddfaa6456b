internal import Primitives

/// Times as Go writes them: `500ms`, `30s`, `1m30s`, `2h`.
package enum ShortDuration {
    /// Reads a time; a bare number counts seconds. Nil for none at all (`0`).
    /// - Throws: if the text is no time.
    package static func parse(_ text: String, flag: String) throws -> Duration? {
        guard let seconds = seconds(text), abs(seconds) < 1e9 else {
            throw CommandFailure(
                "invalid argument \"\(text)\" for \"--\(flag)\" flag: "
                    + "expected a time such as 500ms, 5s or 1m30s")
        }
        return seconds == 0 ? nil : .seconds(seconds)
    }

    private static func seconds(_ text: String) -> Double? {
        Double(text) ?? DurationText.nanoseconds(text).map { Double($0) / 1e9 }
    }
}
