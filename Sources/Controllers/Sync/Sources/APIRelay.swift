internal import APIClient
internal import HealthPages
internal import NIOCore
internal import NIOHTTP1
internal import Objects
internal import Primitives
internal import ResourceModel
internal import SyncPlanning
internal import Synchronization

/// Lets Helm read the cluster, on loopback and for one render. Helm gets no credential, and can write nothing.
final class APIRelay: Sendable {
    private let account: any APITransport
    private let controller: any APITransport
    private let home: String
    /// The namespace of the release, and the one that has Helm's records of it.
    private let records: (release: String, actual: String)
    /// The kinds that the commit will add.
    private let pending: [MemberKind]
    /// Other users of the machine can reach the port.
    private let secret: String = (0..<4).map { _ in String(UInt64.random(in: 0 ... .max), radix: 16)
    }.joined()
    private let refused = Mutex<Set<String>>([])

    init(
        _ checker: ObjectChecker, records: (release: String, actual: String), pending: [MemberKind]
    ) {
        self.records = records
        account = checker.accountTransport
        controller = checker.controllerTransport
        home = checker.set.spec.defaultNamespace
        self.pending = pending
    }

    var warnings: [String] {
        refused.withLock { $0.sorted() }.prefix(5).map {
            "the set's account may not read \($0), so the chart's lookup has found nothing"
        }
    }

    /// - Parameter work: gets the port and a kubeconfig.
    func serve<Value>(_ work: (Int, JSON) async throws -> Value) async throws -> Value {
        let channel: any Channel = try await RequestServer.start(
            host: "127.0.0.1", port: 0, bodyBytesMax: 0, prepare: { _ in }, admits: { _ in true },
            contentType: {
                self.isAggregated($0) ? ObjectClient.discoveryType : "application/json"
            },
            handle: { head, _ in await self.respond(to: head) })
        defer { channel.close(promise: nil) }
        let port: Int = channel.localAddress?.port ?? 0
        return try await work(
            port,
            [
                "apiVersion": "v1", "kind": "Config", "current-context": "set",
                "contexts": [["name": "set", "context": ["cluster": "set"]]],
                "clusters": [
                    [
                        "name": "set",
                        "cluster": ["server": .string("http://127.0.0.1:\(port)/\(secret)")],
                    ]
                ],
            ])
    }

    /// With aggregated discovery, Helm asks no API group by itself, and so waits for none that is unreachable.
    private func isAggregated(_ head: HTTPRequestHead) -> Bool {
        ["/\(secret)/api", "/\(secret)/apis"].contains(String(head.uri.prefix { $0 != "?" }))
            && head.headers["accept"].contains { $0.contains(ObjectClient.discoveryType) }
    }

    private func respond(to head: HTTPRequestHead) async -> (status: Int, body: Bytes) {
        let target = String(head.uri.dropFirst(secret.count + 1))
        let path = String(target.prefix { $0 != "?" })
        guard head.method == .GET, head.uri.hasPrefix("/\(secret)/"), !BytePath(path).hasDotDot,
            !target.contains("watch=")
        else {
            return Self.failure(405, "MethodNotAllowed", "Helm may only read here")
        }
        let isRecords: Bool =
            target.hasPrefix("/api/v1/namespaces/\(records.release)/secrets?labelSelector=name%3D")
            && target.contains("%2Cowner%3Dhelm")
        var request = APIRequest(
            "GET",
            isRecords
                ? "/api/v1/namespaces/\(records.actual)/secrets" + target.dropFirst(path.count)
                : target)
        if isAggregated(head) { request.headers["accept"] = ObjectClient.discoveryType }
        // An account needs no access to Secrets for the records of releases in its set's namespace.
        let transport: any APITransport =
            isRecords && records.release == home ? controller : account
        do throws(APIFailure) {
            let answer: any APIAnswer = try await transport.send(request)
            let body: Bytes = try await answer.body()
            if answer.status == 403 {
                refused.withLock { _ = $0.insert(path) }
                return Self.failure(404, "NotFound", "not found")
            }
            guard [200, 404].contains(answer.status),
                let extended = discovery(path, answer.status == 200 ? body : [])
            else { return (answer.status, body) }
            return (200, extended.encoded)
        } catch {
            return Self.failure(503, "ServiceUnavailable", error.message)
        }
    }

    /// A discovery document with the pending kinds; nil for any other response.
    private func discovery(_ path: String, _ body: Bytes) -> JSON? {
        let own: [MemberKind] = pending.filter {
            path == "/apis" || path == "/apis/\($0.type.groupVersion)"
        }
        guard let first = own.first else { return nil }
        var document: JSON =
            (try? JSON(parsing: body))
            ?? [
                "kind": "APIResourceList", "apiVersion": "v1",
                "groupVersion": .string("\(first.type.groupVersion)"),
            ]
        guard document["items"] == nil else { return MemberKind.adding(own, to: document) }
        guard path == "/apis" else {
            document[items: "resources"] += own.map {
                [
                    "name": .string($0.resource),
                    "singularName": .string($0.type.kind.lowercased()),
                    "kind": .string($0.type.kind), "namespaced": .bool($0.isNamespaced),
                    "verbs": ["get", "list"],
                ]
            }
            return document
        }
        var groups: [JSON] = document[items: "groups"]
        for type in own.map(\.type) {
            let version: JSON = [
                "groupVersion": .string("\(type.groupVersion)"), "version": .string(type.version),
            ]
            if let index = groups.firstIndex(where: { $0[string: "name"] == type.group }) {
                if !groups[index][items: "versions"].contains(where: {
                    $0["version"] == version["version"]
                }) {
                    groups[index][items: "versions"].append(version)
                }
            } else {
                groups.append([
                    "name": .string(type.group), "versions": [version], "preferredVersion": version,
                ])
            }
        }
        document[items: "groups"] = groups
        return document
    }

    private static func failure(_ code: Int, _ reason: String, _ message: String) -> (
        status: Int, body: Bytes
    ) {
        let status: JSON = [
            "apiVersion": "v1", "kind": "Status", "status": "Failure", "reason": .string(reason),
            "message": .string(message), "code": .integer(Int64(code)),
        ]
        return (code, status.encoded)
    }
}
