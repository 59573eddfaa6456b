internal import Foundation
internal import HTTPClient
internal import Primitives
internal import ResourceModel

/// The part of S3 that backups use, in memory. The caller's fiber blocks.
final class SimulatedBucket {
    enum Health: CaseIterable {
        case sound
        /// It refuses connections, or responds with an error.
        case away, failing
        /// It carries out every second write, and then loses the response.
        case losesResponses
        case slow
    }

    static let endpoint: String = "http://bucket.invalid"

    var health: Health = .sound
    private let fault: BackupFault?
    private var objects: [String: (content: Bytes, seconds: Int64)] = [:]

    init(fault: BackupFault?) { self.fault = fault }

    func respond(to request: HTTPRequest) throws(HTTPFailure) -> (head: HTTPHead, body: Bytes) {
        block(for: Network.latency * (health == .slow ? 400 : 4))
        guard health != .away, Scheduler.shared.current.machine?.link == .up else {
            throw .refused(Self.endpoint)
        }
        guard health != .failing else { return Self.error(503, "SlowDown") }
        let parts: [String] = request.address.dropFirst(Self.endpoint.count).split(separator: "?")
            .map(String.init)
        let key: String = BytePath(parts[0].removingPercentEncoding ?? "").components.dropFirst()
            .joined(separator: "/")
        switch request.method {
        case "GET" where key.isEmpty: return Self.success(listing(parts.last ?? ""))
        case "GET", "HEAD":
            guard let content = objects[key]?.content else { return Self.error(404, "NoSuchKey") }
            // The client skips what lies outside the range that it has asked for.
            return (Self.success(content).head, request.method == "GET" ? content : [])
        case "PUT" where fault == .losesSafetyMarks && key.contains("/safety/"): break
        case "PUT":
            objects[key] = (request.body ?? [], Scheduler.shared.wallNanoseconds / 1_000_000_000)
        case "DELETE": objects[key] = nil
        default: return Self.error(501, "NotImplemented")
        }
        if health == .losesResponses, Scheduler.shared.random.chance(0.5) {
            throw .lost("connection reset")
        }
        return Self.success([])
    }

    private func listing(_ text: String) -> Bytes {
        var query: [Substring: String] = [:]
        for pair in text.split(separator: "&").map({ $0.split(separator: "=") })
        where pair.count == 2 {
            query[pair[0]] = pair[1].removingPercentEncoding
        }
        let prefix: Bytes = Bytes((query["prefix"] ?? "").utf8)
        let entries: [String] = objects.filter { key, _ in
            key.utf8.starts(with: prefix) && key > query["start-after"] ?? ""
                && (query["delimiter"] == nil || !key.utf8.dropFirst(prefix.count).contains(0x2F))
        }.sorted { $0.key < $1.key }.map {
            "<Contents><Key>\($0)</Key><Size>\($1.content.count)</Size>"
                + "<LastModified>\(Timestamp.text(seconds: $1.seconds))</LastModified></Contents>"
        }
        return Bytes("<ListBucketResult>\(entries.joined())</ListBucketResult>".utf8)
    }

    private static func success(_ body: Bytes) -> (head: HTTPHead, body: Bytes) {
        (HTTPHead(status: 200, headers: [HTTPHeader("content-length", "\(body.count)")]), body)
    }

    private static func error(_ status: Int, _ code: String) -> (head: HTTPHead, body: Bytes) {
        (HTTPHead(status: status, headers: []), Bytes("<Error><Code>\(code)</Code></Error>".utf8))
    }
}
