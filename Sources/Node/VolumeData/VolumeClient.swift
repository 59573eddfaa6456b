internal import APIClient
internal import Messages
internal import ResourceModel
internal import VolumeProtocol

/// A node's requests to its server about one volume.
struct VolumeClient: Sendable {
    let transport: any APITransport
    let volume: String

    var route: String { "\(VolumeKeys.route)/node/\(ObjectClient.escaped(volume))" }
    private var objects: ObjectClient { ObjectClient(transport, manager: "volume-backup") }

    @discardableResult
    func post(_ verb: String, _ body: JSON = .emptyObject) async throws(APIFailure) -> JSON {
        try await objects.call(
            APIRequest(
                "POST", "\(route)/\(verb)", contentType: "application/json", body: body.encoded))
    }

    /// Unless the server hears of it, the work is repeated.
    func send(_ report: KeelsonV1.VolumeReport) async {
        for attempt in 0..<30 where (try? await Task.sleep(for: .seconds(min(attempt, 1)))) != nil {
            do throws(APIFailure) {
                try await post("report", report.json)
                return
            } catch {
                if [403, 404].contains(error.code) { return }
            }
        }
    }

    /// Shows progress or an error on the PersistentVolume. One that is lost is replaced by the next.
    func annotate(_ annotations: [String: String?]) async {
        _ = try? await objects.call(
            APIRequest(
                "PATCH", "/api/v1/persistentvolumes/" + ObjectClient.escaped(volume),
                contentType: "application/merge-patch+json",
                body: VolumeKeys.patch(annotations).encoded))
    }
}
