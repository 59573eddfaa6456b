internal import APIClient
internal import APIServer
internal import Authorization
internal import BackupArchive
internal import BackupService
internal import Backups
internal import ClusterAccess
internal import HistoryAPI
internal import HostSystem
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import Recording
internal import ResourceModel
internal import StoreModel
internal import Transport
internal import VolumeBackups
internal import VolumeProtocol

/// What users ask a recorder (docs/internals/formats/recording.md).
struct RecorderRoutes: Sendable {
    let recorder: Recorder
    let past: RecorderHistory
    let api: ObjectClient
    let users: RecorderUsers
    let volumes: VolumeService
    let scheduler: VolumeScheduler?
    let grants: RepositoryGrants
    let image: RecorderImage?

    private static var now: Int64 { HostClock.now() / 1_000_000 }

    func respond(to head: RequestHead, _ body: Bytes, _ status: RecordingStatus) async throws
        -> Bytes
    {
        let user: JSON = try await users.user(of: head.header(RecorderLink.header))
        let name: String = user["user"].stringValue ?? ""
        let isAdministrator: Bool = try await users.allows(
            user, AccessAttributes(verb: "*", group: "*", resource: "*"))
        let review: RecordedHistory.Review = { access throws(APIFailure) in
            isAdministrator ? true : try await users.allows(user, access)
        }
        let path: [String] = Array(BytePath(head.path).components.dropFirst(2))
        let call = VolumeCall(
            method: head.method, path: Array(path.dropFirst()), query: { _ in nil }, body: body,
            node: nil, isAdministrator: isAdministrator
        ) { verb, resource, namespace, object in
            guard
                try await !review(
                    AccessAttributes(
                        verb: verb, resource: resource, namespace: namespace, name: object))
            else { return }
            throw APIFailure.forbidden(
                GroupName(resource, group: ""), object,
                "User \(GoText.quoted(name)) cannot \(verb) them "
                    + (namespace.isEmpty
                        ? "in all namespaces" : "in the namespace \(GoText.quoted(namespace))"))
        }
        switch (path.first, call.path.first) {
        case ("history", let route):
            let (history, newest): (RecordedHistory, DatedRevision) = try await past.api()
            let response: Bytes = try await history.respond(
                to: head, from: user, newest: newest, review: review)
            guard route == "changes", let gap = status.gaps.last else { return response }
            var page = try JSON(parsing: response)
            page["warning"] =
                page["warning"]
                ?? .string(
                    "the recording has a gap, whose changes are dated at its end: " + gap.text)
            return page.encoded
        case ("volumes", "claims"): return try await claims(call, status).encoded
        case ("recording", nil): return (image?.json ?? .emptyObject).encoded
        case ("recording", "objects"): return try await objects(call, status, review).encoded
        case ("recording", "volume"): return try await volume(call).encoded
        default: throw APIFailure.pageNotFound
        }
    }

    private func claims(_ call: VolumeCall, _ status: RecordingStatus) async throws -> JSON {
        var result = try JSON(parsing: await volumes.respond(to: call))
        if call.method == "POST" { scheduler?.wake() }
        guard var policy = result["policy"] else { return result }
        let problems: [String] =
            status.problems(now: Self.now) + [scheduler?.problem].compactMap(\.self)
        policy["problems"] =
            call.isAdministrator || problems.isEmpty
            ? .array(problems.map(JSON.string)) : ["backups have a problem: tell an administrator"]
        (policy["isContinuous"], policy["keepsDeleted"]) = (true, false)
        policy["lastSnapshotTime"] = status.snapshotMilliseconds.map {
            .string(Timestamp.text(seconds: $0 / 1_000))
        }
        policy["remarks"] = .array(
            (status.omissionLines + status.gaps.suffix(5).map { "Gap: " + $0.text }).map(
                JSON.string))
        let namespaces: [String] =
            call.path.count > 1
            ? [call.path[1]]
            : (try await api.call(APIRequest("GET", "/api/v1/namespaces"))["items"].arrayValue ?? [])
                .map { Resource($0).name }
        policy["unrecorded"] = .array(
            namespaces.filter {
                recorder.scope?.includes(ObjectName(kind: "namespaces", name: $0)) == false
            }.map(JSON.string))
        result["policy"] = policy
        return result
    }

    private func objects(
        _ call: VolumeCall, _ status: RecordingStatus, _ review: RecordedHistory.Review
    ) async throws -> JSON {
        let namespace: String? = try call.json()["namespace"].stringValue
        guard let moment = Moment(try call.json()["at"].stringValue ?? ""),
            namespace.map(NameRule.dns1123Label.allows) != false
        else {
            throw APIFailure.badRequest("expected a moment, and the name of a namespace")
        }
        try await call.authorize("list", "persistentvolumeclaims", namespace ?? "", "")
        let (archive, newest): (BackupHistory, DatedRevision) = try await past.archive()
        let time: Int64? = if case .time(let time) = moment { time } else { nil }
        guard let state = try await archive.state(atOrBefore: moment),
            time.map({ $0 <= Self.now + 60_000 }) ?? (moment == .revision(state.revision))
        else {
            throw VolumeError(
                "the recording does not have \(moment): it reaches from \(try await archive.oldest()?.time ?? "") to now (r\(newest.revision))"
            )
        }
        let live: JSON? = try await api.call(
            APIRequest(
                "GET", "/api/v1/namespaces?fieldSelector=metadata.name%3D" + (namespace ?? "")))[
                "items"][0]
        let found: [KeyValue] = try await archive.recordedObjects(
            in: namespace, namespaceUID: live.map { Resource($0).uid }, at: state.revision
        ) {
            try await review(
                AccessAttributes(
                    verb: $0.name.isEmpty ? "list" : "get", group: $0.group, resource: $0.resource,
                    namespace: $0.namespace ?? "", name: $0.name))
        }
        let doubts: [String] = status.doubts(at: time ?? state.milliseconds, now: Self.now)
        return [
            "revision": .integer(state.revision.rawValue),
            "milliseconds": .integer(state.milliseconds), "isComplete": .bool(call.isAdministrator),
            "newSinceSeconds": .integer(
                (time ?? state.milliseconds) / 1_000 + (doubts.isEmpty ? 0 : 1)),
            "warnings": .array(
                (doubts + status.unreadableLines.map { "the recorder " + $0 }).map(JSON.string)),
            "items": .array(
                found.map {
                    .array([$0.key, $0.value].map { .string(String(decoding: $0, as: UTF8.self)) })
                }),
        ]
    }

    private func volume(_ call: VolumeCall) async throws -> JSON {
        let asked: JSON = try call.json()
        guard let claim = ClaimIdentity(parsing: asked["claim"].stringValue ?? "") else {
            throw APIFailure.badRequest("expected NAMESPACE/NAME/UID")
        }
        guard
            let saved = try await volumes.saved(
                claim, atOrBefore: asked["seconds"].integerValue, for: call)
        else { return .emptyObject }
        let (token, relay): (String, JSON) = grants.grant(saved.repository, for: .seconds(600))
        return [
            "backup": .string(saved.backup.name), "password": .string(saved.repository.password),
            "token": .string(token), "relay": relay,
        ]
    }
}
