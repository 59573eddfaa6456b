internal import GatewayModel
internal import Kinds
internal import Planning

extension IngressOptions {
    init(_ restrictions: IngressRestrictions) {
        self.init()
        let settings: IngressSettings = restrictions.settings
        authentication = settings.passwords.map {
            Authentication(
                secret: $0.id, realm: settings.realm,
                exempt: settings.satisfiesAny
                    ? IngressSources(allowed: restrictions.allowed, denied: []) : nil)
        }
        rewriteTarget = settings.rewriteTarget
        forwardedPrefix = settings.forwardedPrefix
        bodyBytesMax = settings.bodyBytesMax
        connectSeconds = settings.connectSeconds
        readSeconds = settings.readSeconds
        sendSeconds = settings.sendSeconds
        usesHTTP2 = [.grpc, .grpcs].contains(settings.backendProtocol)
        guard settings.backendProtocol.mayUseTLS else { return }
        var backend = BackendTLS()
        backend.followsClient = settings.backendProtocol == .automatic
        backend.secret = settings.backendSecret?.id
        backend.verifies = settings.verifiesBackend
        backend.verifyDepth = settings.verifyDepth
        backend.name = settings.backendName
        backend.sendsServerName = settings.sendsServerName
        backend.ciphers = settings.ciphers
        backend.versions = settings.tlsVersions
        tls = backend
    }
}
