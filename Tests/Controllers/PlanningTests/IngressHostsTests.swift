import Planning
import ResourceModel
import Testing

@Suite struct IngressHostsTests {
    private func ingress(_ namespace: String, _ host: String, year: Int, shares: String = "")
        -> Resource
    {
        Resource([
            "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
            "metadata": [
                "name": "i", "namespace": .string(namespace),
                "creationTimestamp": .string("\(year)-01-01T00:00:00Z"),
                "annotations": [IngressHosts.shareAnnotation: .string(shares)],
            ],
            "spec": ["rules": [["host": .string(host)]]],
        ])
    }

    private func entry(_ hosts: IngressHosts) -> Resource {
        Resource([
            "metadata": ["annotations": [IngressHosts.ownersAnnotation: .string(hosts.record)]]
        ])
    }

    @Test
    func `an older Ingress cannot take a host by being edited, but gets one that is given up`() {
        let (owner, older) = (
            ingress("a", "x.test", year: 2021), ingress("b", "x.test", year: 2020, shares: "*")
        )
        let first = IngressHosts([owner], entry: nil)
        let second = IngressHosts([owner, older], entry: entry(first))
        #expect(second.rival(of: "b", for: "x.test") == "a" && second.record == first.record)
        #expect(IngressHosts([older], entry: entry(second)).owners == ["x.test": "b"])
    }

    @Test(arguments: [("", "a"), ("c", "a"), ("c, b", nil), ("*", nil)])
    func `a host and the names below a wildcard are shared by their owner alone`(
        shares: String, rival: String?
    ) {
        for owned in ["x.test", "*.test"] {
            let hosts = IngressHosts(
                [
                    ingress("a", owned, year: 2020, shares: shares),
                    ingress("b", "x.test", year: 2021),
                ], entry: nil)
            #expect(hosts.rival(of: "b", for: "x.test") == rival)
            #expect(hosts.rival(of: "a", for: owned) == nil && hosts.rival(of: "b", for: "") == nil)
        }
    }

    @Test func `a later wildcard leaves a name to its owner`() {
        let hosts = IngressHosts(
            [ingress("a", "x.test", year: 2020), ingress("b", "*.test", year: 2021)], entry: nil)
        #expect(hosts.tenants == ["x.test": ["a"], "*.test": ["b"]])
    }
}
