import Authorization
import ClusterPlanning
import Objects
import ResourceModel
import Testing

@Suite struct ServerSeedTests {
    @Test func `a flag disables only the parts that it names`() {
        var (seed, settings) = (
            ServerSeed(server: "s1"), ClusterSettings(["spec": ["disable": ["traefik"]]])
        )
        seed.flags.disable = ["servicelb"]
        settings = seed.applied(to: settings, servers: ["s1", "s2"])
        settings = ServerSeed(server: "s2").applied(to: settings, servers: ["s1", "s2"])
        #expect(settings.spec.disable == ["ingress", "servicelb"])
        settings = ServerSeed(server: "s1").applied(to: settings, servers: ["s1", "s2"])
        #expect(settings.spec.disable == ["ingress"])
        #expect(seed.unmet(settings.spec).first?.contains("--disable disagrees") == true)
    }

    @Test func `the algorithms of one server's flags do not restrict another's issuer`() {
        var (file, flags) = (ServerSeed(server: "s1"), ServerSeed(server: "s2"))
        file.flags.authentication = ["jwt": [["issuer": ["url": "https://a"]]]]
        flags.flags.authentication = [
            "jwt": [["issuer": ["url": "https://b"]]], "signingAlgorithms": ["RS256"],
        ]
        var settings = [file, flags].reduce(ClusterSettings(.emptyObject)) {
            $1.applied(to: $0, servers: ["s1", "s2"])
        }
        #expect(settings.issuersWithOwnAlgorithms == ["https://a"])
        settings.spec.authentication?["signingAlgorithms"] = ["ES256"]
        #expect(settings.issuersWithOwnAlgorithms.isEmpty)
    }

    /// A step is `SERVER=KEY` for a start with that flag, `SERVER=` for one without, or `edit=KEY`.
    @Test(arguments: [
        ("s1=a", ["a"]),
        ("s1=a s2=", ["a"]),
        ("s1=a edit=b s1=a", ["b"]),
        ("s1=a edit=b s2=a", ["b"]),
        ("s1=a edit=b s1=c", ["c"]),
        ("s1=a s2=a s1=b s2=a", ["b"]),
        ("s1=a s2=a s1=b s1=a", ["a"]),
        ("s1=a s2=a s1=", ["a"]),
        ("s1=a s2=a s1= s2=", []),
        ("s1=a removed=a s1=", []),
        ("s1=a edit=b s1=", ["b"]),
    ])
    func `a flag is written when it changes, and otherwise the object holds`(
        steps: String, keys: [String]
    ) {
        var settings = ClusterSettings(.emptyObject)
        for step in steps.split(separator: " ") {
            let words = step.split(separator: "=").map(String.init)
            var seed = ServerSeed(server: words[0])
            if words.count > 1 { seed.flags.encryptionKeys = [words[1]] }
            if words[0] == "edit" {
                settings.spec.encryptionKeys = [words[1]]
            } else {
                settings = seed.applied(to: settings, servers: ["s1", "s2"])
            }
        }
        #expect(settings.spec.encryptionKeys == keys)
    }

    @Test(arguments: [
        ("", "", "vxlan", "vxlan"), ("direct", "", "vxlan", "direct"),
        ("direct", "auto", "auto", "direct"),
        ("auto", "auto", "vxlan", "vxlan"), ("", "wireguard", "wireguard", "wireguard"),
    ])
    func `of the object and the annotation, the one that has changed decides`(
        spec: String, status: String, annotated: String, result: String
    ) {
        let settings = ClusterSettings([
            "spec": ["podRouting": .string(spec)], "status": ["podRouting": .string(status)],
        ])
        #expect(settings.podRouting(annotated: annotated) == result)
    }

