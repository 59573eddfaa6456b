public import ResourceModel

/// A typed look at an object: nothing is kept but the object itself.
public protocol ObjectView: Sendable, Equatable {
    /// The object.
    var json: JSON { get }
    /// Looks at an object.
    init(_ json: JSON)
}

/// Any object.
public struct Resource: ObjectView, JSONView {
    /// The object.
    public var json: JSON

    /// Looks at an object.
    public init(_ json: JSON) {
        self.json = json
    }
}

extension ObjectView {
    /// Its metadata.
    public var metadata: JSON? { json["metadata"] }
    /// Its name.
    public var name: String { metadata["name"].stringValue ?? "" }
    /// Its namespace; empty if it lives in none.
    public var namespace: String { metadata["namespace"].stringValue ?? "" }
    /// What no other object ever has.
    public var uid: String { metadata["uid"].stringValue ?? "" }
    /// Its version as text.
    public var resourceVersion: String { metadata["resourceVersion"].stringValue ?? "" }
    /// Its labels.
    public var labels: JSON? { metadata["labels"] }
    /// Its place within its kind.
    public var key: ObjectKey { ObjectKey(namespace, name) }
    /// How often its spec was changed.
    public var generation: Int64 { metadata["generation"].integerValue ?? 0 }
    /// Whether it is on its way out.
    public var isTerminating: Bool {
        metadata["deletionTimestamp"].map { !$0.isNull } ?? false
    }
    /// When it was made.
    public var creation: WallTime {
        WallTime(metadata["creationTimestamp"]) ?? WallTime(seconds: 0)
    }
    /// What keeps it from going.
    public var finalizers: [String] {
        (metadata["finalizers"].arrayValue ?? []).compactMap(\.stringValue)
    }

    /// Its kind.
    public var kind: GroupVersionKind {
        let version = json["apiVersion"].stringValue.flatMap(GroupVersion.init(apiVersion:))
        return GroupVersionKind(
            group: version?.group ?? "", version: version?.version ?? "",
            kind: json["kind"].stringValue ?? "")
    }

    /// Its place.
    public var reference: ObjectReference { ObjectReference(kind, namespace, name) }

    /// An annotation.
    public func annotation(_ name: String) -> String? {
        metadata["annotations"][name].stringValue
    }

    /// A whole number at a path; nil if there is none.
    package func integer(_ path: String) -> Int? {
        json.value(at: path).integerValue.map { Int(clamping: $0) }
    }
}
