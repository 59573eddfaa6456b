internal import CVirtualHost
internal import Glibc
internal import HTTPClient
internal import HostSystem
internal import NIOCore
internal import Primitives
internal import Sync
internal import Transport

/// Knows the machines and what listens on them.
///
/// SAFETY: a run has one thread, and strings are lent to C for one call.
final class Network: @unchecked Sendable {
    typealias Service = (process: SimulatedProcess, connection: LocalConnection, tls: TLSFiles?)

    static var latency: Duration { .microseconds(100 + Scheduler.shared.random.below(3_000)) }

    var machines: [Machine] = []
    var census: Census?
    var sync = SyncEnvironment()
    /// Both by `key`.
    var streams: [String: (loop: SeededEventLoop, accept: VirtualEventLoop.Initializer)] = [:]
    var services: [String: Service] = [:]
    var onDial: (_ from: Machine, _ to: Machine) -> Void = { _, _ in }
    var bucket: SimulatedBucket?
    var backupFault: BackupFault?
    /// How late a watch of PersistentVolumes delivers its events to an agent, as after a reconnect.
    var volumeWatchLag: Duration?
    private var verdicts: [[String]: Bool] = [:]

    /// Takes the place of NIO's threads and of libcurl.
    func install() {
        EventLoops.virtualize { SeededEventLoop(self) }
        Dialer.virtualize { HTTPLink(self, as: $0) }
    }

    /// A listener takes connections to all addresses of its machine.
    func key(of address: String, on machine: Machine?) -> String {
        address.hasPrefix("/") ? address : (machine?.name ?? "") + address.drop { $0 != ":" }
    }

    /// Nil if no packet gets there.
    func route(from source: Machine, to address: String) -> Machine? {
        if address.hasPrefix("/") { return source }
        guard let target = machines.first(where: { address.hasPrefix($0.address + ":") }) else {
            return nil
        }
        onDial(source, target)
        return source.reaches(target) ? target : nil
    }

    func connect(
        from loop: SeededEventLoop, to address: String, timeout: TimeAmount,
        _ initializer: @escaping VirtualEventLoop.Initializer
    ) -> EventLoopFuture<any Channel> {
        guard let source = loop.process.machine, let target = route(from: source, to: address),
            target.reaches(source)
        else {
            return loop.scheduleTask(in: timeout) { throw ChannelError.connectTimeout(timeout) }
                .futureResult
        }
        return loop.scheduleTask(in: TimeAmount(Self.latency)) { [self] in
            guard let listener = streams[key(of: address, on: target)],
                listener.loop.process.state != .dead
            else {
                throw IOError(errnoCode: ECONNREFUSED, reason: "connect")
            }
            let (near, far): (VirtualChannel, VirtualChannel) = VirtualChannel.pair(
                loop, listener.loop)
            listener.loop.submit {
                try listener.accept(far)
                far.startReading()
            }.whenFailure { _ in far.close(promise: nil) }
            try initializer(near)
            near.startReading()
            return near
        }.futureResult
    }

    /// Verifies both chains as TLS would, without its key exchange.
    func handshake(_ identity: HTTPIdentity, _ service: Service, host: String) throws(HTTPFailure)
        -> LocalConnection
    {
        let trusted: String = String(decoding: identity.authorities ?? [], as: UTF8.self)
        guard
            identity.trustsAnyone
                || verify(HostFiles.text(service.tls?.certificate ?? ""), trusted, host)
        else { throw .untrusted("no valid chain to a known CA") }
        var connection: LocalConnection = service.connection
        guard let shown = identity.certificate else { return connection }
        let isValid: Bool = verify(
            String(decoding: shown, as: UTF8.self),
            HostFiles.text(service.tls?.trustedAuthorities ?? ""), "")
        let lines: [ArraySlice<UInt8>] = shown.split(separator: 0x0A).dropFirst().prefix {
            $0.first != 0x2D
        }
        connection.peer =
            isValid
            ? (Base64.decode(String(decoding: Bytes(lines.joined()), as: UTF8.self)), false)
            : (nil, true)
        return connection
    }

    private func verify(_ chain: String?, _ authorities: String?, _ host: String) -> Bool {
        let key: [String] = [
            chain ?? "", authorities ?? "", host, "\(Scheduler.shared.skippedDays)",
        ]
        if let known = verdicts[key] { return known }
        let isValid: Bool = unsafe virtual_host_verify(key[0], key[1], host)
        verdicts[key] = isValid
        return isValid
    }
}
