internal import Objects
import ResourceModel

/// The older way to name a container's AppArmor profile, which charts still use.
private let prefix: String = "container.apparmor.security.beta.kubernetes.io/"

/// The `appArmorProfile` that an annotation stands for; nil if it is invalid.
private func profile(named text: String) -> CoreV1.AppArmorProfile? {
    switch text {
    case "runtime/default": .with { $0.type = "RuntimeDefault" }
    case "unconfined": .with { $0.type = "Unconfined" }
    case _ where text.hasPrefix("localhost/"):
        .with {
            $0.type = "Localhost"
            $0.localhostProfile = String(text.trimmingPrefix("localhost/"))
        }
    default: nil
    }
}

private func annotations(of pod: JSON) -> [(key: String, value: String)] {
    Pod(pod).metadata.annotations.entries.filter { $0.key.hasPrefix(prefix) }
}

extension JSON {
    /// Nodes read only the field.
    mutating func copyAppArmorAnnotations() {
        for (key, value) in annotations(of: self) {
            guard let wanted = profile(named: value),
                wanted.json != Pod(self).spec.securityContext?.appArmorProfile?.json
            else { continue }
            func copy(to container: inout Container) {
                var context: CoreV1.SecurityContext = container.securityContext ?? .absent
                guard prefix + container.name == key, context.appArmorProfile == nil else { return }
                context.appArmorProfile = wanted
                container.securityContext = context
            }
            self[as: Pod.self].spec.updateContainers(copy)
            for index in Pod(self).spec.ephemeralContainers.indices {
                copy(
                    to: &self[as: Pod.self].spec.ephemeralContainers[index].json[as: Container.self]
                )
            }
        }
    }
}

extension Findings {
    mutating func appArmorAnnotations(_ pod: JSON, old: JSON?) {
        func path(_ key: String) -> String { "metadata.annotations[\(key)]" }
        if let old {
            for key in Set((annotations(of: pod) + annotations(of: old)).map(\.key)).sorted()
            where Pod(pod).annotation(key) != Pod(old).annotation(key) {
                forbidden(path(key), "may not add, remove or update AppArmor annotations")
            }
            return
        }
        for (key, text) in annotations(of: pod) {
            let name = String(key.trimmingPrefix(prefix))
            let container: Container? = Pod(pod).spec.containersOfAllTypes.first { $0.name == name }
            if container == nil { invalid(path(key), .string(name), "container not found") }
            guard !text.isEmpty else { continue }
            guard let named = profile(named: text) else {
                invalid(
                    path(key), .string(text),
                    "invalid AppArmor profile name: \(GoText.quoted(text))")
                continue
            }
            if let field = container?.securityContext?.appArmorProfile, field.json != named.json {
                forbidden(path(key), "apparmor type in annotation and field must match")
            }
        }
    }
}
