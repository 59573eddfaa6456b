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
    /// The URL that the server last gave the kubeconfig. Any other there is the user's.
    var kubeconfigURLFile: String { root + "/pki/kubeconfig-url" }
}
