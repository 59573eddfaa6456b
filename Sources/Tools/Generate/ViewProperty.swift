internal import ResourceModel

/// How a view reads and writes one field.
struct ViewProperty {
    /// The string fields whose values are enums, which KeelsonTypes/Enumerations.swift declares.
    private static let enumerations: [String: String] = [
        "CoreV1.PodStatus.phase": "PodPhase", "CoreV1.PodStatus.qosClass": "QOSClass",
        "CoreV1.Taint.effect": "TaintEffect", "CoreV1.Toleration.effect": "TaintEffect",
    ]
    /// The fields that the library has released as untyped JSON, besides `metadata`. Both
    /// properties exist, and the untyped one is chosen wherever both would compile.
    private static let releasedAsJSON: Set<String> = [
        "AppsV1.DaemonSetSpec.template", "AppsV1.DeploymentSpec.selector",
        "AppsV1.DeploymentSpec.template", "AppsV1.ReplicaSetSpec.template",
        "AppsV1.StatefulSetSpec.template", "BatchV1.CronJobStatus.active",
        "BatchV1.JobSpec.template", "CoreV1.ConfigMap.binaryData", "CoreV1.ConfigMap.data",
        "CoreV1.Container.args", "CoreV1.Container.command", "CoreV1.Container.env",
        "CoreV1.ContainerStatus.state", "CoreV1.PersistentVolumeSpec.claimRef",
        "CoreV1.Secret.data", "CoreV1.Service.status", "CoreV1.ServiceAccount.imagePullSecrets",
        "CoreV1.ServiceSpec.selector", "NetworkingV1.Ingress.status",
        "NetworkingV1.IngressSpec.rules", "NetworkingV1.IngressSpec.tls",
    ]
    private static let keywords: Set<String> = [
        "continue", "default", "enum", "in", "operator", "protocol", "self",
    ]

    let field: Field
    let owner: ViewName

    private var path: String { "\(owner).\(field.name)" }

    /// `x-kubernetes-list-type` becomes `xKubernetesListType`, and `$ref` becomes `ref`.
    private var identifier: String {
        let words: [Substring] = field.name.split { $0 == "-" || $0 == "$" }
        let name: String =
            (words.first ?? "")
            + words.dropFirst().map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
        return Self.keywords.contains(name) ? "`\(name)`" : name
    }

    /// Each type has a subscript of its own in KeelsonObjectModel/JSON+Fields.swift. A public property is
    /// compiled only into the modules that use it, since optimising all of them takes a minute.
    func declaration(access: String) -> String {
        let (type, label) = typeAndLabel
        let value: String = "json[\(label.isEmpty ? "" : label + ": ")\"\(field.name)\"]"
        let attribute: String =
            (access == "public" ? "@_alwaysEmitIntoClient " : "")
            + (Self.releasedAsJSON.contains(path) ? "@_disfavoredOverload " : "")
        return "\(attribute)\(access) var \(identifier): \(type) "
            + "{ get { \(value) } set { \(value) = newValue } }"
    }

    /// A property is optional where Kubernetes tells an absent field from its zero value.
    private var typeAndLabel: (type: String, label: String) {
        func value(_ type: String, _ label: String) -> (String, String) {
            field.keepsZero ? (type + "?", label + "OrNil") : (type, label)
        }
        if let type = Self.enumerations[path] { return (type + "?", "enumeration") }
        if let view = view(of: field.schema) { return value(view, "view") }
        switch field.schema {
        case .string, .bytes, .time(isMicro: true): return value("String", "string")
        case .boolean: return value("Bool", "bool")
        case .integer where field.name.hasSuffix("Seconds"): return value("Seconds", "seconds")
        case .integer: return value("Int", "int")
        case .number: return ("Double?", "number")
        case .quantity: return ("Quantity?", "quantity")
        case .time: return ("WallTime?", "time")
        case .array(let list):
            if let view = view(of: list.items) { return ("[\(view)]", "views") }
            switch list.items {
            case .string, .bytes: return ("[String]", "strings")
            case .integer: return ("[Int]", "ints")
            default: return ("[JSON]", "items")
            }
        case .map(let map):
            if let view = view(of: map.values) { return ("ViewMap<\(view)>", "view") }
            switch map.values {
            case .string, .bytes: return ("StringMap", "view")
            case .quantity: return ("ResourceAmounts", "amounts")
            default: return ("JSON?", "")
            }
        case .integerOrString, .any, .object, .reference: return ("JSON?", "")
        }
    }

    private func view(of schema: Schema) -> String? {
        switch schema {
        case .object(let object) where !object.name.isEmpty:
            ViewName(schemaName: object.name).description
        case .reference(let name): ViewName(schemaName: name).description
        default: nil
        }
    }
}
