internal import Objects
package import ResourceModel

/// What a write changed, and which field manager made it. It holds no values.
package struct ChangeSummary: Equatable, Sendable {
    private static let fieldsMax: Int = 20
    private static let depthMax: Int = 6
    /// How the field managers of Keelson's and Kubernetes' own components begin.
    private static let controllers: [String] = [
        "keelson-controllers", "keelson-gateway", "kube-", "kubelet", "lock-recorder",
        "model-uploads", "volume-backup",
    ]
    private static let ignored: Set<String> = [
        "metadata.managedFields", "metadata.generation",
        "metadata.annotations.kubectl.kubernetes.io/last-applied-configuration",
    ]

    /// Nil if the write left no trace in `managedFields`, as one that only removes fields.
    package private(set) var manager: String?
    /// As in `spec.replicas`; empty without the previous state.
    package private(set) var fields: [String] = []

    /// - Parameter previous: nil for a new object, or if it is not known.
    package init(from previous: JSON?, to object: JSON) {
        let entries: [MetaV1.ManagedFieldsEntry] = Resource(object).metadata.managedFields
        guard let previous else {
            if Set(entries.map(\.manager)).count == 1 { manager = entries[0][optional: \.manager] }
            return
        }
        compare(previous, object, [])
        // A write takes ownership of each value that it changes. Times do not tell: an entry keeps
        // its time while its set of fields stays the same.
        let owner: MetaV1.ManagedFieldsEntry? = entries.last {
            Self.ownsChange($0.fieldsV1, previous, object)
        }
        let before: [MetaV1.ManagedFieldsEntry] = Resource(previous).metadata.managedFields
        // A new manager that applies the present values changes none.
        let newcomer: MetaV1.ManagedFieldsEntry? = entries.last { entry in
            !before.contains { $0.manager == entry.manager }
        }
        manager = (owner ?? newcomer)?[optional: \.manager]
    }

    /// Whether a controller made the write. A recording has no users, so the manager decides there.
    /// - Parameter isOwned: whether the object has a controlling owner.
    package func isByController(user: String?, isOwned: Bool) -> Bool {
        if !fields.isEmpty, fields.allSatisfy({ $0 == "status" || $0.hasPrefix("status.") }) {
            return true
        }
        if let user {
            return user.hasPrefix("system:serviceaccount:kube-system:")
                && user.hasSuffix("-controller")
        }
        guard let manager else { return isOwned }
        // Argo CD and Flux apply what people have written.
        if ["argocd-", "kustomize-", "helm-"].contains(where: manager.hasPrefix) { return false }
        return Self.controllers.contains(where: manager.hasPrefix)
            || ["-controller", "-scheduler", "-collector", "-publisher"].contains(
                where: manager.hasSuffix)
    }

    /// Whether a FieldsV1 set has a value that is new or different.
    private static func ownsChange(_ set: JSON?, _ old: JSON?, _ new: JSON?) -> Bool {
        guard new != nil, old != new, let members = set.objectValue?.members else { return false }
        guard !members.isEmpty else { return true }
        return members.contains { member in
            guard member.name != "." else { return old == nil }
            return ownsChange(member.value, part(member.name, of: old), part(member.name, of: new))
        }
    }

    /// - Parameter element: `f:NAME`, `k:KEYS` or `v:VALUE`.
    private static func part(_ element: String, of value: JSON?) -> JSON? {
        let rest: String = String(decoding: element.utf8.dropFirst(2), as: UTF8.self)
        if element.utf8.first == UInt8(ascii: "f") { return value[rest] }
        // What is no element names nothing.
        guard let wanted = try? JSON(parsing: rest) else { return nil }
        return value.arrayValue?.first { item in
            wanted.objectValue?.members.allSatisfy { item[$0.name] == $0.value } ?? (item == wanted)
        }
    }

    private mutating func compare(_ old: JSON?, _ new: JSON?, _ path: [String]) {
        let text: String = path.joined(separator: ".")
        guard old != new, fields.count < Self.fieldsMax, !Self.ignored.contains(text) else {
            return
        }
        guard path.count < Self.depthMax, let before = old.objectValue, let after = new.objectValue
        else { return fields.append(text) }
        for member in before.members {
            compare(member.value, after[member.name], path + [member.name])
        }
        for member in after.members where before[member.name] == nil {
            compare(nil, member.value, path + [member.name])
        }
    }
}
