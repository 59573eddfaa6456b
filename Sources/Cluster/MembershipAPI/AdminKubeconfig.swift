internal import APIServer
internal import Certificates
internal import HostSystem
internal import Logging
internal import Manifests
internal import Primitives
internal import ResourceModel

/// What a server owns of the kubeconfig in its data directory. All else there is the user's.
struct AdminKubeconfig {
    let serverURL: String
    /// In PEM.
    let authority: String
    let admin: CertificateAuthority.Identity

    private static let serversExtension: String = "keelson.dev/failover"
    private static let cluster: JSON = "keelson"
    private static let user: JSON = "kubernetes-admin"
    private static let initial: JSON = [
        "apiVersion": "v1", "kind": "Config", "current-context": "keelson",
        "contexts": [["name": "keelson", "context": ["cluster": cluster, "user": user]]],
    ]

    func write(to files: ServerIdentity, log: Logger) throws {
        let key: String = try PEM.kubeconfigKey(admin.key)
        try UserFile.withLock(on: [files.kubeconfigFile]) {
            var document: JSON = try Self.read(files.kubeconfigFile, log: log)
            let lastURL: String? = try PrivateFiles.read(files.kubeconfigURLFile)
            Self.update("cluster", named: Self.cluster, in: &document) { cluster in
                if lastURL == nil || [nil, lastURL].contains(cluster["server"].stringValue) {
                    cluster["server"] = .string(serverURL)
                }
                // Clients refuse the data beside either of these.
                if cluster["certificate-authority"] == nil,
                    cluster["insecure-skip-tls-verify"] != true
                {
                    cluster["certificate-authority-data"] = Self.data(authority)
                }
            }
            Self.update("user", named: Self.user, in: &document) { user in
                guard user == .emptyObject || user["client-certificate-data"] != nil else { return }
                user["client-certificate-data"] = Self.data(admin.certificate)
                user["client-key-data"] = Self.data(key)
            }
            try UserFile.write(Bytes(Manifest.text(of: document).utf8), to: files.kubeconfigFile)
            if lastURL != serverURL {
                try PrivateFiles.write([(files.kubeconfigURLFile, serverURL)])
            }
        }
    }

    /// Names all servers in an extension of the cluster's entry, so that `keelson` can fail over.
    /// - Parameter servers: URLs; none for a single server.
    static func list(servers: [String], in files: ServerIdentity) throws {
        guard
            try !servers.isEmpty
                || PrivateFiles.read(files.kubeconfigFile)?.contains(serversExtension) == true
        else { return }
        try UserFile.withLock(on: [files.kubeconfigFile]) {
            guard let text = try PrivateFiles.read(files.kubeconfigFile),
                let old = try Manifest.documents(in: Bytes(text.utf8)).first?.value
            else { return }
            var document: JSON = old
            update("cluster", named: cluster, in: &document) { cluster in
                var all: [JSON] = (cluster["extensions"].arrayValue ?? []).filter {
                    $0["name"] != .string(serversExtension)
                }
                if !servers.isEmpty {
                    all.append([
                        "name": .string(serversExtension),
                        "extension": [
                            "hosts": .array(
                                servers.map { .string(String($0.trimmingPrefix("https://"))) })
                        ],
                    ])
                }
                cluster["extensions"] = all.isEmpty ? nil : .array(all)
            }
            if document != old {
                try UserFile.write(
                    Bytes(Manifest.text(of: document).utf8), to: files.kubeconfigFile)
            }
        }
    }

    private static func read(_ path: String, log: Logger) throws -> JSON {
        guard let text = try PrivateFiles.read(path), !text.isEmpty else { return initial }
        var reason: String = "not a mapping"
        do {
            let document: JSON? = try Manifest.documents(in: Bytes(text.utf8)).first?.value
            if let document, document.objectValue != nil { return document }
        } catch {
            // The parser's message could quote a key.
            reason = "invalid YAML"
        }
        try PrivateFiles.write([(path + ".invalid", text)])
        log.warning(
            "replaced an invalid kubeconfig",
            metadata: ["reason": "\(reason)", "copy": "\(path).invalid"])
        return initial
    }

    /// Changes an entry of `clusters` or `users`, which is added if it is missing.
    private static func update(
        _ kind: String, named name: JSON, in document: inout JSON, _ change: (inout JSON) -> Void
    ) {
        var entries: [JSON] = document[kind + "s"].arrayValue ?? []
        let index: Int = entries.firstIndex { $0["name"] == name } ?? entries.count
        if index == entries.count { entries.append(["name": name]) }
        var value: JSON = entries[index][kind].objectValue.map(JSON.object) ?? .emptyObject
        change(&value)
        entries[index][kind] = value
        document[kind + "s"] = .array(entries)
    }

    private static func data(_ text: String) -> JSON { .string(Base64.encode(text.utf8)) }
}
