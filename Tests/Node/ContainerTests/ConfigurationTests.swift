import Containerd
import Runtimes
import Testing

/// The keys are those of docs/cri/config.md and RELEASES.md of each containerd release.
@Suite struct ConfigurationTests {
    @Test(arguments: [
        ("https://m", false), ("https://v2/a", false), ("https://m/v2/", false),
        ("https://m/repository/hub", false), ("https://m/v2/cache", true),
        ("https://m/a/v2/cache/", true),
    ])
    func `a mirror's path below v2 is used as it is`(url: String, isKept: Bool) {
        var registries = RegistrySettings()
        registries.mirrors["docker.io"] = [url]
        let lines = registries.hostFiles["docker.io"]?.split(separator: "\n") ?? []
        #expect(lines.count { $0 == "override_path = true" } == (isKept ? 2 : 0))
    }

    @Test func `the cluster's mirrors come before the registry, and give way to the node's own`() {
        var registries = RegistrySettings()
        registries.clusterMirrors = [
            "docker.io": ["https://shared"], "quay.io": ["https://shared"],
        ]
        registries.mirrors = ["quay.io": ["https://own"]]
        let hosts = registries.hostFiles.mapValues {
            $0.split(separator: "\n").filter { $0.hasPrefix("[host") }
        }
        #expect(
            hosts["docker.io"] == [
                #"[host."https://shared"]"#, #"[host."https://registry-1.docker.io"]"#,
            ])
        #expect(hosts["quay.io"] == [#"[host."https://own"]"#])
    }

    @Test func `the mirror of all registries comes before each, also before one with a CA`() {
        var registries = RegistrySettings()
        registries.clusterMirrors = ["*": ["https://all"]]
        registries.authorities = ["own.example": "/ca.pem"]
        #expect(Set(registries.hostFiles.keys) == ["_default", "own.example"])
        #expect(registries.hostFiles["_default"]?.hasPrefix(#"[host."https://all"]"#) == true)
        #expect(registries.hostFiles["own.example"]?.contains(#"[host."https://all"]"#) == true)
    }

    /// The settings as `table.key=value`, for what `containerd --version` prints.
    private func settings(
        _ version: String, defaultRuntime: String = "runc", dropIns: [String] = [],
        _ change: (inout ContainerdConfiguration.Machine) -> Void = { _ in }
    ) throws -> Set<String> {
        var machine = ContainerdConfiguration.Machine(
            version: try #require(ContainerdConfiguration.version(in: "containerd x \(version) y")),
            pluginDirectory: "/cni")
        change(&machine)
        let text = try ContainerdConfiguration.text(
            ContainerdPaths(nodeDirectory: "/data"), machine, defaultRuntime: defaultRuntime,
            dropIns: dropIns.map { ("own.toml", $0) })
        var tables = [""]
        var settings: Set<String> = []
        for line in text.replacing("\"", with: "").split(separator: "\n") {
            if line.hasPrefix("[") {
                tables.append(
                    line.dropFirst().dropLast().replacing("plugins.io.containerd.", with: "") + ".")
            } else {
                settings.insert(tables[tables.count - 1] + line.replacing(" = ", with: "="))
            }
        }
        #expect(Set(tables).count == tables.count, "TOML refuses a table that is opened twice")
        return settings
    }

    @Test(arguments: ["1.6.20~ds1", "v1.7.27"])
    func `version 1 has one CRI plugin`(version: String) throws {
        #expect(
            try settings(version).isSuperset(of: [
                "version=2", "grpc.v1.cri.cni.bin_dir=/cni", "grpc.v1.cri.cni.conf_dir=/data/cni",
                "grpc.v1.cri.enable_unprivileged_ports=true",
            ]))
    }

    @Test func `version 2 splits it, and 2.1 takes a list of plugin directories`() throws {
        let (first, later) = (try settings("v2.0.5"), try settings("v2.3.4"))
        #expect(first.subtracting(later) == ["cri.v1.runtime.cni.bin_dir=/cni"])
        #expect(
            later.subtracting(first) == [
                "cri.v1.runtime.cni.bin_dirs=[/cni]", "cri.v1.images.use_local_image_pull=true",
            ])
        for start in [
            "version=3", "cri.v1.images.pinned_images.sandbox=",
            "cri.v1.images.registry.config_path=",
        ] {
            #expect(first.contains { $0.hasPrefix(start) }, "\(start)")
        }
    }

    @Test(arguments: ["1.6.20", "1.7.24", "2.1.9"], [false, true])
    func `every handler follows the machine's cgroup driver`(version: String, systemd: Bool) throws
    {
        let plugin = version.hasPrefix("2") ? "cri.v1.runtime" : "grpc.v1.cri"
        let found = try settings(version, defaultRuntime: "nvidia") {
            ($0.usesSystemd, $0.restrictsOOMScores) = (systemd, !systemd)
            $0.runtimes = ["nvidia": "/usr/bin/nvidia-container-runtime"]
        }
        let wanted = [
            "containerd.default_runtime_name=nvidia", "restrict_oom_score_adj=\(!systemd)",
            "containerd.runtimes.nvidia.options.BinaryName=/usr/bin/nvidia-container-runtime",
            "containerd.runtimes.nvidia.runtime_type=io.containerd.runc.v2",
            "containerd.runtimes.nvidia.options.SystemdCgroup=\(systemd)",
            "containerd.runtimes.runc.options.SystemdCgroup=\(systemd)",
        ]
        #expect(found.isSuperset(of: wanted.map { "\(plugin).\($0)" }))
        #expect(found.contains("\(plugin).enable_cdi=true") == (version != "1.6.20"))
    }

    @Test(arguments: ["\n", "\r\n"])
    func `a drop-in changes its own keys alone`(lineEnd: String) throws {
        let dropIn = """
            \u{FEFF}version = 2 # as containerd 1 has it
            [ plugins . 'io.containerd.grpc.v1.cri' ]
              enable_unprivileged_ports=false
              containerd.runtimes.crun = { runtime_type = "io.containerd.runc.v2", options = {BinaryName = "/a # b"} }
              [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runsc]
                runtime_type = "io.containerd.runsc.v1"
                pod_annotations = ["a]", 'b']
            """.replacing("\n", with: lineEnd)
        let (plain, merged) = (try settings("1.7.24"), try settings("1.7.24", dropIns: [dropIn]))
        #expect(plain.subtracting(merged) == ["grpc.v1.cri.enable_unprivileged_ports=true"])
        let added = [
            "enable_unprivileged_ports=false",
            "containerd.runtimes.crun.runtime_type=io.containerd.runc.v2",
            "containerd.runtimes.crun.options.BinaryName=/a # b",
            "containerd.runtimes.crun.options.SystemdCgroup=false",
            "containerd.runtimes.runsc.runtime_type=io.containerd.runsc.v1",
            "containerd.runtimes.runsc.pod_annotations=[a], 'b']",
        ]
        #expect(merged.subtracting(plain) == Set(added.map { "grpc.v1.cri." + $0 }))
    }

    @Test(
        arguments: [
            ("a = 1\nb = \"open", "own.toml:2: a string is not closed"),
            ("a = [1,\n2", "own.toml:2: expected a value"), ("[a", "own.toml:1: expected ]"),
            ("a = 1 2", "own.toml:1: expected the end of the line"),
            ("a =", "own.toml:1: the file ends"),
            ("a = {b = 1", "own.toml:1: expected a key"), ("[[a]]", "own.toml:1: arrays of tables"),
            ("root = '/x'", "own.toml: root cannot be set"), ("version = 2", "with version = 3"),
            (
                "[plugins.'io.containerd.grpc.v1.cri'.cni]\nbin_dir = 'x'",
                "io.containerd.cri.v1.runtime"
            ),
        ])
    func `a wrong drop-in is refused with its place`(dropIn: String, reason: String) {
        let failure = #expect(throws: RuntimeFailure.self) {
            try settings("2.1.9", dropIns: [dropIn])
        }
        #expect(failure?.description.contains(reason) == true, "\(String(describing: failure))")
    }

    @Test func `a default runtime that is not installed is refused`() {
        #expect(
            throws: RuntimeFailure.invalid(
                "--default-runtime-handler nvidia: this node has only runc")
        ) {
            try settings("1.7.24", defaultRuntime: "nvidia")
        }
    }
}
