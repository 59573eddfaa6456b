internal import Certificates
internal import Primitives

/// The certificate files of an API server, and the administrator's kubeconfig
/// (docs/internals/formats/registry.md names them).
struct ServerIdentity: Sendable {
    /// The data directory.
    let root: String

    var authorityStem: String { root + "/pki/ca" }
    var serverStem: String { root + "/pki/apiserver" }
    /// The CAs whose client certificates are accepted.
    var clientAuthoritiesFile: String { root + "/pki/client-ca.crt" }
    var kubeconfigFile: String { root + "/kubeconfig" }

    static func kubeconfig(
        serverURL: String, authority: String, admin: CertificateAuthority.Identity
    ) -> String {
        func data(_ text: String) -> String { Base64.encode(text.utf8) }
        return """
            apiVersion: v1
            kind: Config
            clusters:
            - name: keelson
              cluster:
                server: \(serverURL)
                certificate-authority-data: \(data(authority))
            users:
            - name: kubernetes-admin
              user:
                client-certificate-data: \(data(admin.certificate))
                client-key-data: \(data(admin.key))
            contexts:
            - name: keelson
              context:
                cluster: keelson
                user: kubernetes-admin
            current-context: keelson

            """
    }
}
