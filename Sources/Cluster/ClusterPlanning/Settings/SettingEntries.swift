internal import Kinds
internal import ResourceModel

/// A field of ClusterSettings, divided into the entries that flags give independently: a mirror for each registry,
/// a provider for each issuer, and each disabled part. Any other field is one entry.
struct SettingEntries {
    private static let issuerPrefix: String = "jwt "

    private let field: String
    private(set) var names: [String] = []
    private var values: [String: JSON] = [:]

    init(_ field: String, _ value: JSON?) {
        self.field = field
        if field == "disable" {
            for part in (value.arrayValue ?? []).compactMap(\.stringValue) {
                self[BuiltInPart(name: part)?.rawValue ?? part] = true
            }
            return
        }
        guard ["authentication", "registryMirrors"].contains(field) else {
            self[""] = value
            return
        }
        for member in value.objectValue?.members ?? [] {
            guard field == "authentication", member.name == "jwt" else {
                self[member.name] = member.value
                continue
            }
            for provider in member.value.arrayValue ?? [] {
                self[Self.issuerPrefix + (provider["issuer"]["url"].stringValue ?? "")] = provider
            }
        }
    }

    subscript(name: String) -> JSON? {
        get { values[name] }
        set {
            if newValue == nil {
                names.removeAll { $0 == name }
            } else if values[name] == nil {
                names.append(name)
            }
            values[name] = newValue
        }
    }

    /// Nil without entries.
    var json: JSON? {
        guard names != [""], !names.isEmpty else { return values[""] }
        if field == "disable" { return .array(names.map(JSON.string)) }
        var json: JSON = .emptyObject
        for name in names {
            guard let value = values[name] else { continue }
            if field == "authentication", name.hasPrefix(Self.issuerPrefix) {
                json["jwt"] = .array((json["jwt"].arrayValue ?? []) + [value])
            } else {
                json[name] = value
            }
        }
        return json
    }
}
