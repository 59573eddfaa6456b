internal import Objects
public import ResourceModel

/// A kind of object, with Swift types for the fields that a controller uses. Conform to this for a
/// kind that the cluster already serves, and to `CustomResource` for one that you define.
public protocol ResourceType: Sendable {
    associatedtype Spec: Codable & Sendable
    associatedtype Status: ResourceStatus = NoStatus

    static var group: String { get }
    static var version: String { get }
    /// Default: the name of the type.
    static var kind: String { get }
    /// Default: true.
    static var isNamespaced: Bool { get }
}

extension ResourceType {
    public static var kind: String { String(describing: Self.self) }
    public static var isNamespaced: Bool { true }

    public static var groupVersionKind: GroupVersionKind {
        GroupVersionKind(group: group, version: version, kind: kind)
    }
}

/// A status. Top-level fields that an object lacks take their values from `init()`.
public protocol ResourceStatus: Codable, Sendable {
    init()
}

public struct NoStatus: ResourceStatus {
    public init() {}
}

/// A mistake in a controller or its types, or an object that does not decode.
public struct OperatorError: Error, Equatable, CustomStringConvertible {
    public var description: String

    public init(_ description: String) {
        self.description = description
    }
}
