import Kinds
import ResourceModel

/// Writes Sources/API/Objects/Generated from the server's schemas. To get a view or a field, add it
/// to `files` and run ObjectsTests with `KEELSON_GENERATE=1`.
///
/// A property is optional where Kubernetes tells absence from zero. An object without a view stays
/// JSON.
enum ViewGenerator {
    /// By file, a line for each type with its fields. `field:Name` makes an enum of a string's values.
    private static let files: [String: String] = [
        "Pods": """
        core.v1.Pod spec status
        core.v1.PodSpec containers initContainers nodeName overhead priority resources tolerations
        core.v1.PodStatus containerStatuses initContainerStatuses phase:PodPhase podIP qosClass:QOSClass startTime
        core.v1.Container name ports resources restartPolicy
        core.v1.ContainerPort containerPort hostIP hostPort name protocol
        core.v1.ContainerStatus allocatedResources name resources restartCount
        core.v1.ResourceRequirements limits requests
        core.v1.Toleration effect:TaintEffect key operator tolerationSeconds value
        """,
        "Nodes": """
        core.v1.Node spec status
        core.v1.NodeSpec taints unschedulable
        core.v1.NodeStatus allocatable capacity
        core.v1.Taint effect:TaintEffect key timeAdded value
        """,
        "Workloads": """
        apps.v1.Deployment spec status
        apps.v1.DeploymentSpec minReadySeconds paused progressDeadlineSeconds replicas revisionHistoryLimit template
        apps.v1.DeploymentStatus collisionCount
        apps.v1.ReplicaSet spec status
        apps.v1.ReplicaSetSpec minReadySeconds replicas template
        apps.v1.ReplicaSetStatus availableReplicas readyReplicas replicas
        apps.v1.StatefulSet spec
        apps.v1.StatefulSetSpec minReadySeconds podManagementPolicy replicas serviceName template
        apps.v1.DaemonSet spec
        apps.v1.DaemonSetSpec minReadySeconds template
        apps.v1.ControllerRevision revision
        """,
        "Jobs": """
        batch.v1.Job spec status
        batch.v1.JobSpec activeDeadlineSeconds backoffLimit completionMode completions managedBy parallelism suspend template
        batch.v1.JobStatus failed startTime succeeded
        batch.v1.CronJob spec status
        batch.v1.CronJobSpec failedJobsHistoryLimit schedule startingDeadlineSeconds successfulJobsHistoryLimit suspend timeZone
        batch.v1.CronJobStatus active lastScheduleTime
        """,
        "Storage": """
        core.v1.PersistentVolume spec
        core.v1.PersistentVolumeSpec capacity claimRef persistentVolumeReclaimPolicy storageClassName volumeMode
        core.v1.PersistentVolumeClaim spec
        core.v1.PersistentVolumeClaimSpec storageClassName volumeMode volumeName
        storage.v1.StorageClass provisioner volumeBindingMode
        """,
    ]

    /// What only the operator library has: more fields of those types, and more types.
    private static let library = """
        apps.v1.DeploymentSpec selector
        apps.v1.DeploymentStatus availableReplicas observedGeneration readyReplicas replicas unavailableReplicas updatedReplicas
        apps.v1.StatefulSet status
        apps.v1.StatefulSetStatus availableReplicas currentRevision observedGeneration readyReplicas replicas updateRevision updatedReplicas
        apps.v1.DaemonSet status
        apps.v1.DaemonSetStatus desiredNumberScheduled numberAvailable numberReady observedGeneration updatedNumberScheduled
        batch.v1.JobStatus active completionTime
        core.v1.Container args command env image
        core.v1.ContainerStatus ready state
        core.v1.PersistentVolumeClaim status
        core.v1.PersistentVolumeClaimStatus capacity phase
        core.v1.Service spec status
        core.v1.ServiceSpec clusterIP ports selector type
        core.v1.ServicePort name nodePort port protocol targetPort
        core.v1.ConfigMap binaryData data immutable
        core.v1.Secret data immutable type
        core.v1.ServiceAccount automountServiceAccountToken imagePullSecrets
        core.v1.Namespace status
        core.v1.NamespaceStatus phase
        networking.v1.Ingress spec status
        networking.v1.IngressSpec ingressClassName rules tls
        """

    private static func types(of table: String) -> [ObjectSchema] {
        table.split(separator: "\n").map { ObjectSchema.named(String($0.prefix { $0 != " " })) }
    }

    private static let viewed = Set(files.values.flatMap(types).map(\.name))
    private static let header = """
        // Generated from the schemas by Tests/API/ObjectsTests/ViewGenerator.swift. Do not edit.
        // swift-format-ignore-file


        """

