internal import Dispatch
internal import FoundationEssentials
internal import Gateway
internal import GatewayModel
internal import HTTPClient
internal import HostSystem
internal import JSONModel
internal import ModelKinds
internal import NIOCore
internal import Objects
internal import Synchronization

/// Sends a route's requests and responses to a sink as binary CloudEvents, with KServe's types and
/// attributes. It sees a request when that has ended, and sends on a thread of its own, so no
/// response waits for it. Events that the sink does not take in time are dropped and counted.
final class PayloadLog: Sendable {
    /// Of all routes together, and of one.
    private static let queuedBytesMax: (all: Int, route: Int) = (64 << 20, 16 << 20)
    private static let allQueuedBytes: Atomic<Int> = Atomic(0)

    private struct State {
        var settings: ServingV1.PayloadSink?
        var attributes: [HTTPHeader] = []
        var connection: HTTPConnection?
        var queuedBytes: Int = 0
        var sent: Int = 0
        var dropped: Int = 0
    }

    private let state: Mutex<State> = Mutex(State())
    private let queue: DispatchQueue = DispatchQueue(label: "keelson.payloads")

    var wantsResponses: Bool {
        state.withLock { $0.settings != nil && $0.settings?.mode != "request" }
    }

    func update(_ route: Route) {
        let settings: ServingV1.PayloadSink? = route.settings.logger
        guard state.withLock({ $0.settings }) != settings else { return }
        var identity: HTTPIdentity = HTTPIdentity()
        if let allowed = settings?[optional: \.addresses] {
            identity.addressFilter = {
                allowed.contains($0.description) ? nil : "it is not allowed"
            }
        }
        let labels: StringMap = settings?.labels ?? .absent
        var attributes: [HTTPHeader] = [
            HTTPHeader("Ce-Specversion", "1.0"),
            HTTPHeader("Ce-Source", "http://\(route.name).\(route.namespace).svc.cluster.local/"),
            HTTPHeader("Ce-Namespace", route.namespace),
            Self.header(
                "Ce-Inferenceservicename",
                labels["serving.kserve.io/inferenceservice"] ?? route.name),
            Self.header("Ce-Component", labels["component"] ?? "predictor"),
        ]
        if let host = settings?.host { attributes.append(Self.header("Host", host)) }
        state.withLock {
            ($0.settings, $0.attributes) = (settings, attributes)
            $0.connection = settings == nil ? nil : HTTPConnection(identity)
        }
    }

    func record(_ request: FinishedRequest) {
        guard request.head.method == "POST", !request.head.isOpaque,
            let settings = state.withLock({ $0.settings })
        else { return }
        let now = Date(timeIntervalSince1970: Double(HostClock.now()) / 1e9)
        var metadata: JSON = .emptyObject
        for name in settings.metadataHeaders {
            metadata[name] = request.head[name.lowercased()].map { [.string($0)] }
        }
        let shared: [HTTPHeader] = [
            Self.header("Ce-Id", request.head["ce-id"] ?? UUID().uuidString.lowercased()),
            Self.header("Ce-Metadata", metadata.encodedText),
            Self.header("Ce-Revision", request.revision),
        ]
        func send(_ kind: String, _ body: [UInt8]?, type: String?, at time: Date) {
            let isJSON: Bool = body?.first == UInt8(ascii: "{") || body?.first == UInt8(ascii: "[")
            let own: [HTTPHeader] = [
                HTTPHeader("Ce-Type", "org.kubeflow.serving.inference." + kind),
                HTTPHeader(
                    "Ce-Time",
                    time.formatted(Date.ISO8601FormatStyle(includingFractionalSeconds: true))),
                Self.header(
                    "Content-Type",
                    type ?? (isJSON ? "application/json" : "application/octet-stream")),
            ]
            enqueue(shared + own, body)
        }
        if settings.mode != "response" {
            send(
                "request", request.body?.reduce(into: []) { $0 += $1.readableBytesView },
                type: request.head["content-type"], at: now - Double(request.microseconds) / 1e6)
        }
        if settings.mode != "request", request.outcome == .success {
            send("response", request.isResponseWhole ? request.response : nil, type: nil, at: now)
        }
    }

    /// - Parameter body: nil if it was too large to keep.
    private func enqueue(_ headers: [HTTPHeader], _ body: [UInt8]?) {
        let cost: Int = headers.reduce(body?.count ?? 0) { $0 + $1.value.utf8.count } + 4_096
        let fits: Bool = state.withLock { state in
            guard body != nil, state.queuedBytes + cost <= Self.queuedBytesMax.route,
                Self.allQueuedBytes.load(ordering: .relaxed) + cost <= Self.queuedBytesMax.all
            else {
                state.dropped += 1
                return false
            }
            state.queuedBytes += cost
            return true
        }
        guard fits else { return }
        Self.allQueuedBytes.add(cost, ordering: .relaxed)
        queue.async {
            let isSent: Bool = self.post(headers, body)
            Self.allQueuedBytes.subtract(cost, ordering: .relaxed)
            self.state.withLock {
                $0.queuedBytes -= cost
                if isSent { $0.sent += 1 } else { $0.dropped += 1 }
            }
        }
    }

    /// With the settings of now: a sink that is no longer allowed gets nothing that had waited.
    private func post(_ headers: [HTTPHeader], _ body: [UInt8]?) -> Bool {
        let present: State = state.withLock { $0 }
        guard let connection = present.connection, let url = present.settings?.url
        else { return false }
        var status: Int = 0
        // A failure is counted.
        try? connection.perform(
            HTTPRequest(
                "POST", url, headers: present.attributes + headers, body: body,
                timeout: .seconds(10)),
            onHead: { status = $0.status }, onPiece: { _ in true })
        return (200..<300).contains(status)
    }

    private static func header(_ name: String, _ value: String) -> HTTPHeader {
        HTTPHeader(
            name,
            String(decoding: value.utf8.map { $0 < 0x20 || $0 == 0x7F ? 0x20 : $0 }, as: UTF8.self))
    }

    /// In Prometheus' text format; empty if no route logs.
    static func metrics(of routes: [LiveRoute]) -> String {
        let name: String = "keelson_model_payload_events_total"
        var text: String = ""
        for live in routes {
            guard let state = (live.observer as? CanaryObserver)?.payloads.state.withLock({ $0 }),
                state.settings != nil
            else { continue }
            let labels: String =
                "namespace=\"\(live.balancer.route.namespace)\",service=\"\(live.balancer.route.name)\""
            for (result, count) in [("sent", state.sent), ("dropped", state.dropped)] {
                text += "\(name){\(labels),result=\"\(result)\"} \(count)\n"
            }
        }
        return text.isEmpty
            ? "" : "# HELP \(name) Events for the logger's sink.\n# TYPE \(name) counter\n" + text
    }
}
