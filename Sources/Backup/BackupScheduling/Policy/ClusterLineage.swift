internal import ClusterRecords
internal import Objects
package import ResourceModel
package import StoreModel

extension KeyValueClient {
    /// The UID of kube-system, which a cluster keeps through every restore. Nil until the namespace exists.
    package func clusterUID() async throws -> String? {
        try await document("/registry/core/namespaces/kube-system").value.map { Resource($0).uid }
    }
}

/// Tells a restored cluster from those that it descends from, which may still run
/// (docs/internals/formats/volume-backups.md).
package struct ClusterLineage: Sendable, Equatable {
    package struct Ancestor: Sendable, Equatable {
        package var id: String
        /// Where its volume backups are read.
        package var location: String
        /// A Secret with the S3 settings of the location, if the policy's are others.
        package var secretName: String?
        /// When it was copied, since 1970. Its later backups are of another history.
        package var untilSeconds: Int64
        /// The ID in the names of its snapshots; nil if that is not known.
        package var cluster: String?
    }

    package static let key: String = RecordKey.lineage
    /// Older ones are forgotten.
    private static let ancestorsMax: Int = 16

    /// The store's cluster ID when the record was written. Every restore changes that ID.
    package private(set) var storeID: String?
    /// Empty for a cluster that was never restored.
    package private(set) var id: String
    /// The parent first.
    package private(set) var ancestors: [Ancestor]
    /// It only reads backups, and is cut off from the original.
    package var isRehearsal: Bool

    package init(_ json: JSON?) {
        isRehearsal = json["isRehearsal"] == true
        storeID = json["storeID"].stringValue
        id = json["id"].stringValue ?? ""
        ancestors = (json["ancestors"].arrayValue ?? []).map {
            Ancestor(
                id: $0["id"].stringValue ?? "", location: $0["location"].stringValue ?? "",
                secretName: $0["secretName"].stringValue,
                untilSeconds: $0["untilSeconds"].integerValue ?? 0,
                cluster: $0["cluster"].stringValue)
        }
    }

    package var json: JSON {
        let entries: [JSON] = ancestors.map {
            var entry: JSON = [
                "id": .string($0.id), "location": .string($0.location),
                "untilSeconds": .integer($0.untilSeconds),
            ]
            entry["secretName"] = $0.secretName.map(JSON.string)
            entry["cluster"] = $0.cluster.map(JSON.string)
            return entry
        }
        return [
            "storeID": .string(storeID ?? ""), "id": .string(id), "ancestors": .array(entries),
            "isRehearsal": .bool(isRehearsal),
        ]
    }

    /// Where a cluster keeps its volume backups, below its location.
    package static func volumeDirectory(of id: String) -> String {
        id.isEmpty ? "volumes" : "volumes/restored/" + id
    }

    /// Makes this the lineage of a cluster that was restored from it.
    /// - Parameter location: of the restored policy; nil if there is none.
    package mutating func fork(
        as id: String, storeID: String, location: String?, cluster: String? = nil, nowSeconds: Int64
    ) {
        if let location {
            let parent: Ancestor = Ancestor(
                id: self.id, location: location, untilSeconds: nowSeconds, cluster: cluster)
            ancestors = Array(([parent] + ancestors).prefix(Self.ancestorsMax))
        }
        (self.id, self.storeID) = (id, storeID)
    }

    /// The ancestors that share the parent's location, which a copy of that location has too.
    package var nearest: [Ancestor] { ancestors.filter { $0.location == ancestors[0].location } }

    /// Reads those from the location that the cluster was restored from.
    package mutating func relocateNearest(to location: String, secretName: String?) {
        let former: String? = ancestors.first?.location
        for index in ancestors.indices where ancestors[index].location == former {
            (ancestors[index].location, ancestors[index].secretName) = (location, secretName)
        }
    }

    /// Writes the first record, so that a restore of any later backup is noticed.
    package static func begin(storeID: String, in store: any KeyValueClient) async throws {
        var document: StoredDocument = try await store.document(key, isLocal: true)
        guard document.value == nil else { return }
        var lineage: ClusterLineage = ClusterLineage(nil)
        lineage.storeID = storeID
        document.value = lineage.json
        // Otherwise another server has written it.
        _ = try await store.save([document])
    }
}
