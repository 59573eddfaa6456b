package import APIServer
package import Authorization
package import Logging
internal import NIOCore
internal import NIOPosix
package import ObjectHistory
internal import Objects
package import Primitives
package import ResourceModel
internal import StoreModel
package import Transport

/// The history API of a recorder: its archive, as the recorded cluster's authorization shows it to a user.
package struct RecordedHistory: Sendable {
    package typealias Review = @Sendable (AccessAttributes) async throws(APIFailure) -> Bool

    private let service: APIService
    private let archive: any HistoryArchive

    package init(
        _ archive: any HistoryArchive, surroundings: ServerEnvironment, version: String, log: Logger
    ) async throws {
        self.archive = archive
        service = try await APIServerParts.make(
            loop: MultiThreadedEventLoopGroup.singleton.any(),
            store: ArchiveStore(archive: archive, revision: .zero),
            authentication: Authentication(),
            facts: ServerFacts(address: "127.0.0.1", keelsonVersion: version),
            surroundings: surroundings, log: log
        ).service
    }

    /// - Parameter newest: the archive's.
    package func respond(
        to head: RequestHead, body: Bytes, from user: JSON, newest: DatedRevision,
        review: @escaping Review
    ) async throws -> Bytes {
        let store = ObjectStore(client: ArchiveStore(archive: archive, revision: newest.revision))
        try await ReadOnlyServer.serveDefinitions(service, in: store)
        var authorizer: Authorizer = service.access.authorizer
        authorizer.delegate = review
        let history = HistoryService(
            service, archive: archive, store: store, authorizer: authorizer)
        history.past.note(newest)
        var request = try HTTPRequest(head, peerCertificate: nil)
        request.body = body
        guard
            let answer = try await history.answer(
                to: request,
                from: UserInfo(
                    name: AuthorizationV1.SubjectAccessReviewSpec(user).user,
                    groups: [UserInfo.authenticatedGroup]))
        else { throw APIFailure.pageNotFound }
        return answer.body
    }
}

/// One revision of an archive. A range is never cut at its limit.
private struct ArchiveStore: KeyValueClient {
    private final class Watch: KeyValueWatch {
        func next() -> WatchBatch? { nil }
        func requestProgress() {}
        func close() {}
    }

    private static let refusal: KeyValueFailure = .refused("a recording is read-only")

    let archive: any HistoryArchive
    let revision: Revision

    func range(_ request: RangeRequest, isSerializable: Bool) async throws(KeyValueFailure)
        -> Revised<RangeResponse>
    {
        // `HistoryReader` then reads all its ranges from the archive at once. Its probes have the root as their key.
        let isProbe: Bool = request.range == KeyRange(key: HistoryReader.everything.key)
        guard isProbe || request.revision == .zero else {
            throw .store(.compacted(floor: revision))
        }
        do {
            let selection = KeySelection(ranges: [request.range]) { key, _ in
                request.range.isSingleKey
                    ? key == request.range.key : key.starts(with: request.range.key)
            }
            let found: [KeyValue] =
                isProbe ? [] : try await archive.keyValues(selection, at: revision)
            return Revised(
                RangeResponse(
                    keyValues: KeyValueList(found), hasMore: false, count: Int64(found.count)),
                at: revision)
        } catch {
            throw .refused(error.message)
        }
    }

    func watch(_ request: WatchRequest) -> any KeyValueWatch { Watch() }
    func transaction(_ request: TransactionRequest) throws(KeyValueFailure) -> Revised<
        TransactionResponse
    > { throw Self.refusal }
    func compact(_ revision: Revision) throws(KeyValueFailure) { throw Self.refusal }
    func grantLease(ttlSeconds: Int64) throws(KeyValueFailure) -> LeaseID { throw Self.refusal }
    func keepAlive(_ lease: LeaseID) throws(KeyValueFailure) -> Int64 { throw Self.refusal }
    func revokeLease(_ lease: LeaseID) throws(KeyValueFailure) { throw Self.refusal }
}
