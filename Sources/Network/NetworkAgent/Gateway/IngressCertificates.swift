internal import APIClient
internal import Gateway
internal import HostSystem
internal import Planning
internal import ResourceModel

/// Copies the TLS Secrets of Ingresses into files that the gateway reads. Each is asked for by
/// name, since a node may not list Secrets.
struct IngressCertificates {
    enum Entry: Equatable {
        case file(String)
        /// Completes "Secret NAME …".
        case unusable(String)
    }

    let client: ObjectClient
    let directory: String

    static func secrets(of ingresses: [Resource]) -> Set<ObjectKey> {
        Set(
            ingresses.flatMap { ingress in
                NetworkingV1.Ingress(ingress.json).spec.tls.map(\.secretName).filter { !$0.isEmpty }
                    .map { ObjectKey(ingress.namespace, $0) }
            })
    }

    /// Nil if the API server cannot say at the moment.
    func fetch(_ key: ObjectKey) async -> Entry? {
        let kind: GroupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Secret")
        let secret: Resource
        do throws(APIFailure) {
            secret = Resource(
                try await client.getCached(
                    ObjectClient.Address(kind, namespace: key.namespace, name: key.name)))
        } catch {
            guard [400, 403, 404].contains(error.code) else { return nil }
            return .unusable(
                error.code == 404 ? "does not exist" : "cannot be read: \(error.message)")
        }
        func entry(_ name: String) -> [UInt8]? {
            CoreV1.Secret(secret.json).data[name].flatMap { Base64.decode($0) }
        }
        guard let chain = entry("tls.crt"), let privateKey = entry("tls.key") else {
            return .unusable("has no tls.crt and tls.key")
        }
        // A new name for each version makes the gateway load it.
        let path: String = "\(directory)/\(secret.uid)-\(secret.resourceVersion).pem"
        do {
            if HostFiles.status(path)?.st_size ?? 0 == 0 {
                try HostFiles.makeFolder(directory)
                try HostFiles.replaceDurably(path, with: chain + [0x0A] + privateKey)
            }
        } catch {
            return .unusable("cannot be stored on a node: \(error)")
        }
        if GatewayControl.isCertificate(path) { return .file(path) }
        // `removeFiles` takes what stays.
        try? HostFiles.remove(path)
        return .unusable("is not a PEM certificate with its key")
    }

    func removeFiles(except kept: Set<String>) {
        for name in HostFiles.names(in: directory) where !kept.contains(directory + "/" + name) {
            // Tried again the next time.
            try? HostFiles.remove(directory + "/" + name)
        }
    }
}
