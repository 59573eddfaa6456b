package import ResourceModel

/// The Service `default/kubernetes`, by which pods reach the API.
package enum KubernetesService {
    package static func object(in network: ClusterNetwork, targetPort: Int) -> JSON {
        let address: JSON = .string("\(network.apiAddress)")
        let port: JSON = ["name": "https", "port": 443, "targetPort": .integer(Int64(targetPort))]
        return [
            "apiVersion": "v1", "kind": "Service",
            "metadata": [
                "name": "kubernetes", "namespace": "default",
                "labels": ["component": "apiserver", "provider": "kubernetes"],
            ],
            "spec": ["clusterIP": address, "clusterIPs": [address], "ports": [port]],
        ]
    }
}