    /// Sources/Controllers/Operators/BuiltInKinds.swift.
    static func librarySource() -> String {
        let all = viewed.union(types(of: library).map(\.name))
        var parts = [header + "public import Objects\npublic import ResourceModel"]
        for (schema, line) in zip(types(of: library), library.split(separator: "\n")) {
            let members = line.split(separator: " ").dropFirst().compactMap {
                schema.field(String($0))
            }
            .map { property($0, enumName: nil, viewed: all) }
            let addition = "extension \(name(of: schema)) {\n\(members.joined(separator: "\n"))\n}"
            parts.append(viewed.contains(schema.name) ? addition : view(schema, members))
        }
        for kind in BuiltInKinds.all where all.contains(kind.schema.name) {
            parts.append(
                """
                extension \(kind.kind): BuiltInKind {
                    public static var groupVersionKind: GroupVersionKind { GroupVersionKind("\(kind.apiVersion)", "\(kind.kind)") }
                }
                """)
        }
        return parts.joined(separator: "\n\n") + "\n"
    }

    /// The text of each file, by its name.
    static func sources() -> [String: String] {
        var sources: [String: String] = [:]
        var enums: Set<Substring> = []
        for (file, table) in files.sorted(by: { $0.key < $1.key }) {
            var parts = [header + "public import ResourceModel"]
            for words in table.split(separator: "\n").map({ $0.split(separator: " ") }) {
                let schema = ObjectSchema.named(String(words[0]))
                var members: [String] = []
                var declarations: [String] = []
                for names in words.dropFirst().map({ $0.split(separator: ":") }) {
                    guard let field = schema.field(String(names[0])) else {
                        preconditionFailure("\(words[0]) has no field \(names[0])")
                    }
                    let enumName = names.dropFirst().first
                    members.append(property(field, enumName: enumName, viewed: viewed))
                    if let enumName, enums.insert(enumName).inserted {
                        declarations.append(enumeration(enumName, of: field, in: schema))
                    }
                }
                parts += [view(schema, members)] + declarations
            }
            sources[file + ".swift"] = parts.joined(separator: "\n\n") + "\n"
        }
        return sources
    }

    private static func name(of schema: ObjectSchema) -> Substring {
        schema.name.split(separator: ".").last ?? ""
    }

    private static func view(_ schema: ObjectSchema, _ members: [String]) -> String {
        let conformance = schema.field("metadata") == nil ? "Sendable" : "ObjectView"
        return """
            /// A view of `\(schema.name)`.
            public struct \(name(of: schema)): \(conformance) {
                public let json: JSON

                public init(_ json: JSON) { self.json = json }

            \(members.joined(separator: "\n"))
            }
            """
    }

    private static func enumeration(_ type: Substring, of field: Field, in owner: ObjectSchema)
        -> String
    {
        guard case .string(let rules) = field.schema, !rules.allowed.isEmpty else {
            preconditionFailure("\(field.name) has no fixed values")
        }
        let cases = rules.allowed.map {
            "    case \($0.prefix(1).lowercased() + $0.dropFirst()) = \"\($0)\""
        }
        return """
            /// The values of `\(name(of: owner)).\(field.name)`.
            public enum \(type): String, Sendable {
            \(cases.joined(separator: "\n"))
            }
            """
    }

    private static func property(_ field: Field, enumName: Substring?, viewed: Set<String>)
        -> String
    {
        let value = "json[\"\(field.name)\"]"
        let (type, body) =
            enumName.map { ("\($0)?", "\(value).stringValue.flatMap(\($0).init)") }
            ?? reading(field, from: value, viewed: viewed)
        let name = ["operator", "protocol"].contains(field.name) ? "`\(field.name)`" : field.name
        let comment = field.summary.isEmpty ? "" : "    /// \(field.summary)\n"
        return comment + "    public var \(name): \(type) { \(body) }"
    }

    /// A field's Swift type, and the expression that reads it.
    private static func reading(_ field: Field, from value: String, viewed: Set<String>) -> (
        String, String
    ) {
        func scalar(_ type: String, _ read: String, zero: String) -> (String, String) {
            field.keepsZero ? (type + "?", read) : (type, "\(read) ?? \(zero)")
        }
        switch field.schema {
        case .string: return scalar("String", value + ".stringValue", zero: "\"\"")
        case .boolean: return scalar("Bool", value + ".boolValue", zero: "false")
        case .integer where field.name.hasSuffix("Seconds"):
            return scalar("Seconds", "Seconds(\(value))", zero: "0")
        case .integer: return scalar("Int", value + ".integerValue.map { Int($0) }", zero: "0")
        case .time(isMicro: false): return ("WallTime?", "WallTime(\(value))")
        case .object(let schema) where viewed.contains(schema.name):
            let type = String(name(of: schema))
            return field.keepsZero
                ? (type + "?", "\(value).map(\(type).init)") : (type, "\(type)(\(value) ?? .null)")
        case .array(let list):
            guard case .object(let schema) = list.items, viewed.contains(schema.name) else {
                return ("[JSON]", value + ".arrayValue ?? []")
            }
            let type = name(of: schema)
            return ("[\(type)]", "\(value).arrayValue?.map(\(type).init) ?? []")
        case .map(let map):
            guard case .quantity = map.values else { return ("JSON?", value) }
            return ("ResourceAmounts", "ResourceAmounts(\(value))")
        default: return ("JSON?", value)
        }
    }
}
