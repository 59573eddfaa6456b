internal import HostSystem
internal import Primitives
package import Runtimes

/// Where a node's own containerd keeps its files.
package struct ContainerdPaths: Sendable {
    package static let runRoot: String = "/run/keelson"

    /// The node's directory, absolute.
    package let node: String
    /// Socket and state: short, since socket paths are, and gone after a reboot.
    package let run: String

    package init(nodeDirectory: String) {
        node = nodeDirectory
        var digest: Digest = Digest()
        digest.update([UInt8]((HostMounts.canonical(nodeDirectory) ?? nodeDirectory).utf8))
        run = "\(Self.runRoot)/\(digest.text.prefix(12))"
    }

    /// Nil for the socket of an engine that is not a node's own.
    package init?(socket: String) {
        guard let node = HostFiles.link(BytePath(socket).directory + "/node") else { return nil }
        self.init(nodeDirectory: node)
    }

    package var socket: String { run + "/containerd.sock" }
    package var root: String { node + "/containerd" }
    package var configuration: String { node + "/containerd.toml" }
    package var log: String { node + "/containerd.log" }
    /// Not in the data directory, whose path may hold the colon that separates several.
    var registries: String { run + "/registries" }
    var cni: String { node + "/cni" }
    /// One file for each pull or import whose files are not synced yet.
    var pendingImages: String { node + "/pending-images" }

    /// The containerd that runs with this configuration.
    var process: Int32? {
        HostFiles.names(in: "/proc").compactMap { Int32($0) }.first {
            HostFiles.text("/proc/\($0)/cmdline")?.hasSuffix(
                "/containerd\0--config\0\(configuration)\0") ?? false
        }
    }
}

/// How registries are reached.
package struct RegistrySettings: Sendable, Equatable {
    /// By registry, the URLs that replace it, in the order in which they are tried.
    package var mirrors: [String: [String]] = [:]
    /// Those of ClusterSettings, for the other registries. Not every node may reach them, so the
    /// registry itself is tried last.
    package var clusterMirrors: [String: [String]] = [:]
    /// By host and port, the file of the CA that signed its certificate.
    package var authorities: [String: String] = [:]

    package init() {}

    /// Each registry's `hosts.toml`. The last mirror is also the `server`, so that nothing falls
    /// back to the registry itself.
    package var hostFiles: [String: String] {
        func options(_ url: String) -> [String] {
            let parts: [Substring] = url.split(separator: "/")
            let authority: String? = authorities[String(parts.dropFirst().first ?? "")]
            // containerd would add another /v2 to a path such as /v2/PROJECT.
            let isAPIRoot: Bool = parts.dropFirst(2).dropLast().contains("v2")
            return (authority.map { ["ca = \(tomlString($0))"] } ?? [])
                + (isAPIRoot ? ["override_path = true"] : [])
        }
        var files: [String: String] = [:]
        for registry in Set(mirrors.keys).union(authorities.keys).union(clusterMirrors.keys) {
            let host: String = registry == "docker.io" ? "registry-1.docker.io" : registry
            // `*` stands for all registries without mirrors of their own, each of which is tried last.
            let common: [String] = mirrors["*"] ?? clusterMirrors["*"] ?? []
            let urls: [String] =
                registry == "*"
                ? common
                : mirrors[registry] ?? (clusterMirrors[registry] ?? common) + ["https://\(host)"]
            guard let last = urls.last else { continue }
            var lines: [String] =
                registry == "*" ? [] : ["server = \(tomlString(last))"] + options(last)
            for url in urls {
                lines += ["[host.\(tomlString(url))]", "capabilities = [\"pull\", \"resolve\"]"]
                lines += options(url)
            }
            files[registry == "*" ? "_default" : registry] = lines.map { $0 + "\n" }.joined()
        }
        return files
    }
}

