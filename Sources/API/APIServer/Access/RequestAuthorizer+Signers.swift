internal import Authorization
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
            object["spec"]["signerName"] != nil
        else { return }
        switch call.kind.kind {
        case "ClusterTrustBundle"
        where object["spec"] != old["spec"]
            || object["metadata"]["labels"] != old["metadata"]["labels"]:
            try await authorizeSigner("attest", of: object, call)
        case "PodCertificateRequest" where old == nil || object["status"] != old["status"]:
            try await authorizeSigner("sign", of: object, call)
        default: break
        }
    }

    private func authorizeSigner(_ verb: String, of object: JSON, _ call: ResourceCall)
        async throws(APIFailure)
    {
        let signer: String = object["spec"]["signerName"].stringValue ?? ""
        let domain: Substring = signer.prefix { $0 != "/" }
        for name in [signer, "\(domain)/*"] {
            let attributes: AccessAttributes = AccessAttributes(
                verb: verb, group: call.kind.group, version: "*", resource: "signers", name: name)
            if try await authorizer.decide(attributes, by: call.user).isAllowed { return }
        }
        throw .forbidden(
            call.kind.groupVersionResource.groupResource,
            object["metadata"]["name"].stringValue ?? "",
            "user not permitted to \(verb) requests with signerName \(GoText.quoted(signer))")
    }
}
