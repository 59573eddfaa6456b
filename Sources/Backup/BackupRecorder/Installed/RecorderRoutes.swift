internal import APIClient
internal import APIServer
internal import Authorization
internal import BackupHistory
internal import BackupPlan
internal import BackupScheduling
internal import BackupVolumes
internal import ClusterAccess
internal import HostSystem
internal import Messages
internal import ObjectHistory
internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Transport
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
        let user: RecorderUsers.User = try await users.user(of: head.header(RecorderLink.header))
        let name: String = user.user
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
                to: head, body: body, from: user.json, newest: newest, review: review)
            guard route == "changes", let gap = status.gaps.last else { return response }
            var page = try KeelsonV1.History(JSON(parsing: response))
            page.warning =
                page.warning
                ?? "the recording has a gap, whose changes are dated at its end: " + gap.text
            return page.json.encoded
        case ("volumes", "claims"): return try await claims(call, status).json.encoded
        case ("recording", nil): return (image?.message.json ?? .emptyObject).encoded
        case ("recording", "objects"): return try await objects(call, status, review).json.encoded
        case ("recording", "volume"): return try await volume(call).json.encoded
        default: throw APIFailure.pageNotFound
        }
    }

    private func claims(_ call: VolumeCall, _ status: RecordingStatus) async throws
        -> KeelsonV1.ClaimList
    {
        var result = try KeelsonV1.ClaimList(JSON(parsing: await volumes.respond(to: call)))
        if call.method == "POST" { scheduler?.wake() }
        var policy: KeelsonV1.PolicySummary = result.policy
        guard !policy.isAbsent else { return result }
        let problems: [String] =
            status.problems(now: Self.now) + [scheduler?.problem].compactMap(\.self)
        policy.problems =
            call.isAdministrator || problems.isEmpty
            ? problems : ["backups have a problem: tell an administrator"]
        policy.isContinuous = true
        policy.keepsDeleted = false
        policy.lastSnapshotTime = status.snapshotMilliseconds.map {
            Timestamp.text(seconds: $0 / 1_000)
        }
        policy.remarks = status.omissionLines + status.gaps.lines
        let namespaces: [String] =
            call.path.count > 1
            ? [call.path[1]]
            : (try await api.call(APIRequest("GET", "/api/v1/namespaces"))["items"].arrayValue ?? [])
                .map { Resource($0).name }
        policy.unrecorded = namespaces.filter {
            recorder.scope?.includes(ObjectName(kind: "namespaces", name: $0)) == false
        }
        result.policy = policy
        return result
    }

    private func objects(
        _ call: VolumeCall, _ status: RecordingStatus, _ review: RecordedHistory.Review
    ) async throws -> KeelsonV1.RecordedObjects {
        let request: KeelsonV1.RecordedObjectsRequest = try call.message()
        let namespace: String? = request.namespace
        guard let moment = Moment(request.at),
            namespace.map(NameRule.dns1123Label.allows) != false
        else {
            throw APIFailure.badRequest("expected a moment, and the name of a namespace")
        }
        try await call.authorize("list", "persistentvolumeclaims", namespace ?? "", "")
        let (archive, newest): (ArchivedHistory, DatedRevision) = try await past.archive()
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
        return KeelsonV1.RecordedObjects(
            revision: state.revision.rawValue, milliseconds: state.milliseconds,
            isComplete: call.isAdministrator,
            newSinceSeconds: (time ?? state.milliseconds) / 1_000 + (doubts.isEmpty ? 0 : 1),
            warnings: doubts + status.unreadableLines.map { "the recorder " + $0 },
            items: found.map {

                .array([$0.key, $0.value].map { .string(String(decoding: $0, as: UTF8.self)) })
            })
    }

    private func volume(_ call: VolumeCall) async throws -> KeelsonV1.RecordedVolume {
        let asked: KeelsonV1.RecordedVolumeRequest = try call.message()
        guard let claim = ClaimIdentity(parsing: asked.claim) else {
            throw APIFailure.badRequest("expected NAMESPACE/NAME/UID")
        }
        guard
            let saved = try await volumes.saved(
                claim, atOrBefore: asked.seconds, for: call)
        else { return KeelsonV1.RecordedVolume() }
        let (token, relay): (String, KeelsonV1.Relay) = grants.grant(
            saved.repository, for: .seconds(600))
        return KeelsonV1.RecordedVolume(
            backup: saved.backup.name, password: saved.repository.password, token: token,
            relay: relay, claim: saved.repository.claim.description)
    }
}
