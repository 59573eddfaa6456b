/// The volume with a ServiceAccount's token, the CA certificate and the namespace, as admission
/// adds it to a pod.
package enum TokenVolume {
    package static let namePrefix: String = "kube-api-access-"
    package static let mountPath: String = "/var/run/secrets/kubernetes.io/serviceaccount"
    package static let containerLists: [String] = ["initContainers", "containers"]

    private static let projection: JSON = {
        let authority: JSON = [
            "name": "kube-root-ca.crt", "items": [["key": "ca.crt", "path": "ca.crt"]],
        ]
        let namespace: JSON = [
            "path": "namespace",
            "fieldRef": ["apiVersion": "v1", "fieldPath": "metadata.namespace"],
        ]
        let sources: JSON = [
            ["serviceAccountToken": ["expirationSeconds": 3_607, "path": "token"]],
            ["configMap": authority], ["downwardAPI": ["items": [namespace]]],
        ]
        return ["sources": sources, "defaultMode": 420]
    }()

    package static func volume(named name: String) -> JSON {
        ["name": .string(name), "projected": projection]
    }

    package static func mount(of name: String) -> JSON {
        ["name": .string(name), "readOnly": true, "mountPath": .string(mountPath)]
    }

    /// The name of the first volume of a PodSpec that has the prefix, whatever its contents.
    package static func name(in spec: JSON?) -> String? {
        (spec["volumes"].arrayValue ?? []).lazy.compactMap { $0["name"].stringValue }
            .first { $0.hasPrefix(namePrefix) }
    }

    /// Whether a container mounts anything at the token's path.
    package static func isPathTaken(in container: JSON) -> Bool {
        (container["volumeMounts"].arrayValue ?? []).contains {
            $0["mountPath"].stringValue == mountPath
        }
    }

    /// Takes a volume and all its mounts out of a PodSpec.
    package static func remove(_ name: String, from spec: inout JSON) {
        func drop(_ list: String, of owner: inout JSON) {
            let rest: [JSON] = (owner[list].arrayValue ?? []).filter {
                $0["name"].stringValue != name
            }
            owner[list] = rest.isEmpty ? nil : .array(rest)
        }
        drop("volumes", of: &spec)
        for list in containerLists {
            spec[list]?.withItems { containers in
                for index in containers.indices { drop("volumeMounts", of: &containers[index]) }
            }
        }
    }
}
