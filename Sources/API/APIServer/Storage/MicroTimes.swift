internal import Primitives
internal import ResourceModel

/// The `MicroTime` fields of stored objects. Earlier releases stored them as they were given, and
/// one without six decimals makes a whole list unreadable for Go's clients.
enum MicroTimes {
    private static let lease: Bytes = Bytes(
        #"{"apiVersion":"coordination.k8s.io/v1","kind":"Lease""#.utf8)
    private static let event: Bytes = Bytes(#"{"apiVersion":"v1","kind":"Event""#.utf8)
    /// Of `2026-11-25T03:00:00.000001Z`.
    private static let canonicalBytes: Int = 27

    /// Those that are not in the canonical form, each with that form. Only they are parsed.
    static func repairs(of stored: Bytes) -> [(path: String, value: JSON)] {
        let paths: [String] =
            stored.starts(with: lease)
            ? ["spec.acquireTime", "spec.renewTime"]
            : stored.starts(with: event) ? ["eventTime", "series.lastObservedTime"] : []
        guard !paths.isEmpty, let object = StoredObject(stored) else { return [] }
        return paths.compactMap { path in
            guard let text = object.value(at: path).stringValue,
                text.utf8.count != canonicalBytes || text.utf8.last != UInt8(ascii: "Z")
            else { return nil }
            return Timestamp.canonical(text, isMicro: true).map { (path, .string($0)) }
        }
    }
}
