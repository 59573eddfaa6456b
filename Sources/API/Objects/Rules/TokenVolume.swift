internal import ResourceModel

/// The volume with a ServiceAccount's token, the CA certificate and the namespace, as admission
/// adds it to a pod.
package enum TokenVolume {
    package static let namePrefix: String = "kube-api-access-"
    package static let mountPath: String = "/var/run/secrets/kubernetes.io/serviceaccount"

    private static let projection = CoreV1.ProjectedVolumeSource.with {
        let token = CoreV1.ServiceAccountTokenProjection.with {
            $0.expirationSeconds = 3_607
            $0.path = "token"
        }
        let authority = CoreV1.ConfigMapProjection.with {
            $0.name = "kube-root-ca.crt"
            $0.items = [
                .with {
                    $0.key = "ca.crt"
                    $0.path = "ca.crt"
                }
            ]
        }
        let namespace = CoreV1.DownwardAPIVolumeFile.with {
            $0.path = "namespace"
            $0.fieldRef = .with {
                $0.apiVersion = "v1"
                $0.fieldPath = "metadata.namespace"
            }
        }
        $0.sources = [
            .with { $0.serviceAccountToken = token }, .with { $0.configMap = authority },
            .with { $0.downwardAPI = .with { $0.items = [namespace] } },
        ]
        $0.defaultMode = 420
    }

    package static func volume(named name: String) -> CoreV1.Volume {
        .with {
            $0.name = name
            $0.projected = projection
        }
    }

    package static func mount(of name: String) -> CoreV1.VolumeMount {
        .with {
            $0.name = name
            $0.readOnly = true
            $0.mountPath = mountPath
        }
    }

    /// The name of the first volume of a PodSpec that has the prefix, whatever its contents.
    package static func name(in spec: PodSpec) -> String? {
        spec.volumes.first { $0.name.hasPrefix(namePrefix) }?.name
    }

    /// Whether a container mounts anything at the token's path.
    package static func isPathTaken(in container: Container) -> Bool {
        container.volumeMounts.contains { $0.mountPath == mountPath }
    }

    /// Takes a volume and all its mounts out of a PodSpec.
    package static func remove(_ name: String, from spec: inout PodSpec) {
        spec.volumes.removeAll { $0.name == name }
        if spec.volumes.isEmpty { spec[optional: \.volumes] = nil }
        spec.updateContainers { container in
            container.volumeMounts.removeAll { $0.name == name }
            if container.volumeMounts.isEmpty { container[optional: \.volumeMounts] = nil }
        }
    }
}
