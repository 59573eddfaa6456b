internal import APIClient
internal import BackupArchive
internal import BackupScheduling
internal import BackupVolumes
internal import CMalloc
internal import Certificates
package import ClusterAccess
package import EtcdServer
internal import FoundationEssentials
internal import HealthPages
internal import HostSystem
package import Logging
internal import Messages
internal import NIOCore
internal import NIOHTTP1
internal import Primitives
internal import ResourceModel
internal import Synchronization
internal import Transport
internal import VolumeProtocol

/// The port of an installed recorder: the relay for its workers, and `RecorderRoutes` for users.
package final class RecorderServer: Sendable {
    private static let name: String = "recorder"
    private static let requestsMax: Int = 16

    package let scheduler: VolumeScheduler?
    private let routes: RecorderRoutes
    private let grants: RepositoryGrants
    private let tls: TLSContext
    private let host: String
    private let inFlight = Atomic(0)

    /// - Parameters:
    ///   - host: the address of its pod.
    ///   - image: of its workers; nil if volumes are not backed up.
    package init(
        _ recorder: Recorder, _ backups: BackupSettings, _ scope: RecordingScope, on host: String,
        image: RecorderImage?,
        endpoint: ClusterEndpoint, log: Logger
    ) throws {
        // Workers are given it, and the Service proxy checks no certificate.
        let authority = try CertificateAuthority(
            commonName: "keelson-recorder-ca", now: HostClock.unixSeconds)
        (tls, self.host) = (try Self.context(signedBy: authority), host)
        let url: String =
            "https://\(host.contains(":") ? "[\(host)]" : host):\(RecorderLink.port)"
        grants = RepositoryGrants(
            address: KeelsonV1.Relay(
                url: url, name: Self.name, authority: authority.identity.certificate))
        let transport = ClusterTransport(endpoint)
        let volumes = VolumeService(
            try RecorderSettings(
                backups, keys: recorder.keys, backsUpVolumes: image != nil,
                includes: scope.includesClaims), transport: transport)
        scheduler = image.map { [grants] in
            VolumeScheduler(
                VolumeScheduler.Context(
                    endpoint: endpoint, volumes: volumes, relay: grants, image: $0, log: log))
        }
        let contents = BackupService.Contents { seconds, since, claims in
            try await volumes.describe(at: seconds, since: since, of: claims)
        } askVolumes: { [scheduler] claims in
            try await volumes.askForBackups(of: claims)
            scheduler?.wake()
        }
        recorder.contents.withLock { $0 = contents }
        let api = ObjectClient(transport, manager: "keelson-recorder")
        routes = RecorderRoutes(
            recorder: recorder,
            past: RecorderHistory(recorder, location: backups.location, log: log), api: api,
            users: RecorderUsers(api),
            volumes: volumes, scheduler: scheduler, grants: grants, image: image)
    }

    private static func context(signedBy authority: CertificateAuthority) throws -> TLSContext {
        let identity: CertificateAuthority.Identity = try authority.issue(
            to: CertificateSubject(commonName: name), for: .server(names: [name], addresses: []),
            serial: CertificateAuthority.randomSerial,
            validity: 0...CertificateAuthority.expiry(of: authority.identity.certificate))
        let stem: String = "\(ScratchFile.directory)/tls-\(UUID().uuidString)/tls"
        try PrivateFiles.write(identity.files(stem))
        let context = try TLSContext(
            server: TLSContext.Identity(certificate: stem + ".crt", key: stem + ".key"))
        try HostFiles.removeTree(BytePath(stem).directory)
        return context
    }

    /// Listens until the process ends.
    package func start() async throws {
        let channel: any Channel = try await RequestServer.start(
            host: host, port: RecorderLink.port, bodyBytesMax: VolumeKeys.fileBytesMax
        ) { [tls] in
            try $0.addHandler(TLSHandler(server: tls))
        } admits: { [grants] head in
            grants.resolve(head.uri) != nil
                || (!head.headers.contains(name: "transfer-encoding")
                    && head.headers["content-length"].allSatisfy { Int($0) ?? .max <= 1 << 16 })
        } handle: { head, body in
            do {
                return (200, try await self.respond(to: head, body))
            } catch {
                let failure = APIFailure(ofBackups: error)
                return (failure.code, failure.status.encoded)
            }
        }
        // The allocator would keep the buffers of the last transfer.
        channel.eventLoop.scheduleRepeatedTask(initialDelay: .zero, delay: .seconds(10)) { _ in
            malloc_trim(0)
        }
    }

    private func respond(to head: HTTPRequestHead, _ body: Bytes) async throws -> Bytes {
        if head.uri.hasPrefix(RepositoryGrants.route) {
            guard let (repository, target) = grants.resolve(head.uri) else {
                throw APIFailure(403, .forbidden, "the recorder does not know this token")
            }
            return try await repository.send(
                APIRequest(head.method.rawValue, target, contentType: "", body: body)
            ).body()
        }
        guard let status = routes.recorder.progress?.status else {
            throw APIFailure.serviceUnavailable("it is starting")
        }
        guard head.uri != "/readyz" else { return JSON.emptyObject.encoded }
        defer { inFlight.subtract(1, ordering: .relaxed) }
        guard inFlight.add(1, ordering: .relaxed).newValue <= Self.requestsMax else {
            throw APIFailure.serviceUnavailable("it has too many requests")
        }
        let request = RequestHead(
            method: head.method.rawValue, target: head.uri,
            headers: head.headers.map { ($0.name.lowercased(), $0.value) }, version: 1)
        return try await routes.respond(to: request, body, status)
    }
}
