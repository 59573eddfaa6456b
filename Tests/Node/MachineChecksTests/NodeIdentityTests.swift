import MachineChecks
import ResourceModel
import Testing

@Suite struct NodeIdentityTests {
    @Test(arguments: [
        ("web-1.example.org", "web-1.example.org"), ("Web--1", "web--1"), ("GPU_box", "gpu-box"),
        ("_a__b_.c.", "a-b.c"), ("büro 7", "b-ro-7"), ("(none)", "none"), ("", "node"),
        ("_", "node"),
        (String(repeating: "a", count: 62) + "-b", String(repeating: "a", count: 62)),
    ])
    func `every host name gives a valid node name`(host: String, name: String) {
        #expect(NodeName.ofHost(host) == name)
        #expect(NodeName.isValid(name))
    }

    @Test func `nodes of the pod network must not share an address`() {
        func node(_ name: String, _ address: String, routes: Bool = true) -> JSON {
            [
                "metadata": ["name": .string(name)],
                "spec": routes ? ["podCIDR": "10.244.0.0/24"] : .emptyObject,
                "status": ["addresses": [["type": "InternalIP", "address": .string(address)]]],
            ]
        }
        let problems = SharedAddresses.problems(among: [
            node("b", "10.0.2.15"), node("a", "10.0.2.15"), node("c", "10.9.0.1"),
            node("d", "10.9.0.1", routes: false), node("e", "127.0.0.1"), node("f", "127.0.0.1"),
        ])
        #expect(problems.count == 1)
        #expect(problems.first?.hasPrefix("node/a, node/b: all have the address 10.0.2.15") == true)
        #expect(problems.first?.contains("--node-ip") == true)
    }
}
