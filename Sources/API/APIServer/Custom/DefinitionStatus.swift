internal import Objects
internal import ResourceModel

/// What the server says in the status of a CustomResourceDefinition. Pure.
enum DefinitionStatus {
    /// A definition that is to be deleted gets this finalizer until its objects are gone. They are
    /// served as long: who holds one with a finalizer must be able to let go of it.
    static let cleanupFinalizer = "customresourcecleanup.apiextensions.k8s.io"

    static let approvalAnnotation = "api-approved.kubernetes.io"

    /// The definition as it is to be stored: names accepted unless they are taken, conditions set,
    /// versions recorded.
    /// - Parameter others: the accepted names of the other definitions of its group.
    static func accepted(_ given: JSON, beside others: [JSON], nowSeconds: Int64) -> JSON {
        var definition = given
        let spec = given["spec"]
        let storage = (spec["versions"].arrayValue ?? []).first { $0["storage"] == .bool(true) }
        var stored = given["status"]["storedVersions"].arrayValue ?? []
        if let name = storage?["name"], !stored.contains(name) { stored.append(name) }
        let (names, conflict) = acceptedNames(given, beside: others)
        var conditions = Conditions(of: given)
        let now = WallTime(seconds: nowSeconds)
        if let conflict {
            conditions.set("NamesAccepted", "False", conflict.reason, conflict.message, at: now)
        } else {
            conditions.set("NamesAccepted", "True", "NoConflicts", "no conflicts found", at: now)
        }
        if conflict == nil, !conditions.isTrue("Established"), hasInvalidBundle(spec) {
            let message = "the conversion webhook's caBundle holds no certificate"
            conditions.set("Established", "False", "InvalidCABundle", message, at: now)
        } else if conflict == nil || conditions.isTrue("Established") {
            let message = "the initial names have been accepted"
            conditions.set("Established", "True", "InitialNamesAccepted", message, at: now)
        } else {
            conditions.set("Established", "False", "NotAccepted", "not all names are accepted", at: now)
        }
        if isProtected(spec["group"]), let note = given["metadata"]["annotations"][approvalAnnotation].stringValue {
            let isApproved = !note.hasPrefix("unapproved")
            conditions.set(
                "KubernetesAPIApprovalPolicyConformant", isApproved ? "True" : "False",
                isApproved ? "ApprovedAnnotation" : "UnapprovedAnnotation",
                isApproved ? "approved in \(note)" : "not approved: \(GoText.quoted(note))", at: now)
        }
        definition["status"] = [
            "acceptedNames": names, "storedVersions": .array(stored), "conditions": conditions.json,
        ]
        return definition
    }

    /// Manifests have a placeholder there until a CA is injected.
    private static func hasInvalidBundle(_ spec: JSON?) -> Bool {
        let text: String = spec["conversion"]["webhook"]["clientConfig"]["caBundle"].stringValue ?? ""
        return !text.isEmpty
            && Base64.decode(text)?.firstRange(of: "-----BEGIN CERTIFICATE-----".utf8) == nil
    }

    /// Whether a group belongs to the Kubernetes project.
    static func isProtected(_ group: JSON?) -> Bool {
        [".k8s.io", ".kubernetes.io"].contains { ".\(group.stringValue ?? "")".hasSuffix($0) }
    }

    /// A name that is taken stays as it was accepted before.
    private static func acceptedNames(
        _ definition: JSON, beside others: [JSON]
    ) -> (names: JSON, conflict: (reason: String, message: String)?) {
        func texts(_ names: JSON?, _ fields: [String]) -> [String] {
            fields.flatMap { names[$0].arrayValue ?? [names[$0] ?? .null] }.compactMap(\.stringValue)
        }
        let before = definition["status"]["acceptedNames"]
        var names = definition["spec"]["names"] ?? .emptyObject
        var conflict: (reason: String, message: String)?
        for fields in [["plural", "singular", "shortNames"], ["kind", "listKind"]] {
            let taken = Set(others.flatMap { texts($0, fields) })
            for field in fields {
                let wanted = Set(texts(names, [field])).subtracting(texts(before, [field]))
                guard let name = wanted.intersection(taken).min() else { continue }
                names[field] = before[field] ?? (["plural", "kind"].contains(field) ? "" : nil)
                conflict = (
                    field.prefix(1).uppercased() + field.dropFirst() + "Conflict",
                    "\(GoText.quoted(name)) is already in use"
                )
            }
        }
        return (names, conflict)
    }

    /// A definition that is to be deleted, with the condition by which Kubernetes says that none of
    /// its objects is left.
    static func emptied(_ definition: JSON, nowSeconds: Int64) -> JSON {
        var conditions = Conditions(of: definition)
        conditions.set(
            "Terminating", "False", "InstanceDeletionCompleted", "removed all instances",
            at: WallTime(seconds: nowSeconds))
        var definition = definition
        definition["status", default: .emptyObject]["conditions"] = conditions.json
        return definition
    }
}