/// What the flags decide about a node's own containerd.
package struct ContainerdSettings: Sendable, Equatable {
    package static let standardDropInDirectory: String = "/etc/keelson/containerd.d"

    package var registries: RegistrySettings = RegistrySettings()
    /// Holds the user's `*.toml` files.
    package var dropInDirectory: String = ContainerdSettings.standardDropInDirectory
    /// The handler of pods without a RuntimeClass.
    package var defaultRuntime: String = "runc"

    package init() {}
}

/// containerd's configuration file: version 2 for containerd 1.6 and 1.7, version 3 from 2.0 on,
/// where the CRI plugin is split in two.
package enum ContainerdConfiguration {
    /// What the configuration depends on of the machine.
    package struct Machine: Sendable {
        package var version: (major: Int, minor: Int)
        package var pluginDirectory: String
        /// The server lacks CAP_SYS_RESOURCE, without which no process can get a lower OOM score
        /// than its own.
        package var restrictsOOMScores: Bool = false
        /// Where an external CNI plugin puts its configuration; nil for the built-in pod network.
        package var networkDirectory: String?
        package var usesSystemd: Bool = false
        package var hasSELinux: Bool = false
        /// The programs that stand in for runc, by the name of their handler.
        package var runtimes: [String: String] = [:]

        package init(version: (major: Int, minor: Int), pluginDirectory: String) {
            self.version = version
            self.pluginDirectory = pluginDirectory
        }
    }

    private static let runcType: String = "\"io.containerd.runc.v2\""
    /// By these the node finds its containerd.
    private static let fixedKeys: [[String]] = [
        ["root"], ["state"], ["grpc", "address"], ["imports"],
    ]

    /// Our settings with the user's over them, key by key. containerd's own `imports` would not do:
    /// before 2.0 a file that names the CRI plugin replaces all its settings.
    /// - Parameter dropIns: files in the order in which they apply.
    package static func text(
        _ paths: ContainerdPaths, _ machine: Machine, defaultRuntime: String = "runc",
        dropIns: [(path: String, text: String)] = []
    ) throws(RuntimeFailure) -> String {
        var document: TOMLDocument = try TOMLDocument(
            own(paths, machine, defaultRuntime: defaultRuntime), path: paths.configuration)
        let plugin: String = runtimePlugin(machine)
        for (path, text) in dropIns {
            let dropIn: TOMLDocument = try TOMLDocument(text, path: path)
            for key in fixedKeys where dropIn[key] != nil {
                throw .invalid("\(path): \(key.joined(separator: ".")) cannot be set; remove it")
            }
            let version: String = document[["version"]] ?? ""
            let isSplit: Bool = machine.version.major >= 2
            let misplaced: [String]? = dropIn.keys.first { key in
                guard key.count > 2, key[0] == "plugins" else { return false }
                guard isSplit else { return key[1].hasPrefix("io.containerd.cri.v1.") }
                return key[1] == "io.containerd.grpc.v1.cri" && key.count > 3
            }
            guard dropIn[["version"]] ?? version == version, misplaced == nil else {
                throw .invalid(
                    "\(path): containerd \(machine.version.major).\(machine.version.minor) is configured "
                        + "with version = \(version), whose runtimes are in plugins.\"\(plugin)\"")
            }
            document.merge(dropIn)
        }
        let runtimes: [String] = ["plugins", plugin, "containerd", "runtimes"]
        let handlers: Set<String> = Set(
            document.keys.filter { $0.starts(with: runtimes) && $0.count > 4 }.map { $0[4] })
        for handler in handlers.sorted()
        where document[runtimes + [handler, "runtime_type"]] != nil {
            let type: String? = document[runtimes + [handler, "runtime_type"]]
            guard type?.replacing("'", with: "\"") == runcType else { continue }
            // All handlers share the pods' cgroups, and so their driver.
            document[runtimes + [handler, "options", "SystemdCgroup"]] = "\(machine.usesSystemd)"
        }
        guard handlers.contains(defaultRuntime) else {
            throw .invalid(
                "--default-runtime-handler \(defaultRuntime): this node has only "
                    + handlers.sorted().joined(separator: ", "))
        }
        return "# Written by keelson at each start; settings of your own go in a drop-in file.\n"
            + document.text
    }

    private static func runtimePlugin(_ machine: Machine) -> String {
        machine.version.major >= 2 ? "io.containerd.cri.v1.runtime" : "io.containerd.grpc.v1.cri"
    }

    private static func own(_ paths: ContainerdPaths, _ machine: Machine, defaultRuntime: String)
        -> String
    {
        let version: (major: Int, minor: Int) = machine.version
        let isSplit: Bool = version.major >= 2
        // From 2.1 on `bin_dir` is deprecated, and pulls go through the transfer service by default.
        let isRecent: Bool = version >= (2, 1)
        let plugins: String = tomlString(machine.pluginDirectory)
        let runtime: String = runtimePlugin(machine)
        let images: String = isSplit ? "io.containerd.cri.v1.images" : runtime
        let pause: String = tomlString(PauseImage.name)
        var lines: [String] = [
            "version = \(isSplit ? 3 : 2)",
            "root = \(tomlString(paths.root))", "state = \(tomlString(paths.run + "/state"))",
            "[grpc]", "address = \(tomlString(paths.socket))",
            "[debug]", "level = \"warn\"",
            "[plugins.\"io.containerd.internal.v1.opt\"]",
            "path = \(tomlString(paths.root + "/opt"))",
            // Its socket has one path for the whole machine.
            "[plugins.\"io.containerd.nri.v1.nri\"]", "disable = true",
            "[plugins.\"\(runtime)\"]", "restrict_oom_score_adj = \(machine.restrictsOOMScores)",
            "enable_unprivileged_ports = true", "enable_unprivileged_icmp = true",
        ]
        if machine.hasSELinux { lines.append("enable_selinux = true") }
        if version >= (1, 7) { lines.append("enable_cdi = true") }
        if isRecent { lines += ["[plugins.\"\(images)\"]", "use_local_image_pull = true"] }
        if isSplit {
            lines += ["[plugins.\"\(images)\".pinned_images]", "sandbox = \(pause)"]
        } else {
            lines.append("sandbox_image = \(pause)")
        }
        lines += [
            "[plugins.\"\(runtime)\".cni]",
            isRecent ? "bin_dirs = [\(plugins)]" : "bin_dir = \(plugins)",
            "conf_dir = \(tomlString(machine.networkDirectory ?? paths.cni))",
            "[plugins.\"\(images)\".registry]", "config_path = \(tomlString(paths.registries))",
            "[plugins.\"\(runtime)\".containerd]",
            "default_runtime_name = \(tomlString(defaultRuntime))",
            "runtimes.runc.runtime_type = \(runcType)",
        ]
        for (handler, program) in machine.runtimes.sorted(by: { $0.key < $1.key }) {
            lines += [
                "runtimes.\(handler).runtime_type = \(runcType)",
                "runtimes.\(handler).options.BinaryName = \(tomlString(program))",
            ]
        }
        return lines.map { $0 + "\n" }.joined()
    }

    /// From what `containerd --version` prints; nil if it names no version.
    package static func version(in text: String) -> (major: Int, minor: Int)? {
        guard let match = text.firstMatch(of: #/ v?(\d+)\.(\d+)/#), let major = Int(match.1),
            let minor = Int(match.2)
        else { return nil }
        return (major, minor)
    }
}

func tomlString(_ text: String) -> String {
    let escaped: [String] = text.unicodeScalars.map { scalar in
        guard scalar.value < 0x20 || "\"\\\u{7F}".unicodeScalars.contains(scalar) else {
            return String(scalar)
        }
        return "\\u" + String(0x10000 + scalar.value, radix: 16).dropFirst()
    }
    return "\"" + escaped.joined() + "\""
}
