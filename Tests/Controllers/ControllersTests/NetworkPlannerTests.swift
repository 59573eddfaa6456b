import Planning
import ResourceModel
import Testing

@testable import Controllers

@Suite struct NetworkPlannerTests {
    private func observed(_ objects: [JSON]) -> Observed {
        var observed = Observed()
        for var object in objects {
            object["apiVersion"] = "v1"
            object["metadata"]["resourceVersion"] = "1"
            object["metadata"]["uid"] = object["metadata"]["name"]
            _ = observed[Resource(object).kind].apply(object)
        }
        return observed
    }

    private func plan(_ planner: any Planner, _ object: JSON, among others: [JSON]) -> String {
        let observed = observed(others + [object])
        var object = object
        object["apiVersion"] = "v1"
        return planner.keys(affectedBy: Resource(object), in: observed).map {
            planner.plan($0, in: observed, at: WallTime(seconds: 0)).description
        }.joined(separator: "\n")
    }

    private func node(_ name: String, _ spec: JSON = [:]) -> JSON {
        [
            "kind": "Node", "metadata": ["name": .string(name)], "spec": spec,
            "status": [
                "conditions": [["type": "Ready", "status": "True"]],
                "addresses": [["type": "InternalIP", "address": "192.0.2.9"]],
            ],
        ]
    }

    private func service(_ name: String, _ spec: JSON) -> JSON {
        ["kind": "Service", "metadata": ["name": .string(name), "namespace": "n"], "spec": spec]
    }

    @Test func `new nodes get different subnets around those that are taken`() {
        let text = plan(
            NodeSubnetPlanner(network: .podDefault), node("a"),
            among: [node("b", ["podCIDR": "10.244.1.0/24"]), node("c")])
        let lines = text.split(separator: "\n")
        #expect(lines.count == 2)
        #expect(lines.first?.contains("10.244.0.0/24") == true)
        #expect(lines.last?.contains("10.244.2.0/24") == true)
    }

    @Test func `of two load balancers on one port the second is told`() {
        let spec: JSON = ["type": "LoadBalancer", "ports": [["port": 80]]]
        let text = plan(
            LoadBalancerPlanner(), service("b", spec), among: [node("x"), service("a", spec)])
        #expect(text.contains("status Service n/a") && text.contains("192.0.2.9"))
        #expect(text.contains("warn Service n/b PortInUse") && !text.contains("status Service n/b"))
    }

    @Test(arguments: [6_443, 2_380, 10_250, 7_443, 22] as [Int64])
    func `a load balancer gets no port of the cluster or of a program`(port: Int64) {
        var listening = node("x")
        listening["metadata"]["annotations"] = ["keelson.dev/listening-ports": "22/TCP,53/UDP"]
        let spec: JSON = [
            "type": "LoadBalancer", "ports": [["port": 53], ["port": .integer(port)]],
        ]
        let text = plan(LoadBalancerPlanner(apiPort: 7_443), service("a", spec), among: [listening])
        #expect(text.contains("warn Service n/a PortInUse") && !text.contains("192.0.2.9"))
        let both = plan(
            LoadBalancerPlanner(apiPort: 7_443), service("a", spec), among: [listening, node("y")])
        #expect(both.contains("192.0.2.9") == (port == 22))
    }

    @Test func `a field that no mode honours is warned of`() {
        let spec: JSON = ["type": "LoadBalancer", "loadBalancerIP": "192.0.2.9"]
        let text = plan(ServiceFieldPlanner(mode: .pod), service("a", spec), among: [])
        #expect(text.contains("spec.loadBalancerIP is ignored") && !text.contains("NeedsPod"))
        var hinted = service("a", [:])
        hinted["metadata"]["annotations"] = ["service.kubernetes.io/topology-mode": "Auto"]
        #expect(
            plan(ServiceFieldPlanner(mode: .pod), hinted, among: []).contains(
                "use spec.trafficDistribution"))
    }

    @Test func `loopback mode warns of what it does not serve`() {
        let spec: JSON = ["type": "NodePort", "ports": [["port": 53, "protocol": "UDP"]]]
        let text = plan(ServiceFieldPlanner(mode: .loopback), service("a", spec), among: [])
        #expect(
            text.contains("NeedsPodNetwork") && text.contains("type NodePort, ports.protocol UDP"))
        #expect(
            plan(
                ServiceFieldPlanner(mode: .loopback), service("a", ["ports": [["port": 80]]]),
                among: []) == ""
        )
    }

    @Test func `a namespace gets its account and the CAs of all servers`() {
        let authorities: JSON = [
            "kind": "ConfigMap", "data": ["a.crt": "A", "b.crt": "B"],
            "metadata": ["name": "keelson-server-cas", "namespace": "kube-system"],
        ]
        let namespace: JSON = ["kind": "Namespace", "metadata": ["name": "n"]]
        let bundle: JSON = [
            "kind": "ConfigMap", "data": ["ca.crt": "A"],
            "metadata": ["name": "kube-root-ca.crt", "namespace": "n"],
        ]
        #expect(
            plan(NamespaceDefaultsPlanner(), namespace, among: [authorities, bundle]) == """
                create ServiceAccount n/default
                patch ConfigMap n/kube-root-ca.crt {"data":{"ca.crt":"AB"}}
                """)
    }
}