    /// The same steps for mirrors, with entries such as `a1` for the registry `a` and the URL `1`.
    @Test(arguments: [
        ("edit=a1 s1=b2", "a1 b2", ""), ("s1=a1 s2=b2", "a1 b2", ""), ("s1=a1 s2=b2 s1=", "b2", ""),
        ("s1=a1,b2 s2=b2 s1=", "b2", ""), ("s1=a1 edit=a1,b2 s1=", "b2", ""),
        ("s1=a1 edit=a2 s1=", "a2", ""),
        ("s1=a1 s2=a2", "a2", "s1"), ("s1=a1 s2=a2 s2=", "a1", ""),
        ("s1=a1 edit=b2 s1=a1,c3", "b2 c3", "s1"),
        ("removed=a1 s1=a1,b2 s1=b2 s1=a1,b2", "a1 b2", ""),
    ])
    func `a flag changes only its own entries, and a disagreement is a problem`(
        steps: String, mirrors: String, disagreeing: String
    ) {
        var settings = ClusterSettings(.emptyObject)
        var seeds: [String: ServerSeed] = [:]
        for step in steps.split(separator: " ") {
            let words = step.split { $0 == "=" || $0 == "," }.map(String.init)
            var seed = ServerSeed(server: words[0])
            seed.flags.registryMirrors = RegistryMirrors.json(
                Dictionary(
                    uniqueKeysWithValues: words.dropFirst().map {
                        (String($0.prefix(1)), [String($0.suffix(1))])
                    }))
            if words[0] == "edit" {
                settings.spec.registryMirrors = seed.flags.registryMirrors
            } else {
                settings = seed.applied(to: settings, servers: ["s1", "s2"])
                seeds[words[0]] = seed
            }
        }
        let found = RegistryMirrors.read(settings.spec.registryMirrors).map { $0.key + $0.value[0] }
        #expect(found.sorted().joined(separator: " ") == mirrors)
        #expect(
            seeds.filter { !$0.value.unmet(settings.spec).isEmpty }.keys.joined() == disagreeing)
    }

    @Test
    func `a flag for one issuer keeps the other providers and the rule for anonymous requests`() {
        let edited: JSON = ["issuer": ["url": "https://a"]]
        let flagged: JSON = ["issuer": ["url": "https://b"]]
        let before: JSON = ["jwt": [edited], "anonymous": ["enabled": false]]
        var seed = ServerSeed(server: "s1")
        seed.flags.authentication = ["jwt": [flagged]]
        var settings = seed.applied(
            to: ClusterSettings(["spec": ["authentication": before]]), servers: ["s1"])
        #expect(
            settings.spec.authentication == [
                "jwt": [edited, flagged], "anonymous": ["enabled": false],
            ])
        settings = ServerSeed(server: "s1").applied(to: settings, servers: ["s1"])
        #expect(settings.spec.authentication == before)
    }

    @Test func `other ranges are named with the flags that bring them`() {
        var seed = ServerSeed(server: "s1")
        seed.flags.network = .init([
            "clusterCIDR": "10.244.0.0/16", "serviceCIDR": "10.96.0.0/16", "nodeCIDRMaskSize": 24,
        ])
        var spec = seed.flags
        #expect(seed.unmet(spec).isEmpty)
        spec.network.serviceCIDR = "10.43.0.0/16"
        #expect(
            seed.unmet(spec).first?.hasSuffix("--migrate-network --service-cidr 10.43.0.0/16")
                == true)
    }

    @Test func `the OIDC flags mean the same on a server that reads them from the object`() throws {
        let flags = try AuthenticationConfiguration(
            flags: [
                "oidc-issuer-url": "https://id.example", "oidc-client-id": "k",
                "oidc-groups-claim": "g", "oidc-signing-algs": "ES256",
            ],
            requiredClaims: ["hd=example"], authority: nil)
        let read = try AuthenticationConfiguration(settings: try #require(flags.document))
        #expect(read.providers.map(\.issuer) == ["https://id.example"])
        #expect(read.providers.map(\.algorithms) == [["ES256"]])
        #expect(read.document == flags.document)
    }

    @Test(
        arguments: [
            (["network": ["clusterCIDR": "10.0.0.0"]], "spec.network.clusterCIDR"),
            (
                ["network": ["clusterCIDR": "10.8.0.0/16", "serviceCIDR": "10.8.0.0/20"]],
                "spec.network"
            ),
            (["network": ["clusterCIDR": "10.8.0.0/16", "nodeCIDRMaskSize": 8]], "spec.network"),
            (["network": ["serviceCIDR": "10.1.0.0/32"]], "spec.network"),
            (["encryptionKeys": ["a", "a"]], "spec.encryptionKeys[1]"),
            (["encryptionKeys": [""]], "spec.encryptionKeys[0]"),
            (["registryMirrors": ["r": ["http://m:500000"]]], "spec.registryMirrors[r]"),
            (["authentication": ["jwts": []]], "spec.authentication"),
            (["authentication": ["signingAlgorithms": ["none"]]], "spec.authentication"),
            (["registryMirrors": ["../etc": ["https://m"]]], "spec.registryMirrors"),
            (
                ["registryMirrors": ["docker.io": ["https://user:secret@m"]]],
                "spec.registryMirrors[docker.io]"
            ),
        ] as [(JSON, String)])
    func `wrong settings are refused`(spec: JSON, path: String) {
        let errors = KindDefinition.clusterSettings.strategy.validate(
            ["metadata": ["name": "default"], "spec": spec], nil)
        #expect(errors.map { String($0.text.prefix { $0 != ":" }) } == [path])
    }
}
