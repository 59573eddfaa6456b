internal import Certificates
internal import ClusterAccess
internal import Diagnosis
internal import Objects
internal import ResourceModel

/// Answers what the diagnosis asks for after it has seen the lists.
extension SnapshotReader {
    private static let connectionTimeout: Duration = .seconds(2)

    mutating func answer(_ queries: Set<ClusterSnapshot.Query>) throws {
        var reads:
            [(query: ClusterSnapshot.Query, kind: ResourceKind, request: ClusterClient.Request)] =
                []
        var connections: [(pod: ObjectID, port: Int)] = []
        for query in queries {
            snapshot.answers[query] = .unknown
            switch query {
            case .object(let id):
                // No object can have a name that makes no path.
                guard let place = session.place(of: id), let path = try? place.path() else {
                    continue
                }
                reads.append((query, place.kind, ClusterClient.Request("GET", path)))
            case .names(let name, let namespace):
                let kind: ResourceKind = try session.directory.kind(named: name)
                // Even the metadata of a Secret can hold its values, in kubectl's annotation.
                var request = ClusterClient.Request("GET", kind.path(namespace: namespace))
                request.accept = "application/json;as=Table;v=v1;g=meta.k8s.io"
                request.query = [("includeObject", "None"), ("limit", "500")]
                reads.append((query, kind, request))
            case .connection(let pod, let port): connections.append((pod, port))
            }
        }
        reads.sort { $0.request.path < $1.request.path }
        for (read, outcome) in zip(reads, session.client.json(all: reads.map(\.request))) {
            do {
                store(try outcome.result.get(), for: read.query)
            } catch let failure as APIFailure {
                if failure.code == 404 { snapshot.answers[read.query] = .missing }
                note(failure, of: read.kind)
            }
        }
        connect(connections.sorted { $0 < $1 })
    }

    private mutating func store(_ response: JSON, for query: ClusterSnapshot.Query) {
        guard case .object(let id) = query else {
            snapshot.answers[query] = .names(
                response[items: "rows"].compactMap { $0["cells"][0].stringValue })
            return
        }
        snapshot.answers[query] = .object(Resource(response))
        let data: StringMap = CoreV1.Secret(response).data
        func text(_ key: String) -> String {
            String(decoding: data[key].flatMap { Base64.decode($0) } ?? [], as: UTF8.self)
        }
        // The diagnosis reports a TLS Secret without a readable certificate.
        guard id.kind == "Secret",
            let summary = try? CertificateSummary(
                .init(certificate: text("tls.crt"), key: text("tls.key")))
        else { return }
        snapshot.certificates[id] = ClusterSnapshot.Certificate(
            notBefore: WallTime(seconds: summary.notBefore),
            notAfter: WallTime(seconds: summary.notAfter),
            names: summary.names, matchesKey: summary.matchesKey)
    }

    /// Asks the API server's proxy whether anything listens on the ports. Any response of a pod says so.
    private mutating func connect(_ targets: [(pod: ObjectID, port: Int)]) {
        let client = ClusterClient(session.client.endpoint, requestTimeout: Self.connectionTimeout)
        { _ in }
        let requests: [ClusterClient.Request] = targets.map { pod, port in
            var request = ClusterClient.Request(
                "GET",
                "/api/v1/namespaces/\(pod.namespace)/pods/\(pod.name):\(port)/proxy/keelson-status")
            request.trustsResponse = false
            return request
        }
        for (target, outcome) in zip(targets, client.json(all: requests)) {
            var isAccepted: Bool? = true
            if case .failure(let error) = outcome.result {
                let message: String = ((error as? APIFailure)?.message ?? "\(error)").lowercased()
                if message.contains("pods/proxy") {
                    forbidden.insert("pods/proxy")
                    isAccepted = nil
                } else if message.hasPrefix("error trying to reach"), message.contains("refused") {
                    isAccepted = false
                } else if message.contains(#/timed ?out|timeout|in time|no route|unreachable/#) {
                    isAccepted = nil
                }
            }
            snapshot.answers[.connection(pod: target.pod, port: target.port)] =
                isAccepted.map { .connection(isAccepted: $0) } ?? .unknown
        }
    }
}
