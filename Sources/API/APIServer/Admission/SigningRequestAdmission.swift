internal import Authorization
package import Certificates
internal import Objects
internal import Primitives
package import ResourceModel

/// The checks of a CertificateSigningRequest that its schema cannot express.
package enum SigningRequestAdmission {
    /// Refuses a new request that is malformed, or would make an administrator.
    static func check(_ object: JSON, _ kind: KindDefinition) throws(APIFailure) {
        let name: String = Resource(object).name
        let request: SigningRequest
        do {
            request = try signingRequest(of: object)
        } catch {
            throw .invalid(kind, name, [.invalid("spec.request", "...", error.description)])
        }
        let signer: String = BuiltInSigner.client.rawValue
        guard CertificatesV1.CertificateSigningRequest(object).spec.signerName == signer,
            request.subject.organizations.contains(UserInfo.mastersGroup)
        else { return }
        throw .forbidden(
            kind.groupVersionResource.groupResource, name,
            "use of \(signer) signer with system:masters group is not allowed")
    }

    package static func signingRequest(of object: JSON) throws(CertificateError) -> SigningRequest {
        let pem: Bytes =
            Base64.decode(CertificatesV1.CertificateSigningRequest(object).spec.request) ?? []
        return try SigningRequest(pem: String(decoding: pem, as: UTF8.self))
    }
}
