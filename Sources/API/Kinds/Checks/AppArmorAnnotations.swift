import ResourceModel

/// The older way to name a container's AppArmor profile, which charts still use.
private let prefix: String = "container.apparmor.security.beta.kubernetes.io/"
private let containerLists: [String] = ["initContainers", "containers", "ephemeralContainers"]

/// The `appArmorProfile` that an annotation stands for; nil if it is invalid.
private func profile(named text: String) -> JSON? {
    switch text {
    case "runtime/default": ["type": "RuntimeDefault"]
    case "unconfined": ["type": "Unconfined"]
    case _ where text.hasPrefix("localhost/"):
        [
            "type": "Localhost",
            "localhostProfile": .string(String(text.trimmingPrefix("localhost/"))),
        ]
    default: nil
    }
}

private func annotations(of pod: JSON?) -> [JSONObject.Member] {
    (pod["metadata"]["annotations"].objectValue?.members ?? []).filter { $0.name.hasPrefix(prefix) }
}

extension JSON {
    /// Nodes read only the field.
    mutating func copyAppArmorAnnotations() {
        let shared: JSON? = self["spec"]["securityContext"]["appArmorProfile"]
        for annotation in annotations(of: self) {
            guard let wanted = profile(named: annotation.value.stringValue ?? ""), wanted != shared
            else {
                continue
            }
            let name: JSON = .string(String(annotation.name.trimmingPrefix(prefix)))
            for list in containerLists {
                self["spec"]?[list]?.withItems { containers in
                    for index in containers.indices
                    where containers[index]["name"] == name
                        && containers[index]["securityContext"]["appArmorProfile"] == nil
                    {
                        containers[index]["securityContext"]["appArmorProfile"] = wanted
                    }
                }
            }
        }
    }
}

extension Findings {
    mutating func appArmorAnnotations(_ pod: JSON, old: JSON?) {
        func path(_ key: String) -> String { "metadata.annotations[\(key)]" }
        if let old {
            for key in Set((annotations(of: pod) + annotations(of: old)).map(\.name)).sorted()
            where pod["metadata"]["annotations"][key] != old["metadata"]["annotations"][key] {
                forbidden(path(key), "may not add, remove or update AppArmor annotations")
            }
            return
        }
        for annotation in annotations(of: pod) {
            let name: JSON = .string(String(annotation.name.trimmingPrefix(prefix)))
            let container: JSON? = containerLists.flatMap { pod["spec"][$0].arrayValue ?? [] }
                .first { $0["name"] == name }
            if container == nil { invalid(path(annotation.name), name, "container not found") }
            guard let text = annotation.value.stringValue, !text.isEmpty else { continue }
            guard let named = profile(named: text) else {
                invalid(
                    path(annotation.name), annotation.value,
                    "invalid AppArmor profile name: \(GoText.quoted(text))")
                continue
            }
            if let field = container["securityContext"]["appArmorProfile"], field != named {
                forbidden(path(annotation.name), "apparmor type in annotation and field must match")
            }
        }
    }
}
