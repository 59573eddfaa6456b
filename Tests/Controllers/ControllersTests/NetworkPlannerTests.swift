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

    @Test(
        arguments: [
            // Another controller's address stays, and a node's former address does not.
            ("198.51.100.1", "192.0.2.9", "", ["198.51.100.1"]),
            ("192.0.2.8", "192.0.2.8", "", ["192.0.2.9"]),
            ("192.0.2.9", "192.0.2.9", "servicelb", []),
            ("192.0.2.9", nil, "servicelb", ["192.0.2.9"]),
        ] as [(String, String?, String, [String])])
    func `the load balancer takes back only its own addresses`(
        present: String, written: String?, disabled: String, expected: [String]
    ) {
        var web = service("a", ["type": "LoadBalancer", "ports": [["port": 80]]])
        web["status"] = ["loadBalancer": ["ingress": [["ip": .string(present)]]]]
        web["status"]["conditions"] = written.map {
            [["type": "keelson.dev/ServedByNodes", "message": .string($0)]]
        }
        let settings: JSON = ["keelson.dev/settings": .string(#"{"disable": ["\#(disabled)"]}"#)]
        let namespace: JSON = [
            "kind": "Namespace", "metadata": ["name": "kube-system", "annotations": settings],
        ]
        #expect(addresses(of: web, among: [node("x"), namespace]) == expected)
    }

    @Test(arguments: [("0.5.0", ["203.0.113.7"]), ("0.4.0", ["192.0.2.9", "203.0.113.7"])])
    func `a node is listed by its external address`(release: String, expected: [String]) {
        var node = node("x")
        node["status"]["addresses"]?.withItems {
            $0.append(["type": "ExternalIP", "address": "203.0.113.7"])
        }
        node["status"]["nodeInfo"] = ["kubeletVersion": .string("v1.37.0+\(release)-keelson")]
        #expect(
            addresses(
                of: service("a", ["type": "LoadBalancer", "ports": [["port": 80]]]), among: [node])
                == expected)
    }

    private func addresses(of service: JSON, among others: [JSON]) -> [String] {
        var status = service["status"]
        let plan = LoadBalancerPlanner().plan(
            ObjectReference(.service, "n", "a"), in: observed(others + [service]),
            at: WallTime(seconds: 0))
        for case .updateStatus(_, let new, _) in plan.actions { status = new }
        return (status["loadBalancer"]["ingress"].arrayValue ?? []).compactMap {
            $0["ip"].stringValue
        }
    }

    @Test func `a field that no mode honours is warned of`() {
        let spec: JSON = ["type": "LoadBalancer", "loadBalancerIP": "192.0.2.9"]
        let text = plan(ServiceFieldPlanner(mode: .pod), service("a", spec), among: [])
        #expect(text.contains("spec.loadBalancerIP is ignored") && !text.contains("NeedsPod"))
        let external = service("a", ["externalIPs": ["2001:db8::1"]])
        #expect(plan(ServiceFieldPlanner(mode: .pod), external, among: []).contains("IPv4 only"))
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
