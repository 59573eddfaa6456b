internal import Objects
internal import ResourceModel

/// What a terminating namespace waits for, and the conditions with which Kubernetes says so.
struct DeletionConditions {
    /// Why a resource could not be emptied.
    var failure: String?
    /// The aggregated APIs that cannot be asked for their objects.
    var unavailable: [String] = []
    /// Objects by `RESOURCE.GROUP`.
    private var objectCounts: [String: Int] = [:]
    private var finalizerCounts: [String: Int] = [:]

    var isEmpty: Bool { objectCounts.isEmpty && failure == nil && unavailable.isEmpty }

    mutating func add(_ objects: [VersionedObject], of kind: KindDefinition) {
        for object in objects {
            let finalizers: JSON? = StoredObject(object.bytes)?.value(at: "metadata.finalizers")
            add(
                oneOf: "\(kind.resource).\(kind.group)",
                finalizers: (finalizers.arrayValue ?? []).compactMap(\.stringValue))
        }
    }

    mutating func add(oneOf resource: String, finalizers: [String]) {
        objectCounts[resource, default: 0] += 1
        for name in finalizers { finalizerCounts[name, default: 0] += 1 }
    }

    /// The namespace with its conditions; equal to the given one if they are up to date.
    func reported(in namespace: JSON, nowSeconds: Int64) -> JSON {
        var conditions: Conditions = Conditions(of: namespace)
        func set(_ type: String, _ isTrue: Bool, _ reason: String, _ message: String) {
            conditions.set(
                type, isTrue ? "True" : "False", reason, message, at: WallTime(seconds: nowSeconds))
        }
        if unavailable.isEmpty {
            set(
                "NamespaceDeletionDiscoveryFailure", false, "ResourcesDiscovered",
                "All resources successfully discovered")
        } else {
            set(
                "NamespaceDeletionDiscoveryFailure", true, "DiscoveryFailed",
                "Discovery failed for some groups, \(unavailable.count) failing: "
                    + unavailable.sorted().joined(separator: ", ")
                    + ". Repair their servers, or delete their APIServices")
        }
        set(
            "NamespaceDeletionGroupVersionParsingFailure", false, "ParsedGroupVersions",
            "All legacy kube types successfully parsed")
        if let failure {
            set(
                "NamespaceDeletionContentFailure", true, "ContentDeletionFailed",
                "Failed to delete all resource types, 1 remaining: \(failure)")
        } else {
            set(
                "NamespaceDeletionContentFailure", false, "ContentDeleted",
                "All content successfully deleted, may be waiting on finalization")
        }
        let removed: String = "All content successfully removed"
        if objectCounts.isEmpty {
            set("NamespaceContentRemaining", false, "ContentRemoved", removed)
        } else {
            set(
                "NamespaceContentRemaining", true, "SomeResourcesRemain",
                "Some resources are remaining: " + Self.list(objectCounts, "has"))
        }
        if finalizerCounts.isEmpty {
            set(
                "NamespaceFinalizersRemaining", false, "ContentHasNoFinalizers",
                "All content-preserving finalizers finished")
        } else {
            set(
                "NamespaceFinalizersRemaining", true, "SomeFinalizersRemain",
                "Some content in the namespace has finalizers remaining: "
                    + Self.list(finalizerCounts, "in"))
        }
        var result = CoreV1.Namespace(namespace)
        result.status.conditions = conditions.views()
        return result.json
    }

    private static func list(_ counts: [String: Int], _ word: String) -> String {
        counts.map { "\($0.key) \(word) \($0.value) resource instances" }.sorted()
            .joined(separator: ", ")
    }
}
