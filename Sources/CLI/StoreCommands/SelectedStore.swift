package import ClusterConnection
internal import EtcdClient

/// The store of the cluster that the kubeconfig selects, so that the store's commands reach the same cluster as all others.
package enum SelectedStore {
    /// Its socket if its server runs on this machine, or else etcd's default address.
    /// - Throws: `Kubeconfig.UnclearChoice`.
    static func endpoint(_ environment: [String: String]) throws -> String {
        do {
            let selected: ClusterEndpoint = try Kubeconfig.load(
                nil, inCluster: .last, environment: environment
            ).access(readFile: Kubeconfig.read)
            return endpoint(of: selected, environment)
        } catch let error where !(error is Kubeconfig.UnclearChoice) {
            // Without a usable kubeconfig nothing is selected, and a store needs none.
            return LocalStore.endpoint(among: LocalStore.directories(environment, kubeconfig: nil))
        }
    }

    package static func endpoint(of cluster: ClusterEndpoint, _ environment: [String: String])
        -> String
    {
        if let directory = cluster.dataDirectory { return LocalStore.endpoint(among: [directory]) }
        let beside: [String] = LocalStore.directories(environment, kubeconfig: cluster.file)
        let usual: [String] = LocalStore.directories(environment, kubeconfig: "").filter {
            Kubeconfig.parsed($0 + "/kubeconfig")?.currentServer == cluster.server
        }
        return LocalStore.endpoint(among: beside + usual)
    }
}
