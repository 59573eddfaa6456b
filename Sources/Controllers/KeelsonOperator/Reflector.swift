internal import APIClient
internal import ClusterConnection
internal import Logging
internal import Operators
internal import Planning
internal import ResourceModel

/// Keeps the cache of one kind current: lists, watches, resumes after a lost connection, and lists
/// again after any other error.
struct Reflector: Sendable {
    private static let firstDelay: Duration = .milliseconds(100)
    private static let longestDelay: Duration = .seconds(5)

    let kind: GroupVersionKind
    /// Empty for all.
    let namespace: String
    let engine: Engine
    let log: Logger
    let enqueue: @Sendable ([Engine.Work]) -> Void

    func run(onList: @Sendable () -> Void) async {
        var version: Int64?
        var delay: Duration = Self.firstDelay
        while !Task.isCancelled {
            let start: ContinuousClock.Instant = .now
            do throws(APIFailure) {
                if version == nil {
                    version = try await list()
                    onList()
                }
                try await watch(from: &version)
            } catch {
                if error.needsRelist || ![429, 503].contains(error.code) { version = nil }
                if !Task.isCancelled {
                    log.log(
                        level: error.needsRelist ? .info : .warning,
                        version == nil ? "watch failed, listing again" : "watch failed, resuming",
                        metadata: ["kind": "\(kind)", "error": "\(error.message)"])
                }
            }
            if ContinuousClock.now - start > Self.longestDelay { delay = Self.firstDelay }
            try? await Task.sleep(for: delay * Double.random(in: 1..<2))
            delay = min(delay * 2, Self.longestDelay)
        }
    }

    private func list() async throws(APIFailure) -> Int64 {
        let isNamespaced: Bool = try await engine.client.discovery.resource(for: kind).isNamespaced
        let (entries, version): ([CacheEntry], Int64) =
            try await engine.client.list(kind, namespace: namespace, convert: CacheEntry.init)
        enqueue(
            engine.replace(
                kind, with: entries, version: version, namespace: isNamespaced ? namespace : ""))
        return version
    }

    private func watch(from version: inout Int64?) async throws(APIFailure) {
        let discovery: Discovery = engine.client.discovery
        let target: String =
            try await discovery.path(kind, namespace: namespace)
            + "?watch=true&allowWatchBookmarks=true&resourceVersion=\(version ?? 0)"
        let response: any APIAnswer = try await discovery.transport.send(APIRequest("GET", target))
        defer { response.close() }
        if response.status != 200 { _ = try await Discovery.json(of: response) }
        var lines: LineBuffer = LineBuffer()
        while let piece = try await response.next() {
            guard lines.append(piece) else { throw .internalError("a watch event is too long") }
            while let line = lines.take() {
                guard let event = try? JSON(parsing: line), let json = event["object"] else {
                    throw .internalError("a watch event is malformed")
                }
                let object: Resource = Resource(json)
                switch event["type"].stringValue {
                case "ADDED", "MODIFIED":
                    enqueue(engine.observe(object, of: kind, isDeleted: false))
                case "DELETED": enqueue(engine.observe(object, of: kind, isDeleted: true))
                case "BOOKMARK": break
                default: throw APIFailure(status: json) ?? .internalError("unknown watch event")
                }
                version = object.version
            }
        }
    }
}
