package import Messages
internal import Objects
package import Primitives
package import ResourceModel
internal import StoreModel

/// Narrows a restore, renames its storage classes, and says what a copy may have.
package struct RestoreFilter: Sendable, Equatable {
    private var selectorText: String = ""
    private var selector: LabelSelector = LabelSelector()
    /// Each with or without its group; empty for all.
    package var resources: [String] = []
    package var excludedResources: [String] = []
    /// The new names by the old ones.
    package var storageClasses: [String: String] = [:]
    /// For a copy: the new hosts by the old ones.
    package var hosts: [String: String] = [:]
    /// Whether the CronJobs of a copy run.
    package var resumesCronJobs: Bool = false
    /// For an undo: exactly these objects.
    package var names: Set<ObjectName>?

    package init() {}

    package init(selector text: String) throws(BackupError) {
        do {
            (selectorText, selector) = (text, try LabelSelector(parsing: text))
        } catch {
            throw BackupError(description: "invalid selector \(GoText.quoted(text)): \(error)")
        }
    }

    package init(_ filter: KeelsonV1.RestoreFilter) throws(BackupError) {
        try self.init(selector: filter.selector)
        resources = filter.resources
        excludedResources = filter.excludedResources
        for (old, new) in filter.storageClasses.entries { storageClasses[old] = new }
        for (old, new) in filter.hosts.entries { hosts[old] = new }
        resumesCronJobs = filter.resumesCronJobs
        names = filter.keys.map { Set([ObjectName](keys: $0)) }
    }

    package var message: KeelsonV1.RestoreFilter {
        var filter = KeelsonV1.RestoreFilter(
            selector: selectorText, resources: resources, excludedResources: excludedResources,
            storageClasses: [:], keys: names.map { Array($0).keys })
        for (old, new) in storageClasses { filter.storageClasses[old] = new }
        for (old, new) in hosts { filter.hosts[old] = new }
        filter.resumesCronJobs = resumesCronJobs
        return filter
    }

    var hasSelector: Bool { !selectorText.isEmpty }

    package var narrows: Bool {
        hasSelector || names != nil || !resources.isEmpty || !excludedResources.isEmpty
    }

    package func excludes(_ name: ObjectName) -> Bool {
        excludedResources.contains(where: name.isOfKind)
    }

    package func includes(_ name: ObjectName) -> Bool {
        (resources.isEmpty || resources.contains(where: name.isOfKind)) && !excludes(name)
    }

    package func matches(_ value: Bytes) -> Bool {
        // What cannot be decoded has no known labels.
        !hasSelector
            || (try? JSON(parsing: value)).map { selector.matches(Resource($0).labels) } == true
    }

    /// The objects with their storage classes renamed. A PersistentVolume stays what it is.
    package func mapped(_ source: ObjectList) -> ObjectList {
        guard !storageClasses.isEmpty else { return source }
        var entries: [KeyValue] = []
        source.forEachObject(in: nil, includesClusterScoped: true) { name, entry in
            guard name.namespace != nil, let saved = try? JSON(parsing: entry.value) else {
                return entries.append(entry)
            }
            var object: JSON = saved
            for part in ["metadata", "spec"] { object[part] = saved[part].map(renamed) }
            guard object != saved else { return entries.append(entry) }
            for group in ["volume.kubernetes.io", "volume.beta.kubernetes.io"] {
                object["metadata"]["annotations"]?[group + "/storage-provisioner"] = nil
            }
            entries.append(KeyValue(name, object.encoded))
        }
        return ObjectList(entries)
    }

    private func renamed(_ value: JSON) -> JSON {
        if let items = value.arrayValue { return .array(items.map(renamed)) }
        var result: JSON = value
        for member in value.objectValue?.members ?? [] {
            let new: String? =
                ["storageClassName", "volume.beta.kubernetes.io/storage-class"].contains(
                    member.name)
                ? member.value.stringValue.flatMap { storageClasses[$0] } : nil
            result[member.name] = new.map(JSON.string) ?? renamed(member.value)
        }
        return result
    }
}

extension [ObjectName] {
    package init(keys: JSON?) {
        self = (keys.arrayValue ?? []).compactMap {
            ObjectName(key: Bytes(($0.stringValue ?? "").utf8))
        }
    }

    package var keys: JSON { .array(map { .string($0.key) }) }
}
