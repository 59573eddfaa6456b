public import Planning
public import ResourceModel

/// An object with its spec and status decoded. Its metadata is read as members: `object.name`,
/// `object.generation`, `object.labels`.
@dynamicMemberLookup
public struct Object<Kind: ResourceType>: Sendable {
    /// The whole object as it was read.
    public let resource: Resource
    public var spec: Kind.Spec
    public var status: Kind.Status
    /// When the reconcile began: the clock of a pure plan.
    public let now: WallTime

    private let originalSpec: Kind.Spec
    private let originalStatus: Kind.Status

    /// - Throws: `OperatorError` naming the field that does not decode.
    public init(_ resource: Resource, now: WallTime = WallTime(seconds: 0)) throws {
        var status: JSON = try JSON(encoding: Kind.Status())
        for field in resource.json["status"].objectValue?.members ?? [] where !field.value.isNull {
            status[field.name] = field.value
        }
        originalSpec = try (resource.json["spec"] ?? .emptyObject)
            .decoded(as: Kind.Spec.self, name: "spec")
        originalStatus = try status.decoded(as: Kind.Status.self, name: "status")
        self.resource = resource
        self.spec = originalSpec
        self.status = originalStatus
        self.now = now
    }

    public subscript<Value>(dynamicMember member: KeyPath<Resource, Value>) -> Value {
        resource[keyPath: member]
    }

    /// The whole object with the changes to `spec` and `status`. Fields that the types do not know
    /// are kept.
    public func encoded() throws -> JSON {
        var json: JSON = resource.json
        let (before, after): (JSON, JSON) =
            (try JSON(encoding: originalSpec), try JSON(encoding: spec))
        if before != after { json["spec"] = Self.rebased(after, from: before, onto: json["spec"]) }
        let status: JSON = Self.rebased(
            try JSON(encoding: status), from: try JSON(encoding: originalStatus),
            onto: json["status"])
        if status != json["status"] ?? .emptyObject { json["status"] = status }
        return json
    }

    /// Carries the change from `before` to `after` over to the stored value, which has more fields.
    private static func rebased(_ after: JSON, from before: JSON?, onto stored: JSON?) -> JSON {
        switch (after, before, stored) {
        case (.object(let new), .object(let old)?, .object(var result)?):
            result.removeAll { old.contains($0.name) && !new.contains($0.name) }
            for field in new.members {
                let kept: JSON? = result[field.name]
                result[field.name] = rebased(field.value, from: old[field.name], onto: kept)
            }
            return .object(result)
        case (_, _, let stored?) where after == before: return stored
        case (.array(let new), .array(let old)?, .array(let kept)?) where old.count == kept.count:
            return .array(
                new.indices.map { index in
                    guard let origin = origin(of: index, in: new, among: old) else {
                        return new[index]
                    }
                    return rebased(new[index], from: old[origin], onto: kept[origin])
                })
        default: return after
        }
    }

    /// Which old item a new one was: an equal one, the one of its name or type, or the one that it
    /// replaced in place.
    private static func origin(of index: Int, in new: [JSON], among old: [JSON]) -> Int? {
        let item: JSON = new[index]
        guard item.objectValue != nil else { return nil }
        if old.indices.contains(index), old[index] == item { return index }
        if let equal = old.firstIndex(of: item) { return equal }
        if let key = ["name", "type"].first(where: { item[$0] != nil }) {
            return old.firstIndex { $0[key] == item[key] }
        }
        return old.count == new.count && !new.contains(old[index]) ? index : nil
    }
}
