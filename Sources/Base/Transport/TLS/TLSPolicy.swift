internal import CTLS
internal import Primitives

/// Limits on TLS connections beyond a valid certificate chain.
package struct TLSPolicy: Sendable, Equatable {
    /// The protocol versions that are spoken, by their numbers on the wire.
    package enum Version: Int32, Sendable {
        case v12 = 0x0303
        case v13 = 0x0304
    }

    package var versionMin: Version = .v12
    /// Nil for the newest.
    package var versionMax: Version?
    /// IANA names; empty for the system's choice.
    package var cipherSuites: [String] = []
    /// A file of CRLs in PEM, or one in DER.
    package var revocationList: String?
    /// If not empty, a connecting client's common name must be one of these.
    package var allowedCommonNames: [String] = []
    /// If not empty, a connecting client's certificate must be valid for one of these hosts.
    package var allowedHostnames: [String] = []

    /// No limits.
    package init() {}

    /// Whether a name is that of a cipher suite. RC4 and 3DES are known and never negotiated.
    package static func isCipherSuite(_ name: String) -> Bool {
        libraryName(name) != nil
            || (name.hasPrefix("TLS_") && (name.contains("_RC4_") || name.contains("_3DES_")))
    }

    /// OpenSSL's name of a suite. Go has two spellings of those with ChaCha20.
    // SAFETY: OpenSSL reads the name and returns a static string.
    static func libraryName(_ name: String) -> String? {
        guard CryptoLibrary.isReady, !name.contains("_NULL_"), !name.contains("_anon_") else {
            return nil
        }
        let standard: String = name.hasSuffix("_POLY1305") ? name + "_SHA256" : name
        let found: String = unsafe String(cString: OPENSSL_cipher_name(standard))
        return found == "(NONE)" ? nil : found
    }

    /// Applies versions and suites to a context that has no connections yet.
    // SAFETY: the context is valid during the call, and OpenSSL copies the lists.
    func restrict(_ context: OpaquePointer) throws(TLSFileError) {
        defer { ERR_clear_error() }
        let names: [String] = cipherSuites.compactMap(Self.libraryName)
        let modern: [String] = names.filter { $0.hasPrefix("TLS_") }
        let older: [String] = names.filter { !$0.hasPrefix("TLS_") }
        let lowest: Version = !cipherSuites.isEmpty && older.isEmpty ? .v13 : versionMin
        var isUsable: Bool = lowest.rawValue <= (versionMax ?? .v13).rawValue
        if isUsable {
            isUsable =
                unsafe keelson_tls_set_versions(
                    context, lowest.rawValue, versionMax?.rawValue ?? 0) == 1
        }
        if isUsable, !older.isEmpty {
            isUsable = unsafe SSL_CTX_set_cipher_list(context, older.joined(separator: ":")) == 1
        }
        if isUsable, !modern.isEmpty {
            isUsable = unsafe SSL_CTX_set_ciphersuites(context, modern.joined(separator: ":")) == 1
        }
        guard isUsable else {
            throw TLSFileError(
                path: "TLS", problem: "has no usable cipher suite within the allowed versions")
        }
    }
}
