import ClusterHost
import Testing

@testable import Server

@Suite struct MachineConfigTests {
    private func read(_ text: String, flags: [String] = [], _ role: MachineConfig.Role = .server)
        throws -> MachineConfig
    {
        try MachineConfig([("c.yaml", Array(text.utf8))], flags: flags, for: role)
    }

    @Test(
        arguments: [
            ("", []), ("# nothing yet\n", []),
            ("max-pods: 50\r\nnode-name: a\r\n", ["--max-pods=50", "--node-name=a"]),
            ("\u{FEFF}emulated-version: 1.34", ["--emulated-version=1.34"]),
            (
                "node-label: [a=b, c=d]\nroles: [store, api]",
                ["--node-label=a=b", "--node-label=c=d", "--roles=store,api"]
            ),
            ("node-name: 010\ntoken: 1e3", ["--node-name=010", "--token=1e3"]),
            (#"{"node-name": 1.10, "roles": [a, 2.0]}"#, ["--node-name=1.10", "--roles=a,2.0"]),
            ("migrate-network: true\nrehearsal: false", ["--migrate-network"]),
            (
                "backup-continuous: false\nelection-timeout: 3000",
                ["--backup-continuous=false", "--election-timeout=3000"]
            ),
        ] as [(String, [String])])
    func `a key is the flag of its name`(text: String, flags: [String]) throws {
        #expect(try read(text).arguments == flags)
    }

    @Test func `a later file replaces a key, or adds to it`() throws {
        let files = [
            "max-pods: 5\nnode-label: [a=b]\ntls-san: x",
            "max-pods: 6\nnode-label+: [c=d]\ntls-san: z",
        ]
        let config = try MachineConfig(
            files.map { ("c.yaml", Array($0.utf8)) }, flags: [], for: .server)
        #expect(
            config.arguments == [
                "--node-label=a=b", "--max-pods=6", "--node-label=c=d", "--tls-san=z",
            ])
    }

    @Test(arguments: [
        ("max-pods+: 5", "cannot be repeated"), ("check: true", "unknown key"),
        ("name: a\n\nnode-nmae: b", "c.yaml:3: unknown key \"node-nmae\""),
        ("node-label: {a: b}", "c.yaml:1: node-label must be a text or a list"),
        ("config: other", "c.yaml:1: unknown key"),
        ("token: [s3cret", "not valid YAML"),
        ("name: a\nname: b", "c.yaml:2: not valid YAML, or a key is given twice"),
        ("- name", "expected one map"), ("name: no", "c.yaml:1: name must be a text"),
        ("token: [s3cret, b]", "token must be a text"),
        ("token:", "token must be a text"), ("migrate-network: 1", "must be true or false"),
    ])
    func `an error names its line and quotes no value`(text: String, message: String) {
        let error = #expect(throws: FlagError.self) { try read(text) }
        #expect(
            error?.description.contains(message) == true
                && error?.description.contains("s3cret") == false)
    }

    @Test(
        arguments: [
            ("name: a\nmax-pods: none", [], "expected 1 to 5000 (max-pods is set at c.yaml:2)"),
            ("name: abc\nelection-timeout: abc", [], " (election-timeout is set at c.yaml:2)"),
            ("roles: [store, cook]", [], " (roles is set at c.yaml:1)"),
            ("\nlisten-client-urls: foo", [], " (listen-client-urls is set at c.yaml:2)"),
            ("max-pods: 5", ["--max-pods=none"], "expected 1 to 5000"),
        ] as [(String, [String], String)])
    func `a value that its flag refuses is located`(text: String, flags: [String], end: String) {
        let error = #expect(throws: FlagError.self) {
            try read(text, flags: flags).parsed { try ServerSettings($0) }
        }
        #expect(error?.description.hasSuffix(end) == true)
    }

    @Test func `the command line wins with a warning, and adds to a list`() throws {
        let config = try read(
            "node-label: a=b\ndata-dir: /x", flags: ["--data-dir", "/y", "--node-label=c=d"])
        #expect(config.arguments == ["--node-label=a=b", "--data-dir", "/y", "--node-label=c=d"])
        #expect(config.warnings == ["--data-dir on the command line overrides c.yaml:2"])
    }

    @Test func `an agent takes no key of a server`() throws {
        #expect(try read("node-ip: 10.0.0.2", .agent).arguments == ["--node-ip=10.0.0.2"])
        #expect(throws: FlagError.self) { try read("cluster-cidr: 10.0.0.0/16", .agent) }
    }
}
