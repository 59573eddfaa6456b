internal import Kinds
internal import ResourceModel

/// The subresources that write fields which the main resource cannot.
extension ObjectAdmission.Part {
    private static let decisions: [JSON?] = ["Approved", "Denied"]

    var writesPodSpec: Bool { self == .ephemeralContainers || self == .resize }

    /// The stored object, with this part taken from the request's.
    func merged(_ given: JSON, into old: JSON, _ resource: ServedResource) -> JSON {
        var whole: JSON = old
        switch self {
        case .main:
            whole = given
            if resource.kind.hasStatus { whole["status"] = old["status"] }
        case .status:
            whole["status"] = given["status"]
            for field in resource.metadataWithStatus {
                whole["metadata"][field] = given["metadata"][field]
            }
            if resource.isSigningRequests { Self.keepDecision(of: old, in: &whole) }
        case .finalizers: whole["spec"]["finalizers"] = given["spec"]["finalizers"]
        case .approval:
            whole["status"]["conditions"] = given["status"]["conditions"]
            for field in resource.metadataWithStatus {
                whole["metadata"][field] = given["metadata"][field]
            }
        case .ephemeralContainers:
            whole["spec"]["ephemeralContainers"] = given["spec"]["ephemeralContainers"]
        case .resize:
            // For the check, which refuses it.
            whole["spec"]["resources"] = given["spec"]["resources"] ?? old["spec"]["resources"]
            for list in ["containers", "initContainers"] {
                let wanted: [JSON] = given["spec"][list].arrayValue ?? []
                whole["spec"]?[list]?.withItems { containers in
                    for index in containers.indices {
                        let name: JSON? = containers[index]["name"]
                        guard let new = wanted.first(where: { $0["name"] == name }) else {
                            continue
                        }
                        containers[index]["resources"] = new["resources"]
                        containers[index]["resizePolicy"] = new["resizePolicy"]
                    }
                }
            }
        }
        whole["metadata", default: .emptyObject]["managedFields"] =
            given["metadata"]["managedFields"]
        return whole
    }

    /// A signer, which writes the status, cannot approve a request.
    private static func keepDecision(of old: JSON, in object: inout JSON) {
        let kept: [JSON] = (old["status"]["conditions"].arrayValue ?? [])
            .filter { decisions.contains($0["type"]) }
        let others: [JSON] = (object["status"]["conditions"].arrayValue ?? [])
            .filter { !decisions.contains($0["type"]) }
        object["status"]["conditions"] = (kept + others).isEmpty ? nil : .array(kept + others)
    }

    func errors(of object: JSON, old: JSON, _ kind: KindDefinition) -> [FieldError] {
        switch self {
        case .main, .finalizers: []
        case .status: StatusChecks.errors(of: object, old: old, kind)
        case .approval: SubresourceChecks.approval(object, old: old)
        case .ephemeralContainers: SubresourceChecks.ephemeralContainers(object, old: old)
        case .resize: SubresourceChecks.resize(object, old: old)
        }
    }
}

extension ObjectAdmission {
    /// What the server keeps in a status whose writer has left it out.
    static func completeStatus(of object: inout JSON, old: JSON, _ kind: KindDefinition, now: Int64)
    {
        guard kind.group.isEmpty else { return }
        let time: String = "lastPhaseTransitionTime"
        let kept: [String] =
            kind.kind == "Pod"
            ? ["qosClass", "observedGeneration"] : kind.kind == "PersistentVolume" ? [time] : []
        for field in kept where object["status"][field] == nil {
            object["status"][field] = old["status"][field]
        }
        if kept == [time], object["status"]["phase"] != old["status"]["phase"],
            object["status"][time] == old["status"][time]
        {
            object["status"][time] = .string(Timestamp.text(seconds: now))
        }
    }
}

extension ServedResource {
    var isSigningRequests: Bool { !isCustom && kind.kind == "CertificateSigningRequest" }
}
