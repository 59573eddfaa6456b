internal import Kinds
internal import Objects
package import ResourceModel
internal import RuntimeScripts

/// `spec.pythonPackages` of a runtime. A container without an image installs them in a virtual
/// environment of its node, once for all pods, and then becomes its own command. The installation so has
/// the pod's user, limits and log, and needs no power of the node.
package enum PythonEnvironment {
    /// The node's `directory` for environments, and the `variables` that lead pip to its index, as JSON.
    package static let variable: String = "KEELSON_PYTHON"
    /// The beginnings of the names of those variables.
    package static let pipVariables: [String] = [
        "PIP_", "UV_", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "SSL_CERT_", "REQUESTS_CA_BUNDLE",
    ]
    private static let marker: String = "# Installs the runtime's pythonPackages.\n"

    package static func command(installing packages: [JSON], before own: [JSON]) -> [JSON] {
        [
            "python3", "-c", .string(marker + RuntimeScript.installPackages),
            .string(JSON.array(packages).encodedText),
        ] + own
    }

    /// Whether a container of a pod has such a command.
    package static func isUsed(by container: JSON) -> Bool {
        Container(container).image == "host"
            && Container(container).command.dropFirst(2).first?.hasPrefix(marker) == true
    }

    /// What such a container installs.
    static func packages(of container: Container) -> [String] {
        // What is no JSON installs nothing.
        let list: JSON? = try? JSON(parsing: container.command.dropFirst(3).first ?? "")
        return (list.arrayValue ?? []).compactMap(\.stringValue)
    }
}

extension Findings {
    mutating func pythonPackages(of runtime: JSON?) {
        let runtime = ModelsV1alpha1.ServingRuntimeSpec(runtime ?? .null)
        let packages: [String] = runtime.pythonPackages
        guard !packages.isEmpty else { return }
        if packages.count > 1_000 { tooMany("spec.pythonPackages", packages.count, most: 1_000) }
        for (index, entry) in packages.enumerated() {
            let parts: [Substring] = entry.split(separator: "==")
            let arePlain: Bool = parts.allSatisfy { part in
                part.utf8.count <= 200 && part.first?.isPunctuation == false
                    && part.allSatisfy {
                        $0.isASCII && ($0.isLetter || $0.isNumber || "._-+[],".contains($0))
                    }
            }
            if parts.count != 2 || !arePlain {
                invalid("spec.pythonPackages[\(index)]", .string(entry), "must be NAME==VERSION")
            }
        }
        let containers: [Container] = runtime.containers
        if containers.contains(where: { PythonServer.isUsed(by: $0.json) }) {
            forbidden(
                "spec.pythonPackages",
                "this server installs each model's own: set the variable MODEL_REQUIREMENTS")
        }
        if !containers.contains(where: { $0[optional: \.image] == nil && !$0.command.isEmpty }) {
            forbidden(
                "spec.pythonPackages", "needs a container with a command and without an image")
        }
    }
}
