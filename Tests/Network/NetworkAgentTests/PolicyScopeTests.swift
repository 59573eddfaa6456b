import Planning
import ResourceModel
import ServiceModel
import ServiceRules
import Testing

@testable import NetworkAgent

@Suite struct PolicyScopeTests {
    private static func cache(_ objects: JSON...) -> ObjectCache {
        var cache = ObjectCache()
        _ = cache.replace(with: objects, resourceVersion: 1)
        return cache
    }

    private static func pod(_ namespace: JSON, on node: JSON, at address: JSON) -> JSON {
        [
            "metadata": ["namespace": namespace, "name": address, "labels": ["app": "web"]],
            "spec": ["nodeName": node], "status": ["podIP": address],
        ]
    }

    private static func state(_ spec: JSON, in namespace: JSON = "a") -> NetworkPolicies {
        var state = NetworkPolicies()
        state.policies = cache(["metadata": ["namespace": namespace, "name": "p"], "spec": spec])
        state.namespaces = cache(
            ["metadata": ["name": "a"]], ["metadata": ["name": "b", "labels": ["role": "peer"]]])
        state.pods[.node] = cache(pod("a", on: "n", at: "10.0.0.2"))
        return state
    }

    private static let fromPeers: JSON = [
        "ingress": [["from": [["namespaceSelector": ["matchLabels": ["role": "peer"]]]]]]
    ]

    @Test func `a node needs the peers of the policies for its own pods and its routes`() {
        let own: JSON = ["ingress": [["from": [["podSelector": [:]]]]]]
        var elsewhere = own
        elsewhere["podSelector"] = ["matchLabels": ["app": "db"]]
        let block: JSON = ["ipBlock": ["cidr": "10.0.0.0/8"]]
        let expected: [(JSON, Set<NetworkPolicies.Scope>)] = [
            ([:], []), (own, [.namespace("a")]), (elsewhere, []),
            (Self.fromPeers, [.namespace("b")]),
            (["egress": [["to": [block], "ports": [["port": 80]]]]], []),
            (["egress": [["to": [block], "ports": [["port": "http"]]]]], [.cluster]),
            (["egress": [["ports": [["port": "http"]]]]], [.cluster]),
        ]
        for (spec, scopes) in expected {
            #expect(Self.state(spec).neededScopes(routed: []) == scopes, "\(spec.encodedText)")
        }
        let remote = Self.state(Self.fromPeers, in: "c")
        #expect(remote.neededScopes(routed: []) == [])
        #expect(remote.neededScopes(routed: ["c"]) == [.namespace("b"), .namespace("c")])
    }

    @Test func `those give the rules that all pods would`() {
        let peer = Self.pod("b", on: "m", at: "10.0.1.2")
        var (narrow, wide) = (Self.state(Self.fromPeers), Self.state(Self.fromPeers))
        narrow.pods[.namespace("b")] = Self.cache(peer)
        wide.pods[.cluster] = Self.cache(
            peer, Self.pod("a", on: "n", at: "10.0.0.2"), Self.pod("c", on: "m", at: "10.0.1.3"))
        #expect(narrow.isolation(on: "n") == wide.isolation(on: "n"))
        let allowed = narrow.isolation(on: "n")?.ingress[IPv4Address(10, 0, 0, 2)]?.first?.peers
        #expect(allowed?.contains(IPv4Address(10, 0, 1, 2)) == true)
        #expect(allowed?.contains(IPv4Address(10, 0, 1, 3)) == false)
    }
}
