internal import Objects
import ResourceModel

/// The checks of pod certificates. A node verifies that an issued certificate belongs to its key.
extension Findings {
    private static let verdicts: [String] = ["Denied", "Failed", "Issued"]

    mutating func certificateProjection(_ path: String, _ source: CoreV1.PodCertificateProjection) {
        if source.paths.isEmpty {
            required(
                path,
                "specify at least one of credentialBundlePath, keyPath, and certificateChainPath")
        }
        let isBuiltIn: Bool = source.signerName.prefix { $0 != "/" }.hasSuffix("kubernetes.io")
        let longest: Int = isBuiltIn ? 86_400 : 7_862_400
        if let seconds = source.maxExpirationSeconds?.count, !(3_600...longest).contains(seconds) {
            let bound: String = seconds > longest ? "<= \(longest)" : ">= 3600"
            invalid(
                path + ".maxExpirationSeconds", .integer(Int64(seconds)),
                "if provided, maxExpirationSeconds must be \(bound)")
        }
        for (key, _) in source.userAnnotations.entries where !key.contains("/") {
            invalid(path + ".userAnnotations", .string(key), "must be a domain-prefixed key")
        }
    }

    mutating func certificateStatus(
        _ request: CertificatesV1.PodCertificateRequest,
        was old: CertificatesV1.PodCertificateRequestStatus
    ) {
        let status: CertificatesV1.PodCertificateRequestStatus = request.status
        if old.conditions.contains(where: { Self.verdicts.contains($0.type) }) {
            guard status.json != old.json else { return }
            return invalid(
                "status", nil, "immutable after PodCertificateRequest is issued, denied, or failed")
        }
        if status.conditions.count > 1 {
            tooMany("status.conditions", status.conditions.count, most: 1)
        }
        for (index, condition) in status.conditions.enumerated() {
            let path: String = "status.conditions[\(index)]"
            if !Self.verdicts.contains(condition.type) {
                unsupported(path + ".type", .string(condition.type), Self.verdicts)
            } else if condition.status != "True" {
                unsupported(path + ".status", .string(condition.status), ["True"])
            }
        }
        guard status.conditions.first?.type == "Issued" else {
            guard !status.certificateChain.isEmpty else { return }
            return forbidden("status.certificateChain", "may only be set with the condition Issued")
        }
        if status.certificateChain.firstRange(of: "-----BEGIN CERTIFICATE-----") == nil {
            invalid("status.certificateChain", nil, "must contain at least one certificate")
        }
        guard let start = status.notBefore, let refresh = status.beginRefreshAt,
            let end = status.notAfter
        else {
            return required(
                "status", "an issued certificate needs notBefore, beginRefreshAt and notAfter")
        }
        let longest = Int64(request.spec.maxExpirationSeconds?.count ?? 86_400)
        if end.seconds(since: start) < 3_600 || end.seconds(since: start) > longest {
            invalid(
                "status.notAfter", end.json,
                "the certificate's lifetime must be between 1 hour and spec.maxExpirationSeconds")
        }
        if refresh.seconds(since: start) < 600 || end.seconds(since: refresh) < 600 {
            invalid(
                "status.beginRefreshAt", refresh.json,
                "must be at least 10 minutes after notBefore and before notAfter")
        }
    }
}

extension CoreV1.PodCertificateProjection {
    var paths: [String] {
        [credentialBundlePath, keyPath, certificateChainPath].filter { !$0.isEmpty }
    }
}
