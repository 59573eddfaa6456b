internal import Objects
internal import Primitives
internal import ResourceModel
internal import Synchronization

/// What this server knows of the aggregated API servers that APIService objects name.
final class Aggregator: Sendable {
    /// The client certificate with which requests are proxied, and the CA that signed it.
    struct Credentials: Sendable {
        var authority: String
        var certificate: String
        var key: String
        var renewalSeconds: Int64
    }

    let credentials: Mutex<Credentials?> = Mutex(nil)
    /// The APIResourceList of each available APIService, by its name.
    let resourceLists: Mutex<[String: JSON]> = Mutex([:])
    /// OpenAPI documents by the uid of their APIService and their path, with the time of the fetch.
    let documents: Mutex<[String: (bytes: Bytes?, seconds: Int64)]> = Mutex([:])

    /// Adds the aggregated groups to `/apis`, in its plain or its aggregated form; also
    /// metrics.k8s.io, which this server answers itself unless an APIService takes it over.
    func extend(_ document: inout JSON, with remote: [JSON], servesMetrics: Bool) {
        let isAggregated: Bool = document["items"] != nil
        var lists: [String: JSON] = resourceLists.withLock { $0 }
        var services: [JSON] = remote
        if servesMetrics,
            !remote.contains(where: {
                Resource($0).name == ResourceMetrics.serviceName
            })
        {
            lists[ResourceMetrics.serviceName] = ResourceMetrics.resourceList
            let spec: JSON = [
                "group": .string(ResourceMetrics.group),
                "version": .string(ResourceMetrics.version),
            ]
            services.append(["spec": spec])
        }
        let ordered: [ApiregistrationV1.APIService] = services.map(
            ApiregistrationV1.APIService.init
        ).sorted {
            $0.spec.versionPriority > $1.spec.versionPriority
        }
        document[isAggregated ? "items" : "groups"]?.withItems { groups in
            for service in ordered {
                let group: String = service.spec.group
                let version: String = service.spec.version
                let path: String = isAggregated ? "metadata.name" : "name"
                let index: Int =
                    groups.firstIndex { $0.value(at: path) == .string(group) } ?? groups.count
                if index == groups.count {
                    groups.append(
                        isAggregated
                            ? ["metadata": ["name": .string(group)]] : ["name": .string(group)])
                }
                var entry: JSON = ["version": .string(version)]
                if isAggregated {
                    let list: JSON? = lists["\(version).\(group)"]
                    entry["freshness"] = list == nil ? "Stale" : "Current"
                    entry["resources"] = .array(
                        Self.resources(list["resources"].arrayValue ?? [], group, version))
                } else {
                    entry["groupVersion"] = .string("\(group)/\(version)")
                }
                let versions: [JSON] =
                    (groups[index]["versions"].arrayValue ?? []).filter {
                        $0["version"] != entry["version"]
                    } + [entry]
                groups[index]["versions"] = .array(versions)
                if !isAggregated { groups[index]["preferredVersion"] = versions[0] }
            }
        }
    }

    /// The entries of an APIResourceList as aggregated discovery has them.
    private static func resources(_ plain: [JSON], _ group: String, _ version: String) -> [JSON] {
        var found: [JSON] = []
        for item in plain {
            let parts: [JSON] = (item["name"].stringValue ?? "").split(separator: "/", maxSplits: 1)
                .map { .string(String($0)) }
            guard let name = parts.first else { continue }
            let index: Int = found.firstIndex { $0["resource"] == name } ?? found.count
            if index == found.count {
                found.append([
                    "resource": name,
                    "scope": item["namespaced"] == true ? "Namespaced" : "Cluster", "verbs": [],
                ])
            }
            let kind: JSON = [
                "group": item["group"] ?? .string(group),
                "version": item["version"] ?? .string(version),
                "kind": item["kind"] ?? "",
            ]
            if parts.count == 2 {
                let part: JSON = [
                    "subresource": parts[1], "responseKind": kind, "verbs": item["verbs"] ?? [],
                ]
                found[index]["subresources", default: []].withItems { $0.append(part) }
                continue
            }
            found[index]["responseKind"] = kind
            found[index]["singularResource"] = item["singularName"] ?? ""
            for field in ["verbs", "shortNames", "categories"] { found[index][field] = item[field] }
        }
        return found
    }
}
