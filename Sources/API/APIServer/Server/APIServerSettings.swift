package import Authorization
package import Kinds
package import ServiceModel

/// What an operator can decide about an API server.
package struct APIServerSettings: Sendable {
    /// The address that is bound, an IPv4 address or `localhost`.
    package var host = "127.0.0.1"
    /// The port that is bound; 0 for one that is free.
    package var port = 6_443
    /// Where certificates and the kubeconfig are kept.
    package var dataDirectory = "default.keelson"
    /// Kubernetes' `--token-auth-file`; empty for none.
    package var tokenFile = ""
    /// `--authentication-config`, or the `--oidc-*` flags.
    package var authentication: AuthenticationConfiguration = AuthenticationConfiguration()
    /// Reads the file of `--authentication-config` again.
    package var rereadAuthentication: (@Sendable () throws -> AuthenticationConfiguration)?
    /// `--audit-policy-file`.
    package var auditPolicy: AuditPolicy?
    /// The node whose pods this server reaches by itself; nil for none.
    package var nodeName: String?
    /// By which host other servers that use the same store reach this machine's member, and so are
    /// to be told the way to the node; nil if there are none.
    package var peerHost: String?
    /// Whether other servers may use the same store, and so are to be told of this one.
    package var hasOtherServers: Bool = false
    /// The IPv4 address at which other machines reach this server; nil to guess it.
    package var advertiseAddress: String?
    /// `--tls-san`.
    package var extraNames: [String] = []
    package var extraAddresses: [[UInt8]] = []
    /// Whether the CA in the data directory becomes the cluster's, even if that has another.
    package var replacesClusterCA: Bool = false
    /// What the flags say about the cluster network.
    package var network: NetworkRequest = NetworkRequest()
    package var features: Set<Feature> = Set(Feature.allCases)
    /// `--emulated-version`.
    package var release: KubernetesRelease = .newest
    /// Whether the server itself creates the Service `kubernetes`, since no controller will.
    package var createsKubernetesService: Bool = false
    /// Files in place of the server's own certificate.
    package var servingCertificate: (certificate: String, key: String)?
    /// A file in place of the cluster CA, for clients' certificates.
    package var clientCAFile: String?

    /// What this server does that kube-apiserver leaves to controllers, or can be told not to do.
    package enum Feature: String, CaseIterable, Sendable {
        case namespaceDeletion = "namespace"
        case quotaUsage = "resourcequota"
        case certificateSigning = "csrsigning"
        case defaultStorageClass = "storageclass"
        case serviceAccountAdmission = "serviceaccount-admission"
    }

    /// The defaults.
    package init() {}

    /// Reads `HOST:PORT`.
    /// - Throws: what is wrong with it.
    package mutating func listen(on text: String) throws(BadListenAddress) {
        guard let mark = text.lastIndex(of: ":"), mark != text.startIndex,
            let number = UInt16(text[text.index(after: mark)...])
        else { throw BadListenAddress(text: text) }
        host = String(text[..<mark])
        port = Int(number)
        guard host == "localhost" || address != nil else { throw BadListenAddress(text: text) }
    }

    package mutating func emulate(_ version: String?) throws(BadEmulatedVersion) {
        guard let version else { return }
        guard let known = KubernetesRelease(emulating: version) else { throw BadEmulatedVersion(text: version) }
        release = known
    }

    /// The bytes of the address; nil for a name.
    package var address: [UInt8]? { Self.bytes(of: host) }

    /// The addresses by which clients may call the server, for its certificate: the one that is
    /// bound, and where that is any, all of the machine's `own`; 127.0.0.1 always.
    package func addresses(own: () throws -> [String]) rethrows -> [[UInt8]] {
        var all: Set<[UInt8]> = [[127, 0, 0, 1]]
        if let address { all.insert(address) }
        if address == [0, 0, 0, 0] { all.formUnion(try own().compactMap { Self.bytes(of: $0) }) }
        return all.sorted { $0.lexicographicallyPrecedes($1) }
    }

    /// The address by which other machines may call the server, one of `addresses`.
    package func outerAddress(among addresses: [[UInt8]]) -> String {
        var chosen = address
        if address == [0, 0, 0, 0] {
            // A machine may have addresses that others don't reach.
            let known = peerHost.flatMap(Self.bytes)
            chosen =
                addresses.first { $0 == known } ?? addresses.first { ![0, 127].contains($0[0]) }
        }
        return (chosen ?? [127, 0, 0, 1]).map(String.init).joined(separator: ".")
    }

    private static func bytes(of address: String) -> [UInt8]? {
        let parts = address.split(separator: ".", omittingEmptySubsequences: false)
        let bytes = parts.compactMap { UInt8($0) }
        return parts.count == 4 && bytes.count == 4 ? bytes : nil
    }
}

/// An address to listen on that is none.
package struct BadListenAddress: Error, Equatable, CustomStringConvertible {
    /// What was given.
    package var text: String

    /// In words.
    package var description: String {
        "invalid address \"\(text)\": expected IPV4:PORT or localhost:PORT"
    }
}

package struct BadEmulatedVersion: Error, CustomStringConvertible {
    let text: String

    package var description: String {
        "invalid --emulated-version \"\(text)\": expected \(KubernetesRelease.oldest) to \(KubernetesRelease.newest)"
    }
}
