internal import EtcdAPI
internal import EtcdClient
internal import EtcdServer
internal import NIOCore
internal import StoreModel

/// Finds the moment at which a migration with an `EtcdService` stops etcd.
extension EtcdMigration {
    /// How long a member must be away before the others go on without it, or this one without them.
    private static let absenceTime: Duration = .seconds(15)

    /// Follows etcd until the commands of all voters are ready, or of a majority if the others are down.
    /// It also returns if etcd has stopped, or has lost its leader because the others have moved.
    func awaitOtherCommands(following replica: EtcdReplica) async throws {
        let voters: [WireMember] = replica.members.filter { !$0.isLearner }
        guard voters.map(\.id) != [replica.record.memberID] else { return }
        var impatient: RemoteSettings = settings
        impatient.callTimeout = .seconds(3)
        let client = RemoteClient(impatient)
        do {
            try await awaitCommands(of: voters, following: replica, client)
        } catch {
            await client.close()
            throw error
        }
        await client.close()
    }

    private func awaitCommands(
        of voters: [WireMember], following replica: EtcdReplica, _ client: RemoteClient
    ) async throws {
        let barrier = MemberBarrier(purpose: .move, member: replica.record.memberID, client: client)
        var (led, held): (ContinuousClock.Instant, ContinuousClock.Instant) = (.now, .now)
        var (awaited, hasServed): (String, Bool) = ("", false)
        while try !source.holdIfStopped() {
            try replica.follow()
            try await Task.sleep(for: .milliseconds(200))
            // An election or a restart of etcd fails some requests.
            guard let missing = try? await barrier.missing(among: voters) else {
                guard led.duration(to: .now) > Self.absenceTime else { continue }
                guard hasServed else {
                    _ = try await checkEndpoint()
                    throw EtcdFileError(
                        "etcd does not grant a lease, so the cut-over cannot be announced to the other members"
                    )
                }
                return report("etcd has no leader any more, so this member moves now.")
            }
            (led, hasServed) = (.now, true)
            guard !missing.isEmpty else {
                // The other commands need a moment to see the last lease.
                return try await Task.sleep(for: .seconds(1))
            }
            let names: String = missing.map(\.title).joined(separator: ", ")
            if exchange(&awaited, with: names) != names {
                report("Waiting for this command on \(names).")
                held = .now
            }
            guard 2 * missing.count < voters.count, held.duration(to: .now) > Self.absenceTime
            else { continue }
            let answers: [UInt64: MemberAnswer] = await MemberSurvey.ask(
                missing, of: replica.record.clusterID, settings)
            if !answers.values.contains(where: \.hasLeader),
                missing.allSatisfy({ $0.hasOwnURL(among: voters) })
            {
                return report("Moving without \(names), which is down. Move it when it is back.")
            }
            held = .now
        }
    }
}

extension WireMember {
    /// Where all members advertise localhost, a member that cannot be asked is not known to be down.
    fileprivate func hasOwnURL(among members: [WireMember]) -> Bool {
        !members.contains {
            $0.id != id && !attributes.clientURLs.isEmpty
                && $0.attributes.clientURLs == attributes.clientURLs
        }
    }
}
