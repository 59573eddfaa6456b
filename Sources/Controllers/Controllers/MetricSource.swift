internal import APIClient
internal import Planning
internal import ResourceModel

/// Reads the metrics of one workload from the resource, custom and external metrics APIs.
struct MetricSource {
    let client: ObjectClient
    let namespace: String
    /// Selects the workload's pods.
    let selector: String

    func proposals(
        for metrics: [MetricSpec], current: Int, behavior: ScalingBehavior?, at now: WallTime
    ) async -> [Result<ReplicaProposal, AutoscalingFailure>] {
        guard !selector.isEmpty else {
            return [
                .failure(
                    AutoscalingFailure("InvalidSelector", "the target's scale has no selector"))
            ]
        }
        var results: [Result<ReplicaProposal, AutoscalingFailure>] = []
        var pods: [Pod]?
        for metric in metrics {
            let items: [JSON]
            do throws(APIFailure) {
                if pods == nil {
                    pods = try await list("/api/v1", "pods", ["labelSelector": selector]).map {
                        Pod($0)
                    }
                }
                items = try await values(of: metric)
            } catch {
                results.append(
                    .failure(metric.failure("cannot get \(metric.name): \(error.message)")))
                continue
            }
            do throws(AutoscalingFailure) {
                let proposal: ReplicaProposal = try ReplicaProposal(
                    for: metric, items: items, pods: pods ?? [], current: current,
                    behavior: behavior, at: now)
                results.append(.success(proposal))
            } catch {
                results.append(.failure(error))
            }
        }
        return results
    }

    private func values(of metric: MetricSpec) async throws(APIFailure) -> [JSON] {
        if metric.isResource {
            return try await list(
                "/apis/metrics.k8s.io/v1beta1", "pods", ["labelSelector": selector])
        }
        let name: String = ObjectClient.escaped(metric.name)
        let series: String =
            metric.identifier.selector.flatMap { try? LabelSelector(object: $0.json) }?
            .description ?? ""
        let custom: String = "/apis/custom.metrics.k8s.io/v1beta2"
        switch metric.type {
        case "Pods":
            return try await list(
                custom, "pods/*/\(name)",
                ["labelSelector": selector, "metricLabelSelector": series])
        case "Object":
            let object: AutoscalingV2.CrossVersionObjectReference =
                AutoscalingV2.ObjectMetricSource(metric.source).describedObject
            var place: String = "metrics"
            if object.kind != "Namespace" {
                let group: String = GroupVersion(apiVersion: object.apiVersion)?.group ?? ""
                place = try await Self.resource(of: object, client).name
                place += group.isEmpty ? "/" : ".\(ObjectClient.escaped(group))/"
                place += ObjectClient.escaped(object.name)
            }
            return try await list(custom, "\(place)/\(name)", ["metricLabelSelector": series])
        default:
            return try await list(
                "/apis/external.metrics.k8s.io/v1beta1", name, ["labelSelector": series])
        }
    }

    private func list(_ api: String, _ path: String, _ query: KeyValuePairs<String, String>)
        async throws(APIFailure) -> [JSON]
    {
        let pairs: [String] = query.filter { !$0.value.isEmpty }.map {
            "\($0.key)=\(ObjectClient.escaped($0.value))"
        }
        let target: String =
            "\(api)/namespaces/\(namespace)/\(path)?" + pairs.joined(separator: "&")
        return try await client.call(APIRequest("GET", target))["items"].arrayValue ?? []
    }

    /// Where the kind of an object reference is served, by discovery.
    static func resource(
        of reference: AutoscalingV2.CrossVersionObjectReference, _ client: ObjectClient
    ) async throws(APIFailure) -> (
        path: String, name: String
    ) {
        let given: String = reference.apiVersion.isEmpty ? "v1" : reference.apiVersion
        let version: String = given.split(separator: "/").map { ObjectClient.escaped(String($0)) }
            .joined(separator: "/")
        let path: String = (version.contains("/") ? "/apis/" : "/api/") + version
        var resources: [JSON] = []
        do throws(APIFailure) {
            resources = try await client.call(APIRequest("GET", path))["resources"].arrayValue ?? []
        } catch {
            guard error.code == 404 else { throw error }
        }
        let names: [String] = resources.filter { $0["kind"] == .string(reference.kind) }
            .compactMap { $0["name"].stringValue }
        guard let name = names.first(where: { !$0.contains("/") }) else {
            let kind: String = GoText.quoted(reference.kind)
            throw .badRequest("no matches for kind \(kind) in version \(GoText.quoted(given))")
        }
        return (path, ObjectClient.escaped(name))
    }
}
