internal import ClusterHost
internal import ClusterPlanning
internal import Containerd
internal import HostSystem
internal import Runtimes

/// The server's flags for the container runtime.
enum RuntimeFlags {
    /// The flags are right, and the machine cannot follow them.
    struct Obstacle: Error, CustomStringConvertible {
        let description: String
    }

    /// - Parameter skipped: gets what is wrong with optional files.
    static func take(from arguments: [String], skipped: inout [String]) throws -> (
        RuntimeSettings, rest: [String]
    ) {
        var settings: RuntimeSettings = RuntimeSettings()
        let (values, others): ([String: String], [String]) = try OwnFlags.take(
            [
                "runtime", "container-runtime-endpoint", "default-runtime-handler",
                "containerd-config-dir",
            ],
            from: arguments)
        var rest: [String] = others
        if let text = values["container-runtime-endpoint"] {
            settings.endpoint = try socket(text)
        }
        switch values["runtime"] {
        case nil: settings.usesContainerd = settings.endpoint != nil
        case "containerd": settings.usesContainerd = true
        case "process" where settings.endpoint == nil: break
        case let text?:
            let expected: String =
                settings.endpoint == nil
                ? "process or containerd" : "containerd with --container-runtime-endpoint"
            throw InvalidFlagValue(flag: "runtime", text: text, expected: expected)
        }
        let mirrorForm: String = "REGISTRY=URL, as in docker.io=https://mirror.example"
        for (registry, url) in try pairs("registry-mirror", mirrorForm, from: &rest) {
            guard RegistryMirrors.isURL(url) else {
                throw InvalidFlagValue(flag: "registry-mirror", text: url, expected: mirrorForm)
            }
            settings.containerd.registries.mirrors[registry, default: []].append(url)
        }
        for (registry, file) in try pairs("registry-ca", "HOST[:PORT]=FILE", from: &rest) {
            guard let path = HostMounts.canonical(file),
                HostFiles.text(path)?.contains("-----BEGIN CERTIFICATE-----") == true
            else {
                skipped.append(
                    "--registry-ca: \(file) is not a PEM certificate file, so \(registry) is not trusted"
                )
                continue
            }
            settings.containerd.registries.authorities[registry] = path
        }
        if let handler = values["default-runtime-handler"] {
            settings.containerd.defaultRuntime = handler
        }
        if let text = values["containerd-config-dir"] {
            guard let path = HostMounts.canonical(text), HostFiles.isFolder(path) else {
                throw InvalidFlagValue(
                    flag: "containerd-config-dir", text: text, expected: "a directory")
            }
            settings.containerd.dropInDirectory = path
        }
        if !settings.usesContainerd || settings.endpoint != nil {
            guard settings.containerd == ContainerdSettings(),
                !OwnFlags.names(others, [:]).contains("registry-ca")
            else {
                throw Obstacle(
                    description:
                        "--default-runtime-handler, --containerd-config-dir, --registry-mirror and "
                        + "--registry-ca need --runtime containerd, without --container-runtime-endpoint"
                )
            }
        } else if let obstacle = ContainerdHost.obstacle() {
            throw Obstacle(description: obstacle)
        }
        return (settings, rest)
    }

    static func socket(_ endpoint: String) throws(InvalidFlagValue) -> String {
        let path: String = String(endpoint.trimmingPrefix("unix://"))
        guard path.hasPrefix("/") else {
            throw InvalidFlagValue(
                flag: "container-runtime-endpoint", text: endpoint, expected: "unix:///PATH")
        }
        return path
    }

    /// Takes out a flag that may be repeated, each time with `HOST=VALUE` pairs between commas.
    private static func pairs(
        _ flag: String, _ form: String, from arguments: inout [String]
    ) throws -> [(String, String)] {
        var pairs: [(String, String)] = []
        while let index = arguments.firstIndex(where: {
            $0.hasPrefix("-") && $0.drop { $0 == "-" }.prefix { $0 != "=" } == flag
        }) {
            let end: Int = min(arguments.count, index + (arguments[index].contains("=") ? 1 : 2))
            let text: String =
                try OwnFlags.take([flag], from: Array(arguments[index..<end])).values[flag] ?? ""
            arguments.removeSubrange(index..<end)
            for item in text.split(separator: ",", omittingEmptySubsequences: false) {
                guard let match = item.wholeMatch(of: #/([A-Za-z0-9][A-Za-z0-9.:-]*|\*)=(.+)/#),
                    match.1 != "*" || flag == "registry-mirror"
                else {
                    throw InvalidFlagValue(flag: flag, text: text, expected: form)
                }
                pairs.append((String(match.1), String(match.2)))
            }
        }
        return pairs
    }
}
