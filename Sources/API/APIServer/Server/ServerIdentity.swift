/// The certificate files of an API server, and the administrator's kubeconfig
/// (docs/internals/formats/registry.md names them).
package struct ServerIdentity: Sendable {
    /// The data directory.
    package let root: String

    package init(root: String) {
        self.root = root
    }

    package var authorityStem: String { root + "/pki/ca" }
    package var serverStem: String { root + "/pki/apiserver" }
    /// The CAs whose client certificates are accepted.
    package var clientAuthoritiesFile: String { root + "/pki/client-ca.crt" }
    package var kubeconfigFile: String { root + "/kubeconfig" }
    /// The URL that the server last gave the kubeconfig. Any other there is the user's.
    package var kubeconfigURLFile: String { root + "/pki/kubeconfig-url" }
}
