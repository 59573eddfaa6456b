package import BackupPlan
internal import ClusterRecords
internal import Primitives
internal import ResourceModel
internal import StoreModel

/// A resource as the recorded cluster serves it.
package struct RecordedResource: Sendable, Equatable {
    /// As in `deployments.apps`.
    package var name: String
    package var apiVersion: String
    package var kind: String
    package var isNamespaced: Bool

    package init(name: String, apiVersion: String, kind: String, isNamespaced: Bool) {
        (self.name, self.apiVersion) = (name, apiVersion)
        (self.kind, self.isNamespaced) = (kind, isNamespaced)
    }

    func path(in namespace: String?) -> String {
        let place: ObjectName = ObjectName(kind: name, name: "")
        return (place.group.isEmpty ? "/api/" : "/apis/") + apiVersion
            + (isNamespaced ? namespace.map { "/namespaces/" + $0 } ?? "" : "") + "/"
            + place.resource
    }
}

/// How far a resource is recorded (docs/internals/formats/recording.md).
struct Position: Sendable, Equatable {
    static let prefix: String = RecordKey.recordingPositions

    var resource: RecordedResource
    /// Where its watch resumes; empty if it has to be listed.
    var resourceVersion: String
    /// The XOR of its objects' fingerprints; nil if some are unknown.
    var digest: UInt64?

    init(_ resource: RecordedResource, at resourceVersion: String) {
        (self.resource, self.resourceVersion) = (resource, resourceVersion)
    }

    init?(_ stored: KeyValue) {
        guard stored.key.starts(with: Self.prefix.utf8), let json = try? JSON(parsing: stored.value)
        else { return nil }
        resource = RecordedResource(
            name: String(decoding: stored.key.dropFirst(Self.prefix.utf8.count), as: UTF8.self),
            apiVersion: json["apiVersion"].stringValue ?? "", kind: json["kind"].stringValue ?? "",
            isNamespaced: json["isNamespaced"] == true)
        resourceVersion = json["resourceVersion"].stringValue ?? ""
        digest = json["digest"].stringValue.flatMap { UInt64($0, radix: 16) }
    }

    var json: JSON {
        var json: JSON = [
            "apiVersion": .string(resource.apiVersion), "kind": .string(resource.kind),
            "isNamespaced": .bool(resource.isNamespaced),
            "resourceVersion": .string(resourceVersion),
        ]
        json["digest"] = digest.map { .string(String($0, radix: 16)) }
        return json
    }
}

/// Which cluster a recording is of, and which of its objects it has.
package struct RecordingScope: Sendable, Equatable {
    static let key: String = RecordKey.recordingScope
    /// They change all the time, and say nothing that a restore could use.
    private static let neverRecorded: [String] = [
        "events", "events.events.k8s.io", "leases.coordination.k8s.io", "problems.keelson.dev",
    ]

    /// That of the namespace `kube-system`; empty if it may not be read.
    package var clusterUID: String = ""
    /// Empty for all.
    package var namespaces: [String] = []
    package var excludedNamespaces: [String] = []
    /// Each with or without its group; empty for all.
    package var resources: [String] = []
    package var excludedResources: [String] = []

    package init() {}

    /// Nil unless the objects are a recording.
    package init?(of objects: any SavedObjects) {
        guard
            let stored = objects.page(
                KeyRange(key: Bytes(Self.key.utf8)), limit: 1, keysOnly: false
            ).first,
            let json = try? JSON(parsing: stored.value)
        else { return nil }
        func list(_ name: String) -> [String] {
            (json[name].arrayValue ?? []).compactMap(\.stringValue)
        }
        clusterUID = json["clusterUID"].stringValue ?? ""
        (namespaces, excludedNamespaces) = (list("namespaces"), list("excludedNamespaces"))
        (resources, excludedResources) = (list("resources"), list("excludedResources"))
    }

    var json: JSON {
        func list(_ names: [String]) -> JSON { .array(names.map(JSON.string)) }
        return [
            "version": 1, "clusterUID": .string(clusterUID), "namespaces": list(namespaces),
            "excludedNamespaces": list(excludedNamespaces), "resources": list(resources),
            "excludedResources": list(excludedResources),
        ]
    }

    /// The resources that a recording had listed.
    package static func listedResources(in objects: any SavedObjects) -> Set<String> {
        Set(
            objects.page(.prefix(Position.prefix), limit: 1 << 20, keysOnly: false)
                .compactMap { Position($0)?.resource.name })
    }

    package func includes(resource: String) -> Bool {
        let name: ObjectName = ObjectName(kind: resource, name: "")
        return (resources.isEmpty || resources.contains(where: name.isOfKind))
            && !excludedResources.contains(where: name.isOfKind)
            && !Self.neverRecorded.contains(resource)
    }

    /// By its namespace. A Namespace counts as in itself.
    package func includes(_ object: ObjectName) -> Bool {
        let isNamespace: Bool = object.resource == "namespaces" && object.group.isEmpty
        guard let namespace = isNamespace ? object.name : object.namespace else { return true }
        return (namespaces.isEmpty || namespaces.contains(namespace))
            && !excludedNamespaces.contains(namespace)
    }

    package func includesClaims(in namespace: String) -> Bool {
        includes(resource: ObjectName.claims)
            && includes(ObjectName(kind: "namespaces", name: namespace))
    }

    /// - Throws: for a name that is most likely a typo. One with a group may be of a later CRD.
    func check(against served: [RecordedResource]) throws(BackupError) {
        for name in resources + excludedResources {
            guard !resources.contains(name) || !(Self.neverRecorded + ["leases"]).contains(name)
            else {
                throw BackupError(description: "\(name) are never recorded")
            }
            guard
                name.contains(".")
                    || served.contains(where: { ObjectName(kind: $0.name, name: "").isOfKind(name) }
                    )
            else {
                throw BackupError(
                    description:
                        "the cluster has no resource \(GoText.quoted(name)): expected a plural, "
                        + "such as secrets or deployments.apps")
            }
        }
    }
}
