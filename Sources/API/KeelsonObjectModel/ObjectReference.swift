public import ResourceModel

/// Where an object is: its kind, namespace and name.
public struct ObjectReference: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The kind.
    public var kind: GroupVersionKind
    /// The namespace; empty if it lives in none.
    public var namespace: String
    /// The name.
    public var name: String

    /// Names an object.
    public init(_ kind: GroupVersionKind, _ namespace: String, _ name: String) {
        self.kind = kind
        self.namespace = namespace
        self.name = name
    }

    /// The place within the kind.
    public var key: ObjectKey { ObjectKey(namespace, name) }

    /// As in `Pod default/web-1`; for the clusters' own objects `Node n1`.
    public var description: String { "\(kind.kind) \(key)" }

    public static func == (left: Self, right: Self) -> Bool {
        left.key == right.key && left.kind == right.kind
    }

    /// Orders by kind, namespace and name.
    public static func < (left: Self, right: Self) -> Bool {
        (left.kind.kind, left.kind.group, left.key) < (right.kind.kind, right.kind.group, right.key)
    }
}

/// Where an object is among those of its kind.
public struct ObjectKey: Hashable, Comparable, Sendable, CustomStringConvertible {
    /// The namespace; empty if it lives in none.
    public var namespace: String
    /// The name.
    public var name: String

    /// Names an object.
    public init(_ namespace: String, _ name: String) {
        self.namespace = namespace
        self.name = name
    }

    /// `NAMESPACE/NAME`, or the name alone.
    public var description: String { namespace.isEmpty ? name : "\(namespace)/\(name)" }

    /// By bytes: the names of RBAC objects may be any text.
    public static func == (left: Self, right: Self) -> Bool {
        left.name.hasSameBytes(as: right.name) && left.namespace == right.namespace
    }

    /// Orders by namespace and name.
    public static func < (left: Self, right: Self) -> Bool {
        (left.namespace, left.name.exact) < (right.namespace, right.name.exact)
    }
}
