internal import EtcdAPI
internal import EtcdClient
internal import EtcdServer
internal import NIOCore

/// What another member says of itself and of the cluster.
struct MemberAnswer: Sendable {
    let id: UInt64
    let hasLeader: Bool
    let appliedIndex: UInt64
    let members: [WireMember]

    /// Why a member with this view of the cluster must not move.
    /// - Parameter entries: those during which the members were `own`.
    func objection(
        toMoving member: UInt64, with own: [WireMember], during entries: ClosedRange<UInt64>
    ) -> String? {
        func voters(_ members: [WireMember]) -> [String] {
            members.filter { !$0.isLearner }.map { MemberRecord.hex($0.id) }.sorted()
        }
        let name: String = "member " + MemberRecord.hex(id)
        guard appliedIndex < entries.lowerBound || members.contains(where: { $0.id == member })
        else {
            return "\(name) does not list this member, which was removed from the cluster"
        }
        guard entries.contains(appliedIndex), voters(members) != voters(own) else { return nil }
        return
            "at entry \(appliedIndex), \(name) has the voters \(voters(members).joined(separator: ", ")), "
            + "but this member has \(voters(own).joined(separator: ", ")): repair etcd's membership first"
    }
}

/// Asks members at the client URLs that they advertise, with this command's credentials.
enum MemberSurvey {
    /// A member that cannot be reached, or whose URL leads to another one, is left out.
    static func ask(_ members: [WireMember], of cluster: UInt64, _ settings: RemoteSettings) async
        -> [UInt64: MemberAnswer]
    {
        await withTaskGroup(of: MemberAnswer?.self) { group in
            for member in members {
                for url in member.attributes.clientURLs {
                    group.addTask { await ask(member.id, at: url, of: cluster, settings) }
                }
            }
            var answers: [UInt64: MemberAnswer] = [:]
            for await case let answer? in group { answers[answer.id] = answer }
            return answers
        }
    }

    private static func ask(
        _ id: UInt64, at url: String, of cluster: UInt64, _ given: RemoteSettings
    ) async -> MemberAnswer? {
        guard let endpoint = try? EtcdEndpoint(url), await endpoint.acceptsConnections() else {
            return nil
        }
        var settings: RemoteSettings = given
        (settings.endpoints, settings.callTimeout, settings.requiresLeader) = (
            [endpoint], .seconds(3), false
        )
        let client = RemoteClient(settings)
        var answer: MemberAnswer?
        if let before = try? await client.status(), before.header.clusterID == cluster,
            before.header.memberID == id, let members = try? await client.members().body
        {
            answer = MemberAnswer(
                id: id, hasLeader: before.body.leader != 0,
                appliedIndex: before.body.appliedIndex, members: members)
        }
        await client.close()
        return answer
    }
}

extension WireMember {
    var title: String { attributes.name.isEmpty ? MemberRecord.hex(id) : attributes.name }
}
