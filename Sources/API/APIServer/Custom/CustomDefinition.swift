internal import Admission
internal import CustomResources
internal import ResourceModel

/// A CustomResourceDefinition, read: what it serves, or what is wrong with its schemas and columns.
/// (Its kind's strategy sees to names, versions and conversion.)
struct CustomDefinition {
    /// The resources in all served versions; empty where something is wrong.
    private(set) var resources: [ServedResource] = []
    /// What is wrong.
    private(set) var errors: [FieldError] = []
    /// It is to be deleted.
    let isEnding: Bool

    private let spec: JSON
    private let group: String
    private let names: JSON
    /// Objects can be from another schema: an earlier one, or that of another version.
    private let hasOtherSchemas: Bool

    /// Of the storage version, which need not be served.
    private var storedRules: KindRules?

    /// Versions of one definition.
    static let versionsMax = 50

    /// Reads a definition; `metadata` is the schema of every object's metadata.
    init(_ definition: JSON, metadata: Schema) {
        spec = definition["spec"] ?? .emptyObject
        isEnding = definition["metadata"]["deletionTimestamp"] != nil
        group = spec["group"].stringValue ?? ""
        names = spec["names"] ?? .emptyObject
        let versions = spec["versions"].arrayValue ?? []
        hasOtherSchemas =
            definition["metadata"]["generation"].integerValue ?? 1 > 1
            || versions.contains { $0["schema"] != versions[0]["schema"] }
        let storage = versions.filter { $0["storage"].boolValue == true }
        let storageVersion = storage.first?["name"].stringValue ?? ""
        for (index, version) in versions.prefix(Self.versionsMax).enumerated() {
            let path = "spec.versions[\(index)]"
            let name = version["name"].stringValue ?? ""
            read(version, name, path, storageVersion, metadata)
        }
        let served = resources.map(\.kind.version)
        for index in resources.indices {
            resources[index].versions = served
            resources[index].definedVersions = versions
            resources[index].isEnding = isEnding
            let own: ServedResource = resources[index]
            if own.conversion == nil, own.definedVersion["schema"] != storage.first["schema"] {
                resources[index].laterDefaults = LaterDefaults(own.rules, stored: storedRules, prunes: true)
            }
        }
        if !errors.isEmpty { resources = [] }
    }

    /// The group and resource that it claims.
    var name: GroupName {
        GroupName(names["plural"].stringValue ?? "", group: group)
    }

    private mutating func read(
        _ version: JSON, _ name: String, _ path: String, _ storageVersion: String,
        _ metadata: Schema
    ) {
        let place = "\(path).schema.openAPIV3Schema"
        guard let json = version["schema"]["openAPIV3Schema"] else {
            errors.append(.required(place, "schemas are required"))
            return
        }
        let (schema, problems) = StructuralSchema.root(json, at: place, metadata)
        errors += problems
        var columns: [Column] = []
        for (index, given) in (version["additionalPrinterColumns"].arrayValue ?? []).enumerated() {
            let place = "\(path).additionalPrinterColumns[\(index)].jsonPath"
            switch CustomColumn.column(given, at: place) {
            case .success(let column): columns.append(column)
            case .failure(let error): errors.append(error)
            }
        }
        if version["additionalPrinterColumns"].arrayValue?.isEmpty ?? true {
            columns = [CustomColumn.age]
        }
        let kind = names["kind"].stringValue ?? ""
        if name == storageVersion, hasOtherSchemas {
            storedRules = KindRules(GroupVersionKind(group: group, version: name, kind: kind), schema, .custom)
        }
        guard version["served"].boolValue == true else { return }
        var resource = ServedResource(
            KindDefinition(
                group: group, version: name, kind: kind,
                resource: names["plural"].stringValue ?? "",
                singular: names["singular"].stringValue,
                shortNames: Self.texts(names["shortNames"]),
                categories: Self.texts(names["categories"]),
                isNamespaced: spec["scope"].stringValue == "Namespaced",
                hasStatus: version["subresources"]["status"] != nil,
                scale: Self.scale(version["subresources"]["scale"]), schema: schema,
                columns: columns, strategy: Self.strategy(version)), isCustom: true,
            prunes: hasOtherSchemas)
        resource.storageVersion = storageVersion
        resource.listKind = names["listKind"].stringValue ?? resource.listKind
        resource.customSchema = CompiledSchema(json)
        if spec["conversion"]["strategy"] == "Webhook" {
            resource.conversion = WebhookConversion(
                apiVersion: resource.kind.apiVersion, storedAPIVersion: resource.storedAPIVersion,
                webhook: spec["conversion"]["webhook"] ?? .emptyObject)
        }
        if version["deprecated"] == true {
            let successor: String? = (spec["versions"].arrayValue ?? [])
                .filter { $0["served"] == true && $0["deprecated"] != true }
                .compactMap { $0["name"].stringValue }
                .filter { APIVersionOrder.isPreferred($0, to: name) }
                .min(by: APIVersionOrder.isPreferred)
            resource.deprecation =
                version["deprecationWarning"].stringValue
                ?? "\(group)/\(name) \(kind) is deprecated"
                + (successor.map { "; use \(group)/\($0) \(kind)" } ?? "")
        }
        resources.append(resource)
    }

    private static func texts(_ json: JSON?) -> [String] {
        (json.arrayValue ?? []).compactMap(\.stringValue)
    }

    private static func scale(_ json: JSON?) -> ScalePaths? {
        guard let spec = json["specReplicasPath"].stringValue,
            let status = json["statusReplicasPath"].stringValue
        else { return nil }
        func plain(_ path: String) -> String { String(path.drop { $0 == "." }) }
        return ScalePaths(
            specReplicas: plain(spec), statusReplicas: plain(status),
            selector: json["labelSelectorPath"].stringValue.map(plain))
    }

    private static func strategy(_ version: JSON) -> Strategy {
        let fields = (version["selectableFields"].arrayValue ?? []).compactMap { field in
            field["jsonPath"].stringValue.map { String($0.drop { $0 == "." }) }
        }
        let scale: ScalePaths? = scale(version["subresources"]["scale"])
        return Strategy(
            validate: { object, old in scale.map { Self.errors(of: object, old: old, $0) } ?? [] },
            selectableFields: { object in
                fields.map { path in (path, Self.text(object.value(at: path))) }
            }, allowsUnconditionalUpdate: false)
    }

    /// What a Scale shows must fit its fields.
    private static func errors(of object: JSON, old: JSON?, _ scale: ScalePaths) -> [FieldError] {
        [scale.specReplicas, scale.statusReplicas].compactMap { path in
            guard let value = object.value(at: path), !value.isNull, value != old?.value(at: path)
            else { return nil }
            guard let count = value.integerValue, count >= 0 else {
                return .invalid("." + path, value, "should be a non-negative integer")
            }
            return count <= Int32.max
                ? nil : .invalid("." + path, value, "should be less than or equal to \(Int32.max)")
        }
    }

    private static func text(_ value: JSON?) -> String {
        switch value {
        case .string(let text)?: text
        case .integer(let number)?: "\(number)"
        case .bool(let flag)?: "\(flag)"
        default: ""
        }
    }
}
