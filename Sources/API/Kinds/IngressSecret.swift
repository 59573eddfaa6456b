package import Objects
internal import Primitives
internal import ResourceModel

/// A Secret that the gateway of every node needs to serve an Ingress.
package struct IngressSecret: Hashable, Sendable {
    package enum Use: String, CaseIterable, Sendable {
        /// `tls.crt` and `tls.key`, which the gateway presents to clients.
        case certificate
        /// An htpasswd file under the key `auth`.
        case passwordFile = "auth-file"
        /// A password hash under each user's name.
        case passwordMap = "auth-map"
        /// `ca.crt`, and optionally `tls.crt` and `tls.key`, for TLS to a backend.
        case backend
    }

    package static let annotationPrefix: String = "nginx.ingress.kubernetes.io/"

    package let namespace: String
    package let name: String
    package let use: Use

    package init(namespace: String, name: String, use: Use) {
        self.namespace = namespace
        self.name = name
        self.use = use
    }

    package var id: String { "\(namespace)/\(name)/\(use.rawValue)" }

    package static func all(of ingress: NetworkingV1.Ingress) -> [IngressSecret] {
        ingress.spec.tls.filter { !$0.secretName.isEmpty }.map {
            IngressSecret(namespace: ingress.namespace, name: $0.secretName, use: .certificate)
        } + [passwords(of: ingress), backend(of: ingress)].compactMap { $0 }
    }

    package static func passwords(of ingress: NetworkingV1.Ingress) -> IngressSecret? {
        let type: String? = ingress.annotation(annotationPrefix + "auth-secret-type")
        return named(
            by: "auth-secret", of: ingress, use: type == "auth-map" ? .passwordMap : .passwordFile)
    }

    package static func backend(of ingress: NetworkingV1.Ingress) -> IngressSecret? {
        named(by: "proxy-ssl-secret", of: ingress, use: .backend)
    }

    package static func flaws(in secret: CoreV1.Secret) -> [Use: String] {
        Use.allCases.reduce(into: [:]) { $0[$1] = $1.flaw(in: secret) }
    }

    /// Nil unless the annotation is `NAME`, or `NAMESPACE/NAME` with the Ingress's own namespace.
    private static func named(by annotation: String, of ingress: NetworkingV1.Ingress, use: Use)
        -> IngressSecret?
    {
        let value: String = ingress.annotation(annotationPrefix + annotation) ?? ""
        let own: String = ingress.namespace + "/"
        let name: String = value.hasPrefix(own) ? String(value.dropFirst(own.count)) : value
        guard NameRule.dns1123Subdomain.allows(name) else { return nil }
        return IngressSecret(namespace: ingress.namespace, name: name, use: use)
    }
}

extension IngressSecret.Use {
    /// Whether a Secret has what this use needs. Nodes may read no other, or an Ingress could
    /// expose any Secret of its namespace to them.
    package func fits(_ secret: CoreV1.Secret) -> Bool {
        switch self {
        case .certificate: secret.data["tls.crt"] != nil
        case .passwordFile, .passwordMap: !passwordLines(in: secret).isEmpty
        case .backend:
            secret.type != "kubernetes.io/service-account-token"
                && Base64.decode(secret.data["ca.crt"] ?? "")?.firstRange(
                    of: Array("CERTIFICATE-----".utf8)) != nil
        }
    }

    /// What is wrong with a Secret; completes "Secret NAME …". It never quotes the Secret's data.
    package func flaw(in secret: CoreV1.Secret) -> String? {
        switch self {
        case .certificate: return fits(secret) ? nil : "has no tls.crt and tls.key"
        case .backend: return fits(secret) ? nil : "has no PEM certificate in ca.crt"
        case .passwordFile, .passwordMap:
            let all: [[UInt8]] = lines(in: secret)
            if all.isEmpty {
                return self == .passwordFile ? "has no users under the key auth" : "has no users"
            }
            let unusable: Int = all.count { !Self.hasSupportedHash($0) }
            return unusable == 0
                ? nil
                : "has no supported password hash for \(unusable) of \(all.count) users; use htpasswd -B"
        }
    }

    /// The lines `USER:HASH` that the gateway can verify.
    package func passwordLines(in secret: CoreV1.Secret) -> [[UInt8]] {
        lines(in: secret).filter(Self.hasSupportedHash)
    }

    private func lines(in secret: CoreV1.Secret) -> [[UInt8]] {
        func split(_ encoded: String?) -> [[UInt8]] {
            (Base64.decode(encoded ?? "") ?? []).split { $0 == 0x0A || $0 == 0x0D }.map {
                Array($0)
            }
        }
        guard self == .passwordMap else {
            return split(secret.data["auth"]).filter { $0.first != UInt8(ascii: "#") }
        }
        return secret.data.entries.map { Array("\($0.key):".utf8) + (split($0.value).first ?? []) }
    }

    /// A hash names its own cost, so that is bounded: one check must not take hours.
    private static func hasSupportedHash(_ line: [UInt8]) -> Bool {
        let columns: [ArraySlice<UInt8>] = line.split(
            separator: UInt8(ascii: ":"), omittingEmptySubsequences: false)
        guard columns.count >= 2, columns[1].count <= 256 else { return false }
        let hash = String(decoding: columns[1], as: UTF8.self)
        if ["{SHA}", "{SSHA}", "{PLAIN}"].contains(where: hash.hasPrefix) { return true }
        guard hash.hasPrefix("$") else {
            return hash.count == 13
                && hash.allSatisfy {
                    $0.isASCII && ($0.isLetter || $0.isNumber || "./".contains($0))
                }
        }
        let parts: [Substring] = hash.split(separator: "$")
        guard parts.count >= 3, hash.allSatisfy(\.isASCII) else { return false }
        return switch parts[0] {
        case "1", "apr1": parts[2].count == 22
        case "2a", "2b", "2y": hash.count == 60 && (4...17).contains(Int(parts[1]) ?? 0)
        case "5", "6":
            !parts[1].hasPrefix("rounds=")
                || (1...1_000_000).contains(Int(parts[1].dropFirst(7)) ?? 0)
        default: false
        }
    }
}
