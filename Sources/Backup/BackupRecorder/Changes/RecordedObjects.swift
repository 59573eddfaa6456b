package import BackupPlan
package import ObjectHistory
internal import Objects
package import Primitives
internal import ResourceModel
package import StoreModel

extension HistoryArchive {
    /// What a restore needs of a recording: the objects of a namespace or of all, the cluster-scoped ones, and the recorder's own records.
    /// - Parameters:
    ///   - namespaceUID: that of the namespace now. The objects of an earlier one take permission in all namespaces.
    ///   - mayRead: asked of an object, or with an empty name of all of its kind in its namespace.
    package func recordedObjects(
        in namespace: String?, namespaceUID: String?, at revision: Revision,
        mayRead: (ObjectName) async throws -> Bool
    ) async throws -> [KeyValue] {
        let own = ObjectName(kind: "namespaces", name: namespace ?? "")
        let selection = KeySelection(ranges: [.everything]) { key, _ in
            namespace == nil || ObjectName(key: key)?.namespace ?? namespace == namespace
        }
        let all: [KeyValue] = try await keyValues(selection, at: revision)
        let saved: KeyValue? = all.first { $0.key.elementsEqual(own.key.utf8) }
        let place: String? =
            try saved.map { Resource(try JSON(parsing: $0.value)).uid } ?? "" == namespaceUID
            ? namespace : nil
        var (found, verdicts): ([KeyValue], [ObjectName: Bool]) = ([], [:])
        for var entry in all {
            if let name = ObjectName(key: entry.key) {
                let question = ObjectName(
                    kind: name.kind, namespace: name.namespace != nil || name == own ? place : nil,
                    name: name == own ? name.name : "")
                if verdicts[question] == nil { verdicts[question] = try await mayRead(question) }
                guard verdicts[question] == true else { continue }
            } else if entry.key.elementsEqual(RecordingScope.key.utf8),
                try await !mayRead(ObjectName(kind: "namespaces", name: "")),
                var scope = RecordingScope(of: ObjectList([entry]))
            {
                let isRecorded: Bool = scope.includes(own)
                (scope.namespaces, scope.excludedNamespaces) = (
                    [own.name], isRecorded ? [] : [own.name]
                )
                entry.value = scope.json.encoded
            }
            found.append(entry)
        }
        return found
    }
}
