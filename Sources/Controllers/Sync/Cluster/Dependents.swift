package import APIClient
internal import Objects
internal import ResourceModel
package import SyncPlanning

/// What the cluster would delete along with some objects. Sets and `apply --prune` ask before they delete.
package struct Dependents: Sendable {
    /// Of each Namespace and CRD.
    private(set) var contents: [MemberID: [PruneDecision.Item]] = [:]
    /// The contents, and the claims, volumes and Namespaces that have owners.
    package private(set) var items: [PruneDecision.Item] = []

    /// - Parameter skipsForbidden: for a user who may not list everything.
    package init(of ids: [MemberID], _ client: ObjectClient, skipsForbidden: Bool = false)
        async throws
    {
        guard !ids.isEmpty else { return }
        func list(_ kind: MemberKind, in namespace: String) async throws -> [PruneDecision.Item] {
            do {
                return try await client.items(kind, at: kind.path(in: namespace) + "?limit=500")
            } catch let failure as APIFailure
                where skipsForbidden && [403, 404, 405].contains(failure.code)
            {
                return []
            }
        }
        let containers: [MemberID] = ids.filter { $0.isNamespace || $0.isDefinition }
        let isWide: Bool = ids.contains(where: \.namespace.isEmpty)
        let kinds: [MemberKind] =
            isWide
            ? try await client.preferredKinds().values.sorted { $0.groupKind < $1.groupKind } : []
        for id in containers {
            for kind in kinds
            where id.isNamespace
                ? kind.isNamespaced && kind.resource != "events" : kind.groupResource == id.name
            {
                contents[id, default: []] += try await list(kind, in: id.isNamespace ? id.name : "")
            }
        }
        items = containers.flatMap { contents[$0] ?? [] }
        var chains = OwnerChains(client)
        func ancestors(of item: PruneDecision.Item) async throws -> [PruneDecision.Item] {
            do {
                return try await chains.owners(of: item.json)
            } catch let failure as APIFailure where skipsForbidden && failure.code == 403 {
                return []
            }
        }
        // An object outside namespaces may own claims in any, and Namespaces and volumes too.
        var owned: [PruneDecision.Item] = []
        var namespaces: [String: [PruneDecision.Item]] = [:]
        for kind in kinds where ["Namespace", "PersistentVolume"].contains(kind.groupKind) {
            for item in try await list(kind, in: "") where !Resource(item.json).owners.isEmpty {
                if item.id.isNamespace {
                    namespaces[item.id.name] = [item] + (try await ancestors(of: item))
                } else {
                    owned.append(item)
                }
            }
        }
        for namespace in isWide ? [""] : Set(ids.map(\.namespace)).sorted() {
            owned += try await list(.claim, in: namespace)
        }
        for var item in owned {
            // The claim of an ephemeral volume is meant to go with its pod.
            if Resource(item.json).controller?.kind?.kind != "Pod" {
                item.ancestors =
                    try await ancestors(of: item) + (namespaces[item.id.namespace] ?? [])
            }
            items.append(item)
        }
    }
}

extension ObjectClient {
    /// By group and kind.
    func preferredKinds() async throws -> [String: MemberKind] {
        Dictionary(try await servedKinds().map { ($0.groupKind, $0) }) { first, _ in first }
    }

    func items(
        _ kind: MemberKind, at target: String, where isWanted: (JSON) -> Bool = { _ in true }
    )
        async throws -> [PruneDecision.Item]
    {
        try await list(target: target, of: kind.type) { isWanted($0) ? $0 : .null }.objects.filter {
            !$0.isNull
        }
        .map { PruneDecision.Item(MemberID($0), groupResource: kind.groupResource, json: $0) }
    }
}
