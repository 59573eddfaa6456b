internal import ClusterAccess
internal import HostSystem
package import Messages
package import ObjectHistory
internal import ResourceModel

/// Requests to the history API (docs/guides/HISTORY.md).
package enum HistoryRequests {
    package static let root: String = RecorderLink.historyRoute

    /// Reads a time, an age or a revision. An age is fixed here, so that all requests mean one moment.
    package static func moment(_ text: String, flag: String) throws -> Moment {
        if let moment = Moment(text) { return moment }
        let days: Duration? =
            text.hasSuffix("d") ? UInt16(text.dropLast()).map { .seconds(Int($0) * 86_400) } : nil
        // A bare number could be seconds or a revision.
        guard text.last?.isLetter == true,
            let age = days ?? (try? ShortDuration.parse(text, flag: flag)), age > .zero
        else {
            throw CommandFailure(
                "invalid --\(flag) \(GoText.quoted(text)): expected an RFC 3339 time, an age such "
                    + "as 10m, or a revision such as r4711")
        }
        return .time(milliseconds: HostClock.now() / 1_000_000 - Int64(age / .milliseconds(1)))
    }

    /// The objects that the user may read, each with its `resource`.
    /// - Parameter moment: nil for the present.
    package static func objects(
        _ query: [(name: String, value: String)], at moment: Moment?, _ session: Session
    ) throws -> [KeelsonV1.HistoryObject] {
        var request: ClusterClient.Request = ClusterClient.Request("GET", root + "/objects")
        request.query = query + [("at", moment?.description ?? "")]
        return try KeelsonV1.HistoryObjectList(session.client.json(request)).items
    }

    /// Tells a server without the API from an object that did not exist.
    package static func requireAPI(_ session: Session) throws {
        do {
            try session.client.json(ClusterClient.Request("GET", root))
        } catch let failure as APIFailure where [403, 404].contains(failure.code) {
            throw CommandFailure(
                "this server keeps no history: give --from with a recording (see keelson backup run)"
            )
        }
    }
}
