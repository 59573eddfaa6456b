internal import Planning
internal import ResourceModel
internal import ServiceModel

/// Keeps the Service `default/kubernetes` and its EndpointSlice. The endpoint is the API server of
/// the process that leads the controllers, which is known to be alive.
struct KubernetesServicePlanner: Planner {
    static let name: String = "kubernetes-service-controller"
    static let reads: [GroupVersionKind] = [CoreKinds.namespace, .service, .endpointSlice]

    private static let key: ObjectKey = ObjectKey("default", "kubernetes")

    let cluster: ClusterFacts

    func keys(affectedBy object: Resource, in observed: Observed) -> [ObjectReference] {
        guard object.key == Self.key || object.key == ObjectKey("", "default") else { return [] }
        return [ObjectReference(.service, Self.key.namespace, Self.key.name)]
    }

    func plan(_ reference: ObjectReference, in observed: Observed, at now: WallTime) -> Plan {
        var plan: Plan = Plan()
        let clusterIP: JSON = .string("\(cluster.network.apiAddress)")
        let port: JSON = .integer(Int64(cluster.apiPort))
        guard let service = observed[.service][Self.key] else {
            plan.append(
                .create([
                    "apiVersion": "v1", "kind": "Service",
                    "metadata": Self.metadata(["component": "apiserver", "provider": "kubernetes"]),
                    "spec": [
                        "clusterIP": clusterIP,
                        "ports": [["name": "https", "port": 443, "targetPort": port]],
                    ],
                ]))
            return plan
        }
        // A user's own Service of this name, from before the name was taken.
        guard service.json["spec"]["clusterIP"] == clusterIP else { return plan }
        // No object announces a new address of the server.
        plan.append(.requeue(afterSeconds: 5))
        let address: JSON = .string("\(cluster.apiAddress())")
        var slice: JSON = [
            "endpoints": [["addresses": [address], "conditions": ["ready": true]]],
            "ports": [["name": "https", "port": port, "protocol": "TCP"]],
        ]
        if let present = observed[.endpointSlice][Self.key] {
            let first: JSON? = present.json["endpoints"].arrayValue?.first
            if first["addresses"] != [address]
                || present.json["ports"].arrayValue?.first?["port"] != port
            {
                plan.append(.guardedPatch(of: present, slice))
            }
            return plan
        }
        slice["apiVersion"] = "discovery.k8s.io/v1"
        slice["kind"] = "EndpointSlice"
        slice["metadata"] = Self.metadata(["kubernetes.io/service-name": "kubernetes"])
        slice["addressType"] = "IPv4"
        plan.append(.create(slice))
        return plan
    }

    private static func metadata(_ labels: JSON) -> JSON {
        ["name": .string(key.name), "namespace": .string(key.namespace), "labels": labels]
    }
}
