internal import BackupPlan
internal import Objects
internal import ResourceModel

/// A release that was upgraded since the backup would have two deployed revisions. As
/// `helm rollback` does, a restore adds a revision with the old content and supersedes the others.
extension HelmRelease {
    typealias Rewrite = (record: JSON, note: String)

    /// The kind and namespace of a record, with the prefix of all records as its name.
    static func store(of record: ObjectName) -> ObjectName {
        ObjectName(kind: record.kind, namespace: record.namespace, name: prefix)
    }

    /// The name of a record without the number of its revision.
    static func release(_ record: ObjectName) -> ObjectName {
        var name: ObjectName = record
        while name.name.last?.isNumber == true { name.name.removeLast() }
        return name
    }

    private static func revision(_ record: ObjectName) -> Int {
        Int(Int32(record.name.dropFirst(release(record).name.count)) ?? 0)
    }

    private static func isDeployed(_ record: JSON?) -> Bool {
        Resource(record ?? .null).labels["status"] == "deployed"
    }

    /// The records that are written in place of the saved ones, or besides them.
    static func rollbacks(
        to saved: [ObjectName: JSON], from present: [ObjectName: JSON], time: String?
    )
        -> [ObjectName: Rewrite]
    {
        var result: [ObjectName: Rewrite] = [:]
        let others: [ObjectName: [ObjectName]] = Dictionary(
            grouping: present.keys.filter { saved[$0] == nil }, by: release)
        for (family, names) in Dictionary(grouping: saved.keys, by: release) {
            let isSecret: Bool = family.kind == "secrets"
            func content(_ record: JSON?) -> JSON? {
                decoded(record["data"]["release"], isSecret: isSecret)
            }
            guard
                let target = names.filter({ isDeployed(saved[$0]) }).max(by: {
                    revision($0) < revision($1)
                }),
                var wanted = content(saved[target]), var record = saved[target]
            else { continue }
            var outdated: [ObjectName: JSON?] = [:]
            for name in others[family] ?? [] where isDeployed(present[name]) {
                outdated[name] = present[name]
            }
            if let last = others[family]?.max(by: { revision($0) < revision($1) }),
                names.allSatisfy({ revision($0) < revision(last) })
            {
                outdated[target] = record
                let latest: JSON? = content(present[last])
                if isDeployed(present[last]),
                    ["chart", "config", "manifest"].allSatisfy({ latest[$0] == wanted[$0] })
                {
                    // An earlier run has added it.
                    outdated.removeValue(forKey: last)
                } else {
                    let number: Int = revision(last) + 1
                    var name: ObjectName = family
                    name.name += "\(number)"
                    wanted["version"] = .integer(Int64(number))
                    wanted["info"]["description"] = .string("Rollback to \(revision(target))")
                    record["data"]["release"] = encoded(wanted, isSecret: isSecret)
                    var rollback = Resource(record)
                    rollback.metadata.name = name.name
                    rollback.metadata.labels["version"] = "\(number)"
                    rollback.metadata.uid = derivedUID(name.key + (time ?? ""))
                    result[name] = (
                        rollback.json, "Helm's rollback to revision \(revision(target))"
                    )
                }
            }
            for case (let name, var old?) in outdated {
                old[as: Resource.self].metadata.labels["status"] = "superseded"
                if var release = content(old), release["info"]["status"] != "superseded" {
                    release["info"]["status"] = "superseded"
                    old["data"]["release"] = encoded(release, isSecret: isSecret)
                }
                // Compressed again, the same content would count as a change.
                if let there = present[name], content(there) == content(old), !isDeployed(there) {
                    old = there
                }
                result[name] = (old, "superseded")
            }
        }
        return result
    }
}
