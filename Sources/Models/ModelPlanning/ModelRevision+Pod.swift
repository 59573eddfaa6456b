internal import ModelKinds
internal import Planning
internal import ResourceModel

/// What `spec.template` and `spec.model.mountPath` add to a revision's pods, and their placement.
extension ModelRevision {
    /// Part of the revision's name. It changes nothing for a deployment without these fields.
    static func applyTemplate(
        to template: inout JSON, of deployment: ModelDeployment, _ resolution: ModelResolution
    ) {
        let given: JSON? = deployment.json["spec"]["template"]
        for member in given["spec"].objectValue?.members ?? []
        where template["spec"][member.name] == nil {
            template["spec"][member.name] = member.value
        }
        for field in ["labels", "annotations"] where given["metadata"][field] != nil {
            template["metadata"][field] = ModelPodTemplate.merge(
                given["metadata"][field], template["metadata"][field])
        }
        guard resolution.isFetched, let path = resolution.mountPath else { return }
        let mount: JSON = [
            "name": .string(ModelVolume.name), "mountPath": .string(path),
            "subPath": .string(ModelVolume.fileName), "readOnly": true,
        ]
        template["spec"]["containers"]?.withItems { containers in
            for index in containers.indices {
                let others: [JSON] = (containers[index]["volumeMounts"].arrayValue ?? [])
                    .filter { $0["mountPath"] != mount["mountPath"] }
                containers[index]["volumeMounts"] = .array([mount] + others)
            }
        }
    }

    /// Each container gets all variables, and each placeholder its value, so a small manifest can ask
    /// for a huge pod. This counts its bytes before any of it is made.
    static func checkSize(
        of deployment: ModelDeployment, _ resolution: ModelResolution
    ) throws(ModelResolution.Failure) {
        let words: [String] = [
            resolution.name, resolution.version, resolution.format, deployment.name,
        ]
        let longest: Int = words.map(\.utf8.count).max() ?? 0
        func expandedBytes(_ value: JSON) -> Int {
            let bytes: [UInt8] = value.encoded
            var total: Int = bytes.count
            for index in bytes.indices.dropLast(3)
            where bytes[index] == UInt8(ascii: "{") && bytes[index + 2] == UInt8(ascii: ".") {
                total += bytes[index + 3] == UInt8(ascii: "U") ? resolution.uri.utf8.count : longest
            }
            return total
        }
        let spec: JSON? = deployment.json["spec"]
        let containers: [JSON] = resolution.runtime.json["spec"]["containers"].arrayValue ?? []
        let added: [String] = resolution.runtime.name.isEmpty ? [] : words + [resolution.uri]
        let total: Int =
            expandedBytes([.array(containers), spec["args"] ?? .null])
            + containers.count
            * expandedBytes([spec["env"] ?? .null, .array(added.map(JSON.string))])
        guard total > ModelPodTemplate.expandedBytesMax else { return }
        throw ModelResolution.Failure(
            reason: "InvalidPredictorSpec", message: ModelPodTemplate.tooLarge)
    }

    /// Puts the runtime's resources under `spec.resources`, which the template has so far.
    ///
    /// In earlier releases those replaced the runtime's. A deployment that has a revision made that
    /// way goes on so until its `resources` change: neither an upgrade nor a new version of the model
    /// may give its pods a limit that they never had.
    /// - Returns: whether it merged.
    static func mergeResources(
        into template: inout JSON, of deployment: ModelDeployment, _ resolution: ModelResolution,
        _ existing: [String: JSON]
    ) -> Bool {
        guard let given = deployment.json["spec"]["resources"] else { return false }
        let unmerged: String = name(of: template, deployment, existing)
        for (name, revision) in existing
        where revision["metadata"]["annotations"][mergeAnnotation] == nil {
            let server: JSON? = revision.value(at: "spec.template.spec.containers")[0]
            if name == unmerged || server["resources"] ?? .emptyObject == given { return false }
        }
        let inherited: JSON? = resolution.runtime.json["spec"]["containers"][0]["resources"]
        template["spec"]["containers"]?.withItems { containers in
            guard !containers.isEmpty, inherited ?? .emptyObject != .emptyObject else { return }
            containers[0]["resources"] = ModelPodTemplate.resources(inherited, given)
        }
        return true
    }

    /// Not part of the name: replicas prefer the nodes that have the model.
    static func completePlacement(
        _ template: inout JSON, of deployment: ModelDeployment, _ resolution: ModelResolution
    ) {
        guard resolution.isFetched else { return }
        if resolution.mountPath != nil {
            template["spec"]["volumes"]?.withItems {
                $0[$0.count - 1]["csi"]["volumeAttributes"][ModelVolume.keepsNameAttribute] = "true"
            }
        }
        var volume: ModelVolume = resolution.versionedVolume
        volume.namespace = deployment.namespace
        guard !volume.uri.hasPrefix("data:") else { return }
        let cached: JSON = [
            "weight": 1,
            "preference": [
                "matchExpressions": [
                    ["key": .string(ModelVolume.nodeLabel(volume.ownKey)), "operator": "Exists"]
                ]
            ],
        ]
        let path: String =
            "spec.affinity.nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution"
        template.setValue(.array((template.value(at: path).arrayValue ?? []) + [cached]), at: path)
    }
}
