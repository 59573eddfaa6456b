internal import Primitives
internal import Runtimes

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

    package var socket: String { run + "/containerd.sock" }
    package var root: String { node + "/containerd" }
    package var configuration: String { node + "/containerd.toml" }
    package var log: String { node + "/containerd.log" }
    /// Not in the data directory, whose path may hold the colon that separates several.
    var registries: String { run + "/registries" }
    var cni: String { node + "/cni" }
}

/// How registries are reached.
package struct RegistrySettings: Sendable, Equatable {
    /// By registry, the URLs that replace it, in the order in which they are tried.
    package var mirrors: [String: [String]] = [:]
    /// By host and port, the file of the CA that signed its certificate.
    package var authorities: [String: String] = [:]

    package init() {}

    /// Each registry's `hosts.toml`. The last mirror is also the `server`, so that nothing falls
    /// back to the registry itself.
    package var hostFiles: [String: String] {
        func authority(_ url: String) -> [String] {
            let host: Substring = url.split(separator: "/").dropFirst().first ?? ""
            return authorities[String(host)].map { ["ca = \(tomlString($0))"] } ?? []
        }
        var files: [String: String] = [:]
        for registry in Set(mirrors.keys).union(authorities.keys) {
            let urls: [String] = mirrors[registry] ?? ["https://\(registry)"]
            guard let last = urls.last else { continue }
            var lines: [String] = ["server = \(tomlString(last))"] + authority(last)
            for url in urls {
                lines += ["[host.\(tomlString(url))]", "capabilities = [\"pull\", \"resolve\"]"]
                lines += authority(url)
            }
            files[registry] = lines.map { $0 + "\n" }.joined()
        }
        return files
    }
}

/// containerd's configuration file: version 2 for containerd 1.6 and 1.7, version 3 from 2.0 on,
/// where the CRI plugin is split in two.
package enum ContainerdConfiguration {
    /// - Parameter restrictsOOMScores: the server lacks CAP_SYS_RESOURCE, without which no process
    ///   can get a lower OOM score than its own.
    package static func text(
        _ paths: ContainerdPaths, version: (major: Int, minor: Int), pluginDirectory: String,
        restrictsOOMScores: Bool
    ) -> String {
        let isSplit: Bool = version.major >= 2
        // From 2.1 on `bin_dir` is deprecated, and pulls go through the transfer service by default.
        let isRecent: Bool = version >= (2, 1)
        let plugins: String = tomlString(pluginDirectory)
        let runtime: String = isSplit ? "io.containerd.cri.v1.runtime" : "io.containerd.grpc.v1.cri"
        let images: String = isSplit ? "io.containerd.cri.v1.images" : runtime
        let pause: String = tomlString(PauseImage.name)
        var lines: [String] = [
            "# Written by keelson at each start.", "version = \(isSplit ? 3 : 2)",
            "root = \(tomlString(paths.root))", "state = \(tomlString(paths.run + "/state"))",
            "[grpc]", "address = \(tomlString(paths.socket))",
            "[debug]", "level = \"warn\"",
            "[plugins.\"io.containerd.internal.v1.opt\"]",
            "path = \(tomlString(paths.root + "/opt"))",
            // Its socket has one path for the whole machine.
            "[plugins.\"io.containerd.nri.v1.nri\"]", "disable = true",
            "[plugins.\"\(runtime)\"]", "restrict_oom_score_adj = \(restrictsOOMScores)",
            "enable_unprivileged_ports = true", "enable_unprivileged_icmp = true",
        ]
        if isRecent { lines += ["[plugins.\"\(images)\"]", "use_local_image_pull = true"] }
        if isSplit {
            lines += ["[plugins.\"\(images)\".pinned_images]", "sandbox = \(pause)"]
        } else {
            lines.append("sandbox_image = \(pause)")
        }
        lines += [
            "[plugins.\"\(runtime)\".cni]",
            isRecent ? "bin_dirs = [\(plugins)]" : "bin_dir = \(plugins)",
            "conf_dir = \(tomlString(paths.cni))",
            "[plugins.\"\(images)\".registry]", "config_path = \(tomlString(paths.registries))",
        ]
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

private func tomlString(_ text: String) -> String {
    let escaped: [String] = text.unicodeScalars.map { scalar in
        guard scalar.value < 0x20 || "\"\\\u{7F}".unicodeScalars.contains(scalar) else {
            return String(scalar)
        }
        return "\\u" + String(0x10000 + scalar.value, radix: 16).dropFirst()
    }
    return "\"" + escaped.joined() + "\""
}
