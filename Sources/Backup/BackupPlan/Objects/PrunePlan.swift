internal import Objects
internal import Primitives
package import ResourceModel

/// Which deletions are safe. Deleting an object also deletes what it owns or contains, so it is spared
/// if any of that has to stay.
package struct PrunePlan {
    /// Objects that must not be deleted, each with the reason.
    package var protected: [ObjectName: String] = [:]
    /// Objects of the backup, which have their earlier owners again before anything is deleted.
    package var restored: Set<ObjectName> = []
    /// Whether a namespace or a CRD takes along objects that were not asked for.
    package var includesContents: Bool = false

    private let live: [ObjectName: JSON]
    /// By the owner's UID.
    private var dependents: [String: [ObjectName]] = [:]
    private var contents: [ObjectName: [ObjectName]] = [:]

    package init(live: [ObjectName: JSON]) {
        self.live = live
        for (name, object) in live {
            for owner in Resource(object).owners { dependents[owner.uid, default: []].append(name) }
            contents[ObjectName(kind: ObjectName.definitions, name: name.kind), default: []].append(
                name)
            guard let namespace = name.namespace else { continue }
            contents[ObjectName(kind: "namespaces", name: namespace), default: []].append(name)
        }
    }

    /// Whether a controller would create it again.
    package static func isDerived(_ object: JSON, _ name: ObjectName) -> Bool {
        name.isNamespaceDefault || RestoreSelection.isSkipped(value: object.encoded, name)
    }

    /// - Returns: a record for each candidate that exists, and every object that goes.
    package func decide(_ candidates: [ObjectName]) -> (
        records: [RestoreRecord], deleted: [ObjectName: JSON]
    ) {
        let asked: Set<ObjectName> = cascade(from: candidates, entersContainers: false)
        var (records, deleted): ([RestoreRecord], [ObjectName: JSON]) = ([], [:])
        for name in candidates {
            guard let object = live[name], !Resource(object).isTerminating else { continue }
            let going: Set<ObjectName> = cascade(from: [name], entersContainers: true)
            let obstacles: [String] = going.compactMap { other in
                if let reason = protected[other] { return "\(other) would go with it: \(reason)" }
                guard !includesContents, !asked.contains(other), let object = live[other],
                    !Self.isDerived(object, other)
                else { return nil }
                return "\(other) would go with it"
            }
            var record: RestoreRecord = RestoreRecord(name, .delete)
            record.isSaved = false
            if let reason = protected[name] ?? obstacles.min() {
                (record.action, record.note) = (.skip, "not deleted: " + reason)
            } else {
                for other in going { deleted[other] = live[other] }
            }
            records.append(record)
        }
        return (records, deleted)
    }

    private func cascade(from roots: [ObjectName], entersContainers: Bool) -> Set<ObjectName> {
        var (found, open): (Set<ObjectName>, [ObjectName]) = ([], roots)
        while let name = open.popLast() {
            guard let object = live[name], found.insert(name).inserted else { continue }
            open += (dependents[Resource(object).uid] ?? []).filter { !restored.contains($0) }
            if entersContainers { open += contents[name] ?? [] }
        }
        return found
    }
}
