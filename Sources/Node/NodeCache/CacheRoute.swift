internal import APIClient
internal import Primitives
internal import ServiceModel

/// The objects that one list and watch cover.
struct Selection: Hashable, Sendable {
    /// Of a collection.
    var path: String
    /// As it stands in a query.
    var fieldSelector: String = ""

    static let nameSelector: String = "metadata.name%3D"

    /// The one object that it selects, as a path.
    var objectPath: String? {
        fieldSelector.hasPrefix(Self.nameSelector)
            ? path + "/" + fieldSelector.dropFirst(Self.nameSelector.count) : nil
    }

    var isNodePods: Bool { path == "/api/v1/pods" && fieldSelector.hasPrefix("spec.nodeName%3D") }

    func target(_ query: String) -> String {
        "\(path)?\(query)" + (fieldSelector.isEmpty ? "" : "&fieldSelector=\(fieldSelector)")
            + (fields.isEmpty ? "" : "&fields=" + fields.joined(separator: ","))
    }

    /// Its name on the disk, which stays the same when a release asks for other fields.
    var fileName: String {
        guard path == "/api/v1/nodes", fieldSelector.isEmpty else { return target("") }
        return
            "\(path)?&fields=metadata.annotations.\(ReservedPorts.annotation),spec.podCIDR,status.addresses,status.conditions.type,status.conditions.status"
    }

    /// The pods that NetworkPolicies can refer to: those that hold an address.
    /// - Parameter namespace: nil for all.
    static func peers(in namespace: String?) -> Selection {
        Selection(
            path: namespace.map { "/api/v1/namespaces/\($0)/pods" } ?? "/api/v1/pods",
            fieldSelector: peerSelector)
    }

    private static let peerSelector: String = ObjectClient.escaped(
        "status.podIP!=,status.phase!=Succeeded,status.phase!=Failed")

    /// All that a node needs of other nodes and their pods; it hears of no change of the rest.
    var fields: [String] {
        if fieldSelector == Self.peerSelector {
            return [
                "metadata.labels", "spec.nodeName", "spec.hostNetwork", "spec.containers.ports",
                "spec.initContainers.ports", "spec.initContainers.restartPolicy", "status.podIP",
            ]
        }
        guard path == "/api/v1/nodes", fieldSelector.isEmpty else { return [] }
        return [
            "metadata.annotations." + ReservedPorts.annotation, "spec.podCIDR", "status.addresses",
            "metadata.labels.topology.kubernetes.io/zone",
            "metadata.annotations." + WireGuardKey.annotation,
        ]
    }
}

/// What the cache has to do with a request.
enum CacheRoute: Equatable, Sendable {
    /// Of all namespaces, or of one among them.
    case list(Selection, namespace: String?)
    case watch(Selection, after: Int64)
    /// A read that accepts any resource version.
    case object(Selection)
    /// A pod's request for a ServiceAccount token.
    case token
    case event
    case other

    private static let namespaceSelector: String = "metadata.namespace%3D"

    init(_ request: APIRequest) {
        let halves: [Substring] = request.target.split(separator: "?", maxSplits: 1)
        let path: String = String(halves.first ?? "")
        let parts: [Substring] = path.split(separator: "/")
        var query: [Substring: String] = [:]
        for pair in halves.dropFirst().first?.split(separator: "&") ?? [] {
            query[pair.prefix { $0 != "=" }] = String(pair.drop { $0 != "=" }.dropFirst())
        }
        // The parts behind the group and the version.
        let rest: [Substring] =
            parts.first == "api"
            ? Array(parts.dropFirst(2)) : parts.first == "apis" ? Array(parts.dropFirst(3)) : []
        let known: Set<Substring> = [
            "limit", "fieldSelector", "watch", "allowWatchBookmarks", "resourceVersion",
        ]
        var selection: Selection = Selection(
            path: path, fieldSelector: query["fieldSelector"] ?? "")
        let namespace: String? =
            selection.fieldSelector.hasPrefix(Self.namespaceSelector)
            ? String(selection.fieldSelector.dropFirst(Self.namespaceSelector.count)) : nil
        let isOfPeers: Bool =
            path == "/api/v1/pods" && (namespace != nil || selection.fieldSelector.isEmpty)
        if isOfPeers { selection = .peers(in: namespace) }
        if request.method != "GET" {
            let isToken: Bool =
                rest.count == 5 && rest[2] == "serviceaccounts" && rest[4] == "token"
            self = isToken ? .token : rest.count > 2 && rest[2] == "events" ? .event : .other
        } else if rest.count == 1, known.isSuperset(of: query.keys) {
            if query["watch"] == "true" {
                self = .watch(selection, after: Int64(query["resourceVersion"] ?? "") ?? 0)
            } else if let namespace, !isOfPeers {
                self = .list(Selection(path: path), namespace: namespace)
            } else {
                self = .list(selection, namespace: nil)
            }
        } else if query == ["resourceVersion": "0"], [2, 4].contains(rest.count) {
            self = Selection(objectPath: path).map(CacheRoute.object) ?? .other
        } else {
            self = .other
        }
    }
}

extension Selection {
    /// Nil if the path names no object.
    init?(objectPath: String) {
        let name: String = BytePath(objectPath).components.last ?? ""
        guard !objectPath.hasSuffix("/"), !name.isEmpty else { return nil }
        self.init(
            path: String(objectPath.dropLast(name.count + 1)),
            fieldSelector: Self.nameSelector + name)
    }
}
