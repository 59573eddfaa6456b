public import ResourceModel

/// Typed access to a JSON value. A view stores only the value, so it keeps the fields that it does
/// not know. A field that is null or has the wrong type reads as absent.
public protocol JSONView: Sendable {
    var json: JSON { get set }
    init(_ json: JSON)
}

/// A view of one of the built-in kinds, such as `AppsV1.Deployment`.
public protocol BuiltInKind: ObjectView {
    static var groupVersionKind: GroupVersionKind { get }
}

extension JSONView {
    /// Builds a value from an empty one: `CoreV1.EnvVar.with { $0.name = "MODE" }`.
    public static func with(_ setFields: (inout Self) -> Void) -> Self {
        var view = Self(.emptyObject)
        setFields(&view)
        return view
    }
}

extension JSONView where Self: BuiltInKind {
    /// Builds an object that already has its `apiVersion` and `kind`.
    public static func with(_ setFields: (inout Self) -> Void) -> Self {
        var view = Self([
            "apiVersion": .string(groupVersionKind.groupVersion.description),
            "kind": .string(groupVersionKind.kind),
        ])
        setFields(&view)
        return view
    }
}

extension JSON {
    /// Changes a value through a view: `object[as: Pod.self].spec.nodeName = name`.
    package subscript<View: JSONView>(as type: View.Type) -> View {
        get { View(self) }
        set { self = newValue.json }
    }
}

extension GroupVersionKind {
    /// Takes the two fields as a manifest has them: `GroupVersionKind("apps/v1", "Deployment")`.
    public init(_ apiVersion: String, _ kind: String) {
        let parsed = GroupVersion(apiVersion: apiVersion)
        self.init(group: parsed?.group ?? "", version: parsed?.version ?? apiVersion, kind: kind)
    }
}
