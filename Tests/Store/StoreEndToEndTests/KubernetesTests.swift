import TestThreads
import Testing

@testable import EndToEndSupport

/// What etcd is best known for, on the store alone.
@Suite(.ownThreads) struct KubernetesTests {
    private static let workload = """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: web, namespace: demo}
        spec:
          replicas: 12
          selector: {matchLabels: {app: web}}
          template:
            metadata: {labels: {app: web}}
            spec:
              terminationGracePeriodSeconds: 0
              containers: [{name: main, image: none}]
        """
    private static let machine = """
        {"status": {
          "allocatable": {"cpu": "8", "memory": "8Gi", "pods": "100"},
          "conditions": [{"type": "Ready", "status": "True"}]}}
        """
    private static let definition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: boats.sea.example}
        spec:
          group: sea.example
          scope: Namespaced
          names: {kind: Boat, plural: boats}
          versions:
          - name: v1
            served: true
            storage: true
            schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
        """
    private static let boat = """
        {"apiVersion": "sea.example/v1", "kind": "Boat",
         "metadata": {"name": "keel", "namespace": "demo"}, "length": 12}
        """

    @Test(.enabled(if: !Programs.kubernetes.isEmpty, "needs Kubernetes, which micromamba installs"))
    func `a stock Kubernetes lives on the store, whose leader dies`() throws {
        let programs = try #require(Programs.kubernetes.first)
        let cluster = try StoreCluster(
            .keelson, Setup(memberCount: 3, isSecure: true), flags: StoreCluster.calm)
        let kubernetes = try StockKubernetes(programs, on: cluster)
        func pods(_ field: String) throws -> [Substring] {
            try kubernetes.call(
                "get", "pods", "--namespace=demo", "--chunk-size=5",
                "--output=jsonpath={range .items[*]}{\(field)}{\"\\n\"}{end}"
            ).split(separator: "\n")
        }

        try kubernetes.call("create", "namespace", "demo")
        try kubernetes.call("apply", "--filename=-", input: Self.workload)
        try eventually("twelve pods") { try pods(".metadata.name").count == 12 ? true : nil }

        let leader = try eventually("a leader") { try Self.leader(of: cluster) }
        cluster.kill(leader)
        // A request that was under way may fail.
        try eventually("the deployment to be scaled") {
            try kubernetes.call("scale", "deployment/web", "--replicas=4", "--namespace=demo")
        }
        try eventually("four pods") { try pods(".metadata.name").count == 4 ? true : nil }

        try kubernetes.call(
            "create", "--filename=-",
            input: "{apiVersion: v1, kind: Node, metadata: {name: hull}}")
        try kubernetes.call("patch", "node/hull", "--subresource=status", "--patch=" + Self.machine)
        try kubernetes.call("taint", "node", "hull", "node.kubernetes.io/not-ready-")
        try eventually("the pods to have a machine") {
            try pods(".spec.nodeName") == Array(repeating: "hull", count: 4) ? true : nil
        }
        try cluster.start(leader)

        // Requests may go to the member that has only just come back.
        try eventually("the definition") {
            try kubernetes.call("apply", "--filename=-", input: Self.definition)
        }
        try eventually("boats") {
            try kubernetes.call("apply", "--filename=-", input: Self.boat)
        }
        let length = try kubernetes.call(
            "get", "boats/keel", "--namespace=demo", "--output=jsonpath={.length}")
        #expect(length == "12")

        try eventually("its compaction") {
            let answer = try Self.etcdctl(cluster, "get", "compact_rev_key", "--rev=2")
            return answer.errors.contains("required revision has been compacted") ? true : nil
        }
        try kubernetes.call("delete", "namespace/demo")
        let keys = try Self.etcdctl(cluster, "get", "/registry/", "--prefix", "--keys-only").lines
        #expect(keys.count > 100)
        #expect(keys.filter { $0.contains("/demo") } == [])
    }

    /// The place of the member that leads; nil if none does.
    private static func leader(of cluster: StoreCluster) throws -> Int? {
        try cluster.endpoints.firstIndex { endpoint in
            let answer = try etcdctl(cluster, on: [endpoint], "endpoint", "status")
            return answer.output.split(separator: ", ").dropFirst(4).first == "true"
        }
    }

    private static func etcdctl(
        _ cluster: StoreCluster, on endpoints: [String]? = nil, _ words: String...
    ) throws -> Answer {
        try ChildProcess.run(
            [Programs.etcdctls.last!.path] + cluster.flagsOfTools(endpoints: endpoints) + words,
            variables: ["ETCDCTL_API": "3"])
    }
}
