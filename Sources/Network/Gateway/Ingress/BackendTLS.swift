internal import GatewayModel
internal import HostSystem
internal import NIOCore
internal import NIOTLS
internal import Transport

/// TLS from one Ingress to one Service. Connections are pooled by its identity, so an Ingress never
/// gets one that was verified less strictly, or that has another's client certificate.
final class BackendTLS: Hashable {
    private let http1: TLSContext
    private let http2: TLSContext
    private let name: String

    init(_ settings: IngressOptions.BackendTLS, authority: String?, serviceName: String) throws {
        let identity: TLSContext.Identity? = authority.flatMap {
            let path: String = $0 + IngressOptions.BackendTLS.identitySuffix
            return HostFiles.status(path) == nil
                ? nil : TLSContext.Identity(certificate: path, key: path)
        }
        var policy = TLSPolicy()
        if settings.versions?.contains("TLSv1.2") == false { policy.versionMin = .v13 }
        if settings.versions?.contains("TLSv1.3") == false { policy.versionMax = .v12 }
        func context(_ protocols: [String]) throws -> TLSContext {
            let context = try TLSContext(
                client: identity, protocols: protocols, authorities: authority,
                skipsVerification: !settings.verifies)
            try context.configureAsProxy(
                policy, ciphers: settings.ciphers, verifyDepth: settings.verifyDepth,
                sendsServerName: settings.sendsServerName)
            return context
        }
        http1 = try context([])
        http2 = try context(["h2"])
        name = settings.name ?? serviceName
    }

    static func == (first: BackendTLS, second: BackendTLS) -> Bool { first === second }

    func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }

    /// Calls `done` once, before any data of the backend is passed on.
    func start(
        on channel: any Channel, usesHTTP2: Bool, timeout: TimeAmount,
        done: @escaping ((any Error)?) -> Void
    ) {
        let handshake = Handshake(on: channel, timeout: timeout, done: done)
        do {
            try channel.pipeline.syncOperations.addHandler(handshake)
            try channel.pipeline.syncOperations.addHandler(
                TLSHandler(client: usesHTTP2 ? http2 : http1, host: name), position: .first)
        } catch {
            handshake.finish(error)
        }
    }

    private final class Handshake: ChannelInboundHandler {
        typealias InboundIn = ByteBuffer

        private var done: (((any Error)?) -> Void)?
        private var timer: Scheduled<Void>?

        init(on channel: any Channel, timeout: TimeAmount, done: @escaping ((any Error)?) -> Void) {
            self.done = { error in
                if error != nil { channel.close(promise: nil) }
                done(error)
            }
            timer = channel.eventLoop.assumeIsolated().scheduleTask(in: timeout) {
                self.finish(ChannelError.connectTimeout(timeout))
            }
        }

        func finish(_ error: (any Error)?) {
            timer.take()?.cancel()
            done.take()?(error)
        }

        func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
            if case .handshakeCompleted? = event as? TLSUserEvent { finish(nil) }
        }

        func errorCaught(context: ChannelHandlerContext, error: any Error) {
            guard done == nil else { return finish(error) }
            // Many servers end a response by closing the connection without a close_notify alert.
            if case TLSError.cutOff = error { return }
            context.fireErrorCaught(error)
        }
    }
}
