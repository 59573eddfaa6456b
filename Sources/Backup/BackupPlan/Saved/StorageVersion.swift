internal import Kinds
package import ResourceModel

/// The protobuf in which kube-apiserver 1.30 or later has stored a served kind. For a release or two that is
/// the kind's last alpha or beta version, most of which have the field numbers of the stable one.
package struct StorageVersion {
    private static let earlier: [String: [String]] = [
        "admissionregistration.k8s.io": ["v1alpha1", "v1beta1"],
        "certificates.k8s.io": ["v1alpha1", "v1beta1"],
        "flowcontrol.apiserver.k8s.io": ["v1beta3"], "networking.k8s.io": ["v1alpha1", "v1beta1"],
        "resource.k8s.io": ["v1alpha3", "v1beta1", "v1beta2"],
        "storage.k8s.io": ["v1alpha1", "v1beta1"],
        "storagemigration.k8s.io": ["v1alpha1", "v1beta1"],
    ]

    private let kind: KindDefinition
    private let version: String

    /// Nil for a kind that is not served, or a version that cannot be converted.
    package init?(_ apiVersion: String, kind name: String) {
        guard let stored = GroupVersion(apiVersion: apiVersion),
            let kind = BuiltInKinds.all.first(where: { $0.kind == name && $0.group == stored.group }
            )
        else { return nil }
        // The beta of Ingress had other fields.
        guard
            stored.version == kind.version
                || name != "Ingress" && Self.earlier[kind.group]?.contains(stored.version) == true
        else { return nil }
        (self.kind, version) = (kind, stored.version)
    }

    private var hasFlatRequests: Bool {
        kind.group == "resource.k8s.io" && ["v1alpha3", "v1beta1"].contains(version)
    }

    package var schema: ObjectSchema {
        version == kind.version ? kind.schema : renumbered(kind.schema)
    }

    private func renumbered(_ stable: ObjectSchema) -> ObjectSchema {
        var schema: ObjectSchema = stable
        func number(_ numbers: [String: Int], dropping dropped: [String] = []) {
            schema.fields.removeAll { dropped.contains($0.name) }
            for index in schema.fields.indices {
                schema.fields[index].number =
                    numbers[schema.fields[index].name] ?? schema.fields[index].number
            }
        }
        switch stable.name.split(separator: ".").last {
        case "DeviceRequest" where hasFlatRequests:
            schema.fields += ObjectSchema.named("resource.v1.ExactDeviceRequest").fields
            number(
                [
                    "deviceClassName": 2, "selectors": 3, "allocationMode": 4, "count": 5,
                    "adminAccess": 6,
                    "firstAvailable": 7, "tolerations": 8, "capacity": 9, "derivedAttributes": 10,
                ], dropping: ["exactly"])
        case "DeviceSubRequest" where hasFlatRequests:
            number(["tolerations": 7, "capacity": 8, "derivedAttributes": 9])
        case "Device" where hasFlatRequests:
            // All but the name is in the message `basic`.
            for index in schema.fields.indices.dropFirst() {
                schema.fields[index].messageNumber = 2
                if schema.fields[index].number < 13 { schema.fields[index].number -= 1 }
                if version == "v1alpha3", schema.fields[index].name == "capacity" {
                    schema.fields[index].schema = .map(MapSchema(of: .quantity))
                }
            }
        case "GroupResource" where version == "v1alpha1": number(["resource": 3])
        case "Condition" where version == "v1alpha1" && kind.kind == "StorageVersionMigration":
            number(
                ["lastTransitionTime": 3, "reason": 4, "message": 5],
                dropping: ["observedGeneration"])
        default: break
        }
        for index in schema.fields.indices {
            schema.fields[index].schema = renumbered(schema.fields[index].schema)
        }
        return schema
    }

    private func renumbered(_ schema: Schema) -> Schema {
        switch schema {
        case .object(let object): .object(renumbered(object))
        case .array(let list): .array(ListSchema(of: renumbered(list.items)))
        default: schema
        }
    }

    /// An object that was decoded with `schema`, in the served version.
    package func served(_ decoded: JSON) -> JSON {
        var object: JSON = decoded
        object["apiVersion"] = .string(kind.apiVersion)
        guard hasFlatRequests else { return object }
        object["spec"]?["spec"]?["devices"]?["requests"]?.updateItems { Self.nest(&$1) }
        if kind.kind == "ResourceClaim" {
            object["spec"]?["devices"]?["requests"]?.updateItems { Self.nest(&$1) }
        }
        if version == "v1alpha3" {
            object["spec"]?["devices"]?.updateItems { _, device in
                device["capacity"]?.updateMembers { _, amount in amount = ["value": amount] }
            }
        }
        return object
    }

    private static func nest(_ request: inout JSON) {
        var exactly: JSON = request
        exactly.withMembers { $0.removeAll { ["name", "firstAvailable"].contains($0.name) } }
        request.withMembers { $0.removeAll { exactly[$0.name] != nil } }
        if exactly["deviceClassName"] ?? "" != "" { request["exactly"] = exactly }
    }
}
