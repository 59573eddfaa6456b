internal import Objects
internal import Primitives
internal import ResourceModel
internal import StoreModel
internal import Synchronization

/// Lets the controllers write only while the store names them as the holder of their Lease, so that
/// a successor need not wait for it to expire (docs/internals/decisions/0032-failover-on-evidence.md).
package final class LeaseFence: Sendable {
    /// The header of a write that names the holder.
    package static let header: String = "keelson-lease-holder"

    fileprivate static let key = KeyRange(
        key: RegistryKeys(group: "coordination.k8s.io", resource: "leases", isNamespaced: true)
            .key(namespace: "kube-system", name: "keelson-controllers"))

    /// The last version of the Lease that was read. Each renewal costs one write a second attempt.
    fileprivate let known: Mutex<(holder: String, revision: Revision)?> = Mutex(nil)
}

/// A store client whose transactions also compare the Lease's revision.
struct FencedClient: KeyValueClient {
    let base: any KeyValueClient
    let fence: LeaseFence
    let holder: String

    func transaction(_ given: TransactionRequest) async throws(KeyValueFailure) -> Revised<
        TransactionResponse
    > {
        // A transaction without a comparison only reads.
        guard !given.compares.isEmpty else { return try await base.transaction(given) }
        // No key has the revision 1, while 0 would match a Lease that does not exist.
        var expected: Revision =
            fence.known.withLock { $0?.holder == holder ? $0?.revision : nil } ?? Revision(1)
        for _ in 0..<ObjectStore.attemptsMax {
            var request: TransactionRequest = given
            request.compares.append(Compare(LeaseFence.key, .equal, .mod(expected)))
            request.failure.append(.range(RangeRequest(LeaseFence.key)))
            var response: Revised<TransactionResponse> = try await base.transaction(request)
            if response.answer.succeeded { return response }
            guard case .range(let found)? = response.answer.parts.popLast(),
                let lease = found.keyValues.first
            else { break }
            // The request's own comparison has failed.
            if lease.modRevision == expected { return response }
            let spec = CoordinationV1.LeaseSpec(
                StoredObject(lease.value)?.value(at: "spec") ?? .null)
            guard spec.holderIdentity == holder else { break }
            expected = lease.modRevision
            fence.known.withLock { [expected] in $0 = (holder, expected) }
        }
        throw .unavailable("\(holder) does not hold the Lease kube-system/keelson-controllers")
    }

    func range(_ request: RangeRequest, isSerializable: Bool) async throws(KeyValueFailure)
        -> Revised<RangeResponse>
    {
        try await base.range(request, isSerializable: isSerializable)
    }

    func watch(_ request: WatchRequest) -> any KeyValueWatch { base.watch(request) }

    func compact(_ revision: Revision) async throws(KeyValueFailure) {
        try await base.compact(revision)
    }

    func grantLease(ttlSeconds: Int64) async throws(KeyValueFailure) -> LeaseID {
        try await base.grantLease(ttlSeconds: ttlSeconds)
    }

    func keepAlive(_ lease: LeaseID) async throws(KeyValueFailure) -> Int64 {
        try await base.keepAlive(lease)
    }

    func revokeLease(_ lease: LeaseID) async throws(KeyValueFailure) {
        try await base.revokeLease(lease)
    }
}
