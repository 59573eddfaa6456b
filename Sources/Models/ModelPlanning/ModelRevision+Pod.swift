internal import ModelKinds
internal import Planning
internal import ResourceModel

/// What `spec.template` and `spec.model.mountPath` add to a revision's pods, and their placement.
extension ModelRevision {
    /// Part of the revision's name. It changes nothing for a deployment without these fields.
    static func applyTemplate(
        to json: inout JSON, of deployment: ModelDeployment, _ resolution: ModelResolution
    ) {
        var template = CoreV1.PodTemplateSpec(json)
        defer { json = template.json }
        let given: ModelsV1alpha1.ModelPodTemplate = deployment.spec.template
        for member in given.spec.json.objectValue?.members ?? []
        where template.spec.json[member.name] == nil {
            template.spec.json[member.name] = member.value
        }
        template.metadata.labels = ModelPodTemplate.merge(
            given.metadata.labels, template.metadata.labels)
        template.metadata.annotations = ModelPodTemplate.merge(
            given.metadata.annotations, template.metadata.annotations)
        guard resolution.isFetched, let path = resolution.mountPath else { return }
        var mount = CoreV1.VolumeMount(ModelVolume.name, at: path)
        mount.subPath = ModelVolume.fileName
        mount.readOnly = true
        for (index, container) in template.spec.containers.enumerated() {
            template.spec.containers[index].volumeMounts =
                [mount] + container.volumeMounts.filter { $0.mountPath != path }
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
        let spec: ModelsV1alpha1.ModelDeploymentSpec = deployment.spec
        let containers: [JSON] = ModelsV1alpha1.ServingRuntime(resolution.runtime.json).spec
            .containers.map(\.json)
        let added: [String] = resolution.runtime.name.isEmpty ? [] : words + [resolution.uri]
        let total: Int =
            expandedBytes([.array(containers), .array(spec.args.map(JSON.string))])
            + containers.count
            * expandedBytes([.array(spec.env.map(\.json)), .array(added.map(JSON.string))])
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
        let given: JSON = deployment.spec.resources.json
        guard !given.isNull else { return false }
        let unmerged: String = name(of: template, deployment, existing)
        for (name, revision) in existing.mapValues(Deployment.init)
        where revision.annotation(mergeAnnotation) == nil {
            let present: ResourceRequirements = revision.spec.template.server.resources
            if name == unmerged || (present.isAbsent ? .emptyObject : present.json) == given {
                return false
            }
        }
        var merged = CoreV1.PodTemplateSpec(template)
        let inherited: JSON? = ModelsV1alpha1.ServingRuntime(resolution.runtime.json).spec
            .containers.first?.resources.json
        if !merged.spec.containers.isEmpty, inherited.objectValue?.isEmpty == false {
            merged.spec.containers[0].resources.json = ModelPodTemplate.resources(inherited, given)
            template = merged.json
        }
        return true
    }

    /// Not part of the name: replicas prefer the nodes that have the model.
    static func completePlacement(
        _ json: inout JSON, of deployment: ModelDeployment, _ resolution: ModelResolution
    ) {
        guard resolution.isFetched else { return }
        var template = CoreV1.PodTemplateSpec(json)
        defer { json = template.json }
        if resolution.mountPath != nil, let last = template.spec.volumes.indices.last {
            template.spec.volumes[last].csi?.volumeAttributes[ModelVolume.keepsNameAttribute] =
                "true"
        }
        var volume: ModelVolume = resolution.versionedVolume
        volume.namespace = deployment.namespace
        guard !volume.uri.hasPrefix("data:") else { return }
        var affinity: CoreV1.Affinity = template.spec.affinity ?? .absent
        var nodes: CoreV1.NodeAffinity = affinity.nodeAffinity ?? .absent
        nodes.preferredDuringSchedulingIgnoredDuringExecution.append(preference(for: volume))
        affinity.nodeAffinity = nodes
        template.spec.affinity = affinity
    }

    /// Changes the volume's version, and with it the label that `completePlacement` has asked for.
    static func replaceVersion(in json: inout JSON, by volume: ModelVolume, namespace: String) {
        var template = CoreV1.PodTemplateSpec(json)
        guard var old = ModelVolume(ofTemplate: json), old.version != volume.version,
            let index = template.spec.volumes.lastIndex(where: { $0.name == ModelVolume.name })
        else { return }
        template.spec.volumes[index].csi?.volumeAttributes["version"] = volume.version
        template.metadata.annotations[ModelRollout.downloadAnnotation] = volume.version
        var new: ModelVolume = volume
        new.namespace = namespace
        old.namespace = namespace
        if var nodes = template.spec.affinity?.nodeAffinity {
            nodes.preferredDuringSchedulingIgnoredDuringExecution = nodes
                .preferredDuringSchedulingIgnoredDuringExecution.map { term in
                    term.json == preference(for: old).json ? preference(for: new) : term
                }
            template.spec.affinity?.nodeAffinity = nodes
        }
        json = template.json
    }

    private static func preference(for volume: ModelVolume) -> CoreV1.PreferredSchedulingTerm {
        CoreV1.PreferredSchedulingTerm.with {
            $0.weight = 1
            $0.preference.matchExpressions = [
                .with {
                    $0.key = ModelVolume.nodeLabel(volume.ownKey)
                    $0.operator = "Exists"
                }
            ]
        }
    }
}
