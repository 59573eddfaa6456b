internal import MVCC
internal import Primitives
internal import StoreModel

/// What a member has done since it started, for metrics.
package struct MemberCounts: Sendable {
    /// etcd's buckets for the TTLs of leases: 1 s, doubling.
    package static let ttlBuckets: Int = 24

    package var leasesGranted: UInt64 = 0
    package var leasesRenewed: UInt64 = 0
    package var leasesRevoked: UInt64 = 0
    package var leasesExpired: UInt64 = 0
    /// Not cumulative; the last is +Inf.
    package var ttlCounts: [UInt64] = Array(repeating: 0, count: ttlBuckets + 1)
    package var ttlSumSeconds: Double = 0
    package var putBytes: Int = 0
    /// Requests for a read index that had to be repeated, and those that were refused.
    package var slowReadIndexes: UInt64 = 0
    package var failedReadIndexes: UInt64 = 0
}

extension Member {
    /// Counts an applied command.
    /// - Parameter leaseCount: before it.
    mutating func count(_ outcome: ApplyOutcome, of command: Command, leaseCount: Int) {
        for event in outcome.events where event.kind == .put {
            counts.putBytes &+= event.keyValue.key.count + event.keyValue.value.count
            diskHealth.hasGrown = true
        }
        switch outcome.result {
        case .success(.put), .success(.transaction), .failure: break
        case .success(.leaseGrant(_, let seconds)):
            counts.leasesGranted += 1
            counts.ttlCounts[
                min(MemberCounts.ttlBuckets, 64 - (max(1, seconds) - 1).leadingZeroBitCount)] += 1
            counts.ttlSumSeconds += Double(seconds)
            diskHealth.hasGrown = true
        case .success(.alarm):
            if case .deactivateAlarm = command.bare { diskHealth.hasGrown = false }
        case .success:
            let gone: UInt64 = UInt64(max(0, leaseCount - store.leaseCount))
            counts.leasesRevoked += gone
            if case .leaseExpire = command.bare { counts.leasesExpired += gone }
        }
    }
}

extension MemberService {
    package var counts: MemberCounts { member.counts }
    package var authRevision: UInt64 { member.store.auth.revision }
    package var compactedRecordCount: UInt64 { member.store.compactedRecordCount }
}
