internal import APIClient
internal import Gateway
internal import GatewayModel
internal import HostSystem
internal import Kinds
internal import Planning
internal import ResourceModel

/// Copies the Secrets of Ingresses into files that the gateway reads. Each is asked for by
/// name, since a node may not list Secrets.
struct IngressSecretFiles {
    enum Entry: Equatable {
        case file(String)
        /// Completes "Secret NAME …".
        case unusable(String)
    }

    let client: ObjectClient
    let directory: String

    static func secrets(of ingresses: [Resource]) -> Set<IngressSecret> {
        Set(ingresses.flatMap { IngressSecret.all(of: NetworkingV1.Ingress($0.json)) })
    }

    /// Nil if the API server cannot say at the moment.
    func fetch(_ key: IngressSecret) async -> Entry? {
        let kind: GroupVersionKind = GroupVersionKind(group: "", version: "v1", kind: "Secret")
        let secret: Resource
        do throws(APIFailure) {
            secret = Resource(
                try await client.getCached(
                    ObjectClient.Address(kind, namespace: key.namespace, name: key.name)))
        } catch {
            guard [400, 403, 404].contains(error.code) else { return nil }
            // A node may not read a Secret that lacks what the Ingress needs.
            if error.code == 403, key.use != .certificate {
                return .unusable(
                    key.use == .backend
                        ? "has no PEM certificate in ca.crt"
                        : "has no user with a supported password hash")
            }
            return .unusable(
                error.code == 404 ? "does not exist" : "cannot be read: \(error.message)")
        }
        do {
            return try store(CoreV1.Secret(secret.json), for: key.use)
        } catch {
            return .unusable("cannot be stored on a node: \(error)")
        }
    }

    private func store(_ secret: CoreV1.Secret, for use: IngressSecret.Use) throws(HostFailure)
        -> Entry
    {
        func entry(_ name: String) -> [UInt8] { Base64.decode(secret.data[name] ?? "") ?? [] }
        if !use.fits(secret), let flaw = use.flaw(in: secret) { return .unusable(flaw) }
        // A new name for each version makes the gateway load it.
        let path: String =
            "\(directory)/\(secret.uid)-\(secret.resourceVersion).\(use == .certificate ? "pem" : use.rawValue)"
        if use == .certificate || use == .backend && secret.data["tls.key"] != nil {
            let identity: String =
                use == .backend ? path + IngressOptions.BackendTLS.identitySuffix : path
            guard
                try write(
                    entry("tls.crt") + [0x0A] + entry("tls.key"), to: identity,
                    check: GatewayControl.isCertificate)
            else {
                return .unusable("is not a PEM certificate with its key")
            }
        }
        switch use {
        case .certificate: break
        case .backend:
            guard try write(entry("ca.crt"), to: path, check: GatewayControl.isAuthority) else {
                return .unusable("has no PEM certificate in ca.crt")
            }
        case .passwordFile, .passwordMap:
            _ = try write(Array(use.passwordLines(in: secret).joined(separator: [0x0A])), to: path)
            { _ in true }
        }
        return .file(path)
    }

    /// - Returns: whether the file passes the check. Otherwise it is removed.
    private func write(_ bytes: [UInt8], to path: String, check: (String) -> Bool)
        throws(HostFailure) -> Bool
    {
        if HostFiles.status(path)?.st_size ?? 0 == 0 {
            try HostFiles.makeFolder(directory)
            try HostFiles.replaceDurably(path, with: bytes)
        }
        if check(path) { return true }
        try HostFiles.remove(path)
        return false
    }

    func removeFiles(except used: Set<String>) {
        let kept: Set<String> = used.union(
            used.map { $0 + IngressOptions.BackendTLS.identitySuffix })
        for name in HostFiles.names(in: directory) where !kept.contains(directory + "/" + name) {
            // Tried again the next time.
            try? HostFiles.remove(directory + "/" + name)
        }
    }
}
