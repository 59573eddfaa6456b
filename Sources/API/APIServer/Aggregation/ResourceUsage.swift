internal import ClusterRecords
internal import Kinds
internal import Primitives
internal import ResourceModel

/// The API group metrics.k8s.io, as metrics-server serves it.
enum ResourceMetrics {
    static let group: String = "metrics.k8s.io"
    static let version: String = "v1beta1"
    static let apiVersion: JSON = "metrics.k8s.io/v1beta1"
    static let serviceName: String = "v1beta1.metrics.k8s.io"

    static let resourceList: JSON = [
        "kind": "APIResourceList", "apiVersion": "v1", "groupVersion": apiVersion,
        "resources": [entry("nodes", "NodeMetrics", false), entry("pods", "PodMetrics", true)],
    ]

    private static func entry(_ name: JSON, _ kind: JSON, _ isNamespaced: JSON) -> JSON {
        [
            "name": name, "singularName": "", "namespaced": isNamespaced, "kind": kind,
            "verbs": ["get", "list"],
        ]
    }
}

/// Each node reports its usage with a heartbeat, or to `nodes/usage`. The last report is kept in the
/// store, so that any server can answer for any node without a route to it
/// (docs/internals/formats/registry.md).
struct ResourceUsage: Sendable {
    let store: ObjectStore
    let registry: ResourceRegistry
    let reader: ObjectReader
    let decoder: RequestDecoder
    let surroundings: ServerEnvironment

    /// An older report is that of a node that is down.
    private static let reportSecondsMax: Int64 = 90

    static func usageKey(_ node: String) -> Bytes { Bytes((RecordKey.usage + node).utf8) }

    /// A report as it is stored.
    static func record(of given: JSON, at seconds: Int64) throws(APIFailure) -> Bytes {
        guard given["usage"].objectValue != nil, given["window"].stringValue != nil,
            given["pods"].objectValue != nil
        else { throw .badRequest("a usage report needs window, usage and pods") }
        var report: JSON = given
        report["timestamp"] = .string(Timestamp.text(seconds: seconds))
        return report.encoded
    }

    func recordUsage(_ call: ResourceCall) async throws(APIFailure) -> Answer {
        let record: Bytes = try Self.record(
            of: try decoder.body(of: call.request).json, at: surroundings.now())
        let key: Bytes = Self.usageKey(call.name)
        let stored: [VersionedObject?] = try await store.objects([call.key, key])
        guard stored[0] != nil else { throw .notFound(call.kind, call.name) }
        if call.request.query["dryRun"] == nil {
            // A concurrent report is as good as this one.
            _ = try await store.write(
                VersionedObject(bytes: record, revision: .zero), to: key,
                expecting: stored[1]?.revision ?? .zero)
        }
        return Answer(body: APIFailure.success().encoded)
    }

    /// A Node was deleted. A report that cannot be removed is never read again.
    static func forget(_ node: String, in store: ObjectStore) async {
        guard let stored = try? await store.object(Self.usageKey(node)) else { return }
        _ = try? await store.delete(Self.usageKey(node), expecting: stored.revision)
    }

    func resourceMetrics(
        _ address: ResourceAddress, _ verb: String, _ request: HTTPRequest, _ user: UserInfo
    ) async throws(APIFailure) -> Answer {
        guard surroundings.servesResourceMetrics() else {
            throw .serviceUnavailable(
                BuiltInPart.metrics.disabledMessage + ", and no APIService replaces it")
        }
        let isOfPods: Bool = address.resource == "pods"
        guard address.version == ResourceMetrics.version, address.subresource == nil,
            isOfPods || (address.resource == "nodes" && address.namespace == nil),
            let resource = registry.contents.stored(GroupName(address.resource, group: ""))
        else { throw .pageNotFound }
        let name: GroupName = GroupName(address.resource, group: ResourceMetrics.group)
        let call: ResourceCall = ResourceCall(
            address: address, resource: resource, request: request, user: user, store: store)
        var reports: [String: JSON] = [:]
        if verb == "get" {
            guard let stored = try await store.object(call.key),
                let item = try await metrics(of: stored, call, &reports)
            else { throw .notFound(name, call.name) }
            return Answer(body: item.encoded)
        }
        guard verb == "list" else { throw .methodNotAllowed(name, verb) }
        let options: ListOptions = try ListOptions(request.query)
        let page: ListPage = try await reader.page(call, options, try reader.filter(call, options))
        var items: [JSON] = []
        for stored in page.objects {
            if let item = try await metrics(of: stored, call, &reports) { items.append(item) }
        }
        var list: JSON = [
            "kind": isOfPods ? "PodMetricsList" : "NodeMetricsList",
            "apiVersion": ResourceMetrics.apiVersion, "metadata": .emptyObject,
            "items": .array(items),
        ]
        list["metadata"]["continue"] = page.continueToken.map(JSON.string)
        return Answer(body: list.encoded)
    }

    /// Nil for a pod or node that no recent report has.
    /// - Parameter reports: those read so far, by node.
    private func metrics(
        of stored: VersionedObject, _ call: ResourceCall, _ reports: inout [String: JSON]
    ) async throws(APIFailure) -> JSON? {
        guard let object = try? JSON(parsing: stored.bytes),
            let node = object.value(at: call.isOfPods ? "spec.nodeName" : "metadata.name")
                .stringValue
        else { return nil }
        if reports[node] == nil {
            let found: VersionedObject? = try await store.object(Self.usageKey(node))
            reports[node] = found.flatMap { try? JSON(parsing: $0.bytes) } ?? .emptyObject
        }
        guard let report = reports[node],
            let time = report["timestamp"].stringValue.flatMap(Timestamp.seconds),
            surroundings.now() - time <= Self.reportSecondsMax
        else { return nil }
        var item: JSON = [
            "kind": call.isOfPods ? "PodMetrics" : "NodeMetrics",
            "apiVersion": ResourceMetrics.apiVersion,
        ]
        for field in ["name", "namespace", "creationTimestamp", "labels"] {
            item["metadata"][field] = object["metadata"][field]
        }
        for field in ["timestamp", "window"] { item[field] = report[field] }
        if call.isOfPods {
            guard let containers = report["pods"][object["metadata"]["uid"].stringValue ?? ""]
            else {
                return nil
            }
            item["containers"] = containers
        } else {
            item["usage"] = report["usage"]
        }
        return item
    }
}
