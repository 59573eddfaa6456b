internal import ResourceModel

/// Which namespace each host of the gateway's Ingresses belongs to.
///
/// A host belongs to the namespace that claimed it first, for as long as an Ingress there names it.
/// An Ingress's age cannot show that, since an old one can be given a new host. So the Ingress
/// controller records the owners on the gateway's Service, and age decides only between claims that
/// it has not recorded yet. Rules without a host claim nothing.
package struct IngressHosts: Sendable {
    /// On the gateway's Service: a JSON object of namespaces by host.
    package static let ownersAnnotation: String = "keelson.dev/host-owners"
    /// On an Ingress: the other namespaces that may use its hosts, with commas, or `*`.
    package static let shareAnnotation: String = "keelson.dev/share-hosts-with"

    package private(set) var owners: [String: String] = [:]
    private var guests: [String: Set<String>] = [:]

    package init(_ ingresses: [Resource], entry service: Resource?) {
        let recorded: JSON? = service?.annotation(Self.ownersAnnotation)
            .flatMap { try? JSON(parsing: $0) }
        let claims: [(host: String, ingress: Resource)] =
            ingresses.sorted { ($0.creation, $0.key) < ($1.creation, $1.key) }
            .flatMap { ingress in Self.hosts(of: ingress).map { ($0, ingress) } }
        for (host, ingress) in claims where recorded[host].stringValue == ingress.namespace {
            grant(host, to: ingress)
        }
        for (host, ingress) in claims {
            let isFree: Bool = owners[host] == nil && rival(of: ingress.namespace, for: host) == nil
            if isFree || owners[host] == ingress.namespace { grant(host, to: ingress) }
        }
    }

    /// The value of `ownersAnnotation`.
    package var record: String {
        var object: JSON = .emptyObject
        for host in owners.keys.sorted() { object[host] = owners[host].map(JSON.string) }
        return object.encodedText
    }

    /// The namespaces that may serve each host, except for hosts that are shared with all.
    package var tenants: [String: [String]] {
        guests.filter { !$0.value.contains("*") }.mapValues { $0.sorted() }
    }

    /// The namespace that keeps another from a host, by owning it or the wildcard above it.
    package func rival(of namespace: String, for host: String) -> String? {
        let wildcard: String = "*" + host.drop { $0 != "." }
        let pattern: String = owners[host] == nil ? wildcard : host
        return guests[pattern]?.isDisjoint(with: [namespace, "*"]) == true ? owners[pattern] : nil
    }

    private mutating func grant(_ host: String, to ingress: Resource) {
        owners[host] = ingress.namespace
        let shared: [Substring] = (ingress.annotation(Self.shareAnnotation) ?? "")
            .split { $0 == "," || $0.isWhitespace }
        guests[host, default: [ingress.namespace]].formUnion(shared.map(String.init))
    }

    private static func hosts(of ingress: Resource) -> [String] {
        let spec: NetworkingV1.IngressSpec = NetworkingV1.Ingress(ingress.json).spec
        let served: [String] = spec.rules.map(\.host)
        let secured: [String] = spec.tls.flatMap(\.hosts)
        return (served + secured).filter { !$0.isEmpty }
    }
}
