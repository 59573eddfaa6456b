internal import APIClient
internal import Objects
internal import ResourceModel
internal import SyncPlanning

/// Reads the owners of objects at every level, as the garbage collector follows them.
struct OwnerChains {
    private let client: ObjectClient
    private var kinds: [MemberKind] = []
    private var read: [String: PruneDecision.Item] = [:]

    init(_ client: ObjectClient) { self.client = client }

    mutating func owners(of object: JSON) async throws -> [PruneDecision.Item] {
        var pending: [OwnerReference] = Resource(object).owners
        var seen: Set<String> = []
        while let owner = pending.popLast() {
            guard seen.insert(owner.uid).inserted else { continue }
            if kinds.isEmpty { kinds = try await client.servedKinds() }
            if read[owner.uid] == nil, NameRule.dns1123Subdomain.allows(owner.name),
                let kind = kinds.first(where: { $0.type.groupKind == owner.kind?.groupKind }),
                let json = try await client.find(
                    kind.path(of: MemberID(kind.groupKind, Resource(object).namespace, owner.name))),
                Resource(json).uid == owner.uid
            {
                read[owner.uid] = PruneDecision.Item(
                    MemberID(json), groupResource: kind.groupResource, json: json)
            }
            pending += Resource(read[owner.uid]?.json ?? .null).owners
        }
        return seen.sorted().compactMap { read[$0] }
    }
}
