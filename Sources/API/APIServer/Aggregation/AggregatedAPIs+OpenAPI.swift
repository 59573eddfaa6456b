internal import HTTPClient
internal import Objects
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// The OpenAPI documents of aggregated servers. They are fetched when a client wants them.
extension AggregatedAPIs {
    /// For so long a document is served without asking its server again.
    private static let documentSeconds: Int64 = 60

    /// The available APIServices by their place, as in `apis/GROUP/VERSION`.
    var availableServices: [(place: String, service: JSON)] {
        let names: Set<String> = aggregator.resourceLists.withLock { Set($0.keys) }
        return remoteAPIServices.filter { names.contains(Resource($0).name) }
            .map {
                let spec: ApiregistrationV1.APIServiceSpec = ApiregistrationV1.APIService($0).spec
                return (
                    "apis/\(spec.group)/\(spec.version)",
                    $0
                )
            }
    }

    /// Nil if the server has no such document, or does not respond: the others are served anyway.
    func document(at path: String, of service: JSON) async -> Bytes? {
        let key: String = Resource(service).uid + path
        let now: Int64 = surroundings.now()
        if let known = aggregator.documents.withLock({ $0[key] }),
            abs(now - known.seconds) < Self.documentSeconds
        {
            return known.bytes
        }
        let answer: HTTPAnswer? = try? await send(
            HTTPClient.HTTPRequest(
                "GET", path, headers: [HTTPHeader("Accept", "application/json")],
                timeout: .seconds(10)),
            to: service,
            as: UserInfo(name: "system:aggregator", groups: [UserInfo.mastersGroup]))
        let bytes: Bytes? =
            answer?.status == 200 ? try? await answer?.body(bytesMax: 32 << 20) : nil
        aggregator.documents.withLock { documents in
            documents = documents.filter { abs(now - $0.value.seconds) < Self.documentSeconds }
            documents[key] = (bytes, now)
        }
        return bytes
    }
}
