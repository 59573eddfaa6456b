internal import APIClient
internal import HTTPClient
package import Logging
package import ModelKinds
internal import ModelPlanning
internal import ModelSources
internal import ModelStorage
package import Planning
internal import Primitives
package import Reconciliation
internal import ResourceModel
internal import Synchronization

/// Decides on a node where its gateway may send payloads. The gateway connects as the node, and a
/// tenant can write a Service's annotation, so it gets no sink that was not checked here.
package actor PayloadSinks {
    private static let periodMilliseconds: Int64 = 5_000

    private let clockwork: Clockwork
    private let log: Logger
    /// By the UID of the Service.
    private let approved: Mutex<[String: ServingV1.PayloadSink]> = Mutex([:])
    private var services: ObjectCache = ObjectCache()
    private var problems: [String: String] = [:]

    package init(clockwork: Clockwork, log: Logger) {
        (self.clockwork, self.log) = (clockwork, log)
    }

    /// The logger's settings for the gateway; nil if it has none, or none that is allowed.
    package nonisolated func sink(of service: Resource) -> ServingV1.PayloadSink? {
        approved.withLock { $0[service.uid] }
    }

    /// Runs until the task is cancelled.
    package func run(_ outbound: OutboundGuard, node: String, changed: @Sendable () async -> Void)
        async
    {
        let (wakes, wake): (AsyncStream<Void>, AsyncStream<Void>.Continuation) =
            AsyncStream.makeStream(
                bufferingPolicy: .bufferingNewest(1))
        let informer: Informer = Informer(outbound.client, .service, clockwork: clockwork, log: log)
        let events: EventRecorder = EventRecorder(
            client: outbound.client, instance: node, clockwork: clockwork, log: log)
        await withDiscardingTaskGroup { [clockwork] group in
            group.addTask { await informer.run { if await self.learn($0) { wake.yield() } } }
            group.addTask {
                while !Task.isCancelled {
                    await clockwork.pause(milliseconds: Self.periodMilliseconds)
                    wake.yield()
                }
            }
            for await _ in wakes {
                let new: [String: ServingV1.PayloadSink] = await review(outbound, events)
                if approved.withLock({ exchange(&$0, with: new) }) != new { await changed() }
            }
        }
    }

    private func learn(_ news: Informer.News) -> Bool {
        services.take(news).contains { change in
            switch change {
            case .added(let new): GatewayContract.logger(of: new) != nil
            case .changed(let old, let new):
                GatewayContract.logger(of: old) != GatewayContract.logger(of: new)
            case .removed, .stale: false
            }
        }
    }

    private func review(_ outbound: OutboundGuard, _ events: EventRecorder) async -> [String:
        ServingV1.PayloadSink]
    {
        var sinks: [String: ServingV1.PayloadSink] = [:]
        var found: [String: String] = [:]
        for service in services.all {
            guard let logger = GatewayContract.logger(of: service) else { continue }
            do throws(ModelFailure) {
                guard !outbound.isRehearsal else {
                    throw .unavailable("this cluster is a rehearsal")
                }
                sinks[service.uid] = try await Self.check(logger, of: service, outbound)
            } catch {
                let text: String = "payloads are not logged: \(error)"
                found[service.uid] = text
                guard problems[service.uid] != text, !Task.isCancelled else { continue }
                await events.tell(
                    EventNote(
                        about: service.reference, uid: service.uid, type: .warning,
                        reason: "SinkRefused",
                        message: text, component: "keelson-gateway"))
            }
        }
        problems = found
        return sinks
    }

    private static func check(
        _ logger: ServingV1.PayloadSink, of service: Resource, _ outbound: OutboundGuard
    )
        async throws(ModelFailure) -> ServingV1.PayloadSink
    {
        let given: String = logger.url ?? ""
        let labels: StringMap = ModelPodTemplate.merge(
            logger.labels, CoreV1.Service(service.json).spec.selector)
        let access: ModelAccess = try await outbound.access(in: service.namespace, labels: labels)
        let url: String = await ModelAccess.resolvingService(
            in: given, from: service.namespace, outbound.client)
        var sink: ServingV1.PayloadSink = logger
        sink.url = url
        sink[optional: \.addresses] = nil
        sink.host = url == given ? nil : RedactedURL(given).authority
        guard let filter = access.addressFilter else { return sink }
        // The client resolves the name as the gateway's will, and is refused every connection.
        var identity: HTTPIdentity = HTTPIdentity()
        let log: Verdicts = Verdicts()
        identity.addressFilter = { destination in
            log.all.withLock { $0[destination.description] = .some(filter(destination)) }
            return "it is only resolved"
        }
        // So the request always fails.
        _ = try? await HTTPConnectionPool(identity).send(
            HTTPRequest("HEAD", url, connectTimeout: .seconds(3)))
        let verdicts: [String: String?] = log.all.withLock { $0 }
        let allowed: [String] = verdicts.filter { $0.value == nil }.keys.sorted()
        guard !allowed.isEmpty else {
            throw .unavailable(
                "\(RedactedURL(given)): \(verdicts.values.compactMap { $0 }.min() ?? "no such host")"
            )
        }
        sink.addresses = allowed
        return sink
    }

    /// Why each address is refused; nil for one that is not.
    private final class Verdicts: Sendable {
        let all: Mutex<[String: String?]> = Mutex([:])
    }
}
