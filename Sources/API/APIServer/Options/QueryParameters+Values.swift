internal import Primitives
package import ResourceModel

/// Values of parameters, each refused in the words of Kubernetes where it is none.
extension QueryParameters {
    /// True or false as Go reads them; nil if it is not given.
    package func flag(_ name: String) throws(APIFailure) -> Bool? {
        guard let text = self[name], !text.isEmpty else { return nil }
        switch text {
        case "1", "t", "T", "true", "TRUE", "True": return true
        case "0", "f", "F", "false", "FALSE", "False": return false
        default: throw .badRequest("invalid value \"\(text)\" of \(name): expected true or false")
        }
    }

    /// A whole number; nil if it is not given.
    package func number(_ name: String) throws(APIFailure) -> Int64? {
        guard let text = self[name], !text.isEmpty else { return nil }
        guard let number = Int64(text) else {
            throw .badRequest("invalid value \"\(text)\" of \(name): expected a whole number")
        }
        return number
    }

    /// A resourceVersion; nil if it is not given.
    func resourceVersion() throws(APIFailure) -> Int64? {
        guard let text = self["resourceVersion"], !text.isEmpty else { return nil }
        guard let number = Int64(text), number >= 0 else {
            throw .invalidOptions(
                "ListOptions",
                [
                    .invalid(
                        "resourceVersion", .string(text),
                        "strconv.ParseUint: parsing \(GoText.quoted(text)): invalid syntax")
                ])
        }
        return number
    }

    /// The longest that a request may wait for the store (Kubernetes' --request-timeout).
    private static let patienceMillisecondsMax: Int64 = 60_000

    /// How long a request may wait for the store: what `timeout` says as Go writes it (`1m30s`),
    /// at most a minute.
    func patienceMilliseconds() throws(APIFailure) -> Int64 {
        guard let text = self["timeout"], !text.isEmpty, text != "0" else {
            return Self.patienceMillisecondsMax
        }
        guard let nanoseconds = DurationText.nanoseconds(text), nanoseconds >= 0 else {
            throw .badRequest("invalid value \"\(text)\" of timeout: expected a time as in 1m30s")
        }
        guard nanoseconds > 0 else { return Self.patienceMillisecondsMax }
        return min((nanoseconds - 1) / 1_000_000 + 1, Self.patienceMillisecondsMax)
    }
}
