internal import APIClient
internal import Certificates
internal import Diagnosis
internal import Kinds
internal import Objects
internal import Primitives
internal import ResourceModel

/// Answers what the diagnosis asks for after it has seen the lists.
extension SnapshotReader {
    private static let connectionTimeout: Duration = .seconds(2)

    mutating func answer(_ queries: Set<ClusterSnapshot.Query>) async throws {
        var reads: [(query: ClusterSnapshot.Query, kind: KindDefinition, request: APIRequest)] = []
        var connections: [(pod: ObjectID, port: Int)] = []
        for query in queries {
            snapshot.answers[query] = .unknown
            switch query {
            case .object(let id):
                // No object can have a name that makes no path.
                guard let kind = Self.kinds[id.kind], !["", ".", ".."].contains(id.name),
                    !id.namespace.hasPrefix(".")
                else { continue }
                reads.append(
                    (query, kind, APIRequest("GET", Self.path(kind, id.namespace, id.name))))
            case .names(let name, let namespace):
                guard let kind = Self.kinds[name] else { continue }
                // Even the metadata of a Secret can hold its values, in kubectl's annotation.
                var request = APIRequest(
                    "GET", Self.path(kind, namespace) + "?includeObject=None&limit=500")
                request.headers["accept"] = Self.tableType
                reads.append((query, kind, request))
            case .connection(let pod, let port): connections.append((pod, port))
            }
        }
        reads.sort { $0.request.target < $1.request.target }
        let results = await reads.concurrentMap(width: Self.width) { [client] in
            try await client.call($0.request)
        }
        for (read, result) in zip(reads, results) {
            do {
                store(try result.get(), for: read.query)
            } catch let failure as APIFailure {
                if failure.code == 404 { snapshot.answers[read.query] = .missing }
                note(failure, of: read.kind)
            }
        }
        await connect(connections.sorted { $0 < $1 })
    }

    private mutating func store(_ response: JSON, for query: ClusterSnapshot.Query) {
        guard case .object(let id) = query else {
            snapshot.answers[query] = .names(
                response[items: "rows"].compactMap { $0["cells"][0].stringValue })
            return
        }
        var object: JSON = response
        if id.kind == "Secret" {
            snapshot.certificates[id] = Self.certificate(in: response)
            snapshot.secretFlaws[id] = IngressSecret.flaws(in: CoreV1.Secret(response))
        }
        if ["Secret", "ConfigMap"].contains(id.kind) {
            // The controller keeps its answers, and the rules read only keys and the start of a setting.
            object["metadata"]["annotations"] = nil
            object["metadata"]["managedFields"] = nil
            for field in ["data", "binaryData"] {
                for (key, value) in StringMap(response[field] ?? .null).entries {
                    object[field][key] = .string(
                        id.kind == "Secret" ? "" : String(value.prefix(1_000)))
                }
            }
        }
        snapshot.answers[query] = .object(Resource(object))
    }

    /// The diagnosis reports a TLS Secret without a readable certificate.
    static func certificate(in secret: JSON) -> ClusterSnapshot.Certificate? {
        let data: StringMap = CoreV1.Secret(secret).data
        func text(_ key: String) -> String {
            String(decoding: data[key].flatMap { Base64.decode($0) } ?? [], as: UTF8.self)
        }
        guard
            let summary = try? CertificateSummary(
                .init(certificate: text("tls.crt"), key: text("tls.key")))
        else { return nil }
        return ClusterSnapshot.Certificate(
            notBefore: WallTime(seconds: summary.notBefore),
            notAfter: WallTime(seconds: summary.notAfter),
            names: summary.names, matchesKey: summary.matchesKey)
    }

    /// Asks the API server's proxy whether anything listens on the ports. Any response of a pod says so.
    private mutating func connect(_ targets: [(pod: ObjectID, port: Int)]) async {
        let results = await targets.concurrentMap(width: 16) { [transport] in
            try await Self.proxyError(of: $0.pod, port: $0.port, transport)
        }
        for (target, result) in zip(targets, results) {
            guard case .success(let message?) = result,
                !message.contains(#/timed ?out|timeout|in time|no route|unreachable/#)
            else { continue }
            if message.contains("pods/proxy") {
                forbidden.insert("pods/proxy")
            } else {
                let isRefused: Bool =
                    message.contains("error trying to reach") && message.contains("refused")
                snapshot.answers[.connection(pod: target.pod, port: target.port)] = .connection(
                    isAccepted: !isRefused)
            }
        }
    }

    /// The start of an error's body, in lower case. Empty without an error, and nil after a timeout.
    private static func proxyError(of pod: ObjectID, port: Int, _ transport: any APITransport)
        async throws -> String?
    {
        try await withThrowingTaskGroup(of: String?.self) { group in
            defer { group.cancelAll() }
            group.addTask {
                var request = APIRequest(
                    "GET", path(.pod, pod.namespace, pod.name) + ":\(port)/proxy/keelson-status")
                request.trustsResponse = false
                let answer: any APIAnswer = try await transport.send(request)
                defer { answer.close() }
                return answer.status < 400
                    ? ""
                    : String(decoding: try await answer.next()?.prefix(2_000) ?? [], as: UTF8.self)
                        .lowercased()
            }
            group.addTask {
                try await Task.sleep(for: connectionTimeout)
                return nil
            }
            return try await group.next() ?? nil
        }
    }
}
