internal import APIClient
internal import ClusterConnection
internal import FoundationEssentials
internal import HealthPages
internal import HostSystem
package import Logging
internal import ModelKinds
internal import ModelStorage
internal import NIOCore
internal import Objects
internal import Primitives
internal import Reconciliation
package import ResourceModel
package import StockServing

/// The process of a container that serves models on a stock Kubernetes.
package struct ModelContainer: Sendable {
    let settings: JSON
    let log: Logger
    /// Returns at SIGTERM.
    let termination: @Sendable () async throws -> Void
    let podName: String = ProcessInfo.processInfo.environment["POD_NAME"] ?? ""
    /// All addresses of the pod's family.
    let anyAddress: String =
        ProcessInfo.processInfo.environment["POD_IP"]?.contains(":") == true ? "::" : "0.0.0.0"

    package init(
        _ settings: JSON, log: Logger, termination: @escaping @Sendable () async throws -> Void
    ) {
        (self.settings, self.log, self.termination) = (settings, log, termination)
    }

    package func run(_ role: PodRole) async throws {
        switch role {
        case .controller: try await runController()
        case .gateway: try await GatewayPod(self).run()
        case .download: try await first(of: download, termination, elseThrows: true)
        case .drain: try await drain()
        case .upload: try await keepUpload()
        }
    }

    /// Runs both until one of them ends.
    func first(
        of work: @escaping @Sendable () async throws -> Void,
        _ other: @escaping @Sendable () async throws -> Void, elseThrows: Bool = false
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask(operation: work)
            group.addTask {
                try await other()
                if elseThrows { throw CancellationError() }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// The controller reads the outcome in the container's termination message.
    private func download() async throws {
        let settings = ServingV1.DownloadSettings(settings)
        guard let source = settings.volume, var volume = ModelVolume(of: source.json) else {
            throw APIFailure.badRequest("the settings name no model")
        }
        volume.namespace = settings.namespace
        var download = PodDownload(volume, to: settings.directory)
        download.keepsName =
            source.csi?.volumeAttributes[ModelVolume.keepsNameAttribute] == "true"
        download.secretDirectory = settings.secret
        download.claimDirectory = settings.claim
        download.uploads = settings.uploads.map {
            ClusterTransport(ClusterEndpoint(server: $0))
        }
        let messages: String = "/dev/termination-log"
        do {
            try HostFiles.append(
                try await download.run(clockwork: .ofMachine, log: log), to: messages)
        } catch {
            try HostFiles.append("\(volume.shortURI): \(error)", to: messages)
            throw error
        }
    }

    /// - Precondition: the settings are a Model.
    private func keepUpload() async throws {
        let uploads: UploadService = UploadService(
            directory: UploadPlanner.directory + "/files", log: log, servers: { [] },
            archive: { nil })
        let prefix: String = "/" + Resource(settings).uid
        _ = try await RequestServer.start(
            host: anyAddress, port: PodRole.uploadPort, bodyBytesMax: ModelUpload.pieceBytes,
            respond: { method, target, body in
                if target == "/readyz" {
                    return (await uploads.has(uploadOf: settings) ? 200 : 503, [])
                }
                do throws(APIFailure) {
                    guard target.hasPrefix(prefix) else { throw .pageNotFound }
                    let request: APIRequest = APIRequest(
                        method, String(target.dropFirst(prefix.count)), body: body)
                    return (200, try await uploads.respond(to: request, about: settings))
                } catch {
                    return (error.code, error.status.encoded)
                }
            })
        try await termination()
    }

    /// Answers the preStop hooks of the pod's other containers once no client is connected. A gateway
    /// closes its connections to a replica that is leaving when their requests have ended.
    private func drain() async throws {
        _ = try await RequestServer.start(
            host: anyAddress, port: PodRole.drainPort,
            respond: { _, _, _ in
                await awaitQuiet(for: .seconds(1))
                return (200, [])
            })
        try await termination()
        // Longer, so that the hooks get their responses.
        await awaitQuiet(for: .seconds(1.5))
    }

    private func awaitQuiet(for time: Duration) async {
        let settings = ServingV1.DrainSettings(settings)
        let ports: [Int] = settings.ports
        let deadline: ContinuousClock.Instant =
            .now + .seconds(settings.seconds) + time - .seconds(1)
        var lastUse: ContinuousClock.Instant = .now
        while lastUse.duration(to: .now) < time, .now < deadline, !Task.isCancelled {
            await Clockwork.ofMachine.pause(milliseconds: 200)
            let tables: [String] = ["tcp", "tcp6"].compactMap {
                HostFiles.text("/proc/net/" + $0, bytesMax: 8 << 20)
            }
            if tables.contains(where: { Self.hasClient(in: $0, at: ports) }) { lastUse = .now }
        }
    }

    /// Whether a table of /proc/net has an established connection from another address to one of the ports.
    static func hasClient(in table: String, at ports: [Int]) -> Bool {
        table.utf8.split(separator: 0x0A).contains { line in
            // The slot, the two addresses with their ports, and the state.
            let words: [String] = line.split { $0 == 0x20 || $0 == UInt8(ascii: ":") }.prefix(6)
                .map { String(decoding: $0, as: UTF8.self) }
            return words.count == 6 && words[5] == "01" && words[1] != words[3]
                && Int(words[2], radix: 16).map(ports.contains) == true
        }
    }
}
