package import Objects
package import Primitives
package import ResourceModel

/// The key and certificates of a projected `podCertificate` (docs/internals/formats/containers.md).
package struct PodCredential: Sendable, Equatable {
    /// What a signer has made of a PodCertificateRequest.
    package enum Verdict: Sendable, Equatable {
        case pending
        case issued(PodCredential)
        case refused(String)
    }

    package static let requestKind: GroupVersionKind = CertificatesV1.PodCertificateRequest
        .groupVersionKind

    package let key: String
    package let chain: String
    /// The name of the request that it answers.
    package let request: String
    package let refreshAt: WallTime
    package let notAfter: WallTime

    package static func sources(of pod: Pod) -> [CoreV1.PodCertificateProjection] {
        pod.spec.volumes.flatMap { $0.projected?.sources ?? [] }.compactMap(\.podCertificate)
    }

    /// Names a source among those of its pod. Equal sources share one credential.
    package static func id(of source: CoreV1.PodCertificateProjection) -> String {
        var digest = Digest()
        digest.update(source.json.encoded)
        return String(digest.text.prefix(32))
    }

    /// - Parameter stub: a PKCS #10 request for the new key, in DER.
    package static func request(
        for source: CoreV1.PodCertificateProjection, of pod: Pod, account: Resource, node: Resource,
        stub: Bytes
    ) -> CertificatesV1.PodCertificateRequest {
        var request: CertificatesV1.PodCertificateRequest = .with {
            $0.metadata.generateName = "req-"
            $0.metadata.namespace = pod.namespace
        }
        request.metadata.ownerReferences = [
            .with {
                $0.apiVersion = "v1"
                $0.kind = "Pod"
                $0.name = pod.name
                $0.uid = pod.uid
            }
        ]
        request.spec = .with {
            $0.signerName = source.signerName
            $0.podName = pod.name
            $0.podUID = pod.uid
            $0.serviceAccountName = account.name
            $0.serviceAccountUID = account.uid
            $0.nodeName = node.name
            $0.nodeUID = node.uid
            $0.maxExpirationSeconds = source.maxExpirationSeconds
            $0.stubPKCS10Request = Base64.encode(stub)
            $0.unverifiedUserAnnotations = source.userAnnotations
        }
        return request
    }

    package static func verdict(on request: CertificatesV1.PodCertificateRequest, key: String)
        -> Verdict
    {
        let status: CertificatesV1.PodCertificateRequestStatus = request.status
        guard let condition = status.conditions.first(where: { $0.status == "True" }) else {
            return .pending
        }
        guard condition.type == "Issued", let refreshAt = status.beginRefreshAt,
            let notAfter = status.notAfter
        else {
            return .refused(
                "signer \(request.spec.signerName) has marked podcertificaterequest/\(request.name) "
                    + "as \(condition.type) (\(condition.reason): \(condition.message)). "
                    + "Delete the request to try again")
        }
        return .issued(
            PodCredential(
                key: key, chain: status.certificateChain, request: request.name,
                refreshAt: refreshAt, notAfter: notAfter))
    }

    /// The contents of a source's files, by path.
    func files(for source: CoreV1.PodCertificateProjection) -> [(path: String, text: String)] {
        [
            (source.credentialBundlePath, key + chain), (source.keyPath, key),
            (source.certificateChainPath, chain),
        ].filter { !$0.0.isEmpty }
    }
}

extension PodCredential {
    /// Nil if the record is damaged.
    package init?(_ json: JSON) {
        guard let key = json["key"].stringValue, let chain = json["chain"].stringValue,
            let request = json["request"].stringValue, let refreshAt = WallTime(json["refreshAt"]),
            let notAfter = WallTime(json["notAfter"])
        else { return nil }
        self.init(
            key: key, chain: chain, request: request, refreshAt: refreshAt, notAfter: notAfter)
    }

    package var json: JSON {
        [
            "key": .string(key), "chain": .string(chain), "request": .string(request),
            "refreshAt": refreshAt.json, "notAfter": notAfter.json,
        ]
    }
}
