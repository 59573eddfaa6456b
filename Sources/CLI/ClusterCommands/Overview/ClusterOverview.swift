internal import CommandSupport
internal import Diagnosis
internal import Kinds
internal import ModelKinds
internal import ModelPlanning
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// What a cluster looks like, from its objects.
struct ClusterOverview {
    private let nodes: [JSON]
    /// Deployments, stateful sets, daemon sets, jobs and cron jobs that nothing else controls.
    private let workloads: [JSON]
    private let models: [JSON]
    private let services: [JSON]
    let sets: [ManifestSet]
    private var podCounts: [String: Int] = [:]
    private var endpointCounts: [ObjectKey: Int] = [:]

    init(_ snapshot: ClusterSnapshot) {
        func list(_ kind: String) -> [JSON] { (snapshot.lists[kind] ?? []).map(\.json) }
        nodes = snapshot.namespace.isEmpty ? list("Node") : []
        workloads = ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "CronJob", "Job"]
            .flatMap(list).filter { Resource($0).owners.isEmpty }
        models = list(ModelFindings.kind)
        sets = snapshot.all(ManifestSet.self)
        services = snapshot.lists["EndpointSlice"] == nil ? [] : list("Service")
        for group in snapshot.pods where !group.pod.isFinished {
            for node in group.nodes { podCounts[node, default: 0] += 1 }
        }
        for slice in snapshot.all(DiscoveryV1.EndpointSlice.self) {
            let service = ObjectKey(slice.namespace, slice.labels["kubernetes.io/service-name"].stringValue ?? "")
            endpointCounts[service, default: 0] += slice.endpoints.count { $0.conditions.ready != false }
        }
    }

    /// Name, state, pods, version, addresses.
    var nodeRows: [[String]] {
        nodes.map { node in
            let addresses = (node["status"]["addresses"].arrayValue ?? [])
                .filter { $0["type"] == "InternalIP" }.compactMap { $0["address"].stringValue }
            let count = podCounts[node.objectName] ?? 0
            let reported: String = Node(node).status.nodeInfo.kubeletVersion
            // Keelson's own version follows that of Kubernetes.
            let own: Substring? = reported.hasSuffix("-keelson") ? reported.split(separator: "+").dropFirst().first : nil
            let version: String = own.map { "v" + $0 } ?? reported
            return [
                node.objectName, ObjectState.text(node), "\(count)", version,
                addresses.joined(separator: ","),
            ]
        }
    }

    /// Kind and name, desired, ready, images.
    var workloadRows: [[String]] {
        workloads.map { workload in
            let copies = ObjectState.copies(workload)
            let spec = workload["spec"]["jobTemplate"]["spec"] ?? workload["spec"]
            let containers = spec["template"]["spec"]["containers"].arrayValue ?? []
            return [
                workload.objectNamespace, Self.name(workload),
                copies.map { "\($0.desired)" } ?? "-", copies.map { "\($0.ready)" } ?? "-",
                containers.compactMap { $0["image"].stringValue }.joined(separator: ","),
            ]
        }
    }

    /// Name, state, model, copies, address.
    var modelRows: [[String]] {
        models.map { model in
            let spec = model["spec"]["model"]
            let version = spec["version"].stringValue.map { ":" + $0 } ?? ""
            let copies = ObjectState.copies(model) ?? (desired: 0, ready: 0)
            return [
                model.objectNamespace, model.objectName, ObjectState.text(model),
                model["status"]["servingModel"].stringValue
                    ?? (spec["name"].stringValue ?? ModelVolume(uri: spec["uri"].stringValue ?? "").shortURI)
                    + version,
                "\(copies.ready)/\(copies.desired)", model["status"]["url"].stringValue ?? "",
            ]
        }
    }

    /// Name, address, ports, how many endpoints are ready.
    var serviceRows: [[String]] {
        services.map { service in
            let ports = (service["spec"]["ports"].arrayValue ?? []).map { port in
                "\(port["port"].integerValue ?? 0)/\(port["protocol"].stringValue ?? "TCP")"
            }
            return [
                service.objectNamespace, service.objectName,
                service["spec"]["clusterIP"].stringValue ?? "", ports.joined(separator: ","),
                Resource(service).labels[BuiltInService.proxyLabel].stringValue == BuiltInService.proxyName
                    ? "each node" : "\(endpointCounts[Resource(service).key] ?? 0)",
            ]
        }
    }

    /// The workloads and models that have fewer ready replicas than desired.
    var incomplete: [String] {
        (workloads + models).filter { workload in
            workload["kind"] != "Job" && ObjectState.copies(workload).map { $0.ready < $0.desired } == true
        }.map(Self.place)
    }

    private static func name(_ object: JSON) -> String {
        (object["kind"].stringValue ?? "").lowercased() + "/" + object.objectName
    }

    /// `default: deployment/web`.
    private static func place(_ object: JSON) -> String {
        name(object) + " in " + object.objectNamespace
    }
}
