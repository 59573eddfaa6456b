import PodModel
import ResourceModel
import Testing

/// A pod's resolv.conf, host name and /etc/hosts.
@Suite struct PodNetworkingTests {
    @Test(
        arguments: [
            (
                [:],
                "search n.svc.cluster.local svc.cluster.local cluster.local lan|nameserver c|options ndots:5"
            ),
            (["hostNetwork": true], "search lan|nameserver h|options ndots:2 rotate"),
            (["dnsPolicy": "None"], ""),
            (
                [
                    "dnsPolicy": "Default",
                    "dnsConfig": [
                        "nameservers": ["h", "x", "y", "z"], "searches": ["lan", "wan"],
                        "options": [["name": "ndots", "value": "3"]],
                    ],
                ], "search lan wan|nameserver h|nameserver x|nameserver y|options rotate ndots:3"
            ),
        ] as [(JSON, String)])
    func `the DNS policy chooses the resolver, and dnsConfig adds to it`(
        spec: JSON, expected: String
    ) {
        let host = ResolverConfiguration(
            parsing:
                "search old\n\tnameserver h # ours\nsearch lan. .\noptions ndots:2\noptions rotate")
        let pod: JSON = ["metadata": ["namespace": "n"], "spec": spec]
        let text = ResolverConfiguration(of: pod, host: host, clusterDNS: "c").text
        #expect(text.split(separator: "\n").joined(separator: "|") == expected)
    }

    @Test(arguments: [("bc", 63), (".c", 62), ("-c", 62)])
    func `a long host name is cut, and ends in no dot or dash`(end: String, count: Int) {
        let pod: JSON = ["metadata": ["name": .string(String(repeating: "a", count: 62) + end)]]
        #expect(PodHosts.shortName(of: pod).count == count)
    }

    @Test func `the hosts file has the pod's names, or the machine's file, and then the aliases`() {
        let pod: JSON = [
            "metadata": ["name": "p", "namespace": "n"],
            "spec": [
                "subdomain": "s", "hostAliases": [["ip": "10.0.0.9", "hostnames": ["a", "b"]]],
            ],
        ]
        let aliases = "\n\n# Entries added by HostAliases.\n10.0.0.9\ta\tb\n"
        #expect(
            PodHosts.file(of: pod, address: "10.0.0.2", hostFile: nil)
                .hasSuffix(
                    "fe00::2\tip6-allrouters\n10.0.0.2\tp.s.n.svc.cluster.local\tp" + aliases))
        #expect(
            PodHosts.file(of: pod, address: "", hostFile: "own")
                == "# Kubernetes-managed hosts file (host network).\nown" + aliases)
    }
}
