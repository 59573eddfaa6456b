internal import Authorization
internal import ResourceModel

extension RequestAuthorizer {
    /// Approving or signing a CertificateSigningRequest takes that verb on its signer, by name or
    /// as `DOMAIN/*`.
    func authorizeSigner(_ verb: String, _ call: ResourceCall) async throws(APIFailure) {
        guard let stored = try await call.store.object(call.key) else {
            throw .notFound(call.kind, call.name)
        }
        let signer: String =
            try call.resource.parse(stored)["spec"]["signerName"].stringValue ?? ""
        let domain: Substring = signer.prefix { $0 != "/" }
        for name in [signer, "\(domain)/*"] {
            let attributes: AccessAttributes = AccessAttributes(
                verb: verb, group: call.kind.group, version: "*", resource: "signers", name: name)
            if try await authorizer.decide(attributes, by: call.user).isAllowed { return }
        }
        throw .forbidden(
            call.kind.groupVersionResource.groupResource, call.name,
            "user not permitted to \(verb) requests with signerName \(GoText.quoted(signer))")
    }
}
