internal import ModelKinds
internal import Planning
internal import ResourceModel

/// Nodes cache a model by its URI and `ModelVolume.version`. Where the files at the URI can change, each new
/// revision gets a version of its own, so it serves what is there now. The version is no part of its name.
extension ModelRollout {
    /// That version, on the revision's Deployment and on its ControllerRevision.
    static let downloadAnnotation: String = "models.keelson.dev/download"

    /// The volume for the Deployment of a revision that has none; nil if the revision's own will do.
    func download(for revision: ModelRevision) -> ModelVolume? {
        guard var volume = ModelVolume(ofTemplate: revision.template), volume.canChange else {
            return nil
        }
        let name: String = revision.name
        let entry: ControllerRevision? = deployment.history(in: observed).first { $0.name == name }
        if let entry, isUndo(to: name) || name == deployment.latestReadyRevision {
            // It goes back to the files that it served, where a node still has them.
            volume.version = entry.annotation(Self.downloadAnnotation) ?? volume.version
        } else if !revision.model.spec.prefetch.isAbsent {
            volume.version =
                ModelResolution.volume(of: Resource(revision.model.json), in: observed).version
        } else {
            volume.version = "\(deployment.uid):\(deployment.generation):\(name)"
        }
        return volume
    }
}

extension ModelVolume {
    /// What the pods of a template ask of their node.
    init?(ofTemplate template: JSON?) {
        let pod: PodSpec = CoreV1.PodTemplateSpec(template ?? .null).spec
        let own: CoreV1.Volume? = pod.volumes.last { $0.name == Self.name && $0.csi != nil }
        guard let source = own else { return nil }
        self.init(of: source.json)
    }

    /// Whether another download may bring other files.
    var canChange: Bool {
        let isFixed: Bool =
            uri.hasPrefix("data:") || uri.hasPrefix("oci:") && uri.contains("@")
            || SourcePin.isCommit(uri)
        return sha256.isEmpty && !isFixed
    }
}
