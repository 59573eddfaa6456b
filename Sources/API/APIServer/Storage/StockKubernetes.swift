internal import Primitives
package import StoreModel

/// Recognizes a store that kube-apiserver has written, with keys and values that Keelson cannot serve.
package enum StockKubernetes {
    /// Under `--etcd-prefix`: the default, and OpenShift's.
    private static let keys: [String] = [
        "/registry/namespaces/kube-system", "/kubernetes.io/namespaces/kube-system",
    ]

    package static let problem: String =
        "the store has objects of a stock Kubernetes (kube-apiserver's keys, in protobuf), which "
        + "Keelson cannot serve. Run keelson store on it for kube-apiserver, or apply their "
        + "manifests to a new cluster"

    /// Needs no quorum.
    package static func hasObjects(in store: any KeyValueClient) async -> Bool {
        for key in keys where await exists(key, store) == true { return true }
        return false
    }

    /// A store that an earlier release has served may have Keelson's objects too, so it still starts.
    package static func ownsStore(_ store: any KeyValueClient) async -> Bool {
        guard await hasObjects(in: store) else { return false }
        return await exists("/registry/core/namespaces/kube-system", store) == false
    }

    /// Nil if the store is away, which is reported by itself.
    private static func exists(_ key: String, _ store: any KeyValueClient) async -> Bool? {
        let request: RangeRequest = RangeRequest(KeyRange(key: Bytes(key.utf8)), isCountOnly: true)
        return try? await store.range(request, isSerializable: true).answer.count > 0
    }
}
