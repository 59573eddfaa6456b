internal import Objects
internal import ResourceModel

/// A ConfigMap or Secret that a pod names.
struct ConfigurationReference {
    let object: ObjectID
    let keys: [String]
    let isOptional: Bool
}

extension PodSpec {
    func container(_ name: String) -> Container {
        (containers + initContainers).first { $0.name == name } ?? Container(.null)
    }

    func references(in namespace: String) -> [ConfigurationReference] {
        var found: [ConfigurationReference] = []
        func add(_ kind: String, _ name: String, _ keys: [String], _ isOptional: Bool?) {
            // Admission adds the CA to every pod, and a controller keeps it in every namespace.
            guard !name.isEmpty, name != "kube-root-ca.crt" else { return }
            found.append(
                ConfigurationReference(
                    object: ObjectID(kind, namespace, name), keys: keys,
                    isOptional: isOptional == true))
        }
        for container in initContainers + containers {
            for source in container.env.compactMap({ $0.valueFrom }) {
                if let map = source.configMapKeyRef {
                    add("ConfigMap", map.name, [map.key], map.optional)
                }
                if let secret = source.secretKeyRef {
                    add("Secret", secret.name, [secret.key], secret.optional)
                }
            }
            for source in container.envFrom {
                if let map = source.configMapRef { add("ConfigMap", map.name, [], map.optional) }
                if let secret = source.secretRef { add("Secret", secret.name, [], secret.optional) }
            }
        }
        // A node does not set up a volume that no container mounts.
        let mounted = Set((initContainers + containers).flatMap(\.volumeMounts).map(\.name))
        for volume in volumes where mounted.contains(volume.name) {
            if let map = volume.configMap {
                add("ConfigMap", map.name, map.items.map(\.key), map.optional)
            }
            if let secret = volume.secret {
                add("Secret", secret.secretName, secret.items.map(\.key), secret.optional)
            }
            for source in volume.projected?.sources ?? [] {
                if let map = source.configMap {
                    add("ConfigMap", map.name, map.items.map(\.key), map.optional)
                }
                if let secret = source.secret {
                    add("Secret", secret.name, secret.items.map(\.key), secret.optional)
                }
            }
        }
        return found
    }
}

extension Pod {
    var claimIDs: [ObjectID] {
        spec.volumes.compactMap {
            $0.ephemeral == nil ? $0.persistentVolumeClaim?.claimName : "\(name)-\($0.name)"
        }
        .map { ObjectID("PersistentVolumeClaim", namespace, $0) }
    }
}

extension Pod {
    var secretIDs: [ObjectID] {
        Set(spec.references(in: namespace).map(\.object)).filter { $0.kind == "Secret" }.sorted()
    }
}
