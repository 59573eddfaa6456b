internal import Authorization
internal import Objects
internal import ResourceModel

extension RequestAuthorizer {
    /// Approving or signing a CertificateSigningRequest takes that verb on its signer, by name or
    /// as `DOMAIN/*`.
    func authorizeSigner(_ verb: String, _ call: ResourceCall) async throws(APIFailure) {
        guard let stored = try await call.store.object(call.key) else {
            throw .notFound(call.kind, call.name)
        }
        try await authorizeSigner(verb, of: call.resource.parse(stored), call)
    }

    /// Signers trust what these objects say of them, and of pods.
    func checkSignerRights(_ object: JSON, old: JSON?, _ call: ResourceCall)
        async throws(APIFailure)
    {
        guard call.kind.group == "certificates.k8s.io", !call.user.isMaster,
            !Self.signer(of: object).isEmpty
        else { return }
        switch call.kind.kind {
        case "ClusterTrustBundle":
            let bundle = CertificatesV1.ClusterTrustBundle(object)
            let before = CertificatesV1.ClusterTrustBundle(old ?? .null)
            guard
                bundle.spec.json != before.spec.json
                    || bundle.metadata.labels != before.metadata.labels
            else { return }
            try await authorizeSigner("attest", of: object, call)
        case "PodCertificateRequest":
            // A new request has no status, whatever its body says.
            guard let before = old.map(CertificatesV1.PodCertificateRequest.init),
                CertificatesV1.PodCertificateRequest(object).status.json != before.status.json
            else { return }
            try await authorizeSigner("sign", of: object, call)
        default: break
        }
    }

    /// All kinds of this group name their signer in the same field.
    private static func signer(of object: JSON) -> String {
        CertificatesV1.CertificateSigningRequest(object).spec.signerName
    }

    private func authorizeSigner(_ verb: String, of object: JSON, _ call: ResourceCall)
        async throws(APIFailure)
    {
        let signer: String = Self.signer(of: object)
        let domain: Substring = signer.prefix { $0 != "/" }
        for name in [signer, "\(domain)/*"] {
            let attributes: AccessAttributes = AccessAttributes(
                verb: verb, group: call.kind.group, version: "*", resource: "signers", name: name)
            if try await authorizer.decide(attributes, by: call.user).isAllowed { return }
        }
        throw .forbidden(
            call.kind.groupVersionResource.groupResource,
            Resource(object).name,
            "user not permitted to \(verb) requests with signerName \(GoText.quoted(signer))")
    }
}
