internal import Objects
internal import Primitives
package import ResourceModel

/// A ServiceAccount token that a projected volume asks for.
package struct TokenProjection: Sendable, Hashable {
    /// Empty for the API server's.
    package var audience: String
    package var expirationSeconds: Int64

    package init(_ source: JSON) {
        let projection = CoreV1.ServiceAccountTokenProjection(source)
        audience = projection.audience
        expirationSeconds = Int64(projection.expirationSeconds?.count ?? 3_600)
    }

    package static func all(of pod: JSON) -> Set<TokenProjection> {
        Set(
            PodReferences.projections(of: pod).compactMap {
                CoreV1.VolumeProjection($0).serviceAccountToken?.json
            }
            .map(TokenProjection.init))
    }

    /// The TokenRequest for a token that ends with the pod.
    package func request(for pod: JSON) -> JSON {
        AuthenticationV1.TokenRequest.with {
            $0.spec.expirationSeconds = Seconds(.integer(expirationSeconds))
            $0.spec.boundObjectRef = .with {
                $0.apiVersion = "v1"
                $0.kind = "Pod"
                $0.name = Pod(pod).name
                $0.uid = Pod(pod).uid
            }
            if !audience.isEmpty { $0.spec.audiences = [audience] }
        }.json
    }

    /// As the kubelet does: at four fifths of its life, and daily at least.
    package static func renewalSeconds(lifetime: Int64) -> Int64 { min(lifetime / 5 * 4, 86_400) }
}

/// What a client library needs to find the API from inside a pod.
package enum InClusterAccess {
    package static let mountPath: String = TokenVolume.mountPath
    package static let authorityConfigMap: String = "kube-root-ca.crt"
    /// No volume of a user has this name: it is not a DNS label.
    package static let volumeName: String = "kube-api-access.auto"

    package static func accountName(of pod: JSON) -> String {
        let name: String = Pod(pod).spec.serviceAccountName
        return name.isEmpty ? "default" : name
    }

    /// Whether a container has its own mount at the token's place.
    package static func isMounted(in container: JSON) -> Bool {
        Container(container).volumeMounts.contains {
            BytePath("/" + $0.mountPath).isSame(as: mountPath)
        }
    }

    /// The pod with `automountServiceAccountToken` in place of the volume that admission added.
    /// Containers get the same files either way. But the node's own mount is left out where it is
    /// impossible, as for a host process without privileges, while a pod's own volume is not.
    package static func replacingAdmittedVolume(in pod: JSON) -> JSON {
        var spec: JSON = Pod(pod).spec.json
        guard PodSpec(spec).automountServiceAccountToken != false,
            let name = TokenVolume.name(in: PodSpec(spec)),
            PodSpec(spec).volumes.map(\.json).contains(TokenVolume.volume(named: name).json)
        else { return pod }
        let isAsAdmitted: Bool = PodContainers.all(of: pod).allSatisfy { container in
            isMounted(in: container)
                && Container(container).volumeMounts.allSatisfy {
                    $0.name != name || $0.json == TokenVolume.mount(of: name).json
                }
        }
        let isMountedLater: Bool = PodContainers.ephemeral(of: pod).contains {
            CoreV1.EphemeralContainer($0).volumeMounts.contains { $0.name == name }
        }
        guard isAsAdmitted, !isMountedLater else { return pod }
        TokenVolume.remove(name, from: &spec[as: PodSpec.self])
        var result = Pod(pod)
        result.spec.json = spec
        result.spec.automountServiceAccountToken = true
        return result.json
    }

    /// The pod with the volume of token, CA certificate and namespace.
    package static func addingVolume(to pod: JSON) -> JSON {
        let authority: JSON = [
            "name": .string(authorityConfigMap), "items": [["key": "ca.crt", "path": "ca.crt"]],
        ]
        let namespace: JSON = [
            "path": "namespace", "fieldRef": ["fieldPath": "metadata.namespace"],
        ]
        let sources: JSON = [
            ["serviceAccountToken": ["path": "token", "expirationSeconds": 3_607]],
            ["configMap": authority], ["downwardAPI": ["items": [namespace]]],
        ]
        let volume: JSON = ["name": .string(volumeName), "projected": ["sources": sources]]
        var pod = Pod(pod)
        pod.spec.volumes.append(CoreV1.Volume(volume))
        return pod.json
    }

    /// `NAME_SERVICE_HOST`, `NAME_SERVICE_PORT` and the Docker link variables of Services. Of two
    /// Services of one name the later counts.
    package static func variables(of services: [JSON]) -> [String: String] {
        func variable(_ name: String) -> String { name.uppercased().replacing("-", with: "_") }
        var variables: [String: String] = [:]
        for service in services.map(CoreV1.Service.init) {
            let address: String = service.spec.clusterIP
            guard !address.isEmpty, address != "None" else { continue }
            let name: String = variable(service.name)
            variables["\(name)_SERVICE_HOST"] = address
            for (index, port) in service.spec.ports.enumerated() {
                let number = String(port.port)
                let transport: String = port.transport
                let url: String = "\(transport.lowercased())://\(address):\(number)"
                if index == 0 {
                    variables["\(name)_SERVICE_PORT"] = number
                    variables["\(name)_PORT"] = url
                }
                if !port.name.isEmpty {
                    variables["\(name)_SERVICE_PORT_\(variable(port.name))"] = number
                }
                let link: String = "\(name)_PORT_\(number)_\(transport)"
                variables[link] = url
                variables[link + "_PROTO"] = transport.lowercased()
                variables[link + "_PORT"] = number
                variables[link + "_ADDR"] = address
            }
        }
        return variables
    }
}
