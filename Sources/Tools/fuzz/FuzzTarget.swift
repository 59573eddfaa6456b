internal import EtcdAPI
internal import Gateway
internal import GatewayModel
internal import Kinds
internal import Manifests
internal import NameService
internal import ObjectCoding
internal import Primitives
internal import ResourceModel
internal import ServiceModel
internal import StoreModel
internal import Wire

/// The parsers that read bytes from the network. Each may refuse an input; a trap, a hang or a
/// broken `invariant` is a bug.
enum FuzzTarget: String, CaseIterable {
    case yaml, protobuf, http1, dns

    private static let decoder: ObjectDecoder = ObjectDecoder(schemas: BuiltInKinds.schemas)
    private static let zone: Zone? = {
        guard let domain = DNSName("cluster.local") else { return nil }
        var zone: Zone? = try? Zone(domain: domain, serverAddress: IPv4Address(127, 64, 0, 10))
        try? zone?.replace(
            ServiceRecord(
                namespace: "default", name: "web", form: .headless,
                ports: [ServicePort(name: "http", number: 80)],
                endpoints: [Endpoint(address: IPv4Address(127, 96, 0, 1), ports: ["http": 8_080])]))
        return zone
    }()

    /// - Returns: whether a parser accepted the input.
    @discardableResult
    func run(_ input: Bytes) -> Bool {
        switch self {
        case .yaml: Self.yaml(input)
        case .protobuf: Self.protobuf(input)
        case .http1: Self.http1(input)
        case .dns: Self.dns(input)
        }
    }

    private static func yaml(_ input: Bytes) -> Bool {
        guard let documents = try? Manifest.documents(in: input, keepsPlaces: true) else {
            return false
        }
        for document in documents {
            _ = try? Manifest.documents(in: Bytes(Manifest.text(of: document.value).utf8))
        }
        return true
    }

    /// A Kubernetes object in its envelope, or else one of etcd's requests.
    private static func protobuf(_ input: Bytes) -> Bool {
        if let envelope = try? ObjectEnvelope(input) {
            let kind: KindDefinition? = BuiltInKinds.all.first { $0.kind == envelope.kind }
            return kind.flatMap { try? decoder.object(in: envelope, schema: $0.schema) } != nil
        }
        let message: ProtobufReader = ProtobufReader(input)
        let results: [Any?] = [
            try? TransactionRequest.decode(message), try? RangeRequest.decode(message),
            try? PutRequest.decode(message), try? DeleteRangeRequest.decode(message),
            try? WireWatchRequest.decode(message), try? WireLeaseGrant(request: message),
            try? WireCompactionRequest(decoding: message), try? WireFields(decoding: message),
            try? WireMemberAddRequest(decoding: message),
        ]
        return results.contains { $0 != nil }
    }

    private static func http1(_ input: Bytes) -> Bool {
        _ = try? RequestPath(
            String(decoding: input.drop { $0 != 0x2F }.prefix { $0 != 0x20 }, as: UTF8.self))
        let readsRequests: Bool = !input.starts(with: "HTTP".utf8)
        let whole: Bytes = http1Transcript(of: [input[...]], readsRequests: readsRequests)
        let pieces: [ArraySlice<UInt8>] = stride(from: 0, to: input.count, by: 7)
            .map { input[$0...].prefix(7) }
        invariant(
            whole == http1Transcript(of: pieces, readsRequests: readsRequests),
            "a message is read differently in pieces")
        return whole.contains("\nend ".utf8)
    }

    private static func dns(_ input: Bytes) -> Bool {
        guard let zone else { fatalError("the zone is invalid") }
        for carrier in [DNSCarrier.datagram, .stream] {
            _ = zone.response(to: input, over: carrier)
            // The query stands in for the upstream server's response too.
            if case .forward(let query) = zone.resolve(input, over: carrier) {
                _ = query.response(from: input)
            }
        }
        guard let message = try? DNSMessage(decoding: input) else { return false }
        _ = message.encoded(limitBytes: 512)
        return true
    }
}
