internal import Kinds

/// `--disable`, and the flags with which k3s turns off the parts of its network.
enum DisableFlags {
    /// - Returns: the names of the parts, as ClusterSettings have them.
    static func take(from arguments: inout [String]) throws -> [String] {
        var names: [String] = try OwnFlags.takeList("disable", from: &arguments)
        for name in ["network-policy", "kube-proxy"]
        where OwnFlags.takeSwitch("disable-" + name, from: &arguments) {
            names.append(name)
        }
        let values: [String: String]
        (values, arguments) = try OwnFlags.take(["flannel-backend"], from: arguments)
        if let backend = values["flannel-backend"] {
            guard backend == "none" else {
                throw FlagError(
                    "--flannel-backend takes only none: choose direct, vxlan or wireguard with spec.podRouting of ClusterSettings"
                )
            }
            names.append("flannel")
        }
        let parts: [BuiltInPart] = try names.map { name in
            if let part = BuiltInPart(name: String(name.drop(while: \.isWhitespace))) {
                return part
            }
            throw FlagError(
                "invalid --disable \(name.debugDescription): expected one of "
                    + BuiltInPart.allCases.map(\.rawValue).joined(separator: ", "))
        }
        return BuiltInPart.allCases.filter(parts.contains).map(\.rawValue)
    }
}
