internal import Objects
public import ResourceModel

/// Another version of a custom resource, with the ways to and from the storage version.
public struct Conversion<Stored: CustomResource>: Sendable {
    let apiVersion: String
    let served: @Sendable () throws -> JSON
    fileprivate let toStored: @Sendable (JSON) throws -> JSON
    fileprivate let fromStored: @Sendable (JSON) throws -> JSON

    /// Each closure gives the spec and status of an object in the other version. Metadata is kept.
    public init<Other: CustomResource>(
        _ other: Other.Type,
        toStored: @escaping @Sendable (Object<Other>) throws -> (Stored.Spec, Stored.Status),
        fromStored: @escaping @Sendable (Object<Stored>) throws -> (Other.Spec, Other.Status)
    ) {
        apiVersion = "\(Stored.group)/\(Other.version)"
        served = { try Other.served(isStorage: false) }
        self.toStored = { try Self.converted($0, by: toStored, to: Stored.version) }
        self.fromStored = { try Self.converted($0, by: fromStored, to: Other.version) }
    }

    private static func converted<From, Spec: Encodable, Status: Encodable>(
        _ object: JSON, by convert: (Object<From>) throws -> (Spec, Status), to version: String
    ) throws -> JSON {
        let (spec, status): (Spec, Status) = try convert(try Object(Resource(object)))
        var result: JSON = object
        result["apiVersion"] = .string("\(Stored.group)/\(version)")
        result["spec"] = try JSON(encoding: spec)
        if object["status"] != nil { result["status"] = try JSON(encoding: status) }
        return result
    }
}

extension CustomResource {
    /// An object of any served version in another.
    public static func converted(_ object: JSON, to apiVersion: String) throws -> JSON {
        func way(_ name: String) throws -> Conversion<Self>? {
            guard name != groupVersionKind.groupVersion.description else { return nil }
            guard let found = otherVersions.first(where: { $0.apiVersion == name }) else {
                throw OperatorError("\(kind) has no version \(name)")
            }
            return found
        }
        guard let given = object["apiVersion"].stringValue, given != apiVersion else {
            return object
        }
        let stored: JSON = try way(given)?.toStored(object) ?? object
        return try way(apiVersion)?.fromStored(stored) ?? stored
    }
}
