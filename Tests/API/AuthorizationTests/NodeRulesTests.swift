import Authorization
import ResourceModel
import Testing

@Suite struct NodeRulesTests {
    @Test func `a pod's references are found wherever they stand`() throws {
        let text = """
            {"metadata": {"name": "p"}, "spec": {
              "imagePullSecrets": [{"name": "pull"}],
              "initContainers": [{"envFrom": [{"secretRef": {"name": "from"}}]}],
              "containers": [{"name": "not-a-reference", "env": [
                {"name": "A", "valueFrom": {"secretKeyRef": {"name": "key"}}},
                {"name": "B", "valueFrom": {"configMapKeyRef": {"name": "setting"}}}]}],
              "volumes": [
                {"name": "a", "secret": {"secretName": "volume"}},
                {"name": "b", "projected": {"sources": [{"secret": {"name": "projected"}}]}},
                {"name": "c", "persistentVolumeClaim": {"claimName": "claim"}},
                {"name": "d", "ephemeral": {}},
                {"name": "e", "csi": {"volumeAttributes":
                  {"uri": "pvc://models/iris", "secretName": "model"}}}]}}
            """
        let secrets = ["pull", "from", "key", "volume", "projected", "model"]
        let expected =
            secrets.map { "secrets/" + $0 }
            + ["claim", "p-d", "models"].map { "persistentvolumeclaims/" + $0 }
            + ["configmaps/setting", "configmaps/kube-root-ca.crt", "serviceaccounts/default"]
        #expect(NodeRules.references(of: try JSON(parsing: Array(text.utf8))) == Set(expected))
    }

    @Test(arguments: [
        ("kube-node-lease", "n", "n", true), ("kube-node-lease", "m", "n", false),
        ("default", "iris-gateway-1", "n", true), ("default", "iris-gateway-1", "m", false),
        ("kube-system", "keelson-controllers", "n", false),
    ])
    func `a node writes only its own leases`(
        namespace: String, name: String, holder: String, isAllowed: Bool
    ) {
        let lease: JSON = [
            "metadata": ["name": .string(name)], "spec": ["holderIdentity": .string(holder)],
        ]
        let objection = NodeRules.objection(
            toWriting: lease, old: nil, resource: "coordination.k8s.io/leases",
            namespace: namespace, node: "n")
        #expect((objection == nil) == isAllowed)
    }
}
