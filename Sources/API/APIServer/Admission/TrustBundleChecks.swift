internal import Certificates
internal import Objects
internal import ResourceModel

/// Every pod can read a ClusterTrustBundle, so it holds nothing but certificates.
enum TrustBundleChecks {
    static func errors(of bundle: JSON) -> [FieldError] {
        let path: String = "spec.trustBundle"
        let text: String = CertificatesV1.ClusterTrustBundle(bundle).spec.trustBundle
        guard text.utf8.count <= 1 << 20 else { return [.tooLong(path, bytesMax: 1 << 20)] }
        let blocks: ArraySlice<Substring> = text.split(
            separator: "-----BEGIN ", omittingEmptySubsequences: false
        ).dropFirst()
        var problems: [String] =
            blocks.isEmpty ? ["at least one trust anchor must be provided"] : []
        var seen: Set<[UInt8]> = []
        for (index, block) in blocks.enumerated() where problems.isEmpty {
            do {
                let bytes: [UInt8] = try PEM.bytes("CERTIFICATE", in: "-----BEGIN " + block)
                _ = try CertificateSubject.end(of: bytes)
                if !seen.insert(bytes).inserted { problems.append("entry \(index) is a duplicate") }
            } catch {
                problems.append("entry \(index) is not an X.509 certificate")
            }
        }
        return problems.map { .invalid(path, "<value omitted>", $0) }
    }
}
