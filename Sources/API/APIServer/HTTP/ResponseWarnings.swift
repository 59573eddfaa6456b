internal import ResourceModel
internal import Synchronization

/// Collects the `Warning` headers of one request. Repeats are dropped: a write may be retried.
final class ResponseWarnings: Sendable {
    /// Kubernetes' limit for all warnings of a response.
    private static let charactersMax: Int = 4_096

    private let texts: Mutex<[String]> = Mutex([])

    func add(_ warnings: [String]) {
        guard !warnings.isEmpty else { return }
        texts.withLock { texts in
            var room: Int = texts.reduce(Self.charactersMax) { $0 - $1.unicodeScalars.count }
            for warning in warnings where room > 0 && !warning.isEmpty {
                guard !texts.containsExactly(warning) else { continue }
                texts.append(String(String.UnicodeScalarView(warning.unicodeScalars.prefix(room))))
                room -= warning.unicodeScalars.count
            }
        }
    }

    var headers: [(name: String, value: String)] {
        texts.withLock { $0.map { ("warning", "299 - \(GoText.quoted($0))") } }
    }
}
