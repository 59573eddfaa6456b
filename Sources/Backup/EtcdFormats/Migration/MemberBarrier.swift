internal import EtcdAPI
internal import EtcdClient
internal import Primitives
internal import StoreModel

/// Lets the commands on all members' machines act at the same moment. Each holds a short lease whose ID
/// follows from its member's, so no key is written.
struct MemberBarrier {
    enum Purpose: UInt64 {
        case move = 0x6B65_656C_736F_6E31
        case rollBack = 0x6B65_656C_736F_6E32
    }

    private static let leaseSeconds: Int64 = 10

    let purpose: Purpose
    let member: UInt64
    let client: RemoteClient

    private func lease(of member: UInt64) -> LeaseID {
        LeaseID(Int64((member ^ purpose.rawValue) >> 1 | 1))
    }

    /// Says that this member is ready, which has to be repeated every few seconds.
    /// - Returns: the voters that are not ready.
    func missing(among voters: [WireMember]) async throws -> [WireMember] {
        let own: LeaseID = lease(of: member)
        if try await client.keepAlive(own) <= 0 {
            _ = try await client.grantLease(own, ttlSeconds: Self.leaseSeconds)
        }
        var missing: [WireMember] = []
        for voter in voters where voter.id != member {
            if try await client.grantedTTLSeconds(of: lease(of: voter.id)) == 0 {
                missing.append(voter)
            }
        }
        return missing
    }
}
